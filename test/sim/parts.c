// SPDX-License-Identifier: MIT
/*
 * parts: faults of a single component: one direction of a path, the interface of one VIP or of the
 * heartbeats, or the keeper alone. Also faults that leave an address to the kernel: both processes
 * are killed at once, or the host is suspended.
 */
#include "swarm_private.h"

enum part {
    PART_PATH,
    PART_LINK_OF_VIP,
    PART_LINK_OF_BEATS,
    PART_KEEPER_FREEZES,
    PART_KEEPER_DIES,
    PART_BOTH_DIE,
    PART_HOST_SLEEPS,
    PART_COUNT,
};

static void say(struct swarm *swarm, const char *what, uint8_t node)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "%s: %s",
                cluster_node_name(swarm->cluster, node), what);
}

/* Degrades one path. Half of the time it stays within, or just beyond, the conditions of S2. */
static void one_path(struct swarm *swarm, uint8_t from, uint8_t to)
{
    struct cluster_conditions conditions = {.delay_ns = 50000, .delay_spread_ns = 299999};
    bool mild = chance(swarm, 50);
    uint64_t most_ns = mild ? swarm->judge.interval_ns / 8 : swarm->delay_max_ns;
    if (chance(swarm, 60)) {
        conditions.loss_permille = (unsigned)draw(swarm, mild ? 51 : 501);
    }
    if (chance(swarm, 60)) {
        conditions.delay_ns = draw(swarm, most_ns);
        conditions.delay_spread_ns = draw(swarm, most_ns - conditions.delay_ns);
    }
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                "%s -> %s only: %u permille lost, delay %.3f to %.3f ms",
                cluster_node_name(swarm->cluster, from), cluster_node_name(swarm->cluster, to),
                conditions.loss_permille, (double)conditions.delay_ns / 1e6,
                (double)(conditions.delay_ns + conditions.delay_spread_ns) / 1e6);
    cluster_set_path(swarm->cluster, from, to, &conditions);
}

static void paths(struct swarm *swarm, uint8_t node, uint8_t other)
{
    one_path(swarm, node, other);
    if (chance(swarm, 50)) {
        one_path(swarm, other, node);
    }
    judge_conditions_are(&swarm->judge);
}

static void link_of_vip(struct swarm *swarm, uint8_t node)
{
    uint8_t vip = (uint8_t)draw(swarm, cluster_vip_count(swarm->cluster));
    bool up = !cluster_has_link(swarm->cluster, node, vip);
    say(swarm, up ? "the interface of one VIP is up" : "the interface of one VIP is down", node);
    judge_fault(&swarm->judge);
    cluster_link_vip(swarm->cluster, node, vip, up);
    judge_fault(&swarm->judge);
}

static void link_of_beats(struct swarm *swarm, uint8_t node)
{
    bool up = chance(swarm, 50);
    say(swarm, up ? "the heartbeat interface is up" : "the heartbeat interface is down", node);
    judge_fault(&swarm->judge);
    cluster_link_beats(swarm->cluster, node, up);
    judge_paths(&swarm->judge);
}

/* Some outages end before the engine notices them. */
static uint64_t draw_span(struct swarm *swarm)
{
    return chance(swarm, 50) ? draw(swarm, MS(8000)) : draw(swarm, 4 * swarm->judge.interval_ns);
}

void swarm_freeze_keeper(struct swarm *swarm, uint8_t node, uint64_t span_ns)
{
    if (cluster_has_keeper(swarm->cluster, node)) {
        journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                    "%s: only the keeper is frozen for %.3f s",
                    cluster_node_name(swarm->cluster, node), (double)span_ns / 1e9);
        judge_fault(&swarm->judge);
        cluster_freeze_keeper(swarm->cluster, node, span_ns);
        judge_misses_keeper(&swarm->judge, node, cluster_now(swarm->cluster) + span_ns);
    }
}

static void kill_keeper(struct swarm *swarm, uint8_t node)
{
    if (cluster_has_keeper(swarm->cluster, node)) {
        say(swarm, "only the keeper is killed", node);
        judge_fault(&swarm->judge);
        cluster_kill_keeper(swarm->cluster, node);
        judge_misses_keeper(&swarm->judge, node, UINT64_MAX);
    }
}

void swarm_kill_both(struct swarm *swarm, uint8_t node)
{
    if (cluster_is_alive(swarm->cluster, node)) {
        say(swarm, "engine and keeper are killed", node);
        judge_fault(&swarm->judge);
        cluster_kill_both(swarm->cluster, node);
        judge_fault(&swarm->judge);
    }
}

static void suspend(struct swarm *swarm, uint8_t node)
{
    uint64_t span_ns = draw_span(swarm);
    if (cluster_has_keeper(swarm->cluster, node) && !cluster_is_stalled(swarm->cluster, node)) {
        journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                    "%s: the host is suspended for %.3f s", cluster_node_name(swarm->cluster, node),
                    (double)span_ns / 1e9);
        judge_fault(&swarm->judge);
        cluster_suspend(swarm->cluster, node, span_ns);
        judge_suspends(&swarm->judge, node, span_ns);
        judge_stalls(&swarm->judge, node, cluster_now(swarm->cluster) + span_ns, true);
    }
}

void swarm_leave_to_kernel(struct swarm *swarm, uint8_t node)
{
    switch (draw(swarm, 4)) {
    case 0:
        swarm_freeze_keeper(swarm, node, draw_span(swarm));
        break;
    case 1:
        kill_keeper(swarm, node);
        break;
    case 2:
        swarm_kill_both(swarm, node);
        break;
    default:
        suspend(swarm, node);
        break;
    }
}

void swarm_part(struct swarm *swarm, uint8_t node, uint8_t other)
{
    uint8_t vip = (uint8_t)draw(swarm, cluster_vip_count(swarm->cluster));
    uint64_t holders = cluster_holders(swarm->cluster, vip);
    if (holders != 0 && chance(swarm, 50)) {
        node = (uint8_t)__builtin_ctzll(holders);
        other = node == other ? (uint8_t)((node + 1) % cluster_node_count(swarm->cluster)) : other;
    }
    switch ((enum part)draw(swarm, PART_COUNT)) {
    case PART_PATH:
        paths(swarm, node, other);
        break;
    case PART_LINK_OF_VIP:
        link_of_vip(swarm, node);
        break;
    case PART_LINK_OF_BEATS:
        link_of_beats(swarm, node);
        break;
    case PART_KEEPER_FREEZES:
        swarm_freeze_keeper(swarm, node, draw_span(swarm));
        break;
    case PART_KEEPER_DIES:
        kill_keeper(swarm, node);
        break;
    case PART_BOTH_DIE:
        swarm_kill_both(swarm, node);
        break;
    case PART_HOST_SLEEPS:
        suspend(swarm, node);
        break;
    case PART_COUNT:
        break;
    }
}

void swarm_mend_parts(struct swarm *swarm)
{
    uint8_t count = cluster_node_count(swarm->cluster);
    for (uint8_t from = 0; from < count; from++) {
        for (uint8_t to = 0; to < count; to++) {
            cluster_set_path(swarm->cluster, from, to, nullptr);
        }
    }
}
