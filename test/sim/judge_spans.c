// SPDX-License-Identifier: MIT
#include "judge_private.h"

/* Limits how long two nodes that hear each other may both hold the VIP. */
static void judge_dual(struct judge *judge, uint8_t vip)
{
    const struct judge_vip *state = &judge->vips[vip];
    uint64_t delay_ns = judge_delay_ns(judge);
    uint64_t allowed_ns =
        judge->interval_ns + 3 * delay_ns + CLUSTER_REMOVE_NS + SLACK_NS + judge->kernel_ns;
    uint64_t late_ns = 0;
    if (!judge->direct || judge->conditions.loss_permille > 0) {
        late_ns = 4 * judge->interval_ns + judge_detection_ns(judge);
    }
    allowed_ns = by_any_clock(judge, allowed_ns);
    late_ns = allowed_ns + by_any_clock(judge, late_ns);
    uint64_t from_ns = longest(state->dual_since_ns, judge->paths_ns);
    uint64_t lasts_ns = since(judge, longest(from_ns, judge->good_since_ns));
    bool all_are_run = true;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        bool has_it = (state->holders & BIT(node)) != 0;
        all_are_run &= !has_it || judge_is_steady(judge, node, late_ns);
    }
    if (judge->good_since_ns != NEVER && lasts_ns > allowed_ns && all_are_run &&
        !excused(judge->journal, EXCUSE_MEET_LATE, lasts_ns <= late_ns)) {
        judge_break(judge, RULE_MEET, (uint8_t)__builtin_ctzll(state->holders), vip);
    }
}

/* Under the conditions of S2, a node that hears both holders introduces them. A split brain must
 * not last longer than that takes, whichever paths are cut [SPEC R13, S2]. */
static void judge_introduced(struct judge *judge, uint8_t vip)
{
    const struct judge_vip *state = &judge->vips[vip];
    uint64_t allowed_ns = 3 * judge_delay_ns(judge) + 2 * (CLUSTER_ADD_NS + judge->kernel_ns) +
                          CLUSTER_REMOVE_NS + judge->kernel_ns + SLACK_NS;
    if (!judge_is_settled(judge) || judge->conditions.loss_permille > 0 ||
        since(judge, state->dual_since_ns) <= allowed_ns) {
        return;
    }
    uint64_t settle_ns = judge_convergence_ns(judge);
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        bool has_it = (judge_awake_holders(judge, vip) & BIT(node)) != 0;
        if (has_it && !judge_is_steady(judge, node, settle_ns)) {
            return;
        }
    }
    judge_break(judge, RULE_DUAL, (uint8_t)__builtin_ctzll(state->holders), vip);
}

static unsigned count_live(const struct judge *judge)
{
    unsigned count = 0;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        count += cluster_is_alive(judge->cluster, node) ? 1U : 0U;
    }
    return count;
}

/* Does the node receive what `other` sends? Nodes send only to configured peers. */
static bool hears(const struct judge *judge, uint8_t node, uint8_t other)
{
    return cluster_is_joined(judge->cluster, other, node) &&
           cluster_names_node(judge->cluster, other, node) &&
           cluster_names_node(judge->cluster, node, other);
}

static bool has_confirmed(const struct judge *judge, uint8_t node, uint8_t other)
{
    return cluster_member_incarnation(judge->cluster, node, other) ==
           cluster_core_config(judge->cluster, other)->incarnation;
}

/* If the lower of two holders cannot hear the higher, even by relay, the higher yields
 * [SPEC R68]. */
