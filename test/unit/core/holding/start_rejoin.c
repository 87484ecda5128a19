// SPDX-License-Identifier: MIT
/*
 * A node whose link is back, in whole clusters. Its kernel keeps datagrams back until it has found
 * the neighbour, and that silence must not make it a second holder [SPEC R40].
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define T_NS       (100 * NS_PER_MS)
#define RESOLVE_NS (2200 * NS_PER_MS)

enum {
    RETURNING,
    HOLDER,
    THIRD,
    NODES
};

static struct cluster_config config_of(enum vip_mode mode, uint64_t seed)
{
    return (struct cluster_config){.node_count = NODES,
                                   .vip_count = 1,
                                   .interval_ns = T_NS,
                                   .preempt = true,
                                   .mode = mode,
                                   .hosts_remember = true,
                                   .priority = {200, 150, 100},
                                   .seed = seed};
}

static struct cluster *start_as(const struct cluster_config *config)
{
    struct cluster *cluster = cluster_new(config);
    for (uint8_t node = 0; node < config->node_count; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, 3 * NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1U << RETURNING);
    return cluster;
}

static struct cluster *start(enum vip_mode mode, uint64_t seed)
{
    const struct cluster_config config = config_of(mode, seed);
    return start_as(&config);
}

/* Frees the cluster. */
static void expect_clean_return(struct cluster *cluster)
{
    cluster_run(cluster, 5 * NS_PER_S);
    assert_int_equal(cluster_dual_ns(cluster), 0);
    assert_int_equal(cluster_holders(cluster, 0), 1U << RETURNING);
    cluster_free(cluster);
}

struct silence {
    uint64_t to_holder_ns;
    uint64_t to_third_ns;
    uint64_t from_both_ns;
};

/* The link is down for so long that it is back before, during and after each verdict. */
static void come_back_into(struct silence silence)
{
    for (uint64_t down_ms = 3; down_ms < 1500; down_ms += 7) {
        struct cluster *cluster = start(VIP_AVAILABLE, down_ms);
        cluster_link(cluster, RETURNING, false);
        cluster_run(cluster, down_ms * NS_PER_MS);
        cluster_hold(cluster, RETURNING, HOLDER, silence.to_holder_ns);
        cluster_hold(cluster, RETURNING, THIRD, silence.to_third_ns);
        cluster_hold(cluster, HOLDER, RETURNING, silence.from_both_ns);
        cluster_hold(cluster, THIRD, RETURNING, silence.from_both_ns);
        cluster_link(cluster, RETURNING, true);
        expect_clean_return(cluster);
    }
}

static void test_a_node_waits_while_its_questions_reach_nobody(void **)
{
    come_back_into((struct silence){NS_PER_S, NS_PER_S, 0});
    come_back_into((struct silence){2 * NS_PER_S, 2 * NS_PER_S, 0});
}

static void test_a_node_waits_while_it_hears_nobody(void **)
{
    come_back_into((struct silence){NS_PER_S, NS_PER_S, NS_PER_S});
}

static void test_a_node_waits_for_a_holder_that_it_hears_and_cannot_ask(void **)
{
    come_back_into((struct silence){2 * NS_PER_S, 0, 0});
    come_back_into((struct silence){2 * NS_PER_S, NS_PER_S, 0});
}

/* The standby hears nothing, so it takes over at any moment; the returning node hears it. */
static void test_a_node_waits_for_a_standby_that_it_hears_and_cannot_ask(void **)
{
    for (uint64_t down_ms = 0; down_ms < 700; down_ms++) {
        struct cluster_config config = config_of(VIP_AVAILABLE, down_ms + 1);
        config.node_count = 2;
        config.has_no_neighbours = true;
        struct cluster *cluster = start_as(&config);
        cluster_run(cluster, down_ms * 37 % 1000 * NS_PER_MS);
        cluster_link(cluster, RETURNING, false);
        cluster_run(cluster, down_ms * NS_PER_MS);
        cluster_cut_beats(cluster, RETURNING, HOLDER);
        cluster_link(cluster, RETURNING, true);
        cluster_run(cluster, NS_PER_S);
        cluster_cut(cluster, RETURNING, HOLDER, false);
        expect_clean_return(cluster);
    }
}

/* A node that answers is no help unless the standby hears it. */
static void test_two_nodes_wait_for_a_standby_that_hears_neither(void **)
{
    for (uint64_t down_ms = 0; down_ms < 700; down_ms += 3) {
        struct cluster_config config = config_of(VIP_AVAILABLE, down_ms + 1);
        config.has_no_neighbours = true;
        struct cluster *cluster = start_as(&config);
        cluster_link(cluster, RETURNING, false);
        cluster_link(cluster, THIRD, false);
        cluster_run(cluster, down_ms * NS_PER_MS);
        cluster_hold(cluster, RETURNING, HOLDER, NS_PER_S);
        cluster_hold(cluster, THIRD, HOLDER, NS_PER_S);
        cluster_link(cluster, RETURNING, true);
        cluster_link(cluster, THIRD, true);
        expect_clean_return(cluster);
    }
}

