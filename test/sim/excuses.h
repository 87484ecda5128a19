// SPDX-License-Identifier: MIT
/*
 * excuses: the exceptions that the judge makes to its rules. Each has a name, a rule of the SPEC,
 * the function that computes its time limit (judge_limits.c), and a reason. An excuse with
 * no_time_ns lasts exactly as long as its cause. docs/reference/RARE.md has those that
 * clients notice.
 *
 * An excuse needs a cause in the simulated world. What a node says of itself may rule one out, but
 * is never enough for it, and never extends its limit.
 *
 * A campaign prints how much time each one covered, and campaign.py fails if that grows. An excuse
 * for a single event covers no time, so it counts episodes instead, from one fault to the next.
 */
#ifndef SIM_EXCUSES_H
#define SIM_EXCUSES_H

#include <stdint.h>

#include "journal.h"

/* The tolerance of every check, for rounding and for the simulated kernel's delays. */
#define SLACK_NS UINT64_C(2000000)

/* The excuses for two holders. */
#define DUAL_EXCUSES(X)                                                                            \
    /* The cause may last. The limit counts from its end: */                                       \
    X(PARTITION, "S3", judge_convergence_ns, "the holders lack direct two-way contact")            \
    X(UNNAMED, "R47", judge_convergence_ns, "the holders do not list each other as nodes")         \
    X(UNDISCOVERED, "J5", discovery_ns, "the holders have not discovered each other yet")          \
    X(BAD_PATH, "S3", judge_convergence_ns, "the holders' path is too lossy or too slow")          \
    X(DUPLICATE, "R23", judge_convergence_ns, "the peers may believe a duplicate node")            \
    X(UNCONFIRMED, "R20", judge_convergence_ns, "a one-way cut hides a new incarnation")           \
    X(ONE_WAY, "R78", no_time_ns, "a holder has neither a peer nor a neighbour to hear")           \
    X(CLONED, "S1", lease_ns, "two machines vote under one name")                                  \
    X(ASLEEP, "S1", no_time_ns, "a suspended host is unreachable")                                 \
    /* An address is left to the kernel. The limit counts from its last renewal: */                \
    X(BOTH_STAND, "S1", kernel_lease_ns, "neither engine nor keeper runs, and the lease is short") \
    X(UNHEARD, "S1", kernel_lease_ns, "nothing removes the address, and the votes may be lost")    \
    X(NOT_REMOVED, "S2", kernel_lease_ns, "the keeper does not run, or the kernel refuses")        \
    X(LONG_LEASE, "R46", kernel_lease_ns, "as above, and kernel_lease is over 2 s or off")         \
    X(SOLE_LEFT, "R48", sole_lease_ns, "nothing removes the address of a sole holder")             \
    /* The network works. The limit counts from the second addition, or from the last fault: */    \
    X(AT_ONCE, "S2", introduction_ns, "two nodes claimed at once, and have not met yet")           \
    X(PARTED, "S2", introduction_ns, "the holders lost contact too recently to have noticed")      \
    X(MEET_LATE, "S2", judge_late_meeting_ns, "loss, a relay or a duplicate delays the meeting")   \
    /* The network works, and a holder's engine is stalled: */                                     \
    X(TWO_CLOCKS, "S2", drift_ns, "its keeper and its peers use different clocks")                 \
    X(LATE_KEEPER, "S2", late_keeper_ns, "the keeper's timer is late")                             \
    X(LAST_BEAT, "S2", lost_beat_ns, "its peers missed its last heartbeat")                        \
    X(HIDDEN, "R49", unattended_ns, "a cut has hidden it from the other holder's probes")          \
    X(STALLED, "R64", deadline_ns, "it stalled before the two holders could meet")

