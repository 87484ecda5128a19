// SPDX-License-Identifier: MIT
#pragma once

#include "core/core.h"
#include "core/view.h"

/* State for probing all peers after a VIP's interface has come back up [SPEC R40]. */
struct vip_hello {
    bool runs;
    uint8_t rounds;
    struct mono since;
    struct mono until;
};

/* State for probing new members only, which does not delay any claim [SPEC J16]. */
struct greeting {
    uint64_t nodes; /* new members that have not replied yet */
    uint8_t rounds;
    struct mono next;
};

/* Tracks a link outage, from the loss until the peers have been probed again [SPEC R40]. */
struct rejoin {
    struct mono lost;     /* when the link was first lost; 0: it is not */
    struct mono down;     /* start of the current outage; 0: none */
    struct mono resolved; /* when the kernel will have resolved its neighbours */
    uint64_t unreached;   /* live peers that did not hear this node before the loss */
};

/* State of a VIP that no other node could take over [SPEC R48]. */
struct sole {
    bool is_sole;
    bool is_ordered;          /* the keeper is extending the deadlines */
    bool lingers;             /* the addresses may still have the extended lifetime */
    uint32_t retries;         /* consecutive early retries */
    struct mono probed_until; /* until then, a link probe counts as proof of a standby */
};

/* Whether this node would take a VIP [SPEC R51]. */
struct readiness {
    enum vip_ready ready;
    enum reason reason; /* the first reason to stand back, or REASON_NONE */
    bool is_able;       /* at most a preference holds this node back */
};

/* Why a node wants to give a VIP up. Both may apply, whereas a tier shows only the drain. */
#define MOTIVE_UNHEALTHY 1U
#define MOTIVE_DRAINED   2U

/* The circumstances of a release to a successor [SPEC R65]. */
struct release {
    uint64_t incarnation; /* the successor's, if its claim waited only for this node; else 0 */
    unsigned motives;     /* this node's */
    bool is_contested;    /* a third node has claimed the VIP meanwhile */
};

/* The state machine of one VIP. */
struct arbiter {
    enum vip_state state;
    enum reason reason;
    struct readiness readiness;
    int32_t error;
    uint32_t epoch;         /* epoch under which a routed VIP is held [SPEC E1] */
    enum assigned assigned; /* progress of the hook that assigns the addresses [SPEC E3] */
    bool in_kernel;         /* the kernel has confirmed the addresses */
    bool adding;            /* ACTION_ADDRESS_ADD is pending */
    bool removing;          /* ACTION_ADDRESS_REMOVE is pending */
    bool link_down;
    struct vip_hello vip_hello;
    struct rejoin rejoin;
    struct sole sole;
    bool deaf;           /* gave the VIP up to a lower-ranked holder that cannot hear this node */
    uint8_t elected;     /* result of the last election */
    uint8_t holder;      /* the holder last reported with CHANGE_HOLDER */
    uint8_t released_to; /* the successor, until it holds the VIP */
    struct mono settled_at; /* of the election; no planned move before then [SPEC R62] */
    struct mono held_since; /* when `state` last became VIP_HOLDING */
    struct mono released_at;
    uint32_t successor_id; /* id of the successor (or this node) until `successor_until` */
    struct mono successor_until;
    struct mono requested_at;
    struct mono until;        /* the last deadline given to the keeper */
    struct mono until_before; /* the previous deadline */
    struct mono extended;     /* when `until` was last extended */
    struct mono holder_since;
    struct mono unheld_since; /* MONO_NEVER while held */
    struct mono vacant_since; /* MONO_NEVER while held or claimed */
    struct mono tests_began;  /* start of the tests before a claim; 0: none are running */
    uint8_t claim_rounds;
    struct mono claim_next;
    struct mono waits_since; /* start of the wait for the other `claimants` */
    uint64_t claimants;
    bool was_held; /* the VIP had a holder at the claim's previous step */
    uint8_t probe_rounds;
    bool ever_held; /* some node has held the VIP since this one started */
    bool answered;  /* another host replied to a probe or announced the address */
    uint8_t answered_mac[6];
    struct mono probe_next;
    struct mono freed; /* when a foreign host released the VIP; 0: never */
    uint8_t vip_announce;
    struct mono announce_next;
    uint32_t fault_count;
    struct mono faulted;
    struct mono retry_at;
    uint64_t contenders;        /* other live nodes that are holding or releasing the VIP */
    bool may_yield;             /* may give the VIP up to a holder that cannot hear this node */
    struct mono silent_until;   /* reception has resumed; announce nothing until then */
    struct mono announce_from;  /* likewise: new addresses are probed, or a yield may follow */
    struct mono isolated_until; /* see own_is_isolated(); MONO_NEVER until anything arrives */
    struct mono stranded_at;    /* start of an isolation that began while holding; otherwise 0 */
    bool has_searched;          /* has searched for other holders since the takeover */
    uint8_t contender;          /* the second holder last reported, or NODE_NONE */
    uint64_t yielded;           /* live nodes that report a release to this node */
    uint64_t released;          /* live nodes that report any release */
    uint64_t unlisted;          /* live nodes whose records do not list the VIP */
    uint64_t seen;              /* live nodes at the last check for a split brain */
    struct mono deaf_since;     /* when the split brain began */
    struct release last_release;
    uint8_t refused;               /* a successor that failed to take the VIP */
    struct release missed_release; /* the one that it failed to follow */
    uint32_t refused_count;
    struct mono refused_until;
    uint32_t foreign_removals;
    struct mono removal_reported; /* rate limit: log no further removal until then */
};

