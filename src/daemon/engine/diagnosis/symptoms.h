// SPDX-License-Identifier: MIT
/*
 * symptoms: history that lets `vipgossip status` explain a silent node, a flapping VIP or missing
 * redundancy. No decision depends on it.
 */
#pragma once

#include <stdint.h>

#include "conf/change.h"
#include "conf/conf.h"
#include "core/action.h"
#include "core/core.h"
#include "core/discovery.h"
#include "core/view.h"
#include "ipc/checker.h"
#include "network/udp.h"
#include "wire/wire.h"

/* A series of occurrences. The episode lasts while they keep coming at about the same rate. */
struct episode {
    struct mono begun;
    struct mono last;
    uint32_t count; /* 0: no occurrence yet */
};

void episode_add(struct episode *episode, struct mono now);
/* Returns the number of occurrences in the current episode, or 0 if it has ended. */
uint32_t episode_count(const struct episode *episode, struct mono now);

/* Observations about one peer. A time of 0 means never. */
struct symptoms_node {
    struct mono alive;     /* when the node last started or came back */
    struct mono appeared;  /* likewise, or when it ended a suspicion */
    uint64_t mac_failures; /* this and the next: values of the counters at the last sample */
    uint64_t cluster_failures;
    struct mono wrong_key;     /* when a datagram last failed authentication */
    struct mono other_cluster; /* when a datagram for another cluster last arrived */
    enum udp_refusal refusal;  /* the last ICMP error */
    struct mono refused;
    struct episode silences;  /* times that the peer stopped responding */
    bool dead;                /* declared dead after unanswered probes */
    struct mono silent_since; /* when it was last heard before that */
    uint64_t ended;           /* wire_peer.ended at the last sample */
    struct episode duplicate; /* one count per second with datagrams from a duplicate node */
    struct mono drained;      /* when the peer was first seen drained */
    int loss_permille;        /* at the last sample */
    struct episode losses;    /* one count per second in which the loss rate has risen */
};

/* A holder that lost the VIP while it was running, because its host stalled or was unreachable. */
struct dropout {
    struct episode episode; /* counted when the node returns without having restarted */
    uint64_t length_ns;     /* of the silence; 0: unknown */
    uint8_t node;           /* NODE_NONE: this node */
    bool is_open;           /* the node has not returned yet */
};

/* Unplanned moves of a VIP across episodes, such as there and back every few minutes. */
struct move_series {
    struct episode moves;
    uint32_t episodes; /* number of episodes among these moves */
    uint8_t holder;    /* the holder after the last unplanned move */
};

/* A VIP's history from before a failover that this node's own isolation may have caused. */
struct doubt {
    enum {
        DOUBT_NONE,
        DOUBT_OPEN,
        DOUBT_CONFIRMED
    } state;
    uint8_t holder;
    struct episode moves;
    struct move_series series;
    struct dropout dropout;
};

/* The longest recent time between two steps of the core, which is how long this node has paused. */
struct gap {
    uint64_t length_ns;
    struct mono ended;
    struct mono last_step;
};

struct symptoms {
    struct symptoms_node nodes[NODES_MAX];
    struct dropout dropouts[VIPS_MAX];
    struct episode moves[VIPS_MAX]; /* holder changes of each VIP */
    struct move_series series[VIPS_MAX];
    struct doubt doubts[VIPS_MAX];
    struct episode stalls; /* stalls of this host longer than half an interval */
    uint64_t stalls_counted;
    struct gap gap;
    uint64_t unknown_senders; /* datagrams from unconfigured nodes */
    struct mono unknown_sender;
};

/* Measures this node's pauses. Call before each step of the core. */
void symptoms_step(struct symptoms *symptoms, struct mono now);
/* Skips the new stalls if pause_tolerance covers them. Call before symptoms_sample(). */
void symptoms_excuse_stalls(struct symptoms *symptoms, const struct conf *conf,
                            const struct core *core);
/* Samples the counters. Call every second. */
void symptoms_sample(struct symptoms *symptoms, const struct wire *wire, const struct core *core,
                     struct mono now);
void symptoms_refused(struct symptoms *symptoms, uint8_t node, enum udp_refusal why,
                      struct mono now);
/* Records a change. The caller must omit moves caused by a drain or a clean shutdown. */
void symptoms_change(struct symptoms *symptoms, const struct change *change, struct mono now);
/* Notes the first holder that this node sees, which is no move. */
void symptoms_first_holder(struct symptoms *symptoms, uint8_t vip, uint8_t holder);
/* Notes that this node lost the holder while it heard nobody. Call before symptoms_change(). */
void symptoms_doubt(struct symptoms *symptoms, uint8_t vip, uint8_t holder);
/* Notes a node's return. If that holder `still_holds`, the moves since then are taken back. */
void symptoms_resolve_doubt(struct symptoms *symptoms, uint8_t vip, uint8_t node, bool still_holds);
/* Returns the moves of a VIP in the current episode, or in a run of closely spaced episodes. The
 * count is 0 once the VIP is stable. */
struct episode symptoms_moves(const struct symptoms *symptoms, uint8_t vip, struct mono now);
/* Returns true if many of the peer's packets have been lost for a while, and still are. */
bool symptoms_is_lossy(const struct symptoms_node *node, struct mono now);
/* Forgets the nodes and VIPs that a reload has changed. */
void symptoms_forget(struct symptoms *symptoms, const struct conf_change *reload);

/* Tracks since when swarm nodes have had no daemon; 0 if they have one. `vipgossip status` decides
 * when that has lasted too long. */
struct redundancy {
    struct ipc_stack stack;
    struct mono missing_since[NODES_MAX]; /* indexed like `stack.nodes` */
};

/* Stores a swarm manager's list of the nodes that should run this daemon. */
void redundancy_set_stack(struct redundancy *redundancy, const struct ipc_stack *stack);

/* Updates the timestamps. Call every second while the core runs. */
void redundancy_sample(struct redundancy *redundancy, const struct conf *conf,
                       const struct discovery *discovery, struct mono now);
