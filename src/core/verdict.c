// SPDX-License-Identifier: MIT
/*
 * verdict: asks three questions in turn. Can this node tell? Do clients reach a working holder?
 * Could another node take over?
 */
#include "core/verdict.h"

#include "base/timing.h"
#include "common/array.h"
#include "conflicts/conflict.h"
#include "conflicts/linkprobe.h"
#include "conflicts/verify.h"
#include "core/view.h"
#include "detection/reach.h"
#include "election/election.h"
#include "election/group.h"
#include "election/primaries.h"
#include "election/recovery.h"
#include "health/health.h"
#include "health/tenancy.h"
#include "holding/own.h"
#include "membership/members.h"
#include "quorum/quorum.h"

/* The records of one change reach a node within this many intervals. */
#define SETTLE_INTERVALS 2U
/* A failover takes two intervals on average and five at worst; startup adds one more. */
#define MOVE_INTERVALS 10U
/* Address probes and the rerun of a check do not shrink with the interval [SPEC R66, R79]. */
#define MOVE_MIN_NS (2 * NS_PER_S)

/* A rolling update may leave a global service without a standby for this long. */
#define UPDATE_NS (2 * NS_PER_M)

/* A restarted standby probes the VIP again within this time [SPEC R86]. */
#define PROBE_AFTER_RESTART_NS (15 * NS_PER_S)

struct subject {
    const struct core *core;
    const struct verdict_facts *facts;
    uint8_t vip;
    uint8_t holder; /* NODE_NONE also while the last one releases the VIP */
    uint64_t holders;
    struct mono now;
};

static struct finding found(enum verdict value, enum verdict_cause cause, uint64_t nodes)
{
    struct finding ret = {.value = value, .cause = cause};
    ret.nodes[cause] = nodes;
    return ret;
}

static struct finding passing(struct finding finding)
{
    finding.may_pass = true;
    return finding;
}

/* --- Can this node tell? --- */

/* The peers that fell silent last, at about the same time and without a sign that they stopped. */
struct silence {
    uint64_t nodes;
    struct mono since;
};

static struct silence find_silence(const struct core *core)
{
    struct silence ret = {};
    EACH_BIT (node, core->nodes & ~members_live(core)) {
        const struct member *member = &core->members[node];
        if (member->state != MEMBER_LEFT && !members_port_is_closed(member) &&
            !members_has_crashed(core, node)) {
            ret.nodes |= BIT(node);
            ret.since = mono_max(ret.since, member->heard);
        }
    }
    const uint64_t together_ns = 2 * timing_idle_interval(core->config.interval_ns, core->size);
    EACH_BIT (node, ret.nodes)
        if (mono_elapsed(ret.since, core->members[node].heard) > together_ns)
            ret.nodes &= ~BIT(node);
    return ret;
}

/* Does this node hear no peer, although some may be running? */
static bool is_alone(const struct core *core)
{
    return members_live(core) == BIT(core->config.self) && find_silence(core).nodes != 0;
}

/* Is this node's own network known to be at fault? */
static bool is_isolated(const struct subject *subject)
{
    const struct core *core = subject->core;
    if (core->barred || own_is_deaf(core) ||
        why_failover_waits(core, subject->vip) == REASON_NO_RECEPTION)
        return true;
    return (core->mute || core->arbiters[subject->vip].link_down) && is_alone(core);
}

bool verdict_lost_all_at_once(const struct core *core)
{
    const uint64_t silent = is_alone(core) ? find_silence(core).nodes : 0;
    return (silent & (silent - 1)) != 0;
}

/* While the VIP's link works, a holder would have replied on it [SPEC R74]. */
static bool may_be_isolated(const struct subject *subject)
{
    const struct core *core = subject->core;
    if (!verdict_lost_all_at_once(core))
        return false;
    return !linkprobe_is_possible(core, subject->vip) ||
           mono_elapsed(core->received, find_silence(core).since) <= core->config.interval_ns / 2;
}

