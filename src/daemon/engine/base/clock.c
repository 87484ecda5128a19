// SPDX-License-Identifier: MIT
#include "base/clock.h"

#include <errno.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

struct mono clock_now(void)
{
    return (struct mono){clock_read_ns(CLOCK_BOOTTIME)};
}

struct mono clock_raw(void)
{
    return (struct mono){clock_read_ns(CLOCK_MONOTONIC_RAW)};
}

static void on_expired(uv_poll_t *poll, int, int)
{
    struct clock_timer *timer = poll->data;

    timer->armed = MONO_NEVER;
    timer->expired(timer->arg);
}

int clock_timer_open(struct clock_timer *timer, uv_loop_t *loop, void (*expired)(void *arg),
                     void *arg)
{
    timer->expired = expired;
    timer->arg = arg;
    timer->armed = MONO_NEVER;
    timer->fd = timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC);
    if (timer->fd < 0)
        return -errno;
    const int error = uv_poll_init(loop, &timer->poll, timer->fd);
    if (error != 0) {
        close(timer->fd);
        return error;
    }
    timer->poll.data = timer;
    return uv_poll_start(&timer->poll, UV_READABLE, on_expired);
}

void clock_timer_set(struct clock_timer *timer, struct mono at)
{
    struct itimerspec value = {};

    if (at.ns == timer->armed.ns)
        return;
    timer->armed = at;
    value.it_value.tv_sec = (time_t)(at.ns / NS_PER_S);
    value.it_value.tv_nsec = (long)(at.ns % NS_PER_S);
    if (at.ns == 0)
        value.it_value.tv_nsec = 1; /* zero would disarm the timer */
    (void)timerfd_settime(timer->fd, TFD_TIMER_ABSTIME, &value, nullptr);
}

void clock_timer_close(struct clock_timer *timer)
{
    uv_close((uv_handle_t *)&timer->poll, nullptr);
    close(timer->fd);
}
