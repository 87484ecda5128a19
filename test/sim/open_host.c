// SPDX-License-Identifier: MIT
/* One host of an open cluster: stand-ins for the engine, parent and keeper around the real core. */
#include <stdlib.h>
#include <string.h>

#include "cluster_private.h"
#include "conf/change.h"
#include "engine/mapping.h"
#include "open_world.h"
#include "wire/beacon.h"

/* The longest time from the engine's request until the reload. */
#define RELOAD_MAX_NS (20 * NS_PER_MS)

static struct ip_address ip_of(uint32_t address)
{
    return (struct ip_address){
        4, {10, (uint8_t)(address >> 16), (uint8_t)(address >> 8), (uint8_t)address}};
}

static uint32_t number_of(const uint8_t *bytes)
{
    return (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

uint32_t world_address_of(const struct conf_node *node)
{
    return number_of(node->addresses[0].bytes);
}

static void set_address(struct world_host *host)
{
    const struct ip_address address = ip_of(host->address);
    host->daemon->conf.nodes[0].addresses[0] = contacts_address(&address);
}

static void set_vip(struct world *world, struct world_host *host, uint8_t vip, bool has)
{
    if (host->has_vip[vip] != has) {
        journal_say(world->journal, world->now_ns, "%s %s vip %u", host->name,
                    has ? "has" : "drops", vip);
        world->hash = (world->hash ^ world->now_ns ^ host->address) * UINT64_C(0x100000001B3);
        world->moves += has ? 1 : 0;
    }
    host->has_vip[vip] = has;
}

static void want_reload(struct world *world, struct world_daemon *daemon)
{
    if (daemon->reload_ns == NEVER_NS) {
        daemon->reload_ns = world->now_ns + NS_PER_MS + world_draw(world, RELOAD_MAX_NS);
    }
}

/* The keeper's pending replies, and whether the daemon exits. */
struct aftermath {
    struct event events[2 * WORLD_VIPS + 1];
    unsigned count;
    bool ends;
};

static void carry_out(struct world *world, struct world_host *host, const struct action *action,
                      struct aftermath *ret)
{
    const bool adds = action->type == ACTION_ADDRESS_ADD;
    if (adds || action->type == ACTION_ADDRESS_REMOVE) {
        set_vip(world, host, action->address.vip, adds);
        ret->events[ret->count++] = (struct event){
            .type = EVENT_ADDRESS,
            .address = {action->address.vip, adds ? ADDRESS_ADDED : ADDRESS_REMOVED, 0}};
    }
    if (adds || action->type == ACTION_DEADLINE) {
        host->daemon->until_ns[action->address.vip] = action->address.until.ns;
    }
    ret->ends |= action->type == ACTION_STOPPED || action->type == ACTION_CLONED;
}

static bool send_messages(struct world *world, struct world_host *host,
                          const struct actions *actions)
{
    static struct datagram datagrams[EGRESS_DATAGRAMS_MAX];
    struct world_daemon *daemon = host->daemon;
    bool sent = true;
    for (uint64_t left = actions->send; left != 0; left &= left - 1) {
        uint8_t peer = (uint8_t)__builtin_ctzll(left);
        unsigned count =
            wire_egress(&daemon->wire, daemon->core, peer, &actions->out[peer], datagrams);
        for (unsigned i = 0; i < count; i++) {
            sent =
                world_send(world, host, world_address_of(&daemon->conf.nodes[peer]), &datagrams[i]);
        }
    }
    return sent;
}

/* NOLINTNEXTLINE(misc-no-recursion): the keeper's answers come at once, and cause few others */
static void step_core(struct world *world, struct world_host *host, struct event event)
{
    static struct actions actions;
    struct world_daemon *daemon = host->daemon;
    struct aftermath after = {.count = 0};
    if (daemon == NULL) {
        return;
    }
    event.now.ns = event.raw.ns = world->now_ns;
    core_step(daemon->core, &event, &actions);
    const bool sent = send_messages(world, host, &actions);
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].type != ACTION_DEADLINE || sent || daemon->mute) {
            carry_out(world, host, &actions.items[i], &after);
        }
    }
    if (actions.beats && sent == daemon->mute) {
        daemon->mute = !sent;
        after.events[after.count++] = (struct event){.type = EVENT_MUTE, .mute.mute = !sent};
    }
    if (!sent) {
        want_reload(world, daemon);
    }
    if (after.ends) {
        world_crash(world, host);
    }
    for (unsigned i = 0; i < after.count; i++) {
        step_core(world, host, after.events[i]);
    }
}