/* Returns true if the host that uses the VIP may be a node of this cluster. If this node expects a
 * standby but has never met one, that host may be the standby, whose heartbeats do not arrive. */
static bool may_be_a_peer(const struct subject *subject, const struct conflict *conflict)
{
    const struct core *core = subject->core;
    return conflict->node != NODE_NONE || is_alone(core) ||
           (core->nodes == BIT(core->config.self) && !core->arbiters[subject->vip].ever_held &&
            !subject->facts->needs_no_standby && conflict->mac != conflict->router);
}

/* Does a host answer for the VIP that is, or may be, a node whose heartbeats are lost? */
static bool has_unheard_holder(const struct subject *subject)
{
    const struct core *core = subject->core;
    const struct arbiter *arbiter = &core->arbiters[subject->vip];
    const struct conflict *conflict = &core->conflicts[subject->vip];
    return why_failover_waits(core, subject->vip) == REASON_HELD_ON_LINK ||
           (leftover_has_replied(&core->leftovers[subject->vip]) &&
            !tenancy_is_unused(core, subject->vip)) ||
           (arbiter->state == VIP_FAULT && arbiter->reason == REASON_ADDRESS_ANSWERED) ||
           (conflict->mac != MAC_NONE && may_be_a_peer(subject, conflict));
}

/* --- Could a node take over? --- */

static bool fails_general_check(const struct core *core, uint8_t node)
{
    return (members_flags(core, node) & RECORD_HEALTHY) == 0;
}

/* Unlike the tier, this also shows the health of a drained node. */
static bool is_unhealthy(const struct core *core, uint8_t vip, uint8_t node)
{
    return fails_general_check(core, node) || members_entry(core, node, vip)->unhealthy != 0;
}

static bool awaits_startup(const struct record_vip *entry)
{
    return entry->delay.kind == DELAY_BOOTED;
}

/* Returns why a candidate that is no ready standby cannot serve. */
static enum verdict_cause obstacle_of(const struct core *core, uint8_t vip, uint8_t node)
{
    const struct record_vip *entry = members_entry(core, node, vip);
    if (core->members[node].state == MEMBER_LEFT && !members_has_crashed(core, node))
        return CAUSE_NODE_STOPPED;
    if (!members_is_live(core, node))
        return CAUSE_NODE_LOST;
    if (entry == nullptr)
        return CAUSE_NOT_READY;
    if ((primaries_live_seconds(core, vip) & BIT(node)) != 0)
        return CAUSE_SECOND_PRIMARY;
    if (entry->state == VIP_FAULT)
        return CAUSE_FAULT;
    if (entry_has_contact(entry, CONTACT_CUT_OFF) ||
        (verify_results(core, vip).unverified & BIT(node)) != 0)
        return CAUSE_CUT_OFF;
    /* Services are often stopped during the maintenance for which a node was drained. */
    if (election_tier(core, vip, node) == TIER_DRAINED && entry->state != VIP_HOLDING)
        return CAUSE_DRAINED;
    if (is_unhealthy(core, vip, node))
        return CAUSE_UNHEALTHY;
    if (awaits_startup(entry))
        return CAUSE_STARTUP_DELAY;
    /* A node that reports itself ready has its container or role, and lacks only the votes. */
    if (entry->ready != VIP_READY_NO && !tenancy_competes(entry, tenancy_owner(core, vip, 0)))
        return CAUSE_NOT_READY;
    if (core->config.vips[vip].is_pooled)
        return CAUSE_NO_CONTAINER;
    return group_follows_role(core, vip) ? CAUSE_NO_ROLE : CAUSE_NOT_READY;
}

/* Explains `value` by the obstacles of all candidates but those in `except`. */
static struct finding blame_candidates(const struct subject *subject, enum verdict value,
                                       uint64_t except)
{
    const struct core *core = subject->core;
    struct finding ret = found(value, CAUSE_NO_CANDIDATE, 0);
    EACH_BIT (node, core->config.vips[subject->vip].candidates & core->nodes & ~except) {
        const enum verdict_cause cause = obstacle_of(core, subject->vip, node);
        ret.nodes[cause] |= BIT(node);
        ret.cause = cause < ret.cause ? cause : ret.cause;
    }
    return ret;
}

