// SPDX-License-Identifier: MIT
/*
 * Judges by what the simulated world knows, and reads no record and no core: which hosts are up and
 * connected, whose service works, and where the client's ARP cache leads [SPEC S6, S8].
 */
#include "judge_private.h"

#define REFUSAL_NS (7 * NS_PER_S) /* [SPEC J9] */

static bool has_links(const struct judge *judge, uint8_t node, uint8_t vip, uint64_t span_ns)
{
    for (uint64_t left = judge_group(judge, vip); left != 0; left &= left - 1) {
        if (since(judge, judge->vips[__builtin_ctzll(left)].linked_ns[node]) <= span_ns) {
            return false;
        }
    }
    return true;
}

/* May some host hold the VIP whose service has worked, and been connected, for that long? */
static bool has_able_host(const struct judge *judge, uint8_t vip, uint64_t span_ns)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (judge_is_steady(judge, node, span_ns) && oracle_is_fit(judge, node, vip) &&
            !judge->nodes[node].refuses && has_links(judge, node, vip, span_ns) &&
            (!judge_is_voted(judge, vip) || judge_hears_majority(judge, node, vip))) {
            return true;
        }
    }
    return false;
}

/* A drained host is about to go. A killed daemon takes its service along, as in a container. */
static bool reaches_service(const struct judge *judge, uint8_t vip)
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
                  ? has_links(judge, node, vip, span_ns) && !judge->nodes[node].refuses
                  : since(judge, judge->nodes[node].down_since_ns) > span_ns;
    }
    return ret;
}

static bool have_one_configuration(const struct judge *judge)
{
    const struct core_config *first = NULL;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (cluster_is_alive(judge->cluster, node)) {
            const struct core_config *config = cluster_core_config(judge->cluster, node);
            first = first != NULL ? first : config;
            if (config->config != first->config) {
                return false;
            }
        }
    }
    return true;
}

/* Does the address sit on a host that cannot tell how its service is, or cannot remove it? */
static bool is_unattended(const struct judge *judge, uint8_t vip)
{
    for (uint64_t left = judge->vips[vip].holders; left != 0; left &= left - 1) {
        if (judge_is_silent(judge, (uint8_t)__builtin_ctzll(left))) {
            return true;
        }
    }
    return judge->vips[vip].kept != 0;
}

/* Does a node of an open cluster wait for members, or for a refusal to end? [SPEC J9, J10] */
static bool is_discovering(const struct judge *judge)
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

/* Returns true if the client may go without a working service from `due_ns` until now. */
static bool is_excused(struct judge *judge, uint8_t vip, uint64_t due_ns, uint64_t span_ns)
{
    const bool is_patient = judge->patient || judge->patient_ns >= judge->fault_ns;
    const struct {
        enum excuse excuse;
        bool applies;
    } excuses[] = {
        {EXCUSE_UNATTENDED, judge->vips[vip].shield != SHIELD_SERVICE && is_unattended(judge, vip)},
        {EXCUSE_DISCOVERY, is_discovering(judge)},
        {EXCUSE_RETRY, since(judge, judge->backoff_until_ns) <= span_ns},
        {EXCUSE_PATIENCE,
         is_patient && since(judge, due_ns) <= MISSED_BEATS * judge_slow_ns(judge)},
        {EXCUSE_REJOIN, judge_rejoins_unanswered(judge, vip)},
        {EXCUSE_UNSEEN, judge_followed_unseen(judge, vip)},
    };
    for (unsigned i = 0; i < sizeof excuses / sizeof excuses[0]; i++) {
        if (excused_since(judge->journal, excuses[i].excuse, excuses[i].applies, due_ns,
                          now_of(judge))) {
            return true;
        }
    }
    return false;
}

/* No preference may lengthen these times, so they do not contain preempt_delay. */
static void judge_service(struct judge *judge, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    if (reaches_service(judge, vip)) {
        state->failing_since_ns = NEVER;
        return;
    }
    state->failing_since_ns = shortest(state->failing_since_ns, now_of(judge));
    const uint64_t span_ns = judge_failover_ns(judge);
    if (since(judge, judge->good_since_ns) <= span_ns || !has_able_host(judge, vip, span_ns) ||
        oracle_is_contested(judge, vip) ||
        ((judge_is_voted(judge, vip) || vip < judge->grouped) && !have_one_configuration(judge))) {
        return;
    }
    uint64_t allowed_ns = span_ns;
    if (is_switchover(judge, vip, 2 * span_ns)) {
        allowed_ns = by_any_clock(judge, judge_detection_ns(judge) + judge->interval_ns) +
                     8 * judge_delay_ns(judge) + 4 * judge->kernel_ns + SLACK_NS;
    }
    const uint64_t due_ns = longest(state->failing_since_ns, judge->fault_ns) + allowed_ns;
    if (now_of(judge) > due_ns && !is_excused(judge, vip, due_ns, span_ns)) {
        judge_break(judge, RULE_SERVICE, 0, vip);
    }
}

void judge_services(struct judge *judge)
{
    if (since(judge, judge->services_ns) < judge->interval_least_ns / 2) {
        return;
    }
    judge->services_ns = now_of(judge);
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        judge_service(judge, vip);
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

void judge_stillness(struct judge *judge, uint8_t node, uint8_t vip)
{
    uint64_t span_ns = judge_convergence_ns(judge);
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
    /* The record was true when it was sent, or the address expired while its author was frozen. */
    const uint64_t resumed_ns = judge->nodes[to].stalled_until_ns;
    if (since(judge, state->removed_ns[to]) <= judge_delay_ns(judge) ||
        (state->removed_ns[to] != 0 && !cluster_is_stalled(judge->cluster, to) &&
         since(judge, resumed_ns) <= judge_delay_ns(judge))) {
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
