// SPDX-License-Identifier: MIT
#include "base/fetch.h"

#include "tls/trust.h"

#include <curl/curl.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#define HEADERS_BYTES_MAX (16 * 1024)

struct fetcher {
    uv_timer_t timer;
    CURLM *multi;
};

struct fetch {
    struct fetcher *fetcher;
    CURL *easy;
    struct curl_slist *headers;
    char error[CURL_ERROR_SIZE];
    size_t body_max;
    bool is_truncated;
    char *head; /* the reply's header lines, each terminated by a NUL */
    size_t head_length;
    char *body;
    size_t length;
    fetch_line *line;
    fetch_done *done;
    void *arg;
};

static void on_watched_closed(uv_handle_t *handle)
{
    free(handle);
}

static void fetch_free(struct fetch *fetch)
{
    (void)curl_multi_remove_handle(fetch->fetcher->multi, fetch->easy);
    curl_easy_cleanup(fetch->easy);
    curl_slist_free_all(fetch->headers);
    free(fetch->head);
    free(fetch->body);
    free(fetch);
}

static void finish_fetch(struct fetch *fetch, CURLcode code)
{
    struct fetch_reply reply = {.body = fetch->body != nullptr ? fetch->body : "",
                                .length = fetch->length,
                                .is_truncated = fetch->is_truncated,
                                .fetch = fetch};
    long os_error = 0;

    (void)curl_easy_getinfo(fetch->easy, CURLINFO_RESPONSE_CODE, &reply.status);
    /* A write error is expected if on_body() has cut the body short. */
    if (code != CURLE_OK && !(code == CURLE_WRITE_ERROR && fetch->is_truncated))
        reply.error = fetch->error[0] != '\0' ? fetch->error : curl_easy_strerror(code);
    reply.is_tls_error = code == CURLE_SSL_CERTPROBLEM || code == CURLE_SSL_CACERT_BADFILE ||
                         code == CURLE_PEER_FAILED_VERIFICATION;
    (void)curl_easy_getinfo(fetch->easy, CURLINFO_OS_ERRNO, &os_error);
    /* If a Unix socket's backlog is full (EAGAIN), libcurl fails without recording an errno. */
    if (code == CURLE_COULDNT_CONNECT)
        reply.os_error = os_error != 0 ? (int)os_error : EAGAIN;
    fetch->done(fetch->arg, &reply);
    fetch_free(fetch);
}

/* Runs libcurl, and finishes the transfers that have ended. */
static void run_curl(struct fetcher *fetcher, curl_socket_t socket, int events)
{
    CURLMsg *message;
    int count;

    (void)curl_multi_socket_action(fetcher->multi, socket, events, &count);
    while ((message = curl_multi_info_read(fetcher->multi, &count)) != nullptr) {
        struct fetch *fetch = nullptr;

        if (message->msg != CURLMSG_DONE)
            continue;
        (void)curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &fetch);
        finish_fetch(fetch, message->data.result);
    }
}

static void on_timer(uv_timer_t *timer)
{
    run_curl(timer->data, CURL_SOCKET_TIMEOUT, 0);
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    uv_os_fd_t socket = CURL_SOCKET_BAD;
    int flags = 0;

    flags |= (events & UV_READABLE) != 0 ? CURL_CSELECT_IN : 0;
    flags |= (events & UV_WRITABLE) != 0 ? CURL_CSELECT_OUT : 0;
    flags |= status < 0 ? CURL_CSELECT_IN | CURL_CSELECT_OUT : 0; /* libcurl finds the error */
    (void)uv_fileno((uv_handle_t *)poll, &socket);
    run_curl(poll->data, socket, flags);
}

static int on_timeout_wanted(CURLM *, long timeout_ms, void *arg)
{
    struct fetcher *fetcher = arg;

    if (timeout_ms < 0)
        (void)uv_timer_stop(&fetcher->timer);
    else
        (void)uv_timer_start(&fetcher->timer, on_timer, (uint64_t)timeout_ms, 0);
    return 0;
}

