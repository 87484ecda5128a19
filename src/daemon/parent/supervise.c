// SPDX-License-Identifier: MIT
/*
 * supervise: the parent's event loop. When a child dies or freezes, it is restarted or the daemon
 * exits with an error. The daemon never carries on half working.
 *
 *   keeper, engine   each shuts down without the other, leaving no two holders; the parent waits
 *   conns            restarting it would need CAP_NET_ADMIN, so the daemon shuts down cleanly
 *   the others       are restarted without their peers noticing
 */
#include "parent.h"

#include "common/clock.h"
#include "common/fd.h"
#include "conf/pause.h"
#include "ipc/alive.h"
#include "ipc/ipc.h"
#include "ipc/webhook.h"
#include "keeper/process.h"
#include "log/log.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

/* TimeoutStopSec of vipgossipd.service. */
#define UNIT_STOP_NS (15 * NS_PER_S)

/* How much longer than the keeper's own shutdown timeout the parent waits before killing it. */
#define STOP_SLACK_NS (4 * NS_PER_S)

/* timeout(1) and some service managers signal a process and then its group, so two signals within
 * this time count as one. */
#define SAME_SIGNAL_NS NS_PER_S

/* How long the other children may take to exit. After a failure the restart must not be delayed. */
#define QUICK_END_NS   (200 * NS_PER_MS)
#define CONNS_END_NS   (3 * NS_PER_S)
#define CHECKER_END_NS (2 * NS_PER_S) /* in addition to the hook's timeout */
#define WEBHOOK_END_NS (IPC_WEBHOOK_EXIT_MS * NS_PER_MS + QUICK_END_NS)
#define STATE_END_NS   NS_PER_S

/* The most messages to read from one child per iteration, so that a flood delays nothing. */
#define READS_MAX 64

static bool is_stopping(const struct parent *parent)
{
    return parent->stop_end_ns != CLOCK_NEVER_NS;
}

/* Without the keeper or the engine, the daemon is about to exit. */
static bool keeper_and_engine_run(const struct parent *parent)
{
    return child_is_running(&parent->children[CHILD_KEEPER]) &&
           child_is_running(&parent->children[CHILD_ENGINE]);
}

static void send_to_keeper(const struct parent *parent, enum ipc_parent_type type)
{
    const struct ipc_order order = {.type = (uint16_t)type};

    (void)ipc_send(parent->children[CHILD_KEEPER].fd, &order);
}

/* Tracks the longest service stop timeout seen so far, because a service may have begun to stop
 * before a reload shortened the timeout. */
static void note_stop_wait(struct parent *parent)
{
    const struct conf *conf = &parent->setup->conf;

    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (conf_vip_stop_wait_ns(&conf->vips[vip]) > parent->stop_wait_ns)
            parent->stop_wait_ns = conf_vip_stop_wait_ns(&conf->vips[vip]);
}

static void stop(struct parent *parent)
{
    char text[64];

    if (is_stopping(parent))
        return;
    log_notice("stopping");
    notify_send("STOPPING=1\nSTATUS=stopping");
    (void)snprintf(text, sizeof(text), "EXTEND_TIMEOUT_USEC=%" PRIu64,
                   (parent->stop_wait_ns + UNIT_STOP_NS) / NS_PER_US);
    if (parent->stop_wait_ns != 0)
        notify_send(text);
    parent->stop_end_ns =
        clock_now_ns() + KEEPER_STOP_TIMEOUT_NS + parent->stop_wait_ns + STOP_SLACK_NS;
    send_to_keeper(parent, IPC_PARENT_STOP);
}

static void stop_for_restart(struct parent *parent)
{
    parent->has_failed |= parent->signalled_ns == 0;
    if (keeper_and_engine_run(parent))
        stop(parent);
}

