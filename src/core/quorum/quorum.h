// SPDX-License-Identifier: MIT
/* Quorum mode: the interface of every file in this folder [SPEC R90..R105]. */
#pragma once

#include "state.h"

#define LEASE_MAJORITY(voters) ((uint8_t)((voters) / 2 + 1))
bool lease_is_promised(const struct promise *promise, struct mono vote_now);
/* Promises the vote to the claimant, unless it is already promised to another. */
bool lease_promise(struct promise *promise, const struct claim *claim, struct mono vote_now);
/* Handles a release. Returns true if it ends the promise. */
bool lease_free(struct promise *promise, const struct claim *release);
/* Returns the part of a lease that is reserved for a late keeper and a slow kernel. */
uint64_t lease_removal_ns(uint64_t lease_ns);
uint64_t lease_usable_ns(uint64_t lease_ns);
/* Returns the lease that this node's next record requests for the VIP. */
uint64_t lease_wanted(const struct core *core, uint8_t vip);
/* Notes the lease that a newly published record requests [SPEC R141]. */
void lease_request(struct lease *lease, uint64_t lease_ns, struct mono sent);
void lease_begin(struct lease *lease, uint64_t first_seq);
void lease_grant(struct lease *lease, uint8_t voter, struct mono sent);
/* Returns the send time of the newest claim granted by a majority of `voters`; 0 if none. */
struct mono lease_sent(const struct lease *lease, uint8_t voters);
/* Like lease_sent(), but requires `needed` voters of `set`, and also counts votes that were cast in
 * the previous voter set. */
struct mono lease_sent_of(const struct lease *lease, uint64_t set, uint8_t needed);
/* Returns the send time of the newest claim that the voter granted, in the old or the new voter
 * set; 0 if none. */
struct mono lease_granted(const struct lease *lease, uint8_t voter);
/* Returns how long to wait for a lease to end if this clock is 1 % fast and the other 1 % slow. */
uint64_t lease_with_drift_ns(uint64_t lease_ns);
/* Returns the end of the lease for a claim sent at `sent`, by the claimant's clock; 0 if none. */
struct mono lease_end(struct mono sent, uint64_t lease_ns);
/* Returns when this node published record `seq`, on the clock of core->claim_now; 0 if unknown. */
struct mono lease_sent_at(const struct core *core, uint64_t seq);
void lease_reload(struct core *core, const struct core_reload *reload);

void electorate_init(struct core *core);
/* Prepares for the configuration `next`. Call before it replaces core->config. */
void electorate_reload(struct core *core, const struct core_config *next,
                       const struct core_reload *reload);
void electorate_forget(struct core *core, uint8_t node);
void electorate_on_record(struct core *core, uint8_t node);
void electorate_step(struct core *core);
struct mono electorate_deadline(const struct core *core);
/* Returns the hash of the voter set in which this node votes for `peer` [SPEC R102]. */
uint32_t electorate_set_for(const struct core *core, uint8_t peer);
bool electorate_is_known(const struct core *core, uint32_t hash);
void electorate_grant(const struct core *core, struct lease *lease, const struct ballot *ballot);
/* Returns the send time of the newest claim with enough votes, or 0 [SPEC R101]. */
struct mono electorate_sent(const struct core *core, const struct lease *lease);
/* While the voters change, these return the old voters and their majority's size; otherwise 0. */
uint64_t electorate_former(const struct core *core);
uint8_t electorate_former_needed(const struct core *core);
/* Returns the number of votes needed. While the voters change, the larger set decides. */
uint8_t electorate_needed(const struct core *core);
/* Would the votes of these nodes be enough? */
bool electorate_is_majority(const struct core *core, uint64_t nodes);

/* Returns true if the records of the live voters show that too many of them would refuse the lease
 * of `claimant` [SPEC R93]. */
bool prospect_is_refused(const struct core *core, uint8_t vip, uint8_t claimant);
/* Might `claimant` fail to get a majority because the other nodes use a different voter set? Judged
 * by the votes that this node receives as the holder [SPEC R105]. */
bool prospect_is_divided(const struct core *core, uint8_t claimant);
/* Returns true if too few of the voters that would vote for `claimant` have direct contact with it.
 * Votes are not relayed. Call it only on the holder, which knows the leases that they grant [SPEC
 * R105]. */
bool prospect_is_out_of_reach(const struct core *core, uint8_t vip, uint8_t claimant);

/* Returns how long before the keeper's deadline a holder gives the VIP up. */
uint64_t tally_early_ns(const struct core *core, uint8_t vip);
/* Returns how late a renewal may be before a holder with that lease gives the VIP up. */
uint64_t tally_margin_ns(const struct core *core, uint64_t lease_ns);
/* Do the newest votes of a majority count for less than the configured lease? */
bool tally_is_short(const struct core *core, uint8_t vip);
/* Returns the end of the lease, by the claimant's clock. */
struct mono tally_end(const struct core *core, uint8_t vip);
/* Has a majority renewed the lease in reply to the last heartbeat? */
bool tally_is_renewed(const struct core *core, uint8_t vip);
uint8_t tally_granted(const struct core *core, uint8_t vip);
bool tally_has_time_to_add(const struct core *core, uint8_t vip);
struct mono tally_until(const struct core *core, uint8_t vip);
bool tally_is_ending(const struct core *core, uint8_t vip);

void voter_init(struct core *core);
void voter_configure(struct core *core);
void voter_reply(struct core *core, uint8_t peer);
void voter_on_record(struct core *core, uint8_t node, uint32_t busy_before);
/* Ends any promise to the current incarnation of `node`, whose kernel no longer has the VIP. If
 * `node` is this node, the freed vote goes out with the release [SPEC R94]. */
void voter_on_release(struct core *core, uint8_t vip, uint8_t node);
void voter_grant_own(struct core *core, uint8_t vip);

bool candidate_is_claimed(const struct core *core);
struct mono candidate_deadline(const struct core *core, uint8_t vip);
void candidate_begin(struct core *core, uint8_t vip);
/* Requests votes twelve times. Returns why the claim must be withdrawn, or REASON_NONE [SPEC R98].
 */
enum reason candidate_request_votes(struct core *core, uint8_t vip);
/* Counts another round of a claim. Returns false if none is left. */
bool candidate_tries_again(struct core *core, uint8_t vip);
/* Lets other nodes try for two lease periods. */
void candidate_withdraw(struct core *core, uint8_t vip);
void candidate_renew(struct core *core, uint8_t vip);
/* Has a majority renewed the holder's lease, and is its length still the right one? */
bool candidate_is_steady(const struct core *core, uint8_t vip);
void candidate_handle_grant(struct core *core, const struct message_in *message);
void candidate_on_published(struct core *core, bool beat);
/* Have the votes received in this step extended the lease? */
bool candidate_only_extends(struct core *core, uint8_t vip);
