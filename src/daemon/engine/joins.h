// SPDX-License-Identifier: MIT
/* joins: what status is told about `join` and the other seeds. */
#ifndef ENGINE_JOINS_H
#define ENGINE_JOINS_H

#include "conf/conf.h"
#include "core/discovery.h"
#include "engine/pack.h"

/* Packs the key "join": nil without discovery (NULL), and in a closed cluster. */
void joins_pack(const struct discovery *discovery, const struct conf *conf, struct pack *pack);

#endif
