// SPDX-License-Identifier: MIT
#pragma once

#include "election/group.h"

/* Begins or releases this node's take of `vips` and their groups. */
void take_apply(struct core *core, uint64_t vips, bool releases);
/* Learns of later takes from the node's record. */
void take_on_record(struct core *core, uint8_t node);
/* Ends this node's takes that are over, and reports each change of a VIP's taker. */
void take_step(struct core *core);

/* Returns record_vip.take for this node's record. */
uint32_t take_record_field(const struct core *core, uint8_t vip);
/* Has this node taken the VIP, while no check has failed? */
bool take_applies(const struct core *core, uint8_t vip, const struct group_fitness *group);
/* Raises this node's priority to the top while its take applies. */
void take_raise_fitness(const struct core *core, uint8_t vip, struct group_fitness *group);
/* Returns the readiness with which this node does not outrank another node's take. */
enum vip_ready take_give_way(const struct core *core, uint8_t vip,
                             const struct group_fitness *group);
void take_reload(struct core *core, const struct core_reload *reload);
