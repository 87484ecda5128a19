// SPDX-License-Identifier: MIT
/*
 * The judge's internals. judge.c follows events, judge_network.c tracks paths and durations,
 * judge_dual.c checks two holders, judge_spans.c checks vacancies, judge_received.c checks received
 * datagrams, judge_duties.c checks what each node must do regardless of its peers,
 * judge_demand.c decides when the clients must be served, judge_service.c checks what they get, and
 * judge_outcome.c checks the outcome of a scene. judge_causes.c and judge_limits.c decide when an
 * excuse begins and ends.
 */
#ifndef SIM_JUDGE_PRIVATE_H
#define SIM_JUDGE_PRIVATE_H

#include <string.h>

#include "judge.h"

#define NEVER      UINT64_MAX
#define BIT(index) (UINT64_C(1) << (index))
/* the highest loss (permille) on direct paths that S2 allows */
#define LOSS_GOOD    50U
#define PROBE_NS     (50 * NS_PER_MS)  /* between two address probes [SPEC R66] */
#define WAIT_NS      (500 * NS_PER_MS) /* the shortest wait for members [SPEC J10] */
#define RERUN_MAX_NS NS_PER_S          /* the longest wait for the rerun of a check [SPEC R79] */
#define ALONE_MAX_NS NS_PER_S          /* and for any packet, without neighbours [SPEC R75] */
#define ABSTAINS_NS  (10 * NS_PER_S)   /* how long a voter abstains after a reboot */

/* An excuse, and the time of its cause as for judge_excuses(). */
struct plea {
    enum excuse excuse;
    uint64_t cause_ns;
};

