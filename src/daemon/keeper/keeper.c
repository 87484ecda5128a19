// SPDX-License-Identifier: MIT
#include "keeper.h"

#include "state.h"

#include "host/clock.h"
#include "keeper/process.h"
#include "log/log.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

/* An engine that closed its socket is about to end; it is killed after this. */
#define END_WAIT_MS 200

/* An engine that was killed may have to be swapped in before it can end. */
#define KILLED_END_MS 5000

/* At the end: what the kernel refuses to remove that often it keeps until its lifetime is over. */
#define REMOVE_TRIES_MAX 10

/* Netlink messages that could not be settled in one turn are looked at again after this. */
#define PENDING_WAIT_MS 10

/* Deadlines wait for a dump, so one that is interrupted more often is left to a later turn. */
#define DUMP_TRIES 4

enum source {
    SOURCE_ENGINE,
    SOURCE_ENGINE_END,
    SOURCE_TIMER,
    SOURCE_DUE,
    SOURCE_PARENT,
    SOURCE_MONITOR,
    SOURCE_CHECKER,
    SOURCE_SIBLINGS,
    SOURCE_OVERHEAR,
    SOURCE_PINGER = SOURCE_OVERHEAR + OVERHEAR_SOURCES,
    SOURCE_VRRP_WATCH = SOURCE_PINGER + PINGER_SOURCES,
    SOURCE_FRAMES = SOURCE_VRRP_WATCH + VRRP_WATCH_FAMILIES, /* and the rest */
};

#define SOURCES_MAX (SOURCE_FRAMES + KEEPER_FAMILIES * CONF_VIPS_MAX)

static void stop(struct keeper *keeper)
{
    const struct ipc_message message = {.type = IPC_STOP};

    keeper->stopping = true;
    keeper->stop_end_ns = clock_now_ns() + KEEPER_STOP_PATIENCE_NS + services_stop_wait_ns(keeper);
    engine_link_send(keeper, &message);
}

static uint64_t min_ns(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* When the next thing is due by time. */
static uint64_t next_ns(const struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns();
    uint64_t next = min_ns(listen_next_ns(keeper), keeper->stop_end_ns);

    next = min_ns(next, min_ns(keeper->engine.silent_end_ns, keeper->engine.alive_ns));
    next = min_ns(next, placement_next_ns(keeper));
    next = min_ns(next, min_ns(followers_next_ns(keeper), services_next_ns(keeper)));
    next = min_ns(next, min_ns(copies_next_ns(&keeper->copies), handover_next_ns(keeper)));
    next = min_ns(next, min_ns(sibling_next_ns(&keeper->siblings.socket), pinger_next_ns(keeper)));
    next = min_ns(next, overhear_next_ns(&keeper->overhear));
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct vip *state = &keeper->vips[vip];

        next = min_ns(next, holding_next_ns(keeper, vip, now_ns));
        next = min_ns(next, sweep_next_ns(&state->renew));
        next = min_ns(next, sweep_next_ns(&state->announce));
        next = min_ns(next, sweep_next_ns(&state->probe));
    }
    return next;
}

