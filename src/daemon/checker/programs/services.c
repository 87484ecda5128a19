// SPDX-License-Identifier: MIT
#include "programs/services.h"

#include "base/spawn.h"

#include "common/bits.h"
#include "common/name.h"
#include "log/log.h"
#include "script/script.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* A failed start or stop is repeated after this time. Keep it below SECOND_START_NS in the core, or
 * another node's try would take the VIP before the first repeat [SPEC R166]. */
#define RETRY_MS 15000

/* A failed stop is retried quickly at first, because the next holder may be waiting for the unit to
 * stop. */
#define QUICK_RETRY_MS    250
#define QUICK_RETRIES_MAX 4

/* systemctl and its options, the units, and nullptr. */
#define WORDS_MAX (4 + CONF_ARGUMENTS_MAX + 1)

/* One invocation of systemctl. */
struct job {
    bool is_start;
    bool waits; /* wait until systemd has finished the job, not just queued it */
    const struct conf *conf;
    const struct conf_words *units; /* in `conf` */
    spawn_ended *ended;
    void *arg;
};

const char *const systemctl_environment[] = {"PATH=" SCRIPT_PATH, "LC_ALL=C", nullptr};

static void send_state(const struct service *service, enum ipc_service_state state,
                       const char *detail, const char *unit)
{
    struct ipc_service message = {.type = IPC_CHECKER_SERVICE, .state = state};

    ipc_text_set(message.vip, sizeof(message.vip), service->vip);
    ipc_text_set(message.detail, sizeof(message.detail), detail);
    ipc_text_set(message.unit, sizeof(message.unit), unit);
    (void)ipc_send(service->services->engine, &message);
}

static void report(const struct service *service, enum ipc_service_state state, const char *detail)
{
    send_state(service, state, detail, "");
}

void services_report_units(struct service *service, enum unit_condition condition, const char *unit)
{
    static const char *const phrases[] = {[UNIT_LOOPING] = "keeps crashing",
                                          [UNIT_STOPPED] = "has stopped",
                                          [UNIT_FAILED] = "has failed"};
    const bool was_down = service->is_down;
    char detail[IPC_DETAIL_MAX];

    service->is_down = condition != UNIT_UP;
    if (service->is_down) {
        (void)snprintf(detail, sizeof(detail), "%.72s %s", unit, phrases[condition]);
        if (!was_down)
            log_warning("vip %s: %s", service->vip, detail);
        send_state(service, IPC_SERVICE_FAILED, detail, unit);
    } else if (was_down) {
        report(service, IPC_SERVICE_STARTED, "");
    }
}

static const struct conf_vip *find_vip(const struct conf *conf, const char *name)
{
    const int vip = conf_vip_index(conf, name);

    return vip >= 0 ? &conf->vips[vip] : nullptr;
}

static bool is_listed(const struct services *services, uint32_t entry)
{
    for (unsigned i = 0; i < VIPS_MAX; i++)
        if (services->held.vips[i] == entry)
            return true;
    return false;
}

static bool is_held(const struct services *services, const char *vip)
{
    return is_listed(services, name_id(vip));
}

/* Returns true if the VIP is not on this host. If another program holds the VIP on this host, both
 * this function and is_held() return false. */
static bool has_left_host(const struct services *services, const char *vip)
{
    return is_listed(services, IPC_ABSENT(name_id(vip)));
}

/* A unit that several VIPs share is needed until all of them have left this host. */
static bool is_needed(const struct services *services, const char *unit)
{
    const struct ipc_setup *setup = services->setup;

    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++) {
        const struct conf_vip *section = &setup->conf.vips[vip];

        for (unsigned i = 0; i < section->services.count; i++)
            if (strcmp(conf_word(&setup->conf, &section->services, i), unit) == 0 &&
                !has_left_host(services, section->name))
                return true;
    }
    return false;
}

static void on_retry(uv_timer_t *timer);

static void note_failure(struct service *service, const char *why)
{
    const char *verb = service->wanted ? "start" : "stop";
    uv_timer_t *retry = &service->services->retry;

    if (!service->failed)
        log_warning("vip %s: cannot %s the service: %s; retrying (see 'vipgossip doctor')",
                    service->vip, verb, why);
    service->failed = true;
    service->may_run = service->may_run && !service->wanted;
    report(service, IPC_SERVICE_FAILED, why);
    if (service->may_run && service->quick_retries < QUICK_RETRIES_MAX) {
        service->quick_retries++;
        (void)uv_timer_start(retry, on_retry, QUICK_RETRY_MS, 0);
    } else if (uv_is_active((uv_handle_t *)retry) == 0) {
        (void)uv_timer_start(retry, on_retry, RETRY_MS, 0);
    }
}

