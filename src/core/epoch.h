// SPDX-License-Identifier: MIT
#ifndef CORE_EPOCH_H
#define CORE_EPOCH_H

#include "state.h"

/* Learns from a newer record of that node. */
void epoch_heard(struct core *core, uint8_t node);
/* Sets the epoch of the tenure that begins now. */
void epoch_begin(struct core *core, uint8_t vip);

#endif
