// SPDX-License-Identifier: MIT
/*
 * evidence: what this node notices beside the protocol, and what explains why another node is not
 * heard, or why a VIP moves again and again. Nothing is decided by it; `vipgossip status` shows it.
 */
#ifndef ENGINE_EVIDENCE_H
#define ENGINE_EVIDENCE_H

#include <stdbool.h>
#include <stdint.h>

#include "conf/change.h"
#include "conf/conf.h"
#include "core/action.h"
#include "core/core.h"
#include "core/discovery.h"
#include "core/view.h"
#include "engine/udp.h"
#include "ipc/checker.h"
#include "wire/wire.h"

/* Something that happens again and again: a spell lasts as long as it comes about as often as
 * before. */
struct spell {
    struct mono begun;
    struct mono last;
    uint32_t count; /* 0: it has never happened */
};

void spell_add(struct spell *spell, struct mono now);
/* How often it has happened in the spell that lasts; 0: none does. */
uint32_t spell_count(const struct spell *spell, struct mono now);

/* What was noticed of one other node; 0 is never. */
struct evidence_node {
    uint64_t mac_failures; /* of the wire's counters, at the last look */
    uint64_t cluster_failures;
    struct mono wrong_key;     /* a datagram in its name had a wrong MAC */
    struct mono other_cluster; /* one was of another cluster */
    enum udp_refusal refusal;  /* what came back last in place of an answer */
    struct mono refused;
    struct spell lapses;  /* it fell silent, and was heard again */
    bool dead;            /* silent, and not by order */
    uint64_t ended;       /* of the wire's counters */
    struct spell doubled; /* seconds in which a second daemon of its name spoke */
    struct mono drained;  /* since when it says that it is; 0: it does not */
};

/* A holder that lost the VIP because it fell silent, and ran all the time: its host stood still, or
 * the network to it was gone. */
struct fall {
    struct spell
        spell;    /* of those that are sure: the node was heard again, and had not restarted */
    uint8_t node; /* NODE_NONE: this one */
    bool is_open; /* it has not been heard again */
};

/* Moves of a VIP that nobody ordered, over pauses that end a spell: there and back every few
 * minutes is many short spells. */
struct unrest {
    struct spell moves;
    uint32_t spells; /* that have begun among them */
    uint8_t holder;  /* after the last change that nobody ordered */
};

struct evidence {
    struct evidence_node nodes[NODES_MAX];
    struct fall falls[VIPS_MAX];
    struct spell moves[VIPS_MAX]; /* of a VIP to another holder */
    struct unrest unrest[VIPS_MAX];
    struct spell stalls; /* of this host, longer than half an interval */
    uint64_t stalls_counted;
    uint64_t strangers; /* datagrams of nodes that the configuration does not have */
    struct mono stranger;
};

/* Compares the counters with those of the last look; to be called each second. */
void evidence_look(struct evidence *evidence, const struct wire *wire, const struct core *core,
                   struct mono now);
void evidence_refused(struct evidence *evidence, uint8_t node, enum udp_refusal why,
                      struct mono now);
/* Takes every change but the moves that a drain or the end of a daemon has caused. */
void evidence_change(struct evidence *evidence, const struct change *change, struct mono now);
/* The moves of a VIP in the spell that lasts, or in all that have followed each other closely.
 * Their count is 0 when the VIP has come to rest. */
struct spell evidence_moves(const struct evidence *evidence, uint8_t vip, struct mono now);
/* Forgets the nodes and VIPs that a reload has changed. */
void evidence_forget(struct evidence *evidence, const struct conf_change *reload);

/* All zero at the start. A time of 0 means that nothing is lacking. */
struct redundancy {
    struct {
        uint32_t id;
        struct mono since;
    } no_standby[CONF_VIPS_MAX];
    struct ipc_stack stack;
    struct mono missing_since[CONF_NODES_MAX]; /* of each node of the stack */
};

/* Takes what a manager says about the stack. */
void redundancy_take_stack(struct redundancy *redundancy, const struct ipc_stack *stack);

/* Runs each second while the core runs. */
void redundancy_look(struct redundancy *redundancy, const struct conf *conf,
                     const struct discovery *discovery, struct mono now);

#endif
