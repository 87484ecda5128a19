// SPDX-License-Identifier: MIT
/*
 * The tcp check passes if a connection is accepted. The addresses of a name are tried in turn.
 * Names are resolved on libuv's threads, which cannot be interrupted, so the memory of a hung
 * lookup stays allocated while later runs proceed. A numeric address needs no lookup.
 */
#include "checks/task.h"

#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>

struct run {
    struct task *task; /* nullptr once the run is reported or stopped */
    uv_getaddrinfo_t lookup;
    uv_connect_t connect;
    uv_tcp_t socket;
    bool has_socket;
    int error;                  /* from the last attempt */
    struct addrinfo *addresses; /* the result of the lookup */
    struct addrinfo *next;      /* the next address to try */
};

static void try_next_address(struct run *run);

/* Frees the run, and reports a failure if its task is still waiting for a result. */
static void finish_run(struct run *run)
{
    if (run->task != nullptr)
        task_done(run->task, IPC_OUTCOME_FAILED, "%s: %s", task_target(run->task),
                  uv_strerror(run->error));
    uv_freeaddrinfo(run->addresses);
    free(run);
}

static void on_closed(uv_handle_t *handle)
{
    struct run *run = handle->data;

    run->has_socket = false;
    try_next_address(run);
}

static void close_socket(struct run *run)
{
    if (!uv_is_closing((uv_handle_t *)&run->socket))
        uv_close((uv_handle_t *)&run->socket, on_closed);
}

static void on_connected(uv_connect_t *connect, int status)
{
    struct run *run = connect->handle->data;
    struct task *task = run->task;

    run->error = status;
    if (task != nullptr && status == 0) {
        run->task = nullptr;
        task_done(task, IPC_OUTCOME_OK, "%s accepts connections", task_target(task));
    }
    close_socket(run);
}

static void try_next_address(struct run *run)
{
    const struct addrinfo *address = run->next;

    if (run->task == nullptr || address == nullptr) {
        finish_run(run);
        return;
    }
    run->next = address->ai_next;
    (void)uv_tcp_init(run->task->loop, &run->socket); /* opens no socket yet, so cannot fail */
    run->has_socket = true;
    run->socket.data = run;
    run->error = uv_tcp_connect(&run->connect, &run->socket, address->ai_addr, on_connected);
    if (run->error != 0)
        close_socket(run);
}

static void on_resolved(uv_getaddrinfo_t *lookup, int status, struct addrinfo *addresses)
{
    struct run *run = lookup->data;

    run->addresses = addresses;
    run->next = addresses;
    run->error = status;
    try_next_address(run);
}

/* Resolves a numeric host at once, and a name asynchronously. */
static void resolve_host(struct run *run, const char *host, const char *service)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                             .ai_flags = AI_NUMERICSERV | AI_NUMERICHOST};
    struct addrinfo *addresses = nullptr;

    if (getaddrinfo(host, service, &hints, &addresses) == 0) {
        on_resolved(&run->lookup, 0, addresses);
        return;
    }
    hints.ai_flags = AI_NUMERICSERV;
    run->error = uv_getaddrinfo(run->task->loop, &run->lookup, on_resolved, host, service, &hints);
    if (run->error != 0)
        finish_run(run);
}

static void start(struct task *task)
{
    char host[CONF_HOST_MAX + 1] = "";
    char service[8];
    uint16_t port = 0;
    struct run *run = calloc(1, sizeof(*run));

    if (run == nullptr || !conf_split_host_port(task_target(task), host, &port)) {
        free(run);
        task_done(task, IPC_OUTCOME_FAILED, "out of memory");
        return;
    }
    run->task = task;
    task->run = run;
    run->lookup.data = run;
    (void)snprintf(service, sizeof(service), "%u", port);
    resolve_host(run, host, service);
}

static void stop(struct task *task)
{
    struct run *run = task->run;

    run->task = nullptr;
    if (run->has_socket)
        close_socket(run);
    else
        (void)uv_cancel((uv_req_t *)&run->lookup); /* on_resolved() is called either way */
}

const struct task_kind check_tcp = {.start = start, .stop = stop};
