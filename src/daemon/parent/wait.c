// SPDX-License-Identifier: MIT
#include "wait.h"

#include "children.h"
#include "notify.h"

#include "host/adapt.h"
#include "host/clock.h"
#include "host/identity.h"
#include "host/place.h"
#include "ipc/alive.h"
#include "ipc/ipc.h"
#include "log/log.h"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

/* How long an engine that has nothing to do may take to end. */
#define STOP_PATIENCE_NS NS_PER_S

static int start_engine(struct parent *parent)
{
    parent->setup->waits = 1;
    return children_start_engine(parent);
}

/* Was the daemon asked to stop? */
static bool read_signals(int signal_fd)
{
    struct signalfd_siginfo info;
    bool stops = false;

    while (read(signal_fd, &info, sizeof(info)) == sizeof(info)) {
        stops = stops || info.ssi_signo != SIGHUP;
        if (info.ssi_signo == SIGHUP)
            log_warning("reload: not possible while this node is waiting to join the cluster; "
                        "restart vipgossipd instead");
    }
    return stops;
}

/* Waits for a second, in the keeper's place. */
static enum wait_end wait_on(const struct parent *parent)
{
    struct pollfd sources[] = {
        {.fd = parent->signal_fd, .events = POLLIN},
        {.fd = parent->children[CHILD_ENGINE].process.pidfd, .events = POLLIN}};

    notify_send("WATCHDOG=1");
    ipc_alive_give(parent->children[CHILD_KEEPER].alive_fd, IPC_ALIVE_S);
    if (poll(sources, 2, IPC_ALIVE_S * 1000) > 0 && sources[1].revents != 0) {
        log_error("the engine exited unexpectedly");
        return WAIT_FAILED;
    }
    return read_signals(parent->signal_fd) ? WAIT_STOPPED : WAIT_OVER;
}

static enum wait_end stop_engine(struct parent *parent, enum wait_end end)
{
    const struct ipc_message stop = {.type = IPC_STOP};
    struct child *engine = &parent->children[CHILD_ENGINE];

    (void)ipc_send(engine->fd, &stop);
    child_stop(engine, STOP_PATIENCE_NS);
    parent->setup->waits = 0;
    parent->setup->has_vip = 0;
    parent->setup->retry_ns = 0;
    if (end == WAIT_STOPPED)
        log_notice("stopped");
    return engine->lingering.pid != 0 ? WAIT_FAILED : end; /* it has the control socket */
}

enum wait_end wait_for_self(struct parent *parent, int *ret_self)
{
    struct conf *conf = &parent->setup->conf;
    enum wait_end end;

    parent->setup->has_vip = conf->is_open && place_has_vip_address(conf);
    if (start_engine(parent) < 0)
        return WAIT_FAILED;
    notify_send("READY=1\nSTATUS=waiting for this host to get a node address");
    do {
        end = wait_on(parent);
        if (parent->file == NULL)
            adapt_to_host(conf);
        if (conf->is_open)
            (void)identity_find(conf, NULL, &(struct conf_error){""});
        *ret_self = end == WAIT_OVER ? place_find_self(conf) : LOCAL_SELF_NONE;
    } while (end == WAIT_OVER && *ret_self == LOCAL_SELF_NONE);
    return stop_engine(parent, end);
}

enum wait_end wait_for_name(struct parent *parent, uint64_t retry_ns)
{
    enum wait_end end = WAIT_OVER;

    parent->setup->retry_ns = retry_ns;
    if (start_engine(parent) < 0)
        return WAIT_FAILED;
    notify_send("READY=1\nSTATUS=inactive: another host uses this node's name");
    while (end == WAIT_OVER && clock_now_ns() < retry_ns)
        end = wait_on(parent);
    return stop_engine(parent, end);
}
