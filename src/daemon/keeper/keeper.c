// SPDX-License-Identifier: MIT
#include "keeper.h"

#include "addresses/addresses.h"
#include "addresses/followers.h"
#include "addresses/holding.h"
#include "addresses/monitor.h"
#include "addresses/placement.h"
#include "addresses/settle.h"
#include "addresses/updates.h"
#include "arp/announce.h"
#include "arp/link_frames.h"
#include "arp/listen.h"
#include "arp/neighbours.h"
#include "arp/probe.h"
#include "arp/sibling.h"
#include "base/vip.h"
#include "inputs/request.h"
#include "keeper/process.h"
#include "links/engine_link.h"
#include "links/parent_link.h"
#include "links/services.h"
#include "links/will.h"
#include "state.h"
#include "watch/overhear.h"
#include "watch/pinger.h"
#include "watch/vrrp_watch.h"

#include "common/clock.h"
#include "log/log.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>

/* How long an engine that has closed its socket may take to exit before it is killed. */
#define END_WAIT_MS 200

/* The same limit after a clean shutdown, which no failover waits for. */
#define STOPPED_END_WAIT_MS 2000

/* A killed engine may have to be swapped in before it can exit. */
#define KILLED_END_MS 5000

/* Number of retries for removing the addresses on exit. Any that remain expire in the kernel. */
#define REMOVE_TRIES_MAX 10

/* Delay before retrying link and address changes that could not be handled yet. */
#define PENDING_WAIT_MS 10

/* Attempts for an interrupted netlink dump. More would delay deadlines, so the dump then waits for
 * a later loop iteration. */
#define DUMP_TRIES 4

static void begin_shutdown(struct keeper *keeper)
{
    const struct ipc_message message = {.type = IPC_STOP};

    keeper->stopping = true;
    keeper->stop_end_ns = clock_now_ns() + KEEPER_STOP_TIMEOUT_NS + services_stop_wait_ns(keeper);
    engine_link_send(&keeper->engine, &message);
}

static bool has_vip(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase != VIP_ABSENT)
            return true;
    return false;
}

static void publish_expiry(struct keeper *keeper, uint64_t now_ns)
{
    uint64_t first_ns = CLOCK_NEVER_NS;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        first_ns = span_min(first_ns, vip_expiry_ns(&keeper->vips[vip], now_ns));
    engine_link_set_expiry(&keeper->engine, first_ns);
}

static void run_sweeps(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct vip *state = &keeper->vips[vip];
        const uint64_t now_ns = clock_now_ns();

        if (sweep_is_ready(&state->announce, now_ns))
            announce_step(keeper, vip);
        if (sweep_is_ready(&state->renew, now_ns) && !holding_renew(keeper, vip))
            request_meet_deadlines(keeper);
        if (sweep_is_ready(&state->probe, now_ns))
            probe_step(keeper, vip);
    }
}

/* Answers IPC_SYNC once all probes have left. The sockets are read again, because the keeper may
 * have stalled since it polled them [SPEC R163]. */
static void sync_if_due(struct keeper *keeper)
{
    if (!keeper->must_sync)
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].probe.active)
            return;
    listen_drain(keeper);
    neighbours_report_replies(keeper);
    pinger_drain(keeper);
    keeper->must_sync = false;
    engine_link_send(&keeper->engine, &(struct ipc_message){.type = IPC_SYNCED});
}

static void run_timers(struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns();

    /* Resetting it on every wakeup avoids extra wakeups. */
    engine_link_reset_watchdog(&keeper->engine, now_ns, has_vip(keeper));
    if (placement_due(keeper))
        request_meet_deadlines(keeper);
    followers_step(keeper);
    services_step(keeper);
    copies_step(keeper);
    link_frames_test_ports(keeper);
    if (now_ns >= keeper->stop_end_ns) {
        log_error("the engine did not stop within %u s",
                  (unsigned)((KEEPER_STOP_TIMEOUT_NS + services_stop_wait_ns(keeper)) / NS_PER_S));
        engine_link_fail(&keeper->engine);
    }
    if (now_ns >= keeper->engine.silent_end_ns) {
        log_error("the engine is still unresponsive %u s after its deadline",
                  (unsigned)(DEADLINE_SILENCE_NS / NS_PER_S));
        engine_link_fail(&keeper->engine);
    }
}

