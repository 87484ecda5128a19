// SPDX-License-Identifier: MIT
#include "state.h"

#include <stdio.h>
#include <string.h>

#include "common/name.h"
#include "conf/members.h"
#include "engine/convert.h"
#include "log/log.h"
#include "wire/beacon.h"

#define ADDRESSES_EVERY_S 3

static_assert(IPC_SEEDS_MAX + IPC_MANAGERS_MAX <= DISCOVERY_SEEDS_MAX, "all seeds have room");

/* Describes how to add a node to a cluster that has a fixed list of nodes. A configuration from
 * environment variables cannot be reloaded, so it needs a restart. */
static const char *advise_listing(const struct engine *engine, const struct contact *node,
                                  char text[static TEXT_MAX / 2])
{
    const char *at = CONVERT_IP_STRING(&node->addresses[0]);

    if ((engine->deployment & IPC_FROM_ENVIRONMENT) != 0) {
        (void)snprintf(
            text, TEXT_MAX / 2,
            "add %s to VIPGOSSIP_PEERS or VIPGOSSIP_CONFIG on every node and restart vipgossipd",
            at);
    } else {
        (void)snprintf(
            text, TEXT_MAX / 2,
            "add this on every node and reload: node \"%s\" { address = \"%s\" priority = %u }",
            node->name, at, node->priority);
    }
    return text;
}

static void log_refused_other(const struct engine *engine, const struct discovery_notice *notice)
{
    const char *name = notice->contact.name;
    const char *at = CONVERT_IP_STRING(&notice->contact.addresses[0]);
    char remedy[TEXT_MAX / 2];

    if (notice->refusal == REFUSAL_UNLISTED) {
        log_warning("%s at %s has the cluster key, but is not listed here; to admit it, %s", name,
                    at, advise_listing(engine, &notice->contact, remedy));
    } else if (notice->refusal == REFUSAL_FULL) {
        log_warning("%s at %s cannot join: a cluster has at most %d nodes", name, at, NODES_MAX);
    } else {
        log_warning("the host at %s cannot join as %s: another host has that name", at, name);
    }
}

static void log_refused_self(const struct engine *engine, const struct discovery_notice *notice)
{
    const struct discovery *discovery = &engine->peers.discovery;
    const char *self = discovery->self.name;
    char remedy[TEXT_MAX / 2];

    if (notice->refusal == REFUSAL_UNLISTED) {
        log_warning("%s does not list this node; %s", notice->contact.name,
                    advise_listing(engine, &discovery->self, remedy));
    } else if (notice->refusal == REFUSAL_FULL) {
        log_warning("cannot join: the cluster of %s is full (%d nodes); remove a node there with "
                    "'vipgossip forget NODE'",
                    notice->contact.name, NODES_MAX);
    } else {
        log_warning("cannot join as %s: the host at %s has that name (see 'vipgossip status')",
                    self, CONVERT_IP_STRING(&discovery->refusal.name_user));
    }
}

static void log_discovery(struct engine *engine, const struct discovery_notice *notice)
{
    static const char *const reasons[] = {
        [NOTICE_FORGOT_GONE] = "it was down for longer than forget_after",
        [NOTICE_FORGOT_OPERATOR] = "requested with 'vipgossip forget'",
        [NOTICE_FORGOT_TOMBSTONE] = "another node forgot it",
        [NOTICE_FORGOT_SWARM] = "it was removed from the swarm",
        [NOTICE_FORGOT_REPLACED] = "another node now has its address",
    };
    const char *name = notice->contact.name;
    const char *at = CONVERT_IP_STRING(&notice->contact.addresses[0]);

    if (notice->kind == NOTICE_JOINED) {
        log_notice("node %s joined at %s", name, at);
    } else if (notice->kind == NOTICE_MOVED) {
        log_notice("node %s is now at %s", name, at);
    } else if (notice->kind == NOTICE_REFUSED_OTHER) {
        log_refused_other(engine, notice);
    } else if (notice->kind == NOTICE_REFUSED_SELF) {
        log_refused_self(engine, notice);
    } else {
        if (notice->kind == NOTICE_FORGOT_REPLACED)
            absences_note_renamed(&engine->hooks.absences, name);
        event_log_forgotten(engine, name, reasons[notice->kind]);
    }
}