/* Would a candidate be left without the holder, but no majority to elect it? */
static bool lacks_spare_vote(const struct subject *subject)
{
    const struct core *core = subject->core;
    const uint64_t others = members_live(core) & ~BIT(subject->holder);
    return lease_is_needed(core, subject->vip) && !electorate_is_majority(core, others) &&
           (others & core->config.vips[subject->vip].candidates) != 0;
}

/* Has a node just started whose checks have no result yet? */
static bool awaits_checks(const struct subject *subject)
{
    return subject->core->arbiters[subject->vip].readiness.reason == REASON_CHECK_PENDING ||
           mono_before(subject->now, own_awaits_checks(subject->core, subject->vip));
}

static bool is_failure(const struct core *core, const struct finding *finding)
{
    EACH_BIT (node, finding->nodes[CAUSE_NO_QUORUM])
        if (core->members[node].state != MEMBER_LEFT || members_has_crashed(core, node))
            return true;
    return finding->cause == CAUSE_FAULT || finding->cause == CAUSE_CUT_OFF ||
           finding->cause == CAUSE_UNHEALTHY || finding->cause == CAUSE_NODE_LOST ||
           finding->cause == CAUSE_SECOND_PRIMARY;
}

/* Only a node with a task knows that its service is global. A rebooted node has none, and so relies
 * on the holder [SPEC R57]. */
static bool follows_global_service(const struct core *core, uint8_t vip)
{
    EACH_BIT (node, members_receiving_holders(core, vip) | BIT(core->config.self)) {
        const struct record_vip *entry = members_entry(core, node, vip);
        if (entry != nullptr && entry->is_global != 0)
            return true;
    }
    return false;
}

/* Is the lack of a standby by design? Without fail_open, a drained node is not even a last resort.
 * A VIP that follows a role or a container promises no standby, unless all nodes should have it. */
static bool is_intended(const struct subject *subject, const struct finding *finding,
                        uint64_t excused)
{
    const bool may_be_alone =
        subject->facts->allows_update || !follows_global_service(subject->core, subject->vip);
    if (subject->facts->needs_no_standby && !is_failure(subject->core, finding))
        return true;
    if (finding->cause == CAUSE_DRAINED) {
        return (finding->nodes[CAUSE_DRAINED] & excused) != 0 ||
               (may_be_alone && group_follows_role(subject->core, subject->vip));
    }
    /* A holder that is not ready has only a container that is stopping, so no node has the role. */
    if (finding->cause == CAUSE_NO_ROLE)
        return may_be_alone &&
               members_entry(subject->core, subject->holder, subject->vip)->ready != VIP_READY_NO;
    return may_be_alone && finding->cause == CAUSE_NO_CONTAINER;
}

/* Returns the obstacle of a standby that is known to have its container or role, or else the
 * finding's cause. That other nodes have none does not excuse it. */
static enum verdict_cause find_standby_obstacle(const struct subject *subject,
                                                const struct finding *finding)
{
    static const enum verdict_cause obstacles[] = {CAUSE_FAULT, CAUSE_CUT_OFF, CAUSE_NOT_READY,
                                                   CAUSE_STARTUP_DELAY};
    const uint32_t owner = tenancy_owner(subject->core, subject->vip, 0);
    for (size_t i = 0; i < ARRAY_SIZE(obstacles); i++) {
        EACH_BIT (node, finding->nodes[obstacles[i]]) {
            const struct record_vip *entry = members_entry(subject->core, node, subject->vip);
            if (entry != nullptr &&
                (entry->ready != VIP_READY_NO || entry->service != ID_NONE ||
                 awaits_startup(entry)) &&
                !tenancy_competes(entry, owner))
                return obstacles[i];
        }
    }
    return finding->cause;
}

