// SPDX-License-Identifier: MIT
/* children: starts each child with its descriptors and privileges. The engine, the checker and
 * the webhook process are separate programs; the others are plain forks, which share the parent's
 * pages. */
#include "parent.h"

#include "common/array.h"
#include "common/clock.h"
#include "common/fd.h"
#include "conf/members.h"
#include "conns/connections.h"
#include "gateway/process.h"
#include "ipc/checker.h"
#include "ipc/ipc.h"
#include "ipc/webhook.h"
#include "keeper/process.h"
#include "log/log.h"
#include "state/state.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXIT_NOT_EXECUTED 127

/* SCHED_RR priorities, used if the `realtime` setting is on. */
#define KEEPER_PRIORITY 3
#define ENGINE_PRIORITY 2

/* Array designator for the entry that becomes descriptor `fd` in the executed program. */
#define AT(fd) [(fd) - LAUNCH_FD_FIRST]

static const char *const names[CHILD_COUNT] = {
    [CHILD_KEEPER] = "vipgossip-keeper",   [CHILD_ENGINE] = "vipgossip-engine",
    [CHILD_CONNS] = "vipgossip-conns",     [CHILD_STATE] = "vipgossip-state",
    [CHILD_GATEWAY] = "vipgossip-gateway", [CHILD_CHECKER] = "vipgossip-checker",
    [CHILD_WEBHOOK] = "vipgossip-webhook",
};

int children_init(struct parent *parent)
{
    int result = 0;

    for (unsigned id = 0; id < CHILD_COUNT && result == 0; id++)
        result = child_init(&parent->children[id], names[id]);
    for (unsigned i = 0; i < CHANNEL_COUNT && result == 0; i++)
        if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, parent->channels[i]) < 0)
            result = -errno;
    return result;
}

/* Forks a child that does not execute a program. The return value is that of child_fork(). */
static int fork_named(struct parent *parent, struct child *child, const struct child_fds *inherited)
{
    const int result = child_fork(child, inherited);

    if (result == 0) {
        log_open(child->name,
                 parent->setup->verbose ? LOG_LEVEL_DEBUG : parent->setup->conf.log_level);
        launch_set_title(parent->title, child->name);
    }
    return result;
}

/* Executes the program in the child. If `error` is set or the exec fails, logs that and exits. */
[[noreturn]] static void execute(const struct launch_program *program, int error)
{
    if (error == 0)
        error = launch_exec(program);
    log_error("cannot start %s: %s", program->path, strerror(-error));
    _exit(EXIT_NOT_EXECUTED);
}

static int start_keeper(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_KEEPER];
    struct keeper_setup setup = {.setup = parent->setup,
                                 .engine_fd = parent->channels[CHANNEL_ENGINE_KEEPER][1],
                                 .checker_fd = parent->channels[CHANNEL_KEEPER_CHECKER][0],
                                 .due_fd = parent->due_fd,
                                 .expiry_fd = parent->expiry_fd,
                                 .alive_fd = child->alive_fd,
                                 .may_kill = parent->user.change};
    /* The keeper holds the control socket open, so that no other daemon can start while it runs. */
    const struct child_fds inherited = {
        {setup.engine_fd, setup.checker_fd, setup.due_fd, setup.expiry_fd, parent->control_fd}, 5};
    const int result = fork_named(parent, child, &inherited);

    if (result == 0) {
        setup.parent_fd = child->fd;
        _exit(keeper_main(&setup));
    }
    fd_close(&parent->channels[CHANNEL_ENGINE_KEEPER][1]);
    fd_close(&parent->channels[CHANNEL_KEEPER_CHECKER][0]);
    if (result < 0 || !child_await(child, IPC_KEEPER_TO_PARENT, &parent->keeper_state,
                                   sizeof(parent->keeper_state)))
        return -1;
    return 0;
}

/* If the kernel lacks support for preserving connections, the child logs that and exits with 0.
 * VIPs still move. */
