// SPDX-License-Identifier: MIT
/*
 * Scenes in which the holder is healthy, and either only other nodes have a fault or none could
 * replace it. They start in a calm cluster, and the client must not notice them [SPEC S7].
 */
#include "swarm_private.h"

/* Draws a duration between a short pause and several series of announcements. */
static uint64_t draw_span(struct swarm *swarm)
{
    uint64_t most_ns = chance(swarm, 50) ? 4 * swarm->judge.interval_ns : MS(12000);
    return draw(swarm, most_ns);
}

static uint8_t holder_of(const struct swarm *swarm, uint8_t vip)
{
    return (uint8_t)__builtin_ctzll(cluster_holders(swarm->cluster, vip));
}

void swarm_deaf_standby(struct swarm *swarm, uint8_t vip)
{
    struct cluster *cluster = swarm->cluster;
    uint8_t count = cluster_node_count(cluster);
    /* In a pair without neighbours, a node cannot tell that it is deaf [SPEC R78]. */
    const bool can_tell = swarm->judge.has_neighbours || count > 2;
    if (!can_tell || !judge_shield(&swarm->judge, vip, SHIELD_CLIENT)) {
        return;
    }
    uint8_t deaf = (uint8_t)((holder_of(swarm, vip) + 1 + draw(swarm, count - 1U)) % count);
    journal_say(swarm->judge.journal, cluster_now(cluster), "%s: receives nothing",
                cluster_node_name(cluster, deaf));
    cluster_deafen(cluster, deaf, true);
    judge_paths(&swarm->judge);
    cluster_run(cluster, draw_span(swarm));
    journal_say(swarm->judge.journal, cluster_now(cluster), "%s: receives again",
                cluster_node_name(cluster, deaf));
    (void)judge_shield(&swarm->judge, vip, SHIELD_NONE);
    cluster_deafen(cluster, deaf, false);
    judge_paths(&swarm->judge);
}

void swarm_cut_heartbeats(struct swarm *swarm, uint8_t vip)
{
    struct cluster *cluster = swarm->cluster;
    if (!judge_shield(&swarm->judge, vip, SHIELD_HOLDER)) {
        return;
    }
    uint8_t holder = holder_of(swarm, vip);
    bool is_total = chance(swarm, 50);
    journal_say(swarm->judge.journal, cluster_now(cluster), "heartbeats of %s are cut",
                is_total ? "all nodes" : cluster_node_name(cluster, holder));
    for (uint8_t a = 0; a < cluster_node_count(cluster); a++) {
        for (uint8_t b = 0; b < cluster_node_count(cluster); b++) {
            if (a != b && (is_total || a == holder || b == holder)) {
                cluster_cut_beats(cluster, a, b);
            }
        }
    }
    judge_paths(&swarm->judge);
    cluster_run(cluster, draw_span(swarm));
    (void)judge_shield(&swarm->judge, vip, SHIELD_NONE);
    swarm_clear_up(swarm);
}

/* Leaves the node unable to serve any VIP. If `vip` follows a role, every live candidate counts as
 * a successor, so the node has to go [SPEC R48]. */
static void disable(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    if (chance(swarm, 60) && !oracle_follows_role(&swarm->judge, node, vip)) {
        bool is_drained = chance(swarm, 50);
        swarm_condition(swarm, node, is_drained, is_drained);
    } else if (chance(swarm, 50)) {
        swarm_stop(swarm, node);
    } else {
        swarm_crash(swarm, node);
    }
}

static void enable(struct swarm *swarm, uint8_t node)
{
    if (cluster_is_alive(swarm->cluster, node)) {
        swarm_condition(swarm, node, true, false);
    } else {
        swarm_start(swarm, node);
    }
}

/* Stalls the engine, the keeper or both, and returns for how long. */
static uint64_t stall(struct swarm *swarm, uint8_t node)
{
    uint64_t span_ns = 1 + (chance(swarm, 15) ? draw(swarm, MS(25000)) : draw_span(swarm));
    /* A configured kernel_lease is not extended, so the keeper must be back in time to renew it. */
    bool may_freeze =
        cluster_extends_lifetimes(swarm->cluster) ||
        (span_ns < cluster_kernel_lease_ns(swarm->cluster) / 100 * 49 && span_ns < MS(2000));
    /* The engine waits for its keeper only if all its addresses are extended [SPEC R48, R134]. */
    bool waits = (swarm->services == 0 && !swarm->judge.check_is_role) || span_ns < MS(2000);
    if (chance(swarm, 25) && may_freeze && waits) {
        swarm_freeze_keeper(swarm, node, span_ns);
    } else {
        swarm_stall(swarm, node, span_ns, chance(swarm, 50) && may_freeze);
    }
    return span_ns;
}

/* A pool address has no sole holder [SPEC R134]. */
uint8_t swarm_calm_holder(struct swarm *swarm, uint8_t vip)
{
    if (cluster_is_pooled(swarm->cluster, vip) ||
        !judge_shield(&swarm->judge, vip, SHIELD_HOLDER)) {
        return NODE_NONE;
    }
    judge_promise(&swarm->judge, vip, SHIELD_NONE);
    return holder_of(swarm, vip);
}

/* Disables all nodes but the holder, and returns it, or NODE_NONE if the scene cannot be played. */
static uint8_t leave_alone(struct swarm *swarm, uint8_t vip)
{
    const uint8_t holder = swarm_calm_holder(swarm, vip);
    if (holder == NODE_NONE) {
        return NODE_NONE;
    }
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        if (node != holder) {
            disable(swarm, node, vip);
        }
    }
    cluster_run(swarm->cluster, 2 * judge_convergence_ns(&swarm->judge));
    /* Its own kernel or check may have failed meanwhile. */
    return cluster_holders(swarm->cluster, vip) == UINT64_C(1) << holder ? holder : NODE_NONE;
}

void swarm_killed_holder(struct swarm *swarm, uint8_t vip)
{
    struct judge *judge = &swarm->judge;
    const uint8_t holder = leave_alone(swarm, vip);
    if (holder == NODE_NONE) {
        return;
    }
    swarm_kill_both(swarm, holder);
    cluster_run(swarm->cluster, draw(swarm, MS(3000)));
    enable(swarm, swarm_other_than(swarm, holder));
    cluster_run(swarm->cluster, 3 * judge_convergence_ns(judge) + MS(3000));
}

void swarm_sole_holder(struct swarm *swarm, uint8_t vip)
{
    struct cluster *cluster = swarm->cluster;
    struct judge *judge = &swarm->judge;
    const uint8_t holder = leave_alone(swarm, vip);
    if (holder == NODE_NONE) {
        return;
    }
    judge_promise(judge, vip, SHIELD_SOLE);
    for (uint64_t left = draw(swarm, 3); left > 0; left--) {
        const uint64_t stall_ns = stall(swarm, holder);
        cluster_run(cluster, stall_ns + 1 + draw(swarm, 3 * judge->interval_ns));
    }
    /* A possible successor appears during the last stall. It must wait if it has only just started.
     */
    uint64_t span_ns = stall(swarm, holder);
    uint64_t before_ns = draw(swarm, span_ns);
    cluster_run(cluster, before_ns);
    const uint8_t successor = swarm_other_than(swarm, holder);
    if (cluster_is_alive(cluster, successor)) {
        judge_promise(judge, vip, SHIELD_NONE);
    }
    enable(swarm, successor);
    cluster_run(cluster, span_ns - before_ns - 1);
    judge_promise(judge, vip, SHIELD_NONE);
}
