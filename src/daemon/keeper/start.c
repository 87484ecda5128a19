// SPDX-License-Identifier: MIT
#include "start.h"

#include "confine.h"
#include "host/adapt.h"
#include "host/clock.h"
#include "host/packet.h"
#include "host/place.h"
#include "ipc/alive.h"
#include "keeper.h"
#include "keeper/control_socket.h"
#include "keeper/notify.h"
#include "keeper/voted.h"
#include "launch/launch.h"
#include "launch/privilege.h"
#include "realtime.h"
#include "wait.h"

#include "conf/environment.h"
#include "conf/key.h"
#include "ipc/setup.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/utsname.h>
#include <unistd.h>

/* The engine has ended: its last events are written. */
#define RECORDER_PATIENCE_MS 1000

static int read_keys(struct conf *conf, struct conf_keys *ret)
{
    struct conf_error error;
    const int result = conf_keys_read(conf, ret, &error);

    explicit_bzero(conf->key_text, sizeof(conf->key_text));
    conf_environment_wipe_key();
    if (result < 0)
        log_error("%s", error.text);
    return result;
}

/* A witness touches no address: it needs none. */
static bool is_witness(const struct keeper *keeper)
{
    return keeper->conf.nodes[keeper->self].witness;
}

static int check_capabilities(const struct keeper *keeper)
{
    const char *missing = privilege_missing();

    if (missing == NULL || is_witness(keeper))
        return 0;
    log_error("%s is missing: start vipgossipd as root, or under systemd with "
              "AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW, or a container with "
              "--cap-add=NET_ADMIN --cap-add=NET_RAW",
              missing);
    return -1;
}

static void keeper_init(struct keeper *keeper, const struct conf *conf)
{
    struct utsname system;

    keeper->conf = *conf;
    keeper->stop_end_ns = CLOCK_NEVER_NS;
    keeper->watchdog_every_ns = notify_watchdog_ns();
    keeper->watchdog_ns = keeper->watchdog_every_ns == 0 ? CLOCK_NEVER_NS : clock_now_ns();
    keeper->alive_ns = clock_now_ns();
    keeper->silent_end_ns = CLOCK_NEVER_NS;
    keeper->keep.end_ns = CLOCK_NEVER_NS;
    keeper->steward.fd = -1;
    keeper->steward.texts_fd = -1;
    keeper->steward.stops_fd = -1;
    keeper->kernel_has_mark = uname(&system) < 0 || kernel_release_has_mark(system.release);
    lookup_build(conf, &keeper->lookup);
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        vip_init(&keeper->vips[vip], conf->vips[vip].kernel_lease_s,
                 conf_vip_lateness_ns(&conf->vips[vip]));
}

/* One entry for each interface, however many VIPs it carries. */
static void assign_interface(struct keeper *keeper, unsigned vip, const char *name)
{
    unsigned i = 0;

    while (i < keeper->interface_count && strcmp(keeper->interfaces[i].name, name) != 0)
        i++;
    if (i == keeper->interface_count)
        keeper_interface_init(&keeper->interfaces[keeper->interface_count++], name);
    keeper->interface_of[vip] = (uint8_t)i;
}

/* The signals wait for the loop from here on; a log line to a closed pipe is no reason to die. */
static int open_signals(struct keeper *keeper)
{
    sigset_t set;

    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGTERM);
    (void)sigaddset(&set, SIGINT);
    (void)sigaddset(&set, SIGHUP);
    if (sigprocmask(SIG_BLOCK, &set, NULL) < 0)
        return -errno;
    keeper->signal_fd = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
    keeper->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    keeper->due_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    if (keeper->signal_fd < 0 || keeper->timer_fd < 0 || keeper->due_fd < 0)
        return -errno;
    keeper->alive_fd = ipc_alive_open();
    return keeper->alive_fd < 0 ? keeper->alive_fd : 0;
}

static int open_kernel(struct keeper *keeper)
{
    int result = netlink_open(&keeper->netlink);

    if (result == 0)
        result = monitor_open(&keeper->monitor);
    copies_open(&keeper->copies);
    keeper->packet_fd = -1;
    keeper->goodbye = (struct goodbye){{-1, -1}};
    if (result == 0 && !is_witness(keeper)) {
        keeper->packet_fd = packet_open();
        result = keeper->packet_fd < 0 ? keeper->packet_fd : 0;
        goodbye_open(&keeper->goodbye);
        sibling_open(keeper);
    }
    if (result == 0)
        result = will_open(&keeper->will, &keeper->conf, keeper->self);
    if (result < 0)
        log_error("cannot open the kernel's interfaces: %s", strerror(-result));
    return result;
}

