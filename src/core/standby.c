// SPDX-License-Identifier: MIT
/*
 * standby: which nodes would serve a VIP if its holder failed now. Status reports this; the
 * election does not depend on it.
 */
#include "core/view.h"
#include "election.h"
#include "electorate.h"
#include "group.h"
#include "lease.h"
#include "members.h"

static uint64_t live_nodes(const struct core *core)
{
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        ret |= members_is_live(core, node) ? BIT(node) : 0;
    }
    return ret;
}

/* Returns whether a role check applies to the VIP or to its group. */
static bool follows_role(const struct core *core, uint8_t vip)
{
    const struct fitness_trend checks = group_fitness(core, vip).checks;
    uint64_t known = checks.passing | checks.falling | checks.failing | checks.rising;
    return ((known | fitness_checks(core, vip)) & core->config.roles) != 0;
}

struct standby_view core_view_standbys(const struct core *core, uint8_t vip)
{
    ASSERT(vip < core->config.vip_count);
    uint8_t holder = election_holder(core, vip);
    uint64_t others = live_nodes(core) & ~(holder == NODE_NONE ? 0 : BIT(holder));
    struct standby_view ret = {0};
    if (lease_is_needed(core, vip) && !electorate_is_majority(core, others)) {
        return ret;
    }
    for (uint64_t left = others & core->config.vips[vip].candidates; left != 0; left &= left - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(left);
        const struct record_vip *entry = members_entry(core, node, vip);
        if (entry == NULL) {
            continue;
        }
        bool is_fit = election_tier(core, vip, node) == TIER_HEALTHY;
        if (is_fit && group_best(core, vip, ~BIT(node)) == node) {
            ret.ready |= BIT(node);
        } else if (!is_fit || entry->state == VIP_FAULT || follows_role(core, vip)) {
            ret.excused |= BIT(node);
        }
    }
    return ret;
}
