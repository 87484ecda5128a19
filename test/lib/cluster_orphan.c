// SPDX-License-Identifier: MIT
/*
 * Engine and keeper, one without the other, or both without a word. An engine that has lost its
 * keeper does as orphan.c of the daemon: it shuts down cleanly, and says that an address is gone
 * when the kernel's lifetime is surely over [SPEC R46].
 */
#include "cluster_private.h"

/* A keeper gives a sign of life each second; the engine misses it after two to four. */
#define PATIENCE_NS (2 * NS_PER_S)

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
    uint64_t at_ns = cluster->now_ns + PATIENCE_NS + cluster_draw(cluster) % PATIENCE_NS;
    cluster->hosts[node].silent_since_ns = cluster->now_ns;
    look_again(cluster, node, at_ns, cluster->now_ns);
}

/* Where nothing can be there, there is nothing to wait for. */
static uint64_t lifetime_ns(const struct cluster *cluster, uint8_t node)
{
    bool any = false;
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        struct vip_view view;
        cluster_view_vip(cluster, node, vip, &view);
        any |= view.may_be_there || view.state == VIP_CLAIMING || view.state == VIP_HOLDING ||
               view.state == VIP_RELEASING;
    }
    return any ? CLUSTER_KERNEL_LEASE_NS + KERNEL_LATE_NS : 0;
}

static void begin(struct cluster *cluster, uint8_t node)
{
    uint64_t until_ns = cluster_local(cluster, node) + lifetime_ns(cluster, node);
    cluster->hosts[node].orphaned = true;
    look_again(cluster, node, cluster_global(cluster, node, until_ns), 0);
    cluster_deliver(cluster, node, (struct event){.type = EVENT_STOP}, NULL);
}

/* May the host have a VIP with the lifetime of a sole holder, or one without? */
static bool has_any(const struct cluster *cluster, uint8_t node, bool lingers)
{
    bool any = false;
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        struct vip_view view;
        cluster_view_vip(cluster, node, vip, &view);
        any |= (view.may_be_there || view.state == VIP_CLAIMING) && view.lingers == lingers;
    }
    return any;
}

static void end(struct cluster *cluster, uint8_t node)
{
    if (has_any(cluster, node, true)) { /* a sole holder falls silent [SPEC R48] */
        cluster_observe(cluster);
        cluster->hosts[node].alive = false;
        cluster_tell(cluster, (struct cluster_news){.type = NEWS_SILENCED, .node = node});
        return;
    }
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        struct event gone = {.type = EVENT_ADDRESS,
                             .address = {.vip = vip, .change = ADDRESS_REMOVED}};
        cluster_deliver(cluster, node, gone, NULL);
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
               has_any(cluster, item->node, true) && !has_any(cluster, item->node, false) &&
               cluster->now_ns < host->silent_since_ns + SOLE_NS) {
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
