// SPDX-License-Identifier: MIT
/*
 * The modules of the checker, by part. Each calls only those below it, which test/layers.sh checks.
 *
 * ./: runs the loop
 *   checker            the loop, and the channels to the other processes
 *
 * programs/: runs the operator's programs
 *   hook               calls the hook and the notify scripts
 *   unit_watch         notices when a started unit is down
 *   services           starts and stops the systemd units of VIPs
 *   unit_state         reads and judges the states of units; no I/O
 *
 * pools/: finds the containers that request pool addresses
 *   pools              reports the containers that request pool addresses
 *   manager            asks a Swarm manager which services should be running
 *   outages            tests pool addresses that another node serves
 *   tenants            the services that request one address
 *   survey             what the containers request, and their mistakes
 *   ports_link         sends port mappings to the conns process
 *
 * checks/: runs the health checks
 *   tasks              the running checks, across reloads
 *   check_container    a service's container runs here
 *   check_dns          a server resolves a name
 *   check_docker       Docker replies, and its swarm is active
 *   check_exec         a program exits with 0
 *   check_gateway      a neighbour replies
 *   check_http         a URL gives the expected response
 *   check_interface    an interface has a carrier
 *   check_process      a process runs
 *   check_tcp          a port accepts connections
 *   task               runs one check periodically
 *
 * docker/: reads Docker's events, containers and swarm
 *   docker_view        keeps a table of containers up to date
 *   docker_watch       shares the events and pings of a Docker socket
 *   docker_ports       the ports on which a container is probed
 *   docker_networks    a container's addresses and published ports
 *   docker_summary     whether the containers of a check serve
 *   docker_containers  the table of containers; no I/O
 *   docker_state       a container's state and health
 *   docker_swarm       the swarm's nodes and tasks
 *   endings            how each service's containers have ended
 *   labels             parses the labels of a container
 *   docker             requests to Docker's API
 *
 * base/: what several parts use
 *   probes             connects to the ports of containers
 *   handshake          tests one TCP port without completing the connection
 *   fetch              the HTTP client
 *   delegate           has vipgossip-scripts run a program as another user
 *   spawn              runs a program, and collects its output
 *   subreaper          the program's parent process, which kills its descendants
 *   sink               discards the output of programs that a script leaves running
 */
#include "checker/checker.h"

#include "base/fetch.h"
#include "checks/checks.h"
#include "pools/pools.h"
#include "programs/hook.h"
#include "programs/unit_watch.h"

#include "common/array.h"
#include "ipc/alive.h"
#include "ipc/channel_uv.h"
#include "ipc/parent.h"
#include "log/log.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct checker {
    uv_loop_t loop;
    struct channel engine;
    struct channel parent;
    struct channel keeper;
    struct channel gateway;
    uv_timer_t alive;
    struct checker_descriptors descriptors;
    struct ipc_setup *setup;
    struct fetcher *fetcher;
    struct watchers watchers;
    struct tasks tasks;
    struct pools pools;
    struct hook hook;
    struct services services;
    struct unit_watch unit_watch;
    struct ipc_held stale_held; /* the keeper's last message to the previous checker */
    bool engine_done;           /* the engine has exited, and all its events have been handled */
    bool keeper_done;           /* the keeper has exited, so no more VIPs are added or removed */
    bool is_retiring;           /* being replaced; the new checker makes the next hook call */
    alignas(
        struct ipc_hook_call) char call[IPC_HOOK_BYTES_MAX]; /* the channels receive into these */
    struct ipc_held held;
    struct ipc_order order;
    int order_fd;
    struct ipc_neighbour neighbour;
    int exit_code;
};

/* Stops the loop once the engine has exited and the services of the released VIPs are stopped. */
static void exit_when_done(void *arg)
{
    struct checker *checker = arg;

    if (checker->engine_done && services_are_done(&checker->services, checker->keeper_done))
        uv_stop(&checker->loop);
}

/* Tells the keeper which VIPs have systemd units that are still stopping, as it may be waiting for
 * them. The keeper replies to the first report with the VIPs that this node holds. */
static void report_stops(const struct checker *checker)
{
    struct ipc_stops stops = {.type = IPC_CHECKER_STOPS,
                              .serial = checker->services.held.serial,
                              .pending = services_pending(&checker->services)};

    services_list_started(&checker->services, stops.started);
    (void)ipc_send(checker->descriptors.keeper, &stops);
}

static void exit_with_error(struct checker *checker)
{
    checker->exit_code = 1;
    uv_stop(&checker->loop);
}

/* Follows a change of the held VIPs, of their units, or of the configuration. */
static void follow_services(struct checker *checker)
{
    report_stops(checker);
    unit_watch_update(&checker->unit_watch);
    if (tasks_follow(&checker->tasks, checker->setup, services_holding(&checker->services)) < 0) {
        log_error("the checker cannot start a check: out of memory");
        exit_with_error(checker);
    }
}

