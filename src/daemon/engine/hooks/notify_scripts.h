// SPDX-License-Identifier: MIT
/* notify_scripts: derives the states that keepalived would report for a VIP, for the notify
 * sections. */
#pragma once

#include "conf/conf.h"
#include "core/core.h"

/* Delay before notify scripts run after keepalived has released a VIP. keepalived kills its
 * notify_stop script after one second. */
#define VRRP_STATE_QUIET_NS (1500 * NS_PER_MS)

/* The longest time that notify scripts wait for keepalived on this host to stop. */
#define VRRP_STATE_STOP_NS (30 * NS_PER_S)

struct vrrp_facts {
    bool holds;
    bool is_excluded;  /* this node is a witness, or not among the VIP's `nodes` */
    bool is_undecided; /* the daemon is starting or stopping, or a check has no result yet */
    bool is_faulty;    /* a check without a weight has failed, or an interface is down */
    bool is_foreign;   /* another program has the address, on this host or another */
    bool is_elsewhere; /* no node of the cluster has that address, and no migration is under way */
    bool is_here;      /* another program has the address of some VIP on this host */
    bool is_migrating; /* `vipgossip migrate` reports that keepalived may still be running */
    bool has_stop;     /* a STOP script is configured, so keepalived probably had one too */
};

struct vrrp_state {
    uint32_t vip;                   /* id of the VIP, since a reload may reuse the slot */
    enum conf_notify_when reported; /* last state reported, or CONF_NOTIFY_NONE */
    bool was_foreign;
    bool was_here;
    struct mono quiet_until; /* no reports before this time; 0: no delay */
    struct mono stopped_by;  /* nor before this time, while a migration is under way */
};

/* Returns the next state to report. Call repeatedly until it returns CONF_NOTIFY_NONE. */
enum conf_notify_when vrrp_state_next(struct vrrp_state *state, const struct vrrp_facts *facts,
                                      struct mono now);
