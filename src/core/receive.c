// SPDX-License-Identifier: MIT
/* receive: handles one datagram, and tells the other parts what it says. */
#include "receive.h"

#include "base/timing.h"
#include "conflicts/conflict.h"
#include "conflicts/verify.h"
#include "detection/suspicion.h"
#include "election/take.h"
#include "holding/split_brain.h"
#include "holding/vip.h"
#include "membership/gossip.h"
#include "membership/incarnation.h"
#include "membership/members.h"
#include "membership/records.h"
#include "quorum/quorum.h"

/* Are the records equal in all fields that the election and the arbiters read? */
static bool means_the_same(const struct record *a, const struct record *b)
{
    if (a->flags != b->flags || a->config != b->config || a->vip_count != b->vip_count ||
        a->failed_check != b->failed_check || a->unheard_count != b->unheard_count ||
        ((a->states ^ b->states) & RECORD_DEAF) != 0)
        return false;
    for (uint8_t i = 0; i < a->vip_count; i++) {
        const struct record_vip *x = &a->vips[i];
        const struct record_vip *y = &b->vips[i];
        if (x->vip != y->vip || x->addresses != y->addresses || x->mode != y->mode ||
            x->ready != y->ready || x->state != y->state || x->priority != y->priority ||
            x->unhealthy != y->unhealthy || x->drained != y->drained || x->take != y->take ||
            x->service != y->service || x->waiting_since != y->waiting_since ||
            x->lease_ms != y->lease_ms || x->released_to != y->released_to ||
            x->contact.flags != y->contact.flags || (x->preserved > 0) != (y->preserved > 0) ||
            x->shortfall != y->shortfall || entry_is_second(x) != entry_is_second(y))
            return false;
    }
    return true;
}

static void revive(struct core *core, uint8_t node, const struct message_in *message)
{
    if (records_revive(core, node, message))
        split_brain_reply(core, node);
}

/* Discards what the other parts know of the node's previous incarnation. */
static void forget(struct core *core, uint8_t node)
{
    suspicion_clear(core, node);
    split_brain_forget(core, node);
    verify_forget(core, node);
    conflict_forget(core, node);
    electorate_forget(core, node);
}

static void handle_leave(struct core *core, uint8_t node)
{
    suspicion_clear(core, node);
    members_end_incarnation(core, node);
    if (core->members[node].state != MEMBER_LEFT)
        verify_on_node_lost(core, node);
    members_set_state(core, node, MEMBER_LEFT,
                      members_has_crashed(core, node) ? REASON_ENDED : REASON_LEFT);
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        voter_on_release(core, vip, node);
}

/* A newer or renewed record that has just been stored. */
struct record_update {
    uint8_t node;
    uint32_t busy;               /* bitmask of VIPs that the node had before [SPEC R94] */
    const struct record *before; /* the previous record; nullptr for a renewal */
    struct mono sent;
};

/* Applies a newer record, and notifies the other modules. */
static void apply_record(struct core *core, const struct message_in *message,
                         const struct record_update *update)
{
    uint8_t peer = message->peer;
    uint8_t node = update->node;
    const struct member *member = &core->members[node];
    bool is_new = update->before != nullptr && !means_the_same(update->before, &member->record);
    records_note_arrival(core, node, message, update->sent);
    core->dirty |= is_new;
    core->actions->has_news |= is_new;
    if ((member->record.flags & RECORD_LEAVING) != 0) {
        gossip_pass_on(core, node, peer);
        handle_leave(core, node);
        return;
    }
    suspicion_on_record(core, node);
    revive(core, node, message);
    if (member->state != MEMBER_SUSPECT && member->state != MEMBER_DEAD)
        members_set_state(core, node, MEMBER_ALIVE, REASON_HEARD);
    records_prefer_relay(core, node, peer);
    gossip_pass_on(core, node, peer);
    if (update->before != nullptr)
        gossip_start_relaying(core, node, update->before);
    split_brain_reply(core, node);
    split_brain_introduce(core, node, peer == node, is_new);
    vip_update_epoch(core, node);
    take_on_record(core, node);
    conflict_on_record(core, node);
    voter_on_record(core, node, update->busy);
    electorate_on_record(core, node);
}

static void handle_record(struct core *core, const struct message_in *message,
                          const struct message_record *carried)
{
    const uint8_t node = records_find_newer(core, &carried->record, message->peer);
    if (node == NODE_NONE)
        return;
    const struct record before = core->members[node].record;
    const struct record_update update = {.node = node,
                                         .busy = members_busy_vips(core, node),
                                         .before = &before,
                                         .sent = mono_sub(core->now, carried->age_ns)};
    split_brain_handle_gap(core, node, carried->record.seq - core->members[node].seq - 1);
    records_store(core, node, &carried->record);
    apply_record(core, message, &update);
}

static void handle_renewal(struct core *core, const struct message_in *message)
{
    const uint8_t node = message->peer;
    const struct record_update update = {
        .node = node, .busy = members_busy_vips(core, node), .sent = core->now};
    const enum renewal_result result = records_renew(core, message);
    if (result == RENEWAL_STORED)
        apply_record(core, message, &update);
    else if (result == RENEWAL_REQUESTED && !core->members[node].hears_me)
        suspicion_probe_relays(core, node); /* a direct probe would not arrive */
}

