// SPDX-License-Identifier: MIT
/* gossip: replies to probes, and relays the records of other nodes [SPEC R12, R13]. */
#include "membership/gossip.h"

#include "base/outbox.h"
#include "base/timing.h"
#include "membership/members.h"

static void relay(struct core *core, uint8_t peer, uint8_t node)
{
    const struct member *member = &core->members[node];
    struct message_out *out = outbox_to(core, peer);
    for (uint8_t i = 0; i < out->relay_count; i++)
        if (out->relays[i].node == node)
            return;
    out->relays[out->relay_count].node = node;
    out->relays[out->relay_count].age_ns = mono_elapsed(core->now, member->heard);
    out->relay_count++;
}

/* Relays a live node's newest record, with its age, to `peer` [SPEC R13]. */
void gossip_relay(struct core *core, uint8_t peer, uint8_t node)
{
    if (node != peer && node != core->config.self && members_is_live(core, node))
        relay(core, peer, node);
}

/* Sends a node its own confirmed record, so that a duplicate node notices the original
 * [SPEC R24]. */
void gossip_send_own_record(struct core *core, uint8_t node)
{
    ASSERT(members_is_live(core, node));
    relay(core, node, node);
}

static bool has_chosen_me_as_relay(const struct core *core, const struct record *record,
                                   uint32_t node)
{
    uint32_t self = core->config.nodes[core->config.self].id;
    for (uint8_t i = 0; i < record->unheard_count; i++) {
        const struct record_unheard *unheard = &record->unheard[i];
        if (unheard->node == node && (unheard->relays[0] == self || unheard->relays[1] == self))
            return true;
    }
    return false;
}

/* Forwards a newer record of `node`, received from `from`, to the peers that requested it or chose
 * this node as their relay [SPEC R13]. */
void gossip_pass_on(struct core *core, uint8_t node, uint8_t from)
{
    struct member *member = &core->members[node];
    if (mono_reached(core->now, member->waiting_until))
        member->waiting_peers = 0;
    EACH_BIT (peer, members_live_peers(core) & ~BIT(node) & ~BIT(from))
        if ((member->waiting_peers & BIT(peer)) != 0 ||
            has_chosen_me_as_relay(core, &core->members[peer].record, core->config.nodes[node].id))
            gossip_relay(core, peer, node);
    member->waiting_peers = 0;
}

/* Sends `peer` the records for which it has just chosen this node as a relay. */
void gossip_start_relaying(struct core *core, uint8_t peer, const struct record *before)
{
    const struct record *record = &core->members[peer].record;
    for (uint8_t i = 0; i < record->unheard_count; i++) {
        uint32_t id = record->unheard[i].node;
        uint8_t node = core_node_index(core, id);
        if (node == NODE_NONE || node == peer || !has_chosen_me_as_relay(core, record, id) ||
            has_chosen_me_as_relay(core, before, id))
            continue;
        gossip_relay(core, peer, node);
    }
}

/* Should the node's shutdown still be relayed? A partitioned peer may have missed it, but relaying
 * it for longer would only delay nodes that join. */
static bool should_relay_shutdown(const struct core *core, const struct member *member)
{
    return member->state == MEMBER_LEFT &&
           mono_elapsed(core->now, member->heard) <= 2 * timing_detection(members_interval(member));
}

/* Replies to a probe with the newest record of each node that the probe asks about. If a record is
 * stale, also requests a new one from its node, to be forwarded on arrival [SPEC R12]. */
void gossip_reply(struct core *core, uint8_t peer, const struct message_probe *probe)
{
    outbox_to(core, peer)->reply = probe->id;
    for (uint8_t i = 0; i < probe->about_count; i++) {
        uint8_t node = core_node_index(core, probe->about[i]);
        if (node == core->config.self)
            outbox_to(core, peer)->sends_full_record =
                true; /* the peer lacks the full record [SPEC R16] */
        if (node == NODE_NONE || node == peer || node == core->config.self)
            continue;
        struct member *member = &core->members[node];
        if (should_relay_shutdown(core, member)) {
            relay(core, peer, node);
            continue;
        }
        if (!members_is_live(core, node))
            continue;
        uint64_t spacing_ns = timing_spacing(members_interval(member));
        gossip_relay(core, peer, node);
        member->waiting_peers |= BIT(peer);
        member->waiting_until = mono_add(core->now, timing_detection(core->config.interval_ns));
        if (mono_elapsed(core->now, member->heard) > spacing_ns &&
            mono_elapsed(core->now, member->queried) > spacing_ns / 2) {
            member->queried = core->now;
            outbox_probe(core, node, NODE_NONE);
        }
    }
}