/* Leftovers go, and then the keeper knows what is there. */
static int look_around(struct keeper *keeper)
{
    int result = holding_remove_leftovers(keeper);
    unsigned tries = 0;

    if (result < 0) {
        log_error("cannot remove what an earlier run left: %s", strerror(-result));
        return result;
    }
    do {
        result = updates_compare(keeper);
    } while (netlink_is_interrupted(result, &tries));
    if (result < 0) {
        log_error("cannot list links and addresses: %s", strerror(-result));
        return result;
    }
    spread_now(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        link_begin(&keeper->interfaces[i]);
    link_name_nowhere(keeper);
    keeper->strays = false; /* there are no leftovers */
    updates_name_owners(keeper);
    return 0;
}

/* Once the engine has the keys. What it was not told, of checks and hook, the steward needs. */
static int start_steward(struct keeper *keeper, struct ipc_setup *setup,
                         const struct steward_begin *begin)
{
    explicit_bzero(&setup->keys, sizeof(setup->keys));
    setup->conf = keeper->conf;
    return steward_start(begin, &keeper->steward);
}

/* Socketpairs between the engine, which gets the first end of each, and the other processes. */
struct channels {
    int checker[2];
    int events[2];
    int connections[2];
};

/* The engine runs, and ends when its keeper does not go on. */
static int start_rest(struct keeper *keeper, struct ipc_setup *setup,
                      const struct channels *channels, const struct steward_begin *begin)
{
    const struct confine confine = {.is_witness = is_witness(keeper),
                                    .may_kill = begin->user.change,
                                    .control_socket = keeper->conf.control_socket};

    if (start_steward(keeper, setup, begin) < 0)
        return -1;
    if (!is_witness(keeper))
        serve_start(keeper, &begin->user, channels->connections[1]);
    recorder_start(&(struct recorder_begin){.path = keeper->conf.state_dir,
                                            .directory = keeper->drain.directory,
                                            .fd = channels->events[1],
                                            .user = begin->user},
                   &keeper->recorder);
    drain_close(&keeper->drain);
    if (keeper->conf.realtime)
        realtime_begin(keeper->engine_pid); /* not of the checker, nor of what it starts */
    return confine_keeper(&confine);
}

static void close_end(int *fd)
{
    if (*fd >= 0)
        (void)close(*fd);
    *fd = -1;
}

static int start_with(struct keeper *keeper, struct ipc_setup *setup, const char *file,
                      struct channels *channels)
{
    char path[4200];
    struct launch launch = {.path = path,
                            .setup = setup,
                            .control_fd = keeper->control_fd,
                            .due_fd = keeper->due_fd,
                            .alive_fd = keeper->alive_fd,
                            .events_fd = channels->events[0],
                            .connections_fd = channels->connections[0],
                            .checker_fd = channels->checker[0],
                            .user = privilege_find_user()};
    struct launch_result engine;
    int result;

    /* The engine does not get the arguments of checks and hook. */
    explicit_bzero(setup->conf.words, sizeof(setup->conf.words));
    launch_find(LAUNCH_ENGINE, path, sizeof(path));
    result = launch_engine(&launch, &engine);
    if (result == 0) {
        keeper->engine_pid = engine.pid;
        keeper->engine_pidfd = engine.pidfd;
        keeper->engine_fd = engine.fd;
    }
    close_end(&channels->checker[0]);
    close_end(&channels->events[0]);
    close_end(&channels->connections[0]);
    if (result == 0)
        result = start_rest(keeper, setup, channels,
                            &(struct steward_begin){.file = file,
                                                    .setup = setup,
                                                    .user = launch.user,
                                                    .checker_fd = channels->checker[1],
                                                    .drain_directory = keeper->drain.directory});
    return result;
}

static bool open_pair(int ends[2])
{
    return socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0;
}

static int start_engine(struct keeper *keeper, struct ipc_setup *setup, const char *file)
{
    struct channels channels = {{-1, -1}, {-1, -1}, {-1, -1}};
    int result = -1;

    setup->has_checker = file != NULL || conf_needs_checker(&keeper->conf);
    if (open_pair(channels.events) && open_pair(channels.connections) &&
        (!setup->has_checker || open_pair(channels.checker)))
        result = start_with(keeper, setup, file, &channels);
    else
        log_error("cannot start the engine: %s", strerror(errno));
    for (unsigned i = 0; i < 2; i++) {
        close_end(&channels.checker[i]);
        close_end(&channels.events[i]);
        close_end(&channels.connections[i]);
    }
    return result;
}

static int run(struct keeper *keeper, struct ipc_setup *setup, const char *file)
{
    char status[2 * CONF_NAME_MAX + 64];
    const int result = start_engine(keeper, setup, file);

    explicit_bzero(setup, sizeof(*setup));
    if (result < 0)
        return START_EXIT_FAILED;
    link_tell_anew(keeper);
    listen_tell_macs(keeper);
    (void)snprintf(status, sizeof(status), "READY=1\nSTATUS=node %s of cluster %s",
                   keeper->conf.self_name, keeper->conf.cluster);
    notify_send(status);
    log_info("node %s of cluster %s, %u nodes, %u vips", keeper->conf.self_name,
             keeper->conf.cluster, keeper->conf.node_count, keeper->conf.vip_count);
    return keeper_run(keeper);
}

/* Before any vote is given: how long was it promised by an earlier run? [SPEC R99] */
static int recall_votes(const struct keeper *keeper, struct ipc_setup *setup)
{
    uint64_t lease_ns = 0;
    int error = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        if (section->mode == CONF_QUORUM && section->lease_ns > lease_ns)
            lease_ns = section->lease_ns;
    }
    if (lease_ns == 0)
        return 0;
    setup->abstain_ns = voted_begin(keeper->conf.control_socket, lease_ns, &error);
    if (error < 0)
        log_error("the note of the last run beside %s cannot be removed: %s",
                  keeper->conf.control_socket, strerror(-error));
    else
        log_info("mode quorum: this node does not vote for the first %.1f s",
                 (double)setup->abstain_ns / 1e9);
    return error;
}

