// SPDX-License-Identifier: MIT
/*
 * trim: makes this node's record fit into a datagram, by omitting what peers need least [SPEC F6].
 */
#include "trim.h"

#include "health/swarm.h"
#include "health/tenancy.h"

/* Does the draft fit once it has its sequence number and the anchor of its chain? */
static bool fits(const struct core *core)
{
    struct record record = core->draft;
    record.seq = UINT64_MAX;
    record.anchor[0] = record.is_full ? 0 : 1;
    return core->config.record_fits(&record);
}

/* Peers take an entry without a service for the owner's, so a competing one must not look ready
 * [SPEC R131]. */
static void omit_services(struct core *core, bool only_waiting)
{
    for (uint8_t left = core->draft.vip_count; left > 0 && !fits(core); left--) {
        const uint8_t vip = left - 1;
        struct record_vip *entry = &core->draft.vips[vip];
        if (only_waiting && entry->waiting_since == 0)
            continue;
        if (tenancy_competes(entry, tenancy_owner(core, vip, 0)))
            entry->ready = VIP_READY_NO;
        entry->service = ID_NONE;
        entry->waiting_since = 0;
        entry->shortfall = 0;
    }
}

/* Link reports take turns. Room is left for the longest, so that these fields do not come and go
 * with them. */
static void omit_for_any_link(struct core *core)
{
    struct record *draft = &core->draft;
    const struct record_link link = draft->link;
    draft->link = (struct record_link){.vip = UINT32_MAX,
                                       .own_mac = MAC_MAX,
                                       .foreign_mac = MAC_MAX,
                                       .unreached_holder = UINT32_MAX,
                                       .other_mac = MAC_MAX};
    for (uint8_t left = draft->vip_count; left > 0 && !fits(core); left--)
        draft->vips[left - 1].is_global = 0;
    for (uint8_t left = draft->vip_count; left > 0 && !fits(core); left--)
        draft->vips[left - 1].delay = (struct record_delay){};
    draft->has_pause = fits(core);
    for (uint8_t left = draft->vip_count; left > 0 && !fits(core); left--)
        draft->vips[left - 1].assigned = ASSIGNED_UNKNOWN;
    omit_services(core, true);
    draft->has_takes = fits(core);
    omit_services(core, false);
    draft->link = link;
}

static void omit_the_rest(struct core *core)
{
    struct record *draft = &core->draft;
    draft->inventory = fits(core) ? draft->inventory : 0;
    draft->failed_check = fits(core) ? draft->failed_check : ID_NONE;
    draft->epoch = fits(core) ? draft->epoch : 0;
    draft->is_full = !fits(core);
    draft->states = draft->is_full ? 0 : draft->states;
    if (!fits(core))
        draft->link = (struct record_link){.vip = ID_NONE};
    for (uint8_t left = draft->vip_count; left > 0 && !fits(core); left--)
        draft->vips[left - 1].preserved = 0;
}

void trim_draft(struct core *core)
{
    struct record *draft = &core->draft;
    uint16_t exceptions = draft->swarm.exception_count;
    if (draft->vip_count <= ALWAYS_FITS_MAX && exceptions <= ALWAYS_FITS_MAX)
        return;
    /* Exceptions take turns too, in the room that is left. There is always room for one. */
    swarm_compose(core, draft, 1);
    omit_for_any_link(core);
    draft->link.checks = fits(core) ? draft->link.checks : 0;
    if (!draft->has_takes)
        omit_the_rest(core);
    for (; exceptions > 0; exceptions--) {
        swarm_compose(core, draft, exceptions);
        if (fits(core))
            return;
    }
}
