// SPDX-License-Identifier: MIT
/*
 * neighbours: evidence that this host can receive on the link of a VIP [SPEC R75]. The keeper
 * probes the gateway and a few other hosts, and any ARP packet or neighbour advertisement that
 * arrives counts. The kernel collects these frames in small sockets that are read only on demand,
 * so the traffic of a busy link never wakes the keeper.
 */
#ifndef KEEPER_NEIGHBOURS_H
#define KEEPER_NEIGHBOURS_H

#include "host/frame.h"

struct interface;
struct keeper;

#define KEEPER_FAMILIES 2 /* index 0: IPv4, 1: IPv6 */

#define NEIGHBOURS_MAX 4

struct neighbour {
    struct frame_binding binding; /* IPv4 */
    uint64_t check_ns;            /* it is probed then, unless it is heard before */
    unsigned misses;              /* of those probes, in a row */
};

struct neighbours {
    bool is_open;
    int fds[KEEPER_FAMILIES]; /* collect all ARP and neighbour advertisements; never polled */
    uint64_t read_ns;         /* when they were emptied last */
    uint64_t received_ns;     /* the newest frame arrived then or later; 0: there was none */
    uint64_t asked_ns;
    unsigned count;
    struct neighbour hosts[NEIGHBOURS_MAX]; /* the newest first */
};

/* Opens the sockets that collect the neighbours' frames, beside those of listen.c. */
void neighbours_open(struct interface *interface);
void neighbours_close(struct interface *interface);
/* Reads the collected frames and remembers their senders. */
void neighbours_read(struct keeper *keeper, struct interface *interface);
/* Remembers a host, unless it is a node or has the address of a VIP. */
void neighbours_add(const struct keeper *keeper, struct interface *interface,
                    const struct frame_binding *host);
/* Probes the hosts that have been silent, and forgets those that do not reply: a failover would
 * wait for them. To be called only while this host is known to receive. */
void neighbours_check(struct keeper *keeper, struct interface *interface);
/* True if there is a gateway or another host to probe. */
bool neighbours_exist(struct keeper *keeper, struct interface *interface);
/* Tells the engine whether anything was received, and probes the neighbours [SPEC R75]. */
void neighbours_ask(struct keeper *keeper, unsigned vip);

#endif
