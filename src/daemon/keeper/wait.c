// SPDX-License-Identifier: MIT
#include "wait.h"

#include "host/adapt.h"
#include "host/clock.h"
#include "host/place.h"
#include "keeper/notify.h"
#include "launch/launch.h"

#include "ipc/alive.h"
#include "ipc/ipc.h"
#include "log/log.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

/* How long an engine that has nothing to do may take to end. */
#define STOP_PATIENCE_MS 1000

static int start_engine(const struct wait *wait, struct launch_result *ret)
{
    struct ipc_setup *setup = wait->setup;
    char path[4200];
    const struct launch launch = {.path = path,
                                  .setup = setup,
                                  .control_fd = wait->control_fd,
                                  .due_fd = wait->due_fd,
                                  .alive_fd = wait->alive_fd,
                                  .events_fd = -1,
                                  .checker_fd = -1,
                                  .user = privilege_find_user()};

    setup->magic = IPC_SETUP_MAGIC;
    setup->build = ipc_build();
    setup->waits = 1;
    explicit_bzero(setup->conf.words, sizeof(setup->conf.words));
    launch_find(LAUNCH_ENGINE, path, sizeof(path));
    return launch_engine(&launch, ret);
}

/* Was the daemon asked to stop? */
static bool read_signals(int signal_fd)
{
    struct signalfd_siginfo info;
    bool stops = false;

    while (read(signal_fd, &info, sizeof(info)) == sizeof(info)) {
        stops = stops || info.ssi_signo != SIGHUP;
        if (info.ssi_signo == SIGHUP)
            log_warning(
                "reload: while the daemon waits, the configuration is read again at a start "
                "only: restart the daemon");
    }
    return stops;
}

/* A second of it. */
static enum wait_end wait_on(const struct wait *wait, const struct launch_result *engine)
{
    struct pollfd sources[] = {{.fd = wait->signal_fd, .events = POLLIN},
                               {.fd = engine->pidfd, .events = POLLIN}};

    notify_send("WATCHDOG=1");
    ipc_alive_give(wait->alive_fd, IPC_ALIVE_S);
    if (poll(sources, 2, IPC_ALIVE_S * 1000) > 0 && sources[1].revents != 0) {
        log_error("the engine has ended");
        return WAIT_FAILED;
    }
    return read_signals(wait->signal_fd) ? WAIT_STOPPED : WAIT_OVER;
}

static enum wait_end stop_engine(const struct launch_result *engine, enum wait_end end)
{
    const struct ipc_message stop = {.type = IPC_STOP};
    char text[128];

    (void)ipc_send(engine->fd, &stop);
    if (launch_reap(engine, STOP_PATIENCE_MS, text, sizeof(text)) == LAUNCH_END_UNKNOWN) {
        log_error("the engine that waited %s", text);
        end = WAIT_FAILED; /* it has the control socket */
    }
    (void)close(engine->fd);
    (void)close(engine->pidfd);
    return end;
}

enum wait_end wait_for_self(const struct wait *wait, int *ret_self)
{
    struct launch_result engine;
    enum wait_end end = WAIT_OVER;

    if (start_engine(wait, &engine) < 0)
        return WAIT_FAILED;
    notify_send("READY=1\nSTATUS=waiting for an address of a node");
    do {
        end = wait_on(wait, &engine);
        if (wait->from_environment)
            adapt_to_host(&wait->setup->conf);
        *ret_self = end == WAIT_OVER ? place_find_self(&wait->setup->conf) : LOCAL_SELF_NONE;
    } while (end == WAIT_OVER && *ret_self == LOCAL_SELF_NONE);
    return stop_engine(&engine, end);
}

enum wait_end wait_for_name(const struct wait *wait, int self, uint64_t retry_ns)
{
    struct launch_result engine;
    enum wait_end end = WAIT_OVER;

    wait->setup->self = (uint8_t)self;
    wait->setup->retry_ns = retry_ns;
    if (start_engine(wait, &engine) < 0)
        return WAIT_FAILED;
    notify_send("READY=1\nSTATUS=another host runs under the name of this node");
    while (end == WAIT_OVER && clock_now_ns() < retry_ns)
        end = wait_on(wait, &engine);
    return stop_engine(&engine, end);
}
