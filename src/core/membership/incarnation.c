// SPDX-License-Identifier: MIT
/*
 * incarnation: determines which incarnation (one run of the daemon) of a node is running. A
 * datagram from an unconfirmed incarnation only triggers a challenge. Only a signed response
 * to a fresh challenge confirms an incarnation [SPEC R20..R24].
 */
#include "membership/incarnation.h"

#include "base/outbox.h"
#include "base/random.h"
#include "base/timing.h"
#include "membership/gossip.h"
#include "membership/members.h"

bool core_expects_response(const struct core *core, const struct response *response)
{
    uint8_t node = core_node_index(core, response->node);
    return node != NODE_NONE && core->members[node].challenge != 0 &&
           core->members[node].challenge == response->challenge &&
           !core_incarnation_is_dead(core, node, response->incarnation);
}

/* Returns the next hop to a node: its relay if it is not heard directly, otherwise the node. */
static uint8_t next_hop(const struct core *core, uint8_t node)
{
    const struct member *member = &core->members[node];
    if (member->via != NODE_NONE && members_is_live(core, member->via) &&
        members_is_missing(core, node, core->judged))
        return member->via;
    return node;
}

/* Returns the upper half of the challenges that this node sends about its own name. It lets the
 * node tell its own late challenge from a duplicate node's [SPEC R24]. */
static uint64_t own_challenge_tag(const struct core *core)
{
    return core->config.incarnation * UINT64_C(0x9E3779B97F4A7C15) >> 32;
}

static uint64_t draw_challenge(struct core *core, uint8_t node)
{
    uint64_t challenge = 0;
    while (challenge == 0)
        challenge = random_draw(core);
    return node == core->config.self ? own_challenge_tag(core) << 32 | challenge >> 32 | 1
                                     : challenge;
}

/* Challenges `node` through `peer`, with a rate limit. The challenge stays the same until it is
 * answered, so that replayed old datagrams cannot invalidate the real response [SPEC R21]. */
void incarnation_challenge(struct core *core, uint8_t node, uint8_t peer)
{
    struct member *member = &core->members[node];
    uint64_t spacing_ns = timing_spacing(core->config.interval_ns);
    struct mono *last = &member->challenged[peer == node ? 0 : 1];
    if (is_recent(core->now, *last, spacing_ns / 2))
        return;
    struct message_out *out = outbox_to(core, peer);
    if (out->challenge_count == MESSAGE_CHALLENGES_MAX)
        return;
    if (member->challenge == 0)
        member->challenge = draw_challenge(core, node);
    *last = core->now;
    out->challenges[out->challenge_count++] =
        (struct challenge){.target = core->config.nodes[node].id,
                           .challenger = core->config.nodes[core->config.self].id,
                           .challenge = member->challenge};
}

/* Answers a challenge along the path that it took, to prove that this daemon runs [SPEC R22]. */
static void send_response(struct core *core, const struct challenge *challenge, uint8_t peer,
                          bool confirmed)
{
    struct member *member = &core->members[peer];
    uint64_t spacing_ns = timing_spacing(core->config.interval_ns);
    if (!confirmed && is_recent(core->now, member->responded, spacing_ns / 2))
        return;
    struct message_out *out = outbox_to(core, peer);
    if (out->response_count == MESSAGE_RESPONSES_MAX)
        return;
    if (challenge->challenger == core->record.node)
        core->members[core->config.self].responded = core->now;
    member->responded = core->now;
    struct response *proof = &out->responses[out->response_count++];
    *proof = (struct response){.node = core->record.node,
                               .incarnation = core->record.incarnation,
                               .seq = core->record.seq,
                               .challenger = challenge->challenger,
                               .challenge = challenge->challenge};
}

/* Returns the next hop for another node's challenge, or NODE_NONE. A challenge goes back to its
 * sender only if the sender challenges its own name, to find a duplicate node [SPEC R24]. */
static uint8_t challenge_hop(const struct core *core, const struct challenge *challenge,
                             const struct message_in *message)
{
    uint8_t peer = message->peer;
    uint8_t target = core_node_index(core, challenge->target);
    if (target == peer)
        return challenge->challenger == challenge->target ? peer : NODE_NONE;
    if (target == NODE_NONE || core->members[peer].incarnation != message->incarnation)
        return NODE_NONE;
    uint8_t hop = next_hop(core, target);
    return hop == peer ? NODE_NONE : hop;
}

