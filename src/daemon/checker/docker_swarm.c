// SPDX-License-Identifier: MIT
#include "docker_swarm.h"

#include "task.h"

#include <jansson.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- /nodes --- */

/* The last two bits of an exception: enum availability of the protocol [SPEC F7]. */
#define PAUSED  2U
#define DRAINED 3U
#define KEY     (~UINT64_C(3))

uint64_t nodes_key(const char *node_id)
{
    unsigned char digest[crypto_generichash_BYTES_MIN];
    uint64_t key = 0;

    (void)crypto_generichash(digest, sizeof(digest), (const unsigned char *)node_id,
                             strlen(node_id), NULL, 0);
    for (unsigned i = 0; i < 8; i++)
        key = key << 8 | digest[i];
    key &= KEY;
    return key != 0 ? key : PAUSED << 1;
}

/* 0: it is active, or what a later Docker may call it. */
static unsigned availability_of(const char *word)
{
    if (strcmp(word, "drain") == 0)
        return DRAINED;
    return strcmp(word, "pause") == 0 ? PAUSED : 0;
}

/* Swarm starts tasks only on nodes that are ready and active. */
static void take_stack_node(json_t *node, const char *id, struct ipc_stack *ret)
{
    const char *name = "";
    const char *state = "";

    (void)json_unpack(node, "{s?{s?s}, s?{s?s}}", "Description", "Hostname", &name, "Status",
                      "State", &state);
    if (strcmp(state, "ready") != 0 || ret->count == CONF_NODES_MAX)
        return;
    struct ipc_stack_node *entry = &ret->nodes[ret->count++];
    entry->key = nodes_key(id);
    ipc_text_set(entry->name, sizeof(entry->name), name);
    if (entry->name[0] == '\0')
        ipc_text_set(entry->name, sizeof(entry->name), "(no host name)");
}

static const char *take_node(json_t *node, const struct stack *stack, struct ipc_swarm *ret)
{
    const char *id = NULL;
    const char *word = "active";
    json_int_t index = 0;
    unsigned availability;

    if (json_unpack(node, "{s:s, s:{s:I}, s:{s?s}}", "ID", &id, "Version", "Index", &index, "Spec",
                    "Availability", &word) != 0 ||
        index < 0)
        return "malformed reply to /nodes";
    if (index > UINT32_MAX)
        index = UINT32_MAX;
    if ((uint32_t)index > ret->index)
        ret->index = (uint32_t)index;
    if (ret->key_count < IPC_EXCEPTIONS_MAX)
        ret->keys[ret->key_count++] = nodes_key(id);
    availability = availability_of(word);
    if (availability == 0 && stack_includes(stack, nodes_key(id)))
        take_stack_node(node, id, &ret->stack);
    if (availability == 0)
        return NULL;
    if (ret->count == IPC_EXCEPTIONS_MAX)
        return "more than 256 nodes are drained or paused";
    ret->exceptions[ret->count++] = nodes_key(id) | availability;
    return NULL;
}

static int by_key(const void *a, const void *b)
{
    const uint64_t *left = a;
    const uint64_t *right = b;

    return *left < *right ? -1 : *left > *right;
}

/* Two NodeIDs with one key will not be met; the list has to be one that is valid all the same. */
static void leave_out_doubles(struct ipc_swarm *swarm)
{
    uint32_t kept = 0;

    for (uint32_t i = 0; i < swarm->count; i++)
        if (kept == 0 || (swarm->exceptions[kept - 1] & KEY) != (swarm->exceptions[i] & KEY))
            swarm->exceptions[kept++] = swarm->exceptions[i];
    for (uint32_t i = kept; i < swarm->count; i++)
        swarm->exceptions[i] = 0;
    swarm->count = kept;
}

const char *nodes_parse(const char *body, size_t length, const struct stack *stack,
                        struct ipc_swarm *ret)
{
    json_t *nodes = json_loadb(body, length, 0, NULL);
    const char *error = json_is_array(nodes) ? NULL : "malformed reply to /nodes";
    size_t at;
    json_t *node;

    if (error == NULL) {
        json_array_foreach(nodes, at, node)
        {
            error = take_node(node, stack, ret);
            if (error != NULL)
                break;
        }
    }
    if (error != NULL || json_array_size(nodes) > IPC_EXCEPTIONS_MAX)
        ret->key_count = 0; /* a part of the list would make the others look removed */
    json_decref(nodes);
    if (error != NULL)
        return error;
    qsort(ret->exceptions, ret->count, sizeof(ret->exceptions[0]), by_key);
    leave_out_doubles(ret);
    ret->stack.is_assumed = stack->is_assumed;
    ret->knows = 1;
    return NULL;
}

/* --- /tasks --- */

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