static void send_beacons(struct world *world, struct world_host *host,
                         const struct discovery_send *send)
{
    struct world_daemon *daemon = host->daemon;
    struct datagram datagram;
    struct beacon beacon;
    for (unsigned at = 0; discovery_beacon(&daemon->discovery, send, &at, &beacon);) {
        wire_seal_beacon(&daemon->wire.keyring, &beacon, &datagram);
        (void)world_send(world, host,
                         send->address_count > 0 ? number_of(send->addresses[0].bytes) : 0,
                         &datagram);
    }
}

static void step_discovery(struct world *world, struct world_host *host,
                           struct discovery_event event)
{
    static const char *const words[] = {[NEWS_JOINED] = "admits",
                                        [NEWS_MOVED] = "has a new address for",
                                        [NEWS_FORGOT_GONE] = "times out",
                                        [NEWS_FORGOT_ORDER] = "is ordered to forget",
                                        [NEWS_FORGOT_TOMBSTONE] = "is told to forget",
                                        [NEWS_FORGOT_SWARM] = "no longer finds in the swarm",
                                        [NEWS_FORGOT_REPLACED] = "replaces",
                                        [NEWS_REFUSED_OTHER] = "refuses",
                                        [NEWS_REFUSED_SELF] = "is refused by"};
    static struct discovery_actions actions;
    struct world_daemon *daemon = host->daemon;
    if (daemon == NULL) {
        return;
    }
    event.now.ns = world->now_ns;
    discovery_step(&daemon->discovery, &event, &actions);
    for (unsigned i = 0; i < actions.news_count; i++) {
        journal_say(world->journal, world->now_ns, "%s %s %s", host->name,
                    words[actions.news[i].kind], actions.news[i].contact.name);
    }
    for (unsigned i = 0; i < actions.send_count; i++) {
        send_beacons(world, host, &actions.sends[i]);
    }
    if (actions.wants_members) {
        contacts_members(&daemon->discovery, &daemon->wanted);
        want_reload(world, daemon);
    }
    if (actions.has_event) {
        step_core(world, host, actions.event);
    }
}

/* A reload uses only the keyring of the result. */
static void make_wire(const struct world *world, const struct conf *conf, uint64_t incarnation,
                      struct wire *ret)
{
    static const uint8_t keys[1][KEY_BYTES] = {{1}};
    struct keyring_config config = {
        .cluster = conf->cluster, .node_count = conf->node_count, .key_count = 1, .keys = keys};
    for (unsigned i = 0; i < conf->node_count; i++) {
        config.nodes[i].name = conf->nodes[i].name;
    }
    struct keyring derived;
    if (keyring_init(&derived, &config) != 0) {
        abort();
    }
    wire_init(ret, &derived, incarnation);
    if (!world->real_signatures) {
        cluster_cheapen(&ret->keyring);
    }
}