static void send_beacons(struct engine *engine, const struct discovery_send *send)
{
    struct datagram datagram;
    struct beacon beacon;

    for (unsigned at = 0; discovery_beacon(&engine->peers.discovery, send, &at, &beacon);) {
        wire_seal_beacon(&engine->network.wire.keyring, &beacon, &datagram);
        if (send->address_count == 0)
            udp_broadcast(&engine->network.udp, &datagram);
        for (unsigned i = 0; i < send->address_count; i++) {
            const struct conf_address address = convert_from_ip(&send->addresses[i]);

            if (send->stays_on_link)
                udp_send_on_link(&engine->network.udp, &address, &datagram);
            else
                udp_send_beacon(&engine->network.udp, &address, &datagram);
        }
    }
}

static bool is_active(const struct engine *engine)
{
    return engine->running && !engine->step.ending && !core_is_stopping(engine->core);
}

static void feed_discovery(struct engine *engine, struct discovery_event event)
{
    struct peers *members = &engine->peers;
    struct discovery_actions *actions = &members->actions;

    if (!is_active(engine))
        return;
    event.now = mono_max(members->discovery.now, clock_now());
    discovery_step(&members->discovery, &event, actions);
    for (unsigned i = 0; i < actions->send_count; i++)
        send_beacons(engine, &actions->sends[i]);
    if (actions->wants_members) {
        struct ipc_members message = {.type = IPC_PARENT_MEMBERS};

        convert_members(&members->discovery, &message.members);
        parent_link_send_members(&engine->links.parent, &message);
    }
    if (actions->has_event)
        step_feed(engine, &actions->event);
    for (unsigned i = 0; i < actions->notice_count; i++)
        log_discovery(engine, &actions->notices[i]);
}

static void feed_seeds(struct engine *engine)
{
    const struct peers *members = &engine->peers;
    struct ip_address seeds[DISCOVERY_SEEDS_MAX];
    uint8_t count = 0;

    for (unsigned i = 0; i < members->seeds.count; i++)
        seeds[count++] = convert_to_ip(&members->seeds.addresses[i]);
    for (unsigned i = 0; i < members->manager_count; i++)
        seeds[count++] = convert_to_ip(&members->managers[i]);
    feed_discovery(engine,
                   (struct discovery_event){.type = DISCOVERY_SEEDS,
                                            .seeds = {seeds, count, (uint8_t)members->seeds.count,
                                                      (uint8_t)members->seeds.unresolved}});
}

/* Loads the saved list of forgotten nodes. Their ages use the wall clock, the only one that
 * survives a reboot; if it has gone backwards, a node counts as just forgotten. */
static void load_forgotten(struct engine *engine)
{
    const struct ipc_forgotten forgotten = engine->peers.forgotten;
    const uint32_t now_s = (uint32_t)(clock_wall_ms() / 1000);

    for (unsigned i = 0; i < forgotten.count && i < TOMBSTONES_MAX; i++) {
        const uint32_t age_s = now_s > forgotten.since_s[i] ? now_s - forgotten.since_s[i] : 0;

        feed_discovery(
            engine, (struct discovery_event){.type = DISCOVERY_RECALL,
                                             .recall = {.id = forgotten.ids[i], .age_s = age_s}});
    }
}

static struct ipc_forgotten list_forgotten(const struct engine *engine)
{
    const uint32_t now_s = (uint32_t)(clock_wall_ms() / 1000);
    struct tombstone tombstones[TOMBSTONES_MAX];
    struct ipc_forgotten ret = {.count =
                                    discovery_tombstones(&engine->peers.discovery, tombstones)};

    for (unsigned i = 0; i < ret.count; i++) {
        ret.ids[i] = tombstones[i].id;
        ret.since_s[i] = now_s > tombstones[i].age_s ? now_s - tombstones[i].age_s : 0;
    }
    return ret;
}

void peering_start(struct engine *engine)
{
    struct discovery_config config;

    convert_to_discovery(&engine->conf, engine->core_config.self, &config);
    discovery_init(&engine->peers.discovery, engine->core, &config, engine->now);
    load_forgotten(engine);
    feed_seeds(engine);
}

