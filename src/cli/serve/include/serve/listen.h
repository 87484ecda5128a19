// SPDX-License-Identifier: MIT
/*
 * listen: the socket on which people and collectors ask.
 */
#ifndef SERVE_LISTEN_H
#define SERVE_LISTEN_H

#include "conf/endpoint.h"

#include <stdbool.h>

#define LISTEN_PORT_DEFAULT 9712
#define LISTEN_TEXT_MAX     80

/*
 * "127.0.0.1:9712", "[::1]:9712"; without a port it is LISTEN_PORT_DEFAULT, and "localhost" is
 * 127.0.0.1. False: it is no such thing.
 */
bool listen_parse(const char *text, union endpoint *ret);

/* The socket, or -errno. */
int listen_open(const union endpoint *endpoint);

/* Where the socket listens, to be opened in a browser: "http://127.0.0.1:9712/". */
void listen_describe(int fd, char text[static LISTEN_TEXT_MAX]);

#endif
