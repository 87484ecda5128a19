// SPDX-License-Identifier: MIT
#include "ipc/alive.h"

#include "common/span.h"

#include <errno.h>
#include <sys/timerfd.h>

/* Slack, so that the timer is reset before it expires. An expiry would cost an interrupt. */
#define SLACK_NS 50000000

int ipc_alive_open(void)
{
    const int fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);

    return fd < 0 ? -errno : fd;
}

void ipc_alive_reset(int fd, unsigned next_s)
{
    const struct itimerspec value = {.it_value = {.tv_sec = (time_t)next_s, .tv_nsec = SLACK_NS}};

    (void)timerfd_settime(fd, 0, &value, nullptr);
}

uint64_t ipc_alive_left_ns(int fd)
{
    struct itimerspec left = {};

    (void)timerfd_gettime(fd, &left);
    return (uint64_t)left.it_value.tv_sec * NS_PER_S + (uint64_t)left.it_value.tv_nsec;
}

bool ipc_alive_check(int fd)
{
    return ipc_alive_left_ns(fd) != 0;
}
