// SPDX-License-Identifier: MIT
/*
 * Answers HTTP requests. A request that needs data from the daemon is suspended until the daemon
 * replies, and libmicrohttpd then calls answer_request() for it again.
 */
#include "server.h"

#include "common/array.h"
#include "shared/marks.h"
#include "status/problems.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- the page --- */

#define HASH_TEXT \
    sodium_base64_ENCODED_LEN(crypto_hash_sha256_BYTES, sodium_base64_VARIANT_ORIGINAL)

/* Hashes the text between two tags for the Content-Security-Policy. */
static void hash_between(const char *open, const char *close, char text[static HASH_TEXT])
{
    const unsigned char *end = page_bytes + page_length;
    const unsigned char *from = memmem(page_bytes, page_length, open, strlen(open));
    const unsigned char *to;
    unsigned char hash[crypto_hash_sha256_BYTES];

    text[0] = '\0';
    if (from == nullptr)
        return;
    from += strlen(open);
    to = memmem(from, (size_t)(end - from), close, strlen(close));
    if (to == nullptr)
        return;
    (void)crypto_hash_sha256(hash, from, (unsigned long long)(to - from));
    (void)sodium_bin2base64(text, HASH_TEXT, hash, sizeof(hash), sodium_base64_VARIANT_ORIGINAL);
}

/* --- server-sent events --- */

#define BLOCK_BYTES     16384
#define EVENT_BYTES_MAX (UPSTREAM_EVENT_BYTES + 16)
/* A server-sent events comment, used as a keepalive. Browsers report a stream as open only once
 * data arrives, and a dead connection is noticed only on a write. "retry" makes a browser reconnect
 * after one second. */
#define KEEPALIVE "retry: 1000\n:\n\n"

/* Copies as much of the client's next event as fits. */
static void copy_event(struct http_client *client, size_t *used, char *buffer, size_t size)
{
    char text[EVENT_BYTES_MAX];
    const int length = snprintf(text, sizeof(text), "data: %s\n\n",
                                upstream_event(&client->server->upstream, client->event));
    const size_t rest = (size_t)length - client->offset;
    const size_t count = rest < size - *used ? rest : size - *used;

    memcpy(buffer + *used, text + client->offset, count);
    *used += count;
    client->offset += count;
    if (count == rest) {
        client->event++;
        client->offset = 0;
    }
}

static ssize_t read_events(void *arg, uint64_t, char *buffer, size_t size)
{
    struct http_client *client = arg;
    const struct upstream *upstream = &client->server->upstream;
    const uint64_t now_ms = uv_now(client->server->loop);
    size_t used = 0;

    /* A client whose next event has been overwritten in the ring buffer must reconnect. */
    if (client->is_closing || client->event < upstream_first_event(upstream))
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (client->offset == 0 && now_ms - client->written_ms >= KEEPALIVE_MS) {
        memcpy(buffer, KEEPALIVE, strlen(KEEPALIVE));
        used = strlen(KEEPALIVE);
    }
    while (used < size && upstream_event(upstream, client->event) != nullptr)
        copy_event(client, &used, buffer, size);
    if (used == 0)
        client_suspend(client);
    else
        client->written_ms = now_ms;
    return (ssize_t)used;
}

/* Streams all buffered events, then each new one until the client disconnects. */
static struct MHD_Response *stream_events(struct http_client *client)
{
    client->follows = true;
    client->written_ms = uv_now(client->server->loop) - KEEPALIVE_MS; /* keepalive is due now */
    client->event = upstream_first_event(&client->server->upstream);
    return MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK_BYTES, read_events, client,
                                             nullptr);
}

/* --- routes --- */

#define JSON_TYPE "application/json"
#define TEXT_TYPE "text/plain; charset=utf-8"

static const char *const metrics_types[] = {
    [METRICS_OPENMETRICS] = "application/openmetrics-text; version=1.0.0; charset=utf-8",
    [METRICS_PROMETHEUS] = "text/plain; version=0.0.4; charset=utf-8",
};

