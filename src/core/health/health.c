// SPDX-License-Identifier: MIT
/*
 * health: tracks check results. A failed check makes the node unhealthy for the VIPs that it
 * covers, unless it has a weight, which changes the priority, or a role, which decides where the
 * VIPs belong. A new check must pass `rise` times before the node claims anything [SPEC R55..R57].
 * A holder_only check starts as ok, and keeps its state while this node is a standby [SPEC R165].
 */
#include "health/health.h"

#include "base/outbox.h"

#define PRIORITY_MIN 1
#define PRIORITY_MAX 255

/* A check that a reload adds or edits counts as passing until it fails, so that a holder does not
 * release a VIP before the check has run. That lets it take no other VIP [SPEC R56]. */
static bool is_trusted(const struct health *health)
{
    return health->state == CHECK_UNKNOWN && health->trusted;
}

static bool is_retried(const struct core *core, uint8_t check)
{
    return (core->retried_checks & BIT(check)) != 0;
}

static enum check_state effective_state(const struct core *core, uint8_t check)
{
    const struct health *health = &core->health[check];
    return is_trusted(health) || is_retried(core, check) ? CHECK_OK : health->state;
}

static bool passes(const struct core *core, uint8_t check)
{
    return effective_state(core, check) == CHECK_OK;
}

static bool applies_to(const struct core_check *check, uint8_t vip)
{
    return check->is_general || (check->vips & BIT(vip)) != 0;
}

static bool is_role(const struct core *core, uint8_t check)
{
    return (core->config.roles & BIT(check)) != 0;
}

static bool is_holder_only(const struct core *core, uint8_t check)
{
    return (core->config.holder_only & BIT(check)) != 0;
}

struct mono health_runs_since(const struct core *core, uint8_t check)
{
    if (!is_holder_only(core, check))
        return core->started_at;
    struct mono since = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if (core->arbiters[vip].state == VIP_HOLDING &&
            applies_to(&core->config.checks[check], vip))
            since = mono_min(since, core->arbiters[vip].held_since);
    return since;
}

bool health_runs(const struct core *core, uint8_t check)
{
    return health_runs_since(core, check).ns != MONO_NEVER.ns;
}

uint8_t health_streak(const struct core *core, uint8_t check)
{
    const struct health *health = &core->health[check];
    const bool is_outdated =
        is_holder_only(core, check) && mono_before(health->heard, health_runs_since(core, check));
    return is_outdated ? 0 : health->streak;
}

bool health_decides(const struct core *core, uint8_t check)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if ((core->config.vips[vip].candidates & BIT(core->config.self)) != 0 &&
            applies_to(&core->config.checks[check], vip))
            return true;
    return false;
}

static bool affects_health(const struct core *core, uint8_t check)
{
    return core->config.checks[check].weight == 0 && !is_role(core, check);
}

static bool makes_unhealthy(const struct core *core, uint8_t check)
{
    return affects_health(core, check) && !passes(core, check) && health_decides(core, check);
}

bool health_swarm_is(const struct core *core, uint8_t vip, enum availability availability)
{
    const struct swarm *swarm = &core->swarm;
    return swarm->check != CHECK_NONE && swarm->availability == availability &&
           applies_to(&core->config.checks[swarm->check], vip);
}

bool health_swarm_drains(const struct core *core)
{
    const struct swarm *swarm = &core->swarm;
    return swarm->check != CHECK_NONE && swarm->availability == AVAILABILITY_DRAINED &&
           core->config.checks[swarm->check].is_general;
}

bool health_is_pending(const struct core *core, uint8_t vip, bool holds)
{
    EACH_BIT (check, health_checks(core, vip))
        if (core->health[check].state == CHECK_UNKNOWN && !(holds && core->health[check].trusted))
            return true;
    return false;
}

uint64_t health_checks(const struct core *core, uint8_t vip)
{
    uint64_t ret = 0;
    for (uint8_t check = 0; check < core->config.check_count; check++)
        ret |= applies_to(&core->config.checks[check], vip) ? BIT(check) : 0;
    return ret;
}

struct health_trend health_trend(const struct core *core, uint64_t checks)
{
    struct health_trend ret = {};
    EACH_BIT (check, checks) {
        const struct health *health = &core->health[check];
        const bool is_turning = health_streak(core, check) > 0;
        if (passes(core, check))
            *(is_turning ? &ret.falling : &ret.passing) |= BIT(check);
        else if (health->state == CHECK_FAILED)
            *(is_turning ? &ret.rising : &ret.failing) |= BIT(check);
    }
    return ret;
}

struct health_failures health_failures(const struct core *core)
{
    struct health_failures ret = {};
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct health *health = &core->health[check];
        if (health->state == CHECK_FAILED && affects_health(core, check))
            *(health->is_stalled || health_runs(core, check) ? &ret.current : &ret.old) |=
                BIT(check);
    }
    return ret;
}

