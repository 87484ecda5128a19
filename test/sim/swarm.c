// SPDX-License-Identifier: MIT
#include <stdlib.h>
#include <string.h>

#include "swarm_private.h"

#include "common/sole.h"

#define BACK_OFFS_MAX 10U

static void say(struct swarm *swarm, const char *what, uint8_t node)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "%s: %s",
                cluster_node_name(swarm->cluster, node), what);
}

void swarm_start(struct swarm *swarm, uint8_t node)
{
    if (!swarm_may_start(swarm, node)) {
        return;
    }
    say(swarm, "starts", node);
    judge_fault(&swarm->judge); /* the node sends before cluster_start() returns */
    cluster_start(swarm->cluster, node);
    judge_starts(&swarm->judge, node);
    if (swarm->has_check) {
        cluster_check(swarm->cluster, node, true);
    }
}

void swarm_crash(struct swarm *swarm, uint8_t node)
{
    if (cluster_is_alive(swarm->cluster, node)) {
        bool whole = chance(swarm, 70);
        /* In quorum mode, a host that was not rebooted remembers how long its votes may last. */
        bool booted = !whole || swarm->judge.mode == VIP_AVAILABLE || chance(swarm, 50);
        say(swarm, whole ? "dies" : "has lost its engine, and its keeper reports that", node);
        judge_fault(&swarm->judge);
        if (!booted) {
            cluster_kill(swarm->cluster, node);
        } else if (whole) {
            cluster_crash(swarm->cluster, node);
        } else {
            cluster_end_engine(swarm->cluster, node);
        }
        judge_fault(&swarm->judge);
    }
}

void swarm_die(struct swarm *swarm, uint8_t node)
{
    if (cluster_is_alive(swarm->cluster, node)) {
        say(swarm, "dies", node);
        judge_fault(&swarm->judge);
        cluster_crash(swarm->cluster, node);
        judge_fault(&swarm->judge);
    }
}

void swarm_stop(struct swarm *swarm, uint8_t node)
{
    say(swarm, "is told to stop", node);
    judge_stops(&swarm->judge, node);
    cluster_stop(swarm->cluster, node);
    judge_fault(&swarm->judge);
}

void swarm_stall(struct swarm *swarm, uint8_t node, uint64_t span_ns, bool frozen)
{
    struct journal *journal = swarm->judge.journal;
    if (!cluster_is_alive(swarm->cluster, node) || cluster_is_stalled(swarm->cluster, node)) {
        return;
    }
    journal_say(journal, cluster_now(swarm->cluster), "%s: %s for %.3f s",
                cluster_node_name(swarm->cluster, node),
                frozen ? "engine and keeper are frozen" : "the engine is stalled",
                (double)span_ns / 1e9);
    if (frozen) {
        cluster_freeze(swarm->cluster, node, span_ns);
    } else {
        cluster_stall(swarm->cluster, node, span_ns);
    }
    judge_stalls(&swarm->judge, node, cluster_now(swarm->cluster) + span_ns, frozen);
}

void swarm_delete_address(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    say(swarm, "another program removes its address", node);
    bool had_it = cluster_has_address(swarm->cluster, node, vip);
    judge_fault(&swarm->judge);
    cluster_delete_address(swarm->cluster, node, vip);
    judge_fault(&swarm->judge);
    if (had_it) {
        judge_foreign(&swarm->judge, node, vip);
    }
}

static void hold_back(struct swarm *swarm, uint8_t from, uint8_t to)
{
    uint64_t span_ns = draw(swarm, 4 * swarm->judge.interval_ns);
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                "%s -> %s delays everything for %.3f ms", cluster_node_name(swarm->cluster, from),
                cluster_node_name(swarm->cluster, to), (double)span_ns / 1e6);
    cluster_hold(swarm->cluster, from, to, span_ns);
    judge_holds_back(&swarm->judge, span_ns);
}

void swarm_check(struct swarm *swarm, uint8_t node, bool passes)
{
    if (swarm->has_check && cluster_is_alive(swarm->cluster, node)) {
        say(swarm, passes ? "its check passes" : "its check fails", node);
        judge_fault(&swarm->judge);
        cluster_check(swarm->cluster, node, passes);
        judge_check(&swarm->judge, node, passes);
    }
}

