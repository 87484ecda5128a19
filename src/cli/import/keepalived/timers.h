// SPDX-License-Identifier: MIT
/* timers: how long keepalived waits, after it has corrected or ignored an instance's settings. */
#pragma once

#include "keepalived/model.h"

struct timers {
    int64_t advert_ms;        /* advert_int, after rounding */
    int down_adverts;         /* the adverts that a backup may miss */
    int64_t master_down_ms;   /* the longest that a backup waits after the last advert */
    int64_t patience_ms;      /* a backup never preempts a master that ranks lower this briefly */
    bool preempts;            /* also true if keepalived ignores a nopreempt */
    int64_t preempt_delay_ms; /* 0 if state MASTER cancels it */
    int64_t return_ms;        /* covers the time from a start or a fault's end to preemption */
};

/* Returns the timers of an instance. `globals` are those of the instance's node. */
struct timers timers_compute(const struct instance *instance, const struct globals *globals);
