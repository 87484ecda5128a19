// SPDX-License-Identifier: MIT
/*
 * engine: opens the descriptors, confines the process and runs the libuv loop.
 *
 * The modules of the engine, by part. Each calls only those below it, which test/layers.sh checks.
 *
 * ./: runs the loop
 *   engine            startup, shutdown and periodic work
 *   refresh           updates the diagnosis after a change
 *   confine           the seccomp filter
 *
 * status/: builds the reply to `vipgossip status`, and changes nothing
 *   status_reply      the reply, and this host
 *   status_vips       its VIPs
 *   status_nodes      its nodes
 *   status_pools      the services of pool addresses
 *
 * inputs/: turns what arrives into events for the core
 *   driver            datagrams and timers
 *   from_keeper       the keeper's reports
 *   from_checker      the checker's results
 *   reload            a new configuration
 *   cloud_hook        the hook's results; keeps cloud addresses on the holder
 *   orphan            the loss of the keeper
 *
 * requests/: serves the operator's commands
 *   drain             drain and undrain
 *   take_request      take and release
 *   message_request   a test message
 *   migration_request whether a migration from keepalived is under way
 *   keyprobe          which keys the peers accept, for a rotation
 *
 * peers/: what nodes exchange besides heartbeats
 *   peering           connects discovery to the sockets, the parent and the log
 *   sideband          datagrams that bypass the core: parcels and last wills
 *
 * pools/: which services request the addresses of pools
 *   pools             passes the containers' requests to the core and the peers
 *   egress_link       notifies the conns process of egress addresses that are elsewhere
 *   tenant_event      the event for an address that goes to another service
 *   demand            whether a service wants an address, or it is free
 *   inventories       fetches the peers' tenants and label mistakes
 *   inventory         their encoding
 *
 * step/: runs the core
 *   step              passes one event to the core, and executes its actions
 *   changes           hands each change to the three parts below
 *
 * hooks/: decides when the operator's programs are called
 *   notify_scripts    the notify sections, with keepalived's states, and their faults
 *   hook_calls        the hook
 *   hook_event        the hook's events
 *   assignment        whether the hook has moved a cloud VIP, and when to call it again
 *
 * report/: records what has happened; the webhook process decides on the messages
 *   event_log         writes to the log and the history
 *   webhook_link      messages to and from the webhook process
 *   webhook_view      describes the cluster for that process
 *
 * diagnosis/: answers once what status, the metrics and the messages ask
 *   verdicts          is a VIP served, is a standby missed, and which check failed
 *   verdict_text      the cause of a verdict in words
 *   moves             was a move planned
 *   failures          what counts as a failure of a VIP, a node or a check
 *   flapping          does it fail too often
 *   isolation         may the fault be this node's own
 *   symptoms          counts silences, stalls, losses and moves
 *   host_faults       faults of this host's network that move no VIP
 *
 * links/: the channels to the other processes
 *   links             closes them all, in the right order
 *   control           the control socket, for the command
 *   state_link        the state process
 *   parent_link       the parent
 *   keeper_link       the keeper
 *   connections_link  the conns process
 *   checker_link      the checker
 *
 * history/: the events of this run and of earlier ones
 *   events            the history for `vipgossip events`
 *   earlier_runs      which VIPs this node had, and how its last run ended
 *
 * network/: the UDP sockets
 *   udp               for heartbeats
 *   udp_beacon        for beacons
 *
 * base/: what all parts use
 *   text              describes changes and their causes
 *   convert           converts the configuration for the core and for discovery
 *   pack              writes msgpack for the control socket
 *   clock             the clocks and the core's timer
 */
#include "engine/engine.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "confine.h"
#include "engine/convert.h"
#include "log/log.h"
#include "refresh.h"
#include "sandbox/sandbox.h"
#include "state.h"

/* The periodic work may be this late, so that it can share a wakeup with other work. */
#define SECOND_SLACK_NS (NS_PER_S / 4)
/* Retry interval for bind(): the engine of a killed keeper may still own the port. */
#define BIND_RETRY_MS 100U
/* Uptime after which warn_of_key_mismatch() warns about peers that this node has never heard from.
 */
#define MISMATCH_AFTER_NS (3 * NS_PER_S)

/* Keeps the keys out of swap and core dumps, where the system allows it. */
static void lock_keys(struct engine *engine)
{
    int error =
        sandbox_lock_secret(&engine->network.wire.keyring, sizeof engine->network.wire.keyring);

    if (error == 0)
        error =
            sandbox_lock_secret(&engine->links.parent.keyring, sizeof engine->links.parent.keyring);
    if (error != 0) {
        log_warning("cannot lock the keys in memory: %s; they may be swapped out. Raise the locked "
                    "memory limit (ulimit -l, LimitMEMLOCK=) or encrypt swap",
                    strerrordesc_np(-error));
    }
}

