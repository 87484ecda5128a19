// SPDX-License-Identifier: MIT
/*
 * here: which VIPs are here, for the checker, which starts and stops the systemd units that follow
 * them. It is told before an address is added and after it has gone.
 *
 * Two kinds of services run on for a while without their VIP, in case it comes: those that a crash
 * of the daemon has left, and those that serve an address which another program had on this host,
 * keepalived say. As long as that program has it, they are not ours to stop.
 */
#include "host/clock.h"
#include "keeper.h"

#include "common/name.h"
#include "ipc/checker.h"

#include <errno.h>
#include <string.h>

#define BACK_NS (10 * NS_PER_S)

static bool are_followed(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->conf.vips[vip].services.count > 0)
            return true;
    return false;
}

static bool is_held(const struct keeper *keeper, unsigned vip)
{
    return (keeper->here >> vip & 1) != 0;
}

static uint64_t spared_until_ns(const struct keeper *keeper, unsigned vip)
{
    const uint64_t end_ns = keeper->spared_ns[vip];

    if (keeper->conf.vips[vip].services.count == 0 || is_held(keeper, vip))
        return 0;
    if (updates_is_taken(keeper, vip))
        return CLOCK_NEVER_NS;
    if (end_ns == CLOCK_NEVER_NS)
        return clock_now_ns() + BACK_NS;
    return clock_now_ns() < end_ns ? end_ns : 0;
}

static uint32_t entry_of(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    if (section->services.count == 0 || keeper->spared_ns[vip] != 0)
        return 0;
    return is_held(keeper, vip) ? name_id(section->name) : IPC_AWAY(name_id(section->name));
}

/* What a full socket does not take is sent when the loop finds room. */
static void send_told(struct keeper *keeper)
{
    struct ipc_held held = {.generation = keeper->reload.generation,
                            .serial = ++keeper->handover.serial,
                            .is_settled = keeper->here_settled};

    memcpy(held.vips, keeper->here_told, sizeof(held.vips));
    keeper->here_unsent = ipc_packet_send(keeper->checker_fd, &held, sizeof(held)) == -EAGAIN;
}

void here_tell(struct keeper *keeper)
{
    uint32_t held[CONF_VIPS_MAX] = {0};

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        keeper->spared_ns[vip] = spared_until_ns(keeper, vip);
        held[vip] = entry_of(keeper, vip);
    }
    if (!keeper->here_unsent && memcmp(held, keeper->here_told, sizeof(held)) == 0)
        return;
    memcpy(keeper->here_told, held, sizeof(held));
    send_told(keeper);
}

void here_note(struct keeper *keeper, unsigned vip, bool is_here)
{
    if (is_here == is_held(keeper, vip))
        return;
    keeper->here ^= UINT32_C(1) << vip;
    handover_note(keeper, vip, is_here);
    here_tell(keeper);
}

uint64_t here_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = keeper->here_settled ? CLOCK_NEVER_NS : keeper->here_ns;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->spared_ns[vip] != 0 && keeper->spared_ns[vip] < next_ns)
            next_ns = keeper->spared_ns[vip];
    return next_ns;
}

void here_due(struct keeper *keeper)
{
    here_tell(keeper);
    if (keeper->here_ns == 0)
        keeper->here_ns = clock_now_ns() + BACK_NS;
    if (keeper->here_settled || clock_now_ns() < keeper->here_ns)
        return;
    keeper->here_settled = true;
    if (are_followed(keeper))
        send_told(keeper);
}
