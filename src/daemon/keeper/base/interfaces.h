// SPDX-License-Identifier: MIT
/*
 * interfaces: the table of interfaces that carry VIPs, and the interface of each address. updates.c
 * keeps the entries current.
 */
#pragma once

#include "arp/neighbours.h"
#include "switch_port/switch_port.h"

#include "base/lookup.h"

struct keeper;

struct address {
    bool ours;                /* added by the keeper, and on the right interface */
    unsigned foreign_ifindex; /* interface on which another program has it; 0: none */
    bool foreign_coexists;    /* the other program uses another prefix, so both can exist */
    bool seen;                /* during a dump: seen on the VIP's interface */
    bool foreign_seen;        /* during a dump: seen without our mark */
    bool has_copy;            /* also on another local interface that sends no ARP for it */
    bool had_network;         /* the host has had an address of its own in its network */
    uint8_t other_interface;  /* 0: on the VIP's interface; otherwise on interfaces[place - 1] */
};

struct interface {
    char name[16];
    unsigned ifindex;    /* 0: no interface has this name */
    enum ipc_link state; /* initially IPC_LINK_GONE */
    unsigned port_of;    /* the master's ifindex, in state IPC_LINK_PORT */
    bool up;             /* state is IPC_LINK_UP */
    bool went_down;      /* went down since the last report, even if it is up again */
    bool came_up;
    bool ethernet;
    bool lacks_ipv6;
    uint8_t mac[FRAME_MAC_BYTES];
    uint8_t widest_scope;   /* among the host's own IPv4 addresses; see address_order.c */
    unsigned scope_ifindex; /* ifindex for which widest_scope is valid; 0: none */
    struct gateway gateways[KEEPER_FAMILIES];
    struct neighbours neighbours;
    struct switch_port port;
    int listen_fds[KEEPER_FAMILIES]; /* -1: not listening */
    unsigned listen_ifindex;         /* interface that listen_fds are bound to */
    unsigned vrrp_ifindex;           /* interface on which the VRRP groups were joined */
    uint32_t listen_fingerprint;     /* hash of the filters of listen_fds */
    uint64_t listen_retry_ns;
    uint64_t paused_until_ns[KEEPER_FAMILIES]; /* after a flood, reading pauses until then */
};

/* Initializes an entry whose ifindex is not known yet. */
void interfaces_init(struct interface *interface, const char *name);

/* Returns the interface of the VIP's first address. */
struct interface *interfaces_of_vip(struct keeper *keeper, unsigned vip);
/* Returns the interface of conf.addresses[address]. */
struct interface *interfaces_of_address(struct keeper *keeper, unsigned vip, unsigned address);
/* Returns the lookup entry for `address` if it belongs on that interface, otherwise nullptr. */
const struct lookup_entry *interfaces_find_address(struct keeper *keeper, unsigned ifindex,
                                                   const struct conf_address *address);
/* Returns the first interface of the VIP that is not up, or else that of its first address. */
struct interface *interfaces_first_down(struct keeper *keeper, unsigned vip);
/* Returns the entry of that name, or nullptr. */
struct interface *interfaces_find(struct keeper *keeper, const char *name);

/* True if the configuration names no interface for the VIP, so the routing table determines it. */
bool interfaces_is_by_route(const struct keeper *keeper, unsigned vip);
/* True if this node may hold the VIP, but has found no interface for it yet. */
bool interfaces_is_waiting(const struct keeper *keeper, unsigned vip);

bool interfaces_has_vip(struct keeper *keeper, unsigned vip, const struct interface *interface);
/* Counts the VIPs on an interface. Sets `ret_by_route` if none of them has `interface`
 * configured. */
unsigned interfaces_count_vips(struct keeper *keeper, const struct interface *interface,
                               bool *ret_by_route);

/* Returns the first address of the VIP that another program has on this host, or nullptr. */
const struct address *interfaces_foreign_address(const struct keeper *keeper, unsigned vip);