/* Queues and releases the response. nullptr (out of memory) closes the connection. */
static enum MHD_Result send_response(struct http_client *client, unsigned code, const char *type,
                                     struct MHD_Response *response)
{
    static const char *const headers[][2] = {
        {"Connection", "close"},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"},
        {"Referrer-Policy", "no-referrer"},
        {"X-Accel-Buffering", "no"}, /* stops nginx from buffering events */
        {"Cross-Origin-Resource-Policy", "same-origin"},
    };

    if (response == nullptr)
        return MHD_NO;
    (void)MHD_add_response_header(response, "Content-Type", type);
    for (size_t i = 0; i < ARRAY_SIZE(headers); i++)
        (void)MHD_add_response_header(response, headers[i][0], headers[i][1]);
    if (code == MHD_HTTP_METHOD_NOT_ALLOWED)
        (void)MHD_add_response_header(response, "Allow", "GET, HEAD");
    const enum MHD_Result result = MHD_queue_response(client->connection, code, response);
    MHD_destroy_response(response);
    client->is_answered = true;
    return result;
}

/* Takes ownership of `text`, which must come from malloc(). */
static enum MHD_Result send_text(struct http_client *client, unsigned code, const char *type,
                                 char *text)
{
    struct MHD_Response *response = nullptr;

    if (text != nullptr)
        response = MHD_create_response_from_buffer(strlen(text), text, MHD_RESPMEM_MUST_FREE);
    if (text != nullptr && response == nullptr)
        free(text);
    return send_response(client, code, type, response);
}

static enum MHD_Result refuse(struct http_client *client, unsigned code, const char *text)
{
    return send_text(client, code, TEXT_TYPE, strdup(text));
}

static enum MHD_Result defer(struct http_client *client)
{
    if (client->is_closing)
        return MHD_NO;
    client_suspend(client);
    return MHD_YES;
}

static enum MHD_Result refuse_for(struct http_client *client, const struct upstream_failure *why)
{
    char *text;

    if (asprintf(&text, "%s\n  Fix: %s\n", why->problem, why->remedy.text) < 0)
        return MHD_NO;
    marks_strip(text);
    return send_text(client, MHD_HTTP_SERVICE_UNAVAILABLE, TEXT_TYPE, text);
}

/* Sends the status page. Its Content-Security-Policy allows only the page's own script and style,
 * and requests to this server. */
static enum MHD_Result answer_page(struct http_client *client)
{
    char script[HASH_TEXT];
    char style[HASH_TEXT];
    char policy[512];
    struct MHD_Response *response = MHD_create_response_from_buffer(
        page_length, (void *)(uintptr_t)page_bytes, MHD_RESPMEM_PERSISTENT);

    hash_between("<script>", "</script>", script);
    hash_between("<style>", "</style>", style);
    (void)snprintf(policy, sizeof(policy),
                   "default-src 'none'; script-src 'sha256-%s'; style-src 'sha256-%s'; "
                   "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; "
                   "frame-ancestors 'none'; require-trusted-types-for 'script'",
                   script, style);
    if (response != nullptr)
        (void)MHD_add_response_header(response, "Content-Security-Policy", policy);
    return send_response(client, MHD_HTTP_OK, "text/html; charset=utf-8", response);
}

/* Replies like `vipgossip status --json`. Without a daemon, the status is "unknown" with a
 * reason. */
static enum MHD_Result answer_status(struct http_client *client)
{
    struct upstream *upstream = &client->server->upstream;
    const enum upstream_state state = upstream_get_status(upstream, client->requested_ms);

