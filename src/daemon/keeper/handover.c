// SPDX-License-Identifier: MIT
#include "handover.h"

#include "state.h"

#include "host/clock.h"
#include "ipc/checker.h"
#include "log/log.h"

#include <errno.h>

/* Reports in one turn: a flood delays no deadline. */
#define READS_MAX 64

void handover_note(struct keeper *keeper, unsigned vip, bool is_here)
{
    const uint64_t wait_ns = conf_vip_stop_wait_ns(&keeper->conf.vips[vip]);

    keeper->handover.vips[vip].until_ns = is_here || wait_ns == 0 ? 0 : clock_now_ns() + wait_ns;
    keeper->handover.vips[vip].is_owed = false;
}

/* No node takes over a VIP that a reload removes, and the engine gives a reload only a few seconds.
 * Without a checker no report comes. */
static bool is_pointless(const struct keeper *keeper, unsigned vip)
{
    const struct reload *reload = &keeper->reload;

    return keeper->services.checker_fd < 0 ||
           (reload->offer != NULL && (reload->offer->change.vips >> vip & 1) != 0);
}

bool handover_defer(struct keeper *keeper, const struct ipc_message *request)
{
    struct handover *handover = &keeper->handover;
    const unsigned vip = request->vip;

    if (handover->vips[vip].until_ns == 0)
        return false;
    if (!handover->vips[vip].is_owed)
        log_info("vip %s: waiting for the service to stop before another node takes over",
                 keeper->conf.vips[vip].name);
    handover->vips[vip].is_owed = true;
    handover->vips[vip].sequence = request->sequence;
    return true;
}

void handover_read(struct keeper *keeper)
{
    for (int i = 0; i < READS_MAX && keeper->services.checker_fd >= 0; i++) {
        struct ipc_stops report;
        const long length =
            ipc_packet_receive(keeper->services.checker_fd, &report, sizeof(report));

        if (length == -EAGAIN || length == -EINTR)
            return;
        if (length <= 0)
            keeper->services.checker_fd = -1; /* it has ended after the parent */
        else if (length == sizeof(report) && report.serial == 0)
            keeper->services.is_unsent = true; /* a new checker */
        else if (length == sizeof(report))
            keeper->handover.report = report;
    }
}

uint64_t handover_patience_ns(const struct keeper *keeper)
{
    uint64_t longest_ns = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const uint64_t wait_ns = conf_vip_stop_wait_ns(&keeper->conf.vips[vip]);

        longest_ns = wait_ns > longest_ns ? wait_ns : longest_ns;
    }
    /* A wait that is under way may have begun with a longer timeout, before a reload. */
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const uint64_t until_ns = keeper->handover.vips[vip].until_ns;
        const uint64_t now_ns = clock_now_ns();

        longest_ns = until_ns > now_ns + longest_ns ? until_ns - now_ns : longest_ns;
    }
    return longest_ns;
}

uint64_t handover_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = CLOCK_NEVER_NS;

    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        const uint64_t until_ns = keeper->handover.vips[vip].until_ns;

        if (until_ns != 0 && until_ns < next_ns)
            next_ns = until_ns;
    }
    return next_ns;
}

static void finish(struct keeper *keeper, unsigned vip)
{
    struct handover *handover = &keeper->handover;
    const struct ipc_message removed = {
        .type = IPC_REMOVED, .vip = (uint16_t)vip, .sequence = handover->vips[vip].sequence};

    if (handover->vips[vip].is_owed)
        engine_link_send(keeper, &removed);
    handover->vips[vip].until_ns = 0;
    handover->vips[vip].is_owed = false;
}

void handover_due(struct keeper *keeper)
{
    const struct handover *handover = &keeper->handover;
    /* An older report may not know that the VIP has gone, or another one that shares a unit. */
    const uint32_t pending =
        handover->report.serial == handover->serial ? handover->report.pending : UINT32_MAX;

    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        if (handover->vips[vip].until_ns == 0)
            continue;
        if ((pending >> vip & 1) == 0 || is_pointless(keeper, vip)) {
            finish(keeper, vip);
        } else if (clock_now_ns() >= handover->vips[vip].until_ns) {
            log_warning("vip %s: the service did not stop within service_stop_timeout; another "
                        "node may start it while it is still running here",
                        keeper->conf.vips[vip].name);
            finish(keeper, vip);
        }
    }
}