static uv_poll_t *watch_socket(struct fetcher *fetcher, curl_socket_t socket)
{
    uv_poll_t *watched = calloc(1, sizeof(*watched));

    if (watched == nullptr || uv_poll_init_socket(fetcher->timer.loop, watched, socket) != 0) {
        free(watched);
        return nullptr;
    }
    watched->data = fetcher;
    uv_unref((uv_handle_t *)watched); /* libcurl may keep a socket beyond its request */
    (void)curl_multi_assign(fetcher->multi, socket, watched);
    return watched;
}

static int on_socket_wanted(CURL *, curl_socket_t socket, int what, void *arg, void *own)
{
    struct fetcher *fetcher = arg;
    uv_poll_t *watched = own;
    int events = 0;

    if (what == CURL_POLL_REMOVE) {
        if (watched != nullptr) {
            (void)curl_multi_assign(fetcher->multi, socket, nullptr);
            uv_close((uv_handle_t *)watched, on_watched_closed);
        }
        return 0;
    }
    if (watched == nullptr)
        watched = watch_socket(fetcher, socket);
    if (watched == nullptr)
        return -1;
    events |= what != CURL_POLL_OUT ? UV_READABLE : 0;
    events |= what != CURL_POLL_IN ? UV_WRITABLE : 0;
    return uv_poll_start(watched, events, on_poll) == 0 ? 0 : -1;
}

/* Passes each complete line to the `line` callback, and leaves the rest in the buffer. */
static void pass_lines(struct fetch *fetch)
{
    const char *line = fetch->body;
    const char *end;

    while ((end = memchr(line, '\n', fetch->length)) != nullptr) {
        fetch->line(fetch->arg, line, (size_t)(end - line));
        fetch->length -= (size_t)(end + 1 - line);
        line = end + 1;
    }
    memmove(fetch->body, line, fetch->length + 1);
}

/* Appends bytes and a NUL to a buffer of `length` bytes. Returns false if out of memory. */
static bool append(char **buffer, size_t length, const char *bytes, size_t size)
{
    char *grown = realloc(*buffer, length + size + 1);

    if (grown == nullptr)
        return false;
    memcpy(grown + length, bytes, size);
    grown[length + size] = '\0';
    *buffer = grown;
    return true;
}

static size_t on_body(char *bytes, size_t unit, size_t count, void *arg)
{
    struct fetch *fetch = arg;
    const size_t size = unit * count;

    if (fetch->body_max == 0)
        return size;
    if (size > fetch->body_max - fetch->length) {
        fetch->is_truncated = true;
        return 0;
    }
    if (!append(&fetch->body, fetch->length, bytes, size))
        return 0;
    fetch->length += size;
    if (fetch->line != nullptr)
        pass_lines(fetch);
    return size;
}

/* Stores a header line. A new status line, as after "100 Continue", discards the headers so far. */
static size_t on_header(char *bytes, size_t unit, size_t count, void *arg)
{
    struct fetch *fetch = arg;
    const size_t size = unit * count;

    if (size >= 5 && memcmp(bytes, "HTTP/", 5) == 0)
        fetch->head_length = 0;
    if (size >= HEADERS_BYTES_MAX - fetch->head_length)
        return size; /* ignore headers beyond the limit */
    if (!append(&fetch->head, fetch->head_length, bytes, size))
        return 0;
    fetch->head_length += size + 1;
    return size;
}

/* libcurl would leave its sockets open in the programs that checks run. */
static curl_socket_t on_open_socket(void *, curlsocktype, struct curl_sockaddr *address)
{
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

struct fetcher *fetcher_new(uv_loop_t *loop)
{
    struct fetcher *fetcher = calloc(1, sizeof(*fetcher));

    if (fetcher == nullptr)
        return nullptr;
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK ||
        (fetcher->multi = curl_multi_init()) == nullptr) {
        free(fetcher);
        return nullptr;
    }
    (void)uv_timer_init(loop, &fetcher->timer);
    fetcher->timer.data = fetcher;
    (void)curl_multi_setopt(fetcher->multi, CURLMOPT_SOCKETFUNCTION, on_socket_wanted);
    (void)curl_multi_setopt(fetcher->multi, CURLMOPT_SOCKETDATA, fetcher);
    (void)curl_multi_setopt(fetcher->multi, CURLMOPT_TIMERFUNCTION, on_timeout_wanted);
    (void)curl_multi_setopt(fetcher->multi, CURLMOPT_TIMERDATA, fetcher);
    return fetcher;
}

