// SPDX-License-Identifier: MIT
/*
 * Scenes in which the VIP's network fails, while the heartbeats go on over another. The VIP belongs
 * on a node that clients reach, and must not move unless that is demonstrably another node.
 */
#include "swarm_private.h"

static void block(struct swarm *swarm, uint8_t node, uint32_t vips)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                "%s: its ports for the VIPs %#x forward nothing",
                cluster_node_name(swarm->cluster, node), vips);
    cluster_block_port(swarm->cluster, node, vips, true);
}

/* Runs for longer than any node takes to act, and checks that the holder has kept the VIP. */
static void expect_no_move(struct swarm *swarm, uint8_t vip, enum rule rule)
{
    struct judge *judge = &swarm->judge;
    const uint64_t span_ns = judge_cut_off_ns(judge) + judge_convergence_ns(judge);
    judge_moves_begin(judge);
    cluster_run(swarm->cluster, span_ns + draw(swarm, span_ns));
    judge_expect_stayed(judge, vip, rule);
}

/* The VIPs are on one network, or this one has a network of its own. */
static uint32_t draw_network(struct swarm *swarm, uint8_t vip)
{
    return chance(swarm, 50) ? CLUSTER_ALL_VIPS : UINT32_C(1) << vip;
}

static void blocked_holder(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    block(swarm, holder, draw_network(swarm, vip));
    cluster_run(swarm->cluster, judge_cut_off_ns(&swarm->judge));
    judge_expect_service(&swarm->judge, vip, RULE_CUT_OFF);
    expect_no_move(swarm, vip, RULE_ATTRACTS);
}

/* The preferred node restarts or is undrained, but its port has stopped forwarding meanwhile. */
static void returns_blocked(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    const bool restarts = chance(swarm, 50) && swarm->judge.mode == VIP_AVAILABLE;
    if (restarts) {
        swarm_die(swarm, node);
    } else {
        swarm_condition(swarm, node, true, true);
    }
    swarm_converge(swarm);
    block(swarm, node, draw_network(swarm, vip));
    cluster_run(swarm->cluster, judge_cut_off_ns(&swarm->judge));
    if (restarts) {
        swarm_start(swarm, node);
    } else {
        swarm_condition(swarm, node, true, false);
    }
    expect_no_move(swarm, vip, RULE_ATTRACTS);
}

static void blocked_standby(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    /* Compilers differ in the order in which they evaluate arguments, and so would the draws. */
    const uint32_t network = draw_network(swarm, vip);
    block(swarm, swarm_other_than(swarm, holder), network);
    expect_no_move(swarm, vip, RULE_ATTRACTS);
}

static void isolated_ports(struct swarm *swarm, uint8_t vip)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "all ports are isolated");
    cluster_isolate_ports(swarm->cluster, CLUSTER_ALL_VIPS, true);
    expect_no_move(swarm, vip, RULE_NO_EVIDENCE);
}

static void dead_switch(struct swarm *swarm, uint8_t vip)
{
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        block(swarm, node, CLUSTER_ALL_VIPS);
    }
    expect_no_move(swarm, vip, RULE_NO_EVIDENCE);
}

static void restore_ports(struct swarm *swarm)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "all ports forward again");
    cluster_isolate_ports(swarm->cluster, CLUSTER_ALL_VIPS, false);
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        cluster_block_port(swarm->cluster, node, CLUSTER_ALL_VIPS, false);
    }
    cluster_run(swarm->cluster, judge_cut_off_ns(&swarm->judge));
}

void swarm_port_scene(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    /* A neighbour's reply demonstrates that a node reaches the link. */
    const bool has_evidence = swarm->judge.has_neighbours;
    judge_ports(&swarm->judge, true);
    if (has_evidence && chance(swarm, 35)) {
        blocked_holder(swarm, holder, vip);
    } else if (has_evidence && chance(swarm, 40)) {
        returns_blocked(swarm, holder, vip);
    } else if (chance(swarm, 30)) {
        blocked_standby(swarm, holder, vip);
    } else if (chance(swarm, 60)) {
        isolated_ports(swarm, vip);
    } else {
        dead_switch(swarm, vip);
    }
    restore_ports(swarm);
    judge_ports(&swarm->judge, false);
    swarm_converge(swarm);
    swarm_exercise(swarm, FEATURE_SECOND_PATH);
}