static void cut(struct swarm *swarm, uint8_t from, uint8_t to, bool apart)
{
    cluster_cut(swarm->cluster, from, to, apart);
}

void swarm_cut(struct swarm *swarm, uint8_t from, uint8_t to)
{
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "%s -> %s is cut",
                cluster_node_name(swarm->cluster, from), cluster_node_name(swarm->cluster, to));
    cut(swarm, from, to, true);
    judge_paths(&swarm->judge);
}

static void join_all(struct swarm *swarm)
{
    uint8_t count = cluster_node_count(swarm->cluster);
    for (uint8_t a = 0; a < count; a++) {
        for (uint8_t b = 0; b < count; b++) {
            cut(swarm, a, b, false);
        }
    }
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "all paths are restored");
    judge_paths(&swarm->judge);
}

void swarm_split(struct swarm *swarm, uint64_t side, bool one_way)
{
    uint8_t count = cluster_node_count(swarm->cluster);
    for (uint8_t a = 0; a < count; a++) {
        for (uint8_t b = 0; b < count; b++) {
            bool from = (side >> a & 1) != 0;
            bool to = (side >> b & 1) != 0;
            if (from != to && (from || !one_way)) {
                cut(swarm, a, b, true);
            }
        }
    }
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster), "nodes %#llx are cut off%s",
                (unsigned long long)side, one_way ? " (they receive but cannot send)" : "");
    judge_paths(&swarm->judge);
}

static void split(struct swarm *swarm)
{
    uint8_t count = cluster_node_count(swarm->cluster);
    uint64_t side = draw(swarm, count == NODES_MAX ? UINT64_MAX : UINT64_C(1) << count);
    swarm_split(swarm, side, chance(swarm, 30));
}

static void isolate(struct swarm *swarm, uint8_t node)
{
    say(swarm, "is cut off", node);
    for (uint8_t other = 0; other < cluster_node_count(swarm->cluster); other++) {
        cut(swarm, node, other, true);
        cut(swarm, other, node, true);
    }
    judge_paths(&swarm->judge);
}

static void set_conditions(struct swarm *swarm, bool calm)
{
    struct cluster_conditions conditions = {.delay_ns = 50000, .delay_spread_ns = 299999};
    if (!calm && swarm->loss_permille_max > 0 && chance(swarm, 60)) {
        unsigned most = chance(swarm, 50) ? 50 : swarm->loss_permille_max;
        conditions.loss_permille = (unsigned)draw(swarm, most + 1);
    }
    if (!calm && chance(swarm, 40)) {
        conditions.duplicate_permille = (unsigned)draw(swarm, 500);
    }
    if (!calm && chance(swarm, 40)) {
        conditions.slow_permille = (unsigned)draw(swarm, 200);
        conditions.slow_ns = 1 + draw(swarm, swarm->delay_max_ns);
    }
    if (!calm && chance(swarm, 30)) {
        conditions.delay_spread_ns = 1 + draw(swarm, swarm->delay_max_ns);
    }
    journal_say(
        swarm->judge.journal, cluster_now(swarm->cluster),
        "network: %u permille lost, %u duplicated, %u delayed by %.3f ms, delay up to %.3f ms",
        conditions.loss_permille, conditions.duplicate_permille, conditions.slow_permille,
        (double)conditions.slow_ns / 1e6, (double)conditions.delay_spread_ns / 1e6);
    cluster_set_conditions(swarm->cluster, &conditions);
    judge_conditions_are(&swarm->judge);
}

void swarm_condition(struct swarm *swarm, uint8_t node, bool healthy, bool drained)
{
    if (cluster_is_alive(swarm->cluster, node)) {
        say(swarm, drained ? "is drained" : healthy ? "is healthy" : "is unhealthy", node);
        judge_fault(&swarm->judge);
        cluster_condition(swarm->cluster, node, healthy, drained);
        judge_condition(&swarm->judge, node, healthy, drained);
    }
}

void swarm_link(struct swarm *swarm, uint8_t node, bool up)
{
    say(swarm, up ? "link up" : "link down", node);
    judge_fault(&swarm->judge);
    cluster_link(swarm->cluster, node, up);
    judge_paths(&swarm->judge);
}

static void attack(struct swarm *swarm)
{
    for (uint64_t i = 1 + draw(swarm, 20); i > 0; i--) {
        cluster_attack(swarm->cluster);
    }
}

