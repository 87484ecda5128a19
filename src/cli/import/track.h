// SPDX-License-Identifier: MIT
/* track: one thing that an instance or a sync group tracks, as a check for one host. */
#ifndef IMPORT_TRACK_H
#define IMPORT_TRACK_H

#include "member.h"
#include "plan.h"

struct track {
    const char
        *keyword; /* of the block: track_script, track_process, track_interface, track_file */
    struct member member;
    const struct statement *definition; /* NULL: an interface has none */
    unsigned vip;
    unsigned node;
    int weight; /* as keepalived has it: 0 makes the node unhealthy */
    bool is_reverse;
};

/* Finds where it is defined, and its weight. False: the files do not define it, which is noted. */
bool track_find(struct plan *plan, struct track *track);

/* The command of it for a shell; "" if there is none. */
const char *track_line(struct plan *plan, const struct track *track);

/* Fills what the check asks for, and when. False: it is nothing that a check could ask for. */
bool track_ask(struct plan *plan, const struct track *track, struct plan_check *ret);

/* What is to be known of such a check. */
void track_note(struct plan *plan, const struct track *track, const struct plan_check *check);

#endif
