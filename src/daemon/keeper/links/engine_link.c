// SPDX-License-Identifier: MIT
#include "links/engine_link.h"

#include "common/clock.h"
#include "common/span.h"
#include "ipc/alive.h"
#include "log/log.h"

#include <errno.h>
#include <sys/timerfd.h>

void engine_link_fail(struct engine_link *link)
{
    link->has_ended = true;
}

void engine_link_lose(struct engine_link *link)
{
    link->is_gone = true;
    link->has_ended = true;
}

void engine_link_flush(struct engine_link *link)
{
    int error = 0;

    while (link->unsent > 0 && (error = ipc_send(link->fd, &link->backlog[link->first])) == 0) {
        link->first = (link->first + 1) % ENGINE_BACKLOG_MAX;
        link->unsent--;
    }
    if (error < 0 && error != -EAGAIN)
        engine_link_lose(link);
}

void engine_link_send(struct engine_link *link, const struct ipc_message *message)
{
    engine_link_flush(link);
    if (link->unsent < ENGINE_BACKLOG_MAX) {
        link->backlog[(link->first + link->unsent++) % ENGINE_BACKLOG_MAX] = *message;
        engine_link_flush(link);
    } else if (!link->is_gone) {
        log_error("the engine has stopped reading the keeper's messages");
        engine_link_fail(link);
    }
}

void engine_link_try_send(struct engine_link *link, const struct ipc_message *message)
{
    if (link->unsent < ENGINE_BACKLOG_MAX / 2)
        engine_link_send(link, message);
}

void engine_link_reset_watchdog(struct engine_link *link, uint64_t now_ns, bool has_vip)
{
    const unsigned next_s = has_vip ? IPC_ALIVE_S : IPC_ALIVE_IDLE_S;

    link->alive_ns = now_ns + next_s * NS_PER_S;
    ipc_alive_reset(link->alive_fd, next_s);
}

void engine_link_set_expiry(struct engine_link *link, uint64_t at_ns)
{
    const uint64_t value_ns = at_ns == CLOCK_NEVER_NS ? 0 : at_ns;
    const struct itimerspec value = {.it_value = {.tv_sec = (time_t)(value_ns / NS_PER_S),
                                                  .tv_nsec = (long)(value_ns % NS_PER_S)}};

    if (value_ns != link->expiry_ns)
        (void)timerfd_settime(link->expiry_fd, TFD_TIMER_ABSTIME, &value, nullptr);
    link->expiry_ns = value_ns;
}
