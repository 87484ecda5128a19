// SPDX-License-Identifier: MIT
/* joins: what status is told about `join` and the other seeds. */
#ifndef ENGINE_JOINS_H
#define ENGINE_JOINS_H

#include "core/discovery.h"
#include "engine/pack.h"

/* Packs the key "join": nil without discovery (NULL), and in a closed cluster. */
void joins_pack(const struct discovery *discovery, struct pack *pack);

#endif
