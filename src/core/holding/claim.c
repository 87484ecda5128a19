// SPDX-License-Identifier: MIT
/*
 * claim: takes a VIP from standby to the request to add its addresses. An elected node requests a
 * release from the holder. If there is no holder it adds the addresses, after probing them if
 * another host may have them [SPEC R60..R66].
 */
#include "base/outbox.h"
#include "base/timing.h"
#include "detection/probes.h"
#include "election/election.h"
#include "health/tenancy.h"
#include "holding/arbiter.h"
#include "holding/own.h"
#include "holding/split_brain.h"
#include "holding/vip.h"
#include "holding/wait.h"
#include "membership/macs.h"
#include "membership/members.h"
#include "quorum/quorum.h"

#define PROBE_ROUNDS 3U

#define PROBE_SPACING_NS (50 * NS_PER_MS)

#define PROBE_AGAIN_NS NS_PER_S

/* The probe spacing after a foreign host has released the address, when clients are waiting. */
#define PROBE_QUICKLY_NS (10 * NS_PER_MS)

/* The longest pause while that host still replies. */
#define PROBE_PAUSE_MAX_NS (500 * NS_PER_MS)

static void request_add(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->adding = true;
    arbiter->requested_at = core->now;
    arbiter->released_to = NODE_NONE;
    split_brain_on_claim(core, vip);
    vip_epoch_begin(core, vip);
    tenancy_set_incumbent(core, vip);
    vip_send_request(core, vip, ACTION_ADDRESS_ADD);
}

enum probe {
    PROBE_RUNS,
    PROBE_CLEAN,
    PROBE_ANSWERED,
};

/* Might there be a holder that only this node cannot see? A node that has heard no peer may have
 * the wrong key, and one that cannot send may have lost its own address. */
static bool may_be_unheard(const struct core *core)
{
    return (!core->peer_heard && core->size > 1) || core->mute;
}

/* Returns the reason for the fault of an address that has answered the probes. */
static enum reason answered_reason(const struct core *core)
{
    const bool hears_peer = members_live_peers(core) != 0;
    return may_be_unheard(core) && !hears_peer ? REASON_ADDRESS_ANSWERED : REASON_ADDRESS_USED;
}

/* Is this node taking over from a working holder? If so, probes must not delay the clients. */
static bool follows_holder(const struct core *core, uint8_t vip)
{
    uint8_t holder = core->arbiters[vip].holder;
    if (holder == NODE_NONE || holder == core->config.self)
        return false;
    const struct record_vip *entry = members_entry(core, holder, vip);
    return entry == nullptr || entry->state != VIP_FAULT;
}

/* Has a reload changed the addresses, which may be in use? [SPEC R88] */
static bool is_unvetted(const struct core *core, uint8_t vip)
{
    const struct vetting *vetting = &core->conflicts[vip].vetting;
    return vetting->has_failed || (vetting->runs && !follows_holder(core, vip));
}

/* Must the address be probed before it is added? If the VIP was never held, the delay affects no
 * client [SPEC R66]. */
static bool must_probe(const struct core *core, uint8_t vip)
{
    if (tenancy_is_unused(core, vip))
        return false; /* ends the fault of an address that is no longer requested */
    /* Another program may still have the address after its host's node has stopped. */
    const bool was_occupied =
        mono_reached(core->conflicts[vip].occupied, core->arbiters[vip].unheld_since);
    return may_be_unheard(core) || !core->arbiters[vip].ever_held || was_occupied ||
           vip_is_being_freed(core, vip) || core_view_occupied(core, vip) != 0 ||
           is_unvetted(core, vip) || tenancy_needs_probe(core, vip);
}

static uint64_t probe_spacing(const struct core *core, uint8_t vip)
{
    return vip_is_being_freed(core, vip) && !may_be_unheard(core) ? PROBE_QUICKLY_NS
                                                                  : PROBE_SPACING_NS;
}

/* Returns the pause after a reply from a host that is about to remove the address. keepalived does
 * that at once, so the first three probes follow closely. The pauses then grow fast, because a
 * switch may shut a port that sends too many ARP packets [SPEC R66, R162]. */
