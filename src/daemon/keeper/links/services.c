// SPDX-License-Identifier: MIT
/*
 * services: tells the checker which VIPs are held, so that it starts and stops their systemd units
 * and holder_only checks. It is notified before an address is added and after it is removed.
 *
 * Two kinds of services get a grace period without their VIP: those left by a crash of the daemon,
 * and those that served an address of another program such as keepalived. They are never stopped
 * while that program has the address.
 *
 * In mode quorum a VIP's units must stop here before they start on the next holder. The addresses
 * are removed at once, but the reply to the engine waits until the checker reports the units
 * stopped, or for service_stop_timeout. Meanwhile the node advertises "releasing" and keeps its
 * votes, so no peer takes the VIP.
 */
#include "links/services.h"

#include "base/interfaces.h"
#include "links/engine_link.h"
#include "state.h"

#include "common/clock.h"
#include "common/name.h"
#include "ipc/checker.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>

/* Limit per loop iteration, so that a flood cannot delay a deadline. */
#define READS_MAX 64

/* True if waiting for the units is useless. Without a checker no report arrives. A VIP that a
 * reload removes has no next holder, and the engine allows a reload only a few seconds. */
static bool need_not_wait(const struct keeper *keeper, unsigned vip)
{
    const struct reload *reload = &keeper->reload;

    return keeper->services.checker_fd < 0 ||
           (reload->offer != nullptr && (reload->offer->change.vips >> vip & 1) != 0);
}

bool services_defer_reply(struct keeper *keeper, const struct ipc_message *request)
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

static void accept_report(struct keeper *keeper, const struct ipc_stops *report)
{
    keeper->handover.report = *report;
    /* A report about an older list may predate the removal of a VIP. */
    if (report->serial == keeper->handover.serial)
        memcpy(keeper->services.started, report->started, sizeof(report->started));
}

void services_read(struct keeper *keeper)
{
    for (int i = 0; i < READS_MAX && keeper->services.checker_fd >= 0; i++) {
        struct ipc_stops report;
        const int type = ipc_receive(keeper->services.checker_fd, IPC_CHECKER_TO_KEEPER, &report,
                                     sizeof(report));

        if (type == -EAGAIN)
            return;
        if (type < 0 && type != -EBADMSG)
            keeper->services.checker_fd = -1; /* the checker and the parent have exited */
        else if (type > 0 && report.serial == 0)
            keeper->services.is_unsent = true; /* a restarted checker needs the list */
        else if (type > 0)
            accept_report(keeper, &report);
    }
}

uint64_t services_stop_wait_ns(const struct keeper *keeper)
{
    uint64_t longest_ns = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        longest_ns = span_max(longest_ns, conf_vip_stop_wait_ns(&keeper->conf.vips[vip]));
    /* A wait in progress may have started with a longer timeout, before a reload. */
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const uint64_t until_ns = keeper->handover.vips[vip].until_ns;
        const uint64_t now_ns = clock_now_ns();

        longest_ns = until_ns > now_ns + longest_ns ? until_ns - now_ns : longest_ns;
    }
    return longest_ns;
}

static void end_wait(struct keeper *keeper, unsigned vip)
{
    struct handover *handover = &keeper->handover;
    const struct ipc_message removed = {
        .type = IPC_REMOVED, .vip = (uint16_t)vip, .sequence = handover->vips[vip].sequence};

    if (handover->vips[vip].is_owed)
        engine_link_send(&keeper->engine, &removed);
    handover->vips[vip].until_ns = 0;
    handover->vips[vip].is_owed = false;
}

/* Sends the deferred replies that are due. */
static void send_replies(struct keeper *keeper)
{
    const struct handover *handover = &keeper->handover;
    /* A report about an older list may predate the removal of this VIP, or of one that shares a
     * unit with it, so all units then count as running. */
    const uint32_t pending =
        handover->report.serial == handover->serial ? handover->report.pending : UINT32_MAX;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        if (handover->vips[vip].until_ns == 0)
            continue;
        if ((pending >> vip & 1) == 0 || need_not_wait(keeper, vip)) {
            end_wait(keeper, vip);
        } else if (clock_now_ns() >= handover->vips[vip].until_ns) {
            log_warning("vip %s: the service did not stop within service_stop_timeout; another "
                        "node may start it while it is still running here",
                        keeper->conf.vips[vip].name);
            end_wait(keeper, vip);
        }
    }
}

