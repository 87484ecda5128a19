// SPDX-License-Identifier: MIT
/* The gateway and other hosts on the link of a VIP. */
#ifndef KEEPER_NEIGHBOURS_H
#define KEEPER_NEIGHBOURS_H

#include "host/frame.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct interface;
struct keeper;

/* --- neighbours.c --- */

#define KEEPER_FAMILIES 2 /* index 0: IPv4, 1: IPv6 */

#define NEIGHBOURS_MAX 4

struct neighbour {
    struct frame_binding binding; /* IPv4 */
    uint64_t check_ns;            /* when to probe it, unless heard earlier */
    unsigned misses;              /* consecutive unanswered probes */
};

struct neighbours {
    bool is_open;
    int fds[KEEPER_FAMILIES]; /* collect all ARP and neighbour advertisements; never polled */
    uint64_t read_ns;         /* when they were emptied last */
    uint64_t received_ns;     /* lower bound of the last arrival; 0: none */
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

#define GATEWAY_SAMPLES_MAX 4

/* What is known about the proxy ARP of one MAC address. */
struct gateway_proxy {
    uint8_t mac[FRAME_MAC_BYTES];
    bool is_proven;     /* it replied to a probe for a sample */
    uint64_t probed_ns; /* when the samples were probed last; 0: never */
    uint64_t due_ns;    /* a proxy would have replied by this time */
    unsigned sample_count;
    struct conf_address samples[GATEWAY_SAMPLES_MAX];
};

struct gateway {
    bool exists;
    bool known; /* `mac` is valid */
    struct conf_address address;
    uint64_t asked_ns; /* time of the last lookup; 0: never */
    uint8_t mac[FRAME_MAC_BYTES];
    struct gateway_proxy proxy;
};

/* Looks the gateway of `family` on `ifindex` up, unless that was done within the last second. */
void neighbours_refresh_gateway(struct gateway *gateway, struct netlink *netlink, uint8_t family,
                                unsigned ifindex);

/* Classifies `mac`, the host that speaks for an address of the VIP in `binding`. May send probes,
 * so that the gateway's next frame can be judged. */
enum ipc_frame neighbours_classify(struct keeper *keeper, unsigned vip,
                                   const struct frame_binding *binding, const uint8_t *mac);

#endif