static inline uint64_t longest(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static inline uint64_t shortest(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Stretches a duration for the slowest clock: 1 % of drift, plus 8.33 % if clocks are slewed. */
static inline uint64_t by_any_clock(const struct judge *judge, uint64_t span_ns)
{
    return span_ns + span_ns / (judge->slewed ? 9 : 49);
}

static inline uint64_t now_of(const struct judge *judge)
{
    return cluster_now(judge->cluster);
}

static inline uint64_t since(const struct judge *judge, uint64_t then_ns)
{
    uint64_t now_ns = now_of(judge);
    return then_ns < now_ns ? now_ns - then_ns : 0;
}

/* Returns the time of a cause that counts only while it lasts. */
static inline uint64_t as_long_as(bool lasts)
{
    return lasts ? NEVER : 0;
}

/* Moves the time of a cause, for an excuse whose limit adds to the `span_ns` of a rule. */
static inline uint64_t after(uint64_t cause_ns, uint64_t span_ns)
{
    return cause_ns == 0 || cause_ns == NEVER ? cause_ns : cause_ns + span_ns;
}

uint64_t judge_limit_ns(const struct judge *judge, enum excuse excuse);
/* Like judge_excuses(), but counts nothing. */
bool judge_covers(const struct judge *judge, enum excuse excuse, uint64_t cause_ns);
/* Like judge_excuses(), but counts the time since `from_ns`. */
bool judge_excuses_since(const struct judge *judge, enum excuse excuse, uint64_t cause_ns,
                         uint64_t from_ns);
/* Returns how much of `wanted_ns` the excuse adds to a time that ended at `due_ns`. Counts it. */
uint64_t judge_extra_ns(const struct judge *judge, enum excuse excuse, uint64_t wanted_ns,
                        uint64_t due_ns);

/* Updates the time at which a cause has ended. It is NEVER while the cause lasts. */
void judge_follow_obstacle(const struct judge *judge, uint64_t *ended_ns, bool lasts);
/* Notes whether the node can receive anything. Call it after any fault. */
void judge_follow_isolation(struct judge *judge, uint8_t node);
/* Notes whether the node may have heard nobody when it added the address [SPEC R67]. */
void judge_begin_isolation(struct judge *judge, uint8_t node, uint8_t vip);
/* Returns until when `other` had reason to miss the node's heartbeats. */
uint64_t judge_unheard_ns(const struct judge *judge, uint8_t node, uint8_t other);
/* Returns when a host last answered the probe of a node that wants the address [SPEC R66]. */
uint64_t judge_in_use_ns(const struct judge *judge, uint8_t vip);
/* Was that too recently for the node to have probed again? */
bool judge_is_in_use(const struct judge *judge, uint8_t vip);
/* Has its kernel, keeper or link failed lately, or has another host answered for the address? */
bool judge_may_be_in_fault(const struct judge *judge, uint8_t node, uint8_t vip);
/* Returns until when the node had reason to wait for members, or to be refused [SPEC J9, J10]. */
uint64_t judge_newcomer_ns(const struct judge *judge, uint8_t node);
/* Returns the latest such time among the nodes that do wait. */
uint64_t judge_discovering_ns(const struct judge *judge);

/* Have conditions been good for long enough that earlier faults have no effect? */
bool judge_is_settled(const struct judge *judge);
/* Has the node been running, with a link, for `span_ns`? */
bool judge_is_steady(const struct judge *judge, uint8_t node, uint64_t span_ns);
/* Returns the time between two probe rounds for a node with that interval. */
uint64_t judge_round_ns(uint64_t interval_ns);
/* Have two nodes lost direct contact too recently to have noticed? */
bool judge_parted_lately(const struct judge *judge, uint8_t a, uint8_t b);
/* Returns the nodes that have the address and are not frozen. */
uint64_t judge_awake_holders(const struct judge *judge, uint8_t vip);
/* Notes a clean shutdown. */
void judge_has_left(struct judge *judge, uint8_t node);
/* Notes that a delayed datagram arrived, which restarts the period of good conditions. */
void judge_late(struct judge *judge);
/* Call when a node gains or loses the VIP, freezes or resumes. */
void judge_count_holders(struct judge *judge, uint8_t vip);
/* A node keeps claiming an address that its kernel will not remove. Tracks whether that claim has
 * been reaching a majority. */
void judge_follow_kept(struct judge *judge);
/* Notes that the kernel has refused to remove the address. */
void judge_keeps(struct judge *judge, uint8_t node, uint8_t vip);
/* Quorum mode: is the lease so long that the kernel's lifetime ends first? [SPEC R96] */
bool judge_has_long_lease(const struct judge *judge, uint8_t node, uint8_t vip);
/* Quorum mode: checks a holder that lost its votes. A short lease must survive 20 % loss. */
void judge_votes(struct judge *judge, uint8_t node, const struct change *change);
/* Quorum mode: checks the leases that the node requests [SPEC R140]. */
void judge_lease(struct judge *judge, uint8_t node);
/* Quorum mode: is the death of a holder with a shortened lease the only fault? */
bool judge_short_lease_ends(const struct judge *judge, uint8_t vip);
/* Quorum mode: returns until when a node and its duplicate both voted; 0: never. */
uint64_t judge_voted_twice_ns(const struct judge *judge);
/* Could the node get a majority? Votes need direct two-way contact [SPEC R91]. */
bool judge_hears_majority(const struct judge *judge, uint8_t node, uint8_t vip);
/* Returns what quorum mode adds to the bounds of S3, since a restarted voter abstains. */
uint64_t judge_voting_ns(const struct judge *judge);
/* Checks a standby's report that the holder does not reply. */
void judge_unverified(struct judge *judge, uint8_t node, const struct change *change);
/* Is the node waiting for a silent peer that did not hear it, and had reason not to? [SPEC R30] */
bool judge_waits_for(const struct judge *judge, uint8_t node, uint8_t other);
/* Is the node dead or stalled? */
bool judge_is_silent(const struct judge *judge, uint8_t node);
uint64_t judge_live_nodes(const struct judge *judge);
unsigned judge_count_live(const struct judge *judge);
/* Does the node receive what `other` sends? Nodes send only to configured peers. */
bool judge_hears(const struct judge *judge, uint8_t node, uint8_t other);
const struct judge_pair *judge_pair(const struct judge *judge, uint8_t a, uint8_t b);
/* Have the two run, with nothing between them, for long enough to know each other's state? */
bool judge_are_acquainted(const struct judge *judge, uint8_t a, uint8_t b);

/* Does the excuse cover two holders now? `cause_ns` is the moment from which its limit counts,
 * NEVER if the cause lasts, or 0 without a cause. If so, the time since `from_ns` is counted. */
bool judge_excuses_dual(const struct judge *judge, enum dual_excuse excuse, uint64_t cause_ns,
                        uint64_t from_ns);
/* Returns how long two running holders that hear each other may both hold the VIP [SPEC S2]. */
uint64_t judge_yield_ns(const struct judge *judge);
/* Likewise, under loss or through a relay. */
uint64_t judge_late_meeting_ns(const struct judge *judge);
/* Returns how long a stalled holder's address may overlap with its successor's, by exact clocks. */
uint64_t judge_overlap_ns(const struct judge *judge);
/* Notes whether the keeper still renews the address. `anew` says that it did until just now. */
void judge_follow_renewals(struct judge *judge, uint8_t node, uint8_t vip, bool anew);
/* Returns the holders whose address is not merely left to the kernel. */
uint64_t judge_contenders(const struct judge *judge, uint8_t vip);
/* Checks a node that has added the address. */
void judge_install(struct judge *judge, uint8_t node, uint8_t vip);
/* Checks the time for which each VIP has had two holders. Call it before any change of holders. */
void judge_two(struct judge *judge);
/* Available mode: checks the tighter limits of a working network. */
void judge_dual(struct judge *judge, uint8_t vip);
/* Checks that a stalled engine's address does not outlive a failover for too long. */
void judge_deadline(struct judge *judge, uint8_t vip);

/* Does the network meet the conditions of S2 for this bitmask of live nodes? */
bool judge_is_good_among(const struct judge *judge, uint64_t nodes);
/* Might the node's kernel have kept it in a back-off within the last `span_ns`? [SPEC R69] */
bool judge_may_back_off(const struct judge *judge, uint8_t node, uint64_t span_ns);
/* Did the node know `other` well when that fell silent, and has it run ever since? */
bool judge_knew(const struct judge *judge, uint8_t node, uint8_t other);
/* Returns how long a standby waits that has nothing to test its reception with [SPEC R75]. */
uint64_t judge_alone_ns(const struct judge *judge);
/* Have the node's interfaces for the VIP's group been up for `span_ns`? */
bool judge_has_links(const struct judge *judge, uint8_t node, uint8_t vip, uint64_t span_ns);
/* May the node hold the VIP, with a working service, and has it been connected for that long? */
bool judge_is_able(const struct judge *judge, uint8_t node, uint8_t vip, uint64_t span_ns);
/* Do the live nodes agree on all that the VIP depends on? */
bool judge_configurations_agree(const struct judge *judge, uint8_t vip);
/* Call after any fault. Restarts the VIP's time limit if the fault concerns it. */
void judge_follow_demand(struct judge *judge, uint8_t vip);
/* Restarts the time limit of S8 for the VIP and its group. */
void judge_disturb(struct judge *judge, uint8_t vip);
/* Returns that limit: judge_failover_ns() without the waits for votes that cannot occur now. */
uint64_t judge_outage_ns(const struct judge *judge, uint8_t vip);
/* Returns DEMAND_SERVICE if the VIP could have been served for `span_ns`, or else the obstacle. */
enum demand judge_demand(const struct judge *judge, uint8_t vip, uint64_t span_ns);
/* Notes whether the nodes have to wait for an address to expire. Call it before a removal too. */
void judge_follow_unattended(struct judge *judge, uint8_t vip);
/* Returns the excuse of nodes that had to wait for an address of the VIP's group to expire, until
 * `span_ns` ago. */
struct plea judge_awaited_expiry(const struct judge *judge, uint8_t vip, uint64_t span_ns);
/* Returns false if the VIP has been removed from all running nodes. */
bool judge_is_configured(const struct judge *judge, uint8_t vip);
bool judge_reaches_service(const struct judge *judge, uint8_t vip);

/* Checks that the clients reach the VIPs. */
void judge_clients(struct judge *judge);
/* Returns since when the client follows a second holder that came and went unseen, or 0. */
uint64_t judge_unseen_ns(const struct judge *judge, uint8_t vip);
/* Checks that the clients reach working services. */
void judge_services(struct judge *judge);
/* Checks that the node has a cause to add or remove the address. */
void judge_stillness(struct judge *judge, uint8_t node, uint8_t vip);
/* Checks a change of holder that the node records. */
void judge_history(struct judge *judge, uint8_t node, const struct change *change);
/* Returns the bitmask of the VIP and its group. */
uint64_t judge_group(const struct judge *judge, uint8_t vip);
/* Checks all time limits. */
void judge_look(struct judge *judge);
/* Call when a node starts or reloads. */
void judge_follow_file(struct judge *judge, uint8_t node);
void judge_reloaded(struct judge *judge, const struct cluster_news *news);
/* The checks in judge_duties.c. */
void judge_claim(struct judge *judge, uint8_t node, const struct change *change);
void judge_own_deadline(struct judge *judge, uint8_t node);
void judge_put_back(struct judge *judge);
void judge_probes(struct judge *judge, uint8_t node);
/* Call when a newer record of `other` arrives. If it starts or stops contending or reporting a
 * release, neighbours may have cached its MAC, so the holder must announce at once [SPEC R67,
 * R80]. */
void judge_contender(struct judge *judge, uint8_t node, uint8_t other);
/* Call these before and after a node handles a datagram. */
void judge_receiving(struct judge *judge, uint8_t node);
void judge_received(struct judge *judge, const struct cluster_news *news);

#endif
