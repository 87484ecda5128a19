// SPDX-License-Identifier: MIT
/* The verdict of each node while whole clusters suffer faults [SPEC S9]. */
#include "cluster_pools.h"
#include "core_steer.h"

#include <errno.h>

enum {
    A,
    B,
    C,
};

#define SECONDS(n) ((uint64_t)(n) * NS_PER_S)
#define SAMPLE_NS  (5 * NS_PER_MS)
#define SERVES     (BIT(VERDICT_SERVED) | BIT(VERDICT_UNPROTECTED))

struct watch {
    struct cluster *cluster;
    struct verdict_state verdicts[NODES_MAX];
    uint64_t seen[NODES_MAX]; /* bitmask of the verdicts since the cluster came up */
};

static void run(struct watch *watch, uint64_t span_ns)
{
    for (uint64_t ns = 0; ns < span_ns; ns += SAMPLE_NS) {
        cluster_run(watch->cluster, SAMPLE_NS);
        const struct mono now = {cluster_now(watch->cluster)};
        for (uint8_t node = 0; node < cluster_node_count(watch->cluster); node++) {
            if (!cluster_is_alive(watch->cluster, node)) {
                watch->verdicts[node] = verdict_initial(now);
                continue;
            }
            const struct finding finding = cluster_verdict(watch->cluster, node, 0);
            (void)verdict_settle(&watch->verdicts[node], &finding, T_NS, now);
            watch->seen[node] |= BIT(watch->verdicts[node].value);
        }
    }
}

static struct watch begin(uint64_t seed, uint8_t nodes)
{
    struct cluster_config config = ranked(seed);
    config.node_count = nodes;
    struct watch ret = {.cluster = cluster_new(&config)};
    run(&ret, SAMPLE_NS);
    for (uint8_t node = 0; node < nodes; node++) {
        cluster_start(ret.cluster, node);
    }
    run(&ret, SETTLE_NS);
    for (uint8_t node = 0; node < nodes; node++) {
        assert_false(ret.seen[node] & BIT(VERDICT_DOWN));
        ret.seen[node] = 0;
    }
    return ret;
}

static void expect(const struct watch *watch, uint8_t node, const char *verdict, const char *cause)
{
    assert_string_equal(verdict_cause_code(watch->verdicts[node].cause), cause);
    assert_string_equal(verdict_name(watch->verdicts[node].value), verdict);
}

static void test_an_ordinary_move_is_no_outage(void **)
{
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct watch watch = begin(seed, 3);
        for (unsigned step = 1; step <= 4; step++) {
            cluster_condition(watch.cluster, A, step != 1, step == 3);
            run(&watch, SETTLE_NS);
        }
        assert_int_equal(watch.seen[A] | watch.seen[B] | watch.seen[C], BIT(VERDICT_SERVED));
        (seed > 2 ? cluster_stop : cluster_crash)(watch.cluster, A);
        run(&watch, SETTLE_NS);
        cluster_start(watch.cluster, A);
        run(&watch, SECONDS(15));
        assert_int_equal((watch.seen[B] | watch.seen[C]) & ~SERVES, 0);
        assert_false(watch.seen[A] & BIT(VERDICT_DOWN));
        expect(&watch, A, "served", "served");
        cluster_free(watch.cluster);
    }
}

static void test_a_check_that_fails_everywhere_is_an_outage_on_every_node(void **)
{
    struct watch watch = begin(1, 3);
    for (uint8_t node = A; node <= C; node++) {
        cluster_condition(watch.cluster, node, false, false);
    }
    run(&watch, SECONDS(1));
    for (uint8_t node = A; node <= C; node++) {
        expect(&watch, node, "down", "unhealthy");
    }
    cluster_condition(watch.cluster, C, true, false);
    run(&watch, SECONDS(1));
    expect(&watch, A, "unprotected", "unhealthy");
    cluster_free(watch.cluster);
}

