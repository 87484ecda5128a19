// SPDX-License-Identifier: MIT
/*
 * Recovery as a property of random clusters [SPEC R166]. The first round moves the VIP at most once
 * per node, and finds any node that has worked since the outage began. After any history of faults,
 * the later rounds find a node that works, with few moves.
 *
 * VG_RUNS sets the number of seeds.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "cluster_files.h"
#include "common/array.h"
#include "recovery_site.h"

#define RUNS    40
#define OUTAGES 4

#define EVENTS_MAX      10
#define SLOWEST_START_S 240

#define EXPECT(site, condition) expect(site, condition, #condition)

static void expect(const struct site *site, bool holds, const char *text)
{
    if (!holds) {
        fail_msg("seed %u: expected %s", (unsigned)site->config.seed, text);
    }
}

static unsigned draw(uint64_t *state, unsigned count)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (unsigned)(*state >> 33) % count;
}

static void draw_site(struct site *site, uint64_t *random)
{
    struct cluster_config *config = &site->config;

    site->layout = (enum layout)draw(random, LAYOUT_COUNT);
    config->node_count = (uint8_t)(2 + draw(random, SITE_NODES_MAX - 1));
    config->mode = config->node_count > 2 && draw(random, 2) == 0 ? VIP_QUORUM : VIP_AVAILABLE;
    config->fail_open = true;
    /* VIPs that share a check must stay together, or two nodes would have served last. */
    const bool may_divide = site->layout != SHARED_CHECK;
    config->preempt = draw(random, 4) != 0 || !may_divide;
    config->preempt_delay_ns = draw(random, 4) == 0 ? 5 * NS_PER_S : 0;
    const bool are_equal = may_divide && draw(random, 2) == 0;
    config->spread = are_equal && draw(random, 2) == 0;
    for (uint8_t node = 0; node < config->node_count; node++) {
        config->priority[node] = (uint8_t)(are_equal ? 100 : 100 + 10 * draw(random, 9) + node);
    }
}

/* --- the first round --- */

/* Breaks the holder's service, and draws those of the others. Returns true if one of them works. */
static bool draw_faults(struct site *site, uint64_t *random)
{
    bool one_works = false;

    for (uint8_t node = 0; node < site->config.node_count; node++) {
        const unsigned first = node == site_holder(site) ? FAILS_TO_START : WORKS;

        site->nodes[node].service = (enum service)(first + draw(random, SERVICE_COUNT - first));
        one_works = one_works || site->nodes[node].service < FAILS_TO_START;
    }
    return one_works;
}

static void run_outage(struct site *site, uint64_t *random)
{
    const uint8_t last = site_holder(site);
    const unsigned all_tries_s = site->config.node_count * (unsigned)TRY_S;
    const bool one_works = draw_faults(site, random);
    const bool is_hiccup = draw(random, 2) == 0;

    site->moves[0] = site->moves[1] = 0;
    if (is_hiccup) {
        site_run(site, 1 + draw(random, TRY_S));
        site->nodes[last].service = WORKS;
    }
    if (is_hiccup || one_works) {
        site_run(site, all_tries_s);
    } else {
        for (unsigned second = 0;
             second < all_tries_s && site->moves[site->vip] < site->config.node_count; second++) {
            site_run(site, 1);
        }
        site_run(site, GOOD_MINUTE_S); /* the pause */
        EXPECT(site, site_holder(site) == last);
        EXPECT(site, site->moves[site->vip] == site->config.node_count);
        site->nodes[last].service = WORKS;
    }
    for (unsigned second = 0; second < GOOD_MINUTE_S; second++) {
        EXPECT(site, site_is_served(site));
        site_run(site, 1);
    }
    EXPECT(site, site->moves[site->vip] <= site->config.node_count);
    EXPECT(site, site->layout != OTHER_VIP || site->config.spread || site->moves[0] == 0);
    EXPECT(site, cluster_dual_ns(site->cluster) == 0);
}

static void run_outages(struct site *site, uint64_t *random)
{
    for (unsigned outage = 0; outage < OUTAGES; outage++) {
        run_outage(site, random);
    }
}

/* --- any history --- */

struct history {
    struct site *site;
    uint64_t *random;
    bool is_cut;
    unsigned served_s; /* by one healthy holder, without a break */
    unsigned outage_s; /* since the last good minute */
};

static bool is_trying(const struct site *site, uint8_t node)
{
    struct check_view view = {};

    if (cluster_is_alive(site->cluster, node)) {
        core_view_check(cluster_core(site->cluster, node), SERVICE_CHECK, (struct mono){}, &view);
    }
    return view.is_retried;
}

static void pass_second(struct history *history)
{
    struct site *site = history->site;
    const uint8_t holder = site_holder(site);

    site_run(site, 1);
    const bool is_well = !history->is_cut && site_is_served(site) && site_holder(site) == holder &&
                         !site_warns_of(site, holder);

    history->served_s = is_well ? history->served_s + 1 : 0;
    history->outage_s = history->served_s >= GOOD_MINUTE_S ? 0 : history->outage_s + 1;
    /* Two seconds let the news of the holder's health reach every node. */
    for (uint8_t node = 0; history->served_s > 2 && node < site->config.node_count; node++) {
        EXPECT(site, !is_trying(site, node));
    }
}

static void pass(struct history *history, unsigned seconds)
{
    for (unsigned second = 0; second < seconds; second++) {
        pass_second(history);
    }
}

static void pass_a_while(struct history *history)
{
    pass(history, 2 + draw(history->random, draw(history->random, 8) == 0 ? 600 : 60));
}

