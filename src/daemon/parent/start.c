// SPDX-License-Identifier: MIT
/*
 * The modules of the parent. Each calls only the layers below it, which test/layers.sh checks:
 *
 *   start           from a configuration to running children
 *   wait            for an address of a node, or for the end of a duplicate node
 *   supervise       the loop: signals, children that end or freeze, the shutdown
 *   members         the nodes that join an open cluster
 *   naming          this node's name in an open cluster
 *   reload          another configuration
 *   seeds           the addresses of `join`
 *   resolver        confines the child that looks them up
 *   children        starts each child, with its descriptors and its rights
 *   child           one supervised process
 *   keys            the cluster key, and the engine's keyring
 *   abstain         how long the votes of an earlier run may still be promised
 *   duplicate       the pause after another host had this node's name
 *   control_socket  its path, owner and mode
 *   notify          sd_notify(3)
 *   realtime        priorities of keeper and engine
 *   groups          --groups
 *   options         the command line
 */
#include "start.h"

#include "abstain.h"
#include "children.h"
#include "control_socket.h"
#include "members.h"
#include "naming.h"
#include "notify.h"
#include "supervise.h"
#include "wait.h"

#include "conf/members.h"
#include "host/clock.h"
#include "host/identity.h"
#include "host/place.h"
#include "keeper/process.h"
#include "log/log.h"
#include "state/drained.h"
#include "state/epoch_file.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

/* What a step of the start returns when it does not return an exit code. */
#define GO_ON (-1)

/* The signals wait for the loop from here on; a log line to a closed pipe is no reason to die. */
static int open_descriptors(struct parent *parent)
{
    sigset_t set;

    (void)signal(SIGPIPE, SIG_IGN);
    (void)signal(SIGCHLD, SIG_DFL); /* if it is ignored, no child has an exit code */
    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGTERM);
    (void)sigaddset(&set, SIGINT);
    (void)sigaddset(&set, SIGHUP);
    if (sigprocmask(SIG_BLOCK, &set, NULL) < 0)
        return -errno;
    parent->signal_fd = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
    parent->due_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    return parent->signal_fd < 0 || parent->due_fd < 0 ? -errno : children_init(parent);
}

/* The socket is also the lock that keeps a second daemon out. 0 or -1. */
static int open_control(struct parent *parent)
{
    if (parent->control_fd < 0)
        parent->control_fd = control_socket_open(parent->setup->conf.control_socket);
    return parent->control_fd < 0 ? -1 : 0;
}

static int after_wait(enum wait_end end)
{
    if (end == WAIT_OVER)
        return GO_ON;
    return end == WAIT_STOPPED ? START_EXIT_OK : START_EXIT_FAILED;
}

static int identify(struct conf *conf)
{
    struct conf_error error;
    const int result = identity_find(conf, NULL, &error);

    if (result < 0)
        log_error("%s", error.text);
    return result;
}

/* Finds which node this is, waiting for its address if necessary. Before any wait the addresses of
 * an earlier run are removed, because another node may hold them. */
static int find_self(struct parent *parent)
{
    struct conf *conf = &parent->setup->conf;
    int self;

    conf->identity.is_host_name = conf->self_name[0] == '\0';
    if (conf->is_open && identify(conf) < 0)
        return START_EXIT_CONF;
    self = place_find_self(conf);
    if (self == LOCAL_SELF_NONE) {
        int result;

        if (open_control(parent) < 0 || keeper_clean_up(conf) < 0)
            return START_EXIT_FAILED;
        place_log_none(conf);
        result = after_wait(wait_for_self(parent, &self));
        if (result != GO_ON)
            return result;
    }
    if (self < 0)
        return self == PLACE_FAILED ? START_EXIT_FAILED : START_EXIT_CONF;
    parent->setup->self = (uint8_t)self;
    naming_start(parent);
    return GO_ON;
}

/* The last run has met another daemon of this node's name. An attempt to take it back each second
 * would take the VIPs from that one again and again. */
