// SPDX-License-Identifier: MIT
/*
 * Checks the core's fallback run. Every decision needs an event or a deadline, so a heartbeat must
 * have the same effect with that run as without it. A difference means that a deadline is missing.
 */
#include "base/timing.h"
#include "cluster_private.h"
#include "record.h"

static bool are_same_actions(const struct actions *a, const struct actions *b)
{
    bool ret = a->count == b->count && a->send == b->send;
    for (uint32_t i = 0; ret && i < a->count; i++) {
        ret = a->items[i].type == b->items[i].type;
    }
    return ret;
}

static bool are_same_records(const struct core *a, const struct core *b)
{
    uint8_t bytes[2][RECORD_MAX];
    struct buffer first = {bytes[0], 0, RECORD_MAX};
    struct buffer second = {bytes[1], 0, RECORD_MAX};
    return record_encode(core_record(a), &first) && record_encode(core_record(b), &second) &&
           first.length == second.length && memcmp(bytes[0], bytes[1], first.length) == 0;
}

void cluster_step_checked(struct cluster *cluster, uint8_t node, const struct event *event)
{
    static struct core lazy;
    static struct actions lazy_actions;
    const struct host *host = &cluster->hosts[node];
    const bool is_due =
        event->type == EVENT_BEAT &&
        mono_elapsed(event->now, host->core->decided) >= timing_fallback(host->core);
    if (!is_due) {
        core_step(host->core, event, host->actions);
        return;
    }
    lazy = *host->core;
    lazy.decided = event->now;
    core_step(&lazy, event, &lazy_actions);
    core_step(host->core, event, host->actions);
    if (!are_same_actions(host->actions, &lazy_actions) || !are_same_records(host->core, &lazy)) {
        cluster_tell(cluster, (struct cluster_news){.type = NEWS_FALLBACK, .node = node});
    }
}

void cluster_change_priority_unnoticed(struct cluster *cluster, uint8_t node)
{
    cluster->hosts[node].core->config.vips[0].priority++;
}