static void judge_deaf(struct judge *judge, uint8_t vip)
{
    uint64_t holders = judge->vips[vip].holders;
    uint64_t allowed_ns = by_any_clock(judge, 8 * judge->interval_ns + judge_detection_ns(judge)) +
                          judge_slow_ns(judge);
    uint64_t from_ns = longest(judge->vips[vip].dual_since_ns, judge->paths_ns);
    if (judge->conditions.loss_permille > 0 || since(judge, from_ns) <= allowed_ns ||
        judge->held_until_ns != 0 || judge_delay_ns(judge) > judge->interval_least_ns / 8 ||
        __builtin_popcountll(holders) != 2 || count_live(judge) != 2) {
        return;
    }
    uint8_t a = (uint8_t)__builtin_ctzll(holders);
    uint8_t b = (uint8_t)__builtin_ctzll(holders & (holders - 1));
    if (!cluster_serves(judge->cluster, a, vip) || !cluster_serves(judge->cluster, b, vip)) {
        return; /* the node that can receive must keep the VIP [SPEC R78] */
    }
    bool is_known = (hears(judge, a, b) && has_confirmed(judge, a, b)) ||
                    (hears(judge, b, a) && has_confirmed(judge, b, a));
    if ((hears(judge, a, b) || hears(judge, b, a)) && judge_is_steady(judge, a, allowed_ns) &&
        judge_is_steady(judge, b, allowed_ns) &&
        !excused(judge->journal, EXCUSE_UNCONFIRMED, !is_known) &&
        !excused(judge->journal, EXCUSE_BESIDE, since(judge, judge->copy_ended_ns) <= allowed_ns)) {
        judge_break(judge, RULE_DEAF, a, vip);
    }
}

/* Is a holder of the rest of the group in fault for this VIP, or without its link? [SPEC R54] */
static bool stays_with_group(const struct judge *judge, uint8_t vip)
{
    uint64_t holders = 0;
    for (uint8_t other = 0; vip < judge->grouped && other < judge->grouped; other++) {
        holders |= judge_awake_holders(judge, other);
    }
    for (; holders != 0; holders &= holders - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(holders);
        const struct record_vip *entry = cluster_told(judge->cluster, node, vip);
        if (entry != NULL &&
            (entry->state == VIP_FAULT || judge->vips[vip].linked_ns[node] == NEVER)) {
            return true;
        }
    }
    return false;
}

/* Is there a node that could hold the VIP, and has run for long enough to know it? */
static bool has_candidate(const struct judge *judge, uint8_t vip, uint64_t steady_ns)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (!judge_is_steady(judge, node, steady_ns) || judge->nodes[node].in_order ||
            since(judge, judge->vips[vip].linked_ns[node]) <= steady_ns) {
            continue;
        }
        const struct record *record = core_record(cluster_core(judge->cluster, node));
        const struct record_vip *entry = cluster_told(judge->cluster, node, vip);
        bool is_named = cluster_is_candidate(judge->cluster, node, vip);
        if (entry == NULL || oracle_lacks_role(judge, node, vip)) {
            continue;
        }
        /* A node that the voters refused withdraws, and must claim again later [SPEC R98]. */
        bool stands_back = entry->ready == VIP_READY_NO;
        bool ready = !stands_back || (judge_is_voted(judge, vip) && is_named);
        bool healthy = (record->flags & (RECORD_HEALTHY | RECORD_DRAINED)) == RECORD_HEALTHY &&
                       entry->unhealthy == 0;
        if (ready && entry->state != VIP_FAULT && (healthy || oracle_fails_open(judge, vip)) &&
            (!judge_is_voted(judge, vip) || judge_hears_majority(judge, node, vip)) &&
            !excused(judge->journal, EXCUSE_GROUP, stands_back && stays_with_group(judge, vip))) {
            return true;
        }
    }
    return false;
}

bool judge_is_silent(const struct judge *judge, uint8_t node)
{
    return !cluster_is_alive(judge->cluster, node) || cluster_is_stalled(judge->cluster, node);
}