static void read_signals(struct parent *parent)
{
    struct signalfd_siginfo info;

    while (read(parent->signal_fd, &info, sizeof(info)) == sizeof(info)) {
        if (info.ssi_signo == SIGCHLD)
            continue; /* the signal only wakes the loop for reap_orphans() */
        if (info.ssi_signo == SIGHUP) {
            if (!is_stopping(parent) && keeper_and_engine_run(parent))
                reload_begin(parent);
        } else if (parent->signalled_ns == 0) {
            parent->signalled_ns = clock_now_ns();
            stop(parent);
        } else if (clock_now_ns() >= parent->signalled_ns + SAME_SIGNAL_NS) {
            log_warning("received a second stop signal; exiting without waiting");
            send_to_keeper(parent, IPC_PARENT_ABORT);
            if (!child_is_running(&parent->children[CHILD_KEEPER]))
                child_kill(&parent->children[CHILD_ENGINE]);
        }
    }
}

union child_message {
    struct ipc_order order;
    struct ipc_members members;
    struct ipc_keeper_state keeper_state;
};

static void handle_message(struct parent *parent, const union child_message *message)
{
    switch (message->order.type) {
    case IPC_PARENT_KEEPER_STATE:
        parent->keeper_state = message->keeper_state;
        break;
    case IPC_PARENT_MEMBERS:
        members_store(parent, &message->members);
        break;
    case IPC_PARENT_REREAD:
        parent->reload.requested = message->order.sequence;
        reload_begin(parent);
        break;
    case IPC_PARENT_RESTART:
        stop_for_restart(parent);
        break;
    case IPC_PARENT_RESCAN:
        parent->members.wants_rescan = true;
        break;
    case IPC_PARENT_YIELD:
        parent->naming.yields = true;
        break;
    case IPC_PARENT_HOLDS:
        held_record(&parent->held_file);
        break;
    case IPC_PARENT_ACTIVITY:
        parent->naming.activity = (enum conf_activity)message->order.sequence;
        break;
    default:
        break;
    }
}

static void read_child(struct parent *parent, enum child_id id)
{
    /* Any message from the other children is invalid. */
    static const enum ipc_direction directions[CHILD_COUNT] = {
        [CHILD_KEEPER] = IPC_KEEPER_TO_PARENT, [CHILD_ENGINE] = IPC_ENGINE_TO_PARENT};
    struct child *child = &parent->children[id];

    for (unsigned n = 0; n < READS_MAX && child->fd >= 0; n++) {
        union child_message message;
        const int result = ipc_receive(child->fd, directions[id], &message, sizeof(message));

        if (result == -EAGAIN)
            return;
        if (result > 0)
            handle_message(parent, &message);
        else
            fd_close(&child->fd); /* the child will now exit or be found frozen */
        if (result == -EBADMSG) {
            log_error("%s sent an invalid message; killing it", child->name);
            child_kill(child);
        }
    }
}

static void schedule_restart(struct child *child, const char *why)
{
    log_warning("%s %s; restarting it in %u s", child->name, why,
                (unsigned)(child_back_off(child) / NS_PER_S));
}

/* A child exits with 0 only on request, or because the engine has exited. */
static void on_end(struct parent *parent, enum child_id id)
{
    struct child *child = &parent->children[id];
    char text[128];

    if (id == CHILD_KEEPER && child_is_running(&parent->children[CHILD_ENGINE]) &&
        child->end.code < 0) {
        /* The engine no longer serves requests, so the next daemon need not wait for it to exit. */
        control_socket_close(parent->control_fd, parent->setup->conf.control_socket);
        parent->control_fd = -1;
    }
    if (id == CHILD_ENGINE && child->end.code == IPC_EXIT_DUPLICATE)
        duplicate_record(&parent->duplicate_file);
    (void)child_describe_end(child, text, sizeof(text));
    if (id >= CHILD_STATE && child->end.code != 0) {
        schedule_restart(child, text);
    } else if (id >= CHILD_STATE) {
        const bool was_requested = id == CHILD_GATEWAY || !children_is_wanted(parent, id) ||
                                   (id == CHILD_CHECKER && parent->checker_retires);

        if (!was_requested)
            (void)child_back_off(child); /* gives the parent time to see the engine exit */
    } else if (child->end.code != 0) {
        log_error("%s %s%s", child->name, text,
                  id == CHILD_CONNS ? "; exiting so that the daemon can be restarted" : "");
        if (id == CHILD_CONNS)
            stop_for_restart(parent);
    }
}

