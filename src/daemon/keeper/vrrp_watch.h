// SPDX-License-Identifier: MIT
/*
 * vrrp_watch: hears that keepalived, or another VRRP router, releases an address of a VIP: its last
 * advertisement has priority 0 [RFC 5798 5.2.4]. The engine is told at once, so that a migration
 * from keepalived does not wait for probes.
 */
#ifndef KEEPER_VRRP_WATCH_H
#define KEEPER_VRRP_WATCH_H

#include <poll.h>
#include <stddef.h>
#include <stdint.h>

struct keeper;

#define VRRP_WATCH_FAMILIES 2 /* index 0: IPv4, 1: IPv6 */

struct vrrp_watch {
    int fds[VRRP_WATCH_FAMILIES]; /* -1: not listening */
};

/* Without the right or the protocol it hears nothing, and probes find out later. */
void vrrp_watch_open(struct vrrp_watch *watch);
void vrrp_watch_close(struct vrrp_watch *watch);

/* Hears on this interface too what goes to all routers. */
void vrrp_watch_join(const struct vrrp_watch *watch, unsigned ifindex);

/* What to wait for, one per family. */
void vrrp_watch_sources(const struct vrrp_watch *watch,
                        struct pollfd ret[static VRRP_WATCH_FAMILIES]);
/* Reads what has come, and tells the engine which VIPs it is about. */
void vrrp_watch_read(struct keeper *keeper);

/* The addresses of an advertisement that ends the service: how many, and the first of them. 0: it
 * is none. `bytes` come from outside; those of IPv4 begin with the IP header. */
size_t vrrp_watch_parse(const uint8_t *bytes, size_t length, uint8_t family, const uint8_t **ret);

#endif
