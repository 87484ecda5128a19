// SPDX-License-Identifier: MIT
/*
 * stop: the clean shutdown of a node. It releases all VIPs, and notifies the peers once the kernel
 * has confirmed the removals [SPEC R43].
 */
#include "base/outbox.h"
#include "base/timing.h"
#include "election/election.h"
#include "election/group.h"
#include "holding/own.h"
#include "holding/start.h"
#include "holding/vip.h"
#include "membership/members.h"

#define LEAVING_ROUNDS_MIN 3U

void stop_begin(struct core *core)
{
    if (core->phase >= PHASE_STOPPING)
        return;
    core->phase = PHASE_STOPPING;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct arbiter *arbiter = &core->arbiters[vip];
        if (arbiter->in_kernel || arbiter->adding) {
            core->phases.stop_vips |= BIT(vip);
            vip_release(core, vip, group_best(core, vip, BIT(core->config.self)), REASON_STOPPING);
        }
    }
}

/* Has every VIP that the shutdown released been taken over, where a successor exists? */
static bool all_are_served(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        if ((core->phases.stop_vips & BIT(vip)) != 0 && election_holder(core, vip) == NODE_NONE &&
            group_best(core, vip, BIT(core->config.self)) != NODE_NONE)
            return false;
    return true;
}

void stop_step(struct core *core, bool timer)
{
    if (core->phase == PHASE_STOPPING) {
        if (own_held_vips(core) != 0)
            return;
        core->phase = PHASE_LEAVING;
        core->phases.rounds = 0;
        core->phases.next = core->now;
    } else if (!timer || !mono_reached(core->now, core->phases.next)) {
        return;
    }
    bool enough = core->phases.rounds >= LEAVING_ROUNDS_MIN && all_are_served(core);
    if (enough || core->phases.rounds == SUSPICION_ROUNDS) {
        core->phase = PHASE_STOPPED;
        (void)outbox_action(core, ACTION_STOPPED);
        return;
    }
    core->phases.rounds++;
    core->phases.next = mono_add(core->now, timing_claim_spacing(core->config.interval_ns));
    EACH_BIT (node, members_peers(core))
        (void)outbox_to(core, node);
}

void stop_retire(struct core *core, uint64_t vips)
{
    core->retired = vips;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct arbiter *arbiter = &core->arbiters[vip];
        if ((vips & BIT(vip)) != 0 && (arbiter->in_kernel || arbiter->adding) &&
            arbiter->state != VIP_RELEASING)
            vip_release(core, vip, group_best(core, vip, BIT(core->config.self)), REASON_RETIRED);
    }
}
