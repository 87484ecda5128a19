// SPDX-License-Identifier: MIT
#include "docker/endings.h"

#include "common/span.h"

#include <stdio.h>
#include <string.h>

/* A container that has run for this long is in no crash loop. */
#define STABLE_NS     (60 * NS_PER_S)
#define LOOP_RUNS_MIN 2
/* A new container has to run this much longer than those of the loop did. */
#define MARGIN_NS (10 * NS_PER_S)
/* An exit says nothing about a container that starts this much later. */
#define MEMORY_NS (300 * NS_PER_S)
/* Bridges the pause between the tasks of a crash loop, which is 5 s by default. */
#define NEXT_TASK_NS (15 * NS_PER_S)

struct ending *endings_find(struct endings *endings, uint32_t service)
{
    for (unsigned i = 0; i < endings->count; i++)
        if (endings->services[i].labels.id == service)
            return &endings->services[i];
    return nullptr;
}

static struct ending *make_room(struct endings *endings)
{
    struct ending *oldest = endings->services;

    if (endings->count < ENDINGS_MAX)
        return &endings->services[endings->count++];
    for (unsigned i = 1; i < endings->count; i++)
        if (endings->services[i].last_ns < oldest->last_ns)
            oldest = &endings->services[i];
    return oldest;
}

/* Only a manager knows whether a Swarm service is still meant to run; see outages.c. */
static uint64_t missed_until(const struct ending *ending)
{
    if (!ending->has_failed)
        return 0;
    if (!ending->labels.is_of_swarm)
        return UINT64_MAX;
    return ending_is_loop(ending) ? ending->last_ns + NEXT_TASK_NS : 0;
}

void endings_note_exit(struct endings *endings, const struct container_exit *exit)
{
    struct ending *ending = endings_find(endings, exit->labels->id);
    const uint64_t run_ns = exit->now_ns - exit->started_ns;

    if (ending == nullptr) {
        ending = make_room(endings);
        *ending = (struct ending){.first_ns = exit->now_ns};
    }
    if (exit->started_ns == 0 || (run_ns >= STABLE_NS && !exit->never_passed)) {
        ending->short_runs = 0;
    } else if (ending->short_runs == 0 || exit->started_ns >= ending->first_ns) {
        ending->short_runs++; /* replicas that fail together count once */
        ending->run_ns = run_ns;
    }
    ending->labels = *exit->labels;
    (void)snprintf(ending->container, sizeof(ending->container), "%s", exit->container);
    ending->has_failed = exit->has_failed || (ending->is_restarted && ending_is_loop(ending));
    ending->never_passed = exit->never_passed;
    ending->last_ns = exit->now_ns;
    ending->missed_until_ns = missed_until(ending);
}

void endings_note_running(struct endings *endings, uint32_t service, uint64_t started_ns,
                          uint64_t now_ns)
{
    struct ending *ending = endings_find(endings, service);

    if (ending == nullptr || started_ns < ending->last_ns)
        return;
    ending->missed_until_ns = 0;
    if (ending->labels.is_of_swarm && ending_is_loop(ending) &&
        started_ns - ending->last_ns < NEXT_TASK_NS)
        ending->is_restarted = ending->has_failed = true;
    if ((now_ns - started_ns >= STABLE_NS && !ending->never_passed) ||
        started_ns - ending->last_ns >= MEMORY_NS)
        endings_forget(endings, service);
}

void endings_note_healthy(struct endings *endings, uint32_t service)
{
    const struct ending *ending = endings_find(endings, service);

    if (ending != nullptr && ending->never_passed)
        endings_forget(endings, service);
}

void endings_note_removal(struct endings *endings, const char *container)
{
    for (unsigned i = 0; i < endings->count; i++)
        if (container == nullptr || strcmp(endings->services[i].container, container) == 0)
            endings->services[i].missed_until_ns = 0;
}

void endings_forget(struct endings *endings, uint32_t service)
{
    struct ending *ending = endings_find(endings, service);

    if (ending != nullptr)
        *ending = endings->services[--endings->count];
}

bool ending_is_loop(const struct ending *ending)
{
    return ending->short_runs >= LOOP_RUNS_MIN;
}

uint64_t ending_outlasted_at(const struct ending *ending, uint64_t started_ns)
{
    if (started_ns < ending->first_ns)
        return 0;
    if (ending_is_loop(ending))
        return started_ns + ending->run_ns + MARGIN_NS;
    return ending->has_failed ? started_ns + MARGIN_NS : 0;
}
