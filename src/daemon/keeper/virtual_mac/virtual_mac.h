// SPDX-License-Identifier: MIT
/* virtual_mac: the MAC address that moves with a VIP. */
#pragma once

#include "virtual_mac/mac_rules.h"

#include "conf/conf.h"
#include "host/rtnetlink.h"
#include "ipc/ipc.h"

struct keeper;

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

/* Opens the netlink socket, which can no longer be opened once the sandbox is active. */
void virtual_mac_open(struct keeper *keeper);
/* Removes the tables that would outlive the process. Call it after all addresses are gone. */
void virtual_mac_close(struct keeper *keeper);
/* Call it just before adding the VIP's addresses, and virtual_mac_remove() if that fails. */
void virtual_mac_prepare(struct keeper *keeper, unsigned vip);

/* Follower hooks; see followers.c. */
void virtual_mac_add(struct keeper *keeper, unsigned vip);
void virtual_mac_remove(struct keeper *keeper, unsigned vip);
void virtual_mac_after_reload(struct keeper *keeper);
uint64_t virtual_mac_next_ns(const struct keeper *keeper);
void virtual_mac_step(struct keeper *keeper);

/* Sends the next "hold" frame (see mac_rules.h) early, because a link change may have added a port
 * to a bridge. */
void virtual_mac_note_link(struct keeper *keeper);

/* Returns the virtual MAC address if it is active for the VIP, otherwise nullptr. */
const uint8_t *virtual_mac_in_use(const struct keeper *keeper, unsigned vip);
