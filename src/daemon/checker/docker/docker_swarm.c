// SPDX-License-Identifier: MIT
#include "docker/docker_swarm.h"

#include "common/bytes.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Each entry of `exceptions` (the drained or paused nodes) holds the node's key, with the
 * protocol's enum availability in the low two bits [SPEC F7]. */
#define PAUSED   2U
#define DRAINED  3U
#define KEY_MASK (~UINT64_C(3))

uint64_t nodes_key(const char *node_id)
{
    unsigned char digest[crypto_generichash_BYTES_MIN];

    (void)crypto_generichash(digest, sizeof(digest), (const unsigned char *)node_id,
                             strlen(node_id), nullptr, 0);
    const uint64_t key = bytes_get(digest, 8) & KEY_MASK;
    return key != 0 ? key : PAUSED << 1;
}

static bool stack_includes(const struct stack *stack, uint64_t key)
{
    for (unsigned i = 0; i < stack->count; i++)
        if (stack->keys[i] == key)
            return true;
    return stack->is_assumed;
}

/* Returns 0 for "active", and for any value that a later Docker may add. */
static unsigned availability_of(const char *text)
{
    if (strcmp(text, "drain") == 0)
        return DRAINED;
    return strcmp(text, "pause") == 0 ? PAUSED : 0;
}

/* Swarm starts tasks only on nodes that are ready and active. */
static void add_stack_node(json_t *node, const char *id, struct ipc_stack *ret)
{
    const char *name = "";
    const char *state = "";

    (void)json_unpack(node, "{s?{s?s}, s?{s?s}}", "Description", "Hostname", &name, "Status",
                      "State", &state);
    if (strcmp(state, "ready") != 0 || ret->count == NODES_MAX)
        return;
    struct ipc_stack_node *entry = &ret->nodes[ret->count++];
    entry->key = nodes_key(id);
    ipc_text_set(entry->name, sizeof(entry->name), name);
    if (entry->name[0] == '\0')
        ipc_text_set(entry->name, sizeof(entry->name), "(no host name)");
}

static const char *parse_node(json_t *node, const struct stack *stack, struct ipc_swarm *ret)
{
    const char *id = nullptr;
    const char *text = "active";
    json_int_t index = 0;

    if (json_unpack(node, "{s:s, s:{s:I}, s:{s?s}}", "ID", &id, "Version", "Index", &index, "Spec",
                    "Availability", &text) != 0 ||
        index < 0)
        return "malformed reply to /nodes";
    if (index > ret->index)
        ret->index = index < UINT32_MAX ? (uint32_t)index : UINT32_MAX;
    if (ret->key_count < SWARM_EXCEPTIONS_MAX)
        ret->keys[ret->key_count++] = nodes_key(id);
    const unsigned availability = availability_of(text);
    if (availability == 0 && stack_includes(stack, nodes_key(id)))
        add_stack_node(node, id, &ret->stack);
    if (availability == 0)
        return nullptr;
    if (ret->count == SWARM_EXCEPTIONS_MAX)
        return "more than 256 nodes are drained or paused";
    ret->exceptions[ret->count++] = nodes_key(id) | availability;
    return nullptr;
}

static int compare_keys(const void *a, const void *b)
{
    const uint64_t *left = a;
    const uint64_t *right = b;

    return *left < *right ? -1 : *left > *right;
}

/* Removes entries with the same key. Two NodeIDs are very unlikely to hash to the same key, but the
 * list must be valid even then. */
static void remove_duplicates(struct ipc_swarm *swarm)
{
    uint32_t unique = 0;

    for (uint32_t i = 0; i < swarm->count; i++)
        if (unique == 0 ||
            (swarm->exceptions[unique - 1] & KEY_MASK) != (swarm->exceptions[i] & KEY_MASK))
            swarm->exceptions[unique++] = swarm->exceptions[i];
    for (uint32_t i = unique; i < swarm->count; i++)
        swarm->exceptions[i] = 0;
    swarm->count = unique;
}

const char *nodes_parse(const char *body, size_t length, const struct stack *stack,
                        struct ipc_swarm *ret)
{
    json_t *nodes = docker_parse(body, length);
    const char *error = json_is_array(nodes) ? nullptr : "malformed reply to /nodes";
    json_t *node;
    size_t i;

    json_array_foreach (nodes, i, node) {
        error = parse_node(node, stack, ret);
        if (error != nullptr)
            break;
    }
    if (error != nullptr || json_array_size(nodes) > SWARM_EXCEPTIONS_MAX)
        ret->key_count = 0; /* a partial list would make the other nodes look removed */
    json_decref(nodes);
    if (error != nullptr)
        return error;
    qsort(ret->exceptions, ret->count, sizeof(ret->exceptions[0]), compare_keys);
    remove_duplicates(ret);
    ret->stack.is_assumed = stack->is_assumed;
    ret->is_current = 1;
    return nullptr;
}

