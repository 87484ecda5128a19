// SPDX-License-Identifier: MIT
/*
 * state: joins the states of the engine's parts. Every part may read all of it. test/parts.py
 * checks that a member is changed, or passed to a function that changes it, only by the parts named
 * above it. In every callback, `arg` is the engine.
 */
#pragma once

#include "base/clock.h"
#include "core/view.h"
#include "diagnosis/diagnosis.h"
#include "history/history.h"
#include "hooks/hooks.h"
#include "inputs/inputs.h"
#include "ipc/status.h"
#include "links/links.h"
#include "network/network.h"
#include "peers/peers.h"
#include "pools/pools.h"
#include "report/report.h"
#include "requests/requests.h"
#include "sandbox/resident.h"
#include "status/status.h"
#include "step/step.h"

struct engine {
    /* Written by: engine */
    uv_prepare_t prepare;     /* arms `timer` before the loop waits */
    uv_timer_t bind;          /* retries until the first node address is bound */
    struct clock_timer timer; /* for `second_due` and all other deadlines */
    struct mono second_due;   /* next run of on_second() */
    struct mono refresh_due;
    int alive_fd; /* IPC_FD_OWN_ALIVE, or -1 */
    struct mono started;
    uint8_t deployment; /* enum ipc_deployment */
    /* The node cannot run: it has no node address, or another host uses its name. */
    bool status_only;
    bool own_address_is_vip; /* `status_only` because the host's own address is a VIP */
    struct mono retry;       /* when to retry the node name; 0: waiting for an address */
    bool warned_of_cluster;
    struct resident resident;

    /* Written by: engine inputs */
    bool running; /* a node address is bound and the core runs */
    struct conf conf;
    struct core_config core_config;
    uint64_t warned_of_key; /* bit per node: already warned about bad MACs */
    struct inputs inputs;

    /* Written by: engine inputs requests peers pools step diagnosis */
    uv_loop_t loop;
    struct mono now;  /* time of the last event; never decreases */
    bool has_changed; /* something has changed since the last refresh */

    /* Written by: engine inputs step */
    struct core *core;

    /* Written by: requests */
    struct requests requests;

    /* Written by: engine peers */
    struct peers peers;

    /* Written by: engine peers pools */
    struct pools pools;

    /* Written by: step */
    struct step step;

    /* Written by: inputs peers hooks */
    struct hooks hooks;

    /* Written by: engine requests report */
    struct report report;

    /* Written by: engine inputs pools step diagnosis */
    struct diagnosis diagnosis;

    /* Written by: engine inputs requests peers pools step hooks report */
    struct links links;

    /* Written by: engine report */
    struct history history;

    /* Written by: engine inputs requests peers step */
    struct network network;
};

static inline struct vip_view engine_vip(const struct engine *engine, uint8_t vip)
{
    struct vip_view view;

    core_view_vip(engine->core, vip, engine->now, &view);
    return view;
}

static inline struct check_view engine_check(const struct engine *engine, uint8_t check)
{
    struct check_view view;

    core_view_check(engine->core, check, engine->now, &view);
    return view;
}

/* Accepts NODE_NONE, for which the state is unknown and there is no record. */
static inline struct node_view engine_node(const struct engine *engine, uint8_t node)
{
    struct node_view view = {.state = MEMBER_UNKNOWN};

    if (node != NODE_NONE)
        core_view_node(engine->core, node, engine->now, &view);
    return view;
}

static inline uint64_t engine_peers(const struct engine *engine)
{
    return conf_nodes(&engine->conf) & ~(UINT64_C(1) << engine->core_config.self);
}

static inline bool engine_is_live(const struct engine *engine, uint8_t node)
{
    const enum member_state state = engine_node(engine, node).state;

    return state == MEMBER_ALIVE || state == MEMBER_SUSPECT;
}

/* A VIP's interface counts as up until the keeper reports otherwise. */
static inline bool engine_has_link(const struct engine *engine, uint8_t vip)
{
    const unsigned state = engine->inputs.interfaces[vip].reason;

    return state == 0 || state == IPC_LINK_UP;
}