/* Connections of a VIP that outlive a switchover. */
struct preserved {
    bool serves;       /* this host accepts packets for the VIP without holding it */
    bool relays;       /* the last release was a switchover with a known successor */
    bool adopts;       /* an earlier run may have left connections; no report has come yet */
    bool is_due;       /* send the next order even if it is unchanged */
    bool owes_list;    /* no successor at release: send the connection list later */
    bool may_have_had; /* this host may have had the VIP, perhaps under an earlier daemon */
    bool has_moved;    /* this daemon has passed the VIP to a known successor */
    uint8_t move;      /* number of releases */
    uint8_t successor; /* the node that gets the connection list, or NODE_NONE */
    uint16_t count;    /* number of connections served, or PRESERVED_UNKNOWN */
    struct mono until; /* when serving ends */
    enum reason ended; /* why `count` fell to 0 */
    int32_t error;     /* errno; this and the next three fields are from EVENT_PRESERVED */
    enum preserve_obstacle obstacle;
    uint8_t obstacle_node;
    uint16_t forwarded[NODES_MAX];
    struct preserve_order last_order;
    enum preserve_role role; /* the role last reported with CHANGE_PRESERVED */
};

/* The other holders that were sent a node's record [SPEC R13]. */
struct introduction {
    uint64_t sent_to;
    struct mono since;
};

enum phase {
    PHASE_HELLO, /* probing all peers; no claims yet */
    PHASE_SERVING,
    PHASE_STOPPING, /* releasing everything */
    PHASE_LEAVING,  /* all released; notifying the peers */
    PHASE_STOPPED,
};

/* The rounds of datagrams that a start and a shutdown send. */
struct phases {
    uint8_t rounds; /* sent in PHASE_HELLO or PHASE_LEAVING */
    struct mono started;
    struct mono next;
    struct mono hello_next; /* time of the next probes after a VIP's link came back */
    struct greeting greeting;
    bool is_booting;    /* this node has held no VIP since its host booted */
    bool has_joins;     /* discovery has added members since the start */
    uint8_t crowd_turn; /* the slot at which the next probes of new members start */
    uint64_t stop_vips; /* bitmask of VIPs that the shutdown released */
};