static int start_conns(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_CONNS];
    const int engine_fd = parent->channels[CHANNEL_ENGINE_CONNS][1];
    const int checker_fd = parent->channels[CHANNEL_CHECKER_CONNS][1];
    const int result = fork_named(parent, child, &(struct child_fds){{engine_fd, checker_fd}, 2});
    struct ipc_order ready;
    char text[128];

    if (result == 0)
        _exit(connections_main(&(struct connections_setup){
            parent->setup, child->fd, engine_fd, checker_fd, child->alive_fd, parent->user}));
    if (result < 0)
        return -1;
    if (child_await(child, IPC_AT_STARTUP, &ready, sizeof(ready)) ||
        (!child_is_running(child) && child->end.code == 0))
        return 0;
    if (!child_has_crashed(child)) /* child_await() has logged a crash */
        log_error("%s %s", child->name, child_describe_end(child, text, sizeof(text)));
    return -1;
}

static int start_state(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_STATE];
    const struct state_setup setup = {.path = parent->setup->conf.state_dir,
                                      .cluster = parent->setup->conf.cluster,
                                      .directory = parent->state_directory,
                                      .events_fd = parent->channels[CHANNEL_ENGINE_EVENTS][1],
                                      .drained_fd = parent->channels[CHANNEL_ENGINE_DRAINED][1],
                                      .alive_fd = child->alive_fd,
                                      .sends_history = child->started_ns == 0,
                                      .user = parent->user};
    const struct child_fds inherited = {{setup.directory, setup.events_fd, setup.drained_fd}, 3};
    const int result = fork_named(parent, child, &inherited);

    if (result == 0)
        _exit(state_main(&setup));
    return result < 0 ? -1 : 0;
}

static int start_gateway(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_GATEWAY];
    const int checker_fd = parent->channels[CHANNEL_CHECKER_GATEWAY][1];
    const int result = fork_named(parent, child, &(struct child_fds){{checker_fd}, 1});

    if (result == 0)
        _exit(gateway_main(&(struct gateway_setup){parent->setup, child->fd, checker_fd,
                                                   child->alive_fd, parent->user}));
    return result < 0 ? -1 : 0;
}

[[noreturn]] static void exec_engine(struct parent *parent, const char *path)
{
    const struct child *child = &parent->children[CHILD_ENGINE];
    const bool waits = parent->setup->waits != 0;
    int fds[] = {
        AT(IPC_FD_KEEPER) = waits ? child->fd : parent->channels[CHANNEL_ENGINE_KEEPER][0],
        AT(IPC_FD_CONTROL) = parent->control_fd,
        AT(IPC_FD_DEADLINE) = parent->due_fd,
        AT(IPC_FD_ALIVE) = parent->children[CHILD_KEEPER].alive_fd,
        AT(IPC_FD_EVENTS) = parent->channels[CHANNEL_ENGINE_EVENTS][0],
        AT(IPC_FD_CONNECTIONS) = parent->channels[CHANNEL_ENGINE_CONNS][0],
        AT(IPC_FD_CHECKER) = parent->channels[CHANNEL_ENGINE_CHECKER][0],
        AT(IPC_FD_STATE) = parent->channels[CHANNEL_ENGINE_DRAINED][0],
        AT(IPC_FD_PARENT) = child->fd,
        AT(IPC_FD_OWN_ALIVE) = child->alive_fd,
        AT(IPC_FD_WEBHOOK) = parent->channels[CHANNEL_ENGINE_WEBHOOK][0],
        AT(IPC_FD_CHECKER_ALIVE) = parent->children[CHILD_CHECKER].alive_fd,
        AT(IPC_FD_EXPIRY) = parent->expiry_fd,
    };
    const size_t count = waits ? IPC_FD_EVENTS - LAUNCH_FD_FIRST : ARRAY_SIZE(fds);

    /* The engine must not see the arguments of checks and hooks, or the webhook's URL. */
    explicit_bzero(parent->setup->conf.words, sizeof(parent->setup->conf.words));
    const int setup = ipc_setup_write(parent->setup);
    fds[IPC_FD_CONF - LAUNCH_FD_FIRST] = setup;
    execute(&(struct launch_program){child->name, path, -1, fds, count, false},
            setup < 0 ? setup : privilege_drop_engine(&parent->user));
}

