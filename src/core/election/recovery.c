// SPDX-License-Identifier: MIT
/*
 * recovery: a standby cannot run a holder_only check, so it never learns that its service would
 * work again. When no node is healthy, clients have little to lose, and the standby tries: it
 * reports itself healthy until the check has a new result. Each node gets one try per round. The
 * pause between rounds doubles, so a service that is broken everywhere moves the VIP ever more
 * rarely, and yet a repair on any node is found [SPEC R166].
 *
 * A try changes only this node's record, so all releases still agree on the holder.
 */
#include "election/recovery.h"

#include "election/election.h"
#include "election/group.h"
#include "health/health.h"
#include "membership/members.h"

/* A busy holder may report a failure this much later than its check's settings allow. */
#define LATE_FAILURE_NS (5 * NS_PER_S)

/* The checker repeats a failed start after 15 s. A try must not displace a new holder before that:
 * the holder has used up its own try, so the VIP could not come back in this round. */
#define SECOND_START_NS (20 * NS_PER_S)

/* With a check at its defaults, peers learn of a failed start within this time. */
#define FAILED_START_NS (5 * NS_PER_S)

/* The turns of this many ranks are spread over one heartbeat interval. */
#define RANKS_MAX 4U

/* The node that served last tries last. This margin lets it see another standby's takeover before
 * its own turn comes. */
#define LAST_TURN_NS (500 * NS_PER_MS)

/* The pause and a new holder's time to start double with each round, up to these limits. */
#define PAUSE_MIN_NS        NS_PER_M
#define PAUSE_MAX_NS        (NS_PER_M * 60 * 24)
#define START_DOUBLINGS_MAX 3U

/* A peer may begin a round this much earlier, because it has seen the last move earlier. */
#define ROUND_SKEW_NS (5 * NS_PER_S)

static uint64_t holder_only_checks(const struct core *core, uint8_t vip)
{
    return core->config.holder_only == 0 ? 0 : core->config.holder_only & group_checks(core, vip);
}

/* Returns how long the VIP's checks may take to find out whether a new holder's service works. */
static uint64_t reaction_ns(const struct core *core, uint8_t vip)
{
    uint64_t longest_ns = 0;
    EACH_BIT (check, holder_only_checks(core, vip))
        longest_ns = span_max(longest_ns, core->config.checks[check].reaction_ns);
    return longest_ns;
}

static bool is_healthy(const struct core *core, uint8_t vip, uint8_t node)
{
    return entry_is_healthy(members_entry(core, node, vip), members_flags(core, node));
}

static bool has_other_healthy_holder(const struct core *core, uint8_t vip)
{
    EACH_BIT (holder, members_receiving_holders(core, vip))
        if (holder != core->config.self && is_healthy(core, vip, holder))
            return true;
    return false;
}

static bool fails_open(const struct core *core, uint8_t vip)
{
    EACH_BIT (other, group_vips(core, vip))
        if (!health_fails_open(core, other))
            return false;
    return true;
}

/* Has the holder been healthy for longer than a broken service could be? */
static bool is_in_good_health(const struct core *core, uint8_t vip, struct mono now)
{
    return mono_elapsed(now, core->recoveries[vip].healthy_since) >=
           reaction_ns(core, vip) + LATE_FAILURE_NS;
}

/* Returns the bitmask of the live nodes with a failure that a try could end. */
static uint64_t find_failed_nodes(const struct core *core, uint8_t vip)
{
    const uint64_t self = BIT(core->config.self);
    uint64_t ret = 0;
    EACH_BIT (check, holder_only_checks(core, vip)) {
        const struct core_check *config = &core->config.checks[check];
        if (config->weight != 0)
            continue;
        if (core->health[check].state == CHECK_FAILED)
            ret |= self;
        EACH_BIT (peer, members_live_peers(core))
            if (core->members[peer].record.failed_check == config->id)
                ret |= BIT(peer);
    }
    return fails_open(core, vip) ? ret : 0;
}

/* --- rounds --- */

/* The pause is counted from a takeover, so it must outlast that holder's time to start. */
static uint64_t pause_ns(const struct core *core, uint8_t vip)
{
    const uint64_t first_ns = span_max(PAUSE_MIN_NS, 2 * reaction_ns(core, vip));
    return span_min(first_ns << core->recoveries[vip].round.number, PAUSE_MAX_NS);
}

static struct mono next_round(const struct core *core, uint8_t vip)
{
    const struct recovery *recovery = &core->recoveries[vip];
    if (recovery->failed_nodes == 0)
        return MONO_NEVER;
    return mono_add(recovery->round.paused_since, pause_ns(core, vip));
}

/* A node that is cut off may be wrong about the outage, and must not return with a long pause. */
static bool sees_the_outage(const struct core *core, uint8_t vip)
{
    return election_holder(core, vip) != NODE_NONE && members_live(core) != BIT(core->config.self);
}

static void begin_next_round(struct core *core, uint8_t vip)
{
    struct recovery *recovery = &core->recoveries[vip];
    recovery->has_try = true;
    if (pause_ns(core, vip) < PAUSE_MAX_NS && sees_the_outage(core, vip))
        recovery->round.number++;
    recovery->round.is_later = true;
    recovery->round.holders = 0;
    recovery->round.paused_since = core->now;
}

