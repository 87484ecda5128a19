// SPDX-License-Identifier: MIT
/*
 * event: everything that can happen to a node. The event is the only source of time.
 */
#ifndef CORE_EVENT_H
#define CORE_EVENT_H

#include "core/keep.h"
#include "core/message.h"
#include "core/mono.h"

enum event_type {
    EVENT_TIMER,       /* core_deadline() is reached, then every socket was emptied [SPEC R31] */
    EVENT_BEAT,        /* core_beat_deadline() is reached, and more is to be read [SPEC R10] */
    EVENT_MESSAGE,     /* an authenticated datagram */
    EVENT_ADDRESS,     /* what the kernel has done with the addresses of a VIP */
    EVENT_KEPT,        /* the state of the connections, after the last ACTION_KEEP */
    EVENT_FRAME,       /* another host uses an address of a VIP */
    EVENT_LINK_PROBE,  /* a link probe, or what came of one [SPEC R74, R75] */
    EVENT_PING,        /* what came of ACTION_VERIFY for a routed VIP [SPEC E2] */
    EVENT_FREED,       /* a router outside the cluster says that it gives a VIP up [SPEC R66] */
    EVENT_MAC,         /* the MAC address of the interface of a VIP is known, or another one */
    EVENT_OTHER_MAC,   /* that of another interface of this host, in the network of a VIP: the
                          kernel answers for the VIP there too */
    EVENT_UNREACHABLE, /* ICMP reports a peer's port closed; only a hint */
    EVENT_LINK,        /* the interface of a VIP went down or came up */
    EVENT_MUTE,  /* not one datagram of a heartbeat could be sent to anybody, or one could again */
    EVENT_DRAIN, /* the set of drained VIPs has changed */
    EVENT_CHECK, /* a check of this node has a result */
    EVENT_SWARM, /* what this node's Docker engine says of its swarm */
    EVENT_DISCOVERY, /* from core/discovery.h */
    EVENT_RETIRE,    /* VIPs that a reload is about to remove are given up [SPEC R47] */
    EVENT_ASSIGNED,  /* what the hook has done about a VIP that this node holds [SPEC E3] */
    EVENT_STOP,      /* shut down cleanly */
};

/* Who uses the address [EVENT_FRAME]. */
enum frame_here {
    FRAME_ELSEWHERE, /* another host, whose frame came */
    FRAME_HERE,      /* another program of this host has added it; there is no frame */
    FRAME_HERE_GONE, /* it has it no longer */
};

/* What happened on the link of a VIP [EVENT_LINK_PROBE]. */
enum link_news {
    LINK_REQUEST,  /* `mac` has sent a link probe with `rank` */
    LINK_REPLY,    /* the daemon at `mac` holds the VIP, and this node is to leave it there */
    LINK_RECEIVED, /* some frame arrived at `since` or later */
    LINK_NEIGHBOURS_PROBED, /* there was a neighbour to probe */
};

/* [EVENT_PING] */
enum ping_news {
    PING_VIP_REPLIED,  /* some host has the address */
    PING_CONFIRMED,    /* the request to the address has reached `node`, which holds the VIP */
    PING_NODE_REPLIED, /* from its own address: ICMP passes */
};

enum address_change {
    ADDRESS_ADDED,
    ADDRESS_REMOVED,
    ADDRESS_ADD_FAILED,
    ADDRESS_REMOVE_FAILED,
    ADDRESS_SHORTENED,     /* the kernel has the usual lifetime again, see ACTION_SOLE */
    ADDRESS_LOST_DEADLINE, /* the keeper removed all of them: this node missed its own deadline */
    ADDRESS_LOST_FOREIGN,  /* another program removed one */
    ADDRESS_LOST_LINK,     /* the interface went */
    ADDRESS_LOST_CONFLICT, /* another program has added it itself */
};

/* What this node's Docker engine says of its swarm [SPEC R59]. */
struct swarm_report {
    uint64_t own;   /* key of this node in its swarm; 0: it is in none */
    bool knows;     /* the engine is a manager, and the fields below are current */
    uint32_t index; /* of the swarm's log */
    uint16_t count;
    uint64_t exceptions[SWARM_EXCEPTIONS_MAX]; /* as in struct record_swarm; all, ascending */
};

struct event {
    enum event_type type;
    struct mono now;
    struct mono raw; /* CLOCK_MONOTONIC_RAW at the same moment: nothing slews it. Mode quorum
                        believes neither clock alone [SPEC R90] */
    union {
        const struct message_in *message; /* belongs to the caller */
        struct {
            uint8_t vip; /* index of core_config.vips */
            enum address_change change;
            int32_t error; /* errno of a failure, 0 otherwise */
        } address;
        struct {
            uint8_t vip;
            bool serves;    /* this host still accepts packets as the former holder */
            uint16_t count; /* of the connections that it serves, or KEPT_UNKNOWN */
            int32_t error;  /* errno: this host cannot keep connections */
            enum kept_obstacle obstacle;
            uint8_t obstacle_node;
            const uint16_t *forwarded; /* connections per node, or NULL; belongs to the caller */
            struct mono until;         /* the end of what an earlier run has left */
            bool needs_vip;            /* serving ended because a service needs the address */
        } kept;
        struct {
            uint8_t vip;
            uint16_t address; /* EVENT_FRAME: which one of the VIP's, from 0 */
            bool is_gateway;  /* EVENT_FRAME: from the default gateway, which may be a proxy */
            bool is_router;   /* EVENT_FRAME: the default gateway has the address itself */
            uint8_t here;     /* EVENT_FRAME: enum frame_here */
            uint8_t mac[6];   /* EVENT_MAC: all zero: there is no interface, or it has none */
        } frame;              /* EVENT_FRAME, EVENT_MAC; EVENT_OTHER_MAC: `mac` alone;
                                 EVENT_FREED: `vip` alone */
        struct {
            uint8_t vip;
            uint8_t rank;
            uint8_t mac[6];
            enum link_news news;
            struct mono since;
        } probe;
        struct {
            uint8_t vip;
            uint8_t node;     /* the holder that the request was for */
            uint16_t address; /* which one of the VIP's, from 0 */
            enum ping_news news;
        } ping;
        struct {
            uint8_t peer;
        } unreachable;
        struct {
            uint8_t vip;
            bool up;
        } link;
        struct {
            bool mute;
        } mute;
        struct {
            bool all;         /* drained for all VIPs */
            uint64_t vips;    /* bit per VIP that it is drained for, whatever `all` says */
            uint64_t ordered; /* bit per VIP that an operator drains with this event */
            uint64_t keep_ns; /* how long their connections may be kept [SPEC R70] */
        } drain;
        struct {
            uint8_t check; /* index of core_config.checks */
            bool passed;
            bool is_final; /* a failure that counts at once, whatever `fall` is */
        } check;
        struct {
            uint8_t check; /* index of core_config.checks: the one that has asked */
            const struct swarm_report *report; /* belongs to the caller */
        } swarm;
        struct {
            bool waits;  /* replies of other nodes may still come: claim nothing */
            bool barred; /* the cluster refuses this node: hold nothing */
        } discovery;
        struct {
            uint64_t vips; /* bit per VIP; replaces the previous set */
        } retire;
        struct {
            uint8_t vip;
            enum assigned state;
        } assigned;
    };
};

#endif
