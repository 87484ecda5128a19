// SPDX-License-Identifier: MIT
#ifndef CORE_VOTER_H
#define CORE_VOTER_H

#include "state.h"

void voter_init(struct core *core);
/* Takes note of the leases of a new configuration. */
void voter_configure(struct core *core);
void voter_answer(struct core *core, uint8_t peer);
bool voter_is_free(const struct record_vip *entry);
uint32_t voter_busy(const struct core *core, uint8_t node);
void voter_heard(struct core *core, uint8_t node, uint32_t busy_before);
void voter_left(struct core *core, uint8_t node);
void voter_released(struct core *core, uint8_t vip);
void voter_grant_own(struct core *core, uint8_t vip);
void voter_ask_anew(struct core *core, uint8_t vip);

#endif
