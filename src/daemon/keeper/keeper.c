// SPDX-License-Identifier: MIT
#include "keeper.h"

#include "host/clock.h"
#include "ipc/alive.h"
#include "keeper/process.h"

#include "log/log.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

/* An engine that closed its socket is about to end; it is killed after this. */
#define END_WAIT_MS 200

/* An engine that was killed may have to be swapped in before it can end. */
#define KILLED_END_MS 5000

/* An engine that was late and has lost addresses for it may be swapped out, or stuck for good. */
#define SILENCE_NS (2 * NS_PER_S)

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
    SOURCE_PINGER,
    SOURCE_GOODBYE = SOURCE_PINGER + PINGER_SOURCES,
    SOURCE_FRAMES = SOURCE_GOODBYE + GOODBYE_FAMILIES, /* and the rest */
};

#define SOURCES_MAX (SOURCE_FRAMES + KEEPER_FAMILIES * CONF_VIPS_MAX)

void keeper_fail(struct keeper *keeper)
{
    keeper->ended = true;
}

void keeper_engine_gone(struct keeper *keeper)
{
    keeper->engine_gone = true;
    keeper->ended = true;
}

void keeper_tell(struct keeper *keeper, const struct ipc_message *message)
{
    const int result = outbox_send(&keeper->outbox, keeper->engine_fd, message);

    if (result == -ENOBUFS) {
        log_error("the engine has not read a message for a long time");
        keeper_fail(keeper);
    } else if (result < 0) {
        keeper_engine_gone(keeper);
    }
}

void keeper_interface_init(struct interface *interface, const char *name)
{
    *interface = (struct interface){.state = IPC_LINK_GONE};
    (void)snprintf(interface->name, sizeof(interface->name), "%s", name);
    for (unsigned family = 0; family < KEEPER_FAMILIES; family++)
        interface->listen_fds[family] = -1;
}

struct interface *keeper_interface(struct keeper *keeper, unsigned vip)
{
    return &keeper->interfaces[keeper->interface_of[vip]];
}

struct interface *keeper_place(struct keeper *keeper, unsigned vip, unsigned address)
{
    const uint8_t place = keeper->addresses[address].place;

    return place == 0 ? keeper_interface(keeper, vip) : &keeper->interfaces[place - 1];
}

static const char *why_removed(const struct vip *vip, uint64_t now_ns)
{
    if (now_ns >= vip->deadline_ns)
        return "the engine did not renew the deadline in time";
    if (vip_lifetime_s(vip, vip->deadline_ns, now_ns) == 0)
        return "too little of the lease is left to renew the lifetime in the kernel";
    return "this process stood still for longer than kernel_lease";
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
    const int result = holding_remove(keeper, vip);

    if (held)
        log_warning("vip %s: %s; %s", keeper->conf.vips[vip].name, reason,
                    result == 0 ? "its addresses are removed" : "removing its addresses failed");
    /* An engine that was late shows that it runs, however slow the kernel is. */
    if (held && keeper->silent_end_ns == CLOCK_NEVER_NS)
        keeper->silent_end_ns = clock_now_ns() + SILENCE_NS;
    state->loss_untold = untold && result < 0;
    if (!untold || result < 0)
        return; /* they are not reported as gone while they are there */
    keeper_tell(keeper, &lost);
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

void keeper_due(struct keeper *keeper)
{
    due_read(keeper);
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
    }
}

