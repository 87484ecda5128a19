// SPDX-License-Identifier: MIT
/*
 * Engine and keeper, one without the other, or both without a word. An engine that has lost its
 * keeper does as orphan.c of the daemon: it shuts down cleanly, and says that an address is gone
 * when the kernel's lifetime is surely over [SPEC R46].
 */
#include "cluster_private.h"

/* The engine misses its keeper after kernel_lease, kept within these limits, and up to two seconds
 * more. */
#define PATIENCE_MIN_NS (2 * NS_PER_S)
#define PATIENCE_MAX_NS (10 * NS_PER_S)

static bool is_lease_off(const struct cluster *cluster)
{
    return cluster->config.kernel_lease_s == CLUSTER_KERNEL_LEASE_OFF;
}

static void look_again(struct cluster *cluster, uint8_t node, uint64_t at_ns, uint64_t silence)
{
    cluster_push(cluster, (struct item){.at_ns = at_ns,
                                        .type = ITEM_ORPHAN,
                                        .node = node,
                                        .life = cluster->hosts[node].life,
                                        .sequence = silence});
}

void cluster_look_for_keeper(struct cluster *cluster, uint8_t node)
{
    uint64_t patience_ns = is_lease_off(cluster) ? 0 : cluster_kernel_lease_ns(cluster);
    patience_ns = patience_ns > PATIENCE_MIN_NS ? patience_ns : PATIENCE_MIN_NS;
    patience_ns = patience_ns < PATIENCE_MAX_NS ? patience_ns : PATIENCE_MAX_NS;
    uint64_t at_ns = cluster->now_ns + patience_ns + cluster_draw(cluster) % (2 * NS_PER_S);
    cluster->hosts[node].silent_since_ns = cluster->now_ns;
    look_again(cluster, node, at_ns, cluster->now_ns);
}

static bool may_have_address(const struct cluster *cluster, uint8_t node)
{
    bool any = false;
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        struct vip_view view;
        cluster_view_vip(cluster, node, vip, &view);
        any |= view.may_be_in_kernel || view.state == VIP_CLAIMING || view.state == VIP_HOLDING ||
               view.state == VIP_RELEASING;
    }
    return any;
}

/* Where nothing can be there, there is nothing to wait for. */
static uint64_t lifetime_ns(const struct cluster *cluster, uint8_t node)
{
    uint64_t lease_ns = is_lease_off(cluster) ? 0 : cluster_kernel_lease_ns(cluster);
    uint64_t coarse_ns = lease_ns > 4 * NS_PER_S ? lease_ns / 8 : 0;
    return may_have_address(cluster, node) ? lease_ns + KERNEL_LATE_NS + coarse_ns : 0;
}

static void begin(struct cluster *cluster, uint8_t node)
{
    /* The lifetimes have been running out since the keeper stalled. */
    const uint64_t silent_ns = cluster->now_ns - cluster->hosts[node].silent_since_ns;
    const uint64_t whole_ns = lifetime_ns(cluster, node);
    const uint64_t left_ns = whole_ns > silent_ns ? whole_ns - silent_ns : 0;
    uint64_t until_ns = cluster_local(cluster, node) + left_ns;
    cluster->hosts[node].orphaned = true;
    look_again(cluster, node, cluster_global(cluster, node, until_ns), 0);
    cluster_deliver(cluster, node, (struct event){.type = EVENT_STOP}, nullptr);
}

/* May the host have a VIP with the lifetime of a sole holder, or one without? */
static bool has_any(const struct cluster *cluster, uint8_t node, bool lingers)
{
    bool any = false;
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        struct vip_view view;
        cluster_view_vip(cluster, node, vip, &view);
        any |= (view.may_be_in_kernel || view.state == VIP_CLAIMING) &&
               (view.lingers && cluster_extends_lifetimes(cluster)) == lingers;
    }
    return any;
}

static bool has_endless_address(const struct cluster *cluster, uint8_t node)
{
    return is_lease_off(cluster) && may_have_address(cluster, node);
}

/* Do the node's addresses outlast the stall of its keeper so far? Then it keeps serving. */
static bool outlasts_stall(const struct cluster *cluster, uint8_t node)
{
    return has_endless_address(cluster, node) ||
           (has_any(cluster, node, true) && !has_any(cluster, node, false) &&
            cluster->now_ns < cluster->hosts[node].silent_since_ns + SOLE_NS);
}

static void end(struct cluster *cluster, uint8_t node)
{
    /* The node falls silent if its addresses may remain [SPEC R46, R48]. */
    if (has_any(cluster, node, true) || has_endless_address(cluster, node)) {
        cluster_observe(cluster);
        cluster->hosts[node].alive = false;
        cluster_tell(cluster, (struct cluster_news){.type = NEWS_SILENCED, .node = node});
        return;
    }
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        struct event gone = {.type = EVENT_ADDRESS,
                             .address = {.vip = vip, .change = ADDRESS_REMOVED}};
        cluster_deliver(cluster, node, gone, nullptr);
    }
}

void cluster_miss_keeper(struct cluster *cluster, const struct item *item)
{
    const struct host *host = &cluster->hosts[item->node];
    bool is_silent =
        !cluster_has_keeper(cluster, item->node) && item->sequence == host->silent_since_ns;
    if (cluster->now_ns < host->stalled_until_ns) {
        look_again(cluster, item->node, host->stalled_until_ns, item->sequence);
    } else if (host->orphaned && item->sequence == 0) {
        end(cluster, item->node);
    } else if (!host->orphaned && is_silent && !host->keeper_gone &&
               outlasts_stall(cluster, item->node)) {
        look_again(cluster, item->node, cluster->now_ns + NS_PER_S, item->sequence);
    } else if (!host->orphaned && is_silent) {
        begin(cluster, item->node);
    }
}

/* The kernel's lifetimes are what is left. */
static void leave_to_kernel(struct cluster *cluster, uint8_t node)
{
    cluster_observe(cluster);
    cluster_mix(cluster, node);
    cluster_stop_renewing(cluster, node);
}

void cluster_kill_keeper(struct cluster *cluster, uint8_t node)
{
    struct host *host = &cluster->hosts[node];
    if (!host->alive || host->keeper_gone) {
        return;
    }
    leave_to_kernel(cluster, node);
    host->keeper_gone = true;
    host->silent_since_ns = cluster->now_ns;
    look_again(cluster, node, cluster->now_ns, cluster->now_ns);
}

void cluster_kill_both(struct cluster *cluster, uint8_t node)
{
    if (cluster->hosts[node].alive) {
        leave_to_kernel(cluster, node);
        cluster->hosts[node].alive = false;
    }
}

void cluster_suspend(struct cluster *cluster, uint8_t node, uint64_t span_ns)
{
    struct host *host = &cluster->hosts[node];
    if (host->alive) {
        host->asleep_until_ns = cluster->now_ns + span_ns;
        cluster_stop_raw(cluster, node, host->asleep_until_ns);
        cluster_freeze(cluster, node, span_ns);
    }
}
