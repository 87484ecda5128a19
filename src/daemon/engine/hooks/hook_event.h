// SPDX-License-Identifier: MIT
/* hook_event: builds the events for the hook, and tracks which nodes to report as lost or back. */
#pragma once

#include "conf/conf.h"
#include "core/action.h"
#include "core/view.h"
#include "diagnosis/failures.h"
#include "ipc/checker.h"

/* Returns the hook event for `change`, which the caller frees; nullptr if the change has none or
 * allocation fails. `holder` is the current holder, and is ignored for a check. */
struct ipc_hook_call *hook_event_of_change(const struct change *change, const struct conf *conf,
                                           uint8_t holder, const char *reason);

/* Returns a hook event that concerns no VIP, or nullptr. The caller fills in `peer` and
 * `reason`. The event also describes a VIP, because a hook may act on the VIP's state without
 * checking the event type. */
struct ipc_hook_call *hook_event_of_node(enum ipc_hook_event event, const struct conf *conf,
                                         uint8_t vip, const struct vip_view *view);

/* A node that becomes the reporter within this time after ABSENCE_DELAY_NS reports the lost node
 * too, because the former reporter may have failed before it could. */
#define ABSENCE_HANDOVER_NS (15 * NS_PER_S)

struct absence {
    uint32_t id; /* ID_NONE: unused entry */
    char name[CONF_NAME_MAX + 1];
    enum member_state state; /* state when the absence began: dead, left or unknown */
    bool is_lost;            /* this node has been responsible for it, and reports its return */
    struct mono since;
};

/* Zero-initialized. An entry survives `vipgossip forget`, so that the node's return is reported. */
struct absences {
    struct absence items[NODES_MAX];
};

/* Records the current state of a member. Returns true if a lost node has returned. */
bool absences_note(struct absences *absences, const char *name, enum member_state state,
                   struct mono now);

/* Records that the host of an absent node is alive under another name. */
void absences_note_renamed(struct absences *absences, const char *name);

/* Returns the next absent node to report as lost, or nullptr. A node that was shut down and is no
 * longer in `conf` was removed on purpose, and is not reported. Call it only while this node
 * is responsible for reporting. */
const struct absence *absences_next_lost(struct absences *absences, const struct conf *conf,
                                         struct mono now);
