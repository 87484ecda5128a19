// SPDX-License-Identifier: MIT
/* timers: how long keepalived waits, after it has corrected or ignored an instance's settings. */
#pragma once

#include "keepalived/model.h"

struct timers {
    int64_t advert_ms;        /* advert_int, after rounding */
    int down_adverts;         /* the adverts that a backup may miss */
    int64_t preempt_delay_ms; /* 0 if keepalived ignores it */
    const char *why_ignored;  /* what cancels a preempt_delay, such as "state MASTER"; or NULL */
    int64_t return_ms;        /* the longest time from a start or a fault's end to preemption */
};

/* Returns the timers of an instance. `globals` are those of the instance's node. */
struct timers timers_compute(const struct instance *instance, const struct globals *globals);
