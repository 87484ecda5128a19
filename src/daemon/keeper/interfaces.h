// SPDX-License-Identifier: MIT
/*
 * interfaces: the table of the interfaces that carry VIPs, and which address belongs on which.
 * updates.c keeps the entries up to date.
 */
#ifndef KEEPER_INTERFACES_H
#define KEEPER_INTERFACES_H

#include "neighbours.h"

#include "keeper/lookup.h"

struct keeper;

struct address {
    bool ours;                /* in the kernel, with our mark, on the VIP's interface */
    unsigned foreign_ifindex; /* where another program has it; 0: nowhere */
    bool seen;                /* during a dump: seen on the VIP's interface */
    bool foreign_seen;        /* during a dump: seen without our mark */
    bool has_copy;            /* has a silent copy on another interface */
    uint8_t place; /* 0: it belongs on the VIP's interface; else on interfaces[place - 1], see
                      placement.c */
};

struct interface {
    char name[16];
    unsigned ifindex; /* 0: there is none of that name */
    uint16_t state;   /* enum ipc_link, IPC_LINK_GONE at first */
    unsigned port_of; /* ifindex, in state IPC_LINK_PORT */
    bool up;          /* it is in state IPC_LINK_UP */
    bool went_down;   /* since the last report, even if it is up again */
    bool came_up;
    bool ethernet;
    uint8_t mac[FRAME_MAC_BYTES];
    uint8_t widest_scope; /* of the host's own IPv4 addresses; see order.c */
    unsigned surveyed;    /* ifindex for which widest_scope is valid; 0: none */
    struct gateway gateways[KEEPER_FAMILIES];
    struct neighbours neighbours;
    int listen_fds[KEEPER_FAMILIES]; /* -1: not listening */
    unsigned listen_ifindex;         /* where listen_fds are bound */
    unsigned vrrp_ifindex;           /* where the VRRP groups were joined */
    uint32_t listen_fingerprint;     /* of their filters */
    uint64_t listen_retry_ns;
    uint64_t quiet_ns[KEEPER_FAMILIES]; /* reading pauses until then after a flood */
};

/* Initialises an entry whose ifindex is not known yet. */
void interfaces_init(struct interface *interface, const char *name);

/* Returns the interface of the VIP's first address. */
struct interface *interfaces_of_vip(struct keeper *keeper, unsigned vip);
/* Returns the interface of one address, an index of conf.addresses. */
struct interface *interfaces_of_address(struct keeper *keeper, unsigned vip, unsigned address);
/* Returns the address of a VIP that belongs on that interface, or NULL. */
const struct lookup_entry *interfaces_find_address(struct keeper *keeper, unsigned ifindex,
                                                   const struct conf_address *address);
/* Returns the first interface of the VIP that is not up, or else that of its first address. */
struct interface *interfaces_weakest(struct keeper *keeper, unsigned vip);
/* Returns the entry of that name, or NULL. */
struct interface *interfaces_find(struct keeper *keeper, const char *name);

/* True if the routes choose the VIP's interface, because the configuration names none. */
bool interfaces_is_by_route(const struct keeper *keeper, unsigned vip);
/* True if no route has placed the VIP yet, on a node that may hold it. */
bool interfaces_is_waiting(const struct keeper *keeper, unsigned vip);

bool interfaces_has_vip(struct keeper *keeper, unsigned vip, const struct interface *interface);
/* Counts the VIPs on an interface. `ret_by_route`: the routes chose it for all of them. */
unsigned interfaces_count_vips(struct keeper *keeper, const struct interface *interface,
                               bool *ret_by_route);

/* Returns the first address of the VIP that another program has on this host, or NULL. */
const struct address *interfaces_foreign_address(const struct keeper *keeper, unsigned vip);

#endif
