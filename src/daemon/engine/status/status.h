// SPDX-License-Identifier: MIT
/* status: builds the reply to `vipgossip status`, and changes nothing. */
#pragma once

#include "base/pack.h"

struct engine;

/* --- status_reply.c, status_vips.c, status_nodes.c, status_pools.c --- */

/* Packs the status map that STATUS.md describes, as of `engine->now`. The command-line tool, not
 * the engine, derives problems from it. */
void status_reply_pack(const struct engine *engine, struct pack *pack);

void status_pack_vips(const struct engine *engine, struct pack *pack);
void status_pack_nodes(const struct engine *engine, struct pack *pack);
/* Packs the keys that only a pool address has, and its "service". */
void status_pack_pool(const struct engine *engine, uint8_t vip, struct pack *pack);
void status_pack_mistakes(const struct engine *engine, struct pack *pack);
/* Packs the names of a set of VIPs, in configuration order. */
void status_pack_vip_names(const struct engine *engine, struct pack *pack, const char *key,
                           uint32_t vips);
