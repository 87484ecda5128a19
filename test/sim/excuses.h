// SPDX-License-Identifier: MIT
/*
 * excuses: all that the judge allows a cluster beyond the letter of a rule, each with the reason.
 * Nothing else is excused. An episode is the time from one fault to the next. Each excuse counts
 * the episodes in which it kept a judgement from a violation, alone or with others. A campaign
 * prints these shares, and campaign.py fails when one grows or has no baseline.
 */
#ifndef SIM_EXCUSES_H
#define SIM_EXCUSES_H

#include <stdbool.h>
#include <stdint.h>

#include "journal.h"

/* At every judgement: what the cluster rounds, and what the simulated kernel takes beside it. */
#define SLACK_NS UINT64_C(2000000)

#define EXCUSES(X)                                                                                 \
    /* two that have a VIP */                                                                      \
    X(ASLEEP, "S1", "a suspended host is unreachable")                                             \
    X(BOTH_STAND, "S1", "neither engine nor keeper is scheduled, and the lease is short")          \
    X(UNHEARD, "S1", "nothing removes the address, and its node may have lost the votes")          \
    X(CLONED, "S1", "two machines vote under one name, or did within a lease")                     \
    X(NOT_REMOVED, "S2", "nothing removes the address: no keeper, or the kernel refuses")          \
    X(AT_ONCE, "S2", "two nodes claimed at once and have not heard each other yet")                \
    X(PARTED, "S2", "a partition separates the holders, and is too recent to be detected")         \
    X(PUT_BACK, "R69", "a node that restores its address is not a new holder")                     \
    X(MEET_LATE, "S2", "two holders detect each other later under loss or through a relay")        \
    X(TWO_CLOCKS, "S2", "the keeper of a stalled engine uses its own clock")                       \
    X(LATE_KEEPER, "S2", "the keeper's timer is late")                                             \
    X(INTERVALS, "R40", "a starting node does not know the interval of a stalled node")            \
    X(UNCONFIRMED, "R20", "a node that restarted behind a one-way cut cannot prove it is alive")   \
    X(UNNAMED, "R47", "two live nodes are not in each other's configuration: a partition")         \
    /* a VIP that nobody has: what comes on top of a detection and T/2 */                          \
    X(MANY_DEAD, "S3", "more than three nodes died together")                                      \
    X(HELLO, "S3", "a node is starting at the same time")                                          \
    X(REJOIN, "R40", "a node whose link is back waits for a peer that it lost")                    \
    X(LOSS, "S3", "datagrams are lost")                                                            \
    X(WIRE, "R66", "a node that knows no holder probes the link first")                            \
    X(INDIRECT, "S3", "nodes hear each other only through a relay")                                \
    X(OLD_NEWS, "S3", "a stalled node relays old datagrams from its sockets")                      \
    X(PATIENCE, "R30", "a dead node had reported that it does not hear the waiting node")          \
    X(SLOW_BEFORE, "S3", "round-trip estimates still reflect slower paths")                        \
    X(VOTES, "S3", "the votes for a former holder must expire first")                              \
    X(OTHER_VOTERS, "R101", "a vote counts only among nodes with the same set of voters")          \
    X(ABSTENTION, "R99", "a voter abstains just after it starts")                                  \
    X(GROUP, "R54", "a group is not split, even if its holder cannot hold one VIP")                \
    X(FEW_RETRIES, "R97", "under heavy loss, a lease below the default may lose all its retries")  \
    /* a client that is not served */                                                              \
    X(UNSEEN, "S7", "a second holder came and went behind a partition; keepalived does no better") \
    /* who did not do its duty, or did what nobody needed */                                       \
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

/* Three things are no excuses, but what the judge takes the world for: a path that keeps back what
 * it carries is cut, and what it hands over late ends the good conditions; they are not good
 * while two machines run under one name; and in mode quorum a candidate is who hears a majority of
 * voters that have the VIP, and is heard by it, straight and both ways [SPEC R91, R98]. */

enum excuse {
#define X(name, rule, reason) EXCUSE_##name,
    EXCUSES(X)
#undef X
};

/* Is it so? Then it is counted. Asked last, when everything else speaks for a violation. */
bool excused(struct journal *journal, enum excuse excuse, bool is_so);
/* The span that it allows, if it is so. */
uint64_t excused_ns(struct journal *journal, enum excuse excuse, bool is_so, uint64_t span_ns);
void excuses_next_episode(struct journal *journal);
/* Prints the share of all episodes so far in which each excuse was used. */
void excuses_print(const struct journal *journal, FILE *to);

#endif