static uint64_t pause_after_reply_ns(const struct core *core, uint8_t vip)
{
    const uint64_t spacing_ns = probe_spacing(core, vip);
    const struct mono second = mono_add(core->arbiters[vip].waits_since, spacing_ns);
    return span_max(spacing_ns, span_min(3 * mono_elapsed(core->now, second), PROBE_PAUSE_MAX_NS));
}

/* Has the timer expired without firing yet? It fires once the sockets are drained. Until then, a
 * queued datagram may still reveal a holder [SPEC R31]. */
static bool is_timer_late(const struct core *core)
{
    return mono_before(core->judged, core->now);
}

static enum probe step_probes(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (!must_probe(core, vip))
        return PROBE_CLEAN;
    if (arbiter->answered && !vip_is_being_freed(core, vip))
        return PROBE_ANSWERED;
    if (arbiter->answered) { /* the foreign host still has the address: start over */
        arbiter->answered = false;
        arbiter->probe_rounds = 0;
        arbiter->probe_next = mono_add(core->now, pause_after_reply_ns(core, vip));
    }
    if (!mono_reached(core->now, probes_wait_ends(core, vip, PURPOSE_CLAIM, arbiter->probe_next)))
        return PROBE_RUNS;
    if (arbiter->probe_rounds == PROBE_ROUNDS)
        return is_timer_late(core) ? PROBE_RUNS : PROBE_CLEAN;
    arbiter->probe_rounds++;
    arbiter->probe_next = mono_add(core->now, probe_spacing(core, vip));
    vip_send_request(core, vip, ACTION_PROBE);
    probes_await(core, vip, PURPOSE_CLAIM, probe_spacing(core, vip));
    return PROBE_RUNS;
}

/* The wait counts from the host's last frame, so that its departure is noticed within a second. */
static void postpone_probes(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    arbiter->answered = false;
    arbiter->probe_rounds = 0;
    arbiter->retry_at = mono_add(core->now, PROBE_AGAIN_NS);
}

/* Notes that `mac` answers for the address. */
void claim_answered(struct core *core, uint8_t vip, uint64_t mac)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    macs_to_bytes(mac, arbiter->answered_mac);
    probes_cancel(core, vip, PURPOSE_CLAIM);
    if (arbiter->state == VIP_FAULT && reason_has_mac(arbiter->reason) && must_probe(core, vip))
        postpone_probes(core, vip);
    else
        arbiter->answered = true;
}

/* Notes that a foreign host has released the VIP. If that host caused a fault, retries at once. */
void claim_handle_freed(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    ASSERT(vip < core->config.vip_count);
    arbiter->freed = core->now;
    bool waited = reason_has_mac(arbiter->reason) || arbiter->reason == REASON_FOREIGN_OWNER;
    if (arbiter->state == VIP_FAULT && waited) {
        arbiter->retry_at = core->now;
        arbiter->reason = REASON_RETRY;
    }
}

/* Probes the holder until it releases: every T/20 for twelve rounds, then every T [SPEC R63]. */
static void probe_holder(struct core *core, uint8_t vip, uint8_t holder)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (!mono_reached(core->now, arbiter->claim_next))
        return;
    outbox_probe(core, holder, NODE_NONE);
    if (arbiter->claim_rounds < SUSPICION_ROUNDS)
        arbiter->claim_rounds++;
    uint64_t wait_ns = arbiter->claim_rounds < SUSPICION_ROUNDS
                           ? timing_claim_spacing(core->config.interval_ns)
                           : core->config.interval_ns;
    arbiter->claim_next = mono_add(core->now, wait_ns);
}

/* Returns how long an address can outlive its last renewal on any of `nodes`. Each keeper uses its
 * own node's interval [SPEC R3, R64]. */
static uint64_t address_lifetime_ns(const struct core *core, uint64_t nodes)
{
    uint64_t interval_ns = core->config.interval_ns;
    EACH_BIT (node, nodes)
        if (member_has_record(&core->members[node]))
            interval_ns = span_max(interval_ns, members_interval(&core->members[node]));
    return timing_detection(interval_ns);
}