static void on_service_idle(void *arg)
{
    follow_services(arg);
    exit_when_done(arg);
}

static bool on_engine_message(void *arg)
{
    struct checker *checker = arg;
    const struct ipc_hook_call *call = (const void *)checker->call;

    if (call->type == IPC_POOL_ORDER)
        pools_apply_order(&checker->pools, (const void *)checker->call);
    else if (call->event == IPC_EVENT_RECHECK)
        tasks_run_now(&checker->tasks, call->check);
    else
        hook_call(&checker->hook, call);
    checker->tasks.hook_runs = hook_state(&checker->hook) == HOOK_RUNS;
    channel_pause(&checker->engine, hook_state(&checker->hook) != HOOK_IDLE);
    return true;
}

static void on_engine_end(void *arg, int error)
{
    struct checker *checker = arg;

    if (error == -EBADMSG) {
        log_error("the checker received an invalid message from the engine");
        exit_with_error(checker);
    }
    checker->engine_done = true;
}

/* Reads events one at a time, and only while the hook is idle. The rest stay queued in the socket,
 * where the next checker finds them if this one exits. */
static void pause_while_hook_runs(void *arg)
{
    struct checker *checker = arg;
    const enum hook_state state = hook_state(&checker->hook);

    checker->tasks.hook_runs = state == HOOK_RUNS;
    if (checker->engine_done)
        exit_when_done(checker);
    else if (checker->is_retiring && state != HOOK_RUNS)
        uv_stop(&checker->loop);
    else
        channel_pause(&checker->engine, state != HOOK_IDLE);
}

/* Applies the configuration in the memfd `fd`, and closes `fd`. */
static void apply_setup(struct checker *checker, int fd)
{
    struct ipc_setup *former = checker->setup;
    struct ipc_setup *setup = calloc(1, sizeof(*setup));
    int error = setup == nullptr ? -ENOMEM : ipc_setup_read(fd, setup);

    (void)close(fd);
    if (error == 0) {
        error = tasks_configure(&checker->tasks, setup);
        error = error != 0 ? error : pools_configure(&checker->pools, setup);
        checker->setup = setup;
        services_apply(&checker->services, setup);
        follow_services(checker);
        checker->hook.conf = &setup->conf;
        checker->hook.generation = setup->generation;
        checker->hook.is_in_container = (setup->deployment & IPC_IN_CONTAINER) != 0;
        checker->hook.node = setup->conf.nodes[setup->self].name;
        log_set_level(setup->verbose ? LOG_LEVEL_DEBUG : setup->conf.log_level);
        free(former);
    } else {
        free(setup);
    }
    if (error == 0)
        return;
    log_error("the checker cannot read its configuration: %s; make sure that vipgossipd and "
              "vipgossip-checker are the same version",
              strerror(-error));
    exit_with_error(checker);
}

static bool on_held_vips(void *arg)
{
    struct checker *checker = arg;

    services_set_held(&checker->services, &checker->held);
    return true;
}

static void on_keeper_end(void *arg, int)
{
    struct checker *checker = arg;

    checker->keeper_done = true;
    if (checker->services.held.serial == 0) /* the keeper has exited without replying */
        services_set_held(&checker->services, &checker->stale_held);
}

static void update_services(void *arg)
{
    struct checker *checker = arg;

    services_apply(&checker->services, checker->setup);
    on_service_idle(checker);
}

/* Handles a message from the parent: a new configuration, or the order to make way for a new
 * checker. If the parent exits, the checker keeps running until the engine has handed over the
 * VIPs. */
static bool on_parent_message(void *arg)
{
    struct checker *checker = arg;

    if (checker->order_fd >= 0) {
        channel_read(&checker->keeper); /* the keeper's matching message is already queued */
        apply_setup(checker, checker->order_fd);
        exit_when_done(checker);
    } else {
        checker->is_retiring = true;
        pause_while_hook_runs(checker);
    }
    return true;
}

static bool on_neighbour(void *arg)
{
    struct checker *checker = arg;

    tasks_pass_reply(&checker->tasks, &checker->neighbour);
    return true;
}

static void on_watchdog_timer(uv_timer_t *timer)
{
    const struct checker *checker = timer->data;

    ipc_alive_reset(checker->descriptors.alive, 2 * IPC_ALIVE_S);
}