    if (state == UPSTREAM_WAITING)
        return defer(client);
    if (state == UPSTREAM_READY)
        return send_text(client, MHD_HTTP_OK, JSON_TYPE,
                         json_dumps(upstream->facts, JSON_INDENT(2) | JSON_PRESERVE_ORDER));
    const struct upstream_failure *why = &upstream->error;
    json_t *unknown =
        json_pack("{s:s,s:[s],s:[s],s:[s],s:[o],s:[o]}", "status", "unknown", "problems",
                  why->problem, "problem_codes", "no_daemon", "problem_levels", "unknown",
                  "problem_remedies", marks_to_string(why->remedy.text), "problem_parts",
                  problems_split(why->problem, why->remedy.text));
    char *text = json_dumps(unknown, JSON_INDENT(2) | JSON_PRESERVE_ORDER);
    json_decref(unknown);
    return send_text(client, MHD_HTTP_SERVICE_UNAVAILABLE, JSON_TYPE, text);
}

static char *metrics_text(const json_t *facts, enum metrics_format format)
{
    char *text = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    if (out == nullptr)
        return nullptr;
    metrics_print(facts, format, out);
    if (fclose(out) == 0)
        return text;
    free(text);
    return nullptr;
}

static enum MHD_Result answer_metrics(struct http_client *client)
{
    struct upstream *upstream = &client->server->upstream;
    const enum metrics_format format =
        request_format(MHD_lookup_connection_value(client->connection, MHD_HEADER_KIND, "Accept"));
    const enum upstream_state state = upstream_get_status(upstream, client->requested_ms);

    if (state != UPSTREAM_READY)
        return state == UPSTREAM_WAITING ? defer(client) : refuse_for(client, &upstream->error);
    return send_text(client, MHD_HTTP_OK, metrics_types[format],
                     metrics_text(upstream->facts, format));
}

static enum MHD_Result answer_events(struct http_client *client)
{
    struct upstream *upstream = &client->server->upstream;

    if (client_followers(client->server) >= FOLLOWERS_MAX)
        return refuse(client, MHD_HTTP_SERVICE_UNAVAILABLE,
                      "too many event streams are open: close some browser tabs\n");
    if (!upstream_follow(upstream))
        return refuse_for(client, &upstream->events_error);
    return send_response(client, MHD_HTTP_OK, "text/event-stream", stream_events(client));
}

static const struct {
    const char *url;
    enum MHD_Result (*answer)(struct http_client *client);
} pages[] = {
    {"/", answer_page},
    {"/status", answer_status},
    {"/metrics", answer_metrics},
    {"/events", answer_events},
};

static enum MHD_Result refuse_if_invalid(struct http_client *client, const char *method)
{
    struct MHD_Connection *connection = client->connection;
    const char *host = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Host");
    const char *length = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Content-Length");

    if (!request_host_is_allowed(host, &client->server->names))
        return refuse(
            client, MHD_HTTP_FORBIDDEN,
            "unknown host name: use this host's IP address, localhost or its own name, or start "
            "'vipgossip serve' with '--allow-host NAME'. A reverse proxy can send 'Host: "
            "localhost'\n");
    if (!request_is_same_origin(MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Origin"),
                                host))
        return refuse(client, MHD_HTTP_FORBIDDEN, "cross-origin requests are not allowed\n");
    if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0)
        return refuse(client, MHD_HTTP_METHOD_NOT_ALLOWED,
                      "this server is read-only: only GET and HEAD are allowed\n");
    if ((length != nullptr && strcmp(length, "0") != 0) ||
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Transfer-Encoding") != nullptr)
        return refuse(client, MHD_HTTP_BAD_REQUEST, "a request must not have a body\n");
    return MHD_YES;
}

enum MHD_Result answer_request(void *, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *, const char *, size_t *,
                               void **context)
{
    struct http_client *client =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;

    if (client == nullptr)
        return MHD_NO;
    if (*context == nullptr) { /* first call for this request: only the headers have arrived */
        *context = client;
        client->requested_ms = uv_now(client->server->loop);
        return refuse_if_invalid(client, method);
    }
    for (size_t i = 0; i < ARRAY_SIZE(pages); i++)
        if (strcmp(url, pages[i].url) == 0)
            return pages[i].answer(client);
    return refuse(client, MHD_HTTP_NOT_FOUND,
                  "not found: try / (the status page), /status, /metrics or /events\n");
}
