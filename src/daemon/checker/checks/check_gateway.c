// SPDX-License-Identifier: MIT
/*
 * The gateway check passes if a neighbour replies to ARP or a neighbour solicitation. The checker
 * must not open packet sockets, so the gateway process sends the probe (gateway/process.h).
 */
#include "checks/task.h"

#include <string.h>

static struct conf_address address_of(const struct task *task)
{
    struct conf_address address;

    (void)conf_check_gateway(task->conf, (unsigned)(task->check - task->conf->checks), &address);
    return address;
}

void gateway_on_reply(struct task *task, const struct ipc_neighbour *answer)
{
    const struct conf_address address = address_of(task);
    const char *name = task_target(task);
    char mac[CONF_MAC_TEXT];

    if (task->kind != &check_gateway || !task->running ||
        !conf_address_equal(&address, &answer->address))
        return; /* the reply is late, or for another check */
    if (answer->error != 0)
        task_done(task, IPC_OUTCOME_FAILED, "%s: %s", name, strerror(answer->error));
    else
        task_done(task, IPC_OUTCOME_OK, "%s is at %s", name, conf_mac_text(answer->mac, mac));
}

static void start(struct task *task)
{
    const struct ipc_neighbour request = {.type = IPC_CHECKER_NEIGHBOUR,
                                          .address = address_of(task)};
    const int error = ipc_send(task->all->gateway, &request);

    if (error < 0)
        task_done(task, IPC_OUTCOME_FAILED, "cannot send the probe: %s", strerror(-error));
}

const struct task_kind check_gateway = {.start = start};