/* Applies the startup configuration, and receives the keyring from the parent. */
[[nodiscard]] static int apply_setup(struct engine *engine, const struct ipc_setup *setup,
                                     int parent_fd)
{
    uint64_t incarnation = 0;

    engine->conf = setup->conf;
    convert_links(setup, engine->inputs.interfaces);
    convert_to_core(&engine->conf, setup->self, &engine->core_config);
    drain_begin(engine, setup);
    while (incarnation == 0)
        randombytes_buf(&incarnation, sizeof incarnation);
    engine->core_config.incarnation = incarnation;
    engine->core_config.abstain_ns = setup->abstain_ns;
    engine->core_config.is_booting = setup->is_booting != 0;
    engine->core_config.booted = (struct mono){setup->booted_ns};
    engine->core_config.epoch = setup->epoch;
    randombytes_buf(&engine->core_config.seed, sizeof engine->core_config.seed);
    lock_keys(engine);
    engine->peers.forgotten = setup->forgotten;
    engine->deployment = setup->deployment;
    engine->status_only = setup->waits != 0;
    engine->own_address_is_vip = setup->own_address_is_vip != 0;
    engine->retry.ns = setup->retry_ns;
    if (engine->status_only)
        return 0; /* no keys are needed */
    const int error = parent_link_await_keyring(&engine->links.parent, parent_fd);
    if (error == 0) {
        wire_init(&engine->network.wire, &engine->links.parent.keyring, incarnation);
    } else {
        log_error("the engine received no keys from the parent process: %s",
                  strerrordesc_np(-error));
    }
    keyring_wipe(&engine->links.parent.keyring);
    return error;
}

static void on_keeper_gone(void *arg, const char *why)
{
    struct engine *engine = arg;

    if (!engine->links.keeper.ended) {
        log_error("lost the keeper: %s; the engine is exiting", why);
        step_end(engine, 1);
    }
    /* Otherwise on_prepare() starts the shutdown, because the core may be handling an event now. */
}

static void on_request(void *arg, const struct control_request *request, struct pack *pack)
{
    struct engine *engine = arg;

    switch (request->type) {
    case REQUEST_STATUS:
    case REQUEST_STATUS_COUNT:
        engine->now = mono_max(engine->now, clock_now());
        refresh_verdicts(engine);
        webhook_link_read(&engine->report.webhook);
        status_reply_pack(engine, pack);
        break;
    case REQUEST_EVENTS:
    case REQUEST_EVENTS_FOLLOW:
        events_pack(&engine->history.events, pack);
        break;
    case REQUEST_DRAIN:
    case REQUEST_UNDRAIN:
        pack_error(pack, drain_set(engine, request));
        break;
    case REQUEST_TAKE:
    case REQUEST_TAKE_RELEASE:
        take_request_serve(engine, request, pack);
        break;
    case REQUEST_FORGET:
        pack_error(pack, peering_forget(engine, request->name));
        break;
    case REQUEST_KEYS:
        keyprobe_request(engine, request->name, pack);
        break;
    case REQUEST_TEST:
    case REQUEST_TEST_RESULT:
        message_request_serve(engine, request->type == REQUEST_TEST, pack);
        break;
    case REQUEST_MIGRATING:
    case REQUEST_MIGRATED:
        migration_request_serve(engine, request->type == REQUEST_MIGRATING);
        pack_error(pack, nullptr);
        break;
    case REQUEST_RELOAD:
        pack_map(pack);
        pack_key_uint(pack, "number", reload_request(engine));
        pack_end(pack);
        break;
    case REQUEST_UNKNOWN:
    case REQUEST_PARTIAL: /* control.c passes on neither */
        break;
    }
}

