// SPDX-License-Identifier: MIT
/*
 * record: what one node says of itself. The election is a function of the newest records of the
 * live nodes and of nothing else.
 *
 * Nodes and VIPs are named by the first four bytes of a hash of their name, never by their position
 * in a file, so two nodes with different files still mean the same. 0 is no name; `vipgossipd -t`
 * refuses a collision.
 */
#ifndef CORE_RECORD_H
#define CORE_RECORD_H

#include <stdint.h>

#include "core/limits.h"

#define ID_NONE 0U

enum record_flag {
    RECORD_HEALTHY = 1U << 0,
    RECORD_DRAINED = 1U << 1,
    RECORD_WITNESS = 1U << 2,
    RECORD_LEAVING = 1U << 3,       /* this incarnation ends with this record */
    RECORD_SEES_MAJORITY = 1U << 4, /* mode quorum */
};
#define RECORD_FLAGS_ALL 0x1FU

/* Capabilities of a node. The bits are part of the protocol, and are never reused. */
enum record_understands {
    RECORD_RENEWAL = 1U << 0, /* renewals without a new signature [SPEC R16] */
    RECORD_RETIRED = 1U << 1, /* ignored; an earlier release sends it with RECORD_FAST */
    RECORD_PACE = 1U << 2,    /* fewer heartbeats than the record promises [SPEC R17] */
    RECORD_FAST = 1U << 3,    /* its own addresses live for 1.7 T at most, not 2 T [SPEC R3] */
    RECORD_DEAF = 1U << 4,    /* a state, not an ability: it receives nothing at all [SPEC R78] */
    RECORD_WAITS = 1U << 5,   /* it waits for the addresses of a silent sole holder [SPEC R49] */
    RECORD_LISTS = 1U << 6,   /* it exchanges lists of connections [SPEC C1] */
    RECORD_SOLE = 1U << 7,    /* a state: an address may outlive its deadlines [SPEC R48] */
};
#define RECORD_UNDERSTANDS_ALL \
    (RECORD_RENEWAL | RECORD_PACE | RECORD_FAST | RECORD_WAITS | RECORD_LISTS)

/* seq of the last will: nothing of an incarnation comes after it [SPEC R44]. */
#define RECORD_SEQ_WILL UINT64_MAX

enum vip_mode {
    VIP_AVAILABLE,
    VIP_QUORUM,
    VIP_MODE_COUNT,
};

/* May the node take the VIP? */
enum vip_ready {
    VIP_READY_NO,     /* no candidate, in fault, not started, leaving */
    VIP_READY_VACANT, /* only if nobody holds or claims it (preempt_delay runs, or the holder does
                         not hear this node) */
    VIP_READY_YES,
    VIP_READY_COUNT,
};

enum vip_state {
    VIP_STANDBY,
    VIP_CLAIMING,
    VIP_HOLDING,
    VIP_RELEASING,
    VIP_FAULT, /* the kernel refused, or somebody else owns the address */
    VIP_STATE_COUNT,
};

/* "standby", "claiming", "holding", "releasing", "fault". */
const char *vip_state_name(enum vip_state state);

/* Progress of the holder's hook in assigning the addresses at the provider [SPEC E3]. The values
 * are part of the protocol. */
enum assigned {
    ASSIGNED_UNKNOWN, /* no holder, no hook, or an earlier release */
    ASSIGNED_PENDING,
    ASSIGNED_YES,
    ASSIGNED_NO,
    ASSIGNED_COUNT,
};

/* "unknown", "pending", "done", "failed". */
const char *assigned_name(enum assigned assigned);

#define KEPT_UNKNOWN UINT16_MAX /* some, not counted yet */

struct record_vip {
    uint32_t vip;       /* id of its name; ID_NONE: nothing, in a node's own record only */
    uint32_t addresses; /* hash of its addresses, to see that files differ */
    uint32_t lease_ms;
    uint32_t elects;      /* whom this node elects, or ID_NONE */
    uint32_t released_to; /* last successor, itself: released without one; or ID_NONE */
    uint8_t mode;         /* enum vip_mode */
    uint8_t ready;        /* enum vip_ready */
    uint8_t state;        /* enum vip_state */
    uint8_t priority;     /* in effect: with the weights of checks, 1..255 */
    uint8_t unhealthy;    /* 1: a check that is for this VIP alone fails on the author */
    uint8_t drained;      /* 1: the author is to hold this VIP last */
    uint16_t kept;        /* connections that the author serves, though it does not hold the VIP */
    uint32_t assigned;    /* enum assigned; this wide so that the struct has no padding */
};