static void on_ended(void *arg, enum spawn_end end, int number, const char *line)
{
    struct service *service = arg;

    service->spawn = nullptr;
    if (end == SPAWN_EXITED && number == 0) {
        log_info("vip %s: service %s", service->vip, service->wanted ? "started" : "stopped");
        service->failed = false;
        service->may_run = service->wanted;
        report(service, service->wanted ? IPC_SERVICE_STARTED : IPC_SERVICE_STOPPED, "");
    } else {
        note_failure(service, line[0] != '\0' ? line : "systemctl failed without a message");
    }
    service->services->idle(service->services->arg);
}

/* Runs systemctl. A stop skips the units that are still needed, and does nothing if all of them
 * are. Returns 0 or -errno. */
[[nodiscard]] static int run_systemctl(struct services *services, const struct job *job,
                                       struct spawn **ret)
{
    const char *words[WORDS_MAX] = {SYSTEMCTL, "--no-ask-password"};
    const struct spawn_plan plan = {.arguments = words,
                                    .environment = systemctl_environment,
                                    .spares_descendants = true,
                                    .lingering = &services->lingering,
                                    .ended = job->ended,
                                    .arg = job->arg};
    unsigned count = 2;

    if (!job->waits)
        words[count++] = "--no-block";
    words[count++] = job->is_start ? "start" : "stop";
    const unsigned own = count;
    for (unsigned i = 0; i < job->units->count; i++) {
        const char *unit = conf_word(job->conf, job->units, i);

        if (job->is_start || !is_needed(services, unit))
            words[count++] = unit;
    }
    if (count == own)
        return 0;
    return access(SYSTEMCTL, X_OK) < 0 ? -ENOENT : spawn_start(services->loop, &plan, ret);
}

/* Killing systemctl does not cancel its job: systemd continues until another job replaces it. */
static void kill_systemctl(struct service *service)
{
    spawn_kill(service->spawn);
    service->spawn = nullptr;
}

/* Ends a service whose units other VIPs still need. Those VIPs report any failure from now on. */
static void leave_to_other_vips(struct service *service, bool had_failed)
{
    service->may_run = false;
    service->failed = false;
    if (had_failed)
        report(service, IPC_SERVICE_STOPPED, "");
}

static void start_or_stop(struct service *service)
{
    const struct conf *conf = &service->services->setup->conf;
    const struct conf_vip *section = find_vip(conf, service->vip);
    struct job job = {.is_start = service->wanted, .conf = conf, .ended = on_ended, .arg = service};

    kill_systemctl(service);
    if (section == nullptr)
        return;
    const bool had_failed = service->failed || service->is_down;
    service->history = (struct unit_history){};
    service->is_down = false;
    job.units = &section->services;
    job.waits = service->wanted || conf_vip_stop_wait_ns(section) != 0;
    if (service->wanted) {
        service->may_run = true;
        service->quick_retries = 0;
        report(service, IPC_SERVICE_STARTING, "");
    }
    const int error = run_systemctl(service->services, &job, &service->spawn);
    if (error == -ENOENT)
        note_failure(
            service,
            "systemctl not found: `service` needs systemd and does not work in a container");
    else if (error < 0)
        note_failure(service, strerror(-error));
    else if (service->spawn == nullptr)
        leave_to_other_vips(service, had_failed);
}

static void on_retry(uv_timer_t *timer)
{
    struct services *services = timer->data;

    for (unsigned i = 0; i < VIPS_MAX; i++)
        if (services->all[i].failed && services->all[i].spawn == nullptr)
            start_or_stop(&services->all[i]);
}

void services_open(struct services *services)
{
    (void)uv_timer_init(services->loop, &services->retry);
    services->retry.data = services;
    for (unsigned i = 0; i < VIPS_MAX; i++)
        services->all[i].services = services;
}

void services_close(struct services *services)
{
    for (unsigned i = 0; i < VIPS_MAX; i++)
        kill_systemctl(&services->all[i]);
    uv_close((uv_handle_t *)&services->retry, nullptr);
}

bool services_are_done(const struct services *services, bool settled)
{
    for (unsigned i = 0; i < VIPS_MAX; i++) {
        const struct service *service = &services->all[i];

        if (service->vip[0] != '\0' && (service->wanted ? !settled : service->spawn != nullptr))
            return false;
    }
    return true;
}

