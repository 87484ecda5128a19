// SPDX-License-Identifier: MIT
/*
 * excuses: the complete list of exceptions that the judge makes to its rules, each with a reason.
 * A campaign prints how much time each one covered, and campaign.py fails if that grows. An excuse
 * for a single event covers no time, so it counts episodes instead, from one fault to the next.
 */
#ifndef SIM_EXCUSES_H
#define SIM_EXCUSES_H

#include <stdbool.h>
#include <stdint.h>

#include "journal.h"

/* The tolerance of every check, for rounding and for the simulated kernel's delays. */
#define SLACK_NS UINT64_C(2000000)

/*
 * The excuses for two holders. The third column names the function that derives the time limit from
 * the SPEC (judge_limits.c). Only judge_excuses_dual() applies them, given the time of their cause
 * in the simulated world.
 */
#define DUAL_EXCUSES(X)                                                                            \
    /* The cause may last. The limit counts from its end: */                                       \
    X(PARTITION, "S3", judge_convergence_ns, "the holders lack direct two-way contact")            \
    X(UNNAMED, "R47", judge_convergence_ns, "the holders do not list each other as nodes")         \
    X(UNDISCOVERED, "J5", discovery_ns, "the holders have not discovered each other yet")          \
    X(BAD_PATH, "S3", judge_convergence_ns, "the holders' path is too lossy or too slow")          \
    X(DUPLICATE, "R23", judge_convergence_ns, "the peers may believe a duplicate node")            \
    X(UNCONFIRMED, "R20", judge_convergence_ns, "a one-way cut hides a new incarnation")           \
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
    X(STALLED, "R64", deadline_ns, "it stalled before the two holders could meet")

#define EXCUSES(X)                                                                                 \
    /* No holder for longer than the detection time plus T/2: */                                   \
    X(HELLO, "S3", "a node is starting at the same time")                                          \
    X(DISCOVERY, "J10", "a node waits for members, or for its refusal to end")                     \
    X(SLOW_BEAT, "R145", "a node with a pool address that no other could take has died")           \
    X(REJOIN, "R40", "a node whose link is back waits for a peer that it lost")                    \
    X(LOSS, "S3", "datagrams are lost")                                                            \
    X(WIRE, "R66", "a node that knows no holder probes the link first")                            \
    X(IN_USE, "R66", "a node that took the holder for another host probes once a second")          \
    X(INDIRECT, "S3", "nodes hear each other only through a relay")                                \
    X(OLD_NEWS, "S3", "a stalled node relays old datagrams from its sockets")                      \
    X(PATIENCE, "R30", "a dead node had reported that it does not hear the waiting node")          \
    X(SLOW_BEFORE, "S3", "round-trip estimates still reflect slower paths")                        \
    X(VOTES, "S3", "the votes for a former holder must expire first")                              \
    X(ABSTENTION, "R99", "a voter abstains just after it starts")                                  \
    X(UNPROVEN, "R49", "probes were being lost, so the voters wait 9/8 kernel_lease + 1 s")        \
    /* An unserved client: */                                                                      \
    X(UNSEEN, "S7", "a second holder came and went behind a partition; keepalived does no better") \
    X(UNATTENDED, "S8", "an address that no daemon can remove has not expired yet")                \
    /* Missed duties and needless actions: */                                                      \
    X(BACK_OFF, "R65", "a node backs off after a kernel error or a missed switchover")             \
    X(LEFT_BEHIND, "S6", "the kernel removes what a dead daemon left: no VIP moves")               \
    X(SLEWED, "R13", "a relay's clock is wrong by more than 1 %")                                  \
    X(UNFIT, "R63", "the successor's kernel or interface cannot take the VIP")                     \
    X(ANOTHER, "R63", "the successor elects a node that has returned or just died")                \
    X(WINDOW, "D5", "another incarnation has evicted this one's replay window")                    \
    X(BESIDE, "R23", "either of two duplicate nodes may be believed")                              \
    X(HELD_BACK, "S5", "datagrams that are held back look newer than they are")

/* These things are part of the judge's model, not excuses. A path that delays datagrams counts as
 * cut, and their late delivery ends good conditions. Conditions are not good while a duplicate node
 * runs, or two live nodes are not in each other's configuration. In quorum mode, a candidate must
 * have direct two-way contact with a majority of the VIP's voters [SPEC R91, R98] whose votes count
 * for it [SPEC R105]. */

enum dual_excuse {
#define X(name, rule, limit, reason) DUAL_##name,
    DUAL_EXCUSES(X)
#undef X
    DUAL_NONE,
};

enum excuse {
#define X(name, rule, reason) EXCUSE_##name,
    EXCUSES(X)
#undef X
    EXCUSE_NONE,
};

/* Returns `is_so`, and counts the episode if true. Call it last, once a violation is certain. */
bool excused(struct journal *journal, enum excuse excuse, bool is_so);
/* Like excused(), but counts the time from `from_ns` to `now_ns`. */
bool excused_since(struct journal *journal, enum excuse excuse, bool is_so, uint64_t from_ns,
                   uint64_t now_ns);
/* Counts the time from `from_ns` to `now_ns`, of which `limited_ns` counted against the limit. */
void excuses_count_dual(struct journal *journal, enum dual_excuse excuse, uint64_t from_ns,
                        uint64_t now_ns, uint64_t limited_ns);
void excuses_next_episode(struct journal *journal);
/* Prints what each excuse has covered so far. */
void excuses_print(const struct journal *journal, FILE *to);

#endif