#define EXCUSES(X)                                                                                 \
    /* No holder for longer than the detection time plus T/2. These limits add up: */              \
    X(HELLO, "S3", judge_detection_ns, "a node is starting at the same time")                      \
    X(DISCOVERY, "J10", members_ns, "a node waits for members, or for its refusal to end")         \
    X(SLOW_BEAT, "R145", slow_beats_ns, "the only node for a pool address has died")               \
    X(REJOIN, "R40", resolve_ns, "a node whose link is back waits for a peer that it lost")        \
    X(LOSS, "S3", two_beats_ns, "datagrams are lost")                                              \
    X(WIRE, "R66", first_probes_ns, "a node that knows no holder probes the link first")           \
    X(IN_USE, "R66", next_probes_ns, "a node whose probe was answered probes once a second")       \
    X(ALONE, "R75", judge_alone_ns, "no neighbour shows a standby that it can receive")            \
    X(INDIRECT, "S3", relaying_ns, "nodes hear each other only through a relay")                   \
    X(OLD_NEWS, "S3", old_news_ns, "a stalled node relays old datagrams from its sockets")         \
    X(PATIENCE, "R30", two_beats_ns, "a dead holder had not heard the waiting node")               \
    X(SLOW_BEFORE, "S3", round_trips_ns, "round-trip estimates still reflect slower paths")        \
    X(VOTES, "S3", votes_ns, "the votes for a former holder must expire first")                    \
    X(ABSTENTION, "R99", judge_voting_ns, "a voter abstains just after it starts")                 \
    /* No holder, because the only candidates must stand back. That ends with its cause: */        \
    X(PARTLY_HELD, "R54", no_time_ns, "only a node whose check fails could hold the whole group")  \
    X(GROUP_DIFFERS, "R54", no_time_ns, "the nodes' configurations of a group differ")             \
    X(LEASE_DIFFERS, "R92", no_time_ns, "a voter is configured with a shorter lease")              \
    X(OTHER_SERVICE, "R131", no_time_ns, "a healthier service waits for the pool address")         \
    /* The nodes wait for a kernel. The limit counts from the last renewal or refusal: */          \
    X(UNATTENDED, "R49", unattended_ns, "an address that no daemon can remove has yet to expire")  \
    X(UNEXPIRED, "R49", unexpired_ns, "as above, in mode quorum")                                  \
    X(UNMARKED, "R49", unattended_ns, "a standby takes a silent holder for a foreign host")        \
    X(UNPROVEN, "R49", unproven_ns, "probes were lost, so the voters wait out kernel_lease")       \
    X(REFUSED, "R69", longest_back_off_ns, "the kernel of each candidate has refused an address")  \
    /* An unserved client, or a late or needless move: */                                          \
    X(EXPIRED, "R66", next_probes_ns, "the next probe has to show that an address has expired")    \
    X(KEPT_OUT, "R66", kept_out_ns, "a claimant's probes take a second, even at a short interval") \
    X(UNSEEN, "S7", refresh_ns, "a second holder came and went behind a partition")                \
    X(ISOLATED, "R67", isolation_ns, "a holder that heard nobody listens before it announces")     \
    X(WAS_DEAF, "R78", hearing_ns, "as above, for a holder that received nothing for a while")     \
    X(MAY_YIELD, "R68", judge_convergence_ns, "a holder leaves the clients to one that missed it") \
    X(SLOW_DEATH, "R30", slow_beats_ns, "a dead standby had not heard the waiting node")           \
    X(BACK_OFF, "R65", judge_convergence_ns, "a back-off after a fault or a missed switchover")    \
    X(UNFIT, "R63", judge_convergence_ns, "the successor's kernel or interface has failed")        \
    X(ANOTHER, "R63", old_holder_ns, "the successor elects a node that has returned or died")      \
    X(UNSHARED, "R157", sharing_ns, "a holder that heard nobody shares no VIP at first")           \
    X(RECOVERS, "R41", judge_cut_off_ns, "a node that was cut off tests its link before a claim")  \
    X(UNRECOVERED, "R41", recovery_ns, "a holder alone on its link yields to a node that starts")  \
    /* No client notices these: */                                                                 \
    X(LEFT_BEHIND, "S6", unattended_ns, "the kernel removes what a dead daemon left")              \
    X(UNREPORTED, "S6", reporting_ns, "an address expired while its keeper did not run")           \
    X(NO_STANDBY, "R86", judge_verify_ns, "a node that claims or is in fault verifies no holder")  \
    X(OLD_CONFLICT, "R83", conflict_memory_ns, "a verdict reflects a conflict that has ended")     \
    X(OLD_PROBE, "R86", judge_verify_ns, "a verdict reflects probes from before a repair")         \
    X(MISLED, "S9", refresh_ns, "no node can see that the client has a former holder's MAC")       \
    X(CONTESTED, "S9", no_time_ns,                                                                 \
      "services compete for a pool address, so no verdict is certain")                             \
    X(SLEWED, "R13", no_time_ns, "a clock is wrong by more than 1 %")                              \
    X(QUEUED, "R13", queued_ns, "a record has aged in the socket of a stalled relay")              \
    X(HELD_BACK, "S5", no_time_ns, "datagrams that an attacker holds back look newer")             \
    X(WINDOW, "D5", no_time_ns, "another incarnation has evicted this one's replay window")        \
    X(BESIDE, "R23", judge_convergence_ns, "either of two duplicate nodes may be believed")        \
    X(ASTRAY, "J5", judge_meeting_ns, "without broadcasts, a duplicate has missed a peer's move")

/* These things are part of the judge's model, not excuses. A path that delays datagrams counts as
 * cut, and their late delivery ends good conditions. Conditions are not good while a duplicate node
 * runs, or two live nodes are not in each other's configuration. In quorum mode, a candidate must
 * have direct two-way contact with a majority of the VIP's voters [SPEC R91, R98] whose votes count
 * for it [SPEC R105]. demand.h counts the time outside these conditions. */

enum dual_excuse {
#define X(name, rule, limit, reason) DUAL_##name,
    DUAL_EXCUSES(X)
#undef X
    DUAL_NONE,
};

enum excuse {
#define X(name, rule, limit, reason) EXCUSE_##name,
    EXCUSES(X)
#undef X
    EXCUSE_NONE,
};

/* Only judge_limits.c calls these three, once it has checked the limit. */
void excuses_count_episode(struct journal *journal, enum excuse excuse);
void excuses_count_time(struct journal *journal, enum excuse excuse, uint64_t from_ns,
                        uint64_t now_ns);
/* Counts the time from `from_ns` to `now_ns`, of which `limited_ns` counted against the limit. */
void excuses_count_dual(struct journal *journal, enum dual_excuse excuse, uint64_t from_ns,
                        uint64_t now_ns, uint64_t limited_ns);
void excuses_next_episode(struct journal *journal);
/* Prints what each excuse has covered so far. */
void excuses_print(const struct journal *journal, FILE *to);

#endif
