// SPDX-License-Identifier: MIT
/* verdicts: keeps the verdict of each VIP up to date. */
#include "state.h"

#include <stdio.h>

#include "engine/convert.h"

/* A worker cannot ask whether it is still meant to run a task. If its previous run had one, it
 * waits this long for the next to appear. */
constexpr uint64_t TASK_DUE_NS = 2 * NS_PER_M;

/* Does the configuration ask for a standby? */
static bool wants_standby(const struct conf *conf, const struct conf_vip *vip)
{
    const uint64_t named = conf->is_open ? vip->named_candidates : vip->candidates;
    const bool has_several = (conf->is_open && !vip->is_restricted) || (named & (named - 1)) != 0;

    return conf->min_nodes > 1 && has_several;
}

static struct verdict_facts gather_facts(const struct engine *engine, uint8_t vip)
{
    const struct service_status *service = &engine->inputs.services[vip];
    const struct verdict_state *previous = &engine->diagnosis.verdicts[vip];
    struct verdict_facts ret = {
        .service_failed = service->state == IPC_SERVICE_FAILED &&
                          service->vip == engine->core_config.vips[vip].id,
        .link_failed = !engine_has_link(engine, vip),
        .needs_no_standby = !wants_standby(&engine->conf, &engine->conf.vips[vip]),
        .allows_update = verdict_allows_update(previous, engine->now),
        .unserved_since = verdict_serves(previous->value) ? MONO_NEVER : previous->since,
    };

    if (engine->conf.vips[vip].pool != 0) {
        ret.is_wanted = engine->pools.addresses[vip].is_wanted;
        ret.is_starting = engine->pools.addresses[vip].is_starting;
        ret.is_removed = engine->pools.addresses[vip].is_removed;
    } else {
        ret.is_migrating = mono_before(engine->now, engine->requests.migration_ends);
    }
    return ret;
}

/* A peer's record has only the check that failed last, so its other failures go unnoticed. */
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

        if (entry == nullptr || entry->shortfall < SHORTFALL_CRASH_LOOP ||
            entry->shortfall == SHORTFALL_REFUSING)
            return false;
    }
    return nodes != 0;
}

/* Returns true if the holder lacks its role or its container, and no node can replace it. It then
 * keeps the VIP only for a container that is stopping [SPEC R133]. */
static bool is_held_for_stopping(const struct engine *engine, uint8_t vip,
                                 const struct finding *finding)
{
    if (finding->holder == NODE_NONE ||
        (finding->cause != CAUSE_UNHEALTHY && finding->cause != CAUSE_NO_ROLE))
        return false;
    const struct record *record = engine_node(engine, finding->holder).record;
    const struct record_vip *entry = find_record_vip(record, engine->core_config.vips[vip].id);
    const struct conf_check *check = cause_failed_check(&engine->conf, record);

    return entry != nullptr && entry->ready == VIP_READY_NO &&
           (check != nullptr ? check->role : engine->conf.vips[vip].pool != 0);
}

static void describe(struct engine *engine, uint8_t vip, const struct finding *finding,
                     const char *service)
{
    char link[TEXT_MAX / 2] = "";
    const uint8_t check = find_failed_check(engine, vip, finding->nodes[CAUSE_UNHEALTHY]);
    const struct verdict_subject subject = {
        .conf = &engine->conf,
        .check = check != VERDICT_NO_CHECK ? &engine->conf.checks[check] : nullptr,
        .has_restarted = have_restarted(engine, vip, finding->nodes[CAUSE_UNHEALTHY]),
        .is_stopping = is_held_for_stopping(engine, vip, finding),
        .self = engine->core_config.self,
        .vip = vip,
        .service = service,
        .link = link};

    if (!engine_has_link(engine, vip))
        text_link(&engine->inputs.interfaces[vip], link);
    engine->diagnosis.failures.vips[vip].unfit = finding->nodes[finding->cause];
    engine->diagnosis.verdict_checks[vip] = check;
    verdict_text(&subject, finding, engine->diagnosis.verdict_reasons[vip]);
}

void verdicts_judge(struct engine *engine, uint8_t vip, const char *service)
{
    struct verdict_state *state = &engine->diagnosis.verdicts[vip];
    const struct verdict_state before = *state;
    const struct verdict_facts facts = gather_facts(engine, vip);
    const struct finding finding = verdict_find(engine->core, vip, &facts, engine->now);

    if (!verdict_settle(state, &finding, engine->conf.interval_ns, engine->now))
        return;
    const bool has_cause = state->value != VERDICT_SERVED && state->value != VERDICT_UNUSED;
    if (has_cause || state->value != before.value)
        describe(engine, vip, &finding, service);
    if (state->value == VERDICT_UNUSED)
        engine->diagnosis.moves[vip].was_held = false;
}

bool verdicts_await_task(const struct engine *engine, uint8_t index)
{
    const struct conf_check *check = &engine->conf.checks[index];
    const struct check_status *note = &engine->inputs.checks[index];
    /* A reload may have put another check in the slot. */
    const bool is_due = (engine->history.runs.passed_checks >> index & 1) != 0 &&
                        note->since == 0 &&
                        mono_elapsed(engine->now, engine->started) < TASK_DUE_NS;

    if (!engine->running || !check->role || note->has_passed)
        return false;
    EACH_BIT (vip, conf_check_vips(&engine->conf, check))
        if (verdict_expects_own_task(engine->core, vip, is_due))
            return true;
    return false;
}

void verdicts_reset(struct engine *engine, uint32_t vips)
{
    EACH_BIT (vip, vips) {
        engine->diagnosis.verdicts[vip] = verdict_initial(clock_now());
        engine->diagnosis.verdict_checks[vip] = VERDICT_NO_CHECK;
        (void)snprintf(engine->diagnosis.verdict_reasons[vip], VERDICT_TEXT,
                       "this node is starting");
    }
    engine->has_changed = true;
}
