// SPDX-License-Identifier: MIT
#include "judge_private.h"

/* Counts probe rounds. Rounds are at least one spacing apart, so closer probes count once
 * [SPEC R32]. */
void judge_probes(struct judge *judge, uint8_t node)
{
    uint64_t spacing_ns =
        judge_round_ns(judge->interval_least_ns) * (judge->slewed ? 85 : 97) / 100;
    for (uint8_t other = 0; other < cluster_node_count(judge->cluster); other++) {
        uint64_t questions = cluster_questions(judge->cluster, node, other);
        if (questions == judge->nodes[node].known[other].questions) {
            continue;
        }
        judge->nodes[node].known[other].questions = questions;
        uint64_t asked_ns = judge->nodes[node].known[other].asked_ns;
        if (asked_ns == 0 || since(judge, asked_ns) >= spacing_ns) {
            judge->nodes[node].known[other].asked++;
            judge->nodes[node].known[other].asked_ns = now_of(judge);
        }
    }
}

#define CROWD 16U /* more new members than that take turns after the first probe [SPEC J16] */

/* Checks that each peer still unknown after the hello was probed twelve times [SPEC R40]. */
static void judge_hello(struct judge *judge, uint8_t node, uint8_t vip)
{
    bool is_crowded = cluster_is_open(judge->cluster) &&
                      cluster_file_in_use(judge->cluster, node)->node_count > CROWD + 1;
    unsigned probes = is_crowded ? 1 : 12;
    for (uint8_t other = 0; other < cluster_node_count(judge->cluster); other++) {
        struct node_view view;
        if (other == node || !cluster_names_node(judge->cluster, node, other) ||
            (judge->nodes[node].greeted & BIT(other)) != 0) {
            continue;
        }
        cluster_view_node(judge->cluster, node, other, &view);
        if (view.state == MEMBER_UNKNOWN && judge->nodes[node].known[other].asked < probes) {
            judge_break(judge, RULE_HELLO, node, vip);
        }
    }
}

/* Does the node hold another VIP of the group? The rest may then follow it [SPEC R54]. */
static bool unites_group(const struct judge *judge, uint8_t node, uint8_t vip)
{
    uint8_t count = cluster_vip_count(judge->cluster);
    for (uint8_t other = 0; other < judge->grouped && other < count; other++) {
        if (other != vip && (judge_awake_holders(judge, other) & BIT(node)) != 0) {
            return vip < judge->grouped;
        }
    }
    return false;
}

/* Checks that a healthy holder is not preempted unless the configuration asks for it. */
static void judge_preempt(struct judge *judge, uint8_t node, uint8_t vip)
{
    struct vip_view view;
    cluster_view_vip(judge->cluster, node, vip, &view);
    uint8_t holder = view.holder;
    if (holder == NODE_NONE || holder == node || oracle_may_preempt(judge, node, holder, vip) ||
        !judge_is_settled(judge) || !judge->direct || unites_group(judge, node, vip) ||
        oracle_is_contested(judge, vip)) {
        return;
    }
    const struct judge_node *state = &judge->nodes[holder];
    bool fit = oracle_works(judge, holder, vip) && !state->refuses && !state->in_order &&
               !state->check_fails && (judge_awake_holders(judge, vip) & BIT(holder)) != 0;
    if (fit && judge_is_steady(judge, holder, judge_convergence_ns(judge))) {
        judge_break(judge, RULE_PREEMPT, node, vip);
    }
}

void judge_claim(struct judge *judge, uint8_t node, const struct change *change)
{
    if (change->to != VIP_CLAIMING) {
        return;
    }
    judge_hello(judge, node, change->vip);
    if (cluster_is_open(judge->cluster) &&
        by_any_clock(judge, since(judge, judge->nodes[node].started_ns)) < WAIT_NS) {
        judge_break(judge, RULE_WAIT, node, change->vip);
    }
    if (change->reason == REASON_PREFERRED && (judge->vips[change->vip].takers & BIT(node)) == 0) {
        judge_preempt(judge, node, change->vip);
    }
}

