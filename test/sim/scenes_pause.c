// SPDX-License-Identifier: MIT
/*
 * Scenes of a cluster with pause_tolerance. A shorter pause moves nothing, and only a holder that
 * falls silent makes the standbys wait [SPEC R2].
 */
#include "swarm_private.h"

/* Draws a pause that is tolerated by any clock, and often one close to the limit. */
static uint64_t draw_pause_ns(struct swarm *swarm)
{
    const struct judge *judge = &swarm->judge;
    const uint64_t most_ns = judge->pause_tolerance_ns / 100 * 97 - judge->interval_ns / 5;
    return chance(swarm, 50) ? most_ns : 1 + draw(swarm, most_ns);
}

static void pause_link(struct swarm *swarm, uint8_t node, uint64_t span_ns)
{
    swarm_cut_off(swarm, node, true);
    cluster_run(swarm->cluster, span_ns);
    swarm_cut_off(swarm, node, false);
}

/* The keeper pauses too, unless a configured kernel_lease is too short for that. */
static void pause_daemon(struct swarm *swarm, uint8_t node, uint64_t span_ns)
{
    const struct cluster *cluster = swarm->cluster;
    const uint64_t left_ns = cluster_kernel_lease_ns(cluster) - cluster_renewal_ns(cluster);
    const bool is_frozen = left_ns >= swarm->judge.pause_tolerance_ns && chance(swarm, 70);
    swarm_stall(swarm, node, span_ns, is_frozen);
    cluster_run(swarm->cluster, span_ns);
}

static void holder_pauses(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    struct judge *judge = &swarm->judge;
    judge_moves_begin(judge);
    if (chance(swarm, 40)) {
        pause_link(swarm, holder, draw_pause_ns(swarm));
    } else {
        pause_daemon(swarm, holder, draw_pause_ns(swarm));
    }
    judge_expect_service(judge, vip, RULE_PAUSED);
    cluster_run(swarm->cluster, judge_convergence_ns(judge));
    for (uint8_t each = 0; each < cluster_vip_count(swarm->cluster); each++) {
        judge_expect_stayed(judge, each, RULE_PAUSED);
    }
    judge_expect_unclaimed(judge, vip, RULE_PAUSED);
    swarm_exercise(swarm, FEATURE_PAUSE);
}

static void holder_leaves(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    struct judge *judge = &swarm->judge;
    uint64_t wait_ns = judge->interval_ns;
    if (chance(swarm, 40)) {
        swarm_die(swarm, holder);
        wait_ns += judge->pause_tolerance_ns;
    } else if (chance(swarm, 50)) {
        swarm_stop(swarm, holder);
    } else {
        swarm_condition(swarm, holder, true, true);
    }
    cluster_run(swarm->cluster, judge_takeover_ns(judge, wait_ns));
    judge_expect_service(judge, vip, RULE_TOO_PATIENT);
}

void swarm_pause_scene(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    holder_pauses(swarm, holder, vip);
    if (chance(swarm, 50)) {
        holder_leaves(swarm, holder, vip);
    }
}