/* It may already be open, if this host had no address at first. The descriptor, or -1. */
static int open_control(struct keeper *keeper, const char *path)
{
    if (keeper->control_fd < 0)
        keeper->control_fd = control_socket_open(path);
    return keeper->control_fd;
}

/* From here on a failure has to undo something. */
static int run_with_socket(struct keeper *keeper, struct ipc_setup *setup, const char *file)
{
    if (open_control(keeper, keeper->conf.control_socket) < 0 || recall_votes(keeper, setup) < 0 ||
        look_around(keeper) < 0)
        return START_EXIT_FAILED;
    return run(keeper, setup, file);
}

/* Addresses of an earlier run are removed at once, because another node may hold them. */
static int remove_leftovers(struct keeper *keeper, const struct conf *conf)
{
    int result;

    keeper_init(keeper, conf);
    result = netlink_open(&keeper->netlink);
    if (result == 0)
        result = holding_remove_leftovers(keeper);
    netlink_close(&keeper->netlink);
    if (result < 0)
        log_error("cannot remove what an earlier run left: %s", strerror(-result));
    return result;
}

/* Finds which node this is, waiting for its address if necessary. The exit code; 0 and
 * `keeper->stopping`: a signal ended the wait. */
static int find_self(struct keeper *keeper, struct conf *conf, struct ipc_setup *setup, int *ret)
{
    *ret = place_find_self(conf);
    if (*ret == LOCAL_SELF_NONE) {
        const struct wait wait = {setup,
                                  open_control(keeper, conf->control_socket),
                                  keeper->signal_fd,
                                  keeper->due_fd,
                                  keeper->alive_fd,
                                  keeper->reload.from_environment};

        if (wait.control_fd < 0 || remove_leftovers(keeper, conf) < 0)
            return START_EXIT_FAILED;
        place_log_none(conf);
        setup->conf = *conf;
        switch (wait_for_self(&wait, ret)) {
        case WAIT_FAILED:
            return START_EXIT_FAILED;
        case WAIT_STOPPED:
            log_notice("stopped");
            keeper->stopping = true;
            return START_EXIT_OK;
        case WAIT_OVER:
            if (wait.from_environment)
                adapt_to_host(conf); /* as it did with the copy that waited */
            break;
        }
    }
    if (*ret == PLACE_FAILED)
        return START_EXIT_FAILED;
    return *ret < 0 ? START_EXIT_CONF : START_EXIT_OK;
}

/* The last run has met another daemon of this node's name. An attempt to take it back each second
 * would take the VIPs from that one again and again. */
static int wait_for_twin(struct keeper *keeper, const struct conf *conf, struct ipc_setup *setup,
                         int self)
{
    /* The socket first: the note may be that of a daemon that runs. */
    const struct wait wait = {.setup = setup,
                              .control_fd = open_control(keeper, conf->control_socket),
                              .signal_fd = keeper->signal_fd,
                              .due_fd = keeper->due_fd,
                              .alive_fd = keeper->alive_fd};
    uint64_t pause_ns;
    enum wait_end end;

    if (wait.control_fd < 0)
        return START_EXIT_FAILED;
    pause_ns = twin_begin(&keeper->twin, conf->control_socket);
    if (pause_ns == 0)
        return START_EXIT_OK;
    log_warning("another host runs as node %s too: this one takes part in nothing for %u s, then "
                "it tries again; 'vipgossip status' says what to do",
                conf->nodes[self].name, (unsigned)(pause_ns / NS_PER_S));
    if (remove_leftovers(keeper, conf) < 0)
        return START_EXIT_FAILED;
    setup->conf = *conf;
    end = wait_for_name(&wait, self, clock_now_ns() + pause_ns);
    keeper->stopping = end == WAIT_STOPPED;
    if (keeper->stopping)
        log_notice("stopped");
    return end == WAIT_FAILED ? START_EXIT_FAILED : START_EXIT_OK;
}

