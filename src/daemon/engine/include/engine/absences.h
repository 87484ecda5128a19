// SPDX-License-Identifier: MIT
/*
 * absences: decides when a node counts as lost or as back, for the hook. Every node keeps this
 * record, so that a new holder neither repeats nor misses a call.
 */
#ifndef ENGINE_ABSENCES_H
#define ENGINE_ABSENCES_H

#include "conf/conf.h"
#include "core/core.h"

/* A restart of the daemon takes less. */
#define ABSENCE_DELAY_NS (10 * NS_PER_S)

struct absence {
    uint32_t id; /* ID_NONE: free */
    char name[CONF_NAME_MAX + 1];
    enum member_state state; /* when it began: dead, left or unknown */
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