int children_start_engine(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_ENGINE];
    char path[PATH_MAX];

    launch_find(child->name, path, sizeof(path));
    if (access(path, X_OK) < 0) {
        log_error("cannot start the engine (%s): %s", path, strerror(errno));
        return -1;
    }
    const int result = child_fork(child, nullptr);
    if (result == 0)
        exec_engine(parent, path);
    return result < 0 ? -1 : 0;
}

/* Send errors are ignored: they mean that the receiver has exited, which the loop will notice. */
static int start_engine_with_keys(struct parent *parent)
{
    struct child *engine = &parent->children[CHILD_ENGINE];
    struct keys *keys = parent->keys;
    int result = keys_derive(keys, &keys->current, &parent->setup->conf, parent->setup->self);

    if (result < 0)
        log_error(KEYS_MISMATCH);
    else
        result = children_start_engine(parent);
    if (result == 0) {
        (void)ipc_send_with(parent->children[CHILD_KEEPER].fd,
                            &(struct ipc_order){.type = IPC_PARENT_PIDFD},
                            (struct ipc_attachment){.fd = &engine->process.pidfd});
        (void)ipc_send_with(engine->fd, &(struct ipc_order){.type = IPC_PARENT_KEYS},
                            keys_attachment(keys));
    }
    keyring_wipe(&keys->keyring);
    return result;
}

[[noreturn]] static void exec_checker(const struct parent *parent)
{
    const struct child *child = &parent->children[CHILD_CHECKER];
    const bool is_in_container = (parent->setup->deployment & IPC_IN_CONTAINER) != 0;
    const int setup = ipc_setup_write(parent->setup);
    const int fds[] = {
        AT(IPC_CHECKER_FD_ENGINE) = parent->channels[CHANNEL_ENGINE_CHECKER][1],
        AT(IPC_CHECKER_FD_CONF) = setup,
        AT(IPC_CHECKER_FD_PARENT) = child->fd,
        AT(IPC_CHECKER_FD_KEEPER) = parent->channels[CHANNEL_KEEPER_CHECKER][1],
        AT(IPC_CHECKER_FD_GATEWAY) = parent->channels[CHANNEL_CHECKER_GATEWAY][0],
        AT(IPC_CHECKER_FD_ALIVE) = child->alive_fd,
        AT(IPC_CHECKER_FD_CONNS) = parent->channels[CHANNEL_CHECKER_CONNS][0],
    };

    execute(&(struct launch_program){child->name, child->name, parent->checker_file, fds,
                                     ARRAY_SIZE(fds), is_in_container},
            setup < 0 ? setup : privilege_drop_checker(&parent->user, &parent->setup->conf));
}

static int start_checker(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_CHECKER];

    if (parent->checker_file < 0) {
        log_error("cannot start the checker (%s): %s", child->name,
                  strerror(-parent->checker_file));
        child->started_ns = clock_now_ns();
        return -1;
    }
    const int result = child_fork(child, nullptr);
    if (result == 0)
        exec_checker(parent);
    if (result > 0)
        parent->checker_retires = false;
    return result < 0 ? -1 : 0;
}

