// SPDX-License-Identifier: MIT
/*
 * signs: the part of the facts that explains why a node is not heard, or why a VIP moves again and
 * again. Each function writes its pairs into a map that the caller has begun.
 */
#ifndef ENGINE_SIGNS_H
#define ENGINE_SIGNS_H

#include "engine/facts.h"

void signs_pack_host(const struct facts *facts, struct pack *pack);
void signs_pack_vip(const struct facts *facts, uint8_t vip, struct pack *pack);
void signs_pack_node(const struct facts *facts, uint8_t node, const struct record *record,
                     struct pack *pack);
void signs_pack_reason(const struct facts *facts, uint8_t vip, enum reason reason,
                       struct pack *pack);

#endif
