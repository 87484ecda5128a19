// SPDX-License-Identifier: MIT
/*
 * excuses: all that the judge allows a cluster beyond the letter of a rule, each with the reason.
 * Nothing else is excused. An episode is the time from one fault to the next. Each excuse counts
 * the episodes in which it kept a judgement from a violation, alone or with others. A campaign
 * prints these shares, and campaign.py fails when one grows.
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
    X(ASLEEP, "S1", "a host that sleeps is reached by nobody")                                     \
    X(BOTH_STAND, "S1", "neither engine nor keeper is scheduled, and the lease is short")          \
    X(UNHEARD, "S1", "nobody removes the address, and its node may not have kept the votes")       \
    X(CLONED, "S1", "two machines vote under one name, or did within a lease")                     \
    X(NOT_REMOVED, "S2", "nobody removes the address: no keeper, or a kernel that refuses")        \
    X(AT_ONCE, "S2", "two that claimed at once have not met yet")                                  \
    X(PARTED, "S2", "a partition has separated them, and neither had to notice it yet")            \
    X(PUT_BACK, "R69", "who puts an address back is no new holder")                                \
    X(MEET_LATE, "S2", "two holders meet later under loss, or through a third node")               \
    X(TWO_CLOCKS, "S2", "the keeper of a stalled engine goes by a clock of its own")               \
    X(LATE_KEEPER, "S2", "its timer runs late")                                                    \
    X(INTERVALS, "R40", "who starts does not know the interval of a node that is not scheduled")   \
    X(UNCONFIRMED, "R20", "a node that restarted behind a one-way cut cannot prove that it runs")  \
    X(UNNAMED, "R47", "two live nodes are not in each other's configuration: a partition")         \
    /* a VIP that nobody has: what comes on top of a detection and T/2 */                          \
    X(MANY_DEAD, "S3", "more than three nodes died together")                                      \
    X(HELLO, "S3", "a node says hello meanwhile")                                                  \
    X(REJOIN, "R40", "a node whose link is back waits for a node that it lost with it")            \
    X(LOSS, "S3", "datagrams are lost")                                                            \
    X(WIRE, "R66", "who knows of no holder asks the wire first")                                   \
    X(INDIRECT, "S3", "nodes hear each other only through another one")                            \
    X(OLD_NEWS, "S3", "what lay in the sockets of a node that was not scheduled is passed on")     \
    X(PATIENCE, "R30", "a dead node had said that it does not hear who waits for it")              \
    X(SLOW_BEFORE, "S3", "paths were slower before, and their round trips are still measured")     \
    X(VOTES, "S3", "the votes of a former holder have to end")                                     \
    X(OTHER_VOTERS, "R101", "a vote counts only among nodes with the same set of voters")          \
    X(ABSTENTION, "R99", "a voter that has started says nothing at first")                         \
    /* a client that is not served */                                                              \
    X(UNSEEN, "S7", "a second holder came and went behind a partition; keepalived does no better") \
    /* who did not do its duty, or did what nobody needed */                                       \
    X(BACK_OFF, "R65", "a node waits, for its kernel refused or its successor did not come")       \
    X(LEFT_BEHIND, "S6", "the kernel removes what a dead daemon left: no VIP moves")               \
    X(WITNESS, "S2", "who has just started, or was frozen, is no witness against others")          \
    X(SLEWED, "S2", "clocks are wrong by more than 1 %")                                           \
    X(ASKS_FIRST, "R40", "a reload has made the successor say hello just after its claim")         \
    X(UNFIT, "R63", "the successor cannot take it: its kernel, its interface")                     \
    X(ANOTHER, "R63", "the successor elects somebody who came back since, or has just died")       \
    X(NAME_STAYS, "R67", "whose name stays in a record is announced against when it goes")         \
    X(WINDOW, "D5", "another incarnation has pushed the window of this one out")                   \
    X(BESIDE, "R23", "of two that run under one name either may be believed")                      \
    X(HELD_BACK, "S5", "who holds datagrams back makes them look younger")

/* Three things are no excuses, but what the judge takes the world for: a path that keeps back what
 * it carries is cut, and what it hands over late ends the good conditions; they are not good
 * while two machines run under one name; and in mode quorum a candidate is who hears a majority and
 * is heard by it, straight and both ways [SPEC R91, R98]. */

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