/* The interface of the heartbeats has no VIP: only a heartbeat that is sent shows its return. */
static void test_a_node_waits_when_it_can_send_again(void **)
{
    struct cluster *cluster = start(VIP_AVAILABLE, 1);
    cluster_link_beats(cluster, RETURNING, false);
    cluster_run(cluster, 3 * T_NS);
    cluster_hold(cluster, RETURNING, HOLDER, 2 * NS_PER_S);
    cluster_hold(cluster, RETURNING, THIRD, 2 * NS_PER_S);
    cluster_hold(cluster, HOLDER, RETURNING, 2 * NS_PER_S);
    cluster_hold(cluster, THIRD, RETURNING, 2 * NS_PER_S);
    cluster_link_beats(cluster, RETURNING, true);
    expect_clean_return(cluster);
}

static void hide(struct cluster *cluster, uint8_t a, uint8_t b)
{
    cluster_hold(cluster, a, b, NS_PER_S);
    cluster_hold(cluster, b, a, NS_PER_S);
}

/* Their switch has restarted, and its uplink forwards late. */
static void test_two_nodes_that_return_together_wait_for_the_third(void **)
{
    struct cluster *cluster = start(VIP_AVAILABLE, 1);
    cluster_link(cluster, RETURNING, false);
    cluster_link(cluster, THIRD, false);
    cluster_run(cluster, 5 * NS_PER_S);
    hide(cluster, RETURNING, HOLDER);
    hide(cluster, THIRD, HOLDER);
    cluster_link(cluster, RETURNING, true);
    cluster_link(cluster, THIRD, true);
    expect_clean_return(cluster);
}

/* That many nodes are alive; the others have been dead for long. */
static struct cluster *start_with(uint8_t alive)
{
    struct cluster *cluster = start(VIP_AVAILABLE, 1);
    for (uint8_t node = alive; node < NODES; node++) {
        cluster_crash(cluster, node);
    }
    cluster_run(cluster, 5 * NS_PER_S);
    return cluster;
}

static void start_peer_during_outage(struct cluster *cluster)
{
    cluster_link(cluster, RETURNING, false);
    cluster_start(cluster, HOLDER);
    cluster_run(cluster, 5 * NS_PER_S);
    hide(cluster, RETURNING, HOLDER);
    cluster_link(cluster, RETURNING, true);
    expect_clean_return(cluster);
}

static void test_a_node_waits_for_a_peer_that_started_during_a_long_outage(void **)
{
    start_peer_during_outage(start_with(1));
    struct cluster *cluster = start(VIP_AVAILABLE, 1);
    cluster_stop(cluster, HOLDER);
    cluster_stop(cluster, THIRD);
    cluster_run(cluster, NS_PER_S);
    start_peer_during_outage(cluster);
}

/* The port negotiates twice, and the link is back for good about when the first wait ends. */
static void test_a_node_waits_anew_after_a_second_outage(void **)
{
    for (uint64_t down_ns = NS_PER_S; down_ns < 3 * NS_PER_S; down_ns += T_NS) {
        struct cluster *cluster = start_with(2);
        cluster_link(cluster, RETURNING, false);
        cluster_run(cluster, NS_PER_S);
        hide(cluster, RETURNING, HOLDER);
        cluster_link(cluster, RETURNING, true);
        cluster_run(cluster, T_NS);
        cluster_link(cluster, RETURNING, false);
        cluster_run(cluster, down_ns);
        hide(cluster, RETURNING, HOLDER);
        cluster_link(cluster, RETURNING, true);
        expect_clean_return(cluster);
    }
}

/* From the link's return until the node holds the VIP. Frees the cluster. */
static uint64_t return_ns(struct cluster *cluster, uint64_t down_ns)
{
    uint64_t span_ns = 0;
    cluster_link(cluster, RETURNING, false);
    cluster_run(cluster, down_ns);
    cluster_link(cluster, RETURNING, true);
    while (!cluster_has_address(cluster, RETURNING, 0) && span_ns < 2 * RESOLVE_NS) {
        cluster_run(cluster, NS_PER_MS);
        span_ns += NS_PER_MS;
    }
    cluster_free(cluster);
    return span_ns;
}

static void test_a_node_that_misses_nobody_does_not_wait(void **)
{
    assert_in_range(return_ns(start_with(3), 3 * NS_PER_S), 0, T_NS / 10);
    assert_in_range(return_ns(start_with(2), 3 * NS_PER_S), 2 * T_NS, 3 * T_NS);
    assert_in_range(return_ns(start_with(1), T_NS), 2 * T_NS, 4 * T_NS);
}

