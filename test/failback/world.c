// SPDX-License-Identifier: MIT
#include "world.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "cluster_files.h"
#include "conf/pause.h"
#include "engine/convert.h"

constexpr uint64_t SETTLE_NS = 8 * NS_PER_S;
constexpr uint64_t BRIEF_NS = NS_PER_S;
constexpr uint64_t WAIT_NS = 35 * NS_PER_S;
constexpr uint64_t TURN_NS = 300 * NS_PER_MS;

uint64_t world_nodes(const struct world *world)
{
    return BIT(world->setup.node_count) - 1;
}

uint64_t facts_absent(const struct facts *facts)
{
    uint64_t ret = 0;
    for (enum kind kind = KIND_STOP; kind <= KIND_STALL; kind++) {
        ret |= facts->in[kind];
    }
    return ret;
}

uint64_t world_reachable(const struct world *world, const struct facts *facts)
{
    return world_nodes(world) & ~(facts_absent(facts) | facts->in[KIND_DOWN] | facts->in[KIND_CUT]);
}

static bool is_in(const struct world *world, enum kind kind, uint8_t node)
{
    return (world->facts.in[kind] & BIT(node)) != 0;
}

/* --- Configuration --- */

static const struct conf *spell(struct world *world, uint8_t node, enum spelling spelling)
{
    static struct conf conf; /* too large for the stack */
    setup_read(&world->setup, node, spelling, &conf);
    world->spellings[node] = spelling;
    convert_to_core(&conf, node, &world->configs[node]);
    world->configs[node].check_count--; /* the cluster adds the service's check itself */
    return &conf;
}

static void configure(void *arg, uint8_t self, struct core_config *ret)
{
    const struct world *world = arg;
    *ret = world->configs[self];
    ret->booted.ns = world->booted_ns[self];
    ret->is_booting = world->booted_ns[self] != 0;
}

static const char *name_node(void *, uint8_t node)
{
    return setup_node_name(node);
}

static void watch(void *arg, const struct cluster_news *news)
{
    struct facts *facts = &((struct world *)arg)->facts;
    facts->removed |= news->type == NEWS_REMOVED ? BIT(news->node) : 0;
    facts->added |= news->type == NEWS_INSTALLED ? BIT(news->node) : 0;
}

/* --- Steps --- */

static void report_condition(struct world *world, uint8_t node)
{
    if (world->configs[node].check_count > 0) {
        cluster_check(world->cluster, node,
                      !is_in(world, KIND_WEIGH, node) && !is_in(world, KIND_DEMOTE, node));
    }
    cluster_condition(world->cluster, node, !is_in(world, KIND_FAIL, node),
                      is_in(world, KIND_DRAIN, node));
}

static void start_node(struct world *world, uint8_t node, bool boots)
{
    if (boots) {
        world->booted_ns[node] = cluster_local(world->cluster, node);
    }
    cluster_start(world->cluster, node);
    report_condition(world, node);
}

static uint64_t duration_ns(const struct step *step)
{
    return step->kind == KIND_WAIT ? WAIT_NS : step->is_brief ? BRIEF_NS : SETTLE_NS;
}

/* A pause ends by itself, at the start of the next step. */
static void halt_node(struct world *world, const struct step *step, uint8_t node)
{
    static void (*const ends[])(struct cluster *, uint8_t) = {
        [KIND_STOP] = cluster_stop, [KIND_KILL] = cluster_kill, [KIND_CRASH] = cluster_crash};
    static void (*const pauses[])(struct cluster *, uint8_t,
                                  uint64_t) = {[KIND_FREEZE] = cluster_freeze,
                                               [KIND_SUSPEND] = cluster_suspend,
                                               [KIND_STALL] = cluster_stall};

    if (step->kind <= KIND_CRASH) {
        ends[step->kind](world->cluster, node);
    } else {
        pauses[step->kind](world->cluster, node, duration_ns(step) + NS_PER_MS);
    }
}

