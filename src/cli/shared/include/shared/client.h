// SPDX-License-Identifier: MIT
/*
 * client: sends one request on the control socket (ipc/control.h), and reads the replies. Replies
 * are limited in size and nesting depth, and have a timeout unless events are being followed,
 * because the reader may be root while the sender, the daemon's engine, is unprivileged.
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

#define CLIENT_VALUE_BYTES_MAX (4U * 1024U * 1024U)
#define CLIENT_WAIT_S          5 /* timeout of each send and receive */

struct client {
    int fd;
    char *buffer; /* owned; CLIENT_VALUE_BYTES_MAX bytes */
    size_t begin; /* offset of the first unconsumed byte */
    size_t end;
};

/* A message for the user that ends with the remedy. It has no trailing newline. */
struct client_error {
    char text[512];
};

/* Connects to the socket at `path` and sends `request` (CONTROL_STATUS...). With `follow`, replies
 * have no timeout. Returns 0 and a client to close, or -1 and `error`. */
int client_open(const char *path, const char *request, bool follow, struct client *ret,
                struct client_error *error);

/*
 * Reads the next value. Returns 1 and a new reference in `ret`; 0 if the daemon has closed the
 * connection cleanly; -1 and `error` if the reply is truncated, too large, late, not msgpack, or an
 * {"error": ...}.
 */
int client_next(struct client *client, json_t **ret, struct client_error *error);

/* These are the steps of client_open() and client_next(), for a caller with an event loop. */

/* Connects and sends `request`. `flags` is 0 or SOCK_NONBLOCK. Sets errno on failure. */
bool client_connect(const char *path, const char *request, int flags, struct client *ret);
/* Reads more bytes. Returns 1, 0 at a clean end of the stream, or -1 and `error`. */
int client_receive(struct client *client, struct client_error *error);
/* Like client_next(), but returns 0 if no complete value has been received. */
int client_parse(struct client *client, json_t **ret, struct client_error *error);

void client_close(struct client *client);

#define CLIENT_CLOSED "vipgossipd closed the connection: see its log"

/* Sends a request and reads its single reply. Returns CLI_DONE and a new reference, or another
 * enum cli_exit and `error`. If the daemon closes without a reply, `error` is left as it was. */
int client_query(const char *path, const char *request, json_t **ret, struct client_error *error);
