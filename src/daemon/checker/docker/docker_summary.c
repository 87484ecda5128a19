// SPDX-License-Identifier: MIT
#include "docker/docker_summary.h"

#include "docker/docker.h"

#include <stdio.h>
#include <string.h>

/* Swarm names a task SERVICE.NODE.ID if its service is global, and otherwise SERVICE.SLOT.ID. A
 * worker has no other way to learn the mode. */
static bool is_global_task(const json_t *item)
{
    const json_t *labels = json_object_get(item, "Labels");
    const char *node = docker_string(labels, "com.docker.swarm.node.id");
    const char *slot = strchr(docker_string(labels, "com.docker.swarm.task.name"), '.');

    return slot != nullptr && strncmp(slot + 1, node, strlen(node)) == 0 &&
           slot[1 + strlen(node)] == '.';
}

struct containers_summary containers_judge(const struct containers *containers, uint64_t now_ns)
{
    static const char *const words[] = {
        [CONTAINER_HEALTHY] = "is healthy",   [CONTAINER_RUNNING] = "is running",
        [CONTAINER_STARTING] = "is starting", [CONTAINER_UNHEALTHY] = "is unhealthy",
        [CONTAINER_PAUSED] = "is paused",     [CONTAINER_STOPPING] = "is stopping or has exited",
    };
    struct containers_summary ret = {.serves = false};
    const char *name = containers->name;
    enum container_state best = CONTAINER_STOPPING;
    const struct container *stopping = nullptr;

    for (const struct container *each = containers->first; each != nullptr; each = each->next) {
        enum container_state state = container_state(each);

        if (state == CONTAINER_RUNNING && each->started_ns != 0 &&
            now_ns < each->started_ns + CONTAINER_SETTLE_NS) {
            state = CONTAINER_STARTING;
            ret.wait_ns = each->started_ns + CONTAINER_SETTLE_NS - now_ns;
        }
        if (container_lingers_at(each) != UINT64_MAX && each->facts[CONTAINER_ENTRY] != nullptr)
            stopping = each;
        best = state < best ? state : best;
        ret.is_global |= is_global_task(each->facts[CONTAINER_ENTRY]);
        ret.count += each->facts[CONTAINER_ENTRY] != nullptr ? 1 : 0;
        /* A list that lags for one container must not hold back the news of the others. */
        if (container_due_facts(each) != 0 && (each->lags_until_ns == 0 || each->backoff_ns == 0))
            ret.is_pending = true;
    }
    ret.serves = best <= CONTAINER_RUNNING;
    stopping = best == CONTAINER_STOPPING ? stopping : nullptr;
    ret.lingers = stopping != nullptr && now_ns >= container_lingers_at(stopping);
    if (stopping != nullptr)
        (void)snprintf(ret.detail, sizeof(ret.detail), "container %.73s is stopping",
                       container_name(stopping));
    else if (ret.count > 0)
        (void)snprintf(ret.detail, sizeof(ret.detail), "a container of %.100s %s", name,
                       words[best]);
    else if (containers->similar[0] != '\0')
        (void)snprintf(ret.detail, sizeof(ret.detail),
                       "no service or container named %.64s runs here; did you mean %.64s?", name,
                       containers->similar);
    else
        (void)snprintf(ret.detail, sizeof(ret.detail),
                       "no service or container named %.100s runs here", name);
    return ret;
}
