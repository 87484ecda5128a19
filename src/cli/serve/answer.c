// SPDX-License-Identifier: MIT
/*
 * The daemon is asked when somebody asks here. Until it has answered, the request is put aside, and
 * libmicrohttpd calls answer_request() for it anew.
 */
#include "server.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- the page --- */

#define PAGE_POLICY_MAX 512
#define HASH_TEXT \
    sodium_base64_ENCODED_LEN(crypto_hash_sha256_BYTES, sodium_base64_VARIANT_ORIGINAL)

/* The hash of what stands between the tags, as the policy wants it. */
static void hash_between(const char *open, const char *close, char text[static HASH_TEXT])
{
    const unsigned char *end = page_bytes + page_length;
    const unsigned char *from = memmem(page_bytes, page_length, open, strlen(open));
    const unsigned char *to;
    unsigned char hash[crypto_hash_sha256_BYTES];

    text[0] = '\0';
    if (from == NULL)
        return;
    from += strlen(open);
    to = memmem(from, (size_t)(end - from), close, strlen(close));
    if (to == NULL)
        return;
    (void)crypto_hash_sha256(hash, from, (unsigned long long)(to - from));
    (void)sodium_bin2base64(text, HASH_TEXT, hash, sizeof(hash), sodium_base64_VARIANT_ORIGINAL);
}

/*
 * The Content-Security-Policy: this script and this style by their hashes, questions to this
 * server, and nothing else. `size` is at least PAGE_POLICY_MAX.
 */
static void page_policy(char *policy, size_t size)
{
    char script[HASH_TEXT];
    char style[HASH_TEXT];

    hash_between("<script>", "</script>", script);
    hash_between("<style>", "</style>", style);
    (void)snprintf(policy, size,
                   "default-src 'none'; script-src 'sha256-%s'; style-src 'sha256-%s'; "
                   "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; "
                   "frame-ancestors 'none'; require-trusted-types-for 'script'",
                   script, style);
}

/* --- server-sent events --- */

#define BLOCK_BYTES     16384
#define EVENT_BYTES_MAX (BOARD_EVENT_BYTES + 16)
#define BEFORE          "data: "
#define AFTER           "\n\n"
/* A comment: browsers say "open" when something has come, and a connection that is gone is seen
 * when something is sent. After its end a browser comes back in a second. */
#define SIGN "retry: 1000\n:\n\n"

/* Copies as much of the guest's next line as fits. */
static void copy_event(struct guest *guest, size_t *used, char *buffer, size_t size)
{
    char text[EVENT_BYTES_MAX];
    const int length = snprintf(text, sizeof(text), BEFORE "%s" AFTER,
                                board_event(&guest->server->board, guest->event));
    const size_t rest = (size_t)length - guest->offset;
    const size_t count = rest < size - *used ? rest : size - *used;

    memcpy(buffer + *used, text + guest->offset, count);
    *used += count;
    guest->offset += count;
    if (count == rest) {
        guest->event++;
        guest->offset = 0;
    }
}

static ssize_t read_events(void *arg, uint64_t position, char *buffer, size_t size)
{
    struct guest *guest = arg;
    const struct board *board = &guest->server->board;
    const uint64_t now_ms = uv_now(guest->server->loop);
    size_t used = 0;

    (void)position;
    /* One that reads too slowly may begin anew. */
    if (guest->leaves || guest->event < board_first_event(board))
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (guest->offset == 0 && now_ms - guest->sign_ms >= SIGN_OF_LIFE_MS) {
        memcpy(buffer, SIGN, strlen(SIGN));
        used = strlen(SIGN);
    }
    while (used < size && board_event(board, guest->event) != NULL)
        copy_event(guest, &used, buffer, size);
    if (used == 0)
        guest_suspend(guest);
    else
        guest->sign_ms = now_ms;
    return (ssize_t)used;
}

/* From the oldest event that is kept, and then each new one, until the guest goes. */
static struct MHD_Response *stream_events(struct guest *guest)
{
    guest->follows = true;
    guest->sign_ms = uv_now(guest->server->loop) - SIGN_OF_LIFE_MS; /* the first is due */
    guest->event = board_first_event(&guest->server->board);
    return MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK_BYTES, read_events, guest,
                                             NULL);
}

