// SPDX-License-Identifier: MIT
/* requests: serves the operator's commands. */
#pragma once

#include "ipc/setup.h"
#include "links/control.h"

struct engine;

/* The current round of key probes [SPEC K10]. */
struct keyprobe {
    uint64_t round;
    uint64_t replied;   /* bit per node that accepts the probed key */
    uint64_t use_first; /* bit per node that replied with this node's first key */
};

struct requests {
    struct {
        bool node;     /* the whole node is drained */
        uint32_t vips; /* bit per drained VIP, independent of `node` */
        int64_t since; /* last drain request, in ms since 1970; 0: unknown */
        int64_t by;    /* uid that requested the drain; -1: unknown */
    } drain;
    struct keyprobe keyprobe;
    struct mono migration_ends; /* unless `vipgossip migrate` reports again; 0: none is under way */
};

/* --- drain.c --- */

/* Loads the saved drain state. drain_start() passes it to the core. */
void drain_begin(struct engine *engine, const struct ipc_setup *setup);
void drain_start(struct engine *engine);
/* Ends the drain of the VIPs that a reload has replaced. */
void drain_reconfigure(struct engine *engine, uint32_t replaced);
/* Drains or undrains. Returns nullptr or a refusal. Must not be called from within step_feed(). */
const char *drain_set(struct engine *engine, const struct control_request *request);

/* --- take_request.c --- */

/* Takes VIPs to this node or releases them, and packs their names or a refusal. Must not be called
 * from within step_feed(). */
void take_request_serve(struct engine *engine, const struct control_request *request,
                        struct pack *pack);

/* --- message_request.c --- */

/* Sends a test message if `sends`, and packs the state of that test. */
void message_request_serve(struct engine *engine, bool sends, struct pack *pack);

/* --- migration_request.c --- */

/* Records whether a migration from keepalived is under way. */
void migration_request_serve(struct engine *engine, bool is_under_way);

/* --- keyprobe.c --- */

/* Serves the "keys" request. If `which` is "first" or "second", probes the peers with that key. */
void keyprobe_request(struct engine *engine, const char *which, struct pack *pack);

/* Records a reply to a key probe. `engine->inputs.message` must have been decoded from this
 * datagram. */
void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length);
