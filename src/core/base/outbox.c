// SPDX-License-Identifier: MIT
/* outbox: collects the output of a step: actions in order, and one message per peer. */
#include "base/outbox.h"

struct action *outbox_action(struct core *core, enum action_type type)
{
    ASSERT(core->actions != nullptr && core->actions->count < ACTIONS_MAX);
    struct action *action = &core->actions->items[core->actions->count++];
    *action = (struct action){.type = type};
    return action;
}

void outbox_change(struct core *core, const struct change *change)
{
    outbox_action(core, ACTION_CHANGE)->change = *change;
}

uint32_t outbox_next_ms(const struct core *core, uint8_t peer)
{
    return (core->beat.far & BIT(peer)) != 0 ? FAR_PEERS_EVERY * core->record.interval_ms : 0;
}

struct message_out *outbox_to(struct core *core, uint8_t peer)
{
    ASSERT((core->nodes & BIT(peer)) != 0 && peer != core->config.self);
    struct message_out *out = &core->actions->out[peer];
    if ((core->actions->send & BIT(peer)) == 0) {
        core->actions->send |= BIT(peer);
        out->relay_count = 0;
        out->challenge_count = 0;
        out->response_count = 0;
        out->reply = 0;
        enum member_state state = core->members[peer].state;
        out->sends_full_record = state != MEMBER_ALIVE && state != MEMBER_SUSPECT;
        out->next_ms = outbox_next_ms(core, peer);
        out->probe.id = 0;
        out->probe.about_count = 0;
        out->grant.vote_count = 0;
    }
    return out;
}

/* Probes `peer`, and requests its newest record of the node `about`, unless that is NODE_NONE. A
 * peer that is asked about itself replies with its full record. */
void outbox_probe(struct core *core, uint8_t peer, uint8_t about)
{
    struct message_probe *probe = &outbox_to(core, peer)->probe;
    probe->id = core->now.ns;
    if (about == NODE_NONE)
        return;
    uint32_t id = core->config.nodes[about].id;
    for (uint8_t i = 0; i < probe->about_count; i++)
        if (probe->about[i] == id)
            return;
    probe->about[probe->about_count++] = id;
}
