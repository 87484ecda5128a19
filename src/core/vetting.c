// SPDX-License-Identifier: MIT
/*
 * vetting: a reload can give a held VIP new addresses, which no claim has probed. They are probed
 * afterwards, and announced late. If the router has one, the holder gives the VIP up,
 * because defending that address would cut the network off [SPEC R88].
 */
#include "vetting.h"

#include "members.h"
#include "vip.h"

/* For much longer than a claim probes: after a reload the keeper first reopens its sockets, which
 * takes hundreds of milliseconds on a busy host. */
#define PROBES           6U
#define FIRST_SPACING_NS (50 * NS_PER_MS) /* each further one is twice as long */
#define WINDOW_NS        (2 * NS_PER_S)

/* The announcements wait this long for the first replies. */
#define QUIET_NS (500 * NS_PER_MS)

struct mono vetting_start(struct core *core, uint8_t vip)
{
    struct vetting *vetting = &core->conflicts[vip].vetting;
    if (core->conflicts[vip].own == MAC_NONE ||
        (core->config.vips[vip].candidates & BIT(core->config.self)) == 0) {
        return core->now;
    }
    vetting->probes_left = PROBES;
    vetting->next = core->now;
    vetting->until = mono_add(core->now, WINDOW_NS);
    return mono_add(core->now, QUIET_NS);
}

void vetting_hear_router(struct core *core, uint8_t vip)
{
    struct vetting *vetting = &core->conflicts[vip].vetting;
    if (!mono_before(core->now, vetting->until)) {
        return;
    }
    vetting->has_failed = true;
    if (core->arbiters[vip].state == VIP_HOLDING) {
        vip_take_away(core, vip);
        vip_fault(core, vip, REASON_ADDRESS_USED, 0);
    }
}

/* Clients of the last holder must not wait for probes; the vetting goes on after the claim. */
static bool follows_holder(const struct core *core, uint8_t vip)
{
    uint8_t holder = core->arbiters[vip].holder;
    if (holder == NODE_NONE || holder == core->config.self) {
        return false;
    }
    const struct record_vip *entry = members_entry(core, holder, vip);
    return entry == NULL || entry->state != VIP_FAULT;
}

bool vetting_has_doubts(const struct core *core, uint8_t vip)
{
    const struct vetting *vetting = &core->conflicts[vip].vetting;
    return vetting->has_failed ||
           (mono_before(core->now, vetting->until) && !follows_holder(core, vip));
}

void vetting_step(struct core *core, uint8_t vip)
{
    struct vetting *vetting = &core->conflicts[vip].vetting;
    enum vip_state state = core->arbiters[vip].state;
    vetting->has_failed &= state != VIP_HOLDING;
    if (!mono_reached(core->now, vetting_deadline(core, vip))) {
        return;
    }
    vetting->next = mono_add(core->now, FIRST_SPACING_NS << (PROBES - vetting->probes_left));
    vetting->probes_left--;
    if (state == VIP_STANDBY || state == VIP_HOLDING) {
        vip_order(core, vip, ACTION_PROBE);
    }
}

struct mono vetting_deadline(const struct core *core, uint8_t vip)
{
    const struct vetting *vetting = &core->conflicts[vip].vetting;
    return vetting->probes_left > 0 ? vetting->next : MONO_NEVER;
}
