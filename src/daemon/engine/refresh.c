// SPDX-License-Identifier: MIT
/* refresh: brings the diagnosis up to date soon after a change, and reports the new verdicts. */
#include "refresh.h"

#include "state.h"

/* The changes of one move come in a burst, and the move should not wait for their verdict. */
#define BURST_NS (20 * NS_PER_MS)

static const char *service_of(const struct engine *engine, uint8_t vip)
{
    const char *name = engine->conf.vips[vip].pool != 0 ? demand_find(engine, vip).name : nullptr;

    return name != nullptr ? name : "";
}

/* A pool address that is free at startup is no news. */
static bool is_news(const struct verdict_state *before, const struct verdict_state *after)
{
    if (before->cause == CAUSE_STARTING && after->value == VERDICT_UNUSED)
        return false;
    return before->value != after->value || before->is_intended != after->is_intended;
}

void refresh_verdicts(struct engine *engine)
{
    engine->has_changed = false;
    engine->refresh_due = MONO_NEVER;
    if (!engine->running || engine->step.ending)
        return;
    engine->now = mono_max(engine->now, clock_now());
    EACH_BIT (vip, conf_vips(&engine->conf)) {
        const struct verdict_state before = engine->diagnosis.verdicts[vip];

        verdicts_judge(engine, vip, service_of(engine, vip));
        if (is_news(&before, &engine->diagnosis.verdicts[vip]))
            event_log_verdict(engine, vip, before.value);
        engine->refresh_due = mono_min(
            engine->refresh_due, verdict_deadline(&engine->diagnosis.verdicts[vip], engine->now));
    }
    if (mono_before(engine->now, engine->requests.migration_ends))
        engine->refresh_due = mono_min(engine->refresh_due, engine->requests.migration_ends);
    failures_observe(engine);
}

struct mono refresh_step(struct engine *engine)
{
    if (engine->has_changed)
        engine->refresh_due = mono_min(engine->refresh_due, mono_add(clock_now(), BURST_NS));
    if (engine->refresh_due.ns != MONO_NEVER.ns && mono_reached(clock_now(), engine->refresh_due))
        refresh_verdicts(engine);
    return engine->refresh_due;
}
