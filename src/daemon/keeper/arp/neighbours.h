// SPDX-License-Identifier: MIT
/* neighbours: the gateway and the other hosts on the link of a VIP. */
#pragma once

#include "base/family.h"

#include "host/frame.h"
#include "host/neighbour_probe.h"
#include "host/proxy.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct interface;
struct keeper;

#define NEIGHBOURS_MAX 4

struct neighbour {
    struct frame_binding binding; /* always IPv4 */
    uint64_t check_ns;            /* next probe, unless a frame arrives first */
    unsigned misses;              /* consecutive unanswered probes */
};

/* The replies to one round of probes, which show that frames pass both ways [SPEC R41]. */
struct link_survey {
    uint64_t sent_ns;
    uint32_t named;         /* the IPv4 address that the engine asked for, or 0 */
    uint32_t host;          /* the known host that was asked, or 0 */
    bool has_named;         /* `named` has replied */
    enum reach_level level; /* the best host that has replied */
    uint32_t neighbour;     /* its IPv4 address, or 0 */
};

struct neighbours {
    struct link_survey survey;
    struct neighbour_probe named; /* for survey.named */
    unsigned survey_turn;         /* counts the hosts that surveys have tried */
    uint64_t tried_ns;            /* when the last of them was tried */
    bool is_open;
    int fds[KEEPER_FAMILIES]; /* collect all ARP and neighbour advertisements; never polled */
    uint64_t read_ns;         /* when the sockets were last drained */
    uint64_t received_ns;     /* a frame arrived after this time; 0: none yet */
    uint64_t probed_ns;
    unsigned unanswered; /* probes of neighbours_probe() since a frame arrived */
    unsigned count;
    struct neighbour hosts[NEIGHBOURS_MAX]; /* newest first */
    struct proxy_suspects suspects[KEEPER_FAMILIES];
};

/* Opens the sockets in `fds`, for each address family that listen.c has a socket for. */
void neighbours_open(struct interface *interface);
void neighbours_close(struct interface *interface);
/* True for the address of a node or VIP. */
bool neighbours_is_cluster_address(const struct keeper *keeper, const struct conf_address *address);
/* Reads the collected frames and remembers their senders. */
void neighbours_read(struct keeper *keeper, struct interface *interface);
/* Remembers a host, unless it is a node or has the address of a VIP. */
void neighbours_add(const struct keeper *keeper, struct interface *interface,
                    const struct frame_binding *host);
void neighbours_forget(struct interface *interface, const uint8_t *mac);
/* Forgets the hosts whose address has become that of a node or a VIP, by a join or a reload. */
void neighbours_forget_cluster(const struct keeper *keeper, struct interface *interface);
/* Probes silent hosts and forgets those that do not reply, because a failover would wait for them.
 * Call it only while this host is known to be receiving. */
void neighbours_check(struct keeper *keeper, struct interface *interface);
/* True if there is a gateway or another host to probe. */
bool neighbours_exist(struct keeper *keeper, struct interface *interface);
/* Reports to the engine whether anything was received, and probes some neighbours unless a frame
 * has arrived since `since_ns` [SPEC R75]. */
void neighbours_probe(struct keeper *keeper, unsigned vip, uint64_t since_ns);
/* Reports to the engine whether anything was received where those probes are unanswered. */
void neighbours_report_replies(struct keeper *keeper);

/* Reports to the engine who replied to the last survey, and probes some neighbours and `named`. */
void neighbours_survey(struct keeper *keeper, unsigned vip, uint32_t named);

/* The state of proxy ARP detection for one MAC address. */
struct gateway_proxy {
    uint8_t mac[FRAME_MAC_BYTES];
    bool is_proven;     /* it replied for one of the addresses in `samples` */
    uint64_t probed_ns; /* when the samples were last probed; 0: never */
    uint64_t due_ns;    /* a proxy would have replied by this time */
    struct proxy_samples samples;
};

struct gateway {
    bool exists;
    bool known; /* `mac` is valid */
    struct conf_address address;
    uint64_t looked_up_ns; /* 0: never */
    uint8_t mac[FRAME_MAC_BYTES];
    struct neighbour_probe probe; /* has the MAC address that the keeper has seen */
    uint64_t asked_ns;            /* when neighbours_resolve_gateway() last asked */
    struct gateway_proxy proxy;
};

/* Looks up the interface's default gateway, at most once a second. */
void neighbours_refresh_gateway(struct gateway *gateway, struct netlink *netlink, uint8_t family,
                                unsigned ifindex);

/* Asks the IPv4 gateway for its MAC address, unless that is known. */
void neighbours_resolve_gateway(struct keeper *keeper, struct interface *interface);
