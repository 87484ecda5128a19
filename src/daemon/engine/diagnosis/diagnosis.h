// SPDX-License-Identifier: MIT
/* diagnosis: works out the verdicts and causes that status, metrics and messages share. */
#pragma once

#include "base/text.h"
#include "diagnosis/failures.h"
#include "diagnosis/host_faults.h"
#include "diagnosis/symptoms.h"
#include "diagnosis/verdict_text.h"

struct engine;

#define VERDICT_NO_CHECK UINT8_MAX

enum move_kind {
    MOVE_NONE,      /* the VIP has lost no holder since the start */
    MOVE_REQUESTED, /* by a drain, a take or a clean shutdown */
    MOVE_PREFERRED, /* from a working holder to a node that ranks higher */
    MOVE_FAILOVER,
    MOVE_APPARENT, /* this node lost its own network, and cannot hear the holder */
};

/* What kind of move a VIP made last, and why. */
struct move {
    uint32_t vip; /* its id, as a reload may put another VIP in the slot */
    enum move_kind kind;
    uint32_t former;        /* id of the node that lost the VIP */
    struct mono open_until; /* until then a failover may turn out to be a clean shutdown */
    bool was_held;          /* since the start, or since the address was last free */
    bool was_first;         /* this node was the first holder that it has seen in this run */
    bool is_first;          /* the VIP has not come to this node again since then */
    bool was_found;         /* this node found the holder in place, and saw no move to it */
    uint8_t gains;          /* see struct ipc_moves */
    uint8_t yields;
    char reason[CAUSE_TEXT]; /* why the VIP last came to this node */
};

struct diagnosis {
    struct verdict_state verdicts[VIPS_MAX];
    char verdict_reasons[VIPS_MAX][VERDICT_TEXT];
    uint8_t verdict_checks[VIPS_MAX]; /* the check that each reason names, or VERDICT_NO_CHECK */
    struct move moves[VIPS_MAX];
    struct cause causes[VIPS_MAX]; /* the cause of each VIP's current state */
    struct recent_failures failures;
    struct symptoms symptoms;
    struct redundancy redundancy;
    struct host_faults host_faults;
};

/* --- verdicts.c --- */

/* Starts over for the slots in `vips`, at startup or after a reload has changed them. */
void verdicts_reset(struct engine *engine, uint32_t vips);
/* Updates one verdict. `service` is the one that wants a pool address, or "". */
void verdicts_judge(struct engine *engine, uint8_t vip, const char *service);
/* Returns true if the check follows a global Swarm service, whose task on this node is expected but
 * has not been ready since the daemon started. */
bool verdicts_await_task(const struct engine *engine, uint8_t index);

/* --- moves.c --- */

/* Records a change of the core, and returns its cause. */
struct cause moves_note(struct engine *engine, const struct change *change);

/* --- failures.c --- */

/* Counts the failures that have begun. Call after each update of the verdicts. */
void failures_observe(struct engine *engine);
/* Returns true if this node holds a VIP to which the check applies. */
bool failures_affect_holder(const struct engine *engine, uint8_t check);
/* Returns true if the check fails on this node, and its failure is a fault. */
bool failures_include_check(const struct engine *engine, uint8_t index);
/* Returns true if this node is drained for the check's VIPs, as services then often restart. */
bool failures_are_expected(const struct engine *engine, uint8_t check);
/* Return true during the later rounds of tries for a VIP that is down. Their moves, and the results
 * of the VIP's holder_only checks, belong to that one outage. */
bool failures_vip_is_retried(const struct engine *engine, uint8_t vip);
bool failures_check_is_retried(const struct engine *engine, uint8_t index);
/* Forgets the VIPs, nodes and checks that a reload has changed. */
void failures_forget(struct recent_failures *failures, const struct conf_change *reload);

/* --- isolation.c --- */

enum own_fault {
    OWN_FAULT_NO,
    OWN_FAULT_POSSIBLE,
    OWN_FAULT_CERTAIN,
};

bool isolation_hears_a_peer(const struct engine *engine);
/* Returns true if this node hears no peer, and the fault may be its own. */
bool isolation_is_possible(const struct engine *engine);
/* Decides whether this node's own network explains a CHANGE_HOLDER. The answer is needed at once,
 * before any verdict has settled. */
enum own_fault isolation_explains(const struct engine *engine, const struct change *move);