static void set_clock(struct swarm *swarm, uint8_t node)
{
    int most = swarm->clock_ppm;
    if (most > 0) {
        int ppm = chance(swarm, 50) ? (chance(swarm, 50) ? most : -most)
                                    : (int)draw(swarm, 2U * (unsigned)most + 1) - most;
        cluster_clock_rate(swarm->cluster, node, ppm);
    }
    if (swarm->judge.slewed) {
        cluster_clock_slew(swarm->cluster, node,
                           (int)draw(swarm, 2U * SLEW_PPM_MAX + 1) - (int)SLEW_PPM_MAX);
    }
}

void swarm_refuse(struct swarm *swarm, uint8_t node, int error)
{
    say(swarm, error != 0 ? "the kernel refuses addresses" : "the kernel accepts addresses again",
        node);
    cluster_refuse(swarm->cluster, node, error);
    judge_refuses(&swarm->judge, node);
}

void swarm_keep(struct swarm *swarm, uint8_t node, int error)
{
    say(swarm,
        error != 0 ? "the kernel refuses to remove addresses"
                   : "the kernel removes addresses again",
        node);
    cluster_keep(swarm->cluster, node, error);
    judge_refuses(&swarm->judge, node);
}

/* Starts, crashes or stops a node. */
static void fault_of_life(struct swarm *swarm, enum fault fault, uint8_t node)
{
    if (!cluster_is_alive(swarm->cluster, node)) {
        swarm_start(swarm, node);
    } else if (fault == FAULT_STOP) {
        swarm_stop(swarm, node);
    } else {
        swarm_crash(swarm, node);
    }
}

/* Changes the configured priority, which takes effect at a reload or at the next start. */
static void new_priority(struct swarm *swarm, uint8_t node)
{
    bool is_run =
        cluster_is_alive(swarm->cluster, node) && !cluster_is_stalled(swarm->cluster, node);
    cluster_set_priority(swarm->cluster, node, (uint8_t)(1 + draw(swarm, 255)));
    if (!is_run || chance(swarm, 50)) {
        fault_of_life(swarm, FAULT_CRASH, node);
        return;
    }
    say(swarm, "reloads its configuration", node);
    judge_fault(&swarm->judge);
    cluster_reload(swarm->cluster, node);
    judge_fault(&swarm->judge);
}

static void new_condition(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    if (chance(swarm, 15) && !swarm->files.changes) {
        swarm_drain_vip(swarm, node, vip);
        return;
    }
    const bool healthy = chance(swarm, 60);
    swarm_condition(swarm, node, healthy, chance(swarm, 20));
}

static void fault_of_node(struct swarm *swarm, enum fault fault, uint8_t node)
{
    uint8_t vip = (uint8_t)draw(swarm, cluster_vip_count(swarm->cluster));
    uint64_t span_ns = draw(swarm, 4) == 0 ? draw(swarm, MS(8000)) : draw(swarm, MS(1000));
    if (chance(swarm, 40)) {
        span_ns = draw(swarm, 2 * swarm->judge.interval_ns); /* about as long as a suspicion */
    }
    switch ((unsigned)fault) {
    case FAULT_STALL:
        swarm_stall(swarm, node, span_ns, false);
        break;
    case FAULT_FREEZE:
        swarm_stall(swarm, node, span_ns, true);
        break;
    case FAULT_LINK:
        swarm_link(swarm, node, chance(swarm, 60));
        break;
    case FAULT_FOREIGN:
        swarm_delete_address(swarm, node, vip);
        break;
    case FAULT_REFUSE:
        swarm_refuse(swarm, node, chance(swarm, 40) ? 1 : 0);
        break;
    case FAULT_KEEP:
        swarm_keep(swarm, node, chance(swarm, 60) ? 1 : 0);
        break;
    case FAULT_CONDITION:
        new_condition(swarm, node, vip);
        break;
    case FAULT_CHECK:
        swarm_check(swarm, node, chance(swarm, 50));
        break;
    case FAULT_SERVICE:
        swarm_service(swarm, node, vip, chance(swarm, 60));
        break;
    case FAULT_PRIORITY:
        new_priority(swarm, node);
        break;
    default:
        fault_of_life(swarm, fault, node);
        break;
    }
}

/* A foreign host announces the VIP. It must be reported, and the VIP must not move. Before the very
 * first claim it would keep the address [SPEC R66]. */
