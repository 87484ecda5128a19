// SPDX-License-Identifier: MIT
/*
 * electorate: tracks whose votes count while the set of voters changes by one node. A reloaded node
 * also needs a majority of the former set, until majorities of both sets have the new
 * configuration. Only then may it move on to a third set. Any two majorities of sets in use
 * therefore share a voter [SPEC R100..R104].
 */
#include "base/outbox.h"
#include "election/election.h"
#include "membership/members.h"
#include "quorum/quorum.h"

/* A record in a reply may be up to 1/32 of the heartbeat interval old [SPEC R12]. */
#define RECORD_AGE_DIVISOR 32U

static uint32_t hash_of(const struct core_config *config)
{
    uint32_t hash = 0;
    for (uint8_t node = 0; node < config->node_count; node++) {
        /* A sum is independent of the order, and an empty slot adds 0. */
        hash += (uint32_t)election_mix(config->nodes[node].id);
    }
    return hash;
}

/* Tracks the longest lease that any voter may have promised, under any configuration. */
static void note_lease(struct voters *voters, const struct core_config *config)
{
    voters->longest_lease_ns = span_max(voters->longest_lease_ns, config->lease_max_ns);
    for (uint8_t vip = 0; vip < config->vip_count; vip++)
        voters->longest_lease_ns = span_max(voters->longest_lease_ns, config->vips[vip].lease_ns);
}

void electorate_init(struct core *core)
{
    core->voters = (struct voters){.hash = hash_of(&core->config)};
    note_lease(&core->voters, &core->config);
}

static uint8_t count_of(uint64_t set)
{
    uint8_t count = 0;
    for (; set != 0; set &= set - 1)
        count++;
    return count;
}

/* Counts the added and the removed nodes. */
static uint8_t count_changes(const struct core *core, const struct core_config *next,
                             const struct core_reload *reload)
{
    uint8_t changes = count_of(core->nodes & reload->nodes);
    for (uint8_t node = 0; node < next->node_count; node++) {
        bool is_new = (reload->nodes & BIT(node)) != 0 && next->nodes[node].id != ID_NONE;
        changes = (uint8_t)(changes + (is_new ? 1 : 0));
    }
    return changes;
}

/* Moves the current votes to the list for the former voter set. When a change is reverted, the two
 * sets swap places, so `both` keeps the votes already in that list too [SPEC R101]. */
static void move_grants_to_former(struct lease *lease, bool both)
{
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        struct mono own = lease->granted[node];
        lease->former_granted[node] = both ? mono_max(own, lease->former_granted[node]) : own;
        lease->granted[node] = (struct mono){};
    }
}

/* Starts a change: the current voters become the former set. */
static void begin_change(struct core *core, const struct core_config *next, uint64_t staying)
{
    struct voters *voters = &core->voters;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++)
        move_grants_to_former(&core->leases[vip], voters->changing);
    for (uint8_t node = 0; node < core->config.node_count; node++)
        core->voting.votes_in[node] = 0; /* would stay stale for a node heard only by relay */
    voters->is_reverting = voters->changing && !voters->is_reverting;
    voters->changing = true;
    voters->former = staying;
    voters->former_count = core->size;
    voters->former_hash = voters->hash;
    voters->former_config = core->config.config;
    voters->hash = hash_of(next);
    voters->adopted = 0;
    voters->settles = (struct mono){};
    voters->began = mono_add(core->now, next->interval_ns / RECORD_AGE_DIVISOR);
}

void electorate_reload(struct core *core, const struct core_config *next,
                       const struct core_reload *reload)
{
    struct voters *voters = &core->voters;
    uint8_t changes = count_changes(core, next, reload);
    note_lease(voters, next);
    EACH_BIT (node, reload->nodes)
        electorate_forget(core, node);
    if (changes == 0)
        return;
    if (!lease_is_used(core)) {
        *voters =
            (struct voters){.hash = hash_of(next), .longest_lease_ns = voters->longest_lease_ns};
        return;
    }
    ASSERT(changes == 1);
    ASSERT(!voters->changing || hash_of(next) == voters->former_hash);
    begin_change(core, next, core->nodes & ~reload->nodes);
}

/* Returns the voters whose vote, according to the times in `sent`, is less than one lease old. */
static uint64_t granting_voters(const struct core *core, uint8_t vip, const struct mono *sent)
{
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        uint64_t age_ns = mono_elapsed(core->claim_now, sent[node]);
        ret |= sent[node].ns != 0 && age_ns < core->config.vips[vip].lease_ns ? BIT(node) : 0;
    }
    return ret;
}

static bool are_majority_of(const struct core *core, uint64_t nodes, const struct core_config *next)
{
    unsigned size = 0;
    unsigned count = 0;
    for (uint8_t slot = 0; slot < next->node_count; slot++) {
        if (next->nodes[slot].id != ID_NONE) {
            uint8_t node = core_node_index(core, next->nodes[slot].id);
            size++;
            count += node != NODE_NONE && (nodes & BIT(node)) != 0 ? 1U : 0U;
        }
    }
    return count >= LEASE_MAJORITY(size);
}

/* Would changing the voters again cost this holder its majority? The votes of nodes that have not
 * completed the previous change would no longer count [SPEC R104]. */