static short poll_events(bool writes)
{
    return writes ? POLLIN | POLLOUT : POLLIN;
}

static void watch_all(const struct keeper *keeper, struct loop *loop)
{
    loop_begin(loop, clock_now_ns());
    loop_watch(loop, keeper->engine.fd, poll_events(keeper->engine.unsent > 0));
    loop_watch(loop, keeper->engine.pidfd, POLLIN);
    if (keeper->deadline.due_ns != 0) /* an expired timer stays readable */
        loop_watch(loop, keeper->deadline.fd, POLLIN);
    loop_watch(loop, keeper->parent.fd, poll_events(keeper->parent.is_blocked));
    loop_watch(loop, monitor_fd(&keeper->updates.monitor), POLLIN);
    loop_watch(loop, keeper->services.checker_fd, poll_events(keeper->services.is_unsent));
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++)
        loop_watch(loop, keeper->vrrp_watch.fds[i], POLLIN);
    if (keeper->siblings.socket.is_open)
        loop_watch_from(loop, keeper->siblings.socket.fd, keeper->siblings.socket.paused_until_ns);
    overhear_watch(&keeper->overhear, loop);
    pinger_watch(&keeper->pinger, loop);
    listen_watch(keeper, loop);

    loop_wake_at(loop, keeper->stop_end_ns);
    loop_wake_at(loop, keeper->engine.silent_end_ns);
    loop_wake_at(loop, keeper->engine.alive_ns);
    loop_wake_at(loop, placement_next_ns(keeper));
    loop_wake_at(loop, followers_next_ns(keeper));
    loop_wake_at(loop, services_next_ns(keeper));
    loop_wake_at(loop, copies_next_ns(&keeper->copies));
    loop_wake_at(loop, link_frames_next_ns(keeper));
    if (settle_is_pending(keeper))
        loop_wake_at(loop, loop->now_ns + PENDING_WAIT_MS * NS_PER_MS);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        loop_wake_at(loop, holding_next_ns(keeper, vip, loop->now_ns));
        loop_wake_at(loop, sweep_next_ns(&keeper->vips[vip].renew));
        loop_wake_at(loop, sweep_next_ns(&keeper->vips[vip].announce));
        loop_wake_at(loop, sweep_next_ns(&keeper->vips[vip].probe));
    }
}

static void stay_resident(struct keeper *keeper)
{
    resident_follow_heap(&keeper->resident);
    if (!keeper->resident.is_locked && !keeper->has_reported_unlocked) {
        keeper->has_reported_unlocked = true;
        engine_link_send(&keeper->engine, &(struct ipc_message){.type = IPC_UNLOCKED});
    }
}

