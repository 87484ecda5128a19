// SPDX-License-Identifier: MIT
#ifndef CORE_HEALTH_H
#define CORE_HEALTH_H

#include "state.h"

void health_init(struct core *core);
/* Nothing is known of the check yet; an empty slot passes. */
void health_begin(struct core *core, uint8_t check);
void health_result(struct core *core, uint8_t check, bool passed, bool is_final);
void health_timer(struct core *core);
struct mono health_deadline(const struct core *core);

/* Returns the id of the failing check that failed last, or ID_NONE. */
uint32_t health_failed_check(const struct core *core);

#endif