static bool is_any_over(struct keeper *keeper)
{
    due_read(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (vip_due(&keeper->vips[vip], clock_now_ns()) == VIP_DUE_REMOVE)
            return true;
    return false;
}

void keeper_due_after_wait(struct keeper *keeper)
{
    if (is_any_over(keeper))
        request_read(keeper);
    if (!keeper->ended)
        keeper_due(keeper);
}

static void stop(struct keeper *keeper)
{
    const struct ipc_message message = {.type = IPC_STOP};

    keeper->stopping = true;
    keeper->stop_end_ns = clock_now_ns() + KEEPER_STOP_PATIENCE_NS + handover_patience_ns(keeper);
    keeper_tell(keeper, &message);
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

    next = min_ns(next, min_ns(keeper->silent_end_ns, keeper->alive_ns));
    next = min_ns(next, min_ns(link_next_ns(keeper), spread_next_ns(keeper)));
    next = min_ns(next, min_ns(followers_next_ns(keeper), here_next_ns(keeper)));
    next = min_ns(next, min_ns(copies_next_ns(&keeper->copies), handover_next_ns(keeper)));
    next = min_ns(next, min_ns(sibling_next_ns(&keeper->sibling_socket), pinger_next_ns(keeper)));
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct vip *state = &keeper->vips[vip];

        next = min_ns(next, due_next_ns(keeper, vip, now_ns));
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
    return updates_are_pending(keeper) ? PENDING_WAIT_MS : -1;
}

static void run_sweeps(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct vip *state = &keeper->vips[vip];
        const uint64_t now_ns = clock_now_ns();

        if (sweep_is_ready(&state->announce, now_ns))
            announce_step(keeper, vip);
        if (sweep_is_ready(&state->renew, now_ns))
            holding_renew(keeper, vip);
        if (sweep_is_ready(&state->probe, now_ns))
            probe_step(keeper, vip);
    }
}

/* Without it an engine whose keeper is frozen would go on announcing addresses whose
 * lifetime has ended. */
static void give_sign_of_life(struct keeper *keeper, uint64_t now_ns)
{
    unsigned next_s = IPC_ALIVE_IDLE_S;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase != VIP_ABSENT)
            next_s = IPC_ALIVE_S;
    keeper->alive_ns = now_ns + next_s * NS_PER_S;
    ipc_alive_give(keeper->alive_fd, next_s);
}

static void run_timers(struct keeper *keeper)
{
    const uint64_t now_ns = clock_now_ns();

    give_sign_of_life(keeper, now_ns); /* with whatever woke this process */
    link_due(keeper);
    spread_due(keeper);
    followers_due(keeper);
    here_due(keeper);
    handover_due(keeper);
    copies_due(keeper);
    if (now_ns >= keeper->stop_end_ns) {
        log_error("the engine has not stopped within %u s",
                  (unsigned)((KEEPER_STOP_PATIENCE_NS + handover_patience_ns(keeper)) / NS_PER_S));
        keeper_fail(keeper);
    }
    if (now_ns >= keeper->silent_end_ns) {
        log_error("the engine has been silent for %u s more", (unsigned)(SILENCE_NS / NS_PER_S));
        keeper_fail(keeper);
    }
}

static unsigned fill_sources(const struct keeper *keeper, struct pollfd *sources)
{
    const bool writes = keeper->outbox.count > 0;

    sources[SOURCE_ENGINE] = (struct pollfd){.fd = keeper->engine_fd,
                                             .events = (short)(POLLIN | (writes ? POLLOUT : 0))};
    sources[SOURCE_ENGINE_END] = (struct pollfd){.fd = keeper->engine_pidfd, .events = POLLIN};
    sources[SOURCE_TIMER] = (struct pollfd){.fd = keeper->timer_fd, .events = POLLIN};
    sources[SOURCE_DUE] = (struct pollfd){.fd = keeper->due_fd, .events = POLLIN};
    sources[SOURCE_PARENT] = parent_link_source(&keeper->parent);
    sources[SOURCE_MONITOR] = (struct pollfd){.fd = monitor_fd(&keeper->monitor), .events = POLLIN};
    sources[SOURCE_CHECKER] = (struct pollfd){
        .fd = keeper->checker_fd, .events = (short)(POLLIN | (keeper->here_unsent ? POLLOUT : 0))};
    sources[SOURCE_SIBLINGS] = sibling_source(&keeper->sibling_socket);
    pinger_sources(&keeper->pinger, &sources[SOURCE_PINGER]);
    goodbye_sources(&keeper->goodbye, &sources[SOURCE_GOODBYE]);
    return SOURCE_FRAMES + listen_sources(keeper, sources + SOURCE_FRAMES);
}

