// SPDX-License-Identifier: MIT
#include "services.h"

#include "state.h"

#include "common/name.h"
#include "host/clock.h"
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
    return (keeper->services.held >> vip & 1) != 0;
}

static uint64_t spared_until_ns(const struct keeper *keeper, unsigned vip)
{
    const uint64_t end_ns = keeper->services.spared_ns[vip];

    if (keeper->conf.vips[vip].services.count == 0 || is_held(keeper, vip))
        return 0;
    if (addresses_foreign(keeper, vip) != NULL)
        return CLOCK_NEVER_NS;
    if (end_ns == CLOCK_NEVER_NS)
        return clock_now_ns() + BACK_NS;
    return clock_now_ns() < end_ns ? end_ns : 0;
}

static uint32_t entry_of(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    if (section->services.count == 0 || keeper->services.spared_ns[vip] != 0)
        return 0;
    return is_held(keeper, vip) ? name_id(section->name) : IPC_AWAY(name_id(section->name));
}

/* What a full socket does not take is sent when the loop finds room. */
static void send_told(struct keeper *keeper)
{
    struct ipc_held held = {.generation = keeper->reload.generation,
                            .serial = ++keeper->handover.serial,
                            .is_settled = keeper->services.is_settled};

    memcpy(held.vips, keeper->services.told, sizeof(held.vips));
    keeper->services.is_unsent =
        ipc_packet_send(keeper->services.checker_fd, &held, sizeof(held)) == -EAGAIN;
}

void services_tell(struct keeper *keeper)
{
    uint32_t held[CONF_VIPS_MAX] = {0};

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        keeper->services.spared_ns[vip] = spared_until_ns(keeper, vip);
        held[vip] = entry_of(keeper, vip);
    }
    if (!keeper->services.is_unsent && memcmp(held, keeper->services.told, sizeof(held)) == 0)
        return;
    memcpy(keeper->services.told, held, sizeof(held));
    send_told(keeper);
}

void services_note(struct keeper *keeper, unsigned vip, bool is_here)
{
    if (is_here == is_held(keeper, vip))
        return;
    keeper->services.held ^= UINT32_C(1) << vip;
    handover_note(keeper, vip, is_here);
    services_tell(keeper);
}

uint64_t services_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = keeper->services.is_settled ? CLOCK_NEVER_NS : keeper->services.settle_ns;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->services.spared_ns[vip] != 0 && keeper->services.spared_ns[vip] < next_ns)
            next_ns = keeper->services.spared_ns[vip];
    return next_ns;
}

void services_due(struct keeper *keeper)
{
    services_tell(keeper);
    if (keeper->services.settle_ns == 0)
        keeper->services.settle_ns = clock_now_ns() + BACK_NS;
    if (keeper->services.is_settled || clock_now_ns() < keeper->services.settle_ns)
        return;
    keeper->services.is_settled = true;
    if (are_followed(keeper))
        send_told(keeper);
}
