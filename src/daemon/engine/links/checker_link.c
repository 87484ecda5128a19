// SPDX-License-Identifier: MIT
#include "links/checker_link.h"

#include <errno.h>
#include <stdlib.h>

#include "common/span.h"
#include "ipc/alive.h"
#include "log/log.h"

/* The most messages to read in one loop iteration: a result for every check, and as many others. */
#define RESULTS_MAX (2U * CHECKS_MAX)

/* A longer time between two looks at the watchdog timer means that the engine has paused too, as
 * when the machine is suspended. The rest of it does not count against the checker. */
#define WATCH_STEP_MAX_NS (1250 * NS_PER_MS)
/* Lets a working parent start the next checker first, so that no VIP moves. */
#define REPLACE_SLACK_NS (500 * NS_PER_MS)
/* The checker sets its timer to 2 s. The parent sets it to IPC_ALIVE_IDLE_S when it forks one. */
#define OWN_TIMER_MAX_NS (2500 * NS_PER_MS)

static void drop_oldest(struct checker_link *link)
{
    free(link->call[link->first]);
    link->first = (link->first + 1) % CHECKER_CALLS_MAX;
    link->count--;
}

static void flush(void *arg)
{
    struct checker_link *link = arg;

    while (link->count > 0) {
        const int error = channel_send(&link->channel, link->call[link->first]);

        if (error == -EAGAIN || error == -ENOBUFS)
            return;
        drop_oldest(link); /* if the checker is gone, reading will find the end of file */
    }
}

void checker_link_send(struct checker_link *link, struct ipc_hook_call *call)
{
    if (link->count == CHECKER_CALLS_MAX) {
        drop_oldest(link);
        log_warning("the hook is too slow: %d calls are queued; dropping the oldest",
                    CHECKER_CALLS_MAX);
    }
    call->type = IPC_CHECKER_HOOK_CALL;
    link->call[(link->first + link->count++) % CHECKER_CALLS_MAX] = call;
    flush(link);
}

static bool on_message(void *arg)
{
    struct checker_link *link = arg;

    link->forked_until = (struct mono){}; /* the checker has run */
    link->handlers.message(link->handlers.arg, &link->inbox);
    return true;
}

static void on_end(void *arg, int error)
{
    struct checker_link *link = arg;

    link->is_lost = true;
    link->handlers.gone(link->handlers.arg,
                        error == -EBADMSG ? "it sent an invalid message" : "it has exited");
}

void checker_link_unwatch(struct checker_link *link)
{
    link->expired_at = (struct mono){};
    link->overdue_ns = 0;
    link->is_stalled = false;
}

void checker_link_watch(struct checker_link *link, struct mono now, unsigned pause_s)
{
    const uint64_t left_ns = link->alive_fd < 0 ? 1 : ipc_alive_left_ns(link->alive_fd);

    if (left_ns > OWN_TIMER_MAX_NS)
        link->forked_until = mono_add(now, left_ns + REPLACE_SLACK_NS);
    if (left_ns != 0) {
        /* On a host that thrashes, the next checker may never get to run either. */
        if (mono_before(now, link->forked_until))
            link->expired_at = (struct mono){};
        else
            checker_link_unwatch(link);
        return;
    }
    if (link->expired_at.ns != 0)
        link->overdue_ns += span_min(mono_elapsed(now, link->expired_at), WATCH_STEP_MAX_NS);
    link->expired_at = now;
    link->is_stalled =
        link->overdue_ns >= (IPC_ALIVE_FROZEN_CHECKS + pause_s) * NS_PER_S + REPLACE_SLACK_NS;
}

int checker_link_open(struct checker_link *link, uv_loop_t *loop, int fd,
                      const struct checker_link_handlers *handlers)
{
    link->handlers = *handlers;
    link->channel = (struct channel){.fd = fd,
                                     .direction = IPC_CHECKER_TO_ENGINE,
                                     .batch = RESULTS_MAX,
                                     .inbox = {&link->inbox, sizeof link->inbox},
                                     .on_message = on_message,
                                     .on_writable = flush,
                                     .on_end = on_end,
                                     .arg = link};
    return channel_open(&link->channel, loop);
}

void checker_link_close(struct checker_link *link)
{
    while (link->count > 0)
        drop_oldest(link);
    channel_close(&link->channel);
}
