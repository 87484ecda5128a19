// SPDX-License-Identifier: MIT
/*
 * advice: what to change for scripts that stop keepalived, or that need time before their node may
 * hold a VIP. The steps depend on the whole result, so the scripts are recorded first.
 */
#pragma once

#include "plan/plan.h"
#include "plan/program.h"

/* Follows the advice to delete a weight. Import does this itself for a weight that it omits. */
#define ADVICE_ADD_SLEEPS "If the script sleeps, add that time to the check's timeout."

enum script_role {
    SCRIPT_CHECK,
    SCRIPT_NOTIFY,
    SCRIPT_OF_SERVER, /* a script of a virtual_server, which plan_balancer reports */
};

/* How the configuration uses a script. */
struct script_use {
    enum script_role role;
    const struct statement *statement;
    uint32_t vips;        /* bit per VIP that a check applies to */
    uint32_t backup_vips; /* bit per VIP for which the script gets BACKUP */
    bool had_weight;      /* in keepalived */
    bool has_weight;      /* in the result */
    int64_t timeout_ms;   /* of a check, in the result */
};

/* Records one use of a script. */
void advice_record(struct plan *plan, const struct program *program, const struct script_use *use);

/* Returns true if a recorded script mentions keepalived. */
bool advice_has_mention(const struct plan *plan);

/* Returns true if a recorded script certainly stops keepalived, which then stayed away. */
bool advice_has_lasting_stop(const struct plan *plan);

/* Returns the step that keeps a repaired database away, as a stopped keepalived did, or nullptr if
 * no VIP preempts. */
const char *advice_stay_away(const struct plan *plan);

/* Adds the notes about the recorded scripts. Call it after plan_failback(). */
void advice_add_notes(struct plan *plan);
