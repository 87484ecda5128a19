// SPDX-License-Identifier: MIT
/*
 * What can be asked of a simulated cluster. Asking changes nothing.
 */
#include "cluster_private.h"

uint64_t cluster_now(const struct cluster *cluster)
{
    return cluster->now_ns - EPOCH_NS;
}

uint8_t cluster_node_count(const struct cluster *cluster)
{
    return cluster->config.node_count;
}

uint8_t cluster_copied(const struct cluster *cluster)
{
    bool runs = cluster->copied != NODE_NONE && cluster->hosts[cluster->config.node_count].alive;
    return runs ? cluster->copied : NODE_NONE;
}

uint8_t cluster_vip_count(const struct cluster *cluster)
{
    return cluster->config.vip_count;
}

/* The time from a holder's last heartbeat to the end of a tolerated pause, or 0. */
static uint64_t tolerated_silence_ns(const struct cluster *cluster)
{
    const struct cluster_config *config = &cluster->config;
    return config->pause_tolerance_ns == 0 ? 0 : config->interval_ns + config->pause_tolerance_ns;
}

uint64_t cluster_kernel_lease_ns(const struct cluster *cluster)
{
    uint32_t lease_s = cluster->config.kernel_lease_s;
    if (lease_s == 0) {
        const uint64_t silence_s = (tolerated_silence_ns(cluster) + NS_PER_S - 1) / NS_PER_S;
        return span_max(CLUSTER_KERNEL_LEASE_NS, (silence_s + 1) * NS_PER_S);
    }
    return (lease_s == CLUSTER_KERNEL_LEASE_OFF ? 365U * 86400U : lease_s) * NS_PER_S;
}

uint64_t cluster_renewal_ns(const struct cluster *cluster)
{
    const uint64_t lease_ns = cluster_kernel_lease_ns(cluster);
    const uint64_t spare_ns = lease_ns - span_min(lease_ns, tolerated_silence_ns(cluster));
    return span_min(lease_ns / 2,
                    cluster->config.kernel_lease_s == 0 ? NS_PER_S : span_max(spare_ns, NS_PER_S));
}

/* The kernel's long timers are coarse. */
uint64_t cluster_kernel_late_ns(const struct cluster *cluster)
{
    uint64_t lease_ns = cluster_kernel_lease_ns(cluster);
    return lease_ns > 10 * NS_PER_S ? lease_ns / 8 : KERNEL_LATE_NS;
}

bool cluster_has_lifetimes(const struct cluster *cluster)
{
    return cluster->config.kernel_lease_s != CLUSTER_KERNEL_LEASE_OFF;
}

bool cluster_extends_lifetimes(const struct cluster *cluster)
{
    return cluster->config.kernel_lease_s == 0;
}

bool cluster_is_alive(const struct cluster *cluster, uint8_t node)
{
    return cluster->hosts[node].alive;
}

bool cluster_is_stalled(const struct cluster *cluster, uint8_t node)
{
    return cluster->now_ns < cluster->hosts[node].stalled_until_ns;
}

bool cluster_is_frozen(const struct cluster *cluster, uint8_t node)
{
    return !cluster_has_keeper(cluster, node) && cluster_is_stalled(cluster, node);
}

bool cluster_is_suspended(const struct cluster *cluster, uint8_t node)
{
    return cluster->now_ns < cluster->hosts[node].asleep_until_ns;
}

bool cluster_has_keeper(const struct cluster *cluster, uint8_t node)
{
    const struct host *host = &cluster->hosts[node];
    return host->alive && !host->keeper_gone && !host->orphaned &&
           cluster->now_ns >= host->frozen_until_ns;
}

bool cluster_kernel_fails(const struct cluster *cluster, uint8_t node)
{
    return cluster->hosts[node].refuses != 0 || cluster->hosts[node].keeps != 0;
}

struct cluster_refusals cluster_refusals(const struct cluster *cluster, uint8_t node)
{
    return cluster->hosts[node].refusals;
}

bool cluster_has_link(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    return (cluster->hosts[node].vips_down >> vip & 1) == 0;
}

bool cluster_is_joined(const struct cluster *cluster, uint8_t from, uint8_t to)
{
    const struct host *a = &cluster->hosts[from];
    const struct host *b = &cluster->hosts[to];
    const uint32_t listed = a->peering.members[cluster_name_of(cluster, to)].address;
    return a->alive && b->alive && !cluster_is_offline(a) && !cluster_is_offline(b) &&
           (!b->deaf || from == to) && (listed == 0 || listed == b->peering.address) &&
           (cluster->cuts[from] & (UINT64_C(1) << to)) == 0 &&
           cluster_has_beat_path(cluster, from, to) &&
           cluster->now_ns >= cluster->held_until_ns[from][to];
}

bool cluster_has_address(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    return cluster->hosts[node].vips[vip].present;
}

bool cluster_is_untold(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    return cluster->hosts[node].vips[vip].untold;
}

bool cluster_is_overdue(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    const struct host *host = &cluster->hosts[node];
    /* The keeper gives up earlier where the kernel's lifetime has to end before the deadline. */
    uint64_t early_ns = host->vips[vip].early_ns;
    uint64_t longer_ns = host->vips[vip].wants_sole ? SOLE_NS : 0;
    return host->vips[vip].deadline_ns + early_ns + longer_ns < cluster_local(cluster, node);
}

uint64_t cluster_holders(const struct cluster *cluster, uint8_t vip)
{
    uint64_t holders = 0;
    for (uint8_t node = 0; node < cluster_machines(cluster); node++) {
        holders |= cluster->hosts[node].vips[vip].present ? UINT64_C(1) << node : 0;
    }
    return holders;
}

uint64_t cluster_dual_ns(const struct cluster *cluster)
{
    return cluster->dual_ns;
}

uint64_t cluster_gap_ns(const struct cluster *cluster, uint8_t vip)
{
    return cluster->gap_ns[vip];
}

void cluster_mark(struct cluster *cluster)
{
    cluster_observe(cluster);
    cluster->dual_ns = 0;
    cluster->observed_ns = cluster->now_ns;
    cluster->takeovers = 0;
    cluster->datagrams = 0;
    memset(cluster->gap_ns, 0, sizeof cluster->gap_ns);
    memset(cluster->unserved_ns, 0, sizeof cluster->unserved_ns);
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        cluster->vacant_since_ns[vip] = cluster->now_ns;
    }
}

uint64_t cluster_takeovers(const struct cluster *cluster)
{
    return cluster->takeovers;
}

uint64_t cluster_questions(const struct cluster *cluster, uint8_t from, uint8_t to)
{
    return cluster->questions[from][to];
}

uint64_t cluster_datagrams(const struct cluster *cluster)
{
    return cluster->datagrams;
}

uint64_t cluster_announcements(const struct cluster *cluster, uint8_t node)
{
    return cluster->hosts[node].announcements;
}

uint8_t cluster_announcer(const struct cluster *cluster, uint8_t vip)
{
    return cluster->announcer[vip];
}

const struct core *cluster_core(const struct cluster *cluster, uint8_t node)
{
    return cluster->hosts[node].core;
}

const struct core_config *cluster_core_config(const struct cluster *cluster, uint8_t node)
{
    return &cluster->hosts[node].config;
}

const char *cluster_node_name(const struct cluster *cluster, uint8_t node)
{
    return cluster->names[node];
}

uint64_t cluster_hash(const struct cluster *cluster)
{
    return cluster->hash;
}