bool health_node_is_ok(const struct core *core)
{
    for (uint8_t check = 0; check < core->config.check_count; check++)
        if (core->config.checks[check].is_general && makes_unhealthy(core, check))
            return false;
    return true;
}

bool health_vip_is_ok(const struct core *core, uint8_t vip)
{
    EACH_BIT (check, health_checks(core, vip))
        if (!core->config.checks[check].is_general && makes_unhealthy(core, check))
            return false;
    return true;
}

bool health_lacks_role(const struct core *core, uint8_t vip)
{
    EACH_BIT (check, health_checks(core, vip) & core->config.roles)
        if (!passes(core, check))
            return true;
    return false;
}

enum stopping health_role_stopping(const struct core *core, uint8_t vip)
{
    enum stopping worst = STOPPING_SERVES;
    EACH_BIT (check, health_checks(core, vip) & core->config.roles)
        if (!passes(core, check) && core->health[check].stopping < worst)
            worst = core->health[check].stopping;
    return worst;
}

bool health_follows_global(const struct core *core, uint8_t vip)
{
    const uint64_t roles = health_checks(core, vip) & core->config.roles;
    EACH_BIT (check, roles)
        if (!core->health[check].is_global)
            return false;
    return roles != 0 && !core->config.vips[vip].is_pooled;
}

uint8_t health_priority(const struct core *core, uint8_t vip, uint64_t failed)
{
    int priority = core->config.vips[vip].priority;
    if (health_swarm_is(core, vip, AVAILABILITY_PAUSED))
        return PRIORITY_MIN;
    EACH_BIT (check, failed & health_checks(core, vip))
        priority += core->config.checks[check].weight;
    priority = priority < PRIORITY_MIN ? PRIORITY_MIN : priority;
    return (uint8_t)(priority > PRIORITY_MAX ? PRIORITY_MAX : priority);
}

static void set_state(struct core *core, uint8_t check, enum check_state state, enum reason reason)
{
    struct health *health = &core->health[check];
    health->streak = 0;
    health->ends_with_stall = false;
    core->retried_checks &= ~BIT(check);
    ASSERT(health->state != state);
    outbox_change(core, &(struct change){.type = CHANGE_CHECK,
                                         .check = check,
                                         .vip = VIP_NONE,
                                         .node = NODE_NONE,
                                         .from = (uint8_t)health->state,
                                         .to = (uint8_t)state,
                                         .reason = reason});
    health->state = state;
    health->since = core->now;
}

void health_reload(struct core *core, const struct core_reload *reload, bool are_trusted)
{
    core->retried_checks &= ~reload->checks;
    for (uint8_t check = 0; check < CHECKS_MAX; check++) {
        const bool is_empty = core->config.checks[check].rise == 0;
        const bool starts_ok = is_empty || is_holder_only(core, check);
        if ((reload->checks & BIT(check)) != 0)
            core->health[check] = (struct health){.state = starts_ok ? CHECK_OK : CHECK_UNKNOWN,
                                                  .trusted = are_trusted,
                                                  .since = core->now};
    }
}

void health_recheck(struct core *core, uint8_t check)
{
    if (core->health[check].rechecked.ns != core->now.ns)
        outbox_action(core, ACTION_RECHECK)->recheck.check = check;
    core->health[check].rechecked = core->now;
}

static unsigned rise_of(const struct core *core, uint8_t check)
{
    /* The failure was that of an earlier run of the service [SPEC R165]. */
    if (is_holder_only(core, check) &&
        mono_before(core->health[check].since, health_runs_since(core, check)))
        return 1;
    bool is_first = core->health[check].state == CHECK_UNKNOWN;
    return is_first && (core->config.rise_at_once & BIT(check)) != 0
               ? 1
               : core->config.checks[check].rise;
}

/* A check that has never passed fails on its first bad result. */
static unsigned fall_of(const struct core *core, uint8_t check)
{
    return effective_state(core, check) == CHECK_UNKNOWN ? 1 : core->config.checks[check].fall;
}

static void count_result(struct core *core, uint8_t check, bool passed, bool is_final)
{
    struct health *health = &core->health[check];
    enum check_state result = passed ? CHECK_OK : CHECK_FAILED;
    health->streak = health_streak(core, check);
    health->heard = core->now;
    if (result == effective_state(core, check)) {
        health->streak = 0;
        core->retried_checks &= ~BIT(check);
        if (is_trusted(health))
            set_state(core, check, CHECK_OK, REASON_CHECK_OK);
        return;
    }
    health->streak++;
    if (passed ? health->streak >= rise_of(core, check)
               : is_final || health->streak >= fall_of(core, check))
        set_state(core, check, result, passed ? REASON_CHECK_OK : REASON_CHECK_FAILED);
}

