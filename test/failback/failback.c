// SPDX-License-Identifier: MIT
/*
 * A VIP that does not fail back never does, however that is written [SPEC R53, R67, R150, R168].
 *
 * Each seed draws a setup and a history of faults and commands, and runs it in three clusters, one
 * for each spelling. judge.c has the properties that each must keep, and says where they may
 * differ. The seeds begin at VG_FIRST, and VG_RUNS scales their number. VG_SEED replays one, and
 * traces the spelling that VG_TRACE names.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "judge.h"

constexpr unsigned STEPS = 14;
constexpr unsigned WEIGHT_MAX = 60;

static const struct {
    const char *name;
    const char *end;
    unsigned weight;
} kinds[KIND_COUNT] = {
    [KIND_STOP] = {"stop", "start", 3},        [KIND_KILL] = {"kill", "start", 2},
    [KIND_CRASH] = {"crash", "boot", 3},       [KIND_FREEZE] = {"freeze", "resume", 1},
    [KIND_SUSPEND] = {"suspend", "resume", 1}, [KIND_STALL] = {"stall", "resume", 1},
    [KIND_DOWN] = {"down", "up", 3},           [KIND_CUT] = {"cut", "heal", 5},
    [KIND_FAIL] = {"fail", "recover", 6},      [KIND_WEIGH] = {"weigh", "unweigh", 10},
    [KIND_DRAIN] = {"drain", "undrain", 3},    [KIND_DEMOTE] = {"demote", "promote", 4},
    [KIND_TAKE] = {"take", nullptr, 15},       [KIND_RELEASE] = {"release", nullptr, 2},
    [KIND_RELOAD] = {"reload", nullptr, 1},    [KIND_RESPELL] = {"respell", nullptr, 40},
    [KIND_WAIT] = {"wait", nullptr, 25},
};

struct history {
    uint64_t seed;
    unsigned short random[3];
    struct world worlds[SPELLING_COUNT];
    struct judge judges[SPELLING_COUNT];
    uint64_t compared; /* bitmask of the spellings that must still match `preempt = false` */
    char text[STEPS * 48];
};

static unsigned draw(struct history *history, unsigned count)
{
    return (unsigned)(erand48(history->random) * count);
}

/* --- Drawing steps --- */

static bool is_pause(enum kind kind)
{
    return kind >= KIND_FREEZE && kind <= KIND_STALL;
}

static bool is_possible(const struct world *world, const struct step *step)
{
    const struct setup *setup = &world->setup;
    const uint64_t nodes = step->hits_all ? world_nodes(world) : BIT(step->node);
    const bool needs_daemon = step->kind <= KIND_STALL ? !step->ends : step->kind >= KIND_TAKE;
    if ((needs_daemon && (facts_absent(&world->facts) & nodes) != 0) ||
        (step->hits_all && (world->facts.in[step->kind] & nodes) != 0)) {
        return false;
    }
    /* A holder notices a cut only by losing its last peer [SPEC R67]. */
    if (step->kind == KIND_CUT && !step->ends) {
        return (world_reachable(world, &world->facts) & ~BIT(step->node)) != 0;
    }
    if (step->kind == KIND_DEMOTE || step->kind == KIND_WAIT) {
        const int primaries =
            __builtin_popcountll(world_nodes(world) & ~world->facts.in[KIND_DEMOTE]);
        return setup->has_role_check && (step->kind == KIND_DEMOTE || primaries > 1);
    }
    if (step->kind == KIND_WEIGH) {
        return (setup->weighted & nodes) != 0;
    }
    return step->kind != KIND_RESPELL || setup->is_respelt;
}

/* Most faults hit the holder, and end soon. A vacant VIP calls for a promotion. */
static unsigned weigh_step(const struct facts *facts, const struct step *step)
{
    if (step->ends) {
        return step->kind == KIND_DEMOTE && facts->servers != 0 ? WEIGHT_MAX / 3 : WEIGHT_MAX;
    }
    const bool hits_holder = step->kind < KIND_TAKE && (facts->servers & BIT(step->node)) != 0;
    return kinds[step->kind].weight * (hits_holder ? 3U : 1U);
}