/* Only a node's first takeover in a round restarts the pause. Otherwise peers whose pauses are
 * shorter, or that keep restarting, could put off this node's try forever. */
static void count_takeover(struct core *core, uint8_t vip, uint8_t holder)
{
    struct round *round = &core->recoveries[vip].round;
    if (mono_reached(mono_add(core->now, ROUND_SKEW_NS), next_round(core, vip)))
        begin_next_round(core, vip);
    if ((round->holders & BIT(holder)) == 0)
        round->paused_since = core->now;
    round->holders |= BIT(holder);
}

/* Good health ends the outage. That needs no timer, because the step that ends the holder's health
 * comes here first. */
static void follow_rounds(struct core *core, uint8_t vip)
{
    struct recovery *recovery = &core->recoveries[vip];
    if (is_in_good_health(core, vip, core->now)) {
        recovery->has_try = true;
        recovery->served_last = recovery->holder == core->config.self;
        recovery->failed_nodes = 0;
    }
    if (recovery->failed_nodes == 0)
        recovery->round = (struct round){.paused_since = core->now};
    else if (mono_reached(core->now, next_round(core, vip)))
        begin_next_round(core, vip);
    recovery->failed_nodes |= find_failed_nodes(core, vip);
}

/* --- the holder --- */

/* VIPs that share a check share a service, so one try counts for all of them. */
static void use_up_try(struct core *core, uint8_t vip)
{
    for (uint8_t other = 0; other < core->config.vip_count; other++)
        if ((holder_only_checks(core, other) & holder_only_checks(core, vip)) != 0)
            core->recoveries[other].has_try = false;
}

static void note_new_holder(struct core *core, uint8_t vip, uint8_t holder)
{
    struct recovery *recovery = &core->recoveries[vip];
    count_takeover(core, vip, holder);
    const uint64_t doublings = span_min(recovery->round.number, START_DOUBLINGS_MAX);
    recovery->starts_until = mono_add(core->now, reaction_ns(core, vip) << doublings);
    recovery->holder = holder;
    recovery->was_unhealthy = false;
    recovery->healthy_since = recovery->turn = MONO_NEVER;
    if (holder == core->config.self && recovery->checks == 0)
        use_up_try(core, vip);
}

/* Tracks the holder and its health. A new holder gets time to start its service before a standby
 * may try. In the first round, that time ends at most SECOND_START_NS after the holder was first
 * healthy, so that the next try soon follows a failure. A holder that has been unhealthy since its
 * takeover gets the whole time, because its record looks the same whether the service is starting
 * or broken. In later rounds, every holder gets the whole time. */
static void follow_holder(struct core *core, uint8_t vip)
{
    struct recovery *recovery = &core->recoveries[vip];
    const uint8_t holder = election_holder(core, vip);
    if (holder != NODE_NONE && holder != recovery->holder)
        note_new_holder(core, vip, holder);
    if (holder != NODE_NONE && is_healthy(core, vip, holder)) {
        recovery->healthy_since = mono_min(recovery->healthy_since, core->now);
        if (recovery->round.number == 0)
            recovery->starts_until =
                mono_min(recovery->starts_until, mono_add(core->now, SECOND_START_NS));
    } else {
        recovery->healthy_since = MONO_NEVER;
        recovery->was_unhealthy = holder != NODE_NONE;
    }
}

/* --- a try --- */

/* Would this node be a healthy candidate, if it were not for its old failures? */
static bool could_serve(const struct core *core, uint8_t vip)
{
    const uint8_t self = core->config.self;
    const struct group_fitness group = group_fitness(core, vip);
    return fails_open(core, vip) && group.tier != TIER_DRAINED && group.is_complete &&
           (health_failures(core).current & group_checks(core, vip)) == 0 &&
           group_best(core, vip, ~BIT(self)) == self;
}

/* Does an unhealthy peer hold the VIP, with no healthy node to replace it? */
static bool is_outage(const struct core *core, uint8_t vip)
{
    const uint8_t holder = election_holder(core, vip);
    const uint8_t elected = group_best(core, vip, 0);
    return holder != NODE_NONE && holder != core->config.self && !is_healthy(core, vip, holder) &&
           !has_other_healthy_holder(core, vip) && elected != NODE_NONE &&
           (members_entry(core, elected, vip) == nullptr ||
            election_tier(core, vip, elected) != TIER_HEALTHY);
}

/* Returns until when the unhealthy holder may be about to recover. Its service may be starting, or
 * its failure may be a shared one that has just ended here [SPEC R79]. */
static struct mono holder_may_recover_until(const struct core *core, uint8_t vip)
{
    const struct recovery *recovery = &core->recoveries[vip];
    struct mono until = recovery->starts_until;
    EACH_BIT (check, group_checks(core, vip) & ~core->config.holder_only) {
        const struct core_check *config = &core->config.checks[check];
        if (config->id == core->members[recovery->holder].record.failed_check)
            until = mono_max(until, mono_add(core->health[check].since, config->reaction_ns));
    }
    return until;
}

