// SPDX-License-Identifier: MIT
/* Followers: kernel objects that move with a VIP, such as its routes. */
#pragma once

#include "virtual_mac/mac_rules.h"

#include "conf/conf.h"
#include "ipc/ipc.h"

/* --- followers.c --- */

/* Opens the descriptors that can no longer be opened once the sandbox is active. */
void followers_open(struct keeper *keeper);
/* Removes objects that would outlive the process. Call it after all addresses are gone. */
void followers_close(struct keeper *keeper);
/* Removes what an earlier run left behind. Does not need followers_open(). */
void followers_remove_leftovers(struct keeper *keeper);

/* Runs just before the VIP's addresses are added. If adding them fails, followers_remove() runs. */
void followers_prepare(struct keeper *keeper, unsigned vip);

/* Adds the followers of a held VIP. Called again after a reload. */
void followers_add(struct keeper *keeper, unsigned vip);
void followers_remove(struct keeper *keeper, unsigned vip);

/* Removes objects that the new configuration `after` no longer has. `replaced` has a bit for each
 * VIP slot that the reload reassigns. */
void followers_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void followers_after_reload(struct keeper *keeper);

uint64_t followers_next_ns(const struct keeper *keeper);
void followers_step(struct keeper *keeper);

/* --- routes.c --- */

struct route {
    bool ours; /* present at the last check */
    int error; /* -errno of the last attempt to add it */
};

struct routes {
    struct route all[CONF_ROUTES_MAX];
    uint64_t due_ns; /* next check of the routes of held VIPs */
};

/* Follower hooks; see followers.c. */
void routes_remove_leftovers(struct keeper *keeper);
void routes_add(struct keeper *keeper, unsigned vip);
void routes_remove(struct keeper *keeper, unsigned vip);
void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void routes_after_reload(struct keeper *keeper);
uint64_t routes_next_ns(const struct keeper *keeper);
void routes_step(struct keeper *keeper);

void routes_add_network(struct keeper *keeper, unsigned vip);

struct route_metrics {
    uint32_t values[VIPS_MAX]; /* current or last metric; 0: the VIP is not routed */
    int errors[VIPS_MAX];      /* last logged -errno */
    uint32_t added;            /* bit per VIP whose routes may be in the kernel */
    uint64_t next_ns;          /* when to restore missing routes */
};

/* Derives a routed VIP's metric from the epoch in IPC_ADD. Call it before adding the addresses. */
void routes_set_metric(struct keeper *keeper, unsigned vip, uint32_t epoch);

void metric_remove_leftovers(struct keeper *keeper);
void metric_add(struct keeper *keeper, unsigned vip);
void metric_remove(struct keeper *keeper, unsigned vip);
void metric_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
uint64_t metric_next_ns(const struct keeper *keeper);
void metric_step(struct keeper *keeper);

/* --- virtual_mac.c --- */

enum virtual_mac_phase {
    VIRTUAL_MAC_OFF,
    VIRTUAL_MAC_HELD,
    VIRTUAL_MAC_LINGERS, /* just released; frames are still accepted */
};

struct virtual_mac_fault {
    enum ipc_mac_fault kind;
    int error; /* -errno */
};

/* The nftables tables of one VIP (see mac_rules.h). The settings are copied here because a reload
 * may replace the configuration. */
struct virtual_mac {
    uint32_t fingerprint;             /* hash of the settings last tried; 0: none wanted */
    char table[MAC_RULES_NAME_BYTES]; /* empty: there is no link table */
    char guard[MAC_RULES_NAME_BYTES]; /* empty: there is no guard table */
    bool has_bridge_table;
    bool guard_is_exposed; /* `nft flush ruleset` can delete it (before Linux 6.9) */
    struct virtual_mac_fault fault;
    uint32_t id; /* name_id() of the VIP */
    uint8_t mac[CONF_MAC_BYTES];
    unsigned interface_count;
    struct {
        unsigned ifindex;
        uint8_t mac[CONF_MAC_BYTES];
    } interfaces[VIPS_MAX];
    enum virtual_mac_phase phase;
    enum mac_command last_command; /* last command sent to the tables */
    bool was_held_long;            /* MAC_HOLD_LONG was sent to these tables */
    uint64_t due_ns;               /* next "hold" frame, or the end of VIRTUAL_MAC_LINGERS */
};

struct virtual_macs {
    struct netlink netfilter;
    int error;         /* -errno if `netfilter` could not be opened */
    uint64_t check_ns; /* next check for guard tables that were deleted */
    struct virtual_mac vips[VIPS_MAX];
    struct virtual_mac_fault reported[VIPS_MAX]; /* as last reported to the engine */
};

/* Follower hooks; see followers.c. */
void virtual_mac_open(struct keeper *keeper);
void virtual_mac_close(struct keeper *keeper);
void virtual_mac_prepare(struct keeper *keeper, unsigned vip);
void virtual_mac_add(struct keeper *keeper, unsigned vip);
void virtual_mac_remove(struct keeper *keeper, unsigned vip);
void virtual_mac_after_reload(struct keeper *keeper);
uint64_t virtual_mac_next_ns(const struct keeper *keeper);
void virtual_mac_step(struct keeper *keeper);

/* Sends the next "hold" frame (see mac_rules.h) early, because a link change may have added a port
 * to a bridge. */
void virtual_mac_note_link(struct keeper *keeper);

/* Returns the virtual MAC address if it is active for the VIP, otherwise NULL. */
const uint8_t *virtual_mac_in_use(const struct keeper *keeper, unsigned vip);