static struct step draw_step(struct history *history)
{
    const struct world *world = &history->worlds[SPELLING_OFF];
    for (;;) {
        struct step step = {.kind = (enum kind)draw(history, KIND_COUNT)};
        step.node = (uint8_t)draw(history, world->setup.node_count);
        if (step.kind == KIND_RESPELL) {
            step.shift = (uint8_t)(1 + draw(history, SPELLING_COUNT - 1));
        }
        if (step.kind < KIND_TAKE) {
            const bool may_hit_all =
                step.kind == KIND_CRASH || (step.kind >= KIND_DOWN && step.kind <= KIND_FAIL);
            step.ends = (world->facts.in[step.kind] & BIT(step.node)) != 0;
            step.hits_all = may_hit_all && !step.ends && draw(history, 10) == 0;
            /* A holder does not notice a brief cut [SPEC R67]. */
            step.is_brief = !step.ends && step.kind != KIND_CUT && draw(history, 5) == 0;
        }
        if (draw(history, WEIGHT_MAX) < weigh_step(&world->facts, &step) &&
            is_possible(world, &step)) {
            return step;
        }
    }
}

/* --- Running a history --- */

static void describe(struct history *history, const struct step *step)
{
    const size_t used = strlen(history->text);
    char servers[SPELLING_COUNT][SETUP_NODES_MAX + 1] = {};
    for (enum spelling spelling = 0; spelling < SPELLING_COUNT; spelling++) {
        EACH_BIT (node, history->worlds[spelling].facts.servers) {
            servers[spelling][strlen(servers[spelling])] = setup_node_name(node)[0];
        }
    }
    (void)snprintf(history->text + used, sizeof history->text - used, "%8s %s%-8s %5s %5s %5s\n",
                   step->ends ? kinds[step->kind].end : kinds[step->kind].name,
                   setup_node_name(step->node),
                   step->hits_all   ? " and all"
                   : step->is_brief ? " briefly"
                                    : "",
                   servers[0], servers[1], servers[2]);
}

static void report(const struct history *history, enum spelling spelling, const char *fault)
{
    print_error("%18s false never stays\n%s", "", history->text);
    fail_msg("%s (VG_SEED=%llu VG_TRACE=%s replays it)", fault, (unsigned long long)history->seed,
             setup_spelling_name(spelling));
}

static void run_step(struct history *history, const struct step *step)
{
    for (enum spelling spelling = 0; spelling < SPELLING_COUNT; spelling++) {
        world_step(&history->worlds[spelling], step);
    }
    describe(history, step);
    const uint64_t usual = history->worlds[SPELLING_OFF].facts.servers;
    for (enum spelling spelling = 0; spelling < SPELLING_COUNT; spelling++) {
        const struct world *world = &history->worlds[spelling];
        struct judge *judge = &history->judges[spelling];
        const bool may_differ = judge_may_differ(judge, world, step);
        const char *fault = judge_step(judge, world, step);
        if (fault != nullptr) {
            report(history, spelling, fault);
        }
        if (world->facts.servers != usual && may_differ) {
            history->compared &= ~BIT(spelling);
        }
        if (world->facts.servers != usual && !step->is_brief &&
            (history->compared & BIT(spelling)) != 0) {
            report(history, spelling, "the holder differs from that with preempt = false");
        }
    }
}

static void draw_setup(struct history *history, struct setup *setup)
{
    if (setup->node_count == 0) {
        setup->node_count = (uint8_t)(2 + draw(history, 2));
    }
    setup->is_quorum = setup->node_count == 3 && draw(history, 3) == 0;
    setup->has_pause_tolerance = !setup->is_quorum && draw(history, 2) == 0;
    setup->has_startup_delay = draw(history, 4) == 0;
}

