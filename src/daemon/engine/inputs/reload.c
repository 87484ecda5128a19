// SPDX-License-Identifier: MIT
/*
 * reload: applies a configuration that the parent has validated. Removed VIPs are released
 * first, while all nodes still know them. Then all modules switch at once, between two events.
 */
#include "state.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "engine/convert.h"
#include "log/log.h"

/* Bounds the wait in case the kernel refuses to remove an address. */
#define RELEASE_TIMEOUT_NS (5 * NS_PER_S)

static void record_result(struct engine *engine, uint64_t number, bool failed, const char *text)
{
    struct reload *reload = &engine->inputs.reload;

    reload->phase = RELOAD_IDLE;
    reload->number = number;
    reload->has_result = true;
    reload->failed = failed;
    (void)snprintf(reload->text, sizeof reload->text, "%s", text);
}

uint64_t reload_request(struct engine *engine)
{
    const uint64_t number = ++engine->inputs.reload.requests;

    if (!engine->status_only)
        parent_link_request_reload(&engine->links.parent, number);
    else if (engine->retry.ns != 0)
        record_result(
            engine, number, true,
            "cannot reload while another host uses this node's name: restart vipgossipd instead");
    else
        record_result(
            engine, number, true,
            "cannot reload while this host has no node address: restart vipgossipd instead");
    return number;
}

void reload_on_failure(void *arg, const struct ipc_failure *failure)
{
    struct engine *engine = arg;

    keeper_link_read_all(&engine->links.keeper); /* the last reload's IPC_SWITCHED may be unread */
    if (engine->inputs.reload.phase == RELOAD_IDLE)
        record_result(engine, failure->sequence, true, failure->text);
}

/* Refuses the configuration that the parent has offered. */
static void refuse_offer(struct engine *engine, uint64_t number, const char *why)
{
    log_error("reload: %s; keeping the running configuration", why);
    keyring_wipe(&engine->links.parent.keyring);
    keeper_link_refuse(&engine->links.keeper, -EINVAL);
    record_result(engine, number, true, why);
}

static void feed_retire(struct engine *engine, uint64_t vips)
{
    struct event event = {.type = EVENT_RETIRE, .retire = {.vips = vips}};

    step_feed(engine, &event);
}

/* Returns why this reload may not change the set of voters yet [SPEC R103], or nullptr. */
static const char *find_voter_obstacle(const struct engine *engine, const struct ipc_setup *setup)
{
    struct core_config next;

    if (!engine->running)
        return nullptr;
    convert_to_core(&setup->conf, setup->self, &next);
    switch (core_may_change_voters(engine->core, &next)) {
    case VOTERS_ALLOWED:
        return nullptr;
    case VOTERS_CHANGING:
        return "mode quorum allows one change of voters at a time, and the last one is not "
               "complete: apply it on every node, wait one lease and retry, or revert it";
    case VOTERS_LAG:
        return "this holder needs the votes of nodes that have not completed the last change of "
               "voters: retry about 10 s after their reload";
    case VOTERS_DIFFER:
        return "mode quorum allows one change of voters at a time, and a live node has neither the "
               "running configuration nor the new one: update that node first ('vipgossip status' "
               "names it), then retry";
    }
    return nullptr;
}

void reload_on_configuration(void *arg, const struct ipc_reload *from)
{
    struct engine *engine = arg;
    struct reload *reload = &engine->inputs.reload;

    keeper_link_read_all(&engine->links.keeper); /* the last reload's IPC_SWITCHED may be unread */
    if (engine->step.ending || reload->phase != RELOAD_IDLE) {
        keyring_wipe(&engine->links.parent.keyring);
        keeper_link_refuse(&engine->links.keeper, -EBUSY);
        return;
    }
    const char *obstacle = find_voter_obstacle(engine, &from->setup);
    if (obstacle != nullptr) {
        refuse_offer(engine, from->sequence, obstacle);
        return;
    }
    reload->next = *from;
    reload->retired = from->change.vips & conf_vips(&engine->conf);
    if (strcmp(from->setup.conf.self_name, engine->conf.self_name) != 0)
        reload->retired = conf_vips(&engine->conf); /* a renamed node must release its VIPs */
    reload->phase = RELOAD_RELEASING;
    reload->until = mono_add(clock_now(), RELEASE_TIMEOUT_NS);
    /* Needed even if no VIP is removed: the event updates the core's clock. Otherwise the core
     * would mistake the reload for a stall. */
    feed_retire(engine, reload->retired);
    reload_advance(engine);
}

