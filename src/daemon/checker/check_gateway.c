// SPDX-License-Identifier: MIT
/*
 * gateway: a neighbour answers ARP or neighbour solicitations. The gateway process sends the probe
 * (gateway/process.h), because this process must not open a packet socket.
 */
#include "gateway.h"

#include <string.h>

static struct conf_address address_of(const struct task *task)
{
    struct conf_address address;

    (void)conf_check_gateway(task->conf, (unsigned)(task->check - task->conf->checks), &address);
    return address;
}

void gateway_answer(struct task *task, const struct ipc_neighbour *answer)
{
    const struct conf_address address = address_of(task);
    const char *name = conf_word(task->conf, &task->check->target, 0);
    const uint8_t *mac = answer->mac;

    if (task->kind != &check_gateway || !task->running ||
        !conf_address_equal(&address, &answer->address))
        return; /* it was for another question, or comes too late */
    if (answer->error != 0)
        task_done(task, IPC_OUTCOME_FAILED, "%s: %s", name, strerror(answer->error));
    else
        task_done(task, IPC_OUTCOME_OK, "%s is at %02x:%02x:%02x:%02x:%02x:%02x", name, mac[0],
                  mac[1], mac[2], mac[3], mac[4], mac[5]);
}

static void start(struct task *task)
{
    const struct ipc_neighbour question = {.address = address_of(task)};
    const int error = ipc_packet_send(task->gateway, &question, sizeof(question));

    if (error < 0)
        task_done(task, IPC_OUTCOME_FAILED, "cannot send the probe: %s", strerror(-error));
}

/* An answer that comes now finds a task that does not run. */
static void stop(struct task *task)
{
    (void)task;
}

const struct task_kind check_gateway = {.start = start, .stop = stop};
