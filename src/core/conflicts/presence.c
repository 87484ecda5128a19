// SPDX-License-Identifier: MIT
/*
 * presence: finds the nodes that still run although their heartbeats do not arrive, so that an open
 * cluster does not forget them. The results decide nothing about a VIP [SPEC J22, J23].
 */
#include "conflicts/presence.h"

#include "base/outbox.h"
#include "conflicts/linkprobe.h"
#include "detection/probes.h"
#include "membership/macs.h"
#include "membership/members.h"

/* Is this the first VIP on its link that can be probed? */
static bool stands_for_link(const struct core *core, uint8_t vip)
{
    for (uint8_t other = 0; other < vip; other++)
        if (core->reaches[other].link == core->reaches[vip].link &&
            linkprobe_is_possible(core, other))
            return false;
    return linkprobe_is_possible(core, vip);
}

void presence_test_links(struct core *core, bool probes_neighbours)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (!stands_for_link(core, vip))
            continue;
        if (probes_neighbours)
            linkprobe_ask_neighbours(core, vip, core->now);
        struct action *action = outbox_action(core, ACTION_LINK_TEST);
        action->test.vip = vip;
        action->test.probes_peers = true;
        probes_await(core, vip, PURPOSE_PRESENCE, PRESENCE_REPLY_NS);
    }
}

bool presence_is_pending(const struct core *core)
{
    return core->probes.pending[PURPOSE_PRESENCE] != 0;
}

void presence_note_frame(struct core *core, uint8_t node)
{
    if (node != NODE_NONE && !members_is_live(core, node))
        core->links[node].shown = core->now;
}

void presence_on_link_probe(struct core *core, const struct event *event)
{
    if (event->probe.result == LINK_NEIGHBOURS_PROBED)
        core->neighbours_probed = core->now;
    else if (event->probe.result != LINK_RECEIVED)
        presence_note_frame(core, macs_owner(core, macs_to_number(event->probe.mac)));
}

bool presence_is_cut_off(const struct core *core, struct mono since)
{
    bool has_lost_link = core->mute;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        has_lost_link |= core->arbiters[vip].link_down;
    return mono_before(core->received, since) &&
           (has_lost_link || mono_reached(core->neighbours_probed, since));
}
