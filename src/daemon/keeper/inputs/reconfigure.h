// SPDX-License-Identifier: MIT
/* reconfigure: switches to a new configuration. */
#pragma once

#include "ipc/parent.h"

struct keeper;

struct reload {
    struct ipc_reload *offer; /* awaits the engine's decision; nullptr: none */
    uint32_t generation;      /* number of reloads applied */
    uint32_t answered;        /* offers that the engine accepted or refused */
};

/* Applies the pending reload if the engine accepted it (`error` is 0), otherwise discards it. */
void reconfigure_finish(struct keeper *keeper, int error);