static void run_history(struct setup setup, uint64_t seed)
{
    struct history *history = calloc(1, sizeof *history);
    const char *traced = getenv("VG_TRACE");
    assert_non_null(history);
    history->seed = seed;
    /* Consecutive seeds would begin with similar draws. */
    const uint64_t mixed = seed * UINT64_C(0x9E3779B97F4A7C15) >> 16;
    memcpy(history->random, &mixed, sizeof history->random);
    history->compared = setup.is_respelt ? 0 : BIT(SPELLING_NEVER) | BIT(SPELLING_STAYS);
    draw_setup(history, &setup);
    for (enum spelling spelling = 0; spelling < SPELLING_COUNT; spelling++) {
        struct world *world = &history->worlds[spelling];
        const bool traces = traced != nullptr && strcmp(traced, setup_spelling_name(spelling)) == 0;
        world->setup = setup;
        world_start(world, spelling, seed, traces ? stdout : nullptr);
        judge_start(&history->judges[spelling], world);
    }
    for (unsigned count = 0; count < STEPS; count++) {
        struct step step = draw_step(history);
        run_step(history, &step);
        if (step.is_brief || step.hits_all || is_pause(step.kind)) {
            step.ends = true;
            step.is_brief = false;
            run_step(history, &step);
            count++;
        }
    }
    for (enum spelling spelling = 0; spelling < SPELLING_COUNT; spelling++) {
        cluster_free(history->worlds[spelling].cluster);
    }
    free(history);
}

static uint64_t read_number(const char *name, uint64_t fallback)
{
    const char *text = getenv(name);
    return text != nullptr ? strtoull(text, nullptr, 10) : fallback;
}

/* `shares` is for setups whose faults take more steps to show. */
static void run_histories(unsigned shares, struct setup setup)
{
    const uint64_t first = read_number("VG_SEED", read_number("VG_FIRST", 1));
    const uint64_t runs = getenv("VG_SEED") != nullptr ? 1 : shares * read_number("VG_RUNS", 10);
    for (uint64_t seed = first; seed < first + runs; seed++) {
        run_history(setup, seed);
    }
}

/* --- The setups --- */

static void test_one_vip_stays_on_its_holder(void **)
{
    run_histories(1, (struct setup){});
}

static void test_a_weight_moves_only_a_vip_that_stays(void **)
{
    run_histories(1, (struct setup){.weighted = BIT(0) | BIT(1) | BIT(2)});
    run_histories(1, (struct setup){.weighted = BIT(0)});
    run_histories(1, (struct setup){.weighted = BIT(1)});
}

static void test_the_setting_of_any_vip_holds_for_its_group(void **)
{
    for (uint8_t unspelt = 0; unspelt <= BIT(1); unspelt++) {
        run_histories(1,
                      (struct setup){.is_group = true, .unspelt = unspelt, .weighted = BIT(3) - 1});
    }
}

static void test_a_pair_needs_the_setting_only_on_the_preferred_node(void **)
{
    run_histories(4, (struct setup){.node_count = 2, .only_preferred = true});
}

static void test_a_reload_to_another_spelling_moves_nothing(void **)
{
    run_histories(2, (struct setup){.is_respelt = true});
}

static void test_a_second_primary_gets_the_vip_only_by_a_take(void **)
{
    run_histories(4, (struct setup){.has_role_check = true});
    run_histories(1, (struct setup){.has_role_check = true, .is_group = true, .unspelt = BIT(1)});
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_one_vip_stays_on_its_holder),
        cmocka_unit_test(test_a_weight_moves_only_a_vip_that_stays),
        cmocka_unit_test(test_the_setting_of_any_vip_holds_for_its_group),
        cmocka_unit_test(test_a_pair_needs_the_setting_only_on_the_preferred_node),
        cmocka_unit_test(test_a_reload_to_another_spelling_moves_nothing),
        cmocka_unit_test(test_a_second_primary_gets_the_vip_only_by_a_take),
    };
    if (argc > 1) {
        cmocka_set_test_filter(argv[1]);
    }
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