/* Handles the reply, the votes and the probe in a datagram from a confirmed peer. */
static void handle_exchange(struct core *core, const struct message_in *message)
{
    records_note_reply(core, message);
    if (message->grant.vote_count > 0)
        candidate_handle_grant(core, message);
    if (message->probe.id != 0) {
        gossip_reply(core, message->peer, &message->probe);
        voter_reply(core, message->peer);
    }
}

/* Handles the responses to challenges first, because they decide which records count. */
void receive_message(struct core *core, const struct message_in *message)
{
    uint8_t peer = message->peer;
    const struct member *member = &core->members[peer];
    ASSERT(members_is_peer(core, peer));

    if (message->ended) {
        incarnation_handle_ended(core, message);
        return;
    }
    for (uint8_t i = 0; i < message->response_count; i++) {
        const uint8_t node = incarnation_handle_response(core, &message->responses[i], peer);
        if (node != NODE_NONE)
            forget(core, node);
    }
    bool confirmed = member->incarnation == message->incarnation;
    if (confirmed)
        records_note_direct(core, peer);
    if (confirmed && message->renewed != 0)
        handle_renewal(core, message);
    if (!confirmed && message->record_count == 0)
        records_challenge(core, peer, peer); /* the peer may send no full record for minutes */
    for (uint8_t i = 0; i < message->record_count; i++)
        if (confirmed || message->records[i].record.node == core->config.nodes[peer].id)
            handle_record(core, message, &message->records[i]);
    for (uint8_t i = 0; i < message->challenge_count; i++)
        incarnation_handle_challenge(core, &message->challenges[i], message);
    if (!confirmed)
        return;
    revive(core, peer, message);
    handle_exchange(core, message);
}

/* Returns true if the votes only extend leases that this node holds, like the voter's previous
 * ones. That is never so for a holder that has lost the election, because it may be waiting for
 * these votes before it releases the VIP [SPEC R105]. */
static bool only_extends(const struct core *core, const struct message_in *message)
{
    const struct grant *grant = &message->grant;
    for (uint8_t i = 0; i < grant->vote_count; i++) {
        uint8_t vip = vip_by_id(core, grant->votes[i].vip);
        if (vip == core->config.vip_count || core->arbiters[vip].state != VIP_HOLDING ||
            core->arbiters[vip].elected != core->config.self ||
            grant->votes[i].answer != VOTE_GRANTED ||
            grant->voters != core->voting.votes_in[message->peer])
            return false;
    }
    return true;
}

/* Is this a datagram of an idle cluster? It may repeat the last renewal (`renewed` is then 0). */
static bool is_routine(const struct core *core, const struct message_in *message)
{
    const struct member *member = &core->members[message->peer];
    return !message->ended && member->incarnation == message->incarnation &&
           message->record_count == 0 && message->challenge_count == 0 &&
           message->response_count == 0 && message->probe.about_count == 0 &&
           message->renewed != RENEWED_UNKNOWN && member->record.seq == member->seq &&
           (message->renewed == 0 || message->renewed > member->seq) && only_extends(core, message);
}

/* Might any peer need this node to relay the records of `node`? [SPEC R13] */
static bool may_need_relay(const struct core *core, uint8_t node)
{
    if (core->members[node].waiting_peers != 0 || split_brain_contenders(core, node) != 0)
        return true;
    for (uint8_t peer = 0; peer < core->config.node_count; peer++)
        if (members_is_live(core, peer) && core->members[peer].record.unheard_count > 0)
            return true;
    return false;
}

#define EVALUATE_EVERY 8U /* idle heartbeat intervals */

/* Returns how long a renewed record may go without being evaluated in full. A report of a foreign
 * host is judged again as time passes. */
static uint64_t evaluate_within_ns(const struct core *core, const struct member *member)
{
    uint64_t slow_ns = timing_idle_interval(core->config.interval_ns, core->size);
    return member->record.link.foreign_mac != MAC_NONE ? slow_ns : EVALUATE_EVERY * slow_ns;
}

/* Is nothing under way that a record of the node could affect? */
static bool is_calm(const struct core *core, uint8_t node)
{
    const struct member *member = &core->members[node];
    return member->state == MEMBER_ALIVE && core->suspicions[node].kind == SUSPICION_NONE &&
           member->via == NODE_NONE && !members_is_missing(core, node, core->judged) &&
           core->draft.unheard_count == 0 && !core->mute && !core->voters.changing &&
           mono_elapsed(core->now, member->evaluated) < evaluate_within_ns(core, member) &&
           !may_need_relay(core, node) && !split_brain_exists(core);
}

bool receive_bare_renewal(struct core *core, const struct message_in *message)
{
    if (!is_routine(core, message) || !is_calm(core, message->peer))
        return false;
    records_renew_bare(core, message);
    handle_exchange(core, message);
    core->dirty = false; /* a longer lease needs no decision */
    return true;
}