static bool needs_former_votes(const struct core *core, const struct core_config *next)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        uint64_t settled = granting_voters(core, vip, core->leases[vip].granted);
        uint64_t lagging = granting_voters(core, vip, core->leases[vip].former_granted) & ~settled;
        if (lagging != 0 &&
            !(electorate_is_majority(core, settled) && are_majority_of(core, settled, next)))
            return true;
    }
    return false;
}

enum voters_change core_may_change_voters(const struct core *core, const struct core_config *next)
{
    uint32_t hash = hash_of(next);
    if (hash == core->voters.hash || !lease_is_used(core))
        return VOTERS_ALLOWED;
    if (core->voters.changing)
        return hash == core->voters.former_hash ? VOTERS_ALLOWED : VOTERS_CHANGING;
    EACH_BIT (node, members_live_peers(core)) {
        uint32_t config = core->members[node].record.config;
        if (config != core->config.config && config != next->config)
            return VOTERS_DIFFER;
    }
    bool is_third = hash != core->voters.former_hash;
    return is_third && needs_former_votes(core, next) ? VOTERS_LAG : VOTERS_ALLOWED;
}

uint8_t electorate_needed(const struct core *core)
{
    uint8_t now = core->size;
    uint8_t former = core->voters.changing ? core->voters.former_count : 0;
    return LEASE_MAJORITY(now > former ? now : former);
}

uint64_t electorate_former(const struct core *core)
{
    return core->voters.changing ? core->voters.former : 0;
}

uint8_t electorate_former_needed(const struct core *core)
{
    return core->voters.changing ? LEASE_MAJORITY(core->voters.former_count) : 0;
}

bool electorate_is_majority(const struct core *core, uint64_t nodes)
{
    const struct voters *voters = &core->voters;
    return count_of(nodes) >= LEASE_MAJORITY(core->size) &&
           (!voters->changing ||
            count_of(nodes & voters->former) >= LEASE_MAJORITY(voters->former_count));
}

/* Has the node confirmed, since the change began, that it has the same configuration? */
static bool has_adopted(const struct core *core, uint8_t node)
{
    const struct member *member = &core->members[node];
    return node == core->config.self ||
           (member_has_record(member) && member->record.config == core->config.config &&
            !mono_before(member->answered, core->voters.began));
}

/* Probes a node that reports the new configuration, to confirm that its record is fresh. */
void electorate_on_record(struct core *core, uint8_t node)
{
    const struct member *member = &core->members[node];
    if (core->voters.changing && (core->voters.adopted & BIT(node)) == 0 &&
        member->record.config == core->config.config &&
        mono_before(member->answered, core->voters.began))
        outbox_probe(core, node, NODE_NONE);
}

void electorate_step(struct core *core)
{
    struct voters *voters = &core->voters;
    for (uint8_t node = 0; voters->changing && node < core->config.node_count; node++)
        voters->adopted |= has_adopted(core, node) ? BIT(node) : 0;
    if (!voters->changing || !electorate_is_majority(core, voters->adopted))
        return;
    if (voters->settles.ns == 0) {
        /* Wait until the votes that count only in the former set have expired. */
        voters->settles = mono_add(core->vote_now, lease_with_drift_ns(voters->longest_lease_ns));
    }
    if (mono_reached(core->vote_now, voters->settles)) {
        voters->changing = false;
        if (voters->is_reverting) { /* an unfinished change was undone: drop its voter set */
            voters->is_reverting = false;
            voters->former_count = 0;
            voters->former = 0;
        }
        voters->settles = (struct mono){};
        core->dirty = true;
    }
}

struct mono electorate_deadline(const struct core *core)
{
    const struct voters *voters = &core->voters;
    return voters->settles.ns == 0
               ? MONO_NEVER
               : mono_add(core->now, mono_elapsed(voters->settles, core->vote_now));
}

uint32_t electorate_set_for(const struct core *core, uint8_t peer)
{
    const struct voters *voters = &core->voters;
    if (voters->changing)
        return voters->is_reverting ? voters->hash : voters->former_hash;
    bool lags = voters->former_count > 0 && voters->former_config != core->config.config &&
                core->members[peer].record.config == voters->former_config;
    return lags ? voters->former_hash : voters->hash;
}

void electorate_grant(const struct core *core, struct lease *lease, const struct ballot *ballot)
{
    const struct voters *voters = &core->voters;
    if (ballot->voters == voters->hash) {
        lease_grant(lease, ballot->voter, ballot->sent);
    } else {
        lease->former_granted[ballot->voter] =
            mono_max(lease->former_granted[ballot->voter], ballot->sent);
        lease->refused[ballot->voter] = (struct mono){};
    }
}

bool electorate_is_known(const struct core *core, uint32_t hash)
{
    const struct voters *voters = &core->voters;
    return hash == voters->hash || (voters->former_count > 0 && hash == voters->former_hash);
}

struct mono electorate_sent(const struct core *core, const struct lease *lease)
{
    const struct voters *voters = &core->voters;
    struct mono own = lease_sent(lease, core->size);
    if (voters->former_count == 0)
        return own;
    struct mono both =
        mono_min(lease_sent_of(lease, core->nodes, LEASE_MAJORITY(core->size)),
                 lease_sent_of(lease, voters->former, LEASE_MAJORITY(voters->former_count)));
    return voters->changing ? both : mono_max(own, both);
}

void electorate_forget(struct core *core, uint8_t node)
{
    core->voting.votes_in[node] = 0;
}