/* --- the list of held VIPs --- */

#define GRACE_NS (10 * NS_PER_S)

static bool has_services(const struct keeper *keeper)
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

static uint64_t grace_end_of(const struct keeper *keeper, unsigned vip)
{
    const uint64_t end_ns = keeper->services.grace_end_ns[vip];

    if (keeper->conf.vips[vip].services.count == 0 || is_held(keeper, vip))
        return 0;
    if (interfaces_foreign_address(keeper, vip) != nullptr)
        return CLOCK_NEVER_NS;
    if (end_ns == CLOCK_NEVER_NS)
        return clock_now_ns() + GRACE_NS;
    return clock_now_ns() < end_ns ? end_ns : 0;
}

static uint32_t held_entry_of(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    if (keeper->services.grace_end_ns[vip] != 0)
        return 0;
    return is_held(keeper, vip) ? name_id(section->name) : IPC_ABSENT(name_id(section->name));
}

/* Sends the checker the list of held VIPs. If the socket is full, the loop retries later. */
static void send_list(struct keeper *keeper)
{
    struct ipc_held held = {.type = IPC_CHECKER_HELD,
                            .generation = keeper->reload.generation,
                            .serial = ++keeper->handover.serial,
                            .is_settled = keeper->services.is_settled};

    memcpy(held.vips, keeper->services.reported, sizeof(held.vips));
    memcpy(held.started, keeper->services.started, sizeof(held.started));
    keeper->services.is_unsent = ipc_send(keeper->services.checker_fd, &held) == -EAGAIN;
}

void services_report(struct keeper *keeper)
{
    const uint32_t followed = conf_followed_vips(&keeper->conf);
    uint32_t held[VIPS_MAX] = {};

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        keeper->services.grace_end_ns[vip] = grace_end_of(keeper, vip);
        held[vip] = (followed >> vip & 1) != 0 ? held_entry_of(keeper, vip) : 0;
    }
    if (!keeper->services.is_unsent && memcmp(held, keeper->services.reported, sizeof(held)) == 0)
        return;
    memcpy(keeper->services.reported, held, sizeof(held));
    send_list(keeper);
}

void services_note_vip(struct keeper *keeper, unsigned vip, bool is_here)
{
    const uint64_t wait_ns = conf_vip_stop_wait_ns(&keeper->conf.vips[vip]);

    if (is_here == is_held(keeper, vip))
        return;
    keeper->services.held ^= UINT32_C(1) << vip;
    keeper->services.started[vip] = 0;
    keeper->handover.vips[vip].until_ns = is_here || wait_ns == 0 ? 0 : clock_now_ns() + wait_ns;
    keeper->handover.vips[vip].is_owed = false;
    services_report(keeper);
}

uint64_t services_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = keeper->services.is_settled ? CLOCK_NEVER_NS : keeper->services.settle_ns;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        if (vip < keeper->conf.vip_count && keeper->services.grace_end_ns[vip] != 0)
            next_ns = span_min(next_ns, keeper->services.grace_end_ns[vip]);
        if (keeper->handover.vips[vip].until_ns != 0)
            next_ns = span_min(next_ns, keeper->handover.vips[vip].until_ns);
    }
    return next_ns;
}

void services_step(struct keeper *keeper)
{
    services_report(keeper);
    if (keeper->services.settle_ns == 0)
        keeper->services.settle_ns = clock_now_ns() + GRACE_NS;
    if (!keeper->services.is_settled && clock_now_ns() >= keeper->services.settle_ns) {
        keeper->services.is_settled = true;
        if (has_services(keeper))
            send_list(keeper);
    }
    send_replies(keeper);
}