void incarnation_handle_challenge(struct core *core, const struct challenge *challenge,
                                  const struct message_in *message)
{
    uint8_t target = core_node_index(core, challenge->target);
    if (target == core->config.self) {
        if (challenge->challenger == challenge->target &&
            challenge->challenge >> 32 == own_challenge_tag(core))
            return;
        bool confirmed = core->members[message->peer].incarnation == message->incarnation;
        send_response(core, challenge, message->peer, confirmed);
        /* A dead peer that had forgotten this node has ignored all probes so far [SPEC R38]. */
        if (confirmed && core->members[message->peer].state == MEMBER_DEAD)
            outbox_probe(core, message->peer, NODE_NONE);
        return;
    }
    uint8_t hop = challenge_hop(core, challenge, message);
    if (hop == NODE_NONE)
        return;
    /* Forwarding is rate-limited, so that a challenge cannot loop for long. */
    struct member *member = &core->members[target];
    if (mono_elapsed(core->now, member->challenge_relayed) <
        timing_spacing(core->config.interval_ns) / 2)
        return;
    struct message_out *out = outbox_to(core, hop);
    if (out->challenge_count < MESSAGE_CHALLENGES_MAX) {
        uint8_t challenger = core_node_index(core, challenge->challenger);
        out->challenges[out->challenge_count++] = *challenge;
        member->challenge_relayed = core->now;
        member->relay_challengers |= challenger == NODE_NONE ? 0 : BIT(challenger);
    }
}

/* Sends a duplicate node the record of the original node with that name, so that the duplicate can
 * challenge the original through this node [SPEC R24]. */
static void send_original_record(struct core *core, uint8_t node)
{
    struct member *member = &core->members[node];
    uint64_t spacing_ns = timing_spacing(core->config.interval_ns);
    if (mono_elapsed(core->now, member->sent_to_duplicate) >= spacing_ns) {
        member->sent_to_duplicate = core->now;
        gossip_send_own_record(core, node);
    }
}

/* Handles another daemon with this node's name. If each has confirmed the other, the one with the
 * higher incarnation number keeps running [SPEC R24]. */
static void handle_duplicate(struct core *core, uint64_t incarnation)
{
    struct mono responded = core->members[core->config.self].responded;
    bool knows = is_recent(core->now, responded, timing_detection(core->config.interval_ns));
    if (!knows || incarnation > core->config.incarnation)
        (void)outbox_action(core, ACTION_DUPLICATE);
}

/* Confirms a node's incarnation after a valid response, replacing the previous one. Returns
 * true if it is a new one [SPEC R23]. */
static bool confirm(struct core *core, uint8_t node, const struct response *proof, uint8_t peer)
{
    struct member *member = &core->members[node];
    member->challenge = 0;
    if (node == core->config.self) {
        if (proof->incarnation != core->config.incarnation)
            handle_duplicate(core, proof->incarnation);
        return false;
    }
    bool doubted = member->is_challenged;
    member->is_challenged = false;
    if (proof->incarnation == member->incarnation) {
        if (doubted && members_is_live(core, node))
            send_original_record(core, node);
        return false;
    }
    bool restarted = member->incarnation != 0;
    members_replace(core, node, proof->incarnation);
    member->seq = proof->seq == 0 ? 0 : proof->seq - 1;
    /* The node is alive, but not a candidate until its record arrives, usually in this packet. */
    member->record = (struct record){.node = proof->node,
                                     .incarnation = proof->incarnation,
                                     .interval_ms = core->record.interval_ms,
                                     .next_ms = record_beat_ms(&core->record)};
    members_index_entries(core, member);
    member->heard = core->now;
    member->answered = core->now;
    member->via = peer == node ? NODE_NONE : peer;
    member->direct = peer == node ? core->now : (struct mono){};
    member->srtt_ns = member->rttvar_ns = 0;
    member->samples = member->raw_samples = 0;
    member->slow_since.ns = 0;
    member->next_ns = 0;
    member->hears_me = true;
    core->peer_heard = true;
    if (peer == node)
        (void)outbox_to(core, node); /* announce that it is heard again */
    core->dirty = true;
    members_set_state(core, node, MEMBER_ALIVE, restarted ? REASON_RESTARTED : REASON_HEARD);
    return true;
}

uint8_t incarnation_handle_response(struct core *core, const struct response *proof, uint8_t peer)
{
    uint8_t node = core_node_index(core, proof->node);
    uint8_t challenger = core_node_index(core, proof->challenger);
    if (node == NODE_NONE || challenger == NODE_NONE)
        return NODE_NONE;
    if (challenger == core->config.self)
        return core_expects_response(core, proof) && confirm(core, node, proof, peer) ? node
                                                                                      : NODE_NONE;
    /* Forward only one response per forwarded challenge, so that replays are not amplified [SPEC
     * R22]. */
    struct member *member = &core->members[node];
    uint8_t hop = next_hop(core, challenger);
    if ((member->relay_challengers & BIT(challenger)) == 0 || (hop == peer && hop != challenger))
        return NODE_NONE;
    member->relay_challengers &= ~BIT(challenger);
    struct message_out *out = outbox_to(core, hop);
    /* Responses are handled first, and an incoming message has at most this many. */
    ASSERT(out->response_count < MESSAGE_RESPONSES_MAX);
    out->responses[out->response_count++] = *proof;
    gossip_relay(core, hop, node);
    return NODE_NONE;
}

/* Handles a datagram from an incarnation that was replaced but still runs [SPEC R24]. */
void incarnation_handle_ended(struct core *core, const struct message_in *message)
{
    for (uint8_t i = 0; i < message->challenge_count; i++)
        incarnation_handle_challenge(core, &message->challenges[i], message);
    if (message->challenge_count == 0 && members_is_live(core, message->peer))
        send_original_record(core, message->peer);
}
