// SPDX-License-Identifier: MIT
/*
 * due: in mode available the deadline of what is held is in a timer that the engine sets with each
 * heartbeat [IPC_FD_DUE]. It wakes the keeper only when the engine is late. In mode quorum, where
 * the lifetime in the kernel follows from the deadline, a message tells it.
 */
#include "host/clock.h"
#include "keeper.h"

#include <sys/timerfd.h>

static bool is_covered(const struct keeper *keeper, unsigned vip)
{
    return keeper->due_ns != 0 && keeper->vips[vip].phase == VIP_HELD &&
           keeper->conf.vips[vip].mode == CONF_AVAILABLE;
}

/* A read could wait for ever: the engine may make the descriptor, which both have, a blocking one.
 */
void due_clear(struct keeper *keeper)
{
    const struct itimerspec never = {0};
    struct itimerspec left = never;

    (void)timerfd_settime(keeper->due_fd, 0, &never, &left);
    if (left.it_value.tv_sec != 0 || left.it_value.tv_nsec != 0)
        (void)timerfd_settime(keeper->due_fd, 0, &left, NULL); /* the engine has set it meanwhile */
}

void due_read(struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns();
    struct itimerspec left = {0};

    keeper->due_ns = 0;
    if (timerfd_gettime(keeper->due_fd, &left) == 0 &&
        (left.it_value.tv_sec != 0 || left.it_value.tv_nsec != 0))
        keeper->due_ns =
            now_ns + (uint64_t)left.it_value.tv_sec * NS_PER_S + (uint64_t)left.it_value.tv_nsec;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_covered(keeper, vip) && keeper->due_ns > keeper->vips[vip].deadline_ns)
            vip_set_deadline(&keeper->vips[vip], keeper->due_ns);
}

uint64_t due_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns)
{
    struct vip state = keeper->vips[vip];

    if (is_covered(keeper, vip))
        state.deadline_ns = CLOCK_NEVER_NS; /* the engine's timer wakes this process */
    return vip_next_ns(&state, now_ns);
}
