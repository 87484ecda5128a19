// SPDX-License-Identifier: MIT
/*
 * voter: promises this node's vote for VIPs in quorum mode. A claimant or holder requests votes
 * with its heartbeats, and its newest record is the claim [SPEC R91..R94].
 */
#include "base/outbox.h"
#include "election/election.h"
#include "membership/members.h"
#include "quorum/quorum.h"

#define REFUSED_RETRY_NS NS_PER_S

/* Raises the limit on the leases that this node votes for. A reload never lowers it, because the
 * holder may not have reloaded yet, and the saved state still covers the longer lease [SPEC R92,
 * R99]. */
void voter_configure(struct core *core)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        uint64_t lease_ns = lease_is_needed(core, vip) ? core->config.vips[vip].lease_ns : 0;
        core->voting.promisable_ns = span_max(lease_ns, core->voting.promisable_ns);
    }
}

void voter_init(struct core *core)
{
    voter_configure(core);
    core->voting.abstain_until = mono_add(core->vote_now, core->config.abstain_ns);
}

static struct claim claim_of(const struct core *core, uint8_t vip, uint8_t node)
{
    bool own = node == core->config.self;
    const struct record_vip *entry = members_entry(core, node, vip);
    return (struct claim){
        .node = core->config.nodes[node].id,
        .incarnation = own ? core->config.incarnation : core->members[node].incarnation,
        .seq = own ? core->record.seq : core->members[node].seq,
        .lease_ns = entry == nullptr ? 0 : entry->lease_ms * NS_PER_MS,
    };
}

static struct vote vote_of(const struct core *core, uint8_t vip, enum vote_answer answer,
                           uint64_t rest_ns)
{
    return (struct vote){.vip = core->config.vips[vip].id,
                         .answer = answer,
                         .rest_ms = (uint32_t)((rest_ns + NS_PER_MS - 1) / NS_PER_MS)};
}

/* Promises the vote to the node if possible, and returns the answer [SPEC R92]. */
static struct vote vote_for(struct core *core, uint8_t vip, uint8_t node)
{
    struct promise *promise = &core->leases[vip].promise;
    const struct record_vip *entry = members_entry(core, node, vip);
    struct claim claim = claim_of(core, vip, node);
    struct vote vote;

    if (entry->mode != VIP_QUORUM || claim.lease_ns == 0 ||
        claim.lease_ns > core->voting.promisable_ns)
        return vote_of(core, vip, VOTE_REFUSED, REFUSED_RETRY_NS);
    if (mono_before(core->vote_now, core->voting.abstain_until)) {
        return vote_of(core, vip, VOTE_ABSTAINED,
                       mono_elapsed(core->voting.abstain_until, core->vote_now));
    }
    /* While the address may still be in this node's kernel, no other node gets the vote. */
    if (node != core->config.self && own_may_hold(core, vip)) {
        vote = vote_of(core, vip, VOTE_PROMISED, core->config.interval_ns);
        vote.holder = core->config.nodes[core->config.self].id;
        return vote;
    }
    if (lease_promise(promise, &claim, core->vote_now))
        return vote_of(core, vip, VOTE_GRANTED, 0);
    vote = vote_of(core, vip, VOTE_PROMISED, mono_elapsed(promise->until, core->vote_now));
    vote.holder = promise->holder;
    return vote;
}

static void add_vote(struct core *core, uint8_t peer, const struct vote *vote)
{
    struct grant *grant = &outbox_to(core, peer)->grant;
    grant->incarnation = core->members[peer].incarnation;
    grant->seq = core->members[peer].seq;
    grant->voters = electorate_set_for(core, peer);
    for (uint8_t i = 0; i < grant->vote_count; i++) {
        if (grant->votes[i].vip == vote->vip) {
            grant->votes[i] = *vote;
            return;
        }
    }
    grant->votes[grant->vote_count++] = *vote;
}

/* Replies to a peer's probe with this node's votes on its claims [SPEC R91]. */
void voter_reply(struct core *core, uint8_t peer)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        /* A releasing node may still have the address, so it keeps its votes [SPEC R46]. */
        if (lease_is_needed(core, vip) && entry_has_vip(members_entry(core, peer, vip))) {
            struct vote vote = vote_for(core, vip, peer);
            add_vote(core, peer, &vote);
        }
    }
}

/* Votes for this node itself, as of its last published record, if that record belongs to the
 * current claim [SPEC R95]. */
void voter_grant_own(struct core *core, uint8_t vip)
{
    struct lease *lease = &core->leases[vip];
    uint8_t self = core->config.self;
    if (core->record.seq < lease->first_seq)
        return;
    struct vote vote = vote_for(core, vip, self);
    if (vote.answer == VOTE_GRANTED) {
        const struct ballot own = {.voter = self,
                                   .voters = electorate_set_for(core, self),
                                   .sent = lease_sent_at(core, core->record.seq)};
        electorate_grant(core, lease, &own);
    } else {
        lease->refused[self] = mono_add(core->now, vote.rest_ms * NS_PER_MS);
    }
}

/* Discards the voters' refusals after a node has released the VIP. */
static void retry_request(struct core *core, uint8_t vip)
{
    struct lease *lease = &core->leases[vip];
    if (core->arbiters[vip].state == VIP_CLAIMING) {
        __builtin_memset(lease->refused, 0, sizeof lease->refused);
        voter_grant_own(core, vip);
        lease->request_next = core->now;
        core->dirty = true;
    }
}

/* Gives a freed vote to the elected claimant without waiting for its next request [SPEC R94]. */
static void pass_vote_on(struct core *core, uint8_t vip)
{
    uint8_t next = election_best(core, vip, 0);
    retry_request(core, vip);
    core->dirty = true;
    if (next == NODE_NONE || next == core->config.self ||
        !entry_claims_or_holds(members_entry(core, next, vip)))
        return;
    struct vote vote = vote_for(core, vip, next);
    if (vote.answer == VOTE_GRANTED)
        add_vote(core, next, &vote);
}

/* Frees the votes promised to a node whose newer record says standby or fault. Votes promised to an
 * earlier run of its daemon must expire instead, because the address may still exist [SPEC R94]. */
void voter_on_record(struct core *core, uint8_t node, uint32_t busy_before)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct record_vip *entry = members_entry(core, node, vip);
        if (!lease_is_needed(core, vip) || entry == nullptr || entry_has_vip(entry))
            continue;
        struct claim release = claim_of(core, vip, node);
        if (lease_free(&core->leases[vip].promise, &release))
            pass_vote_on(core, vip);
        else if ((busy_before & 1U << vip) != 0)
            retry_request(core, vip);
    }
}

void voter_on_release(struct core *core, uint8_t vip, uint8_t node)
{
    struct claim release = claim_of(core, vip, node);

    release.seq = UINT64_MAX;
    if (lease_is_needed(core, vip) && lease_free(&core->leases[vip].promise, &release))
        pass_vote_on(core, vip);
}