/* One turn of the loop. */
static void turn(struct keeper *keeper)
{
    struct pollfd sources[SOURCES_MAX];
    unsigned count;

    listen_open(keeper);
    parent_link_report(keeper);
    count = fill_sources(keeper, sources);
    if (poll(sources, count, arm_timer(keeper)) < 0) {
        if (errno != EINTR) {
            log_error("poll: %s", strerror(errno));
            keeper_fail(keeper);
        }
        return;
    }
    /* Requests of a dead engine do not matter any more. */
    if ((sources[SOURCE_ENGINE].revents & (POLLHUP | POLLERR)) ||
        sources[SOURCE_ENGINE_END].revents != 0) {
        keeper_engine_gone(keeper);
        return;
    }
    if (outbox_flush(&keeper->outbox, keeper->engine_fd) < 0)
        keeper_engine_gone(keeper);
    if (sources[SOURCE_PARENT].revents != 0)
        parent_link_read(keeper);
    if (sources[SOURCE_ENGINE].revents & POLLIN)
        request_read(keeper);
    if (sources[SOURCE_CHECKER].revents != 0)
        handover_read(keeper);
    if (sources[SOURCE_GOODBYE].revents != 0 || sources[SOURCE_GOODBYE + 1].revents != 0)
        goodbye_read(keeper);
    if (keeper->stop_wanted && !keeper->stopping)
        stop(keeper);
    if (sources[SOURCE_MONITOR].revents != 0)
        updates_read(keeper);
    if (sources[SOURCE_SIBLINGS].revents != 0)
        sibling_read(keeper);
    if (sources[SOURCE_DUE].revents & POLLIN)
        due_clear(keeper);
    if (keeper->ended)
        return;
    /* Deadlines come before netlink messages: an address that is gone by its deadline was not
     * removed by another program. */
    keeper_due_after_wait(keeper);
    if (keeper->ended)
        return;
    updates_settle(keeper);
    run_timers(keeper);
    if (!keeper->reload.renamed)
        listen_read(keeper, sources + SOURCE_FRAMES, count - SOURCE_FRAMES);
    keeper->reload.renamed = false;
    pinger_read(keeper, &sources[SOURCE_PINGER]);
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
        log_error("the last will is not sent: %s",
                  removed ? "the engine may still run" : "an address may still be there");
        return;
    }
    told = will_send(&keeper->will);
    log_notice("all addresses are removed; %u node%s told", told, told == 1 ? " is" : "s are");
}

/* Kills the engine unless it ends by itself. True: it has certainly ended. The pidfd says so even
 * while the parent, which collects the engine, is stopped or dead. */
static bool end_engine(const struct keeper *keeper)
{
    struct pollfd end = {.fd = keeper->engine_pidfd, .events = POLLIN};

    if (poll(&end, 1, keeper->engine_gone ? END_WAIT_MS : 0) == 1)
        return true;
    if (pidfd_send_signal(keeper->engine_pidfd, SIGKILL, NULL, 0) == 0)
        log_error("the keeper kills the engine");
    else if (errno != ESRCH)
        log_error("the engine cannot be killed: %s", strerror(errno));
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
    listen_close(keeper);
    goodbye_close(&keeper->goodbye);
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
    removed = holding_remove_all(keeper) == 0;
    for (unsigned tries = 0; !removed && tries < REMOVE_TRIES_MAX; tries++) {
        (void)poll(NULL, 0, (int)(VIP_RETRY_NS / NS_PER_MS));
        removed = holding_remove_all(keeper) == 0;
    }
    return finish(keeper, removed);
}
