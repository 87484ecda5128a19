// SPDX-License-Identifier: MIT
#include "links/engine_link.h"

#include "state.h"

#include "ipc/alive.h"
#include "log/log.h"

#include <errno.h>

void engine_link_fail(struct keeper *keeper)
{
    keeper->ended = true;
}

void engine_link_lose(struct keeper *keeper)
{
    keeper->engine.is_gone = true;
    keeper->ended = true;
}

void engine_link_flush(struct keeper *keeper)
{
    struct engine_link *link = &keeper->engine;
    int error = 0;

    while (link->unsent > 0 && (error = ipc_send(link->fd, &link->backlog[link->first])) == 0) {
        link->first = (link->first + 1) % ENGINE_BACKLOG_MAX;
        link->unsent--;
    }
    if (error < 0 && error != -EAGAIN)
        engine_link_lose(keeper);
}

void engine_link_send(struct keeper *keeper, const struct ipc_message *message)
{
    struct engine_link *link = &keeper->engine;

    engine_link_flush(keeper);
    if (link->unsent < ENGINE_BACKLOG_MAX) {
        link->backlog[(link->first + link->unsent++) % ENGINE_BACKLOG_MAX] = *message;
        engine_link_flush(keeper);
    } else if (!link->is_gone) {
        log_error("the engine has stopped reading the keeper's messages");
        engine_link_fail(keeper);
    }
}

void engine_link_try_send(struct keeper *keeper, const struct ipc_message *message)
{
    if (keeper->engine.unsent < ENGINE_BACKLOG_MAX / 2)
        engine_link_send(keeper, message);
}

void engine_link_reset_watchdog(struct keeper *keeper, uint64_t now_ns)
{
    unsigned next_s = IPC_ALIVE_IDLE_S;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase != VIP_ABSENT)
            next_s = IPC_ALIVE_S;
    keeper->engine.alive_ns = now_ns + next_s * NS_PER_S;
    ipc_alive_reset(keeper->engine.alive_fd, next_s);
}
