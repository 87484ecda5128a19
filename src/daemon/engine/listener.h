// SPDX-License-Identifier: MIT
/*
 * listener: the socket for beacons that do not come to an own address of this node. In an open
 * cluster it takes the port on all addresses of the host, because a seed may be any of them. In a
 * closed one it takes broadcasts only, and leaves the other addresses to other daemons.
 */
#ifndef ENGINE_LISTENER_H
#define ENGINE_LISTENER_H

#include "conf/endpoint.h"

/* Where a datagram goes that is for all hosts on the link of `ifindex`. Returns the length. */
socklen_t listener_everybody(const struct conf *conf, uint8_t family, uint32_t ifindex,
                             union endpoint *ret);

/* Returns the descriptor, or -errno. Other sockets on the port must have SO_REUSEADDR meanwhile. */
int listener_open(const struct conf *conf, uint8_t family, uint32_t ifindex);

/* Finds the source address that the kernel chooses for a datagram to `to`. False: no route. */
bool listener_find_source(const struct conf_address *to, struct conf_address *ret);

/* Sends one datagram with a hop limit of 1. Errors are ignored. */
void listener_send_on_link(int fd, union endpoint *to, socklen_t length, struct iovec *datagram);

/* Is the address none of this host's any more? */
bool listener_has_lost(const struct conf_address *address);

#endif
