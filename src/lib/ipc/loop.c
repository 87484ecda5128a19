// SPDX-License-Identifier: MIT
#include "ipc/loop.h"

#include "common/span.h"
#include "ipc/alive.h"

#include <assert.h>
#include <errno.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>

void loop_begin(struct loop *loop, uint64_t now_ns)
{
    loop->now_ns = now_ns;
    loop->wake_ns = UINT64_MAX;
    loop->count = 0;
}

void loop_watch(struct loop *loop, int fd, short events)
{
    assert(loop->count < LOOP_SOURCES_MAX);
    if (fd >= 0)
        loop->sources[loop->count++] = (struct pollfd){.fd = fd, .events = events};
}

void loop_wake_at(struct loop *loop, uint64_t at_ns)
{
    if (at_ns < loop->wake_ns)
        loop->wake_ns = at_ns;
}

void loop_watch_from(struct loop *loop, int fd, uint64_t from_ns)
{
    if (from_ns > loop->now_ns)
        loop_wake_at(loop, from_ns);
    else
        loop_watch(loop, fd, POLLIN);
}

void loop_reset_watchdog(struct loop *loop, int alive_fd)
{
    ipc_alive_reset(alive_fd, IPC_ALIVE_SLEEP_S);
    loop_wake_at(loop, loop->now_ns + IPC_ALIVE_SLEEP_MS * NS_PER_MS);
}

[[nodiscard]] static int wait_ms(struct loop *loop, int timeout_ms)
{
    return poll(loop->sources, loop->count, timeout_ms) < 0 ? -errno : 0;
}

int loop_wait(struct loop *loop)
{
    if (loop->wake_ns == UINT64_MAX)
        return wait_ms(loop, -1);
    if (loop->wake_ns <= loop->now_ns)
        return wait_ms(loop, 0);
    /* Wait a minute at most, because poll() does not count time spent in suspend. */
    loop_wake_at(loop, loop->now_ns + NS_PER_M);
    return wait_ms(loop, (int)((loop->wake_ns - loop->now_ns + NS_PER_MS - 1) / NS_PER_MS));
}

int loop_waiter_open(struct loop_waiter *waiter)
{
    *waiter = (struct loop_waiter){.epoll_fd = epoll_create1(EPOLL_CLOEXEC)};
    if (waiter->epoll_fd < 0)
        return -errno;
    waiter->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    return waiter->timer_fd < 0 ? -errno : 0;
}

static bool is_watched(const struct loop *loop, int fd)
{
    for (unsigned i = 0; i < loop->count; i++)
        if (loop->sources[i].fd == fd)
            return true;
    return false;
}

/* Makes the epoll set equal to the loop's sources, and returns false if that fails. It updates
 * every entry, because a known number may belong to a new socket by now. */
static bool update_set(struct loop_waiter *waiter, const struct loop *loop)
{
    bool ret = true;

    for (unsigned i = 0; i < waiter->count; i++)
        if (!is_watched(loop, waiter->fds[i]))
            (void)epoll_ctl(waiter->epoll_fd, EPOLL_CTL_DEL, waiter->fds[i], nullptr);
    waiter->count = loop->count;
    for (unsigned i = 0; i < loop->count; i++) {
        /* Linux gives the events of poll and epoll the same values. */
        struct epoll_event event = {.events = (uint32_t)loop->sources[i].events};
        const int fd = loop->sources[i].fd;

        waiter->fds[i] = fd;
        if (epoll_ctl(waiter->epoll_fd, EPOLL_CTL_MOD, fd, &event) < 0 &&
            epoll_ctl(waiter->epoll_fd, EPOLL_CTL_ADD, fd, &event) < 0)
            ret = false;
    }
    return ret;
}

/* To sleep on more than nine descriptors, poll() allocates a page each time. On a host that is
 * short of memory, it then waits for the disk for seconds. So epoll sleeps, and poll() only looks.
 */
[[nodiscard]] static int wait_for_sources(struct loop *loop, struct loop_waiter *waiter)
{
    struct epoll_event event;

    if (waiter->epoll_fd < 0 || !update_set(waiter, loop))
        return wait_ms(loop, -1);
    return epoll_wait(waiter->epoll_fd, &event, 1, -1) < 0 ? -errno : wait_ms(loop, 0);
}

int loop_wait_exactly(struct loop *loop, struct loop_waiter *waiter)
{
    struct itimerspec at = {};

    if (loop->wake_ns <= loop->now_ns)
        return wait_ms(loop, 0);
    if (loop->wake_ns != UINT64_MAX) {
        at.it_value.tv_sec = (time_t)(loop->wake_ns / NS_PER_S);
        at.it_value.tv_nsec = (long)(loop->wake_ns % NS_PER_S);
    }
    /* This also clears an old expiry. */
    (void)timerfd_settime(waiter->timer_fd, TFD_TIMER_ABSTIME, &at, nullptr);
    loop_watch(loop, waiter->timer_fd, POLLIN);
    return wait_for_sources(loop, waiter);
}

int loop_events(const struct loop *loop, int fd)
{
    for (unsigned i = 0; i < loop->count; i++)
        if (loop->sources[i].fd == fd)
            return loop->sources[i].revents;
    return 0;
}
