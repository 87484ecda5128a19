// SPDX-License-Identifier: MIT
/*
 * server: HTTP for those who look and change nothing: the page, /status, /metrics, /events. One
 * thread; libmicrohttpd speaks HTTP, and the places for connections are here. Whoever is slow, or
 * has no place, costs neither the others nor the daemon anything.
 */
#ifndef SERVE_SERVER_H
#define SERVE_SERVER_H

#include "upstream.h"

#include "serve/request.h"

#include <microhttpd.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#define CLIENTS_MAX    64
#define FOLLOWERS_MAX  32    /* of these, so that there is always a place for a question */
#define READ_MS_MAX    10000 /* until the request is there, whatever came of it */
#define ANSWER_MS_MAX  60000 /* until the answer is read */
#define EVICT_AFTER_MS 1000  /* a request that takes longer gives its place to a new one */
#define KEEPALIVE_MS   15000

struct http_client {
    struct server *server;
    struct MHD_Connection *connection; /* NULL: the place is free */
    int fd;
    uint64_t since_ms;
    uint64_t requested_ms; /* when its request had come */
    bool is_answered;      /* the request has come */
    bool is_suspended;     /* libmicrohttpd leaves it alone until guest_resume() */
    bool follows;
    bool is_closing;     /* its connection has been ended */
    uint64_t event;      /* number of the next line for it */
    size_t offset;       /* in what is written of that */
    uint64_t written_ms; /* when it got something last */
};

struct server {
    uv_loop_t *loop;
    struct MHD_Daemon *http;
    int listener;
    uv_poll_t arrivals;
    uv_poll_t traffic;
    uv_timer_t again; /* libmicrohttpd wants to go on without a new event */
    uv_timer_t sweep;
    struct upstream upstream;
    struct request_names names;
    struct http_client clients[CLIENTS_MAX];
};

void client_suspend(struct http_client *client);
void client_resume(struct http_client *client);

/* How many follow the events. */
unsigned client_followers(const struct server *server);

/*
 * Serves on the listening socket `fd`, which is then the server's, what the daemon at the path
 * `socket` says, to requests that name one of `names`. NULL, and the reason is in the log. It
 * serves while `loop` runs.
 */
struct server *server_open(uv_loop_t *loop, int fd, const char *socket,
                           const struct request_names *names);

/* Ends all connections. When the loop has run once more, server_free() frees the server. */
void server_close(struct server *server);

enum MHD_Result answer_request(void *server, struct MHD_Connection *connection, const char *url,
                               const char *method, const char *version, const char *upload,
                               size_t *upload_size, void **context);

extern const unsigned char page_bytes[];
extern const size_t page_length;

#endif
