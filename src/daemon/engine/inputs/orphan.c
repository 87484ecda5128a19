// SPDX-License-Identifier: MIT
/*
 * orphan: shuts down after the keeper has died or stalled. The keeper's addresses stay in the
 * kernel until their lifetime ends, and no other process can remove them. Stopping the heartbeats
 * now would cause a split brain, so the engine shuts down cleanly, but waits for the addresses to
 * expire instead of for the keeper's confirmation [SPEC R46].
 *
 * A daemon that starts meanwhile takes over the control socket and removes the addresses. Its
 * engine starts once this one has released the port.
 *
 * With kernel_lease = "off" an address stays until vipgossipd is restarted, so the node exits
 * without announcing a release. So does a holder that has no standby, whose addresses have a long
 * lifetime: its last record has warned the peers, and the daemon can restart sooner [SPEC R48].
 */
#include "state.h"

#include <errno.h>
#include <unistd.h>

#include "common/sole.h"
#include "conf/pause.h"
#include "log/log.h"

/* The kernel may remove an address this long after its lifetime ends. Its timers can also be late
 * by an eighth of their length, which this margin covers only for short lifetimes. */
#define KERNEL_LATE_NS    NS_PER_S
#define SHORT_LIFETIME_NS (4 * NS_PER_S)

/* A keeper that is silent for longer than kernel_lease has stalled, and its addresses have expired.
 * The timeout is clamped to this range, so that a long configured lease does not delay detection.
 */
#define TIMEOUT_MIN_S 2U
#define TIMEOUT_MAX_S 10U

/* Returns true if the addresses may be in the kernel; the keeper's reply may have been lost. */
static bool may_be_in_kernel(const struct engine *engine, uint8_t vip)
{
    const struct presence_view view = core_view_presence(engine->core, vip);

    return view.may_be_in_kernel || view.state == VIP_CLAIMING || view.state == VIP_HOLDING ||
           view.state == VIP_RELEASING;
}

/* Counts the VIPs that may be on this host. If `is_extended`, counts those whose lifetime was
 * extended because they have no standby; otherwise counts the rest. */
static unsigned count_in_kernel(const struct engine *engine, bool is_extended)
{
    unsigned count = 0;

    for (uint8_t vip = 0; engine->running && vip < engine->conf.vip_count; vip++) {
        const struct presence_view view = core_view_presence(engine->core, vip);

        if (may_be_in_kernel(engine, vip) &&
            is_extended == (view.lingers && !engine->conf.vips[vip].has_kernel_lease))
            count++;
    }
    return count;
}

/* Returns the lifetime of the VIP's addresses on this host, or UINT32_MAX if none can expire. */
static uint32_t lifetime_s(const struct engine *engine, uint8_t vip)
{
    const struct conf_vip *section = &engine->conf.vips[vip];

    if (section->kernel_lease_s == 0 || !may_be_in_kernel(engine, vip))
        return UINT32_MAX;
    if (core_view_presence(engine->core, vip).lingers && !section->has_kernel_lease)
        return (uint32_t)span_max(section->kernel_lease_s, SOLE_S);
    return section->kernel_lease_s;
}

/* A stalled keeper cannot report that the kernel removes its addresses, so this does. The VIPs with
 * the shortest lifetime go first. The keeper may still resume, and confirm the removal. */
static void on_expiry(uv_poll_t *poll, int, int)
{
    struct engine *engine = poll->data;
    uint32_t shortest_s = UINT32_MAX - 1;
    uint64_t expirations;

    if (read(engine->inputs.expiry_fd, &expirations, sizeof expirations) < 0 || !engine->running ||
        engine->inputs.orphaned)
        return;
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        shortest_s = (uint32_t)span_min(shortest_s, lifetime_s(engine, vip));
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        struct event lost = {.type = EVENT_ADDRESS,
                             .address = {.vip = vip, .change = ADDRESS_LOST_DEADLINE}};

        if (lifetime_s(engine, vip) == shortest_s) {
            log_warning("vip %s: the keeper has not renewed the addresses within kernel_lease",
                        engine->conf.vips[vip].name);
            step_feed(engine, &lost);
        }
    }
}

int orphan_open(struct engine *engine, int fd)
{
    engine->inputs.expiry_fd = fd;
    if (fd < 0)
        return 0;
    const int error = uv_poll_init(&engine->loop, &engine->inputs.expiry, fd);

    engine->inputs.expiry.data = engine;
    return error != 0 ? error : uv_poll_start(&engine->inputs.expiry, UV_READABLE, on_expiry);
}

void orphan_close(struct engine *engine)
{
    if (engine->inputs.expiry_fd >= 0)
        uv_close((uv_handle_t *)&engine->inputs.expiry, nullptr);
}

