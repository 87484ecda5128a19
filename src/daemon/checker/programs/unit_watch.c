// SPDX-License-Identifier: MIT
#include "programs/unit_watch.h"

#include "common/array.h"
#include "log/log.h"

#include <string.h>

/* A report takes two polls. */
#define POLL_MS 4000

/* Returns the units of a service that has started, or nullptr. */
static const struct conf_words *watched_units(const struct service *service)
{
    const struct conf *conf = &service->services->setup->conf;
    const int vip = services_has_started(service) ? conf_vip_index(conf, service->vip) : -1;

    return vip >= 0 ? &conf->vips[vip].services : nullptr;
}

/* Returns the unit's position in the poll, or unit_count. */
static unsigned find_unit(const struct unit_watch *watch, const char *unit)
{
    unsigned index = 0;

    while (index < watch->unit_count && strcmp(watch->units[index], unit) != 0)
        index++;
    return index;
}

static void collect_units(struct unit_watch *watch)
{
    watch->unit_count = 0;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        const struct conf_words *units = watched_units(&watch->services->all[vip]);

        for (unsigned i = 0; units != nullptr && i < units->count; i++) {
            const char *unit = conf_word(&watch->services->setup->conf, units, i);

            if (find_unit(watch, unit) == watch->unit_count)
                watch->units[watch->unit_count++] = unit;
        }
    }
}

static void judge_service(const struct unit_watch *watch, struct service *service,
                          const struct conf_words *units)
{
    struct unit_state sum = {UNIT_UP, 0};
    const char *worst = nullptr;
    const char *most_restarted = nullptr;
    uint64_t most_restarts = 0;

    for (unsigned i = 0; i < units->count; i++) {
        const char *unit = conf_word(&watch->services->setup->conf, units, i);
        const struct unit_state state = unit_state_read(watch->output, find_unit(watch, unit));

        sum.restarts += state.restarts;
        if (state.condition > sum.condition) {
            sum.condition = state.condition;
            worst = unit;
        }
        if (state.restarts > most_restarts) {
            most_restarts = state.restarts;
            most_restarted = unit;
        }
    }
    const enum unit_condition condition = unit_history_judge(&service->history, sum);
    if (condition != UNIT_UNDECIDED)
        services_report_units(service, condition,
                              condition == UNIT_LOOPING ? most_restarted : worst);
}

static void warn_once(struct unit_watch *watch, const char *why)
{
    if (!watch->has_warned)
        log_warning("cannot see whether the services of the VIPs are running: %s", why);
    watch->has_warned = true;
}

static void on_ended(void *arg, enum spawn_end end, int number, const char *line)
{
    struct unit_watch *watch = arg;

    watch->spawn = nullptr;
    if (end != SPAWN_EXITED || number != 0) {
        warn_once(watch, line[0] != '\0' ? line : "systemctl failed without a message");
        return;
    }
    watch->has_warned = false;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct service *service = &watch->services->all[vip];
        const struct conf_words *units = watched_units(service);

        if (units != nullptr)
            judge_service(watch, service, units);
    }
}

static void on_timer(uv_timer_t *timer)
{
    static const char *const command[] = {SYSTEMCTL, "show", UNIT_PROPERTIES};
    struct unit_watch *watch = timer->data;
    const char *words[ARRAY_SIZE(command) + UNIT_WATCH_MAX + 1] = {nullptr};
    const struct spawn_plan plan = {.arguments = words,
                                    .environment = systemctl_environment,
                                    .output = watch->output,
                                    .lingering = &watch->services->lingering,
                                    .ended = on_ended,
                                    .arg = watch};

    if (watch->spawn != nullptr)
        return; /* systemctl has a timeout of its own */
    memcpy(words, command, sizeof(command));
    memcpy(words + ARRAY_SIZE(command), watch->units, watch->unit_count * sizeof(*watch->units));
    const int error = spawn_start(timer->loop, &plan, &watch->spawn);
    if (error < 0)
        warn_once(watch, strerror(-error));
}

static void abandon_poll(struct unit_watch *watch)
{
    spawn_kill(watch->spawn);
    watch->spawn = nullptr;
}

void unit_watch_update(struct unit_watch *watch)
{
    abandon_poll(watch);
    collect_units(watch);
    if (watch->unit_count == 0)
        (void)uv_timer_stop(&watch->timer);
    else if (uv_is_active((uv_handle_t *)&watch->timer) == 0)
        (void)uv_timer_start(&watch->timer, on_timer, POLL_MS, POLL_MS);
}

void unit_watch_open(struct unit_watch *watch, struct services *services)
{
    watch->services = services;
    (void)uv_timer_init(services->loop, &watch->timer);
    watch->timer.data = watch;
}

void unit_watch_close(struct unit_watch *watch)
{
    abandon_poll(watch);
    uv_close((uv_handle_t *)&watch->timer, nullptr);
}
