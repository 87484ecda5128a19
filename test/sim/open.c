// SPDX-License-Identifier: MIT
/* The episodes of an open cluster, and the checks during and after each. */
#include "open.h"

#include <stdlib.h>
#include <string.h>

#include "common/name.h"
#include "open_world.h"

#define JOIN_NS     (3 * NS_PER_S)
#define SETTLE_NS   (8 * NS_PER_S) /* enough to detect a dead standby among 64 nodes */
#define FAILOVER_NS (500 * NS_PER_MS)
#define REPLAY_NS   (50 * NS_PER_MS)
/* Two nodes that claim at once must resolve that within this time [SPEC S2]. */
#define DUAL_NS (2 * NS_PER_MS * WORLD_VIPS)

struct run {
    struct world *world;
    unsigned nodes;            /* number of hosts, without the intruder */
    uint64_t forgotten;        /* bitmask of hosts that no running node may list */
    uint64_t knows[NODES_MAX]; /* per host: tombstones that its saved state must have */
    uint32_t addresses;        /* addresses assigned so far */
    bool replays;
    enum rule broken;
};

static void require(struct run *run, bool holds, enum rule rule, const char *about)
{
    if (!holds && run->broken == RULE_NONE) {
        journal_say(run->world->journal, run->world->now_ns, "broken: %s", about);
        run->broken = rule;
    }
}

static bool sees(const struct world *world, const struct world_host *host,
                 const struct world_host *other)
{
    const int node = conf_node_index(&host->daemon->conf, other->name);
    struct node_view view;
    if (node < 0) {
        return false;
    }
    core_view_node(host->daemon->core, (uint8_t)node, (struct mono){world->now_ns}, &view);
    return view.state == MEMBER_ALIVE &&
           world_address_of(&host->daemon->conf.nodes[node]) == other->address;
}

static void judge_members(struct run *run)
{
    const struct world *world = run->world;
    char text[3 * CONF_NAME_MAX];
    for (unsigned a = 0; a < run->nodes; a++) {
        const struct world_host *host = &world->hosts[a];
        for (unsigned b = 0; b < run->nodes && host->daemon != NULL; b++) {
            const struct world_host *other = &world->hosts[b];
            (void)snprintf(text, sizeof text, "what %s knows of %s", host->name, other->name);
            if (other->daemon != NULL) {
                require(run, sees(world, host, other), RULE_JOIN, text);
            } else if ((run->forgotten >> b & 1) != 0) {
                require(run, conf_node_index(&host->daemon->conf, other->name) < 0, RULE_FORGET,
                        text);
            }
        }
    }
}

static uint8_t top_priority(const struct run *run)
{
    uint8_t top = 0;
    for (unsigned i = 0; i < run->nodes; i++) {
        const struct world_host *host = &run->world->hosts[i];
        top = host->daemon != NULL && host->priority > top ? host->priority : top;
    }
    return top;
}

static void judge_holders(struct run *run)
{
    for (unsigned vip = 0; vip < WORLD_VIPS; vip++) {
        unsigned holders = 0;
        for (unsigned i = 0; i < run->world->host_count; i++) {
            const struct world_host *host = &run->world->hosts[i];
            holders += host->has_vip[vip] ? 1 : 0;
            require(run, !host->has_vip[vip] || host->priority == top_priority(run), RULE_CONVERGE,
                    "the priority of the holder");
        }
        require(run, holders == 1, RULE_CONVERGE, "the number of holders");
    }
}

static void pass(struct run *run, uint64_t span_ns)
{
    for (; span_ns > REPLAY_NS && run->replays; span_ns -= REPLAY_NS) {
        world_replay(run->world);
        world_run(run->world, REPLAY_NS);
    }
    world_run(run->world, span_ns);
}

static unsigned count_running(const struct run *run)
{
    unsigned count = 0;
    for (unsigned i = 0; i < run->nodes; i++) {
        count += run->world->hosts[i].daemon != NULL ? 1 : 0;
    }
    return count;
}

/* Picks a running or a stopped host, or NULL. Never picks the seed, which new hosts need. */
static struct world_host *pick(struct run *run, bool runs)
{
    const uint64_t first = world_draw(run->world, run->nodes);
    for (unsigned i = 0; i < run->nodes; i++) {
        struct world_host *host = &run->world->hosts[(first + i) % run->nodes];
        if ((host->daemon != NULL) == runs && host->address != run->world->seed_address) {
            return host;
        }
    }
    return NULL;
}

static struct world_host *pick_running(struct run *run)
{
    struct world_host *host = pick(run, true);
    return host != NULL ? host : &run->world->hosts[0];
}