static void reload(struct world *world, struct world_host *host)
{
    static const char interfaces[CONF_VIPS_MAX][16];
    static struct conf before;
    static struct wire next;
    struct world_daemon *daemon = host->daemon;
    struct discovery_config discovery;
    struct conf_change change;
    struct core_config config;
    struct core_reload slots;

    daemon->reload_ns = NEVER_NS;
    step_core(world, host, (struct event){.type = EVENT_RETIRE});
    if (host->daemon == NULL) {
        return;
    }
    before = daemon->conf;
    set_address(host);
    conf_members_set(&daemon->conf, 0, &daemon->wanted);
    conf_change_find(&(struct conf_reload){&before, &daemon->conf, 0, interfaces, interfaces},
                     &change);
    make_wire(world, &daemon->conf, 1, &next);
    wire_reconfigure(&daemon->wire, &next.keyring, change.nodes);
    mapping_core(&daemon->conf, 0, &config);
    mapping_reload(&change, &slots);
    slots.of_members = true;
    core_reconfigure(daemon->core, &config, &slots);
    conf_members_get(&daemon->conf, conf_members_joined(&daemon->conf, 0), &host->stored);
    contacts_configure(&daemon->conf, 0, &discovery);
    step_discovery(world, host,
                   (struct discovery_event){.type = DISCOVERY_CONFIGURE, .config = &discovery});
}

static void write_conf(const struct world *world, struct world_host *host)
{
    struct conf *conf = &host->daemon->conf;
    struct conf_node self = {.address_count = 1, .priority = host->priority, .joined = true};
    (void)snprintf(conf->cluster, sizeof conf->cluster, "open");
    conf->is_open = conf->fail_open = true;
    conf->join.count = world->seed_address != 0 ? 1 : 0;
    conf->interval_ns = 200 * NS_PER_MS;
    conf->forget_after_ns = world->forget_after_ns;
    conf->vip_count = WORLD_VIPS;
    conf->address_count = WORLD_VIPS;
    for (uint8_t vip = 0; vip < WORLD_VIPS; vip++) {
        conf->vips[vip] = (struct conf_vip){.name = {'v', (char)('0' + vip)},
                                            .address_first = vip,
                                            .address_count = 1,
                                            .preempt = true,
                                            .fail_open = true,
                                            .announce_refresh_ns = NS_PER_M};
    }
    memcpy(self.name, host->name, sizeof self.name);
    memcpy(conf->identity.name, host->name, sizeof conf->identity.name);
    (void)conf_members_add(conf, &self);
    set_address(host);
    conf_members_set(conf, 0, &host->stored);
}