static void show_foreign_host(struct swarm *swarm, uint8_t node)
{
    struct vip_view view;
    cluster_view_vip(swarm->cluster, node, 0, &view);
    /* A node that probes the address would rightly leave it to that host [SPEC R66, R133]. */
    if (view.ever_held && (view.holder != NODE_NONE || !cluster_is_pooled(swarm->cluster, 0))) {
        cluster_foreign_frame(swarm->cluster, node, 0, node & 1);
    }
}

static void fault_of_network(struct swarm *swarm, unsigned fault, uint8_t a, uint8_t b)
{
    switch (fault) {
    case FAULT_CUT_ONE_WAY:
        swarm_cut(swarm, a, b);
        break;
    case FAULT_CUT:
        swarm_cut(swarm, a, b);
        swarm_cut(swarm, b, a);
        break;
    case FAULT_SPLIT:
        split(swarm);
        break;
    case FAULT_ISOLATE:
        isolate(swarm, a);
        break;
    case FAULT_JOIN:
        join_all(swarm);
        break;
    default:
        set_conditions(swarm, chance(swarm, 30));
        break;
    }
}

static void one_fault(struct swarm *swarm)
{
    uint64_t ticket = draw(swarm, swarm->weights);
    unsigned fault = 0;
    while (ticket >= swarm->weight[fault]) {
        ticket -= swarm->weight[fault++];
    }
    uint8_t count = cluster_node_count(swarm->cluster);
    uint8_t a = (uint8_t)draw(swarm, count);
    uint8_t b = (uint8_t)((a + 1 + draw(swarm, count - 1U)) % count);
    switch (fault) {
    case FAULT_CRASH_TWO:
        swarm_crash(swarm, a);
        swarm_crash(swarm, b);
        break;
    case FAULT_ATTACK:
        attack(swarm);
        break;
    case FAULT_CLOCK:
        set_clock(swarm, a);
        break;
    case FAULT_HINT:
        if (cluster_is_alive(swarm->cluster, a)) {
            say(swarm, "receives ICMP port unreachable", a);
            cluster_unreachable(swarm->cluster, a, b);
            show_foreign_host(swarm, a);
        }
        break;
    case FAULT_FILE:
        swarm_file(swarm);
        break;
    case FAULT_PART:
        swarm_part(swarm, a, b);
        break;
    case FAULT_CLONE:
        swarm_clone(swarm, a);
        break;
    case FAULT_MEMBER:
        swarm_member(swarm, a, b);
        break;
    case FAULT_CONTAINER:
        swarm_container(swarm, a, b);
        break;
    case FAULT_HOLD:
        hold_back(swarm, a, b);
        break;
    case FAULT_SCENE:
        swarm_scene(swarm);
        break;
    case FAULT_QUIET:
        cluster_run(swarm->cluster, draw(swarm, judge_convergence_ns(&swarm->judge) * 2));
        break;
    case FAULT_CUT_ONE_WAY:
    case FAULT_CUT:
    case FAULT_SPLIT:
    case FAULT_ISOLATE:
    case FAULT_JOIN:
    case FAULT_WEATHER:
        fault_of_network(swarm, fault, a, b);
        break;
    default:
        fault_of_node(swarm, (enum fault)fault, a);
        break;
    }
}

void swarm_clear_up(struct swarm *swarm)
{
    struct cluster *cluster = swarm->cluster;
    swarm_mend_parts(swarm);
    set_conditions(swarm, true);
    join_all(swarm);
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        cluster_link(cluster, node, true);
        cluster_refuse(cluster, node, 0);
        cluster_keep(cluster, node, 0);
    }
    judge_paths(&swarm->judge);
}

/* Is the node waiting for the kernel in place of its keeper? [SPEC R46] */
static bool is_orphan(const struct cluster *cluster, uint8_t node)
{
    return cluster_is_alive(cluster, node) && !cluster_has_keeper(cluster, node);
}

static bool has_leftovers(const struct cluster *cluster, uint8_t node)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(cluster); vip++) {
        if (!cluster_is_alive(cluster, node) && cluster_has_address(cluster, node, vip)) {
            return true;
        }
    }
    return false;
}

/* Waits until the kernel has ended that condition on all nodes, for as long as a sole holder's
 * address may last [SPEC S3]. With a longer kernel_lease, an operator then reboots the host. */