static bool share_a_unit(const struct conf *conf, const struct conf_vip *one,
                         const struct conf_vip *other)
{
    for (unsigned i = 0; i < one->services.count; i++)
        for (unsigned j = 0; j < other->services.count; j++)
            if (strcmp(conf_word(conf, &one->services, i), conf_word(conf, &other->services, j)) ==
                0)
                return true;
    return false;
}

/* Returns true if a VIP of the same group that shares a unit is still on this host. The VIPs of a
 * group are released together, but the keeper reports them one by one. */
static bool waits_for_group(const struct services *services, const struct conf_vip *section)
{
    const struct conf *conf = &services->setup->conf;

    for (unsigned vip = 0; vip < conf->vip_count && section->group[0] != '\0'; vip++) {
        const struct conf_vip *other = &conf->vips[vip];

        if (strcmp(other->group, section->group) == 0 && is_held(services, other->name) &&
            share_a_unit(conf, other, section))
            return true;
    }
    return false;
}

/* Returns true if a unit of the VIP has yet to stop. This includes a shared unit that is being
 * stopped for another VIP, and a stop that a restarted checker has not requested yet. */
static bool has_unit_to_stop(const struct services *services, const struct conf_vip *section)
{
    const struct conf *conf = &services->setup->conf;
    bool is_requested = false;

    for (unsigned i = 0; i < VIPS_MAX; i++) {
        const struct service *service = &services->all[i];
        const struct conf_vip *owner =
            service->vip[0] == '\0' ? nullptr : find_vip(conf, service->vip);

        if (owner == nullptr || service->wanted)
            continue;
        if ((service->spawn != nullptr || service->may_run) && share_a_unit(conf, owner, section))
            return true;
        is_requested = is_requested || owner == section;
    }
    return !is_requested;
}

uint32_t services_pending(const struct services *services)
{
    const struct ipc_setup *setup = services->setup;
    uint32_t pending = 0;

    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++) {
        const struct conf_vip *section = &setup->conf.vips[vip];

        if (conf_vip_stop_wait_ns(section) != 0 && has_left_host(services, section->name) &&
            (has_unit_to_stop(services, section) || waits_for_group(services, section)))
            pending |= UINT32_C(1) << vip;
    }
    return pending;
}

bool services_has_started(const struct service *service)
{
    return service->wanted && service->spawn == nullptr && !service->failed;
}

/* A retry does not count, or a unit that never starts would never fail its check. */
static bool is_starting(const struct service *service)
{
    return service->wanted && service->spawn != nullptr && !service->failed;
}

static bool has_failed_to_start(const struct service *service)
{
    return service->wanted && service->failed;
}

/* Returns a bit for each VIP whose service meets the condition. */
static uint32_t find_vips(const struct services *services,
                          bool (*condition)(const struct service *))
{
    uint32_t ret = 0;

    for (unsigned i = 0; i < VIPS_MAX; i++) {
        const struct service *service = &services->all[i];
        const int vip =
            condition(service) ? conf_vip_index(&services->setup->conf, service->vip) : -1;

        ret |= vip >= 0 ? UINT32_C(1) << vip : 0;
    }
    return ret;
}

struct holding services_holding(const struct services *services)
{
    const struct conf *conf = &services->setup->conf;
    struct holding ret = {.starting = find_vips(services, is_starting),
                          .failed = find_vips(services, has_failed_to_start)};

    EACH_BIT (vip, conf_vips(conf))
        ret.held |= is_held(services, conf->vips[vip].name) ? UINT32_C(1) << vip : 0;
    return ret;
}

/* Hashes the VIP's list of units. Their order matters, as it does to systemctl. */
static uint32_t hash_units(const struct conf *conf, const struct conf_vip *vip)
{
    uint32_t hash = vip->services.count;

    for (unsigned i = 0; i < vip->services.count; i++)
        hash = hash * 31 + name_id(conf_word(conf, &vip->services, i));
    return hash;
}

void services_list_started(const struct services *services, uint32_t ret[static VIPS_MAX])
{
    const struct conf *conf = &services->setup->conf;

    EACH_BIT (vip, find_vips(services, services_has_started))
        ret[vip] = hash_units(conf, &conf->vips[vip]);
}

/* Returns the VIP's entry, else an unused one, else nullptr. */
static struct service *entry_of(struct services *services, const char *vip)
{
    struct service *free = nullptr;