/* Kills a frozen child. A frozen keeper is left to systemd's watchdog and to the engine, which
 * knows when the addresses have expired. A running engine is never killed for stopping late:
 * without a keeper it must keep sending heartbeats until the addresses expire, or two nodes would
 * hold them. */
static void kill_if_frozen(struct parent *parent, enum child_id id)
{
    struct child *child = &parent->children[id];

    if (!child_is_running(child) || child->is_killed)
        return;
    if (id == CHILD_KEEPER && clock_now_ns() >= parent->stop_end_ns) {
        log_error("%s did not stop in time; killing it", child->name);
        child_kill(child);
    } else if (child->overdue >=
                   IPC_ALIVE_FROZEN_CHECKS + conf_pause_tolerance_s(&parent->setup->conf) &&
               (id != CHILD_KEEPER || !child_is_running(&parent->children[CHILD_ENGINE]))) {
        log_error("%s is frozen; killing it", child->name);
        child_kill(child);
    }
}

static uint64_t restart_ns(const struct parent *parent, enum child_id id)
{
    const struct child *child = &parent->children[id];

    return keeper_and_engine_run(parent) && !child_is_running(child) &&
                   children_is_wanted(parent, id)
               ? child->restart_ns
               : CLOCK_NEVER_NS;
}

/* Feeds systemd's watchdog only while the keeper's loop is running. */
static void feed_watchdog(struct parent *parent)
{
    const struct child *keeper = &parent->children[CHILD_KEEPER];
    const uint64_t now_ns = clock_now_ns();

    if (now_ns < parent->watchdog_ns)
        return;
    if (child_is_running(keeper) && keeper->overdue == 0) {
        notify_send("WATCHDOG=1");
        parent->watchdog_ns = now_ns + parent->watchdog_every_ns;
    } else {
        parent->watchdog_ns = now_ns + parent->watchdog_every_ns / 8;
    }
}

static void watch_all(const struct parent *parent, struct loop *loop)
{
    const struct child *keeper = &parent->children[CHILD_KEEPER];

    loop_begin(loop, clock_now_ns());
    loop_watch(loop, parent->signal_fd, POLLIN);
    loop_wake_at(loop, parent->watchdog_ns);
    child_watch_reader(&parent->reload.reader, loop);
    seeds_watch(parent, loop);
    if (keeper_and_engine_run(parent) && !is_stopping(parent))
        open_cluster_watch(parent, loop);
    if (child_is_running(keeper) && !keeper->is_killed)
        loop_wake_at(loop, parent->stop_end_ns);
    for (unsigned id = 0; id < CHILD_COUNT; id++) {
        child_watch(&parent->children[id], loop);
        loop_wake_at(loop, restart_ns(parent, id));
    }
}

/* Returns true if other code will reap the process, and needs its exit status. */
static bool is_supervised(const struct parent *parent, pid_t pid)
{
    for (unsigned id = 0; id < CHILD_COUNT; id++)
        if (pid == parent->children[id].process.pid)
            return true;
    return pid == parent->reload.reader.child.pid || pid == parent->seeds.reader.child.pid;
}

/* As PID 1 of a container, the parent inherits the programs that scripts leave running. */
static void reap_orphans(const struct parent *parent)
{
    for (;;) {
        siginfo_t info = {};

        if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) < 0 || info.si_pid == 0 ||
            is_supervised(parent, info.si_pid) || waitpid(info.si_pid, nullptr, WNOHANG) <= 0)
            return;
    }
}