/* What follows from the node that this is. */
static int settle_in(struct keeper *keeper, struct conf *conf, struct ipc_setup *setup, int self)
{
    struct place_interfaces interfaces;

    if (place_find_interfaces(conf, self, &interfaces) < 0)
        return START_EXIT_FAILED;
    conf_set_self(conf, self);
    keeper_init(keeper, conf);
    keeper->self = (uint8_t)self;
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        assign_interface(keeper, vip, interfaces.names[vip]);
    setup->magic = IPC_SETUP_MAGIC;
    setup->build = ipc_build();
    setup->self = (uint8_t)self;
    setup->waits = 0;
    setup->retry_ns = 0;
    setup->conf = *conf;
    memcpy(setup->interfaces, interfaces.names, sizeof(setup->interfaces));
    if (check_capabilities(keeper) < 0 || drain_open(&keeper->drain, conf) < 0 ||
        open_kernel(keeper) < 0)
        return START_EXIT_FAILED;
    setup->drained = keeper->drain.node ? 1 : 0;
    setup->drained_vips = keeper->drain.vips;
    setup->drained_since_ms = keeper->drain.since_ms;
    return START_EXIT_OK;
}

static int prepare(struct keeper *keeper, struct conf *conf, struct ipc_setup *setup)
{
    int result;
    int self;

    if (read_keys(conf, &setup->keys) < 0)
        return START_EXIT_CONF;
    result = open_signals(keeper);
    if (result < 0) {
        log_error("cannot open what signals come through: %s", strerror(-result));
        return START_EXIT_FAILED;
    }
    result = find_self(keeper, conf, setup, &self);
    if (result == START_EXIT_OK && !keeper->stopping)
        result = wait_for_twin(keeper, conf, setup, self);
    return result != START_EXIT_OK || keeper->stopping ? result
                                                       : settle_in(keeper, conf, setup, self);
}

/* Where a new configuration will be, and its keys for a moment. */
static int reserve(struct keeper *keeper, const char *file)
{
    struct reload *reload = &keeper->reload;

    reload->from_environment = file == NULL;
    reload->report = calloc(1, sizeof(*reload->report));
    reload->offer = calloc(1, sizeof(*reload->offer));
    if (reload->report == NULL || reload->offer == NULL)
        return -1;
    (void)sandbox_lock_secret(&reload->report->setup.keys, sizeof(reload->report->setup.keys));
    (void)sandbox_lock_secret(&reload->offer->setup.keys, sizeof(reload->offer->setup.keys));
    return 0;
}

static void discard(struct keeper *keeper, const struct conf *conf)
{
    if (keeper->control_fd >= 0)
        control_socket_close(keeper->control_fd, conf->control_socket);
    recorder_stop(&keeper->recorder, RECORDER_PATIENCE_MS);
    drain_close(&keeper->drain);
    twin_close(&keeper->twin, conf->control_socket);
    will_close(&keeper->will);
    monitor_close(&keeper->monitor);
    netlink_close(&keeper->netlink);
    free(keeper->reload.report);
    free(keeper->reload.offer);
}

int start_daemon(struct conf *conf, const char *file, bool verbose)
{
    struct ipc_setup *setup = calloc(1, sizeof(*setup));
    struct keeper *keeper = calloc(1, sizeof(*keeper));
    int result = START_EXIT_FAILED;

    if (setup != NULL && keeper != NULL && reserve(keeper, file) == 0) {
        (void)sandbox_lock_secret(&setup->keys, sizeof(setup->keys)); /* the engine complains */
        setup->verbose = verbose;
        keeper->verbose = verbose;
        keeper->control_fd = -1;
        keeper->twin.fd = -1;
        result = prepare(keeper, conf, setup);
        if (result == START_EXIT_OK && !keeper->stopping)
            result = run_with_socket(keeper, setup, file);
        discard(keeper, conf);
        explicit_bzero(setup, sizeof(*setup));
    } else {
        log_error("out of memory");
    }
    free(keeper);
    free(setup);
    return result;
}