static uint64_t earlier(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static void set_timer(struct world_host *host)
{
    const struct world_daemon *daemon = host->daemon;
    if (daemon == NULL) {
        return;
    }
    host->next_ns =
        earlier(core_deadline(daemon->core).ns, discovery_deadline(&daemon->discovery).ns);
    host->next_ns = earlier(host->next_ns, earlier(daemon->reload_ns, daemon->second_ns));
    for (unsigned vip = 0; vip < WORLD_VIPS; vip++) {
        host->next_ns =
            earlier(host->next_ns, host->has_vip[vip] ? daemon->until_ns[vip] : NEVER_NS);
    }
}

void world_start(struct world *world, struct world_host *host)
{
    const struct ip_address seed = ip_of(world->seed_address);
    const struct mono now = {world->now_ns};
    struct world_daemon *daemon = calloc(1, sizeof *daemon);
    struct discovery_config discovery;
    struct core_config config;
    if (daemon == NULL || (daemon->core = malloc(core_size())) == NULL) {
        abort();
    }
    journal_say(world->journal, now.ns, "%s starts at address %u with priority %u and %u members",
                host->name, host->address, host->priority, host->stored.count);
    host->daemon = daemon;
    write_conf(world, host);
    daemon->wanted = host->stored;
    daemon->reload_ns = NEVER_NS;
    daemon->second_ns = now.ns + NS_PER_S;
    mapping_core(&daemon->conf, 0, &config);
    config.incarnation = 1 + world_draw(world, UINT64_MAX);
    config.seed = world_draw(world, UINT64_MAX);
    make_wire(world, &daemon->conf, config.incarnation, &daemon->wire);
    core_init(daemon->core, &config, now);
    contacts_configure(&daemon->conf, 0, &discovery);
    discovery_init(&daemon->discovery, daemon->core, &discovery, now);
    for (unsigned i = 0; i < host->tombstone_count; i++) {
        struct discovery_event event = {.type = DISCOVERY_RECALL, .recall = host->tombstones[i]};
        event.recall.age_s += (uint32_t)((now.ns - host->down_ns) / NS_PER_S);
        step_discovery(world, host, event);
    }
    step_discovery(world, host, (struct discovery_event){.type = DISCOVERY_TIMER});
    if (world->seed_address != 0) {
        step_discovery(
            world, host,
            (struct discovery_event){.type = DISCOVERY_SEEDS, .seeds = {&seed, 1, 1, 0}});
    }
    set_timer(host);
}

void world_stop(struct world *world, struct world_host *host)
{
    journal_say(world->journal, world->now_ns, "%s stops", host->name);
    step_core(world, host, (struct event){.type = EVENT_STOP});
    set_timer(host);
}

void world_crash(struct world *world, struct world_host *host)
{
    if (host->daemon == NULL) {
        return;
    }
    journal_say(world->journal, world->now_ns, "%s is down", host->name);
    for (uint8_t vip = 0; vip < WORLD_VIPS; vip++) {
        set_vip(world, host, vip, false);
    }
    host->tombstone_count = discovery_tombstones(&host->daemon->discovery, host->tombstones);
    host->down_ns = world->now_ns;
    free(host->daemon->core);
    free(host->daemon);
    host->daemon = NULL;
}

void world_forget(struct world *world, struct world_host *host, uint32_t id)
{
    step_discovery(world, host, (struct discovery_event){.type = DISCOVERY_FORGET, .forget = id});
    set_timer(host);
}

void world_receive(struct world *world, struct world_host *host, const struct datagram *datagram)
{
    static struct message_in message;
    struct world_daemon *daemon = host->daemon;
    const struct keyring_span span = {datagram->bytes, datagram->length};
    struct beacon beacon;
    if (wire_is_beacon(span.bytes, span.length)) {
        if (wire_open_beacon(&daemon->wire.keyring, span, &beacon) != DROP_NONE) {
            abort();
        }
        step_discovery(world, host,
                       (struct discovery_event){.type = DISCOVERY_BEACON, .beacon = &beacon});
    } else if (wire_ingress(&daemon->wire, daemon->core, span.bytes, span.length, &message) ==
               DROP_NONE) {
        step_core(world, host, (struct event){.type = EVENT_MESSAGE, .message = &message});
    }
    set_timer(host);
}

void world_timer(struct world *world, struct world_host *host)
{
    struct world_daemon *daemon = host->daemon;
    const struct mono now = {world->now_ns};
    const bool is_second = now.ns >= daemon->second_ns;
    uint8_t late = 0;
    while (late < WORLD_VIPS && !(host->has_vip[late] && now.ns >= daemon->until_ns[late])) {
        late++;
    }
    if (late < WORLD_VIPS) {
        set_vip(world, host, late, false);
        step_core(
            world, host,
            (struct event){.type = EVENT_ADDRESS, .address = {late, ADDRESS_LOST_DEADLINE, 0}});
    } else if (now.ns >= daemon->reload_ns) {
        reload(world, host);
    } else if (is_second || mono_reached(now, discovery_deadline(&daemon->discovery))) {
        daemon->second_ns += is_second ? NS_PER_S : 0;
        if (world_address_of(&daemon->conf.nodes[0]) != host->address) {
            want_reload(world, daemon);
        }
        step_discovery(world, host, (struct discovery_event){.type = DISCOVERY_TIMER});
    } else {
        step_core(world, host, (struct event){.type = EVENT_TIMER});
    }
    set_timer(host);
}