static void test_a_drain_is_intended_until_it_causes_an_outage(void **)
{
    struct watch watch = begin(1, 2);
    cluster_condition(watch.cluster, B, true, true);
    run(&watch, SECONDS(1));
    expect(&watch, A, "unprotected", "drained");
    assert_true(watch.verdicts[A].is_intended);
    cluster_condition(watch.cluster, A, false, false);
    run(&watch, SECONDS(1));
    expect(&watch, A, "down", "unhealthy");
    assert_int_equal(cluster_verdict(watch.cluster, A, 0).nodes[CAUSE_DRAINED], BIT(B));
    cluster_free(watch.cluster);
}

static void test_the_last_survivor_knows_that_it_is_unprotected(void **)
{
    for (uint8_t survivor = A; survivor <= C; survivor++) {
        struct watch watch = begin(1, 3);
        for (uint8_t node = A; node <= C; node++) {
            if (node != survivor) {
                cluster_crash(watch.cluster, node);
                run(&watch, SECONDS(5));
            }
        }
        expect(&watch, survivor, "unprotected", "node_lost");
        assert_false(watch.verdicts[survivor].is_intended);
        assert_int_equal(watch.seen[survivor], SERVES);
        cluster_free(watch.cluster);
    }
}

static void block_port(struct cluster *cluster, uint8_t node)
{
    cluster_block_port(cluster, node, CLUSTER_ALL_VIPS, true);
}

static void unplug(struct cluster *cluster, uint8_t node)
{
    cluster_link(cluster, node, false);
}

static void drop_heartbeats(struct cluster *cluster, uint8_t node)
{
    for (uint8_t other = A; other < node; other++) {
        cluster_cut_beats(cluster, other, node);
    }
}

static void test_a_standby_that_hears_nobody_cannot_tell(void **)
{
    void (*const faults[])(struct cluster *, uint8_t) = {block_port, unplug, drop_heartbeats};
    for (size_t fault = 0; fault < sizeof faults / sizeof faults[0]; fault++) {
        for (uint64_t seed = 1; seed <= 3; seed++) {
            const uint8_t last = seed == 3 ? B : C;
            struct watch watch = begin(seed, last + 1);
            faults[fault](watch.cluster, last);
            run(&watch, SECONDS(30));
            assert_int_equal(watch.verdicts[last].value, VERDICT_UNKNOWN);
            assert_false(watch.seen[last] & BIT(VERDICT_DOWN));
            assert_int_equal(watch.seen[A] & ~SERVES, 0);
            assert_int_equal(watch.verdicts[A].value,
                             seed == 1 ? VERDICT_SERVED : VERDICT_UNPROTECTED);
            cluster_free(watch.cluster);
        }
    }
}

static void test_a_holder_that_loses_all_peers_at_once_cannot_tell(void **)
{
    for (uint64_t seed = 1; seed <= 2; seed++) {
        struct watch watch = begin(seed, 3);
        block_port(watch.cluster, A);
        run(&watch, SECONDS(6));
        assert_int_equal(watch.verdicts[A].value, VERDICT_UNKNOWN);
        assert_false(watch.seen[A] & BIT(VERDICT_DOWN));
        cluster_free(watch.cluster);
    }
}

static void test_voters_that_die_in_turn_cost_the_protection_and_then_the_vip(void **)
{
    struct watch watch = begin(2, 3);
    cluster_crash(watch.cluster, C);
    run(&watch, SECONDS(5));
    expect(&watch, A, "unprotected", "no_quorum");
    cluster_crash(watch.cluster, B);
    run(&watch, SECONDS(5));
    expect(&watch, A, "down", "no_quorum");
    cluster_free(watch.cluster);
}

static void test_an_unreachable_holder_is_an_outage_soon_after_the_first_miss(void **)
{
    for (uint64_t seed = 1; seed <= 9; seed += 2) {
        struct watch watch = begin(seed, seed == 1 ? 2 : 3);
        struct vip_view view = {};
        cluster_swallow(watch.cluster, true);
        for (unsigned i = 0; i < 200 && view.unverified == 0; i++) {
            run(&watch, T_NS);
            cluster_view_vip(watch.cluster, A, 0, &view);
        }
        run(&watch, SECONDS(7));
        expect(&watch, A, "down", "unreachable");
        cluster_free(watch.cluster);
    }
}