void fetcher_close(struct fetcher *fetcher)
{
    uv_close((uv_handle_t *)&fetcher->timer, nullptr);
}

void fetcher_free(struct fetcher *fetcher)
{
    (void)curl_multi_cleanup(fetcher->multi);
    curl_global_cleanup();
    free(fetcher);
}

static bool add_headers(struct fetch *fetch, const struct fetch_plan *plan)
{
    for (unsigned i = 0; plan->headers != nullptr && i < plan->headers->count; i++) {
        struct curl_slist *longer =
            curl_slist_append(fetch->headers, conf_word(plan->conf, plan->headers, i));

        if (longer == nullptr)
            return false;
        fetch->headers = longer;
    }
    return true;
}

static void set_tls(CURL *easy, const struct fetch_tls *tls)
{
    if (tls->ca_file != nullptr || tls->insecure) {
        (void)curl_easy_setopt(easy, CURLOPT_CAINFO, tls->ca_file);
        (void)curl_easy_setopt(easy, CURLOPT_CAPATH, (const char *)nullptr);
    } else {
        trust_system_certificates(easy);
    }
    trust_limit_caches(easy, tls->ca_unchanged_s);
    (void)curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, tls->insecure ? 0L : 1L);
    (void)curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, tls->insecure ? 0L : 2L);
    (void)curl_easy_setopt(easy, CURLOPT_SSLCERT, tls->cert_file);
    (void)curl_easy_setopt(easy, CURLOPT_SSLKEY, tls->key_file);
    /* Otherwise OpenSSL would prompt on the terminal for the passphrase of an encrypted key. */
    (void)curl_easy_setopt(easy, CURLOPT_KEYPASSWD, "");
}

static void set_options(struct fetch *fetch, const struct fetch_plan *plan)
{
    CURL *easy = fetch->easy;

    (void)curl_easy_setopt(easy, CURLOPT_PRIVATE, fetch);
    (void)curl_easy_setopt(easy, CURLOPT_URL, plan->url);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    (void)curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* do not wait for a hung name lookup */
    set_tls(easy, &plan->tls);
    (void)curl_easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, plan->socket);
    (void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, 0L);
    (void)curl_easy_setopt(easy, CURLOPT_USERAGENT, "vipgossip");
    (void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, fetch->headers);
    (void)curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, fetch->error);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEDATA, fetch);
    (void)curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
    (void)curl_easy_setopt(easy, CURLOPT_HEADERDATA, fetch);
    (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, on_open_socket);
}

struct fetch *fetch_start(struct fetcher *fetcher, const struct fetch_plan *plan)
{
    struct fetch *fetch = calloc(1, sizeof(*fetch));

    if (fetch == nullptr)
        return nullptr;
    fetch->fetcher = fetcher;
    fetch->body_max = plan->line != nullptr ? FETCH_BODY_MAX : plan->body_max;
    fetch->line = plan->line;
    fetch->done = plan->done;
    fetch->arg = plan->arg;
    fetch->easy = curl_easy_init();
    if (fetch->easy == nullptr || !add_headers(fetch, plan)) {
        fetch_free(fetch);
        return nullptr;
    }
    set_options(fetch, plan);
    (void)curl_multi_add_handle(fetcher->multi, fetch->easy);
    return fetch;
}

void fetch_stop(struct fetch *fetch)
{
    if (fetch != nullptr)
        fetch_free(fetch);
}

const char *fetch_header(const struct fetch *fetch, const char *name)
{
    const size_t length = strlen(name);
    char *line = fetch->head;

    while (line != nullptr && line < fetch->head + fetch->head_length) {
        char *next = line + strlen(line) + 1;

        if (strncasecmp(line, name, length) == 0 && line[length] == ':') {
            line += length + 1;
            line += strspn(line, " \t");
            line[strcspn(line, "\r\n")] = '\0';
            return line;
        }
        line = next;
    }
    return nullptr;
}
