// SPDX-License-Identifier: MIT
/*
 * The two ways in which a node with old data could get a VIP that does not fail back: as a holder
 * that was cut off [SPEC R67], and as a second primary [SPEC R168].
 */
#include "swarm_private.h"

/* After this time beside the holder, a node with the role is a second primary. */
constexpr uint64_t SWITCHOVER_NS = 30 * NS_PER_S;
constexpr unsigned STUMBLES_MAX = 4;

static bool is_intact(const struct swarm *swarm)
{
    return swarm->judge.broken == RULE_NONE;
}

/* The cut lasts until the holder has found its peers dead, and its neighbours silent. */
void swarm_stranded_holder(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    struct judge *judge = &swarm->judge;
    swarm_cut_off(swarm, holder, true);
    cluster_run(swarm->cluster, judge_convergence_ns(judge) + MISSED_BEATS * judge_slow_ns(judge) +
                                    draw(swarm, MS(5000)));
    const uint64_t others = cluster_holders(swarm->cluster, vip) & ~(UINT64_C(1) << holder);
    const uint8_t next = others != 0 ? (uint8_t)__builtin_ctzll(others) : NODE_NONE;
    /* preempt_equal asks for a move between equals, even of a VIP that stays. */
    const bool must_stay = next != NODE_NONE && oracle_is_fit(judge, next, vip) &&
                           !oracle_may_preempt(judge, holder, next, vip);
    judge_moves_begin(judge);
    judge->vips[vip].moved_from = others;
    swarm_cut_off(swarm, holder, false);
    swarm_converge(swarm);
    if (must_stay) {
        swarm_exercise(swarm, FEATURE_STRANDED);
        judge_expect_stayed(judge, vip, RULE_STRANDED);
    }
}

/* Few runs have a role check, so the others get one by a restart of all nodes. */
void swarm_add_role_check(struct swarm *swarm)
{
    struct judge *judge = &swarm->judge;
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        swarm_stop(swarm, node);
    }
    swarm_converge(swarm);
    swarm->has_check = judge->has_check = judge->check_is_role = true;
    swarm->has_unsteady_check = false;
    judge->weight_of_check = 0;
}

/* Leaves the role to the holder, and tells all nodes that it belongs on one of them. */
static void make_only_primary(struct swarm *swarm, uint8_t holder)
{
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        swarm_check(swarm, node, node == holder);
    }
    swarm_converge(swarm);
    swarm->has_one_primary = true;
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        if (cluster_is_alive(swarm->cluster, node)) {
            judge_fault(&swarm->judge);
            (void)cluster_reload(swarm->cluster, node);
        }
    }
    swarm_converge(swarm);
}

static void stumble(struct swarm *swarm, uint8_t holder)
{
    switch (draw(swarm, 6)) {
    case 0:
        swarm_stop(swarm, holder);
        break;
    case 1:
        swarm_crash(swarm, holder);
        break;
    case 2:
        swarm_check(swarm, holder, false);
        break;
    case 3:
        swarm_condition(swarm, holder, chance(swarm, 50), true);
        break;
    case 4:
        swarm_condition(swarm, holder, false, false);
        break;
    default:
        swarm_stall(swarm, holder, draw(swarm, judge_convergence_ns(&swarm->judge)), false);
        break;
    }
    swarm_converge(swarm);
    swarm_converge(swarm); /* a stall has ended by now */
    swarm_repair(swarm, holder);
    swarm_converge(swarm);
}

/* Another node gets the role: for a switchover, or for long enough to be a second primary. */
void swarm_second_primary(struct swarm *swarm, uint8_t holder)
{
    struct judge *judge = &swarm->judge;
    const uint8_t node = swarm_other_than(swarm, holder);
    if (!oracle_is_fit(judge, node, 0)) {
        return;
    }
    make_only_primary(swarm, holder);
    if (cluster_holders(swarm->cluster, 0) != UINT64_C(1) << holder) {
        return;
    }
    swarm_check(swarm, node, true);
    if (chance(swarm, 25)) {
        cluster_run(swarm->cluster, draw(swarm, SWITCHOVER_NS * 3 / 4));
        swarm_check(swarm, holder, false);
        swarm_converge(swarm);
        return;
    }
    /* From some time in this run on, the holder has no successor [SPEC R140]. */
    judge->second_primaries = UINT64_C(1) << node;
    cluster_run(swarm->cluster, SWITCHOVER_NS * 9 / 8);
    swarm_exercise(swarm, FEATURE_SECOND_PRIMARY);
    for (uint64_t left = 1 + draw(swarm, STUMBLES_MAX); left > 0 && is_intact(swarm); left--) {
        stumble(swarm, holder);
    }
}