static int open_ledger(const struct parent *parent)
{
    return openat(parent->state_directory, IPC_WEBHOOK_LEDGER,
                  O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
}

/* state_dir belongs to root or to the daemon's user, so the ledger is opened as its owner. */
[[noreturn]] static void exec_webhook(const struct parent *parent)
{
    const struct child *child = &parent->children[CHILD_WEBHOOK];
    struct stat status;
    const bool is_owner =
        fstat(parent->state_directory, &status) == 0 && status.st_uid == geteuid();
    const int ledger = is_owner ? open_ledger(parent) : -1;
    const int setup = ipc_setup_write(parent->setup);
    const int error = setup < 0 ? setup : privilege_drop_engine(&parent->user);
    const int fds[] = {
        AT(IPC_WEBHOOK_FD_ENGINE) = parent->channels[CHANNEL_ENGINE_WEBHOOK][1],
        AT(IPC_WEBHOOK_FD_CONF) = setup,
        AT(IPC_WEBHOOK_FD_PARENT) = child->fd,
        AT(IPC_WEBHOOK_FD_ALIVE) = child->alive_fd,
        AT(IPC_WEBHOOK_FD_LEDGER) = is_owner ? ledger : open_ledger(parent),
    };

    execute(&(struct launch_program){child->name, child->name, parent->webhook_program, fds,
                                     ARRAY_SIZE(fds), false},
            error);
}

/* A missing program fails in the child, so that it costs the messages but not the VIPs. */
static int start_webhook(struct parent *parent)
{
    struct child *child = &parent->children[CHILD_WEBHOOK];
    /* The child may wait for the disk, and must not hold the other sockets open meanwhile. */
    const struct child_fds inherited = {{parent->channels[CHANNEL_ENGINE_WEBHOOK][1],
                                         parent->state_directory, parent->webhook_program},
                                        3};
    const int result = child_fork(child, &inherited);

    if (result == 0 && parent->webhook_program < 0)
        execute(&(struct launch_program){.path = child->name}, parent->webhook_program);
    if (result == 0)
        exec_webhook(parent);
    return result < 0 ? -1 : 0;
}

/* A checker that a reload has told to exit is replaced even if the configuration no longer needs
 * one, because events for the former hook may still be in flight. */
bool children_is_wanted(const struct parent *parent, enum child_id id)
{
    const struct conf *conf = &parent->setup->conf;

    if (id == CHILD_CHECKER)
        return conf_needs_checker(conf) || parent->checker_retires;
    if (id == CHILD_WEBHOOK)
        return conf->webhook.count > 0;
    return id == CHILD_STATE || (id == CHILD_GATEWAY && gateway_is_needed(conf));
}

int children_replace(struct parent *parent, enum child_id id)
{
    if (id == CHILD_STATE)
        return start_state(parent);
    if (id == CHILD_WEBHOOK)
        return start_webhook(parent);
    return id == CHILD_GATEWAY ? start_gateway(parent) : start_checker(parent);
}

/* Closes the parent's copies of the sockets of engine and conns. Otherwise the process at the other
 * end would not see end-of-file when one of them exits. */
static void close_fixed_ends(struct parent *parent)
{
    for (unsigned i = CHANNEL_ENGINE_KEEPER; i <= CHANNEL_ENGINE_WEBHOOK; i++)
        fd_close(&parent->channels[i][0]);
    fd_close(&parent->channels[CHANNEL_ENGINE_CONNS][1]);
    fd_close(&parent->channels[CHANNEL_CHECKER_CONNS][1]);
    fd_close(&parent->due_fd);
    fd_close(&parent->expiry_fd);
}

[[nodiscard]] static int set_priority(pid_t pid, int priority)
{
    const struct sched_param param = {.sched_priority = priority};

    return sched_setscheduler(pid, SCHED_RR | SCHED_RESET_ON_FORK, &param) < 0 ? -errno : 0;
}

/* The keeper gets a higher priority than the engine, so that it can remove the addresses if the
 * engine is stuck in a busy loop, even on a single CPU. */
static void enable_realtime(pid_t keeper, pid_t engine)
{
    int error = set_priority(keeper, KEEPER_PRIORITY);

    if (error == 0)
        error = set_priority(engine, ENGINE_PRIORITY);
    if (error != 0)
        log_warning("realtime: cannot set real-time priority: %s; running at normal priority. This "
                    "needs CAP_SYS_NICE or an rtprio limit of 10 (LimitRTPRIO=, --ulimit rtprio=); "
                    "see 'vipgossip doctor'",
                    strerror(-error));
}

int children_start(struct parent *parent)
{
    const struct ipc_setup *setup = parent->setup;
    char path[PATH_MAX];
    int result = start_keeper(parent); /* first, to remove an earlier run's addresses */

    parent->checker_file = launch_open(names[CHILD_CHECKER], path, sizeof(path));
    parent->webhook_program = launch_open(names[CHILD_WEBHOOK], path, sizeof(path));
    if (result == 0 && !conf_stays_witness(&setup->conf, setup->self))
        result = start_conns(parent);
    for (unsigned id = CHILD_STATE; id < CHILD_COUNT && result == 0; id++)
        if (children_is_wanted(parent, (enum child_id)id))
            result = children_replace(parent, (enum child_id)id);
    if (result == 0)
        result = start_engine_with_keys(parent);
    close_fixed_ends(parent);
    if (result < 0)
        return -1;
    if (setup->conf.realtime)
        enable_realtime(parent->children[CHILD_KEEPER].process.pid,
                        parent->children[CHILD_ENGINE].process.pid);
    result = privilege_drop_parent(&parent->user);
    if (result < 0)
        log_error("the parent process cannot drop its privileges: %s", strerror(-result));
    return result < 0 ? -1 : 0;
}

bool children_use_socket(const struct conf *conf, const char *path)
{
    for (unsigned i = 0; i < conf_client_count(conf); i++)
        if (strcmp(conf_client_socket(conf, i), path) == 0)
            return true;
    return false;
}

/* Returns true if `conf` uses every Unix socket that `other` uses. */
static bool has_sockets_of(const struct conf *conf, const struct conf *other)
{
    for (unsigned i = 0; i < conf_client_count(other); i++) {
        const char *path = conf_client_socket(other, i);

        if (path[0] != '\0' && !children_use_socket(conf, path))
            return false;
    }
    return true;
}

bool children_checker_has_groups(const struct privilege_user *user, const struct conf *conf,
                                 const struct conf *other)
{
    return !user->change || (has_sockets_of(conf, other) && has_sockets_of(other, conf));
}

/* Kills a child that could not be sent the new configuration, because its node and VIP indexes
 * would be wrong. */
static void kill_unless_sent(struct child *child, int error)
{
    if (error == 0)
        return;
    log_error("cannot send the new configuration to %s: %s; killing it", child->name,
              strerror(-error));
    child_kill(child);
}

static void reconfigure_checker(struct parent *parent, bool fits)
{
    struct child *child = &parent->children[CHILD_CHECKER];
    const struct ipc_order order = {.type = IPC_PARENT_SETUP_FD};

    child->restart_ns = 0; /* retry at once with the new configuration */
    if (child->fd < 0 || parent->checker_retires)
        return; /* the next checker starts with the new configuration */
    if (!fits) {
        parent->checker_retires = true;
        kill_unless_sent(child,
                         ipc_send(child->fd, &(struct ipc_order){.type = IPC_PARENT_RETIRE}));
        return;
    }
    int setup = ipc_setup_write(parent->setup);
    kill_unless_sent(
        child, setup < 0 ? setup
                         : ipc_send_with(child->fd, &order, (struct ipc_attachment){.fd = &setup}));
    fd_close(&setup);
}

void children_reconfigure(struct parent *parent, bool checker_fits)
{
    struct child *const helpers[] = {&parent->children[CHILD_CONNS],
                                     &parent->children[CHILD_GATEWAY],
                                     &parent->children[CHILD_WEBHOOK]};

    if (!gateway_is_needed(&parent->setup->conf))
        fd_close(&parent->children[CHILD_GATEWAY].fd);
    for (size_t i = 0; i < ARRAY_SIZE(helpers); i++)
        if (helpers[i]->fd >= 0)
            kill_unless_sent(helpers[i], ipc_send(helpers[i]->fd, parent->setup));
    reconfigure_checker(parent, checker_fits);
}