static void start(struct run *run, struct world_host *host)
{
    const size_t index = (size_t)(host - run->world->hosts);
    if (world_draw(run->world, 3) == 0) {
        host->stored.count = 0;
        host->tombstone_count = 0;
        run->knows[index] = 0;
    }
    if (world_draw(run->world, 3) == 0 && host->address != run->world->seed_address) {
        host->address = ++run->addresses;
    }
    if (count_running(run) == 0) {
        run->forgotten = 0; /* only the saved state remembers them now */
    }
    run->forgotten = (run->forgotten | run->knows[index]) & ~(UINT64_C(1) << index);
    for (unsigned i = 0; i < run->nodes; i++) {
        run->knows[i] &= ~(UINT64_C(1) << index);
    }
    world_start(run->world, host);
}

/* Each episode returns whether the link worked throughout, so that two holders are a violation. */

static bool start_together(struct run *run)
{
    static const uint64_t gaps_ms[] = {1, 30, 300, 1200};
    const uint64_t gap_ns = gaps_ms[world_draw(run->world, 4)] * NS_PER_MS;
    for (unsigned i = 0; i < run->nodes; i++) {
        world_crash(run->world, &run->world->hosts[i]);
    }
    for (unsigned i = 0; i < run->nodes; i++) {
        if (i == 0 || run->nodes == NODES_MAX || world_draw(run->world, 4) != 0) {
            start(run, &run->world->hosts[i]);
            pass(run, world_draw(run->world, gap_ns));
        }
    }
    return true;
}

static bool join(struct run *run)
{
    struct world_host *host = pick(run, false);
    const uint8_t top = top_priority(run);
    if (host != NULL) {
        start(run, host);
        pass(run, JOIN_NS);
        judge_members(run);
        require(run, host->priority > top || run->world->moves == 0, RULE_STILL, "a join");
    }
    return true;
}

static bool leave(struct run *run)
{
    struct world_host *host = pick(run, true);
    if (host != NULL && count_running(run) > 1) {
        (world_draw(run->world, 2) == 0 ? world_stop : world_crash)(run->world, host);
        pass(run, SETTLE_NS);
        require(run, run->world->vacant_ns <= FAILOVER_NS * WORLD_VIPS, RULE_GAP, "a failover");
    }
    return true;
}

static bool restart(struct run *run)
{
    struct world_host *host = pick(run, true);
    if (host != NULL) {
        world_crash(run->world, host);
        pass(run, world_draw(run->world, 3 * NS_PER_S));
        start(run, host);
        pass(run, SETTLE_NS); /* its name is in use until it is missed at the old address */
    }
    return true;
}

static bool move(struct run *run)
{
    struct world_host *host = pick(run, true);
    if (host != NULL) {
        host->address = ++run->addresses;
        journal_say(run->world->journal, run->world->now_ns, "%s moves to address %u", host->name,
                    host->address);
    }
    return host == NULL;
}

static bool forget(struct run *run)
{
    const struct world_host *gone = pick(run, false);
    struct world_host *host = pick_running(run);
    if (gone != NULL && run->nodes <= TOMBSTONES_MAX &&
        discovery_may_forget(&host->daemon->discovery, name_id(gone->name)) == FORGET_ALLOWED) {
        world_forget(run->world, host, name_id(gone->name));
        run->forgotten |= UINT64_C(1) << (gone - run->world->hosts);
        pass(run, JOIN_NS);
        judge_members(run);
    }
    return true;
}

static bool wait_long(struct run *run)
{
    const struct world *world = run->world;
    pass(run, 40 * NS_PER_S);
    require(run, world->moves == 0, RULE_STILL, "a quiet time");
    for (unsigned i = 0; i < run->nodes && world->forget_after_ns < 30 * NS_PER_S; i++) {
        const struct world_host *gone = &world->hosts[i];
        require(run,
                gone->daemon != NULL ||
                    conf_node_index(&pick_running(run)->daemon->conf, gone->name) < 0,
                RULE_FORGET, gone->name);
    }
    return true;
}

/* Partitions form separate clusters, may forget each other, and merge again. */
static bool split(struct run *run)
{
    struct world *world = run->world;
    for (unsigned i = 0; i < run->nodes; i++) {
        world->hosts[i].side = (uint8_t)world_draw(world, 3);
        journal_say(world->journal, world->now_ns, "%s is on side %u", world->hosts[i].name,
                    world->hosts[i].side);
    }
    for (uint64_t joins = world_draw(world, 3); joins > 0; joins--) {
        struct world_host *host = pick(run, false);
        if (host != NULL) {
            start(run, host);
        }
    }
    pass(run, world_draw(world, 40 * NS_PER_S));
    journal_say(world->journal, world->now_ns, "the partition heals");
    for (unsigned i = 0; i < run->nodes; i++) {
        world->hosts[i].side = 0;
    }
    return false;
}

