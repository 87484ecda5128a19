// SPDX-License-Identifier: MIT
/*
 * Judges by what the simulated world knows, and reads no record and no core: which hosts are up and
 * connected, whose service works, and where the client's ARP cache leads [SPEC S6, S8].
 */
#include "judge_private.h"

#include "common/sole.h"

/* A drained host is about to go. A killed daemon takes its service along, as in a container. */
bool judge_reaches_service(const struct judge *judge, uint8_t vip)
{
    const uint8_t host = cluster_announcer(judge->cluster, vip);
    return host < cluster_node_count(judge->cluster) &&
           cluster_client_is_served(judge->cluster, vip) &&
           cluster_is_alive(judge->cluster, host) && oracle_works(judge, host, vip);
}

/* Do all hosts run, or have they been off for long, with one configuration and a perfect network?
 * Then only a check or a drain can be the matter, and the holder itself reports that. */
static bool is_switchover(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    bool ret = judge->direct && judge->conditions.loss_permille == 0 && !judge->slewed &&
               judge_awake_holders(judge, vip) != 0 && !cluster_is_pooled(judge->cluster, vip) &&
               cluster_client_is_served(judge->cluster, vip) &&
               since(judge, judge->news_ns) > span_ns;
    for (uint8_t node = 0; ret && node < cluster_node_count(judge->cluster); node++) {
        ret = judge_is_steady(judge, node, span_ns)
                  ? judge_has_links(judge, node, vip, span_ns) && !judge->nodes[node].refuses
                  : since(judge, judge->nodes[node].down_since_ns) > span_ns;
    }
    return ret;
}

/* To a node that never knew it, the holder is a foreign host that it probes [SPEC R66]. */
static bool is_known_to_standby(const struct judge *judge, uint8_t holder, uint8_t vip)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if ((judge->vips[vip].side & BIT(node)) != 0 && judge_is_able(judge, node, vip, 0) &&
            judge_knew(judge, node, holder)) {
            return true;
        }
    }
    return false;
}

/* Mode available: a healthy standby that knew the holder does not wait for it. It takes that
 * kernel for another host if it has since found it silent, or got the VIP only then [SPEC R49]. */
static bool may_override(const struct judge *judge, uint8_t holder, uint8_t vip)
{
    const bool is_unmarked = longest(judge->vips[vip].hidden_ns[holder], judge->news_ns) >
                                 judge->nodes[holder].down_since_ns &&
                             judge_has_fault(judge, vip);
    return !judge_is_voted(judge, vip) && judge->neighbour == RELEASE_THIS && !is_unmarked &&
           is_known_to_standby(judge, holder, vip);
}

/* Returns how long an address may stay on a host whose daemon does not attend to it. */
static uint64_t lifetime_ns(const struct judge *judge, uint8_t vip)
{
    const uint64_t sole_ns = judge_is_voted(judge, vip) ? judge->lease_ns : SOLE_NS;
    return by_any_clock(judge, longest(sole_ns, cluster_kernel_lease_ns(judge->cluster)) +
                                   cluster_kernel_late_ns(judge->cluster) +
                                   judge_detection_ns(judge));
}

/* Must the able nodes wait for an address to expire, whose daemon is silent or cannot remove it? */
static bool is_unattended(const struct judge *judge, uint8_t vip)
{
    const struct judge_vip *state = &judge->vips[vip];
    for (uint64_t left = state->holders; left != 0; left &= left - 1) {
        const uint8_t holder = (uint8_t)__builtin_ctzll(left);
        const bool is_silent = judge_is_silent(judge, holder);
        const bool is_awaited =
            (state->kept & BIT(holder)) != 0 || (is_silent && !may_override(judge, holder, vip));
        const uint64_t left_ns = state->unrenewed_ns[holder] != 0
                                     ? state->unrenewed_ns[holder]
                                     : judge->nodes[holder].down_since_ns;
        const uint64_t span_ns = since(judge, left_ns); /* 0 if the address dies with its host */
        if (is_awaited && span_ns <= lifetime_ns(judge, vip) &&
            (span_ns > 0 || !is_known_to_standby(judge, holder, vip))) {
            return true;
        }
    }
    return false;
}