/* Checks that a node never reports "holding" after its own deadline [SPEC R37]. */
void judge_own_deadline(struct judge *judge, uint8_t node)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        const struct record_vip *told = cluster_told(judge->cluster, node, vip);
        if (told != nullptr && told->state == VIP_HOLDING &&
            cluster_is_joined(judge->cluster, node, node) &&
            cluster_is_overdue(judge->cluster, node, vip)) {
            judge_break(judge, RULE_OVERDUE, node, vip);
        }
    }
}

void judge_foreign(struct judge *judge, uint8_t node, uint8_t vip)
{
    bool is_back = (judge->vips[vip].holders & BIT(node)) != 0;
    judge->vips[vip].foreign_ns[node] = is_back ? 0 : now_of(judge);
    judge_disturb(judge, vip);
}

/* Checks that a running holder restores a removed address at once [SPEC R69]. */
static void judge_one_put_back(struct judge *judge, uint8_t node, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    uint64_t allowed_ns = judge->interval_ns / 4 + judge->kernel_ns + SLACK_NS;
    bool is_back = (state->holders & BIT(node)) != 0;
    bool is_run = cluster_is_joined(judge->cluster, node, node) &&
                  !cluster_is_stalled(judge->cluster, node) && !judge->nodes[node].refuses &&
                  cluster_has_keeper(judge->cluster, node);
    uint64_t from_ns = longest(state->foreign_ns[node], judge->nodes[node].stalled_until_ns);
    const struct record_vip *told = cluster_told(judge->cluster, node, vip);
    if (is_back || !is_run || told == nullptr || told->state != VIP_HOLDING) {
        state->foreign_ns[node] = 0;
    } else if (since(judge, from_ns) > allowed_ns) {
        judge_break(judge, RULE_PUT_BACK, node, vip);
    }
}

void judge_put_back(struct judge *judge)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
            if (judge->vips[vip].foreign_ns[node] != 0) {
                judge_one_put_back(judge, node, vip);
            }
        }
    }
}

/* Returns the record's entry for the VIP with that id, or nullptr. */
static const struct record_vip *entry_of(const struct record *record, uint32_t id)
{
    for (uint8_t i = 0; i < record->vip_count; i++) {
        if (record->vips[i].vip == id) {
            return &record->vips[i];
        }
    }
    return nullptr;
}

/* Has the node held the VIP since before this step, and can it announce it? */
static bool holds_on(const struct judge *judge, uint8_t node, uint8_t vip)
{
    struct vip_view view;
    cluster_view_vip(judge->cluster, node, vip, &view);
    return view.state == VIP_HOLDING && view.in_kernel &&
           judge->vips[vip].installed_ns[node] < now_of(judge) &&
           cluster_has_address(judge->cluster, node, vip) &&
           cluster_is_joined(judge->cluster, node, node) &&
           cluster_has_keeper(judge->cluster, node) &&
           !cluster_is_overdue(judge->cluster, node, vip);
}

/* Returns until when another holder had reason not to hear the node, which then leaves the clients
 * there [SPEC R68]. */
static uint64_t may_yield_ns(const struct judge *judge, uint8_t node, uint8_t vip)
{
    uint64_t ret = 0;
    struct vip_view view;
    cluster_view_vip(judge->cluster, node, vip, &view);
    for (uint64_t left = view.holders & ~BIT(node); left != 0; left &= left - 1) {
        const uint8_t other = (uint8_t)__builtin_ctzll(left);
        struct node_view holder;
        cluster_view_node(judge->cluster, node, other, &holder);
        ret = longest(ret, holder.hears_me ? 0 : judge_unheard_ns(judge, node, other));
    }
    return ret;
}

/* A holder that was deaf or isolated postpones its announcements until it hears another holder.
 * The client's judge checks that they follow [SPEC R67, R78]. */
static bool may_listen(const struct judge *judge, uint8_t node, uint8_t vip)
{
    return judge_excuses(judge, EXCUSE_ISOLATED, judge->vips[vip].isolated_ns[node]) ||
           judge_excuses(judge, EXCUSE_WAS_DEAF, judge->nodes[node].alone_ns);
}

