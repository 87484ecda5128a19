// SPDX-License-Identifier: MIT
/*
 * goodbye: hears that keepalived, or another router of VRRP, gives an address of a VIP up: its last
 * advertisement has priority 0 [RFC 5798 5.2.4]. The engine is told, and need not find out by
 * asking. Who moves from keepalived misses the address for no longer than that.
 */
#ifndef KEEPER_GOODBYE_H
#define KEEPER_GOODBYE_H

#include <poll.h>
#include <stddef.h>
#include <stdint.h>

struct keeper;

#define GOODBYE_FAMILIES 2 /* index 0: IPv4, 1: IPv6 */

struct goodbye {
    int fds[GOODBYE_FAMILIES]; /* -1: not listening */
};

/* Without the right or the protocol it hears nothing, and the wire is asked as before. */
void goodbye_open(struct goodbye *goodbye);
void goodbye_close(struct goodbye *goodbye);

/* Hears on this interface too what goes to all routers. */
void goodbye_join(const struct goodbye *goodbye, unsigned ifindex);

/* What to wait for, one per family. */
void goodbye_sources(const struct goodbye *goodbye, struct pollfd ret[static GOODBYE_FAMILIES]);
/* Reads what has come, and tells the engine which VIPs it is about. */
void goodbye_read(struct keeper *keeper);

/* The addresses of an advertisement that ends the service: how many, and the first of them. 0: it
 * is none. `bytes` come from outside; those of IPv4 begin with the IP header. */
size_t goodbye_parse(const uint8_t *bytes, size_t length, uint8_t family, const uint8_t **ret);

#endif