/* Returns the other live claimants, except one that has recently failed to take over the VIP. */
static uint64_t other_claimants(const struct core *core, uint8_t vip)
{
    const uint8_t failed = election_failed_successor(core, vip);
    uint64_t excluded = BIT(core->config.self) | (failed != NODE_NONE ? BIT(failed) : 0);
    return members_receiving(core,
                             members_in_states(core, vip, IN_STATE(VIP_CLAIMING)) & ~excluded);
}

/* Returns when a fault may end after unanswered probes. Another claimant of a vacant VIP may finish
 * its own probes first: a better node would displace it and start them over [SPEC R66]. */
static struct mono fault_ends_at(const struct core *core, uint8_t vip)
{
    if (election_holder(core, vip) != NODE_NONE || other_claimants(core, vip) == 0)
        return core->now;
    return mono_add(core->arbiters[vip].probe_next, (PROBE_ROUNDS + 1) * PROBE_SPACING_NS);
}

void claim_probe_again(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    /* Ignore the reply once probing is no longer required, as when the holder is known. */
    if (arbiter->answered && must_probe(core, vip)) {
        postpone_probes(core, vip);
        return;
    }
    if (step_probes(core, vip) != PROBE_CLEAN) {
        arbiter->retry_at = arbiter->probe_next;
        return;
    }
    arbiter->retry_at = fault_ends_at(core, vip);
    if (mono_reached(core->now, arbiter->retry_at))
        vip_set_state(core, vip, VIP_STANDBY, REASON_RETRY);
}

/* Ends the fault of an address that answered, once a known holder explains that. A fault that goes
 * on no longer blames unheard peers when one is heard [SPEC R66]. */
void claim_end_fault(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->state == VIP_FAULT && arbiter->reason == REASON_ADDRESS_ANSWERED)
        arbiter->reason = answered_reason(core);
    if (arbiter->state == VIP_FAULT && reason_has_mac(arbiter->reason) &&
        !own_may_hold(core, vip) && election_holder(core, vip) != NODE_NONE &&
        !must_probe(core, vip))
        vip_set_state(core, vip, VIP_STANDBY, REASON_RETRY);
}

/* Restarts the wait when a new claimant appears, because that node may add the address as soon as
 * it sees no holder [SPEC R61]. */
static void follow_claimants(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    uint64_t claimants = other_claimants(core, vip);
    bool is_held = election_holder(core, vip) != NODE_NONE;
    if (is_held || arbiter->was_held || (claimants & ~arbiter->claimants) != 0)
        arbiter->waits_since = core->now;
    arbiter->claimants = claimants;
    arbiter->was_held = is_held;
}

struct mono claim_contest_deadline(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    return mono_add(arbiter->waits_since, address_lifetime_ns(core, arbiter->claimants));
}

/*
 * Returns a node that may have the address, or NODE_NONE: the holder, or another claimant that may
 * have added it. A running claimant soon reports that it holds the VIP, or withdraws. A stalled one
 * loses the address within one detection time, so the wait ends then [SPEC R61].
 */
uint8_t claim_waits_for(const struct core *core, uint8_t vip)
{
    uint8_t holder = election_holder(core, vip);
    struct mono enough = claim_contest_deadline(core, vip);
    if (holder != NODE_NONE || lease_is_needed(core, vip) || mono_reached(core->now, enough))
        return holder;
    uint64_t claimants = other_claimants(core, vip);
    return claimants == 0 ? NODE_NONE : (uint8_t)__builtin_ctzll(claimants);
}

/* Must queued datagrams be read before the address is added? One of them may reveal a holder. In
 * quorum mode, votes prevent a second holder anyway [SPEC R31]. */
bool claim_must_read_first(const struct core *core, uint8_t vip)
{
    if (lease_is_needed(core, vip))
        return false;
    return core->has_backlog || (is_timer_late(core) && other_claimants(core, vip) != 0);
}

