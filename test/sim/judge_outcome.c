// SPDX-License-Identifier: MIT
/*
 * Judges the outcome of a scene, which has changed one thing in a calm cluster. Only the world
 * counts: the kernels' addresses, the client, and the client's connection.
 */
#include "judge_private.h"

/* The longest outage behind a blocked port, at the default interval or a shorter one. */
#define CUT_OFF_NS (3500 * NS_PER_MS)

#define ECHO_ROUND_NS (250 * NS_PER_MS)

uint64_t judge_cut_off_ns(const struct judge *judge)
{
    const uint64_t interval_ns = longest(judge->interval_ns, DEFAULT_INTERVAL_NS);
    const uint64_t span_ns =
        CUT_OFF_NS / NS_PER_MS * interval_ns / (DEFAULT_INTERVAL_NS / NS_PER_MS);
    /* The echo rounds take half of that time. A tolerated pause replaces them [SPEC R41]. */
    const uint64_t rounds_ns = judge->pause_tolerance_ns + 2 * ECHO_ROUND_NS;
    return by_any_clock(judge, longest(span_ns, rounds_ns + span_ns / 2) + judge->rerun_ns) +
           4 * judge->kernel_ns;
}

uint64_t judge_takeover_ns(const struct judge *judge, uint64_t wait_ns)
{
    return by_any_clock(judge, wait_ns + judge_alone_ns(judge) + judge->rerun_ns) +
           8 * judge_delay_ns(judge) + 4 * judge->kernel_ns + SLACK_NS;
}

bool judge_has_successor(const struct judge *judge, uint8_t holder, uint8_t vip)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (node != holder && judge_is_able(judge, node, vip, 0)) {
            return !oracle_is_contested(judge, vip);
        }
    }
    return false;
}

void judge_expect_service(struct judge *judge, uint8_t vip, enum rule rule)
{
    if (!judge_reaches_service(judge, vip)) {
        judge_break(judge, rule, 0, vip);
    }
}

void judge_expect_stayed(struct judge *judge, uint8_t vip, enum rule rule)
{
    const struct judge_vip *state = &judge->vips[vip];
    if (state->moved_from == 0) {
        return;
    }
    const uint8_t holder = (uint8_t)__builtin_ctzll(state->moved_from);
    if (state->removed_ns[holder] >= judge->moves_began_ns) {
        judge_break(judge, rule, holder, vip);
    }
}

void judge_expect_unclaimed(struct judge *judge, uint8_t vip, enum rule rule)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (judge->vips[vip].installed_ns[node] >= judge->moves_began_ns) {
            judge_break(judge, rule, node, vip);
        }
    }
}

void judge_expect_connection(struct judge *judge, uint8_t server, uint8_t vip)
{
    if (!cluster_is_connected(judge->cluster, server, vip)) {
        judge_break(judge, RULE_DRAIN, server, vip);
    }
}