static bool lose(struct run *run)
{
    struct world_host *host = pick(run, false);
    run->world->loss_permille = (unsigned)world_draw(run->world, 300);
    journal_say(run->world->journal, run->world->now_ns, "%u of 1000 datagrams are lost",
                run->world->loss_permille);
    if (host != NULL) {
        start(run, host);
    }
    pass(run, world_draw(run->world, 10 * NS_PER_S));
    run->world->loss_permille = 0;
    return false;
}

static void reboot_beside(struct run *run, struct world_host *original,
                          const struct world_host *clone)
{
    world_crash(run->world, original);
    pass(run, SETTLE_NS);
    /* A clone that is the last host may serve, but does not get the name [SPEC J20]. */
    require(run,
            clone->daemon != NULL && clone->daemon->discovery.yields &&
                (clone->daemon->discovery.barred || count_running(run) == 0),
            RULE_REFUSED, "a clone whose original is down");
    world_start(run->world, original);
    pass(run, SETTLE_NS);
    judge_members(run);
}

/* Adds a clone of a running host, or a 65th node, with the best priority. */
static bool intrude(struct run *run)
{
    struct world_host *intruder = &run->world->hosts[run->nodes];
    struct world_host *original = pick_running(run);
    const bool is_65th = count_running(run) == NODES_MAX && world_draw(run->world, 2) == 0;
    *intruder = (struct world_host){.name = "extra", .priority = 255, .address = ++run->addresses};
    if (!is_65th) {
        memcpy(intruder->name, original->name, sizeof intruder->name);
        intruder->stored = original->stored;
        intruder->stored.count *= (uint32_t)world_draw(run->world, 2);
    }
    world_start(run->world, intruder);
    pass(run, 12 * NS_PER_S);
    require(run,
            intruder->daemon != NULL &&
                intruder->daemon->discovery.refusal.why == (is_65th ? REFUSAL_FULL : REFUSAL_NAME),
            RULE_REFUSED, "what the intruder is told");
    require(run, run->world->moves == 0, RULE_STILL, "an intruder");
    if (!is_65th && world_draw(run->world, 2) == 0) {
        reboot_beside(run, original, intruder);
    }
    world_crash(run->world, intruder);
    return true;
}

static void play(struct run *run, bool (*episode)(struct run *run))
{
    struct world *world = run->world;
    world->dual_ns = world->vacant_ns = 0;
    world->moves = 0;
    run->replays = world_draw(world, 2) == 0;
    const bool link_worked = episode(run);
    if (run->broken == RULE_NONE) {
        pass(run, SETTLE_NS);
    }
    require(run, !link_worked || world->dual_ns <= DUAL_NS, RULE_DUAL, "on a working link");
    judge_members(run);
    judge_holders(run);
    for (unsigned i = 0; i < run->nodes; i++) {
        run->knows[i] |= world->hosts[i].daemon != NULL ? run->forgotten : 0;
    }
}

static void draw_hosts(struct run *run)
{
    struct world *world = run->world;
    const uint64_t priorities = 1 + world_draw(world, 4);
    world->host_count = run->nodes + 1;
    for (unsigned i = 0; i < run->nodes; i++) {
        struct world_host *host = &world->hosts[i];
        (void)snprintf(host->name, sizeof host->name, "host-%u", i);
        host->priority = (uint8_t)(100 + world_draw(world, priorities));
        host->address = ++run->addresses;
    }
    world->seed_address = world_draw(world, 3) == 0 ? world->hosts[0].address : 0;
    world->forget_after_ns = world_draw(world, 2) == 0 ? 15 * NS_PER_S : 24 * 60 * NS_PER_M;
}

void open_run(const struct swarm_config *config, struct journal *journal, struct swarm_result *ret)
{
    static bool (*const episodes[])(struct run * run) = {
        start_together, join,   join,      join,  leave, leave,  restart,
        move,           forget, wait_long, split, lose,  intrude};
    struct world *world = calloc(1, sizeof *world);
    struct run run = {.world = world};
    if (world == NULL) {
        abort();
    }
    world->journal = journal;
    world->random = config->seed;
    world->real_signatures = config->real_signatures;
    world->now_ns = NS_PER_S;
    run.nodes = config->nodes != 0 ? config->nodes : 2 + (unsigned)world_draw(world, 7);
    draw_hosts(&run);
    play(&run, start_together);
    if (run.nodes == NODES_MAX && run.broken == RULE_NONE) {
        play(&run, intrude);
    }
    while (run.broken == RULE_NONE && world->now_ns < config->span_ns) {
        play(&run, episodes[world_draw(world, sizeof episodes / sizeof episodes[0])]);
    }
    *ret =
        (struct swarm_result){.broken = run.broken, .span_ns = world->now_ns, .hash = world->hash};
    world_free(world);
}
