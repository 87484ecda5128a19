// SPDX-License-Identifier: MIT
/*
 * holder: reports the holder of a VIP as this node sees it, and knows since when there is none
 * [SPEC R35].
 */
#include "holder.h"

#include "election.h"
#include "members.h"
#include "outbox.h"

/* The reason for a change of the holder. */
static enum reason holder_reason(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->holder == NODE_NONE) {
        bool first_news = arbiter->holder_since.ns == core->started_at.ns;
        return first_news && arbiter->state != VIP_HOLDING ? REASON_HEARD : REASON_VACANT;
    }
    if (arbiter->holder == core->config.self) {
        return arbiter->reason;
    }
    switch (core->members[arbiter->holder].state) {
    case MEMBER_DEAD:
        return REASON_HOLDER_DEAD;
    case MEMBER_LEFT:
        return members_has_willed(core, arbiter->holder) ? REASON_HOLDER_ENDED : REASON_HOLDER_LEFT;
    case MEMBER_UNKNOWN:
    case MEMBER_ALIVE:
    case MEMBER_SUSPECT:
    case MEMBER_STATE_COUNT:
        break;
    }
    return REASON_HANDED_OVER;
}

/* Reports a change of the holder, and notes the start of a vacancy [SPEC R35]. */
void holder_observe(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    /* While a failover waits, the silent holder may well be serving [SPEC R76]. */
    if (!election_is_vacant(core, vip, 0) || arbiter->linkprobe.waits != REASON_NONE) {
        arbiter->vacant_since = MONO_NEVER;
    } else if (arbiter->vacant_since.ns == MONO_NEVER.ns) {
        arbiter->vacant_since = core->now;
    }
    uint8_t holder = election_holder(core, vip);
    arbiter->ever_held |= holder != NODE_NONE;
    bool is_claimed = holder == NODE_NONE && arbiter->vacant_since.ns == MONO_NEVER.ns;
    bool is_news = holder != NODE_NONE ||
                   mono_elapsed(core->now, arbiter->vacant_since) >= core->config.interval_ns;
    if (holder == arbiter->holder || is_claimed || !is_news) {
        return; /* during a takeover there is nothing to report yet */
    }
    enum reason reason = holder_reason(core, vip);
    struct change change = {.type = CHANGE_HOLDER,
                            .vip = vip,
                            .node = NODE_NONE,
                            .from = arbiter->holder,
                            .to = holder,
                            .reason = reason};
    if (reason_has_mac(reason)) {
        __builtin_memcpy(change.mac, arbiter->answered_mac, sizeof change.mac);
    }
    outbox_change(core, &change);
    if (arbiter->state == VIP_STANDBY && holder != NODE_NONE) {
        arbiter->reason = reason;
    }
    arbiter->holder = holder;
    arbiter->holder_since = holder == NODE_NONE ? arbiter->vacant_since : core->now;
}
