// SPDX-License-Identifier: MIT
/*
 * Scenes in which the holder's daemon falls silent, while its kernel may keep the address. They
 * promise nothing of their own: S1, S3 and S8 apply.
 */
#include <limits.h>

#include "swarm_private.h"

#define LOST_PROBES_MAX 3U

/* Makes every standby unhealthy or drained, and lets the holder learn of it. */
static void degrade_standbys(struct swarm *swarm, uint8_t holder)
{
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        if (node != holder) {
            const bool is_drained = chance(swarm, 50);
            swarm_condition(swarm, node, is_drained, is_drained);
        }
    }
    cluster_run(swarm->cluster, judge_convergence_ns(&swarm->judge));
}

/* A sole holder hangs, and its service fails unreported. Then a standby recovers. */
static void hangs_and_fails(struct swarm *swarm, uint8_t holder)
{
    const uint64_t before_ns = draw(swarm, MS(3000));
    const uint64_t after_ns = 2 * judge_failover_ns(&swarm->judge);
    degrade_standbys(swarm, holder);
    swarm_stall(swarm, holder, before_ns + after_ns, chance(swarm, 50));
    swarm_condition(swarm, holder, false, false);
    cluster_run(swarm->cluster, before_ns);
    swarm_condition(swarm, swarm_other_than(swarm, holder), true, false);
    cluster_run(swarm->cluster, after_ns);
}

/* With fail_open, an unfit voter must serve once the address has expired or the host has died. */
static void hangs_beside_unfit_voters(struct swarm *swarm, uint8_t holder)
{
    const uint64_t span_ns = 2 * judge_failover_ns(&swarm->judge);
    degrade_standbys(swarm, holder);
    swarm_stall(swarm, holder, span_ns, chance(swarm, 70));
    if (chance(swarm, 50)) {
        cluster_run(swarm->cluster, draw(swarm, MS(5000)));
        swarm_die(swarm, holder);
    }
    cluster_run(swarm->cluster, span_ns);
}

static void restart_daemon(struct swarm *swarm, uint8_t node)
{
    swarm_stop(swarm, node);
    cluster_run(swarm->cluster, MS(100) + draw(swarm, MS(200)));
    if (!cluster_is_alive(swarm->cluster, node)) {
        swarm_start(swarm, node);
    }
}

static void lose_probes(struct swarm *swarm, unsigned count)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                "the next %u probes of each node are lost", count);
    if (count > 0 || swarm->judge.probes_lost_ns == UINT64_MAX) {
        swarm->judge.probes_lost_ns = count > 0 ? UINT64_MAX : cluster_now(swarm->cluster);
    }
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        cluster_lose_probes(swarm->cluster, node, count);
    }
}

/* The voters wait for a killed holder's kernel, even if one restarts or a few probes are lost. */
static void wait_is_disturbed(struct swarm *swarm, uint8_t holder)
{
    const struct judge *judge = &swarm->judge;
    swarm_kill_both(swarm, holder);
    cluster_run(swarm->cluster, judge_detection_ns(judge) + draw(swarm, judge->lease_ns));
    if (chance(swarm, 60)) {
        restart_daemon(swarm, swarm_other_than(swarm, holder));
    } else {
        lose_probes(swarm, 1 + (unsigned)draw(swarm, LOST_PROBES_MAX));
    }
    cluster_run(swarm->cluster, judge_failover_ns(judge));
    lose_probes(swarm, 0);
}

/* A standby's keeper stalls at some point of the wait for a silent holder's kernel [SPEC R163]. */
static void keeper_of_standby_stalls(struct swarm *swarm, uint8_t holder)
{
    const struct judge *judge = &swarm->judge;
    const uint64_t span_ns = judge_failover_ns(judge);
    if (chance(swarm, 50)) {
        swarm_kill_both(swarm, holder);
    } else {
        swarm_stall(swarm, holder, span_ns, true);
    }
    cluster_run(swarm->cluster, draw(swarm, judge_detection_ns(judge) + judge->lease_ns));
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        if (node != holder && chance(swarm, 70)) {
            swarm_freeze_keeper(swarm, node, draw(swarm, 4 * judge->interval_ns));
        }
    }
    cluster_run(swarm->cluster, span_ns);
}

/* No probe gets a reply, as behind a filter that no keeper can detect. A killed daemon's closed
 * port shows that its host runs. Beside a frozen one, only the failed verifications are a warning.
 */
static void probes_never_pass(struct swarm *swarm, uint8_t holder)
{
    const struct judge *judge = &swarm->judge;
    const uint64_t span_ns = judge_failover_ns(judge);
    lose_probes(swarm, UINT_MAX);
    if (chance(swarm, 50)) {
        swarm_kill_both(swarm, holder);
    } else {
        cluster_run(swarm->cluster, judge_verify_ns(judge));
        swarm_stall(swarm, holder, span_ns, true);
    }
    cluster_run(swarm->cluster, span_ns);
    lose_probes(swarm, 0);
    swarm_repair(swarm, holder);
    cluster_run(swarm->cluster, judge_verify_ns(judge)); /* the failed verifications are replaced */
}

void swarm_silent_holder(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    if (!judge_is_voted(&swarm->judge, vip)) {
        hangs_and_fails(swarm, holder);
    } else if (chance(swarm, 30) && cluster_has_lifetimes(swarm->cluster) &&
               swarm->judge.available == 0) {
        probes_never_pass(swarm, holder);
    } else if (chance(swarm, 30)) {
        keeper_of_standby_stalls(swarm, holder);
    } else if (chance(swarm, 40)) {
        hangs_beside_unfit_voters(swarm, holder);
    } else {
        wait_is_disturbed(swarm, holder);
    }
    swarm_exercise(swarm, FEATURE_SILENT_HOLDER);
}