enum health_outcome health_result(struct core *core, uint8_t check, bool passed, bool is_final)
{
    ASSERT(check < core->config.check_count);
    const enum check_state former = core->health[check].state;
    if (!health_runs(core, check))
        return HEALTH_NONE; /* the service may already be stopping, after a planned move */
    if (is_retried(core, check) && former == CHECK_FAILED)
        return HEALTH_NONE; /* a reload has made it run; health_set_retried() has yet to follow */
    const bool is_steady = passed && health_streak(core, check) == 0;
    count_result(core, check, passed, is_final);
    if (core->health[check].state != CHECK_OK || former == CHECK_UNKNOWN || is_role(core, check))
        return HEALTH_NONE;
    if (former == CHECK_FAILED)
        return HEALTH_RECOVERED;
    return is_steady || core->config.checks[check].weight == 0 ? HEALTH_NONE : HEALTH_UNSTEADY;
}

void health_note_containers(struct core *core, uint8_t check, bool is_global,
                            enum stopping stopping)
{
    core->health[check].stopping = stopping;
    core->health[check].is_global = is_global;
}

uint64_t health_clear_failures(struct core *core, uint64_t vips)
{
    uint64_t checks = 0;
    uint64_t cleared = 0;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        checks |= (vips & BIT(vip)) != 0 ? health_checks(core, vip) : 0;
    EACH_BIT (check, checks) {
        if (core->health[check].state == CHECK_FAILED && !health_runs(core, check)) {
            set_state(core, check, CHECK_OK, REASON_CHECK_CLEARED);
            cleared |= BIT(check);
        }
    }
    return cleared;
}

bool health_set_stalled(struct core *core, uint8_t check, bool is_stalled)
{
    ASSERT(check < core->config.check_count);
    struct health *health = &core->health[check];
    const bool recovers = !is_stalled && health->ends_with_stall;
    const bool has_passed = !is_retried(core, check);
    health->is_stalled = is_stalled;
    if (recovers) {
        set_state(core, check, CHECK_OK, REASON_CHECK_CLEARED);
    } else if (is_stalled && health->state != CHECK_FAILED) {
        set_state(core, check, CHECK_FAILED, REASON_CHECK_FAILED);
        health->ends_with_stall = has_passed;
    }
    return recovers;
}

/* The check shows as failed until it runs, so a node that does not get the VIP keeps its warning.
 */
bool health_set_retried(struct core *core, uint64_t checks)
{
    const uint64_t former = core->retried_checks;
    EACH_BIT (check, former & ~checks)
        if (core->health[check].state == CHECK_OK)
            set_state(core, check, CHECK_FAILED, REASON_CHECK_FAILED);
    EACH_BIT (check, checks)
        if (core->health[check].state == CHECK_FAILED && health_runs(core, check))
            set_state(core, check, CHECK_OK, REASON_CHECK_RETRIED);
    core->retried_checks = checks;
    return checks != former;
}

/* Returns the time at which a check in the unknown state fails for lack of results. */
static struct mono first_result_deadline(const struct core *core, uint8_t check)
{
    const struct health *health = &core->health[check];
    return mono_add(mono_max(health->heard, health->since), core->config.first_result_ns);
}

/* Fails checks that have had no result for too long, so that a missing checker cannot block the
 * node forever. fail_open then decides. */
void health_timer(struct core *core)
{
    for (uint8_t check = 0; check < core->config.check_count; check++)
        if (core->health[check].state == CHECK_UNKNOWN &&
            mono_reached(core->now, first_result_deadline(core, check)))
            set_state(core, check, CHECK_FAILED, REASON_CHECK_SILENT);
}

struct mono health_deadline(const struct core *core)
{
    struct mono deadline = MONO_NEVER;
    for (uint8_t check = 0; check < core->config.check_count; check++)
        if (core->health[check].state == CHECK_UNKNOWN)
            deadline = mono_min(deadline, first_result_deadline(core, check));
    return deadline;
}

static uint32_t newest_failure(const struct core *core, uint64_t checks)
{
    uint32_t id = ID_NONE;
    struct mono newest = {};
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct health *health = &core->health[check];
        if (health->state == CHECK_FAILED && mono_reached(health->since, newest) &&
            (checks & BIT(check)) != 0 && health_decides(core, check)) {
            id = core->config.checks[check].id;
            newest = health->since;
        }
    }
    return id;
}

/* A record names one check, so another VIP's failure must not hide one that should move a VIP. */
uint32_t health_failed_check(const struct core *core)
{
    const uint32_t newest = newest_failure(core, UINT64_MAX);
    uint64_t held = 0;
    for (uint8_t vip = 0; newest != ID_NONE && vip < core->config.vip_count; vip++)
        held |= entry_has_vip(&core->draft.vips[vip]) ? health_checks(core, vip) : 0;
    const uint32_t id = held != 0 ? newest_failure(core, held) : ID_NONE;
    return id != ID_NONE ? id : newest;
}

bool health_fails_open(const struct core *core, uint8_t vip)
{
    enum fail_open own = core->config.vips[vip].fail_open;
    return own == FAIL_OPEN_DEFAULT ? core->config.fail_open : own == FAIL_OPEN_YES;
}
