// SPDX-License-Identifier: MIT
/* The listening socket of the HTTP server. */
#pragma once

#include "conf/endpoint.h"

#define LISTEN_PORT_DEFAULT 9712
#define LISTEN_TEXT_MAX     80

/* Parses "127.0.0.1:9712" or "[::1]:9712". The port defaults to LISTEN_PORT_DEFAULT, and
 * "localhost" means 127.0.0.1. Returns false for anything else. */
bool listen_parse(const char *text, union endpoint *ret);

/* Returns the listening socket, or -errno. */
[[nodiscard]] int listen_open(const union endpoint *endpoint);

/* Writes the socket's address as a URL, such as "http://127.0.0.1:9712/". */
void listen_describe(int fd, char text[static LISTEN_TEXT_MAX]);