/* Saves the lists of members and of forgotten nodes. */
static void save_members(struct engine *engine)
{
    const struct conf *conf = &engine->conf;
    /* Until the core runs, discovery has not loaded the forgotten nodes, so keep the saved list. */
    struct ipc_saved_members saved = {.forgotten = engine->running ? list_forgotten(engine)
                                                                   : engine->peers.forgotten};

    conf_members_get(conf, conf_members_joined(conf, engine->core_config.self), &saved.members);
    engine->peers.forgotten = saved.forgotten;
    state_link_store_members(&engine->links.state, &saved);
}

/* Saving at each reload is not enough: forgetting a node that is not a member causes no reload. */
void peering_store_tombstones(struct engine *engine)
{
    if (!engine->peers.discovery.is_open)
        return;
    const struct ipc_forgotten present = list_forgotten(engine);

    if (memcmp(present.ids, engine->peers.forgotten.ids, sizeof present.ids) != 0)
        save_members(engine);
}

void peering_reconfigure(struct engine *engine)
{
    const bool was_open = engine->peers.discovery.is_open;
    struct discovery_config config;

    convert_to_discovery(&engine->conf, engine->core_config.self, &config);
    feed_discovery(engine,
                   (struct discovery_event){.type = DISCOVERY_CONFIGURE, .config = &config});
    if (was_open || config.is_open)
        save_members(engine);
}

/* A loop iteration this long means that the host is overloaded. Discovery then pauses for a
 * multiple of that time, to leave the CPU to the heartbeats [SPEC J16]. */
#define SLOW_LOOP_NS (25 * NS_PER_MS)
#define PAUSE_FACTOR 4
#define PAUSE_MAX_NS NS_PER_S

static bool is_paused(struct engine *engine)
{
    const uint64_t turn_ns = uv_hrtime() - uv_now(&engine->loop) * NS_PER_MS;
    const uint64_t pause_ns = PAUSE_FACTOR * turn_ns;
    const struct mono now = clock_now();

    if (turn_ns >= SLOW_LOOP_NS)
        engine->peers.paused_until = mono_add(now, span_min(pause_ns, PAUSE_MAX_NS));
    return mono_before(now, engine->peers.paused_until);
}

bool peering_receive(struct engine *engine, const uint8_t *bytes, size_t length)
{
    struct peers *members = &engine->peers;
    struct beacon beacon;

    if (!wire_is_beacon(bytes, length))
        return false;
    if (is_paused(engine))
        return true;
    /* Invalid beacons are counted separately, because other clusters may well share the link. */
    if (wire_open_beacon(&engine->network.wire.keyring, (struct keyring_span){bytes, length},
                         &beacon) == DROP_NONE)
        feed_discovery(engine,
                       (struct discovery_event){.type = DISCOVERY_BEACON, .beacon = &beacon});
    else
        members->dropped++;
    return true;
}

void peering_on_overheard(void *arg, const uint8_t *bytes, size_t length)
{
    struct engine *engine = arg;
    struct beacon beacon;

    if (engine->running && !is_paused(engine) && wire_is_beacon(bytes, length) &&
        wire_open_beacon(&engine->network.wire.keyring, (struct keyring_span){bytes, length},
                         &beacon) == DROP_NONE)
        feed_discovery(engine,
                       (struct discovery_event){.type = DISCOVERY_OVERHEARD, .beacon = &beacon});
}

static bool finds_own_addresses(const struct engine *engine)
{
    return engine->conf.nodes[engine->core_config.self].joined && !engine->status_only;
}

struct mono peering_step(struct engine *engine)
{
    struct peers *members = &engine->peers;

    if (!is_active(engine))
        return MONO_NEVER;
    if (engine->step.cannot_send && !members->could_not_send && finds_own_addresses(engine))
        parent_link_request(&engine->links.parent, IPC_PARENT_RESCAN);
    members->could_not_send = engine->step.cannot_send;
    if (mono_reached(clock_now(), discovery_deadline(&members->discovery)))
        feed_discovery(engine, (struct discovery_event){.type = DISCOVERY_TIMER});
    return discovery_deadline(&members->discovery);
}

void peering_every_second(struct engine *engine)
{
    /* Sends fail when this node loses an IPv4 address, but not when it loses an IPv6 address, so
     * also check periodically. */
    const uint64_t uptime_s = mono_elapsed(clock_now(), engine->started) / NS_PER_S;
    const bool is_due = engine->step.cannot_send || uptime_s % ADDRESSES_EVERY_S == 0;

    if (is_due && finds_own_addresses(engine) && udp_has_lost_address(&engine->network.udp))
        parent_link_request(&engine->links.parent, IPC_PARENT_RESCAN);
    peering_store_tombstones(engine);
}

