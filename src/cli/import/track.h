// SPDX-License-Identifier: MIT
/* track: one thing that an instance or a sync group tracks, as a check. */
#ifndef IMPORT_TRACK_H
#define IMPORT_TRACK_H

#include "member.h"
#include "plan.h"

#define TRACK_INTERVAL_MS 1000 /* keepalived's default for a script */

struct track {
    const char *keyword; /* track_script, track_process, track_interface or track_file */
    struct member member;
    const struct statement *definition; /* NULL for an interface */
    unsigned vip;
    unsigned node;
    int weight; /* as keepalived has it; 0: a failure is a fault */
    bool is_reverse;
    bool is_primary; /* the interface that VRRP runs on */
};

/* Finds its definition and its weight. Returns false, after a note, if keepalived finds none. */
bool track_find(struct plan *plan, struct track *track);

/* Fills in what the check tests, and when. Returns false, after a note, if there is no such check.
 */
bool track_convert(struct plan *plan, const struct track *track, struct plan_check *ret);

#endif
