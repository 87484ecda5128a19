// SPDX-License-Identifier: MIT
/* history: the events of this run and of earlier ones. */
#pragma once

#include "history/earlier_runs.h"
#include "history/events.h"

struct history {
    struct events events;
    struct earlier_runs runs;
};