static int wait_for_duplicate(struct parent *parent)
{
    const struct conf *conf = &parent->setup->conf;
    uint64_t pause_ns;

    if (open_control(parent) < 0) /* first: the note may be that of a daemon that runs */
        return START_EXIT_FAILED;
    pause_ns = duplicate_begin(&parent->duplicate, conf->control_socket);
    if (pause_ns == 0)
        return GO_ON;
    log_warning("duplicate node: another host is also running as %s; this host stays inactive for "
                "%u s, then retries (see 'vipgossip status')",
                conf->nodes[parent->setup->self].name, (unsigned)(pause_ns / NS_PER_S));
    if (keeper_clean_up(conf) < 0)
        return START_EXIT_FAILED;
    return after_wait(wait_for_name(parent, clock_now_ns() + pause_ns));
}

/* A witness touches no address: it needs none. */
static int check_capabilities(const struct ipc_setup *setup)
{
    const char *missing = privilege_missing();

    if (missing == NULL || conf_stays_witness(&setup->conf, setup->self))
        return 0;
    log_error("%s is missing: run vipgossipd as root; under systemd, set "
              "AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW; for a container, use "
              "--cap-add=NET_ADMIN --cap-add=NET_RAW",
              missing);
    return -1;
}

/* Before any vote is given: how long was it promised by an earlier run? [SPEC R99] */
static int recall_votes(struct ipc_setup *setup)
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

/* Fills in what follows from the node that this is, and from its earlier runs. 0 or -1. */
static int complete_setup(struct parent *parent)
{
    struct ipc_setup *setup = parent->setup;
    struct place_interfaces interfaces;
    struct drained drained;

    if (place_find_interfaces(&setup->conf, setup->self, &interfaces) < 0)
        return -1;
    conf_set_self(&setup->conf, setup->self);
    if (!setup->conf.is_open && identify(&setup->conf) < 0) /* for own_links */
        return -1;
    members_recall(setup);
    memcpy(setup->interfaces, interfaces.names, sizeof(setup->interfaces));
    if (check_capabilities(setup) < 0 || drained_open(&drained, &setup->conf) < 0)
        return -1;
    parent->state_directory = drained.directory;
    setup->drained = drained.node ? 1 : 0;
    setup->drained_vips = drained.vips;
    setup->drained_since_ms = drained.since_ms;
    setup->epoch = epoch_file_read(drained.directory, setup->conf.state_dir);
    return recall_votes(setup);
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

static int run(struct parent *parent)
{
    int result;

    if (keys_read(parent->keys, &parent->setup->conf) < 0)
        return START_EXIT_CONF;
    result = open_descriptors(parent);
    if (result < 0) {
        log_error("cannot open sockets and timers: %s", strerror(-result));
        return START_EXIT_FAILED;
    }
    result = find_self(parent);
    if (result == GO_ON)
        result = wait_for_duplicate(parent);
    if (result != GO_ON)
        return result;
    return complete_setup(parent) < 0 ? START_EXIT_FAILED : run_children(parent);
}

/* The image's entrypoint and Podman set `container`, and systemd sets INVOCATION_ID. /.dockerenv
 * would not do: it is also there in a container that runs systemd. */
static uint8_t find_deployment(const char *file)
{
    const bool is_container = getenv("INVOCATION_ID") == NULL &&
                              (file == NULL || getpid() == 1 || getenv("container") != NULL);

    return (file == NULL ? IPC_FROM_ENVIRONMENT : 0) | (is_container ? IPC_IN_CONTAINER : 0);
}

int start_daemon(struct ipc_setup *setup, const char *file, struct launch_title title)
{
    struct parent parent = {.file = file,
                            .title = title,
                            .user = privilege_find_user(),
                            .setup = setup,
                            .keys = keys_new(),
                            .duplicate = {.fd = -1},
                            .control_fd = -1,
                            .stop_end_ns = CLOCK_NEVER_NS};
    int result;

    if (parent.keys == NULL) {
        log_error("cannot allocate memory for the keys: %s", strerror(errno));
        return START_EXIT_FAILED;
    }
    setup->magic = IPC_SETUP_MAGIC;
    setup->build = ipc_build();
    setup->deployment = find_deployment(parent.file);
    result = run(&parent);
    duplicate_close(&parent.duplicate, setup->conf.control_socket);
    if (parent.control_fd >= 0)
        control_socket_close(parent.control_fd, setup->conf.control_socket);
    keys_free(parent.keys);
    return result;
}
