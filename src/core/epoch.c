// SPDX-License-Identifier: MIT
/*
 * epoch: a logical clock that each new holder of a routed VIP advances [SPEC E1]. A dead holder's
 * route stays at the router until its BGP session times out, so the new route has to be better.
 */
#include "epoch.h"

void epoch_heard(struct core *core, uint8_t node)
{
    uint32_t told = core->members[node].record.epoch;
    if (told > core->epoch) {
        core->epoch = told;
    }
}

void epoch_begin(struct core *core, uint8_t vip)
{
    bool routed = core->config.vips[vip].routed;
    if (routed && core->epoch < UINT32_MAX) {
        core->epoch++;
    }
    core->arbiters[vip].epoch = routed ? core->epoch : 0;
}

uint32_t core_epoch(const struct core *core)
{
    return core->epoch;
}