[[nodiscard]] static int open_channels(struct checker *checker)
{
    const struct checker_descriptors *fds = &checker->descriptors;
    struct channel *const channels[] = {&checker->parent, &checker->keeper, &checker->gateway,
                                        &checker->engine};
    int error = 0;

    checker->parent = (struct channel){.fd = fds->parent,
                                       .direction = IPC_PARENT_TO_CHECKER,
                                       .inbox = {&checker->order, sizeof(checker->order)},
                                       .on_message = on_parent_message,
                                       .batch = 1,
                                       .attachment.fd = &checker->order_fd};
    checker->keeper = (struct channel){.fd = fds->keeper,
                                       .direction = IPC_KEEPER_TO_CHECKER,
                                       .inbox = {&checker->held, sizeof(checker->held)},
                                       .on_message = on_held_vips,
                                       .batch = UINT_MAX,
                                       .on_batch = update_services,
                                       .on_end = on_keeper_end};
    checker->gateway = (struct channel){.fd = fds->gateway,
                                        .direction = IPC_GATEWAY,
                                        .inbox = {&checker->neighbour, sizeof(checker->neighbour)},
                                        .on_message = on_neighbour,
                                        .batch = 1,
                                        .skips_invalid = true};
    checker->engine = (struct channel){.fd = fds->engine,
                                       .direction = IPC_ENGINE_TO_CHECKER,
                                       .inbox = {&checker->call, sizeof(checker->call)},
                                       .on_message = on_engine_message,
                                       .batch = UINT_MAX,
                                       .on_batch = pause_while_hook_runs,
                                       .on_end = on_engine_end};
    for (size_t i = 0; error == 0 && i < ARRAY_SIZE(channels); i++) {
        channels[i]->arg = checker;
        error = channel_open(channels[i], &checker->loop);
    }
    return error;
}

[[nodiscard]] static int open_all(struct checker *checker)
{
    uv_loop_t *loop = &checker->loop;
    int error = uv_loop_init(loop);

    if (error == 0)
        error = open_channels(checker);
    if (error != 0)
        return error;
    checker->fetcher = fetcher_new(loop);
    if (checker->fetcher == nullptr)
        return UV_ENOMEM;
    checker->watchers = (struct watchers){
        .loop = loop, .fetcher = checker->fetcher, .engine = checker->descriptors.engine};
    checker->pools.watchers = &checker->watchers;
    error = pools_open(&checker->pools, checker->descriptors.conns);
    if (error != 0)
        return error;
    checker->tasks = (struct tasks){.loop = loop,
                                    .watchers = &checker->watchers,
                                    .fetcher = checker->fetcher,
                                    .engine = checker->descriptors.engine,
                                    .gateway = checker->descriptors.gateway};
    checker->hook = (struct hook){.loop = loop,
                                  .engine = checker->descriptors.engine,
                                  .changed = pause_while_hook_runs,
                                  .arg = checker};
    hook_open(&checker->hook);
    checker->services = (struct services){.loop = loop,
                                          .engine = checker->descriptors.engine,
                                          .idle = on_service_idle,
                                          .arg = checker};
    services_open(&checker->services);
    unit_watch_open(&checker->unit_watch, &checker->services);
    (void)uv_timer_init(loop, &checker->alive);
    checker->alive.data = checker;
    return uv_timer_start(&checker->alive, on_watchdog_timer, 0, (uint64_t)IPC_ALIVE_S * 1000);
}

static void close_all(struct checker *checker)
{
    tasks_end(&checker->tasks);
    pools_close(&checker->pools);
    hook_close(&checker->hook);
    unit_watch_close(&checker->unit_watch);
    services_close(&checker->services);
    fetcher_close(checker->fetcher);
    channel_close(&checker->engine);
    channel_close(&checker->parent);
    channel_close(&checker->keeper);
    channel_close(&checker->gateway);
    uv_close((uv_handle_t *)&checker->alive, nullptr);
    /* Wait for the killed programs to exit. If that takes too long, the parent kills the
     * checker. */
    (void)uv_run(&checker->loop, UV_RUN_DEFAULT);
    tasks_free(&checker->tasks);
    fetcher_free(checker->fetcher);
    (void)uv_loop_close(&checker->loop);
}

int checker_run(const struct checker_descriptors *descriptors)
{
    struct checker *checker = calloc(1, sizeof(*checker));
    int exit_code = 1;

    if (checker == nullptr) {
        log_error("out of memory");
        return 1;
    }
    checker->descriptors = *descriptors;
    const int error = open_all(checker);
    if (error != 0) {
        log_error("cannot start the checker: %s", uv_strerror(error));
    } else {
        while (ipc_receive(descriptors->keeper, IPC_KEEPER_TO_CHECKER, &checker->stale_held,
                           sizeof(checker->stale_held)) > 0) {
        }
        apply_setup(checker, descriptors->conf);
        (void)uv_run(&checker->loop, UV_RUN_DEFAULT);
        exit_code = checker->exit_code;
        close_all(checker);
    }
    free(checker->setup);
    free(checker);
    return exit_code;
}
