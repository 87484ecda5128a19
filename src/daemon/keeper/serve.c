// SPDX-License-Identifier: MIT
#include "serve.h"

#include "keeper.h"

#include "log/log.h"

#include <string.h>

/* Time to clean up. After a failure the restart must not wait long. */
#define STOP_MS       200
#define STOP_CLEAN_MS 3000

void serve_start(struct keeper *keeper, const struct privilege_user *user, int engine_fd)
{
    const struct connections_begin begin = {
        .conf = &keeper->conf, .self = keeper->self, .user = user, .engine_fd = engine_fd};
    const int result = connections_start(&begin, &keeper->connections);

    if (result < 0)
        log_warning("connections will break when a VIP moves: the process that keeps them does not "
                    "start: %s",
                    strerror(-result));
}

void serve_stop(struct keeper *keeper)
{
    connections_stop(&keeper->connections, keeper->stopping ? STOP_CLEAN_MS : STOP_MS);
}

void serve_lose(struct keeper *keeper)
{
    log_error("the process that keeps connections has ended: they break when a VIP moves, until "
              "the daemon is restarted");
    connections_stop(&keeper->connections, 0);
}

void serve_reconfigure(struct keeper *keeper)
{
    if (keeper->connections.pid != 0 &&
        connections_configure(&keeper->connections, &keeper->conf, keeper->self) < 0)
        serve_lose(keeper); /* its indexes would name other nodes */
}

struct pollfd serve_source(const struct keeper *keeper)
{
    const struct connections *process = &keeper->connections;

    return (struct pollfd){.fd = process->pid != 0 ? process->pidfd : -1, .events = POLLIN};
}
