// SPDX-License-Identifier: MIT
/*
 * The modules of the parent. Each calls only the layers below it, which test/layers.sh checks:
 *
 *   start         startup, which may wait for the old daemon, an address or a duplicate node
 *   supervise     the event loop: signals, children that exit or freeze, shutdown
 *   open_cluster  the members of an open cluster, and this node's name and addresses in it
 *   reloader      reads a new configuration and hands it to the children
 *   seeds         resolves the names in `join`
 *   leftovers     deletes the VIPs that a killed keepalived container has left
 *   children      starts each child with its descriptors and privileges
 *   child         one supervised process
 *   keys          the cluster key, and the engine's keyring
 *   boot          tells a boot from any other start
 *   run_dir       the control socket, and the notes for the next run beside it
 *   notify        reports to systemd, as in sd_notify(3)
 *   groups        adds the unit's user to the groups that the checks need
 *   permissions   keeps the configuration private
 *   options       the command line
 */
#include "parent.h"

#include "boot.h"

#include "common/clock.h"
#include "common/fd.h"
#include "conf/environment.h"
#include "conf/members.h"
#include "conns/connections.h"
#include "host/identity.h"
#include "host/installed.h"
#include "host/locate.h"
#include "ipc/alive.h"
#include "ipc/ipc.h"
#include "keeper/process.h"
#include "log/log.h"
#include "state/state.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

/* How long an engine that only answers status requests may take to exit. */
#define IDLE_STOP_NS NS_PER_S

/* How often to try the control socket while the old daemon runs. Clients may wait for this. */
#define PREDECESSOR_POLL_MS 20

/* Returned by a startup step, instead of an exit code, to continue. */
#define CONTINUE (-1)

/* Starts an engine that only answers `vipgossip status` while the daemon waits. */
static int start_idle_engine(struct parent *parent)
{
    parent->setup->waits = 1;
    return children_start_engine(parent);
}

static bool stop_was_signalled(int signal_fd)
{
    struct signalfd_siginfo info;
    bool stops = false;

    while (read(signal_fd, &info, sizeof(info)) == sizeof(info)) {
        stops = stops || info.ssi_signo == SIGTERM || info.ssi_signo == SIGINT;
        if (info.ssi_signo == SIGHUP)
            log_warning("reload: not possible while this node is waiting to join the cluster; "
                        "restart vipgossipd instead");
    }
    return stops;
}

/* Waits one second. No keeper runs yet, so the parent resets the keeper's watchdog timer. */
static int wait_a_second(const struct parent *parent)
{
    struct pollfd sources[] = {
        {.fd = parent->signal_fd, .events = POLLIN},
        {.fd = parent->children[CHILD_ENGINE].process.pidfd, .events = POLLIN}};

    notify_send("WATCHDOG=1");
    ipc_alive_reset(parent->children[CHILD_KEEPER].alive_fd, IPC_ALIVE_S);
    if (poll(sources, 2, IPC_ALIVE_S * 1000) > 0 && sources[1].revents != 0) {
        log_error("the engine exited unexpectedly");
        return START_EXIT_FAILED;
    }
    return stop_was_signalled(parent->signal_fd) ? START_EXIT_OK : CONTINUE;
}

static int stop_idle_engine(struct parent *parent, int end)
{
    const struct ipc_message stop = {.type = IPC_STOP};
    struct child *engine = &parent->children[CHILD_ENGINE];

    (void)ipc_send(engine->fd, &stop);
    child_stop(engine, IDLE_STOP_NS);
    parent->setup->waits = 0;
    parent->setup->own_address_is_vip = 0;
    parent->setup->retry_ns = 0;
    if (end == START_EXIT_OK)
        log_notice("stopped");
    /* a stuck engine holds the control socket */
    return engine->lingering.pid != 0 ? START_EXIT_FAILED : end;
}

/* Waits until this host has a node's address. That can take a while with DHCP, a tunnel, or a
 * switch that is still booting after a power cut. `ret_self` is the result of locate_self(). */
static int wait_for_self(struct parent *parent, int *ret_self)
{
    struct conf *conf = &parent->setup->conf;
    int end;

    parent->setup->own_address_is_vip = conf->is_open && locate_has_vip_address(conf);
    if (start_idle_engine(parent) < 0)
        return START_EXIT_FAILED;
    notify_send("READY=1\nSTATUS=waiting for this host to get a node address");
    do {
        end = wait_a_second(parent);
        if (parent->file == nullptr)
            locate_adapt_conf(conf);
        if (conf->is_open)
            (void)identity_find(conf, nullptr, &(struct conf_error){});
        *ret_self = end == CONTINUE ? locate_self(conf) : LOCATE_NONE;
    } while (end == CONTINUE && *ret_self == LOCATE_NONE);
    return stop_idle_engine(parent, end);
}