static void change_node(struct world *world, const struct step *step, uint8_t node)
{
    world->facts.in[step->kind] ^= BIT(node);
    if (step->kind == KIND_DOWN) {
        cluster_link(world->cluster, node, step->ends);
    } else if (step->kind == KIND_CUT) {
        cluster_block_port(world->cluster, node, CLUSTER_ALL_VIPS, !step->ends);
    } else if (step->kind > KIND_CUT) {
        if (cluster_is_alive(world->cluster, node)) {
            report_condition(world, node);
        }
    } else if (!step->ends) {
        halt_node(world, step, node);
    } else if (step->kind <= KIND_CRASH) {
        start_node(world, node, step->kind == KIND_CRASH);
    }
}

static void command_node(struct world *world, const struct step *step)
{
    const enum kind kind = step->kind;
    const uint8_t node = step->node;
    if (kind == KIND_RESPELL) {
        spell(world, node,
              (enum spelling)((world->spellings[node] + step->shift) % SPELLING_COUNT));
    }
    if (kind == KIND_RESPELL || kind == KIND_RELOAD) {
        assert_true(cluster_reload(world->cluster, node));
    } else if (kind == KIND_RELEASE) {
        cluster_take(world->cluster, node, 1, true);
    } else if (kind == KIND_TAKE && cluster_take_obstacle(world->cluster, node, 0) == REASON_NONE) {
        cluster_take(world->cluster, node, 1, false);
        world->facts.taker = BIT(node);
    }
}

static void settle(struct world *world, uint64_t span_ns)
{
    cluster_run(world->cluster, span_ns);
    world->facts.servers = 0;
    EACH_BIT (node, world_nodes(world)) {
        for (uint8_t vip = 0; vip < cluster_vip_count(world->cluster); vip++) {
            world->facts.servers |= cluster_serves(world->cluster, node, vip) ? BIT(node) : 0;
        }
    }
}

void world_step(struct world *world, const struct step *step)
{
    const uint8_t count = world->setup.node_count;
    world->facts.removed = world->facts.added = world->facts.taker = 0;
    if (step->kind >= KIND_TAKE) {
        command_node(world, step);
    } else {
        for (uint8_t turn = 0; turn < (step->hits_all ? count : 1); turn++) {
            cluster_run(world->cluster, step->ends && turn > 0 ? TURN_NS : 0);
            change_node(world, step, (uint8_t)((step->node + turn) % count));
        }
    }
    /* A voter that has booted abstains for the longest lease that it may have granted. */
    const bool abstains = world->setup.is_quorum && step->kind == KIND_CRASH && step->ends;
    settle(world, duration_ns(step) + (abstains ? CONF_LEASE_MAX_NS : 0));
}

void world_start(struct world *world, enum spelling spelling, uint64_t seed, FILE *trace)
{
    const struct conf *conf = spell(world, 0, spelling);
    const struct cluster_config config = {
        .node_count = conf->node_count,
        .vip_count = conf->vip_count,
        .interval_ns = conf->interval_ns,
        .pause_tolerance_ns = conf_pause_tolerance_ns(conf),
        .kernel_lease_s = conf->vips[0].kernel_lease_s,
        .hosts_remember = true,
        .is_checked = true,
        .seed = seed,
        .trace = trace,
        .configure = configure,
        .node_name = name_node,
        .watch = watch,
        .arg = world,
    };
    for (uint8_t node = 1; node < config.node_count; node++) {
        spell(world, node, spelling);
        world->facts.in[KIND_DEMOTE] |= world->setup.has_role_check ? BIT(node) : 0;
    }
    world->cluster = cluster_new(&config);
    cluster_withhold_checks(world->cluster, true);
    EACH_BIT (node, world_nodes(world)) {
        start_node(world, node, false);
    }
    settle(world, SETTLE_NS);
    /* Any node may win a joint start. */
    world_step(world, &(struct step){.kind = KIND_TAKE});
    world_step(world, &(struct step){.kind = KIND_RELEASE, .is_brief = true});
}
