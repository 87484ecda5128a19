// SPDX-License-Identifier: MIT
/*
 * migration_request: records that `vipgossip migrate` is under way, or has ended. The daemon
 * cannot see by itself that keepalived serves a VIP on another host, that it is still stopping on
 * this one, or that it has stopped for good.
 */
#include "state.h"

/* The report expires, so that a command that was killed cannot hide a later outage. */
#define REPORT_VALID_NS (30 * NS_PER_S)

void migration_request_serve(struct engine *engine, bool is_under_way)
{
    const struct mono now = clock_now();

    engine->has_changed |= is_under_way != mono_before(now, engine->requests.migration_ends);
    engine->requests.migration_ends =
        is_under_way ? mono_add(now, REPORT_VALID_NS) : (struct mono){};
    if (!is_under_way)
        step_feed(engine, &(struct event){.type = EVENT_MIGRATED});
}
