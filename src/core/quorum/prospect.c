// SPDX-License-Identifier: MIT
/*
 * prospect: predicts that a claim would fail because the voters' configurations differ. If the
 * holder released the VIP to such a claimant, every attempt would leave the VIP without a holder
 * [SPEC R93, R105].
 */
#include "membership/members.h"
#include "quorum/quorum.h"

/* Returns the longest lease in the voter's record. After a reload, it may grant longer ones too. */
static uint64_t longest_reported_ns(const struct core *core, uint8_t voter)
{
    const struct record *record = &core->members[voter].record;
    uint64_t longest_ms = 0;
    if (voter == core->config.self)
        return core->voting.promisable_ns;
    for (uint8_t i = 0; i < record->vip_count; i++)
        if (record->vips[i].mode == VIP_QUORUM && record->vips[i].lease_ms > longest_ms)
            longest_ms = record->vips[i].lease_ms;
    return longest_ms * NS_PER_MS;
}

static bool accepts_lease(const struct core *core, uint8_t vip, uint8_t voter, uint8_t claimant)
{
    /* A voter with the claimant's configuration accepts its lease. The voter's record cannot be
     * used to decide that, because it may report a shortened lease while the voter holds any VIP
     * [SPEC R140]. */
    if (members_record(core, voter)->config == members_record(core, claimant)->config)
        return true;
    const struct record_vip *entry = members_entry(core, voter, vip);
    const uint64_t lease_ns = claimant == core->config.self
                                  ? core->config.vips[vip].lease_ns
                                  : members_entry(core, claimant, vip)->lease_ms * NS_PER_MS;
    return entry != nullptr && entry->mode == VIP_QUORUM &&
           longest_reported_ns(core, voter) >= lease_ns;
}

bool prospect_is_refused(const struct core *core, uint8_t vip, uint8_t claimant)
{
    if (!lease_is_needed(core, vip))
        return false;
    uint64_t accepting = 0;
    EACH_BIT (voter, members_live(core))
        accepting |= accepts_lease(core, vip, voter, claimant) ? BIT(voter) : 0;
    return accepting != members_live(core) && !electorate_is_majority(core, accepting);
}

/* Returns the set of voters that the node last voted in, or else the one that its configuration
 * implies; 0: unknown. */
static uint32_t votes_in(const struct core *core, uint8_t node)
{
    const struct member *member = &core->members[node];
    if (core->voting.votes_in[node] != 0)
        return core->voting.votes_in[node];
    return member->record.config == core->config.config ? core->voters.hash : 0;
}

/* Returns the live voters that use the claimant's set of voters. */
static uint64_t agreeing_voters(const struct core *core, uint8_t claimant)
{
    const uint32_t set = votes_in(core, claimant);
    uint64_t ret = 0;
    EACH_BIT (voter, members_live(core)) {
        const bool is_self = voter == core->config.self;
        const uint32_t own = is_self ? electorate_set_for(core, claimant) : votes_in(core, voter);
        ret |= own == set && own != 0 ? BIT(voter) : 0;
    }
    return ret;
}

bool prospect_is_divided(const struct core *core, uint8_t claimant)
{
    const uint64_t agreeing = agreeing_voters(core, claimant);
    return agreeing != members_live(core) && !electorate_is_majority(core, agreeing);
}

/* Returns true if the voter grants this node, the holder, a lease at least as long as the
 * claimant's. The voter would then accept the claimant's too, whatever its record says. */
static bool grants_as_much(const struct core *core, uint8_t vip, uint8_t voter, uint8_t claimant)
{
    const struct lease *lease = &core->leases[vip];
    return lease->requested_ns >= members_entry(core, claimant, vip)->lease_ms * NS_PER_MS &&
           lease_granted(lease, voter).ns != 0 && (lease->rejected & BIT(voter)) == 0;
}

static bool are_in_contact(const struct core *core, uint8_t a, uint8_t b)
{
    return !members_is_unheard(core, members_record(core, a), b) &&
           !members_is_unheard(core, members_record(core, b), a);
}

bool prospect_is_out_of_reach(const struct core *core, uint8_t vip, uint8_t claimant)
{
    uint64_t willing = 0;
    uint64_t reached = 0;
    EACH_BIT (voter, agreeing_voters(core, claimant)) {
        if (accepts_lease(core, vip, voter, claimant) ||
            grants_as_much(core, vip, voter, claimant)) {
            willing |= BIT(voter);
            reached |= are_in_contact(core, voter, claimant) ? BIT(voter) : 0;
        }
    }
    /* If all voters are willing, the claimant itself has checked that it reaches a majority [SPEC
     * R98]. */
    return willing != members_live(core) && !electorate_is_majority(core, reached);
}
