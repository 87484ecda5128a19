// SPDX-License-Identifier: MIT
/*
 * A read-only, single-threaded HTTP server for the status page, /status, /metrics and /events.
 * libmicrohttpd handles the protocol, and this module limits the connections, so that slow or
 * excess clients affect neither the other clients nor the daemon.
 */
#pragma once

#include "upstream.h"

#include "serve/request.h"

#include <microhttpd.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#define CLIENTS_MAX    64
#define FOLLOWERS_MAX  32    /* event streams; the other slots stay free for requests */
#define READ_MS_MAX    10000 /* total time that a client has to send its request */
#define ANSWER_MS_MAX  60000 /* time that a client has to read the response */
#define EVICT_AFTER_MS 1000  /* a slower request may lose its slot to a new client */
#define KEEPALIVE_MS   2000  /* the page replaces an event stream that falls silent */

struct http_client {
    struct server *server;
    struct MHD_Connection *connection; /* nullptr if the slot is free */
    int fd;
    uint64_t since_ms;
    uint64_t requested_ms; /* when the request headers arrived */
    bool is_answered;      /* a response has been queued */
    bool is_suspended;     /* libmicrohttpd ignores it until client_resume() */
    bool follows;
    bool is_closing;     /* the socket has been shut down */
    uint64_t event;      /* number of the next event to send */
    size_t offset;       /* bytes of that event already sent */
    uint64_t written_ms; /* time of the last write to the stream */
};

struct server {
    uv_loop_t *loop;
    struct MHD_Daemon *http;
    int listener;
    uv_poll_t accepts;
    uv_poll_t traffic;
    uv_timer_t http_timer; /* for libmicrohttpd's timeouts */
    uv_timer_t sweep;
    struct upstream upstream;
    struct request_names names;
    struct http_client clients[CLIENTS_MAX];
};

void client_suspend(struct http_client *client);

/* Returns the number of clients that stream /events. */
unsigned client_followers(const struct server *server);

/*
 * Serves the data of the daemon at `socket` while `loop` runs, to requests whose Host header
 * matches `names`. Takes ownership of the listening socket `fd`. Logs an error and returns nullptr
 * on failure.
 */
struct server *server_open(uv_loop_t *loop, int fd, const char *socket,
                           const struct request_names *names);

/* Closes all connections. Run the loop once more before calling free() on the server. */
void server_close(struct server *server);

enum MHD_Result answer_request(void *server, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_size, void **context);

extern const unsigned char page_bytes[];
extern const size_t page_length;