[[nodiscard]] static int open_inputs(struct engine *engine,
                                     const struct engine_descriptors *descriptors)
{
    const struct keeper_link_handlers keeper = {.message = from_keeper_message,
                                                .gone = on_keeper_gone,
                                                .will = will_compose,
                                                .overheard = peering_on_overheard,
                                                .arg = engine};
    const struct parent_link_handlers parent = {reload_on_configuration, reload_on_failure,
                                                peering_on_seeds, engine};
    const struct checker_link_handlers checker = {from_checker_message, from_checker_gone, engine};
    const struct control_source control = {on_request, egress_link_request_counts, engine};

    engine->pools.inventories.send = parcels_send;
    engine->pools.inventories.arg = engine;
    engine->pools.inventories.self = engine->core_config.self;
    engine->links.keeper.vip_count = engine->conf.vip_count;
    engine->links.keeper.address_count = engine->conf.address_count;
    engine->links.keeper.due_fd = descriptors->due;
    engine->links.keeper.alive_fd = descriptors->alive;
    engine->links.checker.alive_fd = descriptors->checker_alive;
    engine->history.runs.conf = &engine->conf;
    engine->history.runs.self = engine->core_config.self;
    earlier_runs_set_time(&engine->history.runs, clock_wall_ms(),
                          mono_elapsed(clock_now(), engine->core_config.booted));
    engine->links.state = (struct state_link){.events_fd = descriptors->events,
                                              .drained_fd = descriptors->drained,
                                              .history = &engine->history,
                                              .path = engine->conf.state_dir};
    engine->links.state.epoch = engine->links.state.epoch_sent = engine->core_config.epoch;
    int error =
        keeper_link_open(&engine->links.keeper, &engine->loop, descriptors->keeper, &keeper);
    if (error == 0)
        error = checker_link_open(&engine->links.checker, &engine->loop, descriptors->checker,
                                  &checker);
    if (error == 0)
        error = parcels_open(engine, descriptors->connections);
    if (error == 0)
        error = state_link_open(&engine->links.state, &engine->loop);
    if (error == 0)
        error =
            parent_link_open(&engine->links.parent, &engine->loop, descriptors->parent, &parent);
    if (error == 0)
        error = control_open(&engine->links.control, &engine->loop, descriptors->control, &control);
    if (error == 0)
        error = orphan_open(engine, descriptors->expiry);
    if (error != 0)
        return error;
    return clock_timer_open(&engine->timer, &engine->loop, driver_on_timer, engine);
}

static void bind_addresses(struct engine *engine)
{
    if (!engine->status_only && udp_bind(&engine->network.udp) > 0 && !engine->running)
        driver_start(engine);
}

/* Warns once if a peer's datagrams are all rejected because of a wrong key or cluster name. Such
 * datagrams are not logged individually. */
static void warn_of_key_mismatch(struct engine *engine)
{
    bool any_silent = false;

    EACH_BIT (n, engine_peers(engine)) {
        const uint64_t bit = UINT64_C(1) << n;

        if (engine_node(engine, n).state != MEMBER_UNKNOWN)
            continue;
        any_silent = true;
        if (engine->network.wire.peers[n].mac_failures > 0 && (engine->warned_of_key & bit) == 0) {
            engine->warned_of_key |= bit;
            log_warning("packets from %s fail authentication; check that it has the same cluster "
                        "key and cluster name",
                        engine->conf.nodes[n].name);
        }
    }
    if (any_silent && !engine->warned_of_cluster && engine->network.wire.drops[DROP_CLUSTER] > 0) {
        engine->warned_of_cluster = true;
        log_warning("packets from another cluster are arriving on port %u; check that the cluster "
                    "name is the same on every node",
                    engine->conf.port);
    }
}

static void on_second(struct engine *engine)
{
    engine->second_due = mono_add(clock_now(), NS_PER_S);
    step_reset_watchdog(engine);
    if (engine->step.ending)
        return;
    state_link_send_events(&engine->links.state);
    orphan_watch(engine);
    cloud_hook_step(engine);
    bind_addresses(engine);
    peering_every_second(engine);
    pools_every_second(engine);
    from_keeper_every_second(engine);
    from_checker_every_second(engine);
    symptoms_excuse_stalls(&engine->diagnosis.symptoms, &engine->conf, engine->core);
    symptoms_sample(&engine->diagnosis.symptoms, &engine->network.wire, engine->core, clock_now());
    if (engine->running) {
        if (earlier_runs_has_crash(&engine->history.runs))
            event_log_daemon(engine, REASON_ENDED,
                             "the previous run ended uncleanly, as in a power cut or a crash");
        peering_review(engine);
        refresh_verdicts(engine);
        redundancy_sample(&engine->diagnosis.redundancy, &engine->conf, &engine->peers.discovery,
                          clock_now());
        hook_calls_absences(engine);
        webhook_link_every_second(engine);
    }
    if (engine->running && mono_elapsed(clock_now(), engine->started) >= MISMATCH_AFTER_NS)
        warn_of_key_mismatch(engine);
}

