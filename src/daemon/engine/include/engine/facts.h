// SPDX-License-Identifier: MIT
/*
 * facts: what this node knows, as the map that docs/STATUS.md lists. Facts only: what is good or
 * bad about them is the tool's to say.
 */
#ifndef ENGINE_FACTS_H
#define ENGINE_FACTS_H

#include "conf/conf.h"
#include "core/core.h"
#include "core/discovery.h"
#include "engine/assignment.h"
#include "engine/checker_link.h"
#include "engine/evidence.h"
#include "engine/pack.h"
#include "engine/text.h"
#include "engine/udp.h"
#include "ipc/ipc.h"
#include "wire/wire.h"

/* What fails of a VIP's `mac`, as IPC_VIRTUAL_MAC says. */
struct mac_note {
    uint16_t fault; /* enum ipc_mac_fault */
    int32_t error;
};

struct facts {
    const struct conf *conf;
    const struct ipc_message *links; /* IPC_LINK of each VIP, as it was told last */
    const struct core_config *core_config;
    const struct core *core;
    const struct wire *wire;
    const struct udp_counters *udp;
    const struct checker_note *checks;    /* of each check */
    const struct service_note *services;  /* of each VIP */
    const struct assignment *assignments; /* of each VIP */
    const int32_t *routes;                /* of each route: -errno: why it is missing */
    const struct mac_note *macs;          /* of each VIP; may be NULL */
    const struct evidence *evidence;
    const struct redundancy *redundancy;
    const struct cause *causes;        /* of each VIP; may be NULL */
    uint8_t deployment;                /* enum ipc_deployment */
    const struct discovery *discovery; /* NULL: it does not run */
    uint64_t beacons_dropped;
    bool checker_lost;
    bool mute;             /* the last heartbeat could not be sent to any node */
    bool nameless;         /* this host has no address of a node, or another one has its name */
    bool has_vip;          /* `nameless`, because this host's own address is a VIP */
    struct mono retry;     /* until then, for the name; 0: for the address */
    bool running;          /* an own address is in use */
    bool drained;          /* this node, by an operator */
    uint32_t drained_vips; /* bit per VIP */
    int64_t drained_ms;    /* since the newest order for that, -1: not known */
    int64_t drained_by;    /* the user that gave it, -1: not known */
    bool drain_pending;    /* whether it is kept for the next start is not known yet */
    struct {
        uint64_t number; /* of requests that the last reload covered */
        bool pending;
        bool any;    /* one has ended */
        bool failed; /* the last one */
        const char *text;
    } reload;
    int drain_error; /* errno of why it is not, 0: it is */
    struct mono started;
    struct mono now;
};

/* Writes one map. */
void facts_pack(const struct facts *facts, struct pack *pack);

/* Parts of facts_pack(). */
void facts_pack_vips(const struct facts *facts, struct pack *pack);
void facts_pack_nodes(const struct facts *facts, struct pack *pack);
/* Packs the names of a set of VIPs, in configuration order. */
void facts_pack_vip_names(const struct facts *facts, struct pack *pack, const char *key,
                          uint32_t vips);

#endif
