// SPDX-License-Identifier: MIT
/*
 * excuses: the complete list of exceptions that the judge makes to its rules, each with a reason.
 * An episode is the time from one fault to the next. Each excuse counts the episodes in which it
 * prevented a violation. A campaign prints these shares, and campaign.py fails if one grows or has
 * no baseline.
 */
#ifndef SIM_EXCUSES_H
#define SIM_EXCUSES_H

#include <stdbool.h>
#include <stdint.h>

#include "journal.h"

/* The tolerance of every check, for rounding and for the simulated kernel's delays. */
#define SLACK_NS UINT64_C(2000000)

#define EXCUSES(X)                                                                                 \
    /* Two holders: */                                                                             \
    X(ASLEEP, "S1", "a suspended host is unreachable")                                             \
    X(BOTH_STAND, "S1", "neither engine nor keeper is scheduled, and the lease is short")          \
    X(UNHEARD, "S1", "nothing removes the address, and its node may have lost the votes")          \
    X(CLONED, "S1", "two machines vote under one name, or did within a lease")                     \
    X(NOT_REMOVED, "S2", "nothing removes the address: no keeper, or the kernel refuses")          \
    X(AT_ONCE, "S2", "two nodes claimed at once and have not heard each other yet")                \
    X(PARTED, "S2", "a partition separates the holders, and is too recent to be detected")         \
    X(SOLE_APART, "R48", "a holder stalled while a partition hid the other one from it")           \
    X(PUT_BACK, "R69", "a node that restores its address is not a new holder")                     \
    X(MEET_LATE, "S2", "two holders detect each other later under loss or through a relay")        \
    X(TWO_CLOCKS, "S2", "the keeper of a stalled engine uses its own clock")                       \
    X(LATE_KEEPER, "S2", "the keeper's timer is late")                                             \
    X(INTERVALS, "R40", "a starting node does not know the interval of a stalled node")            \
    X(UNCONFIRMED, "R20", "a node that restarted behind a one-way cut cannot prove it is alive")   \
    X(UNNAMED, "R47", "two live nodes are not in each other's configuration: a partition")         \
    /* No holder for longer than the detection time plus T/2: */                                   \
    X(MANY_DEAD, "S3", "more than three nodes died together")                                      \
    X(HELLO, "S3", "a node is starting at the same time")                                          \
    X(REJOIN, "R40", "a node whose link is back waits for a peer that it lost")                    \
    X(LOSS, "S3", "datagrams are lost")                                                            \
    X(WIRE, "R66", "a node that knows no holder probes the link first")                            \
    X(AFTER_SOLE, "R49", "the address of a sole holder may remain, so its successor probes")       \
    X(INDIRECT, "S3", "nodes hear each other only through a relay")                                \
    X(OLD_NEWS, "S3", "a stalled node relays old datagrams from its sockets")                      \
    X(PATIENCE, "R30", "a dead node had reported that it does not hear the waiting node")          \
    X(SLOW_BEFORE, "S3", "round-trip estimates still reflect slower paths")                        \
    X(VOTES, "S3", "the votes for a former holder must expire first")                              \
    X(OTHER_VOTERS, "R101", "a vote counts only among nodes with the same set of voters")          \
    X(ABSTENTION, "R99", "a voter abstains just after it starts")                                  \
    X(GROUP, "R54", "a group is not split, even if its holder cannot hold one VIP")                \
    X(FEW_RETRIES, "R97", "under heavy loss, a lease below the default may lose all its retries")  \
    /* An unserved client: */                                                                      \
    X(UNSEEN, "S7", "a second holder came and went behind a partition; keepalived does no better") \
    /* Missed duties and needless actions: */                                                      \
    X(BACK_OFF, "R65", "a node backs off after a kernel error or a missed switchover")             \
    X(LEFT_BEHIND, "S6", "the kernel removes what a dead daemon left: no VIP moves")               \
    X(WITNESS, "S2", "a node that just started or was frozen cannot testify against others")       \
    X(SLEWED, "S2", "clocks are wrong by more than 1 %")                                           \
    X(ASKS_FIRST, "R40", "a reload restarted the successor's hello just after its claim")          \
    X(UNFIT, "R63", "the successor's kernel or interface cannot take the VIP")                     \
    X(ANOTHER, "R63", "the successor elects a node that has returned or just died")                \
    X(WINDOW, "D5", "another incarnation has evicted this one's replay window")                    \
    X(BESIDE, "R23", "either of two duplicate nodes may be believed")                              \
    X(RENEWED, "R16", "the first release reads a renewal as the record that it renews")            \
    X(HELD_BACK, "S5", "datagrams that are held back look newer than they are")

/* Three things are part of the judge's model, not excuses. A path that delays datagrams counts as
 * cut, and their late delivery ends good conditions. Conditions are not good while a duplicate node
 * runs. In quorum mode, a candidate must have direct two-way contact with a majority of the VIP's
 * voters [SPEC R91, R98]. */

enum excuse {
#define X(name, rule, reason) EXCUSE_##name,
    EXCUSES(X)
#undef X
};

/* Returns `is_so`, and counts the excuse if true. Call it last, once a violation is certain. */
bool excused(struct journal *journal, enum excuse excuse, bool is_so);
/* Like excused(), but returns `span_ns` or 0. */
uint64_t excused_ns(struct journal *journal, enum excuse excuse, bool is_so, uint64_t span_ns);
void excuses_next_episode(struct journal *journal);
/* Prints the share of all episodes so far in which each excuse was used. */
void excuses_print(const struct journal *journal, FILE *to);

#endif