/* The filter is {"desired-state":["ready","running"],"KIND":["ID"]}. A task that is waiting to be
 * restarted, for example because its image is missing, has the desired state "ready". */
#define TASKS_PATH                                                                    \
    "/tasks?filters=%%7B%%22desired-state%%22:%%5B%%22ready%%22,%%22running%%22%%5D," \
    "%%22%s%%22:%%5B%%22%s%%22%%5D%%7D"

static bool is_id(const char *text)
{
    const size_t length = strspn(text, "0123456789abcdefghijklmnopqrstuvwxyz");

    return length > 0 && length < STACK_ID_SIZE && text[length] == '\0';
}

static bool should_run(const json_t *task)
{
    const char *state = docker_string(task, "DesiredState");

    return strcmp(state, "running") == 0 || strcmp(state, "ready") == 0;
}

/* Returns true if the Swarm task runs the daemon. The same image is also used for `vipgossip serve`
 * and other commands. */
static bool runs_daemon(const json_t *task)
{
    const json_t *container = json_object_get(json_object_get(task, "Spec"), "ContainerSpec");
    const char *program = json_string_value(json_array_get(json_object_get(container, "Args"), 0));

    return strstr(docker_string(container, "Image"), "vipgossip") != nullptr &&
           (program == nullptr || strcmp(program, "vipgossip") != 0);
}

static void request_tasks(struct stack *stack, const char *kind, const char *id, fetch_done *done)
{
    char path[256];

    (void)snprintf(path, sizeof(path), TASKS_PATH, kind, id);
    stack->request =
        docker_get(stack->docker, path,
                   (struct fetch_plan){.body_max = FETCH_BODY_MAX, .done = done, .arg = stack});
}

/* Returns the list of tasks, or nullptr. After a transient failure the previous list stays in
 * effect. */
static json_t *parse_tasks(struct stack *stack, const struct fetch_reply *reply)
{
    stack->request = nullptr;
    if (reply->error != nullptr || reply->is_truncated || reply->status >= 500)
        return nullptr;
    json_t *tasks = reply->status == 200 ? docker_parse(reply->body, reply->length) : nullptr;
    stack->is_assumed = !json_is_array(tasks);
    if (!stack->is_assumed)
        return tasks;
    json_decref(tasks);
    return nullptr;
}

static void on_service_tasks(void *arg, const struct fetch_reply *reply)
{
    struct stack *stack = arg;
    json_t *tasks = parse_tasks(stack, reply);
    const json_t *item;
    size_t i;

    if (tasks == nullptr)
        return;
    stack->count = 0;
    json_array_foreach (tasks, i, item) {
        const uint64_t key = nodes_key(docker_string(item, "NodeID"));

        if (stack->count == NODES_MAX)
            break;
        if (should_run(item) && strcmp(docker_string(item, "ServiceID"), stack->service) == 0 &&
            !stack_includes(stack, key))
            stack->keys[stack->count++] = key;
    }
    json_decref(tasks);
}

static void on_own_tasks(void *arg, const struct fetch_reply *reply)
{
    struct stack *stack = arg;
    json_t *tasks = parse_tasks(stack, reply);
    const json_t *item;
    size_t i;

    if (tasks == nullptr)
        return;
    stack->service[0] = '\0';
    json_array_foreach (tasks, i, item) {
        const char *service = docker_string(item, "ServiceID");

        if (should_run(item) && runs_daemon(item) && is_id(service) &&
            strcmp(docker_string(item, "NodeID"), stack->node) == 0)
            (void)snprintf(stack->service, sizeof(stack->service), "%s", service);
    }
    json_decref(tasks);
    if (stack->service[0] != '\0')
        request_tasks(stack, "service", stack->service, on_service_tasks);
    else
        stack->count = 0;
}

/* A node that has just joined has no task yet, so a changed node list is acted on one run later. */
void stack_refresh(struct stack *stack, uint32_t index, bool is_forced)
{
    const bool is_due = is_forced || (stack->is_outdated && stack->request == nullptr);

    stack->is_outdated = (stack->is_outdated && !is_due) || stack->index != index;
    stack->index = index;
    if (is_due && is_id(stack->node)) {
        fetch_stop(stack->request);
        request_tasks(stack, "node", stack->node, on_own_tasks);
    }
}