    for (unsigned i = 0; i < VIPS_MAX; i++) {
        struct service *service = &services->all[i];

        if (strcmp(service->vip, vip) == 0)
            return service;
        if (free == nullptr && service->vip[0] == '\0')
            free = service;
    }
    return free;
}

static void warn_of_old_unit(const char *why)
{
    log_warning("reload: cannot stop a unit that no longer belongs to a VIP: %s; stop it manually",
                why);
}

static void on_old_unit_stopped(void *, enum spawn_end end, int number, const char *line)
{
    if (end != SPAWN_EXITED || number != 0)
        warn_of_old_unit(line);
}

/* Stops the units that the VIP had before a reload, unless they are still needed. This systemctl
 * process is deliberately not tracked, so that no later start or stop kills it. */
static void stop_old_units(struct services *services, const struct conf *former,
                           const struct conf_vip *section)
{
    const struct job job = {
        .conf = former, .units = &section->services, .ended = on_old_unit_stopped};
    struct spawn *spawn;
    const int error = run_systemctl(services, &job, &spawn);

    if (error < 0)
        warn_of_old_unit(strerror(-error));
}

/* Drops the entry of a VIP whose units have changed, or that another program now holds. */
static void drop_if_outdated(struct services *services, const struct conf *former,
                             struct service *service)
{
    const struct ipc_setup *setup = services->setup;
    const struct conf_vip *before = find_vip(former, service->vip);
    const struct conf_vip *now = find_vip(&setup->conf, service->vip);
    const bool is_same = now != nullptr && hash_units(&setup->conf, now) == service->units_hash;
    const bool may_run = service->wanted || service->failed || service->spawn != nullptr;

    if (is_same && (is_held(services, service->vip) || has_left_host(services, service->vip)))
        return;
    kill_systemctl(service);
    if (!is_same && may_run && before != nullptr)
        stop_old_units(services, former, before);
    if (service->failed || service->is_down)
        report(service, IPC_SERVICE_STOPPED, "");
    *service = (struct service){.services = services};
}

/* Takes over the units that the previous checker has started. The engine may have heard that they
 * are down, so the first poll must be reported even if they are up. */
static void adopt(struct service *service)
{
    service->may_run = true;
    service->is_down = true;
}

static void follow_vip(struct services *services, const struct conf_vip *section)
{
    const struct ipc_setup *setup = services->setup;
    struct service *service = entry_of(services, section->name);
    const bool wanted = is_held(services, section->name);
    const bool is_decided =
        wanted || (services->held.is_settled != 0 && has_left_host(services, section->name));

    if (service == nullptr || (service->vip[0] == '\0' ? !is_decided : service->wanted == wanted))
        return;
    (void)snprintf(service->vip, sizeof(service->vip), "%s", section->name);
    service->units_hash = hash_units(&setup->conf, section);
    service->wanted = wanted;
    if (wanted)
        service->failed = false; /* this start is no retry, even if the last job has failed */
    if (wanted && !services->has_followed && service->units_hash != 0 &&
        services->newest.started[section - setup->conf.vips] == service->units_hash)
        adopt(service);
    else
        start_or_stop(service);
}

/* The keeper switches to a new configuration before the checker does. Until the checker catches up,
 * it accepts only the entries for VIPs in its own configuration. Otherwise it would forget a VIP
 * whose units a reload has removed before it has stopped them. */
void services_set_held(struct services *services, const struct ipc_held *held)
{
    const struct ipc_setup *setup = services->setup;

    services->newest = *held;
    services->held.serial = held->serial;
    services->held.is_settled = held->is_settled;
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        const uint32_t id = name_id(setup->conf.vips[vip].name);
        const uint32_t entry = held->vips[vip];

        if (held->generation <= setup->generation || entry == id || entry == IPC_ABSENT(id))
            services->held.vips[vip] = entry;
    }
}

void services_apply(struct services *services, const struct ipc_setup *setup)
{
    const struct ipc_setup *former = services->setup;
    const struct ipc_held newest = services->newest;

    services->setup = setup;
    services_set_held(services, &newest);
    for (unsigned i = 0; former != nullptr && i < VIPS_MAX; i++)
        if (services->all[i].vip[0] != '\0')
            drop_if_outdated(services, &former->conf, &services->all[i]);
    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++)
        if (setup->conf.vips[vip].services.count > 0)
            follow_vip(services, &setup->conf.vips[vip]);
    services->has_followed = services->held.serial != 0;
}