/* Runs before each wait. This is the only place that sets the timer or stops the loop. */
static void on_prepare(uv_prepare_t *prepare)
{
    struct engine *engine = prepare->data;

    if (mono_reached(clock_now(), engine->second_due))
        on_second(engine);
    if (engine->links.keeper.ended && !engine->inputs.orphaned && !engine->step.ending)
        orphan_begin(engine);
    for (struct event event; engine->running && earlier_runs_next(&engine->history.runs, &event);)
        step_feed(engine, &event);
    parcels_step(engine);
    reload_advance(engine);
    struct mono next = peering_step(engine);
    peering_step_name(engine);
    next = mono_min(next, pools_step(engine));
    next = mono_min(next, refresh_step(engine));
    next = mono_min(next, webhook_link_step(engine));
    next = mono_min(next, driver_deadline(engine));
    next = mono_min(next, connections_link_deadline(&engine->links.connections));
    resident_follow_heap(&engine->resident);
    clock_timer_set(&engine->timer, mono_min(next, mono_add(engine->second_due, SECOND_SLACK_NS)));
    if (engine->step.ending &&
        (engine->links.keeper.channel.gone || keeper_link_is_flushed(&engine->links.keeper)) &&
        !connections_link_is_busy(&engine->links.connections, clock_now()))
        uv_stop(&engine->loop);
}

static void on_bind(uv_timer_t *timer)
{
    struct engine *engine = timer->data;

    if (engine->running || engine->step.ending)
        (void)uv_timer_stop(timer); /* on_second() binds addresses that appear later */
    else
        bind_addresses(engine);
}

/* Opens the loop and its handles. Returns 0 or -errno, without cleanup: the process exits. */
[[nodiscard]] static int open_all(struct engine *engine,
                                  const struct engine_descriptors *descriptors)
{
    const struct udp_handlers udp = {driver_on_datagram, driver_on_unreachable, engine};

    /* libuv creates an io_uring with the loop if it can, and has no option to disable that. */
    int error = sandbox_refuse_io_uring();
    if (error != 0 && error != -ENOSYS)
        return error;
    error = uv_loop_init(&engine->loop);
    if (error != 0)
        return error;
    /* A status request needs the core even before an address is bound. driver_start() resets it. */
    engine->now = engine->started;
    core_init(engine->core, &engine->core_config, engine->now);
    udp_init(&engine->network.udp, &engine->loop, &engine->conf, engine->core_config.self, &udp);
    error = open_inputs(engine, descriptors);
    if (error != 0)
        return error;
    if (!engine->status_only)
        will_refresh(engine, UINT64_MAX);
    (void)uv_prepare_init(&engine->loop, &engine->prepare);
    (void)uv_timer_init(&engine->loop, &engine->bind);
    engine->prepare.data = engine;
    engine->bind.data = engine;
    error = uv_prepare_start(&engine->prepare, on_prepare);
    if (error != 0)
        return error;
    return uv_timer_start(&engine->bind, on_bind, BIND_RETRY_MS, BIND_RETRY_MS);
}

static void close_all(struct engine *engine)
{
    uv_close((uv_handle_t *)&engine->prepare, nullptr);
    uv_close((uv_handle_t *)&engine->bind, nullptr);
    clock_timer_close(&engine->timer);
    orphan_close(engine);
    webhook_link_close(engine);
    peering_store_tombstones(engine);
    udp_close(&engine->network.udp);
    links_close(&engine->links);
    /* Runs the close callbacks, which free the clients. */
    (void)uv_run(&engine->loop, UV_RUN_NOWAIT);
    (void)uv_loop_close(&engine->loop);
}

int engine_run(const struct ipc_setup *setup, const struct engine_descriptors *descriptors)
{
    struct engine *engine;
    int exit_code = 1;
    int error;

    if (sodium_init() < 0) {
        log_error("cannot initialise libsodium: no source of random numbers");
        return 1;
    }
    engine = calloc(1, sizeof *engine);
    if (engine == nullptr || (engine->core = calloc(1, core_size())) == nullptr) {
        log_error("out of memory");
        exit(1);
    }
    engine->started = clock_now();
    verdicts_reset(engine, UINT32_MAX);
    engine->inputs.orphan_until = MONO_NEVER;
    engine->alive_fd = descriptors->own_alive;
    engine->report.webhook.fd = descriptors->webhook;
    if (apply_setup(engine, setup, descriptors->parent) == 0) {
        error = open_all(engine, descriptors);
        if (error == 0) {
            resident_lock(&engine->resident, "engine");
            error = confine_engine();
        }
        if (error != 0) {
            log_error("cannot start the engine: %s", uv_strerror(error));
        } else {
            if (!engine->status_only)
                event_log_daemon(engine, REASON_STARTED, "version " VG_VERSION);
            on_second(engine);
            (void)uv_run(&engine->loop, UV_RUN_DEFAULT);
            exit_code = engine->step.exit_code;
            close_all(engine);
        }
    }
    wire_wipe(&engine->network.wire);
    keyring_wipe(&engine->links.parent.keyring);
    inventories_free(&engine->pools.inventories);
    free(engine->core);
    free(engine);
    return exit_code;
}
