// SPDX-License-Identifier: MIT
#include "stack.h"

#include "nodes.h"
#include "task.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

/* {"desired-state":["ready","running"],"KIND":["ID"]}. A task that is waiting for a restart, such
 * as one whose image is missing, is meant to be ready. */
#define TASKS_PATH                                                                    \
    "/tasks?filters=%%7B%%22desired-state%%22:%%5B%%22ready%%22,%%22running%%22%%5D," \
    "%%22%s%%22:%%5B%%22%s%%22%%5D%%7D"

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != NULL ? text : "";
}

static bool is_id(const char *text)
{
    const size_t length = strspn(text, "0123456789abcdefghijklmnopqrstuvwxyz");

    return length > 0 && length < STACK_ID_SIZE && text[length] == '\0';
}

static bool is_wanted(const json_t *task)
{
    const char *state = text_of(task, "DesiredState");

    return strcmp(state, "running") == 0 || strcmp(state, "ready") == 0;
}

/* The image also runs `vipgossip serve` and other commands. */
static bool runs_daemon(const json_t *task)
{
    const json_t *container = json_object_get(json_object_get(task, "Spec"), "ContainerSpec");
    const char *program = json_string_value(json_array_get(json_object_get(container, "Args"), 0));

    return strstr(text_of(container, "Image"), "vipgossip") != NULL &&
           (program == NULL || strcmp(program, "vipgossip") != 0);
}

static void ask(struct task *task, const char *kind, const char *id, fetch_done *done)
{
    const char *engine = conf_word(task->conf, &task->check->target, 0);
    char path[256];

    (void)snprintf(path, sizeof(path), TASKS_PATH, kind, id);
    const struct docker_text url = docker_url(engine, task->docker.version, path);
    const struct fetch_plan plan = {.url = url.text,
                                    .socket = docker_socket(engine),
                                    .body_max = FETCH_BODY_MAX,
                                    .done = done,
                                    .arg = task};

    task->docker.stack.request = fetch_start(task->fetcher, &plan);
}

/* Returns the list of tasks, or NULL. After a failure that may pass, the last list still holds. */
static json_t *take_tasks(struct stack *stack, const struct fetch_answer *answer)
{
    json_t *tasks;

    stack->request = NULL;
    if (answer->error != NULL || answer->cut || answer->status >= 500)
        return NULL;
    tasks = answer->status == 200 ? json_loadb(answer->body, answer->length, 0, NULL) : NULL;
    stack->is_assumed = !json_is_array(tasks);
    if (!stack->is_assumed)
        return tasks;
    json_decref(tasks);
    return NULL;
}

static void on_service_tasks(void *arg, const struct fetch_answer *answer)
{
    struct stack *stack = &((struct task *)arg)->docker.stack;
    json_t *tasks = take_tasks(stack, answer);

    if (tasks == NULL)
        return;
    stack->count = 0;
    for (size_t i = 0; i < json_array_size(tasks) && stack->count < CONF_NODES_MAX; i++) {
        const json_t *item = json_array_get(tasks, i);
        const uint64_t key = nodes_key(text_of(item, "NodeID"));

        if (is_wanted(item) && strcmp(text_of(item, "ServiceID"), stack->service) == 0 &&
            !stack_includes(stack, key))
            stack->keys[stack->count++] = key;
    }
    json_decref(tasks);
}

static void on_own_tasks(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    struct stack *stack = &task->docker.stack;
    json_t *tasks = take_tasks(stack, answer);

    if (tasks == NULL)
        return;
    stack->service[0] = '\0';
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *item = json_array_get(tasks, i);
        const char *service = text_of(item, "ServiceID");

        if (is_wanted(item) && runs_daemon(item) && is_id(service) &&
            strcmp(text_of(item, "NodeID"), stack->node) == 0)
            (void)snprintf(stack->service, sizeof(stack->service), "%s", service);
    }
    json_decref(tasks);
    if (stack->service[0] != '\0')
        ask(task, "service", stack->service, on_service_tasks);
    else
        stack->count = 0;
}

/* A node that has just joined has no task yet, so a change is followed one run later. */
void stack_look(struct task *task)
{
    struct stack *stack = &task->docker.stack;
    const bool is_due = task->docker.was_info || (stack->is_outdated && stack->request == NULL);

    stack->is_outdated =
        (stack->is_outdated && !is_due) || stack->index != task->docker.swarm.index;
    stack->index = task->docker.swarm.index;
    if (is_due && is_id(stack->node)) {
        stack_stop(stack);
        ask(task, "node", stack->node, on_own_tasks);
    }
}

void stack_stop(struct stack *stack)
{
    if (stack->request != NULL)
        fetch_stop(stack->request);
    stack->request = NULL;
}

bool stack_includes(const struct stack *stack, uint64_t key)
{
    for (unsigned i = 0; i < stack->count; i++)
        if (stack->keys[i] == key)
            return true;
    return stack->is_assumed;
}