static void break_services(struct history *history)
{
    for (uint8_t node = 0; node < history->site->config.node_count; node++) {
        history->site->nodes[node].service =
            (enum service)(FAILS_TO_START + draw(history->random, SERVICE_COUNT - FAILS_TO_START));
    }
}

static void change_service(struct history *history, uint8_t node)
{
    history->site->nodes[node].service = (enum service)draw(history->random, SERVICE_COUNT);
}

static void end_service(struct history *history, uint8_t node)
{
    history->site->nodes[node].has_exited = true;
}

static void restart(struct history *history, uint8_t node)
{
    static void (*const ends[])(struct cluster *, uint8_t) = {cluster_stop, cluster_kill,
                                                              cluster_crash};
    struct cluster *cluster = history->site->cluster;

    ends[draw(history->random, ARRAY_SIZE(ends))](cluster, node);
    do {
        pass_a_while(history);
    } while (cluster_is_alive(cluster, node));
    cluster_start(cluster, node);
}

static void reload(struct history *history, uint8_t node)
{
    struct site *site = history->site;

    cluster_set_priority(site->cluster, node,
                         (uint8_t)(100 + 10 * draw(history->random, 9) + node));
    EXPECT(site, cluster_reload(site->cluster, node));
}

static void cut(struct history *history, uint8_t node)
{
    struct cluster *cluster = history->site->cluster;

    history->is_cut = true;
    if (draw(history->random, 2) == 0) {
        cluster_link(cluster, node, false);
        pass_a_while(history);
        cluster_link(cluster, node, true);
    } else {
        cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, true);
        pass_a_while(history);
        cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, false);
    }
    history->is_cut = false;
}

static void drain(struct history *history, uint8_t node)
{
    cluster_drain_vips(history->site->cluster, node, (1U << history->site->config.vip_count) - 1);
    pass_a_while(history);
    cluster_drain_vips(history->site->cluster, node, 0);
}

/* Each node may be left with a try, and may be in its first round, whatever the others count. */
static void expect_few_moves(struct history *history, unsigned seconds)
{
    struct site *site = history->site;
    unsigned rounds = 2;

    for (unsigned pause_s = FIRST_PAUSE_S; pause_s <= seconds; pause_s *= 2) {
        rounds++;
    }
    site->moves[site->vip] = 0;
    pass(history, seconds);
    EXPECT(site, site->moves[site->vip] <= rounds * site->config.node_count);
}

/* Returns the length of all rounds up to the first later one that allows for such a start. */
static unsigned rounds_s(const struct site *site, unsigned start_s)
{
    unsigned ret = site->config.node_count * (unsigned)TRY_S;
    unsigned allowed_s = REACTION_S;

    do {
        allowed_s *= 2; /* which is also the pause before that round */
        ret += (site->config.node_count + 1U) * allowed_s;
    } while (allowed_s < start_s + 3);
    return ret;
}

static void expect_recovery(struct history *history)
{
    struct site *site = history->site;
    struct site_node *repaired = &site->nodes[draw(history->random, site->config.node_count)];

    repaired->service = WORKS;
    repaired->start_s =
        draw(history->random, 2) == 0 ? 0 : 1 + draw(history->random, SLOWEST_START_S);
    const unsigned limit_s = 3 * history->outage_s + rounds_s(site, repaired->start_s);

    history->served_s = 0;
    for (unsigned second = 0; history->served_s < GOOD_MINUTE_S; second++) {
        EXPECT(site, second - history->served_s <= limit_s);
        pass_second(history);
    }
    pass(history, 2 * FIRST_PAUSE_S);
    EXPECT(site, history->served_s == GOOD_MINUTE_S + 2 * FIRST_PAUSE_S);
}

static void run_history(struct site *site, uint64_t *random)
{
    static void (*const events[])(struct history *, uint8_t) = {
        change_service, end_service, restart, reload, cut, drain};
    struct history history = {.site = site, .random = random};

    break_services(&history);
    for (unsigned left = draw(random, EVENTS_MAX + 1); left > 0; left--) {
        const uint8_t node = (uint8_t)draw(random, site->config.node_count);

        events[draw(random, ARRAY_SIZE(events))](&history, node);
        pass_a_while(&history);
    }
    break_services(&history);
    expect_few_moves(&history, draw(random, draw(random, 8) == 0 ? 3600 : 120));
    expect_recovery(&history);
    EXPECT(site, site->config.mode != VIP_QUORUM || cluster_dual_ns(site->cluster) == 0);
}

static void run_seeds(void (*run)(struct site *site, uint64_t *random))
{
    const char *wanted = getenv("VG_RUNS");
    const uint64_t runs = wanted != nullptr ? strtoull(wanted, nullptr, 10) : RUNS;

    for (uint64_t seed = 1; seed <= runs; seed++) {
        struct site site = {.config.seed = seed};
        uint64_t random = seed;

        draw_site(&site, &random);
        site_start(&site);
        EXPECT(&site, site_is_served(&site));
        cluster_loss(site.cluster, draw(&random, 3));
        run(&site, &random);
        cluster_free(site.cluster);
    }
}

static void test_the_first_round_moves_the_vip_at_most_once_per_node(void **)
{
    run_seeds(run_outages);
}

static void test_clients_are_served_again_after_any_history(void **)
{
    run_seeds(run_history);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_first_round_moves_the_vip_at_most_once_per_node),
        cmocka_unit_test(test_clients_are_served_again_after_any_history),
    };
    return cmocka_run_group_tests_name("core_recovery_random", tests, nullptr, nullptr);
}
