// SPDX-License-Identifier: MIT
/* verdicts: keeps the verdict of each VIP up to date, and reports its changes. */
#include "internal.h"

#include <stdio.h>

#include "engine/convert.h"

/* The changes of one move come in a burst, and the move should not wait for their verdict. */
#define BURST_NS (20 * NS_PER_MS)

static const char *service_of(const struct engine *engine, uint8_t vip)
{
    const char *name = engine->conf.vips[vip].pool != 0 ? demand_find(engine, vip).name : NULL;

    return name != NULL ? name : "";
}

static void add_pool_facts(const struct engine *engine, uint8_t vip, struct verdict_facts *facts)
{
    facts->is_wanted = engine->pools.addresses[vip].is_wanted;
    facts->is_starting = engine->pools.addresses[vip].is_starting;
}

/* Does the configuration ask for a standby? */
static bool wants_standby(const struct conf *conf, const struct conf_vip *vip)
{
    const uint64_t named = conf->is_open ? vip->named_candidates : vip->candidates;
    const bool has_several = (conf->is_open && !vip->is_restricted) || (named & (named - 1)) != 0;

    return conf->min_nodes > 1 && has_several;
}

static struct verdict_facts gather_facts(const struct engine *engine, uint8_t vip)
{
    const struct service_status *service = &engine->services[vip];
    const unsigned link = engine->links[vip].reason;
    struct verdict_facts ret = {
        .service_failed = service->state == IPC_SERVICE_FAILED &&
                          service->vip == engine->core_config.vips[vip].id,
        .link_failed = link != 0 && link != IPC_LINK_UP,
        .needs_no_standby = !wants_standby(&engine->conf, &engine->conf.vips[vip]),
    };

    if (engine->conf.vips[vip].pool != 0)
        add_pool_facts(engine, vip, &ret);
    return ret;
}

/* A peer names only the check that failed last. */
static bool fails_on_all(const struct engine *engine, uint8_t check, uint64_t nodes)
{
    EACH_BIT (node, nodes) {
        const bool fails =
            node == engine->core_config.self
                ? engine_check(engine, check).state == CHECK_FAILED
                : cause_failed_check(&engine->conf, engine_node(engine, node).record) ==
                      &engine->conf.checks[check];

        if (!fails)
            return false;
    }
    return nodes != 0;
}

/* Returns a check that makes all these nodes unhealthy for the VIP, or VERDICT_NO_CHECK. */
static uint8_t find_failed_check(const struct engine *engine, uint8_t vip, uint64_t nodes)
{
    EACH_BIT (index, conf_checks(&engine->conf)) {
        const struct conf_check *check = &engine->conf.checks[index];

        if (!check->role && check->weight == 0 && cause_check_applies(&engine->conf, check, vip) &&
            fails_on_all(engine, index, nodes))
            return index;
    }
    return VERDICT_NO_CHECK;
}

/* Returns true if the containers on all these nodes serve, but have yet to outlast a crash loop. */
static bool have_restarted(const struct engine *engine, uint8_t vip, uint64_t nodes)
{
    EACH_BIT (node, nodes) {
        const struct record_vip *entry =
            find_record_vip(engine_node(engine, node).record, engine->core_config.vips[vip].id);

        if (entry == NULL || entry->shortfall < SHORTFALL_CRASH_LOOP ||
            entry->shortfall == SHORTFALL_REFUSING)
            return false;
    }
    return nodes != 0;
}

static void describe(struct engine *engine, uint8_t vip, const struct finding *finding,
                     bool link_failed)
{
    char link[TEXT_MAX / 2] = "";
    const uint8_t check = find_failed_check(engine, vip, finding->nodes[CAUSE_UNHEALTHY]);
    const struct verdict_subject subject = {
        .conf = &engine->conf,
        .check = check != VERDICT_NO_CHECK ? &engine->conf.checks[check] : NULL,
        .has_restarted = have_restarted(engine, vip, finding->nodes[CAUSE_UNHEALTHY]),
        .self = engine->core_config.self,
        .vip = vip,
        .service = service_of(engine, vip),
        .link = link};

    if (link_failed)
        text_link(&engine->links[vip], link);
    engine->failures.vips[vip].unfit = finding->nodes[finding->cause];
    engine->verdict_checks[vip] = check;
    verdict_text(&subject, finding, engine->verdict_reasons[vip]);
}

/* A pool address that is free at startup is no news. */
static bool is_news(const struct verdict_state *before, const struct verdict_state *after)
{
    if (before->cause == CAUSE_STARTING && after->value == VERDICT_UNUSED)
        return false;
    return before->value != after->value || before->is_intended != after->is_intended;
}

static void update_vip(struct engine *engine, uint8_t vip)
{
    struct verdict_state *state = &engine->verdicts[vip];
    const struct verdict_state before = *state;
    const struct verdict_facts facts = gather_facts(engine, vip);
    const struct finding finding = verdict_find(engine->core, vip, &facts, engine->now);

    if (!verdict_settle(state, &finding, engine->conf.interval_ns, engine->now))
        return;
    const bool has_cause = state->value != VERDICT_SERVED && state->value != VERDICT_UNUSED;
    if (has_cause || state->value != before.value)
        describe(engine, vip, &finding, facts.link_failed);
    if (state->value == VERDICT_UNUSED)
        engine->moves[vip].was_held = false;
    if (is_news(&before, state))
        report_verdict(engine, vip, before.value);
}

void verdicts_reset(struct engine *engine, uint32_t vips)
{
    EACH_BIT (vip, vips) {
        engine->verdicts[vip] = verdict_initial(clock_now());
        engine->verdict_checks[vip] = VERDICT_NO_CHECK;
        (void)snprintf(engine->verdict_reasons[vip], VERDICT_TEXT, "this node is starting");
    }
    engine->has_changed = true;
}

void verdicts_update(struct engine *engine)
{
    engine->has_changed = false;
    engine->verdicts_due = MONO_NEVER;
    if (!engine->running || engine->ending)
        return;
    engine->now = mono_max(engine->now, clock_now());
    EACH_BIT (vip, conf_vips(&engine->conf)) {
        update_vip(engine, vip);
        engine->verdicts_due = mono_min(engine->verdicts_due, engine->verdicts[vip].due);
    }
    failures_observe(engine);
}

struct mono verdicts_step(struct engine *engine)
{
    if (engine->has_changed)
        engine->verdicts_due = mono_min(engine->verdicts_due, mono_add(clock_now(), BURST_NS));
    if (engine->verdicts_due.ns != MONO_NEVER.ns && mono_reached(clock_now(), engine->verdicts_due))
        verdicts_update(engine);
    return engine->verdicts_due;
}