/* Notes the silent holders whose kernel the probes of some node do not reach. */
static void follow_hidden(struct judge *judge, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    for (uint64_t left = state->holders; left != 0; left &= left - 1) {
        const uint8_t holder = (uint8_t)__builtin_ctzll(left);
        const uint64_t probers = judge_is_silent(judge, holder) ? judge_live_nodes(judge) : 0;
        for (uint64_t rest = probers & ~BIT(holder); rest != 0; rest &= rest - 1) {
            const uint8_t node = (uint8_t)__builtin_ctzll(rest);
            if (cluster_has_link(judge->cluster, node, vip) &&
                !cluster_frames_pass(judge->cluster, vip, node, holder)) {
                state->hidden_ns[holder] = now_of(judge);
            }
        }
    }
}

void judge_follow_unattended(struct judge *judge, uint8_t vip)
{
    follow_hidden(judge, vip);
    if (is_unattended(judge, vip)) {
        judge->vips[vip].unattended_ns = now_of(judge);
    }
}

bool judge_awaited_expiry(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    for (uint64_t left = judge_group(judge, vip); left != 0; left &= left - 1) {
        const uint64_t unattended_ns = judge->vips[__builtin_ctzll(left)].unattended_ns;
        if (unattended_ns != 0 &&
            since(judge, unattended_ns) <= by_any_clock(judge, PROBES_AGAIN_NS) + span_ns) {
            return true;
        }
    }
    return false;
}

bool judge_is_discovering(const struct judge *judge)
{
    bool ret = false;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (cluster_is_open(judge->cluster) && cluster_is_alive(judge->cluster, node)) {
            const struct discovery *discovery = cluster_discovery(judge->cluster, node);
            ret |= discovery->waits || discovery->barred;
        }
    }
    return ret && since(judge, judge->fault_ns) <= by_any_clock(judge, REFUSAL_NS + DISCOVERY_NS);
}

/* Does a node that is only drained keep the VIP, because its successor has failed? [SPEC R65] */
static bool drain_backs_off(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    const uint8_t host = cluster_announcer(judge->cluster, vip);
    return host < cluster_node_count(judge->cluster) &&
           cluster_client_is_served(judge->cluster, vip) && oracle_is_healthy(judge, host, vip) &&
           judge->vips[vip].refused_count[host] > 0 &&
           since(judge, judge->backoff_until_ns) <= span_ns;
}

/* Returns the excuse for a client without a working service since `due_ns`, or EXCUSE_NONE. */
static enum excuse find_excuse(const struct judge *judge, uint8_t vip, uint64_t due_ns,
                               uint64_t span_ns)
{
    const bool is_patient = judge->patient || judge->patient_ns >= judge->vips[vip].disturbed_ns;
    const struct {
        enum excuse excuse;
        bool applies;
    } excuses[] = {
        {EXCUSE_UNATTENDED, judge_awaited_expiry(judge, vip, span_ns)},
        {EXCUSE_UNPROVEN, judge_awaits_lifetime(judge, vip)},
        {EXCUSE_DISCOVERY, judge_is_discovering(judge)},
        {EXCUSE_PATIENCE,
         is_patient && since(judge, due_ns) <= MISSED_BEATS * judge_slow_ns(judge)},
        {EXCUSE_REJOIN, judge_rejoins_unanswered(judge, vip)},
        {EXCUSE_UNSEEN, judge_followed_unseen(judge, vip)},
        {EXCUSE_BACK_OFF, drain_backs_off(judge, vip, span_ns)},
    };
    for (unsigned i = 0; i < sizeof excuses / sizeof excuses[0]; i++) {
        if (excuses[i].applies) {
            return excuses[i].excuse;
        }
    }
    return EXCUSE_NONE;
}