static struct finding judge_protection(const struct subject *subject)
{
    const struct core *core = subject->core;
    const struct standby_view standbys = core_view_standbys(core, subject->vip);
    if (standbys.ready != 0)
        return found(VERDICT_SERVED, CAUSE_NONE, BIT(subject->holder));
    if (may_be_isolated(subject))
        return passing(found(VERDICT_UNKNOWN, CAUSE_ISOLATED, 0));
    if (lacks_spare_vote(subject)) {
        struct finding ret =
            found(VERDICT_UNPROTECTED, CAUSE_NO_QUORUM, core->nodes & ~members_live(core));
        ret.is_intended = is_intended(subject, &ret, standbys.excused);
        return ret;
    }
    struct finding ret = blame_candidates(subject, VERDICT_UNPROTECTED, BIT(subject->holder));
    if (ret.cause == CAUSE_NO_ROLE || ret.cause == CAUSE_NO_CONTAINER)
        ret.cause = find_standby_obstacle(subject, &ret);
    ret.is_intended = is_intended(subject, &ret, standbys.excused);
    /* A standby is briefly not ready after a stall, or while its votes are renewed. */
    ret.may_pass = ret.nodes[CAUSE_NOT_READY] != 0 || awaits_checks(subject);
    return ret;
}

/* --- Do clients reach a working holder? --- */

/* Returns the standbys whose probes fail, if none succeeds. A single standby cannot tell whether
 * its own port or the holder's is at fault, so an outage is assumed. */
static uint64_t find_unanswered(const struct subject *subject)
{
    const struct verify_results results = verify_results(subject->core, subject->vip);
    const uint64_t lost_ns = verify_lost_ns(subject->core, subject->vip, subject->now);
    return results.verified != 0 || lost_ns < PROBE_AFTER_RESTART_NS ? 0 : results.unverified;
}

/* A container that serves while it starts ranks as unhealthy, but nothing is wrong with it. Nor is
 * it an outage if the last container of a removed service refuses clients while it stops. */
static bool is_excused(const struct subject *subject, const struct record_vip *holder)
{
    return holder->ready != VIP_READY_NO ? subject->facts->is_starting : subject->facts->is_removed;
}

static struct finding judge_unhealthy_holder(const struct subject *subject)
{
    const uint64_t ready = core_view_standbys(subject->core, subject->vip).ready;
    struct finding ret = blame_candidates(subject, VERDICT_DOWN, ready);
    ret.cause = CAUSE_UNHEALTHY;
    ret.may_pass = ready != 0;
    return ret;
}

static struct finding judge_holder(const struct subject *subject)
{
    const struct core *core = subject->core;
    const uint8_t vip = subject->vip;
    const uint64_t holder = BIT(subject->holder);
    const bool is_here = subject->holder == core->config.self;
    const struct record_vip *entry = members_entry(core, subject->holder, vip);
    const bool in_conflict = conflict_lasts(core, vip, subject->now);
    const uint8_t unheard = in_conflict ? core->conflicts[vip].node : NODE_NONE;
    const uint64_t holders = subject->holders | (unheard != NODE_NONE ? BIT(unheard) : 0);
    const uint64_t occupied = core_view_occupied(core, vip);
    const bool is_untested = reach_is_untested(core, vip, subject->holder);

