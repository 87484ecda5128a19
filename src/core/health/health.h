// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Resets the checks in the reload's slots. If `are_trusted`, they pass until they fail. */
void health_reload(struct core *core, const struct core_reload *reload, bool are_trusted);
/* Has the checker run the check now, once per step. */
void health_recheck(struct core *core, uint8_t check);

/* What a result means for preempt_delay. */
enum health_outcome {
    HEALTH_NONE,
    HEALTH_RECOVERED, /* a failed check has become ok */
    HEALTH_UNSTEADY,  /* a check with a weight stays ok, but this run or the one before failed */
};
/* Applies a result. */
enum health_outcome health_result(struct core *core, uint8_t check, bool passed, bool is_final);
/* Ends the failures of the holder_only checks of these VIPs, unless the check is running and so can
 * pass by itself. Returns the bitmask of the checks that it has cleared [SPEC R165]. */
uint64_t health_clear_failures(struct core *core, uint64_t vips);
/* Fails a holder_only check while the checker is stalled, also on a standby, which could start no
 * service then. That failure ends with the stall. Returns true if it has ended [SPEC R165]. */
bool health_set_stalled(struct core *core, uint8_t check, bool is_stalled);
/* Lets exactly these checks count as ok until they pass or fail, and restores the failures of those
 * that it omits. Returns true if this node's health may have changed [SPEC R166]. */
bool health_set_retried(struct core *core, uint64_t checks);
/* Notes whether the check's latest result has found a task of a global Swarm service, and a
 * container that is stopping. */
void health_note_containers(struct core *core, uint8_t check, bool is_global,
                            enum stopping stopping);
void health_timer(struct core *core);
struct mono health_deadline(const struct core *core);

/* Do the check's results count? Those of a holder_only check do not on a standby [SPEC R165]. */
bool health_runs(const struct core *core, uint8_t check);
/* Returns since when they count, or MONO_NEVER. */
struct mono health_runs_since(const struct core *core, uint8_t check);
/* Returns how many results in a row have contradicted the check's state since then. */
uint8_t health_streak(const struct core *core, uint8_t check);
/* Does the check apply to a VIP that this node may hold? If not, its result counts for nothing: a
 * witness shares the others' configuration, but need not run their service. */
bool health_decides(const struct core *core, uint8_t check);
/* Returns the id of the most recent check to fail that is still failing, or ID_NONE. */
uint32_t health_failed_check(const struct core *core);
/* Is any check of the VIP still unknown? The node is not ready for the VIP until then, unless it
 * `holds` the VIP and the check came with a reload. */
bool health_is_pending(const struct core *core, uint8_t vip, bool holds);
/* These return true if all node-wide checks, or all of the VIP's own checks, pass. */
bool health_node_is_ok(const struct core *core);
bool health_vip_is_ok(const struct core *core, uint8_t vip);
/* Does a role check (such as "is the database primary") bar this node from holding the VIP? */
bool health_lacks_role(const struct core *core, uint8_t vip);
/* Returns the worst state among the VIP's role checks that do not pass, or STOPPING_SERVES if all
 * pass. STOPPING_NONE thus means that a role is lost for good. */
enum stopping health_role_stopping(const struct core *core, uint8_t vip);
/* Does the VIP have role checks, and has each found a task of a global Swarm service? Any other
 * role, such as a database's primary, is meant to be on one node only [SPEC R57]. */
bool health_follows_global(const struct core *core, uint8_t vip);
/* May this node hold the VIP as a last resort while it is unfit? */
bool health_fails_open(const struct core *core, uint8_t vip);
/* Returns the priority that results when the checks in the bitmask `failed` fail. */
uint8_t health_priority(const struct core *core, uint8_t vip, uint64_t failed);
/* Does this node have `availability` in its swarm, and does the Docker check apply to the VIP? */
bool health_swarm_is(const struct core *core, uint8_t vip, enum availability availability);
/* Is this node drained in its Docker Swarm, with effect on every VIP? */
bool health_swarm_drains(const struct core *core);
/* Returns the bitmask of checks that apply to the VIP. */
uint64_t health_checks(const struct core *core, uint8_t vip);

/* Bitmasks of the failed checks that have neither a weight nor a role. */
struct health_failures {
    uint64_t old;     /* holder_only checks that do not run, and so cannot pass by themselves */
    uint64_t current; /* all others */
};
struct health_failures health_failures(const struct core *core);

/* Bitmasks of checks by state and latest result. An unknown check is in none of them. */
struct health_trend {
    uint64_t passing; /* state ok, latest result passed */
    uint64_t falling; /* state ok, latest result failed */
    uint64_t failing; /* state failed, latest result failed */
    uint64_t rising;  /* state failed, latest result passed */
};
struct health_trend health_trend(const struct core *core, uint64_t checks);
