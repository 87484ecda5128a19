// SPDX-License-Identifier: MIT
/*
 * news: turns changes into events for the hook.
 */
#ifndef ENGINE_NEWS_H
#define ENGINE_NEWS_H

#include "conf/conf.h"
#include "core/action.h"
#include "core/core.h"
#include "core/view.h"
#include "ipc/checker.h"

/* Returns the hook event for `change`, which the caller frees; NULL if there is none or memory is
 * short. `holder` is the current holder, and is ignored for a check. */
struct ipc_news *news_of_change(const struct change *change, const struct conf *conf,
                                uint8_t holder, const char *reason);

/* Returns IPC_NEWS_NODE_LOST or IPC_NEWS_NODE_BACK without `peer` and `reason`, or NULL. The rest
 * describes a VIP, because a hook may act on the state without looking at the event. */
struct ipc_news *news_of_node(enum ipc_news_event event, const struct conf *conf, uint8_t vip,
                              const struct vip_view *view);

/* Longer than a restart of the daemon. */
#define ABSENCE_DELAY_NS (10 * NS_PER_S)

struct absence {
    uint32_t id; /* ID_NONE: free */
    char name[CONF_NAME_MAX + 1];
    enum member_state state; /* at the start of the absence: dead, left or unknown */
    bool is_lost;
    struct mono since;
};

/* All zero at the start. An absence outlasts `forget`, so that the node's return is reported. */
struct absences {
    struct absence items[CONF_NODES_MAX];
};

/* Notes the present state of a member. Returns true if a lost node is back. */
bool absences_note(struct absences *absences, const char *name, enum member_state state,
                   struct mono now);

/* Notes that the host of an absent node is alive under another name. */
void absences_note_renamed(struct absences *absences, const char *name);

/* Returns the next node that has been absent for too long, once; NULL if there is none. A node that
 * was shut down and is no longer in `conf` was removed on purpose, and is not lost. */
const struct absence *absences_take_lost(struct absences *absences, const struct conf *conf,
                                         struct mono now);

#endif