static enum reason claim_reason(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    uint8_t holder = election_holder(core, vip);
    if (holder == NODE_NONE && election_failed_successor(core, vip) != NODE_NONE)
        return REASON_TAKEN_BACK;
    if (holder != NODE_NONE) {
        if (entry_has_contact(members_entry(core, holder, vip), CONTACT_CUT_OFF))
            return REASON_HOLDER_CUT_OFF;
        if (members_entry(core, holder, vip)->state == VIP_RELEASING)
            return REASON_HANDED_OVER;
        if (election_has_better_container(core, vip, core->config.self, holder))
            return REASON_BETTER_CONTAINER;
        if (election_tier(core, vip, holder) <= election_tier(core, vip, core->config.self)) {
            bool is_ready = members_entry(core, holder, vip)->ready != VIP_READY_NO;
            return is_ready ? REASON_PREFERRED : REASON_HOLDER_NOT_READY;
        }
        return election_tier(core, vip, holder) == TIER_DRAINED ? REASON_HOLDER_DRAINED
                                                                : REASON_HOLDER_UNHEALTHY;
    }
    if (arbiter->holder == NODE_NONE)
        return REASON_VACANT;
    enum reason gone = members_why_holder_is_gone(core, vip, arbiter->holder);
    return gone != REASON_NONE ? gone : REASON_VACANT;
}

/* Has another ready node claimed the VIP for a whole lease without a holder? Each of the two renews
 * promises that the other needs, so neither may ever get a majority [SPEC R98]. */
static bool are_votes_split(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    if (mono_elapsed(core->now, arbiter->waits_since) < core->config.vips[vip].lease_ns)
        return false;
    EACH_BIT (node, arbiter->claimants)
        if (members_entry(core, node, vip)->ready != VIP_READY_NO)
            return true;
    return false;
}

void claim_step(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->adding || arbiter->removing)
        return; /* wait for the kernel's reply */
    const enum wait_reason wait = wait_for_claim(core, vip).reason;
    if (wait == WAIT_HELLO) {
        vip_set_state(core, vip, VIP_STANDBY, REASON_RESYNCHRONISING);
        return;
    }
    if (arbiter->elected != core->config.self || wait == WAIT_SILENT_HOLDER) {
        vip_set_state(core, vip, VIP_STANDBY, REASON_NOT_ELECTED);
        return;
    }
    follow_claimants(core, vip);
    uint8_t holder = claim_waits_for(core, vip);
    if (holder != NODE_NONE) {
        probe_holder(core, vip, holder);
        return;
    }
    if (claim_must_read_first(core, vip))
        return;
    const struct mono settled = tenancy_settled_at(core, vip);
    if (!mono_reached(core->now, settled)) {
        arbiter->probe_next = settled;
        return;
    }
    switch (step_probes(core, vip)) {
    case PROBE_RUNS:
        return;
    case PROBE_CLEAN:
        break;
    case PROBE_ANSWERED:
        arbiter->answered = false;
        vip_fault(core, vip, answered_reason(core), 0);
        return;
    }
    if (lease_is_needed(core, vip) && !tally_has_time_to_add(core, vip)) {
        const enum reason fails =
            are_votes_split(core, vip) ? REASON_NO_MAJORITY : candidate_request_votes(core, vip);
        if (fails != REASON_NONE)
            vip_withdraw(core, vip, fails);
        return;
    }
    request_add(core, vip);
}

/* Would a release now only repeat the one that the successor missed? It would not if the successor
 * was merely slow to claim, has restarted, or had to wait for a third node. A new failure or drain
 * of this node also makes a difference. */
static bool would_repeat_release(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    const struct release *missed = &arbiter->missed_release;
    return missed->incarnation == core->members[arbiter->refused].record.incarnation &&
           (own_motives(core, vip) & ~missed->motives) == 0;
}

/* Ends the back-off for a successor that had failed to take the VIP, once it holds the VIP, or
 * claims it under other circumstances [SPEC R65]. */