static void test_a_node_does_not_wait_for_a_standby_that_a_relay_reaches(void **)
{
    for (uint64_t phase_ms = 0; phase_ms < 1000; phase_ms += 50) {
        struct cluster *cluster = start_with(3);
        cluster_run(cluster, phase_ms * NS_PER_MS);
        cluster_mark(cluster);
        cluster_link(cluster, RETURNING, false);
        cluster_cut(cluster, RETURNING, HOLDER, true);
        cluster_link(cluster, RETURNING, true);
        cluster_run(cluster, 5 * NS_PER_S);
        assert_in_range(cluster_gap_ns(cluster, 0), 0, 4 * T_NS);
        cluster_free(cluster);
    }
}

static void test_a_node_does_not_wait_to_reach_a_witness(void **)
{
    struct cluster_config config = config_of(VIP_AVAILABLE, 1);
    config.node_count = 2;
    config.witnesses = 1U << HOLDER;
    struct cluster *cluster = start_as(&config);
    cluster_hold(cluster, RETURNING, HOLDER, 2 * NS_PER_S);
    assert_in_range(return_ns(cluster, 0), 0, 5 * T_NS);
}

/* That standby holds the VIP too, and serves no client. */
static void test_a_node_does_not_wait_for_a_standby_that_was_deaf_before(void **)
{
    struct cluster *cluster = start_with(2);
    cluster_deafen(cluster, HOLDER, true);
    cluster_run(cluster, 10 * NS_PER_S);
    /* Its next slow heartbeat shows that it can send again, and then it runs a hello. */
    assert_in_range(return_ns(cluster, NS_PER_MS), 0, 13 * T_NS);
}

static void test_a_cluster_of_one_node_waits_for_nobody(void **)
{
    const struct cluster_config config = {
        .node_count = 1, .vip_count = 1, .interval_ns = T_NS, .priority = {100}, .seed = 1};
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, RETURNING);
    cluster_run(cluster, NS_PER_S);
    assert_in_range(return_ns(cluster, 3 * NS_PER_S), 0, T_NS / 10);
}

static void test_the_wait_for_a_dead_node_is_bounded_and_needless_with_votes(void **)
{
    struct cluster *available = start(VIP_AVAILABLE, 1);
    struct cluster *quorum = start(VIP_QUORUM, 1);
    cluster_crash(available, THIRD);
    cluster_crash(quorum, THIRD);
    assert_in_range(return_ns(available, 3 * NS_PER_S), RESOLVE_NS, RESOLVE_NS + 3 * T_NS);
    assert_in_range(return_ns(quorum, 3 * NS_PER_S), 0, 4 * T_NS);
}

static void test_a_link_that_flaps_does_not_prolong_the_wait(void **)
{
    struct cluster *cluster = start_with(2);
    cluster_crash(cluster, HOLDER);
    cluster_mark(cluster);
    for (unsigned flap = 0; flap < 10; flap++) {
        cluster_link(cluster, RETURNING, false);
        cluster_run(cluster, T_NS / 5);
        cluster_link(cluster, RETURNING, true);
        cluster_run(cluster, 2 * NS_PER_S);
    }
    /* The node then probes the address, which the dead holder's kernel may still have. */
    assert_in_range(cluster_gap_ns(cluster, 0), RESOLVE_NS,
                    RESOLVE_NS + 4 * T_NS + 150 * NS_PER_MS);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_node_waits_while_its_questions_reach_nobody),
        cmocka_unit_test(test_a_node_waits_while_it_hears_nobody),
        cmocka_unit_test(test_a_node_waits_for_a_holder_that_it_hears_and_cannot_ask),
        cmocka_unit_test(test_a_node_waits_for_a_standby_that_it_hears_and_cannot_ask),
        cmocka_unit_test(test_two_nodes_wait_for_a_standby_that_hears_neither),
        cmocka_unit_test(test_a_node_waits_when_it_can_send_again),
        cmocka_unit_test(test_two_nodes_that_return_together_wait_for_the_third),
        cmocka_unit_test(test_a_node_waits_for_a_peer_that_started_during_a_long_outage),
        cmocka_unit_test(test_a_node_waits_anew_after_a_second_outage),
        cmocka_unit_test(test_a_node_that_misses_nobody_does_not_wait),
        cmocka_unit_test(test_a_node_does_not_wait_for_a_standby_that_a_relay_reaches),
        cmocka_unit_test(test_a_node_does_not_wait_to_reach_a_witness),
        cmocka_unit_test(test_a_node_does_not_wait_for_a_standby_that_was_deaf_before),
        cmocka_unit_test(test_a_cluster_of_one_node_waits_for_nobody),
        cmocka_unit_test(test_the_wait_for_a_dead_node_is_bounded_and_needless_with_votes),
        cmocka_unit_test(test_a_link_that_flaps_does_not_prolong_the_wait),
    };
    return cmocka_run_group_tests_name("core_rejoin", tests, nullptr, nullptr);
}