/* Stays inactive until `retry_ns`, because another host uses this node's name. */
static int wait_for_name(struct parent *parent, uint64_t retry_ns)
{
    int end = CONTINUE;

    parent->setup->retry_ns = retry_ns;
    if (start_idle_engine(parent) < 0)
        return START_EXIT_FAILED;
    notify_send("READY=1\nSTATUS=inactive: another host uses this node's name");
    while (end == CONTINUE && clock_now_ns() < retry_ns)
        end = wait_a_second(parent);
    return stop_idle_engine(parent, end);
}

/* Defers signals to the loop, and ignores SIGPIPE so that a closed log pipe cannot kill the
 * daemon. */
[[nodiscard]] static int open_descriptors(struct parent *parent)
{
    sigset_t set;

    (void)signal(SIGPIPE, SIG_IGN);
    (void)signal(SIGCHLD, SIG_DFL); /* ignoring it would discard exit codes */
    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGTERM);
    (void)sigaddset(&set, SIGINT);
    (void)sigaddset(&set, SIGHUP);
    (void)sigaddset(&set, SIGCHLD);
    if (sigprocmask(SIG_BLOCK, &set, nullptr) < 0)
        return -errno;
    parent->signal_fd = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
    parent->due_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    parent->expiry_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    if (parent->signal_fd < 0 || parent->due_fd < 0 || parent->expiry_fd < 0)
        return -errno;
    return children_init(parent);
}

/* The socket is also the lock that keeps a second daemon out. Returns 0 or -1. */
static int open_control(struct parent *parent)
{
    if (parent->control_fd < 0)
        parent->control_fd = control_socket_open(parent->setup->conf.control_socket);
    return parent->control_fd < 0 ? -1 : 0;
}

/* Returns true for the main process of a task that Swarm starts beside the task that it replaces.
 * stack.yml sets the variable, whose name lacks our prefix.
 * A daemon that `docker exec` starts inherits it, but is not process 1 or its child. */
static bool is_started_first(void)
{
    const char *value = getenv("SWARM_START_FIRST");

    return value != nullptr && strcmp(value, "yes") == 0 && (getpid() == 1 || getppid() == 1);
}

/* Waits until the old daemon has exited, and opens the control socket. Until then the old daemon
 * serves, and answers this container's health check, which makes Swarm stop it. The host and the
 * stored state must be read only afterwards, because the old daemon still changes both. */
static int wait_for_predecessor(struct parent *parent)
{
    const char *path = parent->setup->conf.control_socket;
    struct pollfd signals = {.fd = parent->signal_fd, .events = POLLIN};
    int fd = control_socket_try(path);

    if (fd == -EADDRINUSE)
        log_notice("another vipgossipd is listening on %s; waiting for Swarm to stop it", path);
    while (fd == -EADDRINUSE) {
        if (poll(&signals, 1, PREDECESSOR_POLL_MS) > 0 && stop_was_signalled(parent->signal_fd)) {
            log_notice("stopped");
            return START_EXIT_OK;
        }
        fd = control_socket_try(path);
    }
    if (fd >= 0) /* otherwise open_control() reports the error */
        parent->control_fd = fd;
    return CONTINUE;
}

static int find_identity(struct conf *conf)
{
    struct conf_error error;
    const int result = identity_find(conf, nullptr, &error);

    if (result < 0)
        log_error("%s", error.text);
    return result;
}

/* Finds which node this is, waiting for its address if necessary. Before waiting, removes the VIP
 * addresses left by an earlier run, because another node may hold them by now. */
static int find_self(struct parent *parent)
{
    struct conf *conf = &parent->setup->conf;

    conf->identity.is_host_name = conf->self_name[0] == '\0';
    if (conf->is_open && find_identity(conf) < 0)
        return START_EXIT_CONF;
    int self = locate_self(conf);
    if (self == LOCATE_NONE) {
        int result;

        if (open_control(parent) < 0 || keeper_clean_up(conf) < 0)
            return START_EXIT_FAILED;
        locate_log_none(conf);
        result = wait_for_self(parent, &self);
        if (result != CONTINUE)
            return result;
    }
    if (self < 0)
        return self == LOCATE_FAILED ? START_EXIT_FAILED : START_EXIT_CONF;
    parent->setup->self = (uint8_t)self;
    naming_start(parent);
    return CONTINUE;
}

