// SPDX-License-Identifier: MIT
#pragma once

#include "core/mono.h"

struct engine;

/* Judges all VIPs now. Call every second, and before the verdicts are shown. */
void refresh_verdicts(struct engine *engine);
/* Refreshes the verdicts if that is due, and returns the next deadline. Call before the loop
 * waits. */
struct mono refresh_step(struct engine *engine);
