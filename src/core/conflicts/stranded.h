// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Probes the neighbours of a holder that has lost its last peer. Its probes set its deadlines. */
void stranded_step(struct core *core);
