// SPDX-License-Identifier: MIT
/*
 * server: HTTP for those who look and change nothing: the page, /status, /metrics, /events. One
 * thread; libmicrohttpd speaks HTTP, and the places for connections are here. Whoever is slow, or
 * has no place, costs neither the others nor the daemon anything.
 */
#ifndef SERVE_SERVER_H
#define SERVE_SERVER_H

#include <stdbool.h>
#include <uv.h>

struct request_names;
struct server;

/*
 * Serves on the listening socket `fd`, which is then the server's, what the daemon at the path
 * `socket` says, to requests that name one of `names`. NULL, and the reason is in the log. It
 * serves while `loop` runs.
 */
struct server *server_open(uv_loop_t *loop, int fd, const char *socket,
                           const struct request_names *names);

/* Ends all connections. When the loop has run once more, server_free() frees the server. */
void server_close(struct server *server);
void server_free(struct server *server);

#endif