static void outwait(struct swarm *swarm, bool (*lasts)(const struct cluster *, uint8_t))
{
    struct cluster *cluster = swarm->cluster;
    unsigned waited_s = 0;
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        for (; waited_s <= SOLE_S + 2 && lasts(cluster, node); waited_s++) {
            cluster_run(cluster, NS_PER_S);
        }
        if (lasts(cluster, node) && cluster_kernel_lease_ns(cluster) > SOLE_NS / 2) {
            say(swarm, "is rebooted", node);
            judge_fault(&swarm->judge);
            cluster_crash(cluster, node);
            judge_fault(&swarm->judge);
        }
    }
}

static void heal(struct swarm *swarm)
{
    struct cluster *cluster = swarm->cluster;
    journal_say(swarm->judge.journal, cluster_now(cluster), "everything heals");
    swarm_clear_up(swarm);
    swarm_attend(swarm);
    /* Let stalls and shutdowns finish. */
    cluster_run(cluster, 9 * NS_PER_S + 4 * judge_detection_ns(&swarm->judge));
    outwait(swarm, is_orphan);
    swarm_finish_files(swarm);
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        bool is_seed = swarm->has_seed && node == CLUSTER_SEED;
        if (!cluster_is_alive(cluster, node) && (chance(swarm, 70) || is_seed)) {
            swarm_start(swarm, node);
        }
    }
    swarm_attend(swarm);
    judge_fault(&swarm->judge);
    outwait(swarm, has_leftovers);
}

/* Returns the time until the cluster has converged after the last back-off. */
static uint64_t back_off_left_ns(const struct swarm *swarm)
{
    const struct judge *judge = &swarm->judge;
    const uint64_t end_ns = judge->backoff_until_ns + judge_convergence_ns(judge);
    const uint64_t now_ns = cluster_now(swarm->cluster);
    return judge->backoff_until_ns != 0 && now_ns < end_ns ? end_ns - now_ns : 0;
}

static bool may_converge_later(struct judge *judge, uint8_t vip)
{
    return judge_excuses(judge, EXCUSE_REJOIN, judge_rejoin_ns(judge, vip)) ||
           judge_excuses(judge, EXCUSE_UNSHARED, judge_unshared_ns(judge)) ||
           (judge_excuses(judge, EXCUSE_UNPROVEN, judge_unproven_ns(judge, vip)) &&
            oracle_holders(judge, vip) != 0);
}

void swarm_converge(struct swarm *swarm)
{
    struct judge *judge = &swarm->judge;
    swarm_await_members(swarm);
    cluster_run(swarm->cluster, judge_convergence_ns(judge));
    if (judge->broken == RULE_NONE && judge_is_patient(judge) &&
        judge_excuses(judge, EXCUSE_SLOW_DEATH, cluster_now(swarm->cluster))) {
        cluster_run(swarm->cluster, MISSED_BEATS * judge_slow_ns(judge));
        judge_fault(judge);
        cluster_run(swarm->cluster, judge_convergence_ns(judge));
    }
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        while (judge->broken == RULE_NONE && may_converge_later(judge, vip)) {
            cluster_run(swarm->cluster, judge_convergence_ns(judge));
        }
    }
    /* The end of one back-off may start another, but not for ever. */
    for (unsigned left = BACK_OFFS_MAX;
         judge->broken == RULE_NONE && back_off_left_ns(swarm) > 0 &&
         judge_excuses(judge, EXCUSE_BACK_OFF, judge->backoff_until_ns);
         left--) {
        if (left == 0) {
            judge_break(judge, RULE_CONVERGE, 0, 0);
        }
        cluster_run(swarm->cluster, back_off_left_ns(swarm));
    }
    oracle_check(judge);
}

static void recover(struct swarm *swarm)
{
    struct judge *judge = &swarm->judge;
    heal(swarm);
    swarm_converge(swarm);
    if (swarm->waits && judge->broken == RULE_NONE) {
        /* Wait until every standby has verified the holder, and then check again. */
        cluster_run(swarm->cluster, judge_verify_ns(judge) + judge_slow_ns(judge));
        oracle_check(judge);
    }
    swarm_open_scenes(swarm);
    swarm_steer(swarm);
    swarm_service_scene(swarm);
    swarm_newcomer(swarm);
    cluster_run(swarm->cluster, draw(swarm, 2 * judge_convergence_ns(judge)));
    swarm_short_lease_ends(swarm);
    swarm_calm_scenes(swarm);
}