/* Waits if the last run found a duplicate node. Retrying every second would keep taking the VIPs
 * away from the other host. */
static int wait_for_duplicate(struct parent *parent)
{
    const struct conf *conf = &parent->setup->conf;

    if (open_control(parent) < 0) /* first, to rule out a running daemon */
        return START_EXIT_FAILED;
    const uint64_t pause_ns = duplicate_begin(&parent->duplicate_file, conf->control_socket);
    if (pause_ns == 0)
        return CONTINUE;
    log_warning("duplicate node: another host is also running as %s; this host stays inactive for "
                "%u s, then retries (see 'vipgossip status')",
                conf->nodes[parent->setup->self].name, (unsigned)(pause_ns / NS_PER_S));
    if (keeper_clean_up(conf) < 0)
        return START_EXIT_FAILED;
    return wait_for_name(parent, clock_now_ns() + pause_ns);
}

/* A witness holds no addresses, so it needs no capabilities. */
static int check_capabilities(const struct ipc_setup *setup)
{
    const char *missing = privilege_missing();

    if (missing == nullptr || conf_stays_witness(&setup->conf, setup->self))
        return 0;
    log_error("%s is missing: run vipgossipd as root; under systemd, set "
              "AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW; for a container, use "
              "--cap-add=NET_ADMIN --cap-add=NET_RAW",
              missing);
    return -1;
}

/* Finds out how long the votes of an earlier run may remain valid [SPEC R99]. */
static int load_votes(struct ipc_setup *setup)
{
    const struct conf *conf = &setup->conf;
    uint64_t lease_ns = 0;
    int error = 0;

    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (conf->vips[vip].mode == CONF_QUORUM && conf->vips[vip].lease_ns > lease_ns)
            lease_ns = conf->vips[vip].lease_ns;
    if (lease_ns == 0)
        return 0;
    setup->abstain_ns = abstain_begin(conf->control_socket, lease_ns, &error);
    if (error < 0)
        log_error("cannot remove the previous run's vote record next to %s: %s",
                  conf->control_socket, strerror(-error));
    else
        log_info("mode quorum: this node does not vote for the first %.1f s",
                 (double)setup->abstain_ns / 1e9);
    return error;
}

/* Finds out what has happened since the host booted. Every run leaves a note on whether it has held
 * a VIP. A container's runtime directory is often a tmpfs, which a restart empties, so that note is
 * in state_dir there, if pause_tolerance needs it. */
static void load_boot(struct parent *parent)
{
    struct ipc_setup *setup = parent->setup;
    const struct conf *conf = &setup->conf;
    char boot_id[BOOT_ID_BYTES];
    char path[CONF_PATH_MAX + 16];
    struct boot_signs signs = {.boot_id = boot_id,
                               .now_ns = clock_now_ns(),
                               .is_in_container = (setup->deployment & IPC_IN_CONTAINER) != 0};

    if (signs.is_in_container && conf->pause_tolerance_ns != 0)
        (void)snprintf(path, sizeof(path), "%s/held", conf->state_dir);
    else
        (void)snprintf(path, sizeof(path), "%s.held", conf->control_socket);
    (void)boot_id_read(boot_id);
    signs.has_new_run_dir = access(path, F_OK) < 0;
    setup->is_booting = held_begin(&parent->held_file, path) ? 0 : 1;
    setup->booted_ns = boot_begin(conf->state_dir, &signs);
    if (setup->booted_ns == signs.now_ns && conf->startup_delay_ns != 0)
        log_info("the host has booted: this node claims no VIP for %.1f s (startup_delay)",
                 (double)conf->startup_delay_ns / 1e9);
}

/* Adds the VIPs' interfaces and the state saved by earlier runs. Returns 0 or -1. */
static int complete_setup(struct parent *parent)
{
    struct ipc_setup *setup = parent->setup;
    struct vip_interfaces interfaces;
    struct drained drained;

    if (locate_interfaces(&setup->conf, setup->self, &interfaces) < 0)
        return -1;
    conf_set_self(&setup->conf, setup->self);
    reload_log_notes(&setup->conf);
    if (!setup->conf.is_open && find_identity(&setup->conf) < 0) /* sets conf.own_links */
        return -1;
    members_load(setup);
    memcpy(setup->interfaces, interfaces.names, sizeof(setup->interfaces));
    if (check_capabilities(setup) < 0 || drained_open(&drained, &setup->conf) < 0)
        return -1;
    parent->state_directory = drained.directory;
    setup->drained = drained.node ? 1 : 0;
    setup->drained_vips = drained.vips;
    setup->drained_since_ms = drained.since_ms;
    setup->epoch = epoch_file_read(drained.directory, setup->conf.state_dir);
    load_boot(parent);
    return load_votes(setup);
}