/* --- routes --- */

#define JSON_TYPE "application/json"
#define TEXT_TYPE "text/plain; charset=utf-8"

static const char *const metrics_types[] = {
    [METRICS_OPENMETRICS] = "application/openmetrics-text; version=1.0.0; charset=utf-8",
    [METRICS_PROMETHEUS] = "text/plain; version=0.0.4; charset=utf-8",
};

/* Takes the response, which may be NULL without memory: then the connection ends. */
static enum MHD_Result send_response(struct guest *guest, unsigned code, const char *type,
                                     struct MHD_Response *response)
{
    static const char *const headers[][2] = {
        {"Connection", "close"},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"},
        {"Referrer-Policy", "no-referrer"},
        {"X-Accel-Buffering", "no"}, /* nginx passes events on as they come */
        {"Cross-Origin-Resource-Policy", "same-origin"},
    };
    enum MHD_Result result;

    if (response == NULL)
        return MHD_NO;
    (void)MHD_add_response_header(response, "Content-Type", type);
    for (size_t i = 0; i < sizeof(headers) / sizeof(headers[0]); i++)
        (void)MHD_add_response_header(response, headers[i][0], headers[i][1]);
    if (code == MHD_HTTP_METHOD_NOT_ALLOWED)
        (void)MHD_add_response_header(response, "Allow", "GET, HEAD");
    result = MHD_queue_response(guest->connection, code, response);
    MHD_destroy_response(response);
    guest->is_answered = true;
    return result;
}

/* `text` was made by malloc() and is free()d when it is sent. */
static enum MHD_Result send_text(struct guest *guest, unsigned code, const char *type, char *text)
{
    struct MHD_Response *response = NULL;

    if (text != NULL)
        response = MHD_create_response_from_buffer(strlen(text), text, MHD_RESPMEM_MUST_FREE);
    if (text != NULL && response == NULL)
        free(text);
    return send_response(guest, code, type, response);
}

static enum MHD_Result refuse(struct guest *guest, unsigned code, const char *sentence)
{
    char *text = NULL;

    if (asprintf(&text, "%s\n", sentence) < 0)
        text = NULL;
    return send_text(guest, code, TEXT_TYPE, text);
}

static enum MHD_Result refuse_without_daemon(struct guest *guest, const struct ask_failure *why)
{
    char *text = NULL;

    if (asprintf(&text, "%s\n  Fix: %s\n", why->problem, why->remedy) < 0)
        text = NULL;
    return send_text(guest, MHD_HTTP_SERVICE_UNAVAILABLE, TEXT_TYPE, text);
}

static enum MHD_Result put_aside(struct guest *guest)
{
    if (guest->leaves)
        return MHD_NO;
    guest_suspend(guest);
    return MHD_YES;
}

static enum MHD_Result answer_page(struct guest *guest)
{
    char policy[PAGE_POLICY_MAX];
    struct MHD_Response *response = MHD_create_response_from_buffer(
        page_length, (void *)(uintptr_t)page_bytes, MHD_RESPMEM_PERSISTENT);

    page_policy(policy, sizeof(policy));
    if (response != NULL)
        (void)MHD_add_response_header(response, "Content-Security-Policy", policy);
    return send_response(guest, MHD_HTTP_OK, "text/html; charset=utf-8", response);
}

/* As `vipgossip status --json`; without a daemon the status is "unknown", and why. */
static enum MHD_Result answer_status(struct guest *guest)
{
    struct board *board = &guest->server->board;
    json_t *unknown;
    char *text;

    switch (board_look(board, guest->asked_ms)) {
    case BOARD_WAITING:
        return put_aside(guest);
    case BOARD_THERE:
        return send_text(guest, MHD_HTTP_OK, JSON_TYPE,
                         json_dumps(board->facts, JSON_INDENT(2) | JSON_PRESERVE_ORDER));
    case BOARD_LOST:
        break;
    }
    unknown =
        json_pack("{s:s,s:[s],s:[s],s:[s]}", "status", "unknown", "problems", board->error.problem,
                  "problem_codes", "no_daemon", "problem_remedies", board->error.remedy);
    text = json_dumps(unknown, JSON_INDENT(2) | JSON_PRESERVE_ORDER);
    json_decref(unknown);
    return send_text(guest, MHD_HTTP_SERVICE_UNAVAILABLE, JSON_TYPE, text);
}