static void test_a_former_holder_that_is_not_heard_is_no_split_brain(void **)
{
    struct watch watch = begin(1, 2);
    drop_heartbeats(watch.cluster, B);
    run(&watch, SECONDS(30));
    cluster_crash(watch.cluster, A);
    run(&watch, SECONDS(5));
    expect(&watch, B, "unprotected", "node_lost");
    assert_false(watch.seen[B] & BIT(VERDICT_DOWN));
    cluster_free(watch.cluster);
}

static void test_a_stale_report_of_the_former_holder_is_no_split_brain(void **)
{
    for (uint64_t seed = 1; seed <= 15; seed += 2) {
        struct watch watch = begin(seed, 3);
        drop_heartbeats(watch.cluster, C);
        cluster_condition(watch.cluster, B, seed % 4 == 1, false);
        run(&watch, SECONDS(30));
        cluster_crash(watch.cluster, A);
        run(&watch, SECONDS(5));
        cluster_condition(watch.cluster, B, true, false);
        run(&watch, SECONDS(1));
        watch.seen[B] = 0;
        run(&watch, SECONDS(30));
        assert_false(watch.seen[B] & BIT(VERDICT_DOWN));
        cluster_free(watch.cluster);
    }
}

static void test_a_drained_standby_that_would_not_take_over_is_missed(void **)
{
    struct cluster_config config = ranked(1);
    config.node_count = 2;
    config.fail_open = false;
    struct watch watch = {.cluster = start(&config)};
    cluster_condition(watch.cluster, B, true, true);
    run(&watch, SECONDS(1));
    expect(&watch, A, "unprotected", "drained");
    assert_false(watch.verdicts[A].is_intended);
    cluster_free(watch.cluster);
}

static void test_draining_a_node_without_a_container_is_intended(void **)
{
    struct cluster_config config = ranked(1);
    config.node_count = 2;
    config.pooled = 1;
    struct watch watch = {.cluster = start(&config)};
    cluster_set_container(watch.cluster, A, 0, 1, CONTAINER_HEALTHY);
    cluster_condition(watch.cluster, B, true, true);
    run(&watch, SECONDS(3));
    expect(&watch, A, "unprotected", "drained");
    assert_true(watch.verdicts[A].is_intended);
    cluster_free(watch.cluster);
}

static void test_a_standby_that_lacks_only_votes_is_not_said_to_lack_a_container(void **)
{
    struct cluster_config config = ranked(2);
    config.pooled = 1;
    struct watch watch = {.cluster = start(&config)};
    for (uint8_t node = A; node <= C; node++) {
        cluster_set_container(watch.cluster, node, 0, 1, CONTAINER_HEALTHY);
    }
    run(&watch, SECONDS(5));
    expect(&watch, A, "served", "served");
    cluster_cut(watch.cluster, B, C, true);
    cluster_cut(watch.cluster, C, B, true);
    run(&watch, SECONDS(10));
    expect(&watch, A, "unprotected", "not_ready");
    assert_false(watch.verdicts[A].is_intended);
    cluster_set_container(watch.cluster, C, 0, 1, CONTAINER_GONE);
    run(&watch, SECONDS(5));
    expect(&watch, A, "unprotected", "not_ready");
    assert_false(watch.verdicts[A].is_intended);
    cluster_free(watch.cluster);
}

static void test_the_last_node_cannot_tell_whether_it_is_still_cut_off(void **)
{
    struct cluster_config config = ranked(1);
    config.paths = PATHS_APART;
    config.has_no_neighbours = true;
    struct watch watch = {.cluster = start(&config)};
    cluster_block_port(watch.cluster, A, CLUSTER_ALL_VIPS, true);
    run(&watch, SECONDS(10));
    assert_int_equal(cluster_holders(watch.cluster, 0), BIT(B));
    cluster_stop(watch.cluster, C);
    cluster_stop(watch.cluster, B);
    cluster_block_port(watch.cluster, A, CLUSTER_ALL_VIPS, false);
    run(&watch, SECONDS(30));
    assert_true(cluster_client_is_served(watch.cluster, 0));
    expect(&watch, A, "unknown", "link_untested");
    cluster_condition(watch.cluster, A, false, false);
    run(&watch, SECONDS(5));
    expect(&watch, A, "down", "unhealthy");
    cluster_free(watch.cluster);
}