/* A claimant that a cut has kept from the holder, or that took the holder for another host, probes
 * the link or the address for a second. That does not shrink with the interval [SPEC R41, R66]. */
static uint64_t at_least_probes_ns(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    const uint64_t probes_ns = by_any_clock(judge, PROBES_AGAIN_NS + judge->rerun_ns);
    const uint64_t kept_out_ns = longest(judge->indirect_ns, judge->vips[vip].in_use_ns);
    return since(judge, kept_out_ns) <= 2 * probes_ns || !judge->direct
               ? longest(span_ns, probes_ns)
               : span_ns;
}

/* No preference may lengthen these times, so they do not contain preempt_delay. */
static uint64_t allowed_outage_ns(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    if (!is_switchover(judge, vip, 2 * span_ns)) {
        return at_least_probes_ns(judge, vip, span_ns);
    }
    return by_any_clock(judge, judge_detection_ns(judge) + judge->interval_ns + judge->rerun_ns) +
           8 * judge_delay_ns(judge) + 4 * judge->kernel_ns + SLACK_NS;
}

/* Returns whether an outage would be a violation now, and reports one that is. */
static enum demand judge_service(struct judge *judge, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    const uint64_t now_ns = now_of(judge);
    const bool is_served = judge_reaches_service(judge, vip);
    state->failing_since_ns = is_served ? NEVER : shortest(state->failing_since_ns, now_ns);
    judge_follow_unattended(judge, vip);
    if (state->followed != cluster_announcer(judge->cluster, vip)) {
        judge_follow_demand(judge, vip);
    }
    const uint64_t span_ns = judge_outage_ns(judge, vip);
    const enum demand demand = judge_demand(judge, vip, span_ns);
    if (demand != DEMAND_SERVICE) {
        return demand;
    }
    const uint64_t from_ns = longest(is_served ? 0 : state->failing_since_ns, state->disturbed_ns);
    const uint64_t due_ns = from_ns + allowed_outage_ns(judge, vip, span_ns);
    if (now_ns <= due_ns) {
        return DEMAND_FAILOVER;
    }
    const enum excuse excuse = find_excuse(judge, vip, due_ns, span_ns);
    if (!is_served &&
        !excused_since(judge->journal, excuse, excuse != EXCUSE_NONE, due_ns, now_ns)) {
        judge_break(judge, RULE_SERVICE, 0, vip);
    }
    return excuse == EXCUSE_NONE ? DEMAND_SERVICE : DEMAND_EXCUSED;
}

void judge_services(struct judge *judge)
{
    const uint64_t elapsed_ns = since(judge, judge->services_ns);
    if (elapsed_ns < judge->interval_least_ns / 2) {
        return;
    }
    judge->services_ns = now_of(judge);
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        const enum demand demand = judge_service(judge, vip);
        if (demand != DEMAND_NO_HOST || judge_is_configured(judge, vip)) {
            judge->journal->demand_s[demand] += (double)elapsed_ns / 1e9;
        }
    }
}

uint64_t judge_group(const struct judge *judge, uint8_t vip)
{
    const uint64_t all = BIT(cluster_vip_count(judge->cluster)) - 1;
    return vip < judge->grouped ? (BIT(judge->grouped) - 1) & all : BIT(vip);
}

void judge_fault_of(struct judge *judge, uint64_t vips)
{
    uint64_t before_ns[VIPS_MAX] = {0};
    uint64_t concerned = 0;
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        before_ns[vip] = judge->vips[vip].cause_ns;
        concerned |= (vips & BIT(vip)) != 0 ? judge_group(judge, vip) : 0;
    }
    judge_fault(judge);
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        if ((concerned & BIT(vip)) == 0) {
            judge->vips[vip].cause_ns = before_ns[vip];
        }
    }
}

/* A node that was cut off needs several rounds of replies to recover, and then tests the link once
 * more before it claims [SPEC R41]. */
