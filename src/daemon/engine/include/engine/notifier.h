// SPDX-License-Identifier: MIT
/*
 * notifier: derives the states that keepalived would report for a VIP, for the notify sections.
 */
#ifndef ENGINE_NOTIFIER_H
#define ENGINE_NOTIFIER_H

#include "conf/conf.h"
#include "core/core.h"

/* keepalived kills its notify_stop a second after it has removed the address. */
#define VRRP_STATE_QUIET_NS (1500 * NS_PER_MS)

struct vrrp_facts {
    bool holds;
    bool is_undecided; /* the daemon is starting or stopping, or a check has no result yet */
    bool is_faulty;    /* a check without a weight has failed, or an interface is down */
    bool is_foreign;   /* another program has the address, on this host or another */
    bool has_stop;     /* a notify section handles STOP, so keepalived had such a script too */
};

struct vrrp_state {
    uint32_t vip;               /* its id: a reload may give the slot to another VIP */
    enum conf_notify_when told; /* CONF_NOTIFY_NONE: nothing yet */
    bool was_foreign;
    struct mono quiet_until; /* 0: not waiting */
};

/* Returns the next state to report, or CONF_NOTIFY_NONE. Call it until it returns that. */
enum conf_notify_when vrrp_state_next(struct vrrp_state *state, const struct vrrp_facts *facts,
                                      struct mono now);

#endif