static char *metrics_text(const json_t *facts, enum metrics_format format)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    if (out == NULL)
        return NULL;
    metrics_print(facts, format, out);
    if (fclose(out) == 0)
        return text;
    free(text);
    return NULL;
}

static enum MHD_Result answer_metrics(struct guest *guest)
{
    struct board *board = &guest->server->board;
    const enum metrics_format format =
        request_format(MHD_lookup_connection_value(guest->connection, MHD_HEADER_KIND, "Accept"));

    switch (board_look(board, guest->asked_ms)) {
    case BOARD_WAITING:
        return put_aside(guest);
    case BOARD_THERE:
        return send_text(guest, MHD_HTTP_OK, metrics_types[format],
                         metrics_text(board->facts, format));
    case BOARD_LOST:
        break;
    }
    return refuse_without_daemon(guest, &board->error);
}

static enum MHD_Result answer_events(struct guest *guest)
{
    struct board *board = &guest->server->board;

    if (guest_followers(guest->server) >= FOLLOWERS_MAX)
        return refuse(guest, MHD_HTTP_SERVICE_UNAVAILABLE,
                      "too many event streams are open: close some browser tabs");
    switch (board_follow(board)) {
    case BOARD_WAITING:
        return put_aside(guest);
    case BOARD_THERE:
        return send_response(guest, MHD_HTTP_OK, "text/event-stream", stream_events(guest));
    case BOARD_LOST:
        break;
    }
    return refuse_without_daemon(guest, &board->events_error);
}

static const struct {
    const char *url;
    enum MHD_Result (*answer)(struct guest *guest);
} pages[] = {
    {"/", answer_page},
    {"/status", answer_status},
    {"/metrics", answer_metrics},
    {"/events", answer_events},
};

/* What is wrong with the request as such: code and sentence. 0: nothing. */
static unsigned find_fault(const struct guest *guest, const char *method, const char **ret)
{
    struct MHD_Connection *connection = guest->connection;
    const char *host = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Host");
    const char *length = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Content-Length");

    if (!request_names_us(host, &guest->server->names)) {
        *ret =
            "unknown host name: use this host's IP address, localhost or its own name, or start "
            "'vipgossip serve' with --allow-host NAME. A reverse proxy can send 'Host: localhost'";
        return MHD_HTTP_FORBIDDEN;
    }
    if (!request_is_from_here(MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Origin"),
                              host)) {
        *ret = "cross-origin requests are not allowed";
        return MHD_HTTP_FORBIDDEN;
    }
    if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
        *ret = "this server is read-only: only GET and HEAD are allowed";
        return MHD_HTTP_METHOD_NOT_ALLOWED;
    }
    if ((length != NULL && strcmp(length, "0") != 0) ||
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Transfer-Encoding") != NULL) {
        *ret = "a request must not have a body";
        return MHD_HTTP_BAD_REQUEST;
    }
    return 0;
}

static struct guest *find_guest(struct MHD_Connection *connection)
{
    return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

enum MHD_Result answer_request(void *server, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_size, void **context)
{
    struct guest *guest = find_guest(connection);
    const char *sentence = NULL;
    unsigned code;

    (void)server;
    (void)version;
    (void)upload;
    (void)upload_size;
    if (guest == NULL)
        return MHD_NO;
    if (*context == NULL) { /* the headers have come; with the next call, the whole request */
        *context = guest;
        guest->asked_ms = uv_now(guest->server->loop);
        code = find_fault(guest, method, &sentence);
        return code != 0 ? refuse(guest, code, sentence) : MHD_YES;
    }
    for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
        if (strcmp(url, pages[i].url) == 0)
            return pages[i].answer(guest);
    }
    return refuse(guest, MHD_HTTP_NOT_FOUND,
                  "not found: try / (the status page), /status, /metrics or /events");
}