void claim_end_backoff(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    if (arbiter->refused == NODE_NONE || !members_is_live(core, arbiter->refused))
        return;
    arbiter->missed_release.motives &= own_motives(core, vip); /* the next failure is a new one */
    const struct record_vip *entry = members_entry(core, arbiter->refused, vip);
    if (entry != nullptr && entry->state == VIP_HOLDING) {
        arbiter->refused = NODE_NONE;
        arbiter->refused_count = 0;
    } else if (entry_claims_or_holds(entry) && arbiter->state == VIP_HOLDING) {
        /* The successor waits for any node that is releasing the VIP [SPEC R61]. */
        if (members_receiving(core, members_in_states(core, vip, IN_STATE(VIP_RELEASING))) != 0)
            arbiter->missed_release.incarnation = 0;
        else if (!would_repeat_release(core, vip))
            arbiter->refused = NODE_NONE;
    }
}

struct mono claim_successor_deadline(const struct core *core, uint8_t vip)
{
    const struct arbiter *arbiter = &core->arbiters[vip];
    uint64_t timeout_ns = address_lifetime_ns(core, BIT(arbiter->released_to));
    if (lease_is_needed(core, vip))
        timeout_ns += core->config.vips[vip].lease_ns; /* a voter may have missed the release */
    else if (arbiter->last_release.is_contested)
        timeout_ns *= 2; /* the successor first waits for that claim [SPEC R61] */
    return mono_add(arbiter->released_at, timeout_ns);
}

/* The clients of an unhealthy holder have little to lose by a second attempt, so a successor's
 * first failure counts as if that holder had still been healthy. */
static struct release release_to_remember(const struct arbiter *arbiter)
{
    struct release ret = arbiter->last_release;
    const bool is_first =
        arbiter->refused_count == 0 || arbiter->missed_release.incarnation != ret.incarnation;
    if (is_first)
        ret.motives &= ~MOTIVE_UNHEALTHY;
    return ret;
}

/* Starts a back-off for a successor that has not taken the VIP within its detection time [SPEC
 * R65]. */
static void back_off_if_successor_failed(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    uint8_t successor = arbiter->released_to;
    if (successor == NODE_NONE)
        return;
    uint8_t holder = election_holder(core, vip);
    const bool can_judge = !core->mute; /* the successor may not have heard of the release */
    if (arbiter->elected != successor || holder != NODE_NONE || !can_judge) {
        arbiter->refused_count = holder == successor ? 0 : arbiter->refused_count;
        arbiter->released_to = NODE_NONE;
        return;
    }
    arbiter->last_release.is_contested |= (other_claimants(core, vip) & ~BIT(successor)) != 0;
    if (!is_timer_late(core) && mono_reached(core->now, claim_successor_deadline(core, vip))) {
        arbiter->refused = successor;
        arbiter->missed_release = release_to_remember(arbiter);
        arbiter->refused_count++;
        const uint32_t free_attempts =
            (arbiter->last_release.motives & MOTIVE_UNHEALTHY) != 0 ? 1 : 0;
        arbiter->refused_until =
            mono_add(core->now, timing_backoff(arbiter->refused_count - free_attempts));
        arbiter->released_to = NODE_NONE;
        wait_elect(core, vip);
    }
}

void claim_begin(struct core *core, uint8_t vip)
{
    struct arbiter *arbiter = &core->arbiters[vip];
    back_off_if_successor_failed(core, vip);
    if (!wait_step(core, vip))
        return;
    arbiter->claim_rounds = 0;
    arbiter->claim_next = core->now;
    arbiter->waits_since = core->now;
    arbiter->claimants = 0;
    arbiter->was_held = false;
    arbiter->probe_rounds = 0;
    arbiter->probe_next = core->now;
    arbiter->answered = false;
    arbiter->error = 0;
    probes_cancel(core, vip, PURPOSE_CLAIM);
    candidate_begin(core, vip);
    vip_set_state(core, vip, VIP_CLAIMING, claim_reason(core, vip));
    wait_elect(core, vip);
    claim_step(core, vip);
}
