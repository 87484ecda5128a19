// SPDX-License-Identifier: MIT
#include "pools/manager.h"

#include "common/bits.h"

#include <stdio.h>

#define SERVICES_EVERY_NS (120 * NS_PER_S)
/* A service without a task may have been removed, and a proxy may refuse the events. */
#define AWAITING_EVERY_NS (5 * NS_PER_S)

/* The filter is {"service":["NAME"]}. */
#define TASKS_PATH "/tasks?filters=%%7B%%22service%%22:%%5B%%22%s%%22%%5D%%7D"

static void request_tasks(struct manager *manager);

static void request(struct manager *manager, const char *path, fetch_done *done)
{
    const struct fetch_plan plan = {.body_max = VIEW_REPLY_MAX, .done = done, .arg = manager};

    manager->request = docker_get(&manager->view->subscriber.watcher->docker, path, plan);
}

static void on_tasks(void *arg, const struct fetch_reply *reply)
{
    struct manager *manager = arg;
    json_t *tasks = docker_parse(reply->body, reply->length);

    outages_note_tasks(&manager->outages[__builtin_ctz(manager->unexplained)], tasks);
    json_decref(tasks);
    manager->unexplained &= manager->unexplained - 1;
    request_tasks(manager);
    manager->changed(manager->arg);
}

static void request_tasks(struct manager *manager)
{
    char path[sizeof(TASKS_PATH) + CONF_NAME_MAX];

    manager->request = nullptr;
    if (manager->unexplained == 0)
        return;
    (void)snprintf(path, sizeof(path), TASKS_PATH,
                   manager->outages[__builtin_ctz(manager->unexplained)].expected);
    request(manager, path, on_tasks);
}

static void on_services(void *arg, const struct fetch_reply *reply)
{
    struct manager *manager = arg;
    json_t *services = docker_parse(reply->body, reply->length);

    manager->mistakes.count = 0;
    labels_check_services(services, &manager->mistakes);
    outages_note_services(manager->outages, manager->conf, manager->vips, services);
    json_decref(services);
    EACH_BIT (vip, manager->vips) {
        const struct outage *outage = &manager->outages[vip];

        if (outage->order.owner.id == 0 &&
            docker_is_word(outage->expected, sizeof(outage->expected)))
            manager->unexplained |= 1U << vip;
    }
    request_tasks(manager);
    manager->changed(manager->arg);
}

bool manager_awaits_task(const struct manager *manager)
{
    EACH_BIT (vip, manager->vips)
        if (manager->outages[vip].unserved_ns != 0)
            return true;
    return false;
}

void manager_refresh(struct manager *manager, uint64_t now_ns)
{
    const bool is_unsettled = manager->was_changed || manager_awaits_task(manager);
    const uint64_t every_ns = is_unsettled ? AWAITING_EVERY_NS : SERVICES_EVERY_NS;
    const bool is_old = manager->asked_ns == 0 || now_ns - manager->asked_ns > every_ns;

    if (!is_old && (!manager->view->has_service_event || manager->request != nullptr))
        return;
    manager_stop(manager);
    manager->was_changed = manager->view->has_service_event;
    manager->view->has_service_event = false;
    manager->asked_ns = now_ns;
    request(manager, "/services", on_services);
}

void manager_stop(struct manager *manager)
{
    fetch_stop(manager->request);
    manager->request = nullptr;
    manager->unexplained = 0;
    manager->asked_ns = 0;
}
