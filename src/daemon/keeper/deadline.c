// SPDX-License-Identifier: MIT
#include "deadline.h"

#include "state.h"
#include "withdraw.h"

#include "host/clock.h"
#include "log/log.h"

#include <sys/timerfd.h>

static bool is_covered(const struct keeper *keeper, unsigned vip)
{
    return keeper->deadline.due_ns != 0 && keeper->vips[vip].phase == VIP_HELD &&
           keeper->conf.vips[vip].mode == CONF_AVAILABLE;
}

/* A read could wait for ever: the engine may make the descriptor, which both have, a blocking one.
 */
void deadline_clear(struct keeper *keeper)
{
    const struct itimerspec never = {0};
    struct itimerspec left = never;

    (void)timerfd_settime(keeper->deadline.fd, 0, &never, &left);
    if (left.it_value.tv_sec != 0 || left.it_value.tv_nsec != 0) /* set by the engine meanwhile */
        (void)timerfd_settime(keeper->deadline.fd, 0, &left, NULL);
}

void deadline_refresh(struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns();
    struct itimerspec left = {0};

    keeper->deadline.due_ns = 0;
    if (timerfd_gettime(keeper->deadline.fd, &left) == 0 &&
        (left.it_value.tv_sec != 0 || left.it_value.tv_nsec != 0))
        keeper->deadline.due_ns =
            now_ns + (uint64_t)left.it_value.tv_sec * NS_PER_S + (uint64_t)left.it_value.tv_nsec;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_covered(keeper, vip) && keeper->deadline.due_ns > keeper->vips[vip].deadline_ns)
            vip_set_deadline(&keeper->vips[vip], keeper->deadline.due_ns);
}

uint64_t deadline_next_ns(const struct keeper *keeper, unsigned vip, uint64_t now_ns)
{
    struct vip state = keeper->vips[vip];
    uint64_t probe_ns;
    uint64_t next_ns;

    if (is_covered(keeper, vip))
        state.deadline_ns = CLOCK_NEVER_NS; /* the engine's timer wakes this process */
    probe_ns = vip_probe_ns(&state, keeper->conf.interval_ns);
    next_ns = vip_next_ns(&state, now_ns);
    return probe_ns < next_ns ? probe_ns : next_ns;
}

static const char *why_removed(const struct vip *vip, uint64_t now_ns)
{
    if (vip_is_contested(vip))
        return "the engine is stalled, and another host uses the address";
    if (now_ns >= vip->deadline_ns)
        return "the engine did not renew the deadline in time";
    if (vip_lifetime_s(vip, vip->deadline_ns, now_ns) == 0)
        return "too little of the lease is left to renew the address lifetime";
    return "the keeper stalled for longer than kernel_lease";
}

static bool holds_as_sole(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].is_sole)
            return true;
    return false;
}

static void deadline_passed(struct keeper *keeper, unsigned vip)
{
    const struct ipc_message lost = {.type = IPC_LOST,
                                     .vip = (uint16_t)vip,
                                     .address = keeper->conf.vips[vip].address_first,
                                     .reason = IPC_LOST_DEADLINE};
    struct vip *state = &keeper->vips[vip];
    const bool held = state->phase == VIP_HELD;
    const bool untold = held || state->loss_untold;
    const char *reason = why_removed(state, clock_now_ns());
    const int result = withdraw_vip(keeper, vip);

    if (held)
        log_warning("vip %s: %s; %s", keeper->conf.vips[vip].name, reason,
                    result == 0 ? "removed the addresses" : "could not remove the addresses");
    /* An engine that was late shows that it runs, however slow the kernel is. Killing it would also
     * remove the VIPs that no other node could take [SPEC R48]. */
    if (held && !holds_as_sole(keeper) && keeper->engine.silent_end_ns == CLOCK_NEVER_NS)
        keeper->engine.silent_end_ns = clock_now_ns() + DEADLINE_SILENCE_NS;
    state->loss_untold = untold && result < 0;
    if (!untold || result < 0)
        return; /* they are not reported as gone while they are there */
    engine_link_send(keeper, &lost);
}

static void renew(struct vip *vip)
{
    const uint64_t now_ns = clock_now_ns();
    const uint32_t lifetime_s = vip_lifetime_s(vip, vip->deadline_ns, now_ns);

    if (lifetime_s == 0)
        return; /* in this moment the last second was over */
    vip_renewed(vip, now_ns, lifetime_s);
    sweep_start(&vip->renew);
}

/* A stalled engine cannot meet a second holder, such as one beyond a partition that has healed. So
 * this process looks for one, and listen.c hears the reply [SPEC R48]. */
static void probe_if_due(struct keeper *keeper, unsigned vip)
{
    const uint64_t now_ns = clock_now_ns();

    if (now_ns < vip_probe_ns(&keeper->vips[vip], keeper->conf.interval_ns))
        return;
    keeper->vips[vip].probed_ns = now_ns;
    probe_start_of(keeper, vip, 0);
}

void deadline_enforce(struct keeper *keeper)
{
    deadline_refresh(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        struct vip *state = &keeper->vips[vip];

        switch (vip_due(state, clock_now_ns())) {
        case VIP_DUE_REMOVE:
            deadline_passed(keeper, vip);
            break;
        case VIP_DUE_RENEW:
            renew(state);
            break;
        case VIP_DUE_NOTHING:
            break;
        }
        probe_if_due(keeper, vip);
    }
}

bool deadline_has_passed(struct keeper *keeper)
{
    deadline_refresh(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (vip_due(&keeper->vips[vip], clock_now_ns()) == VIP_DUE_REMOVE)
            return true;
    return false;
}