    ASSERT(entry != nullptr);
    if (holders != holder)
        return passing(found(VERDICT_DOWN, CAUSE_SPLIT_BRAIN, holders));
    if (in_conflict || occupied != 0)
        return found(VERDICT_DOWN, CAUSE_ADDRESS_CONFLICT, occupied);
    if (is_here && subject->facts->link_failed)
        return found(VERDICT_DOWN, CAUSE_INTERFACE, holder);
    if (entry_has_contact(entry, CONTACT_CUT_OFF) && !is_untested)
        return found(VERDICT_DOWN, CAUSE_CUT_OFF, holder);
    if (entry->assigned == ASSIGNED_NO)
        return found(VERDICT_DOWN, CAUSE_MOVE_FAILED, holder);
    if (is_here && subject->facts->service_failed)
        return found(VERDICT_DOWN, CAUSE_SERVICE_FAILED, holder);
    if (fails_general_check(core, subject->holder) ||
        (entry->unhealthy != 0 && !is_excused(subject, entry)))
        return judge_unhealthy_holder(subject);
    /* An outage ends when a try has succeeded, not each time that one begins. */
    if (recovery_is_unconfirmed(core, vip, subject->facts->unserved_since, subject->now))
        return found(VERDICT_DOWN, CAUSE_UNCONFIRMED, holder);
    if (is_untested)
        return found(VERDICT_UNKNOWN, CAUSE_LINK_UNTESTED, holder);
    const uint64_t unanswered = find_unanswered(subject);
    if (unanswered != 0)
        return passing(found(VERDICT_DOWN, CAUSE_UNREACHABLE, unanswered));
    if (!is_here && entry->addresses != core->config.vips[vip].addresses &&
        (core_view_dissenters(core, vip) & holder) != 0)
        return passing(found(VERDICT_UNKNOWN, CAUSE_OTHER_ADDRESSES, holder));
    return judge_protection(subject);
}

static struct finding judge_minority(const struct core *core)
{
    const bool may_be_elsewhere = electorate_is_majority(core, find_silence(core).nodes);
    return passing(found(may_be_elsewhere ? VERDICT_UNKNOWN : VERDICT_DOWN, CAUSE_NO_QUORUM,
                         core->nodes & ~members_live(core)));
}

/* If another program has added the VIP on exactly one node, clients reach that node. Returns true
 * if that node is a healthy candidate whose link is not known to have failed. */
static bool may_serve_without_holding(const struct subject *subject, uint64_t occupied)
{
    const struct core *core = subject->core;
    EACH_BIT (node, occupied & core->config.vips[subject->vip].candidates) {
        const struct record_vip *entry = members_entry(core, node, subject->vip);
        if (occupied != BIT(node) || entry == nullptr)
            continue;
        const bool has_link = !entry_has_contact(entry, CONTACT_CUT_OFF) &&
                              !(node == core->config.self && subject->facts->link_failed);
        return has_link && !is_unhealthy(core, subject->vip, node);
    }
    return false;
}

/* Returns true if a live candidate is known to lack the VIP's role. A peer's record names only the
 * check that failed last. But with fail_open, a peer that has the role is ready even while it is
 * unhealthy or drained, unless it waits for a retry or reports a delay [SPEC R51, R53, R165]. */
static bool is_without_role(const struct core *core, uint8_t vip, uint8_t node)
{
    const uint64_t checks = group_checks(core, vip);
    const uint32_t failed = core->members[node].record.failed_check;
    const bool is_self = node == core->config.self;

    EACH_BIT (check, checks & core->config.roles)
        if (is_self ? core->health[check].state == CHECK_FAILED
                    : core->config.checks[check].id == failed)
            return true;
    const enum verdict_cause obstacle = obstacle_of(core, vip, node);
    return !is_self && failed != ID_NONE &&
           (obstacle == CAUSE_UNHEALTHY || obstacle == CAUSE_DRAINED) &&
           health_fails_open(core, vip) && (checks & core->config.holder_only) == 0 &&
           members_entry(core, node, vip)->ready == VIP_READY_NO &&
           members_entry(core, node, vip)->delay.seconds == 0;
}

/* A missing role comes before a node's other obstacles: without a primary, a check of the
 * replication fails on a good replica too. */
