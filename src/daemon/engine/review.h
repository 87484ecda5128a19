// SPDX-License-Identifier: MIT
#pragma once

#include "core/mono.h"

struct engine;

/* Judges all VIPs now. Call every second, and before the verdicts are shown. */
void review_run(struct engine *engine);
/* Does so if it is due, and returns the next deadline. Call before the loop waits. */
struct mono review_step(struct engine *engine);