static void run_iteration(struct parent *parent)
{
    struct loop loop;

    watch_all(parent, &loop);
    if (loop_wait(&loop) < 0)
        return;
    if (loop_events(&loop, parent->signal_fd) != 0)
        read_signals(parent);
    for (unsigned id = 0; id < CHILD_COUNT; id++) {
        if (loop_events(&loop, parent->children[id].fd) != 0)
            read_child(parent, id);
        if (child_update(&parent->children[id], &loop))
            on_end(parent, id);
        kill_if_frozen(parent, id);
    }
    reload_step(parent);
    if (keeper_and_engine_run(parent) && !is_stopping(parent)) {
        naming_step(parent);
        members_apply(parent);
    }
    seeds_step(parent);
    reap_orphans(parent);
    note_stop_wait(parent);
    for (unsigned id = 0; id < CHILD_COUNT; id++)
        if (clock_now_ns() >= restart_ns(parent, id) && children_replace(parent, id) < 0)
            schedule_restart(&parent->children[id], "failed to start");
    feed_watchdog(parent);
}

/* Returns true if the keeper has removed everything after a clean shutdown of the engine. */
static bool has_stopped(const struct parent *parent)
{
    const struct child *keeper = &parent->children[CHILD_KEEPER];

    return is_stopping(parent) && !child_is_running(keeper) && keeper->end.code == 0;
}

bool supervise_run(struct parent *parent)
{
    parent->watchdog_every_ns = notify_watchdog_ns();
    parent->watchdog_ns = parent->watchdog_every_ns == 0 ? CLOCK_NEVER_NS : clock_now_ns();
    note_stop_wait(parent);
    seeds_begin(parent);
    while (child_is_running(&parent->children[CHILD_KEEPER]) ||
           child_is_running(&parent->children[CHILD_ENGINE]))
        run_iteration(parent);
    return has_stopped(parent) && parent->children[CHILD_ENGINE].end.code == 0 &&
           !parent->has_failed;
}

/* Lets the checker stop the VIPs' services and make the last hook calls. If it has died or is
 * exiting because of a reload, a new checker is started for that. */
static void finish_checker(struct parent *parent)
{
    struct child *checker = &parent->children[CHILD_CHECKER];
    const uint64_t timeout_ns = parent->setup->conf.hook_timeout_ns + CHECKER_END_NS;
    const bool has_died = !child_is_running(checker) && checker->end.code != 0;

    child_stop(checker, has_stopped(parent) ? timeout_ns : QUICK_END_NS);
    if (has_stopped(parent) && (has_died || parent->checker_retires) &&
        children_is_wanted(parent, CHILD_CHECKER) && children_replace(parent, CHILD_CHECKER) == 0)
        child_stop(checker, timeout_ns);
}

void supervise_finish(struct parent *parent)
{
    seeds_end(parent);
    /* These two are still running only after a failed start. */
    child_stop(&parent->children[CHILD_ENGINE], 0);
    fd_close(&parent->children[CHILD_KEEPER].fd);
    child_stop(&parent->children[CHILD_KEEPER], KEEPER_STOP_TIMEOUT_NS);

    fd_close(&parent->children[CHILD_CONNS].fd);
    child_stop(&parent->children[CHILD_CONNS], is_stopping(parent) ? CONNS_END_NS : QUICK_END_NS);
    finish_checker(parent);
    child_stop(&parent->children[CHILD_WEBHOOK],
               has_stopped(parent) ? WEBHOOK_END_NS : QUICK_END_NS);
    child_stop(&parent->children[CHILD_GATEWAY], 0);
    /* The state process is not killed, so that it can save the last events once a slow disk
     * responds. */
    child_wait(&parent->children[CHILD_STATE], STATE_END_NS);
    reload_close(parent);
}