bool judge_is_patient(const struct judge *judge)
{
    const struct cluster *cluster = judge->cluster;
    for (uint8_t a = 0; a < cluster_node_count(cluster); a++) {
        for (uint8_t b = 0; b < cluster_node_count(cluster); b++) {
            struct node_view view;
            if (a == b || !cluster_is_alive(cluster, a) || !judge_is_silent(judge, b)) {
                continue;
            }
            cluster_view_node(cluster, a, b, &view);
            if (!view.hears_me && (view.state == MEMBER_ALIVE || view.state == MEMBER_SUSPECT)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns the wait for missed heartbeats, plus the time to act on the result. */
static uint64_t patience_ns(struct judge *judge)
{
    if (judge_is_patient(judge)) {
        judge->patient_ns = now_of(judge);
    }
    bool lately =
        judge->patient_ns != 0 && since(judge, judge->patient_ns) < judge_detection_ns(judge);
    return lately ? (MISSED_BEATS - 1) * judge->interval_ns : 0;
}

/* Allows for round-trip estimates left by slower paths, which lengthen the waits [SPEC R3]. */
static uint64_t round_trips_ns(const struct judge *judge)
{
    const struct cluster *cluster = judge->cluster;
    uint64_t most_ns = 0;
    for (uint8_t a = 0; a < cluster_node_count(cluster); a++) {
        for (uint8_t b = 0; b < cluster_node_count(cluster); b++) {
            struct node_view view;
            if (a == b || !cluster_is_alive(cluster, a) || !judge_is_silent(judge, b)) {
                continue;
            }
            cluster_view_node(cluster, a, b, &view);
            most_ns = longest(most_ns, view.rtt_ns == VIEW_UNKNOWN_NS ? 0 : 4 * view.rtt_ns);
        }
    }
    return shortest(most_ns, 8 * judge->delay_peak_ns);
}

/* A node probes the address first if it has never seen a holder, or hears no peer [SPEC R66]. */
static bool probes_address(const struct judge *judge, uint8_t vip)
{
    bool asks = count_live(judge) == 1;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        struct vip_view view;
        if (cluster_is_alive(judge->cluster, node)) {
            cluster_view_vip(judge->cluster, node, vip, &view);
            asks |= !view.ever_held;
        }
    }
    return asks;
}

/* Returns the extra time allowed for a takeover after one or several deaths [SPEC S3]. */
static uint64_t excused_gap_ns(struct judge *judge, uint8_t vip, uint64_t patience_ns)
{
    struct journal *journal = judge->journal;
    if (judge_short_lease_ends(judge, vip)) {
        /* With the 2.2 T of failure detection, this makes 2.5 T [SPEC R140]. */
        return by_any_clock(judge, judge->interval_ns / 10 * 3);
    }
    unsigned silent = 0;
    uint64_t memory_ns =
        by_any_clock(judge, judge_slow_ns(judge) + 2 * judge_detection_ns(judge) +
                                4 * judge->interval_ns + 2 * judge_voting_ns(judge));
    /* A reload that adds something triggers a hello, as a start does [SPEC R47]. */
    bool starts = judge->news_ns != 0 && since(judge, judge->news_ns) < memory_ns;
    bool stalled = false;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        const struct judge_node *state = &judge->nodes[node];
        bool down = state->down_since_ns != NEVER;
        silent += down && since(judge, state->down_since_ns) < memory_ns ? 1U : 0U;
        starts |= since(judge, state->started_ns) < memory_ns;
        stalled |= since(judge, state->stalled_until_ns) < memory_ns;
    }
    uint64_t interval_ns = judge->interval_ns;
    uint64_t detection_ns = judge_detection_ns(judge);
    bool votes = judge_is_voted(judge, vip);
    uint64_t span_ns = silent > 3 ? (silent - 2) * interval_ns : 0;
    span_ns += silent > 7 ? 3 * interval_ns : 0; /* one heartbeat of four [SPEC R17] */
    (void)excused(journal, EXCUSE_MANY_DEAD, silent > 3);
    span_ns += excused_ns(journal, EXCUSE_HELLO, starts, detection_ns);
    span_ns += excused_ns(journal, EXCUSE_REJOIN, judge_rejoins_unanswered(judge, vip), RESOLVE_NS);
    span_ns +=
        excused_ns(journal, EXCUSE_LOSS, judge->conditions.loss_permille > 0, 2 * interval_ns);
    bool probes = starts || probes_address(judge, vip);
    span_ns += excused_ns(journal, EXCUSE_WIRE, probes, 4 * PROBE_NS);
    bool after_sole = !votes && !probes && judge_knows_dead_sole(judge, vip);
    span_ns += excused_ns(journal, EXCUSE_AFTER_SOLE, after_sole, 3 * PROBE_NS);
    span_ns += excused_ns(journal, EXCUSE_INDIRECT, !judge->direct, detection_ns + 5 * interval_ns);
    span_ns += excused_ns(journal, EXCUSE_OLD_NEWS, stalled, 2 * detection_ns);
    span_ns += excused_ns(journal, EXCUSE_PATIENCE, true, patience_ns);
    span_ns += excused_ns(journal, EXCUSE_SLOW_BEFORE, true, round_trips_ns(judge));
    span_ns += excused_ns(journal, EXCUSE_VOTES, votes, 4 * judge->lease_ns + 2 * interval_ns);
    span_ns += excused_ns(journal, EXCUSE_ABSTENTION, votes && starts, judge_voting_ns(judge));
    return by_any_clock(judge, span_ns);
}

static void judge_gap(struct judge *judge, uint8_t vip)
{
    struct judge_vip *state = &judge->vips[vip];
    if (!judge_is_settled(judge) || !has_candidate(judge, vip, judge_convergence_ns(judge))) {
        state->candidate_since_ns = NEVER;
        return;
    }
    state->candidate_since_ns = shortest(state->candidate_since_ns, now_of(judge));
    uint64_t from_ns = longest(state->vacant_since_ns, judge->fault_ns);
    uint64_t lasts_ns = since(judge, longest(from_ns, state->candidate_since_ns));
    uint64_t allowed_ns = by_any_clock(judge, judge_detection_ns(judge) + judge->interval_ns / 2 +
                                                  2 * judge->kernel_ns) +
                          8 * judge_delay_ns(judge) + SLACK_NS;
    uint64_t patience = patience_ns(judge);
    if (lasts_ns > allowed_ns && lasts_ns > allowed_ns + excused_gap_ns(judge, vip, patience) &&
        !excused(judge->journal, EXCUSE_OTHER_VOTERS,
                 judge_is_voted(judge, vip) && judge_voters_differ(judge))) {
        judge_break(judge, RULE_GAP, 0, vip);
    }
}

/* While a VIP has no holder, a node tries again within 2 s of a fault [SPEC R69]. */
static void judge_retry(struct judge *judge, uint8_t vip)
{
    const struct judge_vip *state = &judge->vips[vip];
    uint64_t allowed_ns = by_any_clock(judge, 2 * NS_PER_S) + judge_convergence_ns(judge);
    if (judge_is_voted(judge, vip) || vip < judge->grouped || state->holders != 0 ||
        !judge_is_settled(judge) ||
        since(judge, longest(state->vacant_since_ns, judge->fault_ns)) <= allowed_ns) {
        return;
    }
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (state->faulted_ns[node] == 0 || since(judge, state->faulted_ns[node]) <= allowed_ns ||
            !judge_is_steady(judge, node, allowed_ns)) {
            continue;
        }
        const struct record_vip *told = cluster_told(judge->cluster, node, vip);
        if (told != NULL && told->state == VIP_FAULT) {
            judge_break(judge, RULE_RETRY, node, vip);
        }
    }
}

/* Did all holders add the address before any could hear another's claim? If claims may be lost or
 * relayed, only the times of the additions are compared. */
static bool came_at_once(const struct judge *judge, uint8_t vip)
{
    const struct judge_vip *state = &judge->vips[vip];
    bool is_heard = judge->direct && judge->conditions.loss_permille == 0;
    const uint64_t *told_ns = is_heard ? state->claimed_ns : state->installed_ns;
    uint64_t first_ns = NEVER;
    uint64_t last_ns = 0;
    for (uint64_t left = state->holders; left != 0; left &= left - 1) {
        first_ns = shortest(first_ns, told_ns[__builtin_ctzll(left)]);
        last_ns = longest(last_ns, state->installed_ns[__builtin_ctzll(left)]);
    }
    return last_ns - first_ns <= judge_delay_ns(judge) + CLUSTER_ADD_NS + judge->kernel_ns;
}

/* A holder that has just started may not know the other holder's interval yet. */
static bool guesses_interval(const struct judge *judge, uint8_t vip)
{
    bool is_new = false;
    for (uint64_t left = judge->vips[vip].holders; left != 0; left &= left - 1) {
        uint64_t started_ns = judge->nodes[__builtin_ctzll(left)].started_ns;
        is_new |= judge->vips[vip].dual_since_ns < started_ns + judge_convergence_ns(judge);
    }
    return is_new && judge->interval_least_ns < judge->interval_ns;
}

/* A stalled engine's keeper removes the address at the deadline. Apart from clock drift, that is no
 * later than the peers declare the node dead. */
void judge_deadline(struct judge *judge, uint8_t vip)
{
    const struct judge_vip *state = &judge->vips[vip];
    uint64_t detection_ns = judge_detection_ns(judge);
    uint64_t allowed_ns = 2 * CLUSTER_ADD_NS + SLACK_NS + judge->kernel_ns;
    uint64_t lasts_ns = since(judge, state->dual_since_ns);
    if (judge_is_voted(judge, vip) || !judge_is_settled(judge) || lasts_ns <= allowed_ns) {
        return;
    }
    allowed_ns += excused_ns(judge->journal, EXCUSE_TWO_CLOCKS, true, detection_ns / 25);
    allowed_ns += excused_ns(judge->journal, EXCUSE_LATE_KEEPER, true, judge->keeper_late_ns);
    allowed_ns +=
        excused_ns(judge->journal, EXCUSE_AT_ONCE, came_at_once(judge, vip), detection_ns);
    allowed_ns +=
        excused_ns(judge->journal, EXCUSE_INTERVALS, guesses_interval(judge, vip), detection_ns);
    if (lasts_ns <= allowed_ns) {
        return;
    }
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        const struct judge_node *holder = &judge->nodes[node];
        bool was_apart =
            (holder->sole & BIT(vip)) != 0 && state->dual_since_ns < holder->down_since_ns;
        if ((judge_contenders(judge, vip) & BIT(node)) != 0 &&
            cluster_is_stalled(judge->cluster, node) &&
            !excused(judge->journal, EXCUSE_SOLE_APART, was_apart)) {
            judge_break(judge, RULE_DUAL, node, vip);
        }
    }
}

