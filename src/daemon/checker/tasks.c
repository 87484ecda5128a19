// SPDX-License-Identifier: MIT
#include "tasks.h"

#include "gateway.h"

#include "conf/change.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* The task that runs the same check already, which is taken out of `running`; or NULL. */
static struct task *take_out(struct tasks *tasks, const struct conf *conf, unsigned check)
{
    struct conf_reload reload = {.after = conf};

    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == NULL)
            continue;
        reload.before = task->conf;
        if (conf_change_is_same_check(&reload, i, check)) {
            tasks->running[i] = NULL;
            return task;
        }
    }
    return NULL;
}

void tasks_free(struct tasks *tasks)
{
    struct task **at = &tasks->ended;

    while (*at != NULL) {
        struct task *task = *at;

        if (task_is_in_use(task)) {
            at = &task->next;
        } else {
            *at = task->next;
            free(task);
        }
    }
}

void tasks_end(struct tasks *tasks)
{
    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == NULL)
            continue;
        task_end(task);
        task->next = tasks->ended;
        tasks->ended = task;
        tasks->running[i] = NULL;
    }
}

/* What a task uses of its surroundings. */
static void place(const struct tasks *tasks, struct task *task,
                  const struct ipc_checker_setup *setup, unsigned check)
{
    task->loop = tasks->loop;
    task->conf = &setup->conf;
    task->check = &setup->conf.checks[check];
    task->node = setup->conf.nodes[setup->self].name;
    task->fetcher = tasks->fetcher;
    task->gateway = tasks->gateway;
    task->report = tasks->report;
    task->arg = tasks->arg;
}

/* The node is in the swarm of the first Docker engine, so that one alone tells of it. */
static void choose_teller(const struct tasks *tasks)
{
    bool is_first = true;

    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++) {
        struct task *task = tasks->running[i];

        if (task == NULL || task->check->kind != CONF_CHECK_DOCKER)
            continue;
        task->tell = is_first ? tasks->tell : NULL;
        is_first = false;
    }
}

int tasks_take(struct tasks *tasks, const struct ipc_checker_setup *setup)
{
    struct task *stay[CONF_CHECKS_MAX] = {NULL};
    int result = 0;

    tasks_free(tasks);
    for (unsigned i = 0; i < setup->conf.check_count; i++)
        stay[i] = take_out(tasks, &setup->conf, i);
    tasks_end(tasks);
    for (unsigned i = 0; i < setup->conf.check_count; i++) {
        struct task *task;

        if (setup->conf.checks[i].kind == CONF_CHECK_NONE)
            continue; /* an empty slot, after a reload */
        task = stay[i] != NULL ? stay[i] : calloc(1, sizeof(*task));
        tasks->running[i] = task;
        if (task == NULL) {
            result = -ENOMEM;
            continue;
        }
        place(tasks, task, setup, i);
        if (stay[i] != NULL)
            task_go_on(task);
        else
            task_begin(task);
    }
    choose_teller(tasks);
    return result;
}

void tasks_run_now(struct tasks *tasks, const char *name)
{
    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++)
        if (tasks->running[i] != NULL && strcmp(tasks->running[i]->check->name, name) == 0)
            task_run_now(tasks->running[i]);
}

void tasks_hear(struct tasks *tasks, const struct ipc_neighbour *answer)
{
    for (unsigned i = 0; i < CONF_CHECKS_MAX; i++)
        if (tasks->running[i] != NULL)
            gateway_answer(tasks->running[i], answer);
}