static uint64_t at_least_link_tests_ns(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    const uint64_t tests_ns = judge_cut_off_ns(judge);
    const bool recovers =
        judge->vips[vip].cut_off_ns > judge->cut_ns && since(judge, judge->cut_ns) <= tests_ns;
    return recovers ? longest(span_ns, tests_ns) : span_ns;
}

void judge_stillness(struct judge *judge, uint8_t node, uint8_t vip)
{
    uint64_t span_ns = at_least_link_tests_ns(
        judge, vip, at_least_probes_ns(judge, vip, judge_convergence_ns(judge)));
    bool patient = judge->patient || judge->patient_ns >= judge->vips[vip].cause_ns;
    uint64_t patience_ns = patient ? MISSED_BEATS * judge_slow_ns(judge) : 0;
    uint64_t quiet_ns = since(judge, judge->vips[vip].cause_ns);
    uint64_t waited_ns = since(judge, judge->backoff_until_ns);
    if (judge_is_settled(judge) && judge->conditions.loss_permille == 0 && quiet_ns > span_ns &&
        !excused(judge->journal, EXCUSE_PATIENCE, quiet_ns <= span_ns + patience_ns) &&
        !excused(judge->journal, EXCUSE_BACK_OFF, waited_ns <= span_ns + patience_ns) &&
        !excused(judge->journal, EXCUSE_REJOIN, judge_rejoins_unanswered(judge, vip)) &&
        !excused(judge->journal, EXCUSE_LEFT_BEHIND, !cluster_is_alive(judge->cluster, node))) {
        judge_break(judge, RULE_STILL, node, vip);
    }
}

/* Has a node just resumed whose queue held the last heartbeats of `dead`? It cannot tell their age,
 * and relays them as new. A guess that is too old could cause two holders [SPEC S3]. */
static bool is_relayed_late(const struct judge *judge, uint8_t dead)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        const uint64_t resumed_ns = judge->nodes[node].stalled_until_ns;
        if (judge->nodes[dead].down_since_ns < resumed_ns && resumed_ns <= now_of(judge) &&
            since(judge, resumed_ns) <= judge_detection_ns(judge) && node != dead) {
            return true;
        }
    }
    return false;
}

void judge_history(struct judge *judge, uint8_t node, const struct change *change)
{
    struct judge_vip *state = &judge->vips[change->vip];
    const uint64_t before_ns = state->reported_ns[node];
    const uint8_t from = change->from;
    const uint8_t to = change->to;
    state->reported_ns[node] = now_of(judge);
    /* A node that hears little or late can only record what it has heard. */
    if (to == NODE_NONE || (state->holders & BIT(to)) != 0 || judge->copied_ns != 0 ||
        judge->conditions.loss_permille > 0 || !judge->direct ||
        judge_delay_ns(judge) > judge->interval_least_ns / 8 || judge->attacker ||
        !judge_is_steady(judge, node, judge_failover_ns(judge))) {
        return;
    }
    /* The record was true when it was sent, or the address expired while no keeper could report it.
     */
    const uint64_t resumed_ns = judge->nodes[to].stalled_until_ns;
    if (since(judge, state->removed_ns[to]) <= judge_delay_ns(judge) ||
        (state->removed_ns[to] != 0 && cluster_is_alive(judge->cluster, to) &&
         !cluster_has_keeper(judge->cluster, to)) ||
        (state->removed_ns[to] != 0 && !cluster_is_stalled(judge->cluster, to) &&
         since(judge, resumed_ns) <= judge_delay_ns(judge) + judge->kernel_ns)) {
        return;
    }
    const bool has_stayed = from != NODE_NONE && (state->holders & BIT(from)) != 0 &&
                            judge_is_steady(judge, from, since(judge, before_ns)) &&
                            state->installed_ns[from] <= before_ns &&
                            state->installed_ns[to] < state->installed_ns[from];
    if ((has_stayed || state->installed_ns[to] == 0) &&
        !excused(judge->journal, EXCUSE_OLD_NEWS, is_relayed_late(judge, to))) {
        judge_break(judge, RULE_HISTORY, node, change->vip);
    }
}
