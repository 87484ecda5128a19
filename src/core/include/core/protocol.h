// SPDX-License-Identifier: MIT
/*
 * protocol: what a node of each protocol level can do [SPEC D9]. Code that must allow for older
 * peers tests a capability with members_can() or record_can(), and never compares levels.
 */
#pragma once

#include <stdbool.h>

/* The levels, named after the release that introduced each [SPEC F3]. */
enum protocol {
    PROTOCOL_FIRST,
    PROTOCOL_0_1,
    PROTOCOL_1_0,
    PROTOCOL_1_1,
    PROTOCOL_1_2,
    PROTOCOL_1_3,
    PROTOCOL_CURRENT = PROTOCOL_1_3,
};

enum capability {
    CAN_ACCEPT_RENEWALS,       /* accepts a renewal in place of an unchanged record [SPEC R16] */
    CAN_BE_PACED,              /* accepts fewer heartbeats from a node [SPEC R17] */
    CAN_EXPIRE_FAST,           /* its addresses expire after 1.7 T instead of 2 T [SPEC R3] */
    CAN_PRESERVE_CONNECTIONS,  /* exchanges lists of connections [SPEC C1] */
    CAN_WAIT_FOR_SOLE_HOLDER,  /* waits for a silent sole holder's addresses to expire [SPEC R49] */
    CAN_EXPECT_SHORT_LEASE,    /* knows that a holder may shorten its lease [SPEC R93] */
    CAN_YIELD_TO_TAKE,         /* gives way to a node that runs `vipgossip take` */
    CAN_SPREAD,                /* spreads the VIPs over nodes of equal rank */
    CAN_SHOW_PENDING_CHECKS,   /* "unhealthy" with no failed check means "no result yet" */
    CAN_ELECT_DISPUTED,        /* elects a node whose candidacy is disputed [SPEC R51] */
    CAN_DEFER_TO_HOLDER,       /* leaves a VIP to a healthier holder that stalls [SPEC R48] */
    CAN_WITHDRAW_CLAIM,        /* ends its claim when the holder recovers [SPEC R52] */
    CAN_SETTLE_BEFORE_RELEASE, /* lets an election settle before it releases a VIP */
    CAN_REPLY_TO_ECHO,         /* replies to echo requests on a VIP's link */
    CAN_REPORT_CONTACT,        /* its record describes its contact with clients [SPEC R67] */
    CAN_REPORT_WEBHOOK,        /* its record says whether it has a webhook */
    CAN_RANK_BY_SHORTFALL,     /* compares the nodes' containers for a pool address [SPEC R139] */
    CAN_HASH_SERVICE_CHECKS,   /* hashes only the checks of a VIP's service, not all [SPEC F8] */
    CAPABILITY_COUNT,
};

/* Sets of levels. */
#define PROTOCOL_ONLY(level)  (1U << (level))
#define PROTOCOL_SINCE(level) (~0U << (level))

static inline bool protocol_can(enum protocol level, enum capability capability)
{
    static const unsigned levels[CAPABILITY_COUNT] = {
        [CAN_ACCEPT_RENEWALS] = PROTOCOL_SINCE(PROTOCOL_0_1),
        [CAN_BE_PACED] = PROTOCOL_SINCE(PROTOCOL_0_1),
        [CAN_EXPIRE_FAST] = PROTOCOL_SINCE(PROTOCOL_0_1),

        [CAN_PRESERVE_CONNECTIONS] = PROTOCOL_SINCE(PROTOCOL_1_0),

        [CAN_WAIT_FOR_SOLE_HOLDER] = PROTOCOL_SINCE(PROTOCOL_1_1),
        [CAN_EXPECT_SHORT_LEASE] = PROTOCOL_SINCE(PROTOCOL_1_1),
        [CAN_YIELD_TO_TAKE] = PROTOCOL_SINCE(PROTOCOL_1_1),
        [CAN_SPREAD] = PROTOCOL_SINCE(PROTOCOL_1_1),
        [CAN_SHOW_PENDING_CHECKS] = PROTOCOL_SINCE(PROTOCOL_1_1),
        [CAN_ELECT_DISPUTED] = PROTOCOL_SINCE(PROTOCOL_1_1) | PROTOCOL_ONLY(PROTOCOL_FIRST),

        [CAN_DEFER_TO_HOLDER] = PROTOCOL_SINCE(PROTOCOL_1_2),
        [CAN_WITHDRAW_CLAIM] = PROTOCOL_SINCE(PROTOCOL_1_2),

        [CAN_SETTLE_BEFORE_RELEASE] = PROTOCOL_SINCE(PROTOCOL_1_3),
        [CAN_REPLY_TO_ECHO] = PROTOCOL_SINCE(PROTOCOL_1_3),
        [CAN_REPORT_CONTACT] = PROTOCOL_SINCE(PROTOCOL_1_3),
        [CAN_REPORT_WEBHOOK] = PROTOCOL_SINCE(PROTOCOL_1_3),
        [CAN_RANK_BY_SHORTFALL] = PROTOCOL_SINCE(PROTOCOL_1_3),
        [CAN_HASH_SERVICE_CHECKS] = PROTOCOL_SINCE(PROTOCOL_1_3),
    };

    return (levels[capability] & PROTOCOL_ONLY(level)) != 0;
}
