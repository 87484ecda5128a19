// SPDX-License-Identifier: MIT
/*
 * Recovery as a property of clusters with random service faults [SPEC R166]. Each outage moves the
 * VIP at most once per node. After a good minute, clients are served again if another node has
 * worked since the outage began, or once the node that served last works again.
 *
 * VG_RUNS sets the number of seeds.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "recovery_site.h"

#define RUNS    40
#define OUTAGES 4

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
    site_run(site, all_tries_s);
    if (!is_hiccup && !one_works) {
        site_run(site, GOOD_MINUTE_S); /* nothing may start another round */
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

static void test_clients_are_served_again_after_a_bounded_number_of_moves(void **unused)
{
    const char *wanted = getenv("VG_RUNS");
    const uint64_t runs = wanted != NULL ? strtoull(wanted, NULL, 10) : RUNS;

    (void)unused;
    for (uint64_t seed = 1; seed <= runs; seed++) {
        struct site site = {.config.seed = seed};
        uint64_t random = seed;

        draw_site(&site, &random);
        site_start(&site);
        EXPECT(&site, site_is_served(&site));
        cluster_loss(site.cluster, draw(&random, 3));
        for (unsigned outage = 0; outage < OUTAGES; outage++) {
            run_outage(&site, &random);
        }
        cluster_free(site.cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_clients_are_served_again_after_a_bounded_number_of_moves),
    };
    return cmocka_run_group_tests_name("core_recovery_random", tests, NULL, NULL);
}
