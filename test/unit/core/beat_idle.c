// SPDX-License-Identifier: MIT
/* What an idle cluster leaves out, and that no fault is handled worse for it [SPEC R145, R146].
 * Node 0 has the highest priority. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define T_NS      (100 * NS_PER_MS)
#define SLOW_NS   (10 * T_NS)
#define SETTLE_NS (20 * NS_PER_S) /* voters abstain at first */
#define BEATS     160U
#define PHASES    20U
#define ON(node)  (UINT64_C(1) << (node))

static struct cluster *start(struct cluster_config config)
{
    config.vip_count = 1;
    config.interval_ns = T_NS;
    config.preempt = true;
    for (uint8_t node = 0; node < config.node_count; node++) {
        config.priority[node] = (uint8_t)(120 - node);
    }
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < config.node_count; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, SETTLE_NS);
    return cluster;
}

static struct cluster *start_quorum(uint8_t nodes)
{
    return start((struct cluster_config){.node_count = nodes, .mode = VIP_QUORUM});
}

/* Returns how many of the holder's next BEATS heartbeats request the voter's vote. */
static uint64_t requests_to(struct cluster *cluster, uint8_t voter)
{
    uint64_t before = cluster_questions(cluster, 0, voter);
    cluster_run(cluster, BEATS * T_NS);
    return cluster_questions(cluster, 0, voter) - before;
}

static void test_voters_take_turns_and_no_vote_lapses(void **)
{
    for (uint8_t nodes = 3; nodes <= 5; nodes += 2) {
        struct cluster *cluster = start_quorum(nodes);
        for (uint8_t voter = 1; voter < nodes; voter++) {
            assert_in_range(requests_to(cluster, voter), BEATS / 2 - 1, BEATS / 2 + 4);
        }
        for (unsigned ms = 0; ms < 1000; ms++) {
            struct vip_view view;
            cluster_run(cluster, NS_PER_MS);
            cluster_view_vip(cluster, 0, 0, &view);
            assert_int_equal(view.votes_granted, nodes);
        }
        cluster_free(cluster);
    }
}

static void test_every_voter_is_asked_if_one_is_dead_or_distant(void **)
{
    const struct cluster_conditions far = {.delay_ns = T_NS / 10};
    struct cluster *cluster = start_quorum(3);
    cluster_set_path(cluster, 2, 0, &far);
    cluster_run(cluster, SETTLE_NS);
    assert_in_range(requests_to(cluster, 1), BEATS - 1, BEATS + 1);
    cluster_crash(cluster, 2);
    cluster_run(cluster, SETTLE_NS);
    assert_true(requests_to(cluster, 1) >= BEATS - 1);
    cluster_free(cluster);
}

static void test_a_voter_that_fails_on_its_turn_costs_no_address(void **)
{
    for (unsigned phase = 0; phase < PHASES; phase++) {
        struct cluster *cluster = start_quorum(3);
        cluster_run(cluster, 2 * T_NS * phase / PHASES);
        cluster_mark(cluster);
        cluster_crash(cluster, 1);
        cluster_stall(cluster, 0, 6 * T_NS / 10);
        cluster_run(cluster, 5 * SLOW_NS);
        assert_int_equal(cluster_holders(cluster, 0), ON(0));
        assert_int_equal(cluster_gap_ns(cluster, 0), 0);
        cluster_free(cluster);
    }
}

/* Whichever voter was asked last, the takeover waits for the lease and for nothing else. */
static void test_a_failover_takes_as_long_after_either_turn(void **)
{
    uint64_t total_ns = 0;
    for (unsigned phase = 0; phase < PHASES; phase++) {
        struct cluster *cluster = start_quorum(3);
        cluster_run(cluster, 2 * T_NS * phase / PHASES + T_NS / PHASES);
        cluster_mark(cluster);
        cluster_crash(cluster, 0);
        cluster_run(cluster, SLOW_NS);
        assert_int_equal(cluster_holders(cluster, 0), ON(1));
        total_ns += cluster_gap_ns(cluster, 0);
        cluster_free(cluster);
    }
    assert_in_range(total_ns / PHASES, 19 * T_NS / 10, 2 * T_NS + 5 * NS_PER_MS);
}

static void pool(void *, uint8_t, struct core_config *config)
{
    config->vips[0].is_pooled = true;
}

static void run_container(struct cluster *cluster, uint8_t node)
{
    const struct tenants tenants[VIPS_MAX] = {
        {.count = 1, .is_ready = true, .created_s = 1, .services = {7}}};
    cluster_tenants(cluster, node, tenants);
}

/* Starts a pool whose only container is on node 1, and runs into that phase of a slow beat. */
static struct cluster *start_pool(unsigned phase)
{
    struct cluster *cluster = start((struct cluster_config){.node_count = 3, .configure = pool});
    run_container(cluster, 1);
    cluster_run(cluster, SETTLE_NS + SLOW_NS * phase / PHASES);
    assert_int_equal(cluster_holders(cluster, 0), ON(1));
    cluster_mark(cluster);
    return cluster;
}

static uint64_t datagrams_per_slow_beat(struct cluster *cluster)
{
    uint64_t before = cluster_datagrams(cluster);
    cluster_run(cluster, 16 * SLOW_NS);
    return (cluster_datagrams(cluster) - before) / 16;
}

static void test_a_pool_address_needs_fast_heartbeats_only_with_a_standby(void **)
{
    struct cluster *cluster = start_pool(0);
    assert_in_range(datagrams_per_slow_beat(cluster), 6, 8);
    run_container(cluster, 2);
    assert_in_range(datagrams_per_slow_beat(cluster), 24, 26);
    assert_int_equal(cluster_gap_ns(cluster, 0), 0);
    cluster_free(cluster);
}

static void test_a_new_standby_takes_over_as_fast_as_any(void **)
{
    for (unsigned phase = 0; phase < PHASES; phase++) {
        struct cluster *cluster = start_pool(phase);
        run_container(cluster, 2);
        cluster_run(cluster, 2 * NS_PER_MS);
        cluster_stall(cluster, 1, 5 * SLOW_NS);
        cluster_run(cluster, 2 * T_NS);
        assert_int_equal(cluster_holders(cluster, 0), ON(2));
        assert_int_equal(cluster_dual_ns(cluster), 0);
        cluster_free(cluster);
    }
}

static void test_a_holder_that_stalled_before_the_standby_came_is_waited_for(void **)
{
    for (unsigned phase = 0; phase < 2 * PHASES; phase++) {
        const uint8_t next = phase < PHASES ? 0 : 2; /* preferred or not */
        struct cluster *cluster = start_pool(phase);
        cluster_stall(cluster, 1, 5 * SLOW_NS);
        run_container(cluster, next);
        cluster_run(cluster, SLOW_NS + 4 * T_NS);
        assert_int_equal(cluster_holders(cluster, 0), ON(next));
        assert_int_equal(cluster_dual_ns(cluster), 0);
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_voters_take_turns_and_no_vote_lapses),
        cmocka_unit_test(test_every_voter_is_asked_if_one_is_dead_or_distant),
        cmocka_unit_test(test_a_voter_that_fails_on_its_turn_costs_no_address),
        cmocka_unit_test(test_a_failover_takes_as_long_after_either_turn),
        cmocka_unit_test(test_a_pool_address_needs_fast_heartbeats_only_with_a_standby),
        cmocka_unit_test(test_a_new_standby_takes_over_as_fast_as_any),
        cmocka_unit_test(test_a_holder_that_stalled_before_the_standby_came_is_waited_for),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