/* Checks that a holder knows which nodes serve connections, and drops dead ones [SPEC R71, R72]. */
static void judge_kept(struct judge *judge, uint8_t vip)
{
    const struct cluster *cluster = judge->cluster;
    uint64_t holders = judge_awake_holders(judge, vip);
    uint64_t settle_ns = judge_convergence_ns(judge);
    if (__builtin_popcountll(holders) != 1 || !judge_is_settled(judge) || !judge->direct ||
        judge->conditions.loss_permille > 0 || since(judge, judge->fault_ns) <= settle_ns) {
        return;
    }
    uint8_t holder = (uint8_t)__builtin_ctzll(holders);
    uint64_t passes_to = cluster_passes_to(cluster, holder, vip);
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        bool serves =
            cluster_connections(cluster, node, vip) > 0 && cluster_names_vip(cluster, node, vip);
        bool is_told = (passes_to & BIT(node)) != 0;
        if (node != holder && judge_is_steady(judge, node, settle_ns) && serves && !is_told) {
            judge_break(judge, RULE_KEPT, node, vip);
        }
    }
}

void judge_look(struct judge *judge)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        if (judge->vips[vip].dual_since_ns != NEVER && !judge_is_voted(judge, vip)) {
            judge_dual(judge, vip);
            judge_introduced(judge, vip);
            judge_deadline(judge, vip);
            judge_deaf(judge, vip);
        }
        if (judge->vips[vip].vacant_since_ns != NEVER) {
            judge_gap(judge, vip);
            judge_retry(judge, vip);
        }
        judge_kept(judge, vip);
    }
}