static int run_children(struct parent *parent)
{
    const struct conf *conf = &parent->setup->conf;
    char status[2 * CONF_NAME_MAX + 64];
    bool is_clean = false;

    if (children_start(parent) == 0) {
        (void)snprintf(status, sizeof(status), "READY=1\nSTATUS=node %s of cluster %s",
                       conf->self_name, conf->cluster);
        notify_send(status);
        log_info("node %s of cluster %s started (version " VG_VERSION ", %u node%s, %u VIP%s)",
                 conf->self_name, conf->cluster, conf->node_count, conf->node_count == 1 ? "" : "s",
                 conf->vip_count, conf->vip_count == 1 ? "" : "s");
        is_clean = supervise_run(parent);
    }
    supervise_finish(parent);
    if (is_clean)
        log_notice("stopped");
    return is_clean ? START_EXIT_OK : START_EXIT_FAILED;
}

/* Returns true in a container whose VIPs come from the variables of a keepalived image. */
static bool replaces_keepalived_image(const struct parent *parent)
{
    return parent->file == nullptr && (parent->setup->deployment & IPC_IN_CONTAINER) != 0 &&
           conf_environment_has_keepalived_vips();
}

[[nodiscard]] static int run(struct parent *parent)
{
    if (keys_read(parent->keys, &parent->setup->conf) < 0)
        return START_EXIT_CONF;
    int result = open_descriptors(parent);
    if (result < 0) {
        log_error("cannot open sockets and timers: %s", strerror(-result));
        return START_EXIT_FAILED;
    }
    result = is_started_first() ? wait_for_predecessor(parent) : CONTINUE;
    if (result == CONTINUE)
        result = find_self(parent);
    if (result == CONTINUE)
        result = wait_for_duplicate(parent);
    if (result != CONTINUE)
        return result;
    if (complete_setup(parent) < 0)
        return START_EXIT_FAILED;
    /* A leftover still serves clients, so it stays until this node is about to take its place. */
    if (replaces_keepalived_image(parent))
        leftovers_delete(&parent->setup->conf);
    connections_reclaim_port(&parent->setup->conf, parent->setup->self);
    return run_children(parent);
}

/* The image's entrypoint and Podman set `container`, and systemd sets INVOCATION_ID. /.dockerenv is
 * no use: it also exists in a container that runs systemd. */
bool start_is_in_container(const char *file)
{
    return getenv("INVOCATION_ID") == nullptr &&
           (file == nullptr || getpid() == 1 || getenv("container") != nullptr);
}

static uint8_t find_deployment(const char *file)
{
    return (file == nullptr ? IPC_FROM_ENVIRONMENT : 0) |
           (start_is_in_container(file) ? IPC_IN_CONTAINER : 0) |
           (installed_lacks_units("") ? IPC_LACKS_UNITS : 0);
}

int start_daemon(struct ipc_setup *setup, const char *file, struct launch_title title)
{
    struct parent parent = {.file = file,
                            .title = title,
                            .user = privilege_find_user(),
                            .setup = setup,
                            .keys = keys_new(),
                            .duplicate_file = {.fd = -1},
                            .held_file = {.fd = -1},
                            .control_fd = -1,
                            .stop_end_ns = CLOCK_NEVER_NS};

    if (parent.keys == nullptr) {
        log_error("cannot allocate memory for the keys: %s", strerror(errno));
        return START_EXIT_FAILED;
    }
    setup->type = IPC_PARENT_SETUP;
    setup->magic = IPC_SETUP_MAGIC;
    setup->build = ipc_build_id();
    setup->deployment = find_deployment(parent.file);
    const int result = run(&parent);
    duplicate_close(&parent.duplicate_file);
    fd_close(&parent.held_file.fd);
    if (parent.control_fd >= 0)
        control_socket_close(parent.control_fd, setup->conf.control_socket);
    keys_free(parent.keys);
    return result;
}