/* Returns how many standbys rank before this node, up to RANKS_MAX. */
static uint64_t count_preferred(const struct core *core, uint8_t vip)
{
    const uint64_t standbys = members_in_states(core, vip, IN_STATE(VIP_STANDBY));
    uint64_t count = 0;
    EACH_BIT (node, standbys & core->config.vips[vip].candidates)
        if (count < RANKS_MAX && election_prefers(core, vip, node, core->config.self))
            count++;
    return count;
}

/* Returns when to try, in an outage that begins now. Healthy nodes get one heartbeat to come
 * forward, and the others follow in order of rank. The node that served last goes last, so that the
 * VIP stays there if all tries fail. */
static struct mono next_turn(const struct core *core, uint8_t vip)
{
    const uint64_t interval_ns = core->config.interval_ns;
    const uint64_t wait_ns =
        core->recoveries[vip].served_last
            ? 3 * interval_ns + LAST_TURN_NS
            : interval_ns + count_preferred(core, vip) * (interval_ns / RANKS_MAX);
    return mono_add(mono_max(core->now, holder_may_recover_until(core, vip)), wait_ns);
}

static void await_turn(struct core *core, uint8_t vip)
{
    struct recovery *recovery = &core->recoveries[vip];
    const uint64_t failures = health_failures(core).old & group_checks(core, vip);
    if (failures == 0 || !recovery->has_try || !is_outage(core, vip) || !could_serve(core, vip)) {
        recovery->turn = MONO_NEVER;
    } else if (recovery->turn.ns == MONO_NEVER.ns) {
        recovery->turn = next_turn(core, vip);
    } else if (mono_reached(core->now, recovery->turn) && !core->has_backlog) {
        recovery->turn = MONO_NEVER;
        recovery->checks = failures;
    }
}

/* A try counts once a check has a result. One that is called off before then can be repeated. */
static void follow_try(struct core *core, uint8_t vip)
{
    struct recovery *recovery = &core->recoveries[vip];
    if ((recovery->checks & ~core->retried_checks) != 0)
        use_up_try(core, vip);
    recovery->checks &= core->retried_checks & holder_only_checks(core, vip);
    if (has_other_healthy_holder(core, vip) ||
        (core->arbiters[vip].state != VIP_HOLDING && !could_serve(core, vip)))
        recovery->checks = 0;
}

bool recovery_step(struct core *core)
{
    uint64_t checks = 0;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (holder_only_checks(core, vip) == 0)
            continue;
        follow_rounds(core, vip);
        follow_holder(core, vip);
        if (core->recoveries[vip].checks != 0)
            follow_try(core, vip);
        else
            await_turn(core, vip);
        checks |= core->recoveries[vip].checks;
    }
    return health_set_retried(core, checks);
}

struct mono recovery_deadline(const struct core *core)
{
    struct mono deadline = MONO_NEVER;
    for (uint8_t vip = 0; core->config.holder_only != 0 && vip < core->config.vip_count; vip++)
        deadline = mono_min(deadline, mono_min(core->recoveries[vip].turn, next_round(core, vip)));
    return deadline;
}

void recovery_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct recovery *recovery = &core->recoveries[vip];
        if ((reload->vips & BIT(vip)) != 0 || holder_only_checks(core, vip) == 0)
            *recovery = (struct recovery){
                .holder = NODE_NONE, .healthy_since = MONO_NEVER, .turn = MONO_NEVER};
        recovery->holder = node_after_reload(reload, recovery->holder);
        recovery->failed_nodes &= ~reload->nodes;
        recovery->round.holders &= ~reload->nodes;
    }
}

enum vip_ready recovery_readiness(const struct core *core, uint8_t vip)
{
    if (core->retried_checks == 0 || (core->retried_checks & group_checks(core, vip)) == 0)
        return VIP_READY_YES;
    if (!health_fails_open(core, vip))
        return VIP_READY_NO;
    return has_other_healthy_holder(core, vip) ? VIP_READY_VACANT : VIP_READY_YES;
}

bool recovery_is_unconfirmed(const struct core *core, uint8_t vip, struct mono unserved_since,
                             struct mono now)
{
    const struct recovery *recovery = &core->recoveries[vip];
    const uint8_t holder = election_holder(core, vip);
    const bool is_noted = holder == recovery->holder; /* or else the next step notes it */
    if (unserved_since.ns == MONO_NEVER.ns || (recovery->failed_nodes & BIT(holder)) == 0)
        return false;
    /* A holder cannot begin a try, so one that turns healthy has really passed its checks. */
    if (is_noted && recovery->was_unhealthy)
        return false;
    if (recovery->round.is_later)
        return !is_noted || !is_in_good_health(core, vip, now);
    /* A first try that closely follows the failure is an ordinary failover. After a longer outage,
     * it has to outlast a start that fails at once. */
    const struct mono began = is_noted ? mono_min(recovery->healthy_since, now) : now;
    return mono_elapsed(began, unserved_since) >= FAILED_START_NS &&
           mono_elapsed(now, began) < FAILED_START_NS;
}