/* Arms the timer, which clears its expiry. Returns how long poll() may wait, in milliseconds. */
static int arm_timer(struct keeper *keeper)
{
    const uint64_t next = next_ns(keeper);
    struct itimerspec at = {0};

    if (next <= clock_now_ns())
        return 0;
    if (next != CLOCK_NEVER_NS) {
        at.it_value.tv_sec = (time_t)(next / NS_PER_S);
        at.it_value.tv_nsec = (long)(next % NS_PER_S);
    }
    (void)timerfd_settime(keeper->timer_fd, TFD_TIMER_ABSTIME, &at, NULL);
    return settle_is_pending(keeper) ? PENDING_WAIT_MS : -1;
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

static void run_timers(struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns();

    engine_link_show_alive(keeper, now_ns); /* with whatever woke this process */
    if (placement_due(keeper))
        request_meet_deadlines(keeper);
    followers_due(keeper);
    services_due(keeper);
    handover_due(keeper);
    copies_due(keeper);
    if (now_ns >= keeper->stop_end_ns) {
        log_error("the engine did not stop within %u s",
                  (unsigned)((KEEPER_STOP_PATIENCE_NS + services_stop_wait_ns(keeper)) / NS_PER_S));
        engine_link_fail(keeper);
    }
    if (now_ns >= keeper->engine.silent_end_ns) {
        log_error("the engine is still unresponsive %u s after its deadline",
                  (unsigned)(DEADLINE_SILENCE_NS / NS_PER_S));
        engine_link_fail(keeper);
    }
}

static unsigned fill_sources(const struct keeper *keeper, struct pollfd *sources)
{
    const bool writes = keeper->engine.outbox.count > 0;

    sources[SOURCE_ENGINE] = (struct pollfd){.fd = keeper->engine.fd,
                                             .events = (short)(POLLIN | (writes ? POLLOUT : 0))};
    sources[SOURCE_ENGINE_END] = (struct pollfd){.fd = keeper->engine.pidfd, .events = POLLIN};
    sources[SOURCE_TIMER] = (struct pollfd){.fd = keeper->timer_fd, .events = POLLIN};
    sources[SOURCE_DUE] = (struct pollfd){.fd = keeper->deadline.fd, .events = POLLIN};
    sources[SOURCE_PARENT] = parent_link_source(&keeper->parent);
    sources[SOURCE_MONITOR] =
        (struct pollfd){.fd = monitor_fd(&keeper->updates.monitor), .events = POLLIN};
    sources[SOURCE_CHECKER] =
        (struct pollfd){.fd = keeper->services.checker_fd,
                        .events = (short)(POLLIN | (keeper->services.is_unsent ? POLLOUT : 0))};
    sources[SOURCE_SIBLINGS] = sibling_source(&keeper->siblings.socket);
    overhear_sources(&keeper->overhear, &sources[SOURCE_OVERHEAR]);
    pinger_sources(&keeper->pinger, &sources[SOURCE_PINGER]);
    vrrp_watch_sources(&keeper->vrrp_watch, &sources[SOURCE_VRRP_WATCH]);
    return SOURCE_FRAMES + listen_sources(keeper, sources + SOURCE_FRAMES);
}

/* One turn of the loop. */
static void turn(struct keeper *keeper)
{
    struct pollfd sources[SOURCES_MAX];
    unsigned count;

    listen_open(keeper);
    overhear_update(keeper);
    parent_link_report(keeper);
    count = fill_sources(keeper, sources);
    if (poll(sources, count, arm_timer(keeper)) < 0) {
        if (errno != EINTR) {
            log_error("the keeper's poll() failed: %s", strerror(errno));
            engine_link_fail(keeper);
        }
        return;
    }
    /* Requests of a dead engine do not matter any more. */
    if ((sources[SOURCE_ENGINE].revents & (POLLHUP | POLLERR)) ||
        sources[SOURCE_ENGINE_END].revents != 0) {
        engine_link_lose(keeper);
        return;
    }
    if (outbox_flush(&keeper->engine.outbox, keeper->engine.fd) < 0)
        engine_link_lose(keeper);
    if (sources[SOURCE_PARENT].revents != 0)
        parent_link_read(keeper);
    if (sources[SOURCE_ENGINE].revents & POLLIN)
        request_read(keeper);
    if (sources[SOURCE_CHECKER].revents != 0)
        services_read(keeper);
    if (sources[SOURCE_VRRP_WATCH].revents != 0 || sources[SOURCE_VRRP_WATCH + 1].revents != 0)
        vrrp_watch_read(keeper);
    if (keeper->stop_wanted && !keeper->stopping)
        stop(keeper);
    if (sources[SOURCE_MONITOR].revents != 0)
        updates_read(keeper);
    if (sources[SOURCE_SIBLINGS].revents != 0)
        sibling_read(keeper);
    if (sources[SOURCE_DUE].revents & POLLIN)
        holding_clear_timer(keeper);
    if (keeper->ended)
        return;
    /* Deadlines come before netlink messages: an address that is gone by its deadline was not
     * removed by another program. */
    request_meet_deadlines(keeper);
    if (keeper->ended)
        return;
    settle_all(keeper);
    run_timers(keeper);
    if (!keeper->reload.renamed)
        listen_read(keeper, sources + SOURCE_FRAMES, count - SOURCE_FRAMES);
    keeper->reload.renamed = false;
    pinger_read(keeper, &sources[SOURCE_PINGER]);
    overhear_read(keeper, &sources[SOURCE_OVERHEAR]);
    if (!keeper->ended)
        run_sweeps(keeper);
}

/*
 * Sends the engine's last will, if no address of ours is left and the engine has certainly ended.
 * Otherwise another node would take over while this one still holds [SPEC R44].
 */
static void send_will(struct keeper *keeper, bool removed, bool ended)
{
    unsigned told;

    if (!removed || !ended) {
        log_error("cannot tell the other nodes to take over at once: %s",
                  removed ? "the engine may still be running"
                          : "an address may still be on this host");
        return;
    }
    told = will_send(&keeper->will);
    log_notice("removed all addresses and notified %u node%s", told, told == 1 ? "" : "s");
}

/* Kills the engine unless it ends by itself. True: it has certainly ended. The pidfd says so even
 * while the parent, which collects the engine, is stopped or dead. */
static bool end_engine(const struct keeper *keeper)
{
    struct pollfd end = {.fd = keeper->engine.pidfd, .events = POLLIN};

    if (poll(&end, 1, keeper->engine.is_gone ? END_WAIT_MS : 0) == 1)
        return true;
    if (pidfd_send_signal(keeper->engine.pidfd, SIGKILL, NULL, 0) == 0)
        log_error("killed the engine");
    else if (errno != ESRCH)
        log_error("cannot kill the engine: %s", strerror(errno));
    return poll(&end, 1, KILLED_END_MS) == 1;
}

/* The addresses are gone already, if `removed`; now the engine. Returns the exit code. */
static int finish(struct keeper *keeper, bool removed)
{
    const bool stopped = request_was_stopped(keeper);
    const bool ended = end_engine(keeper);

    /* The will goes first: the kernel takes milliseconds to close a packet socket. */
    if (!stopped)
        send_will(keeper, removed, ended);
    if (removed)
        followers_close(keeper);
    listen_close(keeper);
    overhear_close(&keeper->overhear);
    vrrp_watch_close(&keeper->vrrp_watch);
    pinger_close(&keeper->pinger);
    free(keeper->reload.offer);
    return keeper->stopping && stopped ? 0 : 1;
}

int keeper_run(struct keeper *keeper)
{
    bool removed;

    keeper->netlink.dump_tries = DUMP_TRIES;
    while (!keeper->ended)
        turn(keeper);
    removed = addresses_remove_all(keeper) == 0;
    for (unsigned tries = 0; !removed && tries < REMOVE_TRIES_MAX; tries++) {
        (void)poll(NULL, 0, (int)(VIP_RETRY_NS / NS_PER_MS));
        removed = addresses_remove_all(keeper) == 0;
    }
    return finish(keeper, removed);
}