void judge_contender(struct judge *judge, uint8_t node, uint8_t other)
{
    struct judge_node *state = &judge->nodes[node];
    struct node_view view;
    cluster_view_node(judge->cluster, node, other, &view);
    if (judge_waits_for(judge, node, other)) {
        judge->patient_ns = now_of(judge); /* its last record is only being read now */
    }
    bool live =
        view.record != nullptr && (view.state == MEMBER_ALIVE || view.state == MEMBER_SUSPECT);
    uint32_t contends = 0;
    uint32_t released = 0;
    uint32_t listed = 0; /* the VIPs in the peer's configuration */
    for (uint8_t vip = 0; live && vip < cluster_vip_count(judge->cluster); vip++) {
        const struct record_vip *entry = entry_of(view.record, cluster_vip_id(judge->cluster, vip));
        bool has_it =
            entry != nullptr && (entry->state == VIP_HOLDING || entry->state == VIP_RELEASING);
        listed |= entry != nullptr ? (uint32_t)BIT(vip) : 0;
        contends |= has_it ? (uint32_t)BIT(vip) : 0;
        released |= entry != nullptr && entry->released_to != ID_NONE ? (uint32_t)BIT(vip) : 0;
    }
    uint32_t news =
        (contends ^ state->known[other].contends) | (released ^ state->known[other].released);
    news = live && state->known[other].live ? news & listed : 0;
    state->known[other].contends = contends;
    state->known[other].released = released;
    state->known[other].live = live;
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        if ((news >> vip & 1) != 0 && !judge_is_voted(judge, vip) &&
            judge->vips[vip].announced_ns[node] != now_of(judge) && holds_on(judge, node, vip) &&
            !judge_excuses(judge, EXCUSE_MAY_YIELD, may_yield_ns(judge, node, vip)) &&
            ((contends >> vip & 1) != 0 || !may_listen(judge, node, vip))) {
            judge_break(judge, RULE_RIVAL, node, vip);
        }
    }
}

/* Allows for three probes, and the longest pause before them. */
uint64_t judge_verify_ns(const struct judge *judge)
{
    uint64_t all_ns = cluster_node_count(judge->cluster) * NS_PER_S;
    uint64_t span_ns = all_ns > 10 * NS_PER_S ? all_ns : 10 * NS_PER_S;
    return span_ns * 3 / 2 + 4 * NS_PER_S;
}

bool judge_is_verifiable(const struct judge *judge, uint8_t node, uint8_t holder, uint8_t vip)
{
    uint64_t span_ns = judge_verify_ns(judge);
    /* A claim has no cause once the cluster must have converged. */
    const uint64_t cause_ns =
        longest(longest(judge->fault_ns, judge->backoff_until_ns), judge->shared_check_ns);
    const uint64_t claimed_ns =
        shortest(judge->vips[vip].claimed_ns[node], cause_ns + judge_convergence_ns(judge));
    return judge->good_since_ns != NEVER && since(judge, judge->good_since_ns) > span_ns &&
           since(judge, longest(judge->paths_ns, judge->probes_lost_ns)) > span_ns &&
           since(judge, judge->vips[vip].installed_ns[holder]) > span_ns &&
           cluster_has_address(judge->cluster, holder, vip) &&
           cluster_has_link(judge->cluster, node, vip) && judge_is_steady(judge, node, span_ns) &&
           judge_is_steady(judge, holder, span_ns) &&
           cluster_is_joined(judge->cluster, node, holder) &&
           cluster_is_joined(judge->cluster, holder, node) &&
           !judge_excuses(judge, EXCUSE_NO_STANDBY, longest(claimed_ns, judge->backoff_until_ns));
}

void judge_unverified(struct judge *judge, uint8_t node, const struct change *change)
{
    if (change->to == VERIFIED_NO && judge_is_verifiable(judge, node, change->node, change->vip)) {
        judge_break(judge, RULE_UNVERIFIED, node, change->vip);
    }
}
