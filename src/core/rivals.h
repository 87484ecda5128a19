// SPDX-License-Identifier: MIT
#ifndef CORE_RIVALS_H
#define CORE_RIVALS_H

#include "state.h"

void rivals_look(struct core *core, uint8_t vip);
uint8_t rivals_better(const struct core *core, uint8_t vip);
bool rivals_is_deaf(const struct core *core, uint8_t node);
void rivals_forget(struct core *core, uint8_t node);
void rivals_judge_deafness(struct core *core, uint8_t vip);
/* Live nodes, beside this one, that claim or hold what that one claims or holds. */
uint64_t rivals_of(const struct core *core, uint8_t node);
void rivals_answer(struct core *core, uint8_t node);
/* A newer record of a node came: straight? With anything new in it? */
void rivals_introduce(struct core *core, uint8_t node, bool straight, bool is_new);

#endif