static void blame_missing_role(const struct subject *subject, struct finding *finding)
{
    const struct core *core = subject->core;
    const struct core_vip *vip = &core->config.vips[subject->vip];

    if (vip->is_pooled || !group_follows_role(core, subject->vip))
        return;
    EACH_BIT (node, vip->candidates & members_live(core) & ~finding->nodes[CAUSE_SECOND_PRIMARY])
        if (is_without_role(core, subject->vip, node))
            finding->nodes[CAUSE_NO_ROLE] |= BIT(node);
    if (finding->nodes[CAUSE_NO_ROLE] != 0 && finding->cause > CAUSE_NO_ROLE)
        finding->cause = CAUSE_NO_ROLE;
}

static struct finding judge_vacancy(const struct subject *subject)
{
    const struct core *core = subject->core;
    const uint8_t vip = subject->vip;
    const uint64_t occupied = core_view_occupied(core, vip);
    const uint8_t next = group_best(core, vip, 0);

    if (subject->facts->is_migrating && !core_is_starting(core))
        return passing(found(VERDICT_UNKNOWN, CAUSE_MIGRATING, occupied));
    if (occupied == 0 && has_unheard_holder(subject))
        return passing(found(VERDICT_UNKNOWN, CAUSE_HOLDER_UNHEARD, 0));
    if (core_is_starting(core))
        return passing(found(VERDICT_UNKNOWN, CAUSE_STARTING, 0));
    /* The network may be late, which is what startup_delay is for. */
    if (awaits_startup(&core->draft.vips[vip]) && is_alone(core))
        return passing(found(VERDICT_UNKNOWN, CAUSE_STARTUP_DELAY, BIT(core->config.self)));
    if (may_serve_without_holding(subject, occupied))
        return passing(found(VERDICT_UNKNOWN, CAUSE_ADDED_LOCALLY, occupied));
    if (lease_is_needed(core, vip) && !own_sees_majority(core))
        return judge_minority(core);
    if (may_be_isolated(subject))
        return passing(found(VERDICT_UNKNOWN, CAUSE_ISOLATED, 0));
    if (conflict_lasts(core, vip, subject->now) || occupied != 0)
        return found(VERDICT_DOWN, CAUSE_ADDRESS_CONFLICT, occupied);
    if (next != NODE_NONE)
        return passing(found(VERDICT_DOWN, CAUSE_NO_HOLDER, BIT(next)));
    if (subject->facts->is_starting)
        return found(VERDICT_UNKNOWN, CAUSE_CONTAINER_STARTING, 0);
    struct finding ret = blame_candidates(subject, VERDICT_DOWN, 0);
    blame_missing_role(subject, &ret);
    ret.may_pass = awaits_checks(subject) || core->config.vips[vip].is_pooled ||
                   (ret.nodes[CAUSE_NOT_READY] & ~BIT(core->config.self)) != 0;
    return ret;
}

static struct finding judge(const struct subject *subject)
{
    const bool is_free =
        tenancy_is_unused(subject->core, subject->vip) && !subject->facts->is_wanted;
    if (is_free && subject->holder == NODE_NONE)
        return found(VERDICT_UNUSED, CAUSE_NOT_REQUESTED, 0);
    if (is_isolated(subject))
        return passing(found(VERDICT_UNKNOWN, CAUSE_ISOLATED, 0));
    return subject->holder != NODE_NONE ? judge_holder(subject) : judge_vacancy(subject);
}

struct finding verdict_find(const struct core *core, uint8_t vip, const struct verdict_facts *facts,
                            struct mono now)
{
    ASSERT(vip < core->config.vip_count);
    const uint64_t holders = members_receiving_holders(core, vip);
    const struct subject subject = {
        .core = core,
        .facts = facts,
        .vip = vip,
        .holder = holders != 0 ? election_holder(core, vip) : NODE_NONE,
        .holders = holders,
        .now = now,
    };
    struct finding ret = judge(&subject);
    ret.holder = subject.holder;
    return ret;
}

/* --- Has it lasted? --- */

struct verdict_state verdict_initial(struct mono now)
{
    return (struct verdict_state){
        .value = VERDICT_UNKNOWN, .cause = CAUSE_STARTING, .since = now, .due = MONO_NEVER};
}