static void test_a_witness_cannot_tell_whether_the_holder_is_still_cut_off(void **)
{
    struct cluster_config config = ranked(1);
    config.node_count = 4;
    config.witnesses = BIT(3);
    config.paths = PATHS_APART;
    config.has_no_neighbours = true;
    struct watch watch = {.cluster = start(&config)};
    cluster_block_port(watch.cluster, A, CLUSTER_ALL_VIPS, true);
    run(&watch, SECONDS(10));
    assert_int_equal(cluster_holders(watch.cluster, 0), BIT(B));
    cluster_stop(watch.cluster, C);
    cluster_stop(watch.cluster, B);
    for (unsigned blocks = 2; blocks-- > 0;) {
        cluster_block_port(watch.cluster, A, CLUSTER_ALL_VIPS, blocks != 0);
        run(&watch, SECONDS(30));
        expect(&watch, A, "unknown", "link_untested");
        expect(&watch, 3, "unknown", "link_untested");
    }
    cluster_start(watch.cluster, B);
    run(&watch, SECONDS(30));
    expect(&watch, A, "served", "served");
    expect(&watch, 3, "served", "served");
    cluster_free(watch.cluster);
}

static void test_a_standby_in_fault_is_not_excused_by_a_node_without_a_container(void **)
{
    struct cluster_config config = ranked(2);
    config.pooled = 1;
    struct watch watch = {.cluster = start(&config)};
    cluster_refuse(watch.cluster, A, EPERM);
    cluster_set_container(watch.cluster, A, 0, 1, CONTAINER_HEALTHY);
    cluster_set_container(watch.cluster, B, 0, 1, CONTAINER_HEALTHY);
    run(&watch, SECONDS(5));
    assert_int_equal(cluster_holders(watch.cluster, 0), BIT(B));
    expect(&watch, B, "unprotected", "fault");
    assert_false(watch.verdicts[B].is_intended);
    cluster_free(watch.cluster);
}

static void test_a_witness_knows_that_the_holder_has_lost_the_gateway(void **)
{
    struct cluster_config config = ranked(1);
    config.witnesses = BIT(C);
    config.paths = PATHS_APART;
    struct watch watch = {.cluster = start(&config)};
    cluster_block_port(watch.cluster, A, CLUSTER_ALL_VIPS, true);
    run(&watch, SECONDS(10));
    cluster_stop(watch.cluster, B);
    run(&watch, SECONDS(30));
    expect(&watch, A, "down", "cut_off");
    expect(&watch, C, "down", "cut_off");
    cluster_free(watch.cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_ordinary_move_is_no_outage),
        cmocka_unit_test(test_a_check_that_fails_everywhere_is_an_outage_on_every_node),
        cmocka_unit_test(test_a_drain_is_intended_until_it_causes_an_outage),
        cmocka_unit_test(test_the_last_survivor_knows_that_it_is_unprotected),
        cmocka_unit_test(test_a_standby_that_hears_nobody_cannot_tell),
        cmocka_unit_test(test_a_holder_that_loses_all_peers_at_once_cannot_tell),
        cmocka_unit_test(test_voters_that_die_in_turn_cost_the_protection_and_then_the_vip),
        cmocka_unit_test(test_an_unreachable_holder_is_an_outage_soon_after_the_first_miss),
        cmocka_unit_test(test_a_former_holder_that_is_not_heard_is_no_split_brain),
        cmocka_unit_test(test_a_stale_report_of_the_former_holder_is_no_split_brain),
        cmocka_unit_test(test_a_drained_standby_that_would_not_take_over_is_missed),
        cmocka_unit_test(test_draining_a_node_without_a_container_is_intended),
        cmocka_unit_test(test_a_standby_that_lacks_only_votes_is_not_said_to_lack_a_container),
        cmocka_unit_test(test_the_last_node_cannot_tell_whether_it_is_still_cut_off),
        cmocka_unit_test(test_a_witness_cannot_tell_whether_the_holder_is_still_cut_off),
        cmocka_unit_test(test_a_standby_in_fault_is_not_excused_by_a_node_without_a_container),
        cmocka_unit_test(test_a_witness_knows_that_the_holder_has_lost_the_gateway),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
