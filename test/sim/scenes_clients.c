// SPDX-License-Identifier: MIT
/*
 * Scenes in which the holder is healthy and only others have a fault. They begin in a calm cluster,
 * and the client must not notice them [SPEC S7].
 */
#include "swarm_private.h"

/* From a short pause to several series of announcements. */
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
    if (!judge_shield(&swarm->judge, vip, SHIELD_CLIENT)) {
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
