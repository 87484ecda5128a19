// SPDX-License-Identifier: MIT
/*
 * renewal: most heartbeats say what the one before said. For the core a record that is renewed is a
 * newer one that says the same [SPEC R16].
 */
#include "renewal.h"

#include "lease.h"
#include "members.h"
#include "split_brain.h"
#include "timing.h"

/* A node of an earlier release would see the old record again and again, and call this node dead.
 * So every one has to have said that it understands, also those that are not heard now; and all
 * have to have the same file, because others may know nodes that this one does not. */
bool core_renews(const struct core *core)
{
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        const struct record *record = &core->members[node].record;
        if (members_is_peer(core, node) && ((record->understands & RECORD_RENEWAL) == 0 ||
                                            record->config != core->config.config)) {
            return false;
        }
    }
    return true;
}

static bool is_alone(const struct message_in *message)
{
    return message->renewed != 0 && !message->ended && message->record_count == 0 &&
           message->ask_count == 0 && message->echo_count == 0 && message->answer == 0 &&
           message->question.id == 0 && message->grant.vote_count == 0;
}

/* Others may want to hear of this node through this one [SPEC R13]. */
static bool is_awaited(const struct core *core, uint8_t node)
{
    if (core->members[node].interest != 0 || split_brain_of(core, node) != 0) {
        return true;
    }
    for (uint8_t peer = 0; peer < core->config.node_count; peer++) {
        if (members_is_live(core, peer) && core->members[peer].record.unheard_count > 0) {
            return true;
        }
    }
    return false;
}

static bool holds_beside_others(const struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        if (core->arbiters[vip].state == VIP_HOLDING && core->arbiters[vip].rivals != 0) {
            return true;
        }
    }
    return false;
}

bool renewal_take_alone(struct core *core, const struct message_in *message)
{
    uint8_t node = message->peer;
    struct member *member = &core->members[node];
    if (!is_alone(message) || message->renewed == RENEWED_UNKNOWN ||
        message->renewed <= member->seq || member->record.seq != member->seq ||
        member->incarnation != message->incarnation || member->state != MEMBER_ALIVE ||
        member->suspicion.kind != SUSPICION_NONE || members_is_unheard(core, node, core->judged) ||
        lease_is_used(core) ||
        /* What its record says of links and VIPs is looked at once per slow beat. */
        mono_elapsed(core->now, member->weighed) >=
            timing_slow(core->config.interval_ns, core->size) ||
        is_awaited(core, node) || holds_beside_others(core)) {
        return false;
    }
    member->record.seq = member->seq = message->renewed;
    member->heard = member->direct = core->now;
    member->next_ns = message->next_ms * NS_PER_MS;
    member->via = NODE_NONE;
    return true;
}