static void begin(struct swarm *swarm, const struct cluster_config *config)
{
    for (unsigned fault = 0; fault < FAULT_COUNT; fault++) {
        swarm->weights += swarm->weight[fault];
    }
    swarm->cluster = cluster_new(config);
    swarm->judge.cluster = swarm->cluster;
    swarm->judge.attacker = swarm->attacker;
    swarm->judge.exact_clocks = swarm->clock_ppm == 0;
    swarm->judge.kernel_ns = swarm->kernel_ns * config->vip_count;
    swarm->judge.spreads = swarm->spreads;
    /* All VIPs of a group are in one mode. */
    swarm->judge.grouped = swarm->files.mixed ? 0 : swarm->grouped;
    swarm->judge.has_check = swarm->has_check;
    /* These derive from the weight, so that a seed's other draws stay the same. */
    swarm->judge.check_is_role = swarm->has_check && swarm->weight_of_check % 4 == 0;
    swarm->judge.first_vip_differs = swarm->judge.grouped == 0 && swarm->weight_of_check % 3 == 1;
    swarm->judge.weight_of_check = swarm->judge.check_is_role ? 0 : swarm->weight_of_check;
    cluster_slow_kernel(swarm->cluster, swarm->kernel_ns);
    cluster_late_keepers(swarm->cluster, swarm->keeper_late_ns);
    swarm->judge.keeper_late_ns = swarm->keeper_late_ns;
    if (swarm->attacker) {
        cluster_record(swarm->cluster);
    }
    set_conditions(swarm, true);
    swarm_first_files(swarm);
    for (uint8_t node = 0; node < config->node_count; node++) {
        set_clock(swarm, node);
        swarm_first_containers(swarm, node);
        if (chance(swarm, 90)) {
            swarm_start(swarm, node);
        }
        cluster_run(swarm->cluster, chance(swarm, 50) ? 0 : draw(swarm, MS(2000)));
    }
}

static void pause_between_faults(struct swarm *swarm)
{
    const uint64_t span_ns = draw(swarm, 2 * swarm->pause_ns);
    const uint64_t reaction_ns = draw(swarm, 2 * judge_slow_ns(&swarm->judge));
    if (reaction_ns >= span_ns) {
        swarm_pause(swarm, span_ns);
        return;
    }
    swarm_pause(swarm, reaction_ns);
    swarm_attend(swarm);
    cluster_run(swarm->cluster, span_ns - reaction_ns);
}

static void faults(struct swarm *swarm)
{
    for (uint64_t i = 5 + draw(swarm, 60); i > 0 && swarm->judge.broken == RULE_NONE; i--) {
        pause_between_faults(swarm);
        one_fault(swarm);
        swarm_note_leftovers(swarm);
    }
}

/* The cost grows with the square of the cluster size, so large clusters run for less time. */
static uint64_t span_of(const struct swarm *swarm, const struct swarm_config *config)
{
    unsigned most = MANY_LEAST - 1;
    bool shorter = swarm->many != 0 && config->nodes == 0;
    return shorter ? config->span_ns * most * most / (swarm->many * swarm->many) : config->span_ns;
}

void swarm_run(const struct swarm_config *config, struct journal *journal, struct swarm_result *ret)
{
    struct swarm *swarm = calloc(1, sizeof *swarm);
    if (swarm == nullptr) {
        abort();
    }
    struct cluster_config cluster_config;
    swarm_draw(swarm, config, journal, &cluster_config);
    begin(swarm, &cluster_config);
    while (swarm->judge.broken == RULE_NONE &&
           cluster_now(swarm->cluster) < span_of(swarm, config)) {
        faults(swarm);
        if (swarm->judge.broken == RULE_NONE) {
            recover(swarm);
        }
    }
    swarm_slow_checks(swarm);
    swarm_old_data_scenes(swarm);
    *ret = (struct swarm_result){.broken = swarm->judge.broken,
                                 .node = swarm->judge.broken_node,
                                 .vip = swarm->judge.broken_vip,
                                 .span_ns = cluster_now(swarm->cluster),
                                 .hash = cluster_hash(swarm->cluster),
                                 .features = swarm->features};
    cluster_free(swarm->cluster);
    free(swarm);
}
