// SPDX-License-Identifier: MIT
/*
 * virtual_mac: the MAC address that moves with a VIP (the key `mac`). The addresses stay on their
 * interface, and nftables tables lend it the MAC address (mac_rules.h) [SPEC R89].
 *
 * Every candidate has the tables all the time, and frames switch them on and off. So a failover
 * never waits for the lock of nftables, which another program may hold for seconds, and the MAC
 * address expires if the keeper stalls. The frame "hold" also tells the switches where it is.
 */
#ifndef KEEPER_VIRTUAL_MAC_H
#define KEEPER_VIRTUAL_MAC_H

#include "mac_rules.h"

#include "ipc/ipc.h"

struct keeper;

enum virtual_mac_phase {
    VIRTUAL_MAC_OFF,
    VIRTUAL_MAC_HELD,
    VIRTUAL_MAC_LINGERS, /* released a moment ago; frames are still accepted */
};

struct virtual_mac_fault {
    enum ipc_mac_fault kind;
    int error; /* -errno */
};

/* What the kernel has for one VIP. It outlives the configuration that it was made from. */
struct virtual_mac {
    uint32_t
        fingerprint; /* of what the tables were made from, or failed to be; 0: none is wanted */
    char table[MAC_RULES_NAME_BYTES]; /* empty: there is no link table */
    char guard[MAC_RULES_NAME_BYTES]; /* empty: there is no guard table */
    bool has_bridge_table;
    bool guard_is_exposed; /* before Linux 6.9, `nft flush ruleset` deletes it */
    struct virtual_mac_fault fault;
    uint32_t id; /* of the VIP's name */
    uint8_t mac[CONF_MAC_BYTES];
    unsigned interface_count;
    struct {
        unsigned ifindex;
        uint8_t mac[CONF_MAC_BYTES];
    } interfaces[CONF_VIPS_MAX];
    enum virtual_mac_phase phase;
    enum mac_order order; /* the last one */
    bool was_held_long;   /* since the tables were made */
    uint64_t due_ns;      /* of the next frame "hold", or the end of the lingering */
};

struct virtual_macs {
    struct netlink netfilter;
    int error;         /* -errno: `netfilter` could not be opened */
    uint64_t check_ns; /* the exposed guards are not looked for before */
    struct virtual_mac vips[CONF_VIPS_MAX];
    struct virtual_mac_fault told[CONF_VIPS_MAX]; /* what the engine knows */
};

/* A follower, see followers.h. */
void virtual_mac_open(struct keeper *keeper);
void virtual_mac_close(struct keeper *keeper);
void virtual_mac_prepare(struct keeper *keeper, unsigned vip);
void virtual_mac_add(struct keeper *keeper, unsigned vip);
void virtual_mac_remove(struct keeper *keeper, unsigned vip);
void virtual_mac_after_reload(struct keeper *keeper);
uint64_t virtual_mac_next_ns(const struct keeper *keeper);
void virtual_mac_due(struct keeper *keeper);

/* Notes that a link has changed. It may be a new port of a bridge, which has to see "hold" soon. */
void virtual_mac_note_link(struct keeper *keeper);

/* Returns the MAC address with which this node answers for the VIP, or NULL: the interface's. */
const uint8_t *virtual_mac_in_use(const struct keeper *keeper, unsigned vip);

#endif
