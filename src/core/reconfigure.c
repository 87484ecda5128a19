// SPDX-License-Identifier: MIT
/*
 * reconfigure: applies a new configuration to a running node. Unchanged nodes, VIPs and checks keep
 * their state, new ones start afresh, and removed VIPs must have been released [SPEC R47].
 */
#include "conflicts/conflict.h"
#include "conflicts/leftover.h"
#include "conflicts/linkprobe.h"
#include "conflicts/verify.h"
#include "detection/probes.h"
#include "detection/reach.h"
#include "detection/suspicion.h"
#include "election/delay.h"
#include "election/dissent.h"
#include "election/primaries.h"
#include "election/recovery.h"
#include "election/take.h"
#include "health/health.h"
#include "health/swarm.h"
#include "health/tenancy.h"
#include "holding/own.h"
#include "holding/start.h"
#include "holding/vip.h"
#include "membership/macs.h"
#include "membership/members.h"
#include "quorum/quorum.h"

/* VIPs that stay keep their published entries, so that changes are detected. */
static void change_record(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
        if ((reload->vips & BIT(vip)) != 0)
            core->record.vips[vip] = (struct record_vip){.vip = ID_NONE};
    core->record.node = core->config.nodes[core->config.self].id;
    core->record.vip_count = core->config.vip_count;
    core->record.config = core->config.config;
    core->record.interval_ms = (uint32_t)(core->config.interval_ns / NS_PER_MS);
    core->draft = core->record;
    core->beat.far = 0;                     /* slots may have changed */
    core->beat.signed_at = (struct mono){}; /* a changed record needs a new seq [SPEC R11] */
}

/* Announces new addresses once they are probed [SPEC R88]. Also announces after a node has been
 * removed: neighbours may have cached that node's MAC, and nothing else would correct it [SPEC
 * R67]. */
static void announce_changed(struct core *core, const struct core_config *former, bool is_gone)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        bool is_changed = core->config.vips[vip].addresses != former->vips[vip].addresses;
        struct mono vetted = is_changed ? conflict_vet_start(core, vip) : core->now;
        if (is_gone || is_changed)
            vip_announce_at(core, vip, vetted);
    }
}

/* Does the reload add a VIP or a node? Either may reveal a holder that was unknown so far. */
static bool adds_vip_or_node(const struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if ((reload->vips & BIT(vip)) != 0 && core->config.vips[vip].id != ID_NONE)
            return true;
    return (reload->nodes & core->nodes) != 0;
}

static uint32_t node_at(const struct core_config *config, uint8_t slot)
{
    return slot < config->node_count ? config->nodes[slot].id : ID_NONE;
}

static uint32_t vip_at(const struct core_config *config, uint8_t slot)
{
    return slot < config->vip_count ? config->vips[slot].id : ID_NONE;
}

static void check_reload(const struct core *core, const struct core_config *config,
                         const struct core_reload *reload)
{
    const struct core_config *former = &core->config;
    ASSERT(config->node_count > 0 && config->node_count <= NODES_MAX);
    ASSERT(config->vip_count <= VIPS_MAX && config->check_count <= CHECKS_MAX);
    ASSERT(config->self == former->self && (reload->nodes & BIT(config->self)) == 0);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        /* this node may be renamed while it holds no VIP */
        bool is_replaced =
            node == config->self ? own_held_vips(core) == 0 : (reload->nodes & BIT(node)) != 0;
        ASSERT(is_replaced || node_at(config, node) == node_at(former, node));
    }
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        bool stays = (reload->vips & BIT(vip)) == 0;
        ASSERT(stays ? vip_at(config, vip) == vip_at(former, vip) : !own_may_hold(core, vip));
    }
}

void core_reconfigure(struct core *core, const struct core_config *config,
                      const struct core_reload *reload)
{
    const struct core_config former = core->config;
    bool is_gone = (core->nodes & reload->nodes) != 0;

    check_reload(core, config, reload);
    electorate_reload(core, config, reload);
    core->config = *config;
    core->config.incarnation = former.incarnation;
    core->config.seed = former.seed;
    core->drained_vips &= ~reload->vips;
    members_reload(core, reload);
    macs_reload(core, reload);
    suspicion_reload(core, reload);
    reach_reload(core, reload);
    probes_reload(core, reload);
    tenancy_reload(core, reload);
    dissent_reload(core, reload);
    take_reload(core, reload);
    delay_reload(core, reload);
    primaries_reload(core, reload);
    voter_configure(core);
    lease_reload(core, reload);
    vip_reload(core, reload);
    linkprobe_reload(core, reload);
    leftover_reload(core, reload);
    conflict_reload(core, reload);
    verify_reload(core, &former, reload);
    change_record(core, reload);
    health_reload(core, reload, own_held_vips(core) != 0);
    recovery_reload(core, reload);
    swarm_reload(core, reload);
    announce_changed(core, &former, is_gone);
    if (adds_vip_or_node(core, reload))
        start_probe_new_nodes(core, reload);
    core->dirty = true;
    own_compose(core);
    core->beat.next = core->beat.early = core->now;
    core->due = core->now;
}

bool core_is_free_of(const struct core *core, uint64_t vips)
{
    return (own_held_vips(core) & vips) == 0;
}