static bool is_worse(const struct finding *finding, const struct verdict_state *state)
{
    if (finding->value != VERDICT_UNPROTECTED)
        return finding->value != VERDICT_SERVED && finding->value != state->value &&
               (finding->value != VERDICT_UNUSED || state->value != VERDICT_UNKNOWN);
    if (state->cause == CAUSE_STARTING)
        return finding->may_pass;
    return state->value == VERDICT_SERVED || (state->is_intended && !finding->is_intended);
}

static uint64_t patience_ns(const struct finding *finding, uint64_t interval_ns)
{
    return finding->may_pass ? span_max(MOVE_INTERVALS * interval_ns, MOVE_MIN_NS)
                             : SETTLE_INTERVALS * interval_ns;
}

/* An update takes the role from a standby that was ready. Any other verdict in between, as during a
 * reboot, rules it out. */
static struct mono find_update_end(const struct verdict_state *state, const struct finding *finding,
                                   struct mono now)
{
    if (finding->cause != CAUSE_NO_ROLE || !finding->is_intended)
        return (struct mono){};
    return state->value == VERDICT_SERVED ? mono_add(now, UPDATE_NS) : state->update_ends;
}

bool verdict_settle(struct verdict_state *state, const struct finding *finding,
                    uint64_t interval_ns, struct mono now)
{
    /* An outage ends when a container is ready, not each time that one starts. */
    if (state->value == VERDICT_DOWN && finding->cause == CAUSE_CONTAINER_STARTING) {
        state->due = MONO_NEVER;
        return false;
    }
    if (is_worse(finding, state)) {
        if (state->due.ns == MONO_NEVER.ns ||
            (verdict_serves(state->pending) && !verdict_serves(finding->value)))
            state->pending_since = now;
        state->pending = finding->value;
        state->due = mono_add(state->pending_since, patience_ns(finding, interval_ns));
        if (mono_before(now, state->due))
            return false;
    }
    const bool is_new =
        finding->value != state->value || finding->is_intended != state->is_intended;
    *state = (struct verdict_state){.value = finding->value,
                                    .cause = finding->cause,
                                    .is_intended = finding->is_intended,
                                    .since = is_new ? now : state->since,
                                    .due = MONO_NEVER,
                                    .update_ends = find_update_end(state, finding, now)};
    return true;
}

bool verdict_allows_update(const struct verdict_state *state, struct mono now)
{
    return state->value == VERDICT_SERVED || mono_before(now, state->update_ends);
}

bool verdict_expects_own_task(const struct core *core, uint8_t vip, bool is_due)
{
    const uint8_t self = core->config.self;
    if ((core->config.vips[vip].candidates & BIT(self)) == 0 ||
        election_tier(core, vip, self) == TIER_DRAINED ||
        health_swarm_is(core, vip, AVAILABILITY_PAUSED))
        return false;
    return is_due ? follows_global_service(core, vip) : core->draft.vips[vip].is_global != 0;
}

struct mono verdict_deadline(const struct verdict_state *state, struct mono now)
{
    return mono_before(now, state->update_ends) ? mono_min(state->due, state->update_ends)
                                                : state->due;
}

const char *verdict_name(enum verdict verdict)
{
    static const char *const names[VERDICT_COUNT] = {
        [VERDICT_UNKNOWN] = "unknown",         [VERDICT_SERVED] = "served",
        [VERDICT_UNPROTECTED] = "unprotected", [VERDICT_DOWN] = "down",
        [VERDICT_UNUSED] = "unused",
    };
    ASSERT(verdict < VERDICT_COUNT);
    return names[verdict];
}

const char *verdict_cause_code(enum verdict_cause cause)
{
    static const char *const codes[CAUSE_COUNT] = {
#define X(name, code) [CAUSE_##name] = (code),
        VERDICT_CAUSES(X)
#undef X
    };
    ASSERT(cause < CAUSE_COUNT);
    return codes[cause];
}
