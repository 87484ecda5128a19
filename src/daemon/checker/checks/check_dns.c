// SPDX-License-Identifier: MIT
/*
 * The dns check passes if a server resolves a name to an IPv4 or IPv6 address. Only that server is
 * queried, without /etc/hosts, search domains or a cache. Each run has its own c-ares channel.
 */
#include "checks/task.h"

#include "common/span.h"

/* Allow deprecated calls, because the c-ares in Debian 12 lacks their replacements. */
#define CARES_NO_DEPRECATED
#include <ares.h>
#include <arpa/nameser.h>
#include <inttypes.h>
#include <stdlib.h>

struct run {
    struct task *task;
    ares_channel channel;
    struct polled_socket *sockets; /* UDP, and TCP after a truncated reply */
    int type;                      /* record type of the current query */
    bool is_done;
    int status;
};

struct polled_socket {
    uv_poll_t poll;
    ares_socket_t socket;
    struct run *run;
    struct polled_socket *next;
};

static const char *server_of(const struct task *task)
{
    return conf_word(task->conf, &task->check->server, 0);
}

static const char *status_text(int status)
{
    switch (status) {
    case ARES_ENOTFOUND:
        return "no such name (NXDOMAIN)";
    case ARES_ENODATA:
        return "the name has no address";
    case ARES_ESERVFAIL:
        return "server failure (SERVFAIL)";
    case ARES_EREFUSED:
        return "the query was refused (REFUSED)";
    case ARES_ECONNREFUSED:
        return "no DNS server is listening";
    default:
        return ares_strerror(status);
    }
}

static void on_reply(void *arg, int status, int, unsigned char *, int)
{
    struct run *run = arg;

    run->is_done = true;
    run->status = status;
}

/* Acts on a reply. on_reply() cannot do this, because a c-ares callback must not destroy its
 * channel. */
static void handle_result(struct run *run)
{
    struct task *task = run->task;

    if (run->is_done && run->status == ARES_ENODATA && run->type == ns_t_a) {
        run->is_done = false;
        run->type = ns_t_aaaa;
        ares_query(run->channel, task_target(task), ns_c_in, run->type, on_reply, run);
    }
    if (!run->is_done)
        return;
    if (run->status == ARES_SUCCESS)
        task_done(task, IPC_OUTCOME_OK, "%s resolves %s", server_of(task), task_target(task));
    else
        task_done(task, IPC_OUTCOME_FAILED, "%s: %s: %s", server_of(task), status_text(run->status),
                  task_target(task));
    ares_destroy(run->channel); /* also unwatches the sockets, through on_socket() */
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    const struct polled_socket *watched = poll->data;
    struct run *run = watched->run;
    const bool reads = status < 0 || (events & UV_READABLE) != 0; /* a read reveals the error */
    const bool writes = status >= 0 && (events & UV_WRITABLE) != 0;

    ares_process_fd(run->channel, reads ? watched->socket : ARES_SOCKET_BAD,
                    writes ? watched->socket : ARES_SOCKET_BAD);
    handle_result(run);
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static struct polled_socket *poll_socket(struct run *run, ares_socket_t socket)
{
    struct polled_socket *watched = calloc(1, sizeof(*watched));

    if (watched == nullptr || uv_poll_init_socket(run->task->loop, &watched->poll, socket) != 0) {
        free(watched);
        return nullptr;
    }
    watched->poll.data = watched;
    watched->socket = socket;
    watched->run = run;
    return watched;
}

/* If a socket cannot be watched, the run simply times out. */
static void on_socket(void *arg, ares_socket_t socket, int reads, int writes)
{
    struct run *run = arg;
    struct polled_socket **at = &run->sockets;
    const int events = (reads != 0 ? UV_READABLE : 0) | (writes != 0 ? UV_WRITABLE : 0);

    while (*at != nullptr && (*at)->socket != socket)
        at = &(*at)->next;
    if (*at == nullptr && events != 0)
        *at = poll_socket(run, socket);
    struct polled_socket *watched = *at;

    if (watched == nullptr)
        return;
    if (events != 0) {
        (void)uv_poll_start(&watched->poll, events, on_poll);
        return;
    }
    *at = watched->next;
    uv_close((uv_handle_t *)&watched->poll, on_closed);
}

/* Opens a c-ares channel that sends each query only once, and leaves the timeout to the check. The
 * check's `fall` setting tolerates lost packets. */
static int open_channel(struct run *run)
{
    struct ares_options options = {.flags = ARES_FLAG_NOCHECKRESP,
                                   .timeout = (int)(2 * run->task->check->timeout_ns / NS_PER_MS),
                                   .tries = 1,
                                   .sock_state_cb = on_socket,
                                   .sock_state_cb_data = run};
    int status = ares_init_options(&run->channel, &options,
                                   ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES |
                                       ARES_OPT_SOCK_STATE_CB);

    if (status != ARES_SUCCESS)
        return status;
    status = ares_set_servers_ports_csv(run->channel, server_of(run->task));
    if (status != ARES_SUCCESS)
        ares_destroy(run->channel);
    return status;
}

static void start(struct task *task)
{
    struct run *run = task->state;

    *run = (struct run){.task = task, .type = ns_t_a};
    const int status = open_channel(run);

    if (status != ARES_SUCCESS) {
        task_done(task, IPC_OUTCOME_ERROR, "cannot start a query: %s", ares_strerror(status));
        return;
    }
    task_set_timeout_result(task, IPC_OUTCOME_FAILED, "%s: no reply within %" PRIu64 " ms: %s",
                            server_of(task), task_timeout_ms(task), task_target(task));
    ares_query(run->channel, task_target(task), ns_c_in, run->type, on_reply, run);
    handle_result(run);
}

static void stop(struct task *task)
{
    const struct run *run = task->state;

    ares_destroy(run->channel);
}

const struct task_kind check_dns = {.state_size = sizeof(struct run), .start = start, .stop = stop};
