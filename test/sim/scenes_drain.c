// SPDX-License-Identifier: MIT
/* Drains, and the connections that docs/CONNECTIONS.md promises to keep in them [SPEC R70]. */
#include "swarm_private.h"

void swarm_drain_vip(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    if (!cluster_is_alive(swarm->cluster, node) || !cluster_names_vip(swarm->cluster, node, vip)) {
        return;
    }
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "%s: is drained for vip%u only",
                cluster_node_name(swarm->cluster, node), vip);
    judge_fault(&swarm->judge);
    cluster_drain_vips(swarm->cluster, node, UINT64_C(1) << vip);
    judge_drains_vip(&swarm->judge, node, vip);
}

/* Returns for how long a drain must preserve connections, by the fastest clock. */
static uint64_t promised_ns(const struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    const struct core_vip *config = cluster_vip_config(swarm->cluster, holder, vip);
    return config->keep_connections_unset ? 0 : config->keep_connections_ns / 50 * 49;
}

/* Connects to each of the holder's VIPs that another node could take, and returns them. */
static uint64_t connect_clients(struct swarm *swarm, uint8_t holder)
{
    uint64_t vips = 0;
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        if (cluster_has_address(swarm->cluster, holder, vip) &&
            oracle_is_fit(&swarm->judge, holder, vip) &&
            judge_has_successor(&swarm->judge, holder, vip)) {
            cluster_connect(swarm->cluster, holder, vip);
            vips |= UINT64_C(1) << vip;
        }
    }
    return vips;
}

void swarm_drain_holder(struct swarm *swarm, uint8_t holder, uint8_t vip)
{
    const uint64_t span_ns = promised_ns(swarm, holder, vip);
    const uint64_t connected = span_ns == 0 ? 0 : connect_clients(swarm, holder);
    if (chance(swarm, 50)) {
        swarm_drain_vip(swarm, holder, vip);
    } else {
        swarm_condition(swarm, holder, true, true);
    }
    /* Most resets happen in the move itself, so few scenes wait for the end of the promise. */
    cluster_run(swarm->cluster, span_ns < MS(3000) || chance(swarm, 20) ? span_ns : MS(3000));
    for (uint64_t left = connected; left != 0; left &= left - 1) {
        judge_expect_connection(&swarm->judge, holder, (uint8_t)__builtin_ctzll(left));
        swarm_exercise(swarm, FEATURE_DRAIN);
    }
    swarm_converge(swarm);
    swarm_condition(swarm, holder, true, false);
}