void orphan_watch(struct engine *engine)
{
    const unsigned pause_s = conf_pause_tolerance_s(&engine->conf);
    unsigned timeout_s = pause_s > TIMEOUT_MIN_S ? pause_s : TIMEOUT_MIN_S;

    for (uint8_t vip = 0; engine->running && vip < engine->conf.vip_count; vip++) {
        unsigned lease_s = engine->conf.vips[vip].kernel_lease_s;

        if (lease_s == 0 && may_be_in_kernel(engine, vip))
            return; /* the address never expires, so keep serving */
        if (engine->conf.vips[vip].has_kernel_lease && lease_s > TIMEOUT_MAX_S)
            lease_s = TIMEOUT_MAX_S;
        timeout_s = lease_s > timeout_s ? lease_s : timeout_s;
    }
    if (count_in_kernel(engine, true) > 0 && count_in_kernel(engine, false) == 0)
        timeout_s = SOLE_S - 1; /* no address expires sooner [SPEC R48] */
    keeper_link_check_alive(&engine->links.keeper, timeout_s + 1);
}

/* Tells the next holder not to forward connections here: that needs the keeper [SPEC R72]. */
static void cancel_preserving(struct engine *engine)
{
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        struct event refused = {.type = EVENT_PRESERVED, .preserved = {.vip = vip, .error = ESRCH}};

        step_feed(engine, &refused);
    }
}

/* Returns the address lifetime to wait for. A default that was extended for pauses does not delay
 * the failover if it serves nobody: a virtual MAC address disappears with the keeper. */
static uint64_t awaited_lifetime_ns(const struct conf_vip *vip)
{
    if (!vip->has_kernel_lease && vip->has_mac)
        return CONF_KERNEL_LEASE_USUAL_S * NS_PER_S;
    return vip->kernel_lease_s * NS_PER_S;
}

/* A keeper that resumes may add or keep the addresses until their deadline. The part of that which
 * tolerates a pause is not awaited, because the stall has already outlasted it. */
static struct mono awaited_deadline(const struct engine *engine, uint8_t vip)
{
    const struct mono deadline = {engine->links.keeper.due.until_ns[vip]};

    return mono_sub(deadline, conf_pause_tolerance_ns(&engine->conf));
}

/* Returns a time since which the keeper has renewed nothing. A stall is noticed only after as many
 * seconds without a sign of life as keeper_link_check_alive() has counted, less one. */
static struct mono unrenewed_since(const struct keeper_link *keeper)
{
    return mono_sub(clock_now(), keeper->is_stalled ? (keeper->silent_seconds - 1) * NS_PER_S : 0);
}

void orphan_begin(struct engine *engine)
{
    const char *why = engine->links.keeper.is_stalled ? "has stalled" : "has exited";
    struct event stop = {.type = EVENT_STOP};
    const struct mono since = unrenewed_since(&engine->links.keeper);
    struct mono until = clock_now();

    engine->inputs.orphaned = true;
    if (!engine->running) {
        log_error("the keeper %s; the engine is exiting", why);
        step_end(engine, 1);
        return;
    }
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        uint64_t ns = awaited_lifetime_ns(&engine->conf.vips[vip]);

        if (may_be_in_kernel(engine, vip)) {
            uint64_t gone_ns = ns + KERNEL_LATE_NS + (ns > SHORT_LIFETIME_NS ? ns / 8 : 0);

            until = mono_max(until, mono_add(since, gone_ns));
            if (engine->links.keeper.is_stalled)
                until = mono_max(until, awaited_deadline(engine, vip));
            engine->inputs.orphan_never_expires = engine->inputs.orphan_never_expires || ns == 0;
        }
    }
    engine->inputs.orphan_until = until;
    log_error("the keeper %s, so addresses cannot be removed: this node keeps its VIPs until the "
              "kernel expires them (kernel_lease), then exits",
              why);
    if (!engine->links.keeper.is_stalled)
        control_stop_listening(&engine->links.control); /* lets the next daemon start at once */
    cancel_preserving(engine); /* for earlier moves; a standby exits on EVENT_STOP */
    step_feed(engine, &stop);
    cancel_preserving(engine); /* for the VIPs that were just released */
}

void orphan_step(struct engine *engine, struct mono now)
{
    if (!mono_reached(now, engine->inputs.orphan_until))
        return;
    engine->inputs.orphan_until = MONO_NEVER;
    if (engine->inputs.orphan_never_expires) {
        log_error(
            "kernel_lease is off: an address stays on this host until vipgossipd is restarted");
        step_end(engine, 1);
    } else if (count_in_kernel(engine, true) > 0) {
        log_error("no other node could take over: an address stays on this host for up to %u s, or "
                  "until vipgossipd is restarted",
                  SOLE_S);
        step_end(engine, 1);
    }
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        struct event gone = {.type = EVENT_ADDRESS,
                             .address = {.vip = vip, .change = ADDRESS_REMOVED}};

        step_feed(engine, &gone);
    }
}
