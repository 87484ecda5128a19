// SPDX-License-Identifier: MIT
/*
 * neighbour: asks by ARP and neighbour discovery whether a gateway answers. That takes packet
 * sockets, which only a process with CAP_NET_RAW can open, and which the checker must not have: it
 * contains libcurl and runs other people's programs. So the supervisor opens them before it gives
 * up its rights, and asks for the checker: only for gateway addresses of the configuration.
 */
#ifndef STEWARD_NEIGHBOUR_H
#define STEWARD_NEIGHBOUR_H

#include "ipc/checker.h"

#include <poll.h>

#define NEIGHBOUR_SOURCES 2

struct neighbour {
    const struct conf *conf;
    int send_fd;       /* -1: there is no gateway check */
    int listen_fds[2]; /* IPv4, IPv6; any interface */
};

bool neighbour_is_needed(const struct conf *conf);

/* While there is CAP_NET_RAW. Opens nothing if no check is for a gateway. 0 or -errno. */
int neighbour_open(struct neighbour *neighbour, const struct conf *conf);

/* What to poll. */
void neighbour_sources(const struct neighbour *neighbour,
                       struct pollfd sources[static NEIGHBOUR_SOURCES]);
/* Sends a question of the checker, whose socket is `fd`. */
void neighbour_ask(const struct neighbour *neighbour, struct ipc_neighbour *question, int fd);
/* Tells the checker which gateways have answered. */
void neighbour_listen(const struct neighbour *neighbour, int fd);

#endif