/* Resets the interface state of the changed VIPs; the keeper reports it again. */
static void reset_changed_links(struct engine *engine)
{
    const struct ipc_reload *next = &engine->inputs.reload.next;
    struct ipc_message links[VIPS_MAX];

    convert_links(&next->setup, links);
    EACH_BIT (vip, next->change.vips) {
        engine->inputs.interfaces[vip] = links[vip];
        engine->inputs.no_network_since[vip] = (struct mono){};
    }
}

static void reset_changed_checks(struct engine *engine)
{
    const struct ipc_reload *next = &engine->inputs.reload.next;

    EACH_BIT (check, next->change.checks)
        engine->inputs.checks[check] = (struct check_status){.since = next->generation};
    if ((next->change.checks >> engine->inputs.swarm_check & 1) != 0) {
        /* the Docker check was reconfigured */
        engine->inputs.swarm = (struct swarm_report){.is_current = false};
    }
}

static void switch_core(struct engine *engine)
{
    struct core_config *config = &engine->core_config;
    const struct core_config former = *config;
    const struct ipc_reload *next = &engine->inputs.reload.next;
    const struct core_reload change = {.nodes = next->change.nodes,
                                       .vips = next->change.vips,
                                       .checks = next->change.checks,
                                       .is_automatic = next->is_automatic != 0};

    convert_to_core(&engine->conf, next->setup.self, config);
    config->incarnation = former.incarnation;
    config->seed = former.seed;
    config->abstain_ns = former.abstain_ns; /* still needed if the core has not started */
    config->is_booting = former.is_booting;
    config->booted = former.booted;
    config->epoch = former.epoch;
    if (engine->running)
        core_reconfigure(engine->core, config, &change);
    else
        core_init(engine->core, config, engine->started);
}

static void switch_configuration(struct engine *engine)
{
    const struct ipc_reload *next = &engine->inputs.reload.next;
    const struct ipc_setup *setup = &next->setup;

    engine->inputs.reload.phase = RELOAD_SWITCHING;
    keeper_link_switch(&engine->links.keeper, &setup->conf, &next->change);
    symptoms_forget(&engine->diagnosis.symptoms, &next->change);
    failures_forget(&engine->diagnosis.failures, &next->change);
    verdicts_reset(engine, next->change.vips);
    keyring_inherit(&engine->links.parent.keyring, &engine->network.wire.keyring);
    wire_reconfigure(&engine->network.wire, &engine->links.parent.keyring, next->change.nodes);
    keyring_wipe(&engine->links.parent.keyring);
    reset_changed_links(engine);
    engine->warned_of_key &= next->is_automatic != 0 ? ~next->change.nodes : 0;
    reset_changed_checks(engine);
    engine->conf = setup->conf;
    drain_reconfigure(engine, next->change.vips);
    notify_scripts_reconfigure(engine);
    /* A fault's section may be gone, so that no later call would end it. A node that joins repairs
     * no script. */
    if (next->is_automatic == 0)
        engine->hooks.notify_faults = (struct notify_faults){.since = next->generation};
    switch_core(engine);
    pools_reconfigure(engine, next->change.vips);
    udp_reconfigure(&engine->network.udp, setup->self);
    log_set_level(setup->verbose != 0 ? LOG_LEVEL_DEBUG : setup->conf.log_level);
    will_refresh(engine, next->is_automatic != 0 ? next->change.nodes : UINT64_MAX);
    peering_reconfigure(engine);
}

void reload_advance(struct engine *engine)
{
    struct reload *reload = &engine->inputs.reload;

    if (reload->phase != RELOAD_RELEASING || engine->step.ending)
        return;
    if (!engine->running || core_is_free_of(engine->core, reload->retired)) {
        switch_configuration(engine);
    } else if (mono_reached(clock_now(), reload->until)) {
        feed_retire(engine, 0);
        refuse_offer(
            engine, reload->next.sequence,
            "cannot remove the addresses of a VIP that is no longer configured; the log names "
            "the VIP");
    }
}

void reload_on_switched(struct engine *engine)
{
    if (engine->inputs.reload.phase == RELOAD_SWITCHING &&
        engine->inputs.reload.next.is_automatic != 0)
        engine->inputs.reload.phase = RELOAD_IDLE;
    else if (engine->inputs.reload.phase == RELOAD_SWITCHING)
        record_result(engine, engine->inputs.reload.next.sequence, false,
                      engine->inputs.reload.next.text);
}