/* A node that the author does not hear directly, and the relays through which it wants to hear of
 * it. */
struct record_unheard {
    uint32_t node;
    uint32_t relays[RELAYS_MAX]; /* ID_NONE: no choice */
};

/* The availability of a node in its swarm, as managers set it. Only ever added to: the numbers are
 * part of the protocol. */
enum availability {
    AVAILABILITY_UNKNOWN, /* in no swarm, or no manager has said yet */
    AVAILABILITY_ACTIVE,
    AVAILABILITY_PAUSED,
    AVAILABILITY_DRAINED,
    AVAILABILITY_COUNT,
};

/* In Docker's words: "unknown", "active", "pause", "drain". */
const char *availability_name(enum availability availability);

/* How much of the swarm a manager's report covers. */
enum swarm_word {
    SWARM_REPORT_NONE,  /* not a manager, or no current data */
    SWARM_REPORT_PART,  /* the keys from the first to the last exception */
    SWARM_REPORT_WHOLE, /* all nodes; those not listed are active */
    SWARM_REPORT_COUNT,
};

/* A node that is not active: its key (the hash of its NodeID without the last two bits) and its
 * enum availability in those. */
#define EXCEPTION_AVAILABILITY UINT64_C(3)

/* The author's view of its swarm [SPEC F7]. */
struct record_swarm {
    uint8_t availability; /* enum availability: the author's own, as it believes */
    uint8_t word;         /* enum swarm_word */
    uint8_t exception_count;
    uint32_t index;                      /* of the swarm's log; higher is newer */
    uint64_t exceptions[EXCEPTIONS_MAX]; /* ascending, wrapping around */
};

/* A MAC address is a number: its first byte in the highest of 48 bits. */
#define MAC_NONE  UINT64_C(0)
#define MAC_MAX   UINT64_C(0xFFFFFFFFFFFF)
#define MAC_GROUP (UINT64_C(1) << 40) /* no host has one with this bit */

/* How many other interfaces of a node its peers remember [SPEC R82]. */
#define OTHER_MACS 4

/* The author's view of one VIP's link. The VIPs take turns [SPEC F8]. */
struct record_link {
    uint32_t vip;      /* id of its name; ID_NONE: nothing is said */
    uint64_t own;      /* MAC of the author's interface, or MAC_NONE */
    uint64_t seen;     /* MAC of a foreign host that uses the VIP, or MAC_NONE */
    uint32_t verifies; /* id of the holder that answers the author for it, or ID_NONE */
    uint32_t misses;   /* id of the holder that does not, or ID_NONE [SPEC R87] */
    uint64_t other;    /* of another interface of the author's, MAC_NONE: none */
};

struct record {
    uint32_t node;        /* id of its canonical name */
    uint64_t incarnation; /* random at each start */
    uint64_t seq;         /* rises with every record that is published */
    uint32_t interval_ms; /* T of the author */
    uint32_t next_ms;     /* X: the author's next heartbeat comes within this */
    uint32_t config;      /* hash of what has to be the same on all nodes */
    uint8_t flags;        /* enum record_flag */
    uint8_t unheard_count;
    uint8_t vip_count;
    struct record_unheard unheard[UNHEARD_MAX];
    struct record_vip vips[VIPS_MAX];
    struct record_swarm swarm;
    struct record_link link;
    uint8_t understands;         /* enum record_understands, and what later releases add */
    uint8_t anchor[TOKEN_BYTES]; /* of the chain that renews it, opaque to the core; 0: none does */
    uint32_t epoch;              /* the highest that the author knows of [SPEC E1]; 0: none */
    uint32_t failed_check;       /* id of the name of the check that failed last and still fails, or
       ID_NONE; only for people */
};

#endif
