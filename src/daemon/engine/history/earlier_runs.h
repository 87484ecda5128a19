// SPDX-License-Identifier: MIT
/*
 * earlier_runs: reads from the events of earlier runs which VIPs this node had, so that spreading
 * gives it the same ones again [SPEC R157]. It also reads how the last run ended, for the messages,
 * which checks passed in it, and whether this node was a second primary or a replica [SPEC R168].
 */
#pragma once

#include "common/clock.h"
#include "conf/conf.h"
#include "core/event.h"

#define EARLIER_OUTAGE_TEXT 232

struct earlier_runs {
    const struct conf *conf;
    uint8_t self;
    struct clock_text recent;  /* events from this time on may belong to a switchover */
    struct clock_text started; /* the start of this run */
    uint32_t count;            /* events read */
    uint64_t unsent;           /* bitmask of the VIPs that the core has yet to hear of */
    uint32_t held[VIPS_MAX];
    uint32_t in_use;           /* bit per VIP that has had a holder, and has not been free since */
    uint32_t second_primary;   /* bit per VIP for which this node was one in the end */
    uint32_t passed_checks;    /* bit per check that has passed in the last run */
    uint32_t failing_checks;   /* bit per check that has failed, as of the last event */
    uint32_t failed_lately;    /* bit per check that was failing at some time since `recent` */
    uint32_t failed_as_holder; /* those with which this node has released a VIP since then */
    bool was_running;          /* the last run has no clean shutdown */
    uint32_t reported; /* `count` a second ago, or UINT32_MAX once a crash has been reported */
    char outages[VIPS_MAX][EARLIER_OUTAGE_TEXT]; /* time and cause of an unfinished outage */
};

/* Call this at the start. `since_boot_ns` is the time since the first start after the host's last
 * boot. */
void earlier_runs_set_time(struct earlier_runs *runs, int64_t wall_ms, uint64_t since_boot_ns);
/* Reads one stored event, oldest first. Ignores what it does not understand. */
void earlier_runs_read(struct earlier_runs *runs, const char *event, size_t length);
/* Returns false if the core knows all that was read. */
bool earlier_runs_next(struct earlier_runs *runs, struct event *ret);
/* Returns true, once, if the last run ended uncleanly. Call every second. The stored events count
 * as complete once a second passes without a new one. */
bool earlier_runs_has_crash(struct earlier_runs *runs);