static void run_iteration(struct keeper *keeper)
{
    struct loop loop;

    listen_open_sockets(keeper);
    overhear_update(&keeper->overhear, &keeper->conf, keeper->self, keeper->packet_fd >= 0);
    parent_link_report(keeper);
    stay_resident(keeper);
    watch_all(keeper, &loop);
    publish_expiry(keeper, loop.now_ns);
    const int error = loop_wait_exactly(&loop, &keeper->waiter);
    if (error < 0) {
        if (error != -EINTR) {
            log_error("the keeper cannot wait for events: %s", strerror(-error));
            engine_link_fail(&keeper->engine);
        }
        return;
    }
    /* The pending requests of a dead engine no longer matter. */
    if ((loop_events(&loop, keeper->engine.fd) & (POLLHUP | POLLERR)) ||
        loop_events(&loop, keeper->engine.pidfd) != 0) {
        engine_link_lose(&keeper->engine);
        return;
    }
    engine_link_flush(&keeper->engine);
    if (loop_events(&loop, keeper->parent.fd) != 0)
        parent_link_receive(keeper);
    if (loop_events(&loop, keeper->engine.fd) & POLLIN)
        request_read(keeper);
    if (loop_events(&loop, keeper->services.checker_fd) != 0)
        services_read(keeper);
    if (loop_events(&loop, keeper->vrrp_watch.fds[0]) != 0 ||
        loop_events(&loop, keeper->vrrp_watch.fds[1]) != 0)
        vrrp_watch_read(&keeper->vrrp_watch, &keeper->lookup, &keeper->engine);
    if (keeper->stop_wanted && !keeper->stopping)
        begin_shutdown(keeper);
    if (loop_events(&loop, monitor_fd(&keeper->updates.monitor)) != 0)
        updates_read(keeper);
    if (keeper->siblings.socket.is_open && loop_events(&loop, keeper->siblings.socket.fd) != 0)
        sibling_read(keeper);
    if (keeper->engine.has_ended)
        return;
    /* Deadlines come before netlink messages, so that an expired address is not mistaken for one
     * that another program removed. */
    request_meet_deadlines(keeper);
    if (keeper->engine.has_ended)
        return;
    settle_all(keeper);
    run_timers(keeper);
    listen_read(keeper, &loop);
    pinger_read(keeper, &loop);
    overhear_read(&keeper->overhear, &loop, &keeper->engine);
    if (keeper->engine.has_ended)
        return;
    run_sweeps(keeper);
    sync_if_due(keeper);
}

/* Sends the engine's last will, but only if all addresses are gone and the engine has certainly
 * exited. Otherwise another node would take over while this one still holds a VIP [SPEC R44]. */
static void send_will(struct keeper *keeper, bool removed, bool ended)
{
    if (!removed || !ended) {
        log_error("cannot tell the other nodes to take over at once: %s",
                  removed ? "the engine may still be running"
                          : "an address may still be on this host");
        return;
    }
    const unsigned told = will_send(&keeper->will);
    log_notice("removed all addresses and notified %u node%s", told, told == 1 ? "" : "s");
}

/* Kills the engine unless it exits by itself. Returns true if it has certainly exited. The pidfd
 * shows that even if the parent, which reaps the engine, is stopped or dead. */
static bool end_engine(const struct keeper *keeper)
{
    struct pollfd end = {.fd = keeper->engine.pidfd, .events = POLLIN};
    const int wait_ms = keeper->engine.has_stopped ? STOPPED_END_WAIT_MS : END_WAIT_MS;

    if (poll(&end, 1, keeper->engine.is_gone ? wait_ms : 0) == 1)
        return true;
    if (pidfd_send_signal(keeper->engine.pidfd, SIGKILL, nullptr, 0) == 0)
        log_error("killed the engine");
    else if (errno != ESRCH)
        log_error("cannot kill the engine: %s", strerror(errno));
    return poll(&end, 1, KILLED_END_MS) == 1;
}

/* Ends the engine and cleans up; `removed` says whether all addresses are gone. Returns the exit
 * code. */
static int finish(struct keeper *keeper, bool removed)
{
    const bool stopped = request_was_stopped(keeper);
    const bool ended = end_engine(keeper);

    /* Send the last will first: the kernel takes milliseconds to close a packet socket. */
    if (!stopped)
        send_will(keeper, removed, ended);
    if (removed)
        virtual_mac_close(keeper);
    listen_close(keeper);
    overhear_close(&keeper->overhear);
    free(keeper->reload.offer);
    return keeper->stopping && stopped ? 0 : 1;
}

int keeper_run(struct keeper *keeper)
{
    keeper->netlink.dump_tries = DUMP_TRIES;
    while (!keeper->engine.has_ended)
        run_iteration(keeper);
    bool removed = addresses_remove_all(keeper) == 0;
    for (unsigned tries = 0; !removed && tries < REMOVE_TRIES_MAX; tries++) {
        (void)poll(nullptr, 0, (int)(VIP_RETRY_NS / NS_PER_MS));
        removed = addresses_remove_all(keeper) == 0;
    }
    return finish(keeper, removed);
}