void peering_review(struct engine *engine)
{
    feed_discovery(engine, (struct discovery_event){.type = DISCOVERY_TIMER});
}

void peering_on_link(struct engine *engine)
{
    if (finds_own_addresses(engine))
        parent_link_request(&engine->links.parent, IPC_PARENT_RESCAN);
    feed_discovery(engine, (struct discovery_event){.type = DISCOVERY_LINK});
}

void peering_on_seeds(void *arg, const struct ipc_seeds *seeds)
{
    struct engine *engine = arg;

    engine->peers.seeds = *seeds;
    feed_seeds(engine);
}

void peering_on_swarm(struct engine *engine, const struct ipc_swarm *swarm)
{
    struct peers *members = &engine->peers;

    if (!engine->conf.is_open)
        return;
    if (swarm->manager_count != members->manager_count ||
        memcmp(swarm->managers, members->managers, sizeof members->managers) != 0) {
        members->manager_count = swarm->manager_count;
        memcpy(members->managers, swarm->managers, sizeof members->managers);
        feed_seeds(engine);
    }
    feed_discovery(
        engine, (struct discovery_event){.type = DISCOVERY_SWARM,
                                         .swarm = {swarm->own_key, swarm->keys, swarm->key_count}});
}

const char *peering_forget(struct engine *engine, const char *name)
{
    static const char *const refusals[] = {
        [FORGET_CLOSED] = "this cluster has a fixed list of nodes: remove the node from the "
                          "configuration of every node",
        [FORGET_UNKNOWN] = "no such node; 'vipgossip status' lists the nodes",
        [FORGET_LISTED] = "that node is listed in the configuration: remove its address from the "
                          "configuration of every node",
        [FORGET_ALIVE] = "that node is alive and would rejoin: stop vipgossipd there first",
        [FORGET_UNHEARD] = "that node still runs, and only its heartbeats do not arrive: see "
                           "'vipgossip status', or stop vipgossipd there and try again later",
    };

    if (!is_active(engine))
        return "this node is not active in the cluster: run the command on another node";
    const enum forget_answer answer = discovery_may_forget(&engine->peers.discovery, name_id(name));
    if (answer == FORGET_ALLOWED)
        feed_discovery(engine,
                       (struct discovery_event){.type = DISCOVERY_FORGET, .forget = name_id(name)});
    return refusals[answer];
}

static bool has_live_peer(const struct engine *engine)
{
    for (uint8_t n = 0; n < engine->conf.node_count; n++)
        if (n != engine->core_config.self && engine_node(engine, n).state == MEMBER_ALIVE)
            return true;
    return false;
}

static void send_activity(struct engine *engine)
{
    enum conf_activity activity = CONF_HOLDS;

    if (core_is_free_of(engine->core, UINT64_MAX))
        activity = engine->peers.discovery.barred ? CONF_REFUSED : CONF_IDLE;
    if (engine->peers.sent_activity != activity + 1U &&
        parent_link_send_activity(&engine->links.parent, activity))
        engine->peers.sent_activity = activity + 1U;
}

void peering_step_name(struct engine *engine)
{
    if (!engine->running || engine->conf.identity.name[0] == '\0')
        return;
    const bool yields = engine->peers.discovery.yields;
    struct conf_identity identity = engine->conf.identity;

    send_activity(engine);
    if (yields && engine->inputs.reload.phase == RELOAD_IDLE &&
        mono_reached(engine->now, engine->peers.yield_next)) {
        engine->peers.yield_next = mono_add(engine->now, NS_PER_S);
        parent_link_request(&engine->links.parent, IPC_PARENT_YIELD);
    }
    if (yields && !conf_may_use_alias(&engine->conf, engine->core_config.self))
        identity.name_status = CONF_NAME_REFUSED;
    else if (identity.name_status == CONF_NAME_REFUSED)
        identity.name_status = CONF_NAME_OWN;
    /* A cloned host does not overwrite the saved identity until the cluster has accepted it. */
    if (!identity.is_cloned || yields || has_live_peer(engine))
        state_link_store_identity(&engine->links.state, &identity);
}
