// SPDX-License-Identifier: MIT
/* Spreading in whole clusters [SPEC R155..R158]. */
#include "core_steer.h"

#include <string.h>

static struct cluster_config spreading(uint64_t seed)
{
    struct cluster_config config = usual(seed);
    config.spread = true;
    return config;
}

/* Returns the loads as decimal digits, such as 222. */
static unsigned shares(const struct cluster *cluster)
{
    unsigned ret = 0;
    for (uint8_t node = 0; node < cluster_node_count(cluster); node++) {
        ret = 10 * ret + (unsigned)__builtin_popcountll(vips_on(cluster, node));
    }
    return ret;
}

static void test_a_simultaneous_start_is_even_without_a_move(void **)
{
    for (uint64_t seed = 1; seed <= 8; seed++) {
        struct cluster_config config = spreading(seed);
        config.preempt = seed <= 4;
        struct cluster *cluster = start(&config);
        assert_int_equal(shares(cluster), 222);
        assert_int_equal(cluster_takeovers(cluster), VIPS);
        cluster_free(cluster);
    }
}

static void test_a_drain_moves_each_vip_once_although_the_others_are_delayed(void **)
{
    for (uint64_t seed = 1; seed <= 59; seed += 2) {
        struct cluster_config config = spreading(seed);
        config.preempt_delay_ns = 60 * NS_PER_S;
        config.fail_open = seed % 4 == 1;
        struct cluster *cluster = start(&config);
        const uint64_t had = vips_on(cluster, 0);
        cluster_mark(cluster);
        cluster_condition(cluster, 0, true, true);
        settle(cluster);
        assert_int_equal(vips_on(cluster, 1) | vips_on(cluster, 2), ALL);
        assert_int_equal(cluster_takeovers(cluster), __builtin_popcountll(had));
        assert_smooth(cluster, T_NS / 4);
        cluster_free(cluster);
    }
}

static void restrict_two(void *, uint8_t, struct core_config *config)
{
    config->vips[5].candidates = BIT(0) | BIT(1);
    config->vips[6].candidates = BIT(1);
}

/* Nodes that meet in different orders disagree on who is due for which VIP. */
static void test_no_claim_lasts_after_a_partition(void **)
{
    for (uint64_t seed = 1; seed <= 399; seed += 2) {
        struct cluster_config config = spreading(seed);
        config.vip_count = 7;
        config.configure = restrict_two;
        struct cluster *cluster = start(&config);
        for (int is_cut = 1; is_cut >= 0; is_cut--) {
            for (uint8_t a = 0; a < NODES; a++) {
                cluster_cut(cluster, a, (uint8_t)((a + 1) % NODES), is_cut);
                cluster_cut(cluster, (uint8_t)((a + 1) % NODES), a, is_cut);
            }
            settle(cluster);
        }
        for (uint8_t node = 0; node < NODES; node++) {
            for (uint8_t vip = 0; vip < config.vip_count; vip++) {
                assert_int_not_equal(cluster_told(cluster, node, vip)->state, VIP_CLAIMING);
            }
        }
        cluster_free(cluster);
    }
}

static void test_a_start_one_by_one_and_a_rolling_restart_end_even(void **)
{
    for (uint64_t seed = 1; seed <= 4; seed++) {
        const struct cluster_config config = spreading(seed);
        struct cluster *cluster = cluster_new(&config);
        for (uint8_t node = 0; node < NODES; node++) {
            cluster_start(cluster, node);
            settle(cluster);
        }
        assert_int_equal(shares(cluster), 222);
        cluster_mark(cluster);
        for (uint8_t node = 0; node < NODES; node++) {
            cluster_stop(cluster, node);
            settle(cluster);
            cluster_start(cluster, node);
            settle(cluster);
            assert_int_equal(shares(cluster), 222);
        }
        assert_int_equal(cluster_takeovers(cluster), NODES * 4);
        assert_smooth(cluster, T_NS / 10);
        cluster_free(cluster);
    }
}

static uint64_t longest_gap(const struct cluster *cluster)
{
    uint64_t ret = 0;
    for (uint8_t vip = 0; vip < cluster_vip_count(cluster); vip++) {
        ret = cluster_gap_ns(cluster, vip) > ret ? cluster_gap_ns(cluster, vip) : ret;
    }
    return ret;
}

static void test_a_failure_moves_that_nodes_vips_to_the_announced_successors(void **)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct cluster_config config = spreading(seed);
        config.node_count = 5;
        config.vip_count = 20;
        struct cluster *cluster = start(&config);
        const uint8_t node = (uint8_t)(seed % 5);
        uint8_t expected[VIPS_MAX];
        for (uint8_t vip = 0; vip < config.vip_count; vip++) {
            struct vip_view view;
            cluster_view_vip(cluster, node, vip, &view);
            expected[vip] = view.holder == node ? view.next : view.holder;
        }
        cluster_mark(cluster);
        cluster_crash(cluster, node);
        settle(cluster);
        for (uint8_t vip = 0; vip < config.vip_count; vip++) {
            assert_int_equal(cluster_holders(cluster, vip), BIT(expected[vip]));
            assert_int_equal(__builtin_popcountll(vips_on(cluster, expected[vip])), 5);
        }
        assert_int_equal(cluster_takeovers(cluster), 4);
        assert_in_range(longest_gap(cluster), 1, (config.mode == VIP_QUORUM ? 42 : 18) * T_NS / 10);
        cluster_free(cluster);
    }
}

/* Kills `count` nodes at once: the holder of a VIP, its announced successor, and then others. */
static void crash_with_successor(struct cluster *cluster, uint8_t vip, int count)
{
    struct vip_view view;
    cluster_view_vip(cluster, 0, vip, &view);
    uint64_t nodes = BIT(view.holder) | BIT(view.next);
    for (uint8_t node = vip; __builtin_popcountll(nodes) < count; node++) {
        nodes |= BIT(node % cluster_node_count(cluster));
    }
    for (; nodes != 0; nodes &= nodes - 1) {
        cluster_crash(cluster, (uint8_t)__builtin_ctzll(nodes));
    }
}

static void assert_deaths_cost_one_failover(bool spread, int deaths)
{
    for (uint8_t seed = 1; seed <= 4; seed++) {
        struct cluster_config config = usual(seed);
        config.spread = spread;
        config.mode = VIP_AVAILABLE;
        config.node_count = 8;
        config.vip_count = 20;
        memset(config.priority, 100, sizeof config.priority);
        struct cluster *cluster = start(&config);
        cluster_mark(cluster);
        crash_with_successor(cluster, seed, deaths);
        cluster_run(cluster, 5 * T_NS);
        assert_in_range(longest_gap(cluster), 1, 18 * T_NS / 10);
        cluster_free(cluster);
    }
}

/* The loads then decide, so the VIP may go to a node that had a low rank. */
static void test_a_successor_that_dies_with_the_holder_causes_no_delay(void **)
{
    assert_deaths_cost_one_failover(true, 2);
}

/* Each is first probed as another's standby, and its own standbys must be probed too [SPEC R34]. */
static void test_three_holders_that_die_together_cause_no_delay(void **)
{
    assert_deaths_cost_one_failover(false, 3);
    assert_deaths_cost_one_failover(true, 3);
}

static void test_a_returning_node_takes_the_smaller_share_after_its_delay(void **)
{
    struct cluster_config config = spreading(1);
    config.vip_count = 8;
    config.preempt_delay_ns = 2 * SETTLE_NS;
    struct cluster *cluster = start(&config);
    cluster_crash(cluster, 0);
    settle(cluster);
    settle(cluster);
    cluster_mark(cluster);
    cluster_start(cluster, 0);
    settle(cluster);
    assert_int_equal(shares(cluster), 44);
    cluster_run(cluster, config.preempt_delay_ns);
    assert_int_equal(shares(cluster), 233);
    assert_int_equal(cluster_takeovers(cluster), 2);
    cluster_free(cluster);
}

/* The returning node is eligible for the VIPs in mode available before it sees a majority. */
static void test_a_node_that_returns_to_both_modes_causes_one_move(void **)
{
    for (uint64_t seed = 1; seed <= 14; seed++) {
        struct cluster_config config = spreading(seed);
        config.mode = VIP_QUORUM;
        config.node_count = 4;
        config.vip_count = 7;
        config.available = UINT32_C(1) << seed % 7;
        struct cluster *cluster = start(&config);
        cluster_stop(cluster, 3);
        settle(cluster);
        cluster_mark(cluster);
        cluster_start(cluster, 3);
        cluster_run(cluster, config.interval_ns / 2);
        assert_int_equal(cluster_takeovers(cluster), 0); /* it may have yet to recall its VIPs */
        settle(cluster);
        assert_int_equal(cluster_takeovers(cluster), 1);
        cluster_free(cluster);
    }
}

static void test_without_preempt_only_vacant_vips_are_spread(void **)
{
    struct cluster_config config = spreading(1);
    config.preempt = false;
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_start(cluster, node);
        settle(cluster);
    }
    assert_int_equal(shares(cluster), 600);
    cluster_condition(cluster, 0, true, true);
    settle(cluster);
    assert_int_equal(shares(cluster), 33);
    cluster_free(cluster);
}

/* Node 0 is preferred for two VIPs, and nobody may hold the last one. */
static void pin_two(void *, uint8_t self, struct core_config *config)
{
    config->vips[0].priority = config->vips[1].priority = self == 0 ? 200 : 100;
    config->vips[VIPS].candidates = 0;
}

static void test_priorities_come_first_and_their_vips_count(void **)
{
    struct cluster_config config = spreading(1);
    config.vip_count = VIPS + 1;
    config.configure = pin_two;
    struct cluster *cluster = start(&config);
    assert_int_equal(vips_on(cluster, 0), 0x03);
    assert_int_equal(shares(cluster), 222);
    cluster_free(cluster);
}

/* VIPs 0 and 1 are for nodes 0 and 1, VIPs 2 and 3 for any node, and VIP 4 is for node 2. */
static void restrict_some(void *, uint8_t self, struct core_config *config)
{
    config->vips[0].priority = config->vips[1].priority = self == 0 ? 200 : 100;
    config->vips[0].candidates = config->vips[1].candidates = BIT(0) | BIT(1);
    config->vips[4].candidates = BIT(2);
}

static void test_a_failure_moves_no_other_vip_even_if_it_leaves_a_gap(void **)
{
    for (uint64_t seed = 1; seed <= 12; seed++) {
        struct cluster_config config = spreading(seed);
        config.vip_count = 5;
        config.configure = restrict_some;
        struct cluster *cluster = start(&config);
        cluster_take(cluster, 1, 0x0C, false);
        settle(cluster);
        cluster_take(cluster, 1, 0x0C, true);
        settle(cluster);
        assert_int_equal(shares(cluster), 221);
        cluster_mark(cluster);
        if (seed <= 8) {
            cluster_crash(cluster, 0);
        } else {
            cluster_condition(cluster, 0, true, true);
        }
        settle(cluster);
        assert_int_equal(shares(cluster), 41);
        assert_int_equal(cluster_takeovers(cluster), 2);
        cluster_free(cluster);
    }
}

static void test_a_late_node_gets_its_share_beside_restricted_vips(void **)
{
    struct cluster_config config = spreading(1);
    config.vip_count = 9;
    config.configure = restrict_some;
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_start(cluster, node);
        settle(cluster);
    }
    assert_int_equal(shares(cluster), 333);
    cluster_free(cluster);
}

static void test_a_take_moves_no_other_vip_and_its_release_evens_out(void **)
{
    const struct cluster_config config = spreading(1);
    struct cluster *cluster = start(&config);
    const uint64_t vip = vips_on(cluster, 0) & -vips_on(cluster, 0);
    cluster_mark(cluster);
    cluster_take(cluster, 1, vip, false);
    settle(cluster);
    assert_int_equal(shares(cluster), 132);
    assert_int_equal(cluster_takeovers(cluster), 1);
    cluster_take(cluster, 1, vip, true);
    settle(cluster);
    assert_int_equal(shares(cluster), 222);
    assert_int_equal(cluster_takeovers(cluster), 2);
    cluster_free(cluster);
}

/* Nodes without the key have another hash, and break ties by the rendezvous hash. */
static void roll_out(void *arg, uint8_t self, struct core_config *config)
{
    const uint64_t *spreaders = arg;
    config->spread = (*spreaders & BIT(self)) != 0;
    config->config += config->spread;
}

static void test_spreading_waits_until_every_live_node_has_it(void **)
{
    uint64_t spreaders = 0;
    struct cluster_config config = usual(1);
    config.vip_count = 9;
    config.configure = roll_out;
    config.arg = &spreaders;
    struct cluster *cluster = start(&config);
    const unsigned before = shares(cluster);
    assert_int_not_equal(before, 333);
    cluster_mark(cluster);
    for (uint8_t node = 0; node < NODES; node++) {
        assert_int_equal(shares(cluster), before);
        spreaders |= BIT(node);
        assert_true(cluster_reload(cluster, node));
        settle(cluster);
        assert_int_equal(core_view_spread_blockers(cluster_core(cluster, 0)), 7 & ~spreaders);
    }
    assert_int_equal(shares(cluster), 333);
    assert_smooth(cluster, T_NS / 10);
    cluster_free(cluster);
}

static void roll_out_to_group(void *arg, uint8_t self, struct core_config *config)
{
    roll_out(arg, self, config);
    for (uint8_t vip = 0; vip < config->vip_count; vip++) {
        config->vips[vip].group = 7;
    }
}

static void test_a_group_stays_whole_while_nodes_differ_in_spread(void **)
{
    for (uint8_t late = 0; late < 2; late++) {
        uint64_t spreaders = BIT(late);
        struct cluster_config config = usual(1);
        config.node_count = 2;
        config.configure = roll_out_to_group;
        config.arg = &spreaders;
        struct cluster *cluster = cluster_new(&config);
        cluster_start(cluster, 1 - late);
        settle(cluster);
        cluster_start(cluster, late);
        settle(cluster);
        for (uint8_t vip = 0; vip < VIPS; vip++) {
            assert_int_equal(cluster_told(cluster, 1 - late, vip)->ready, VIP_READY_YES);
        }
        assert_int_equal(vips_on(cluster, 1 - late), ALL);
        cluster_free(cluster);
    }
}

static void test_a_release_that_overtakes_its_claim_moves_nothing_else(void **)
{
    const struct cluster_conditions slow = {.delay_ns = T_NS / 20};
    struct cluster_config config = spreading(1);
    config.node_count = config.vip_count = 4;
    for (uint8_t pair = 0; pair < 12; pair++) {
        const uint8_t node = pair / 3;
        struct cluster *cluster = cluster_new(&config);
        for (uint8_t other = 0; other < 4; other++) {
            cluster_start(cluster, other);
        }
        settle(cluster);
        cluster_condition(cluster, node, true, true);
        settle(cluster);
        cluster_set_path(cluster, node, (uint8_t)((node + 1 + pair % 3) % 4), &slow);
        cluster_mark(cluster);
        cluster_condition(cluster, node, true, false);
        settle(cluster);
        assert_int_equal(cluster_holders(cluster, 0) | cluster_holders(cluster, 1) |
                             cluster_holders(cluster, 2) | cluster_holders(cluster, 3),
                         0xF);
        assert_int_equal(cluster_takeovers(cluster), 1);
        cluster_free(cluster);
    }
}

static void set_service(struct cluster *cluster, uint8_t node, uint8_t vip, bool works)
{
    for (unsigned run = 0; run < CLUSTER_SERVICE_RUNS; run++) {
        cluster_check_service(cluster, node, vip, works);
    }
    settle(cluster);
}

static void test_a_service_that_fails_and_recovers_moves_only_its_own_vip(void **)
{
    for (uint64_t seed = 1; seed <= 2; seed++) {
        struct cluster_config config = spreading(seed);
        config.has_services = true;
        struct cluster *cluster = start(&config);
        for (uint8_t vip = 0; vip < VIPS; vip++) {
            const uint8_t holder = (uint8_t)__builtin_ctzll(cluster_holders(cluster, vip));
            cluster_mark(cluster);
            set_service(cluster, holder, vip, false);
            set_service(cluster, holder, vip, true);
            assert_int_equal(cluster_holders(cluster, vip), BIT(holder));
            assert_int_equal(cluster_takeovers(cluster), 2);
        }
        cluster_free(cluster);
    }
}

static void test_adding_a_vip_moves_no_other(void **)
{
    struct cluster_config config = spreading(1);
    config.vip_count = 12;
    struct cluster *cluster = cluster_new(&config);
    struct cluster_file file;
    cluster_first_file(cluster, &file);
    for (file.vip_count = 1; file.vip_count <= config.vip_count; file.vip_count++) {
        uint64_t before[NODES];
        for (uint8_t node = 0; node < NODES; node++) {
            before[node] = vips_on(cluster, node);
        }
        for (uint8_t node = 0; node < NODES; node++) {
            cluster_write_file(cluster, node, &file);
            if (file.vip_count == 1) {
                cluster_start(cluster, node);
            } else {
                assert_true(cluster_reload(cluster, node));
            }
            cluster_run(cluster, NS_PER_S);
        }
        for (uint8_t node = 0; node < NODES; node++) {
            assert_int_equal(vips_on(cluster, node) & before[node], before[node]);
        }
    }
    assert_int_equal(shares(cluster), 444);
    cluster_free(cluster);
}

static void test_a_returning_node_gets_back_what_it_had(void **)
{
    for (uint64_t seed = 1; seed <= 2; seed++) {
        struct cluster_config config = spreading(seed);
        config.vip_count = 12;
        struct cluster *cluster = start(&config);
        for (unsigned turn = 0; turn < 4 * NODES; turn++) {
            const uint8_t node = (uint8_t)(turn % NODES);
            const uint64_t had = vips_on(cluster, node);
            if (turn / NODES == 0) {
                cluster_stop(cluster, node);
            } else if (turn / NODES == 1) {
                cluster_kill(cluster, node);
            } else if (turn / NODES == 2) {
                cluster_condition(cluster, node, true, true);
            } else {
                cluster_stall(cluster, node, SETTLE_NS + T_NS);
            }
            settle(cluster);
            assert_int_equal(vips_on(cluster, node), 0);
            if (!cluster_is_alive(cluster, node)) {
                cluster_start(cluster, node);
            }
            cluster_condition(cluster, node, true, false);
            settle(cluster);
            assert_int_equal(vips_on(cluster, node), had);
        }
        cluster_free(cluster);
    }
}

static void test_a_shutdown_moves_each_vip_once_although_the_others_are_delayed(void **)
{
    for (uint64_t seed = 1; seed <= 39; seed += 2) {
        struct cluster_config config = spreading(seed);
        config.node_count = 4;
        config.vip_count = (uint8_t)(7 + seed % 23);
        config.preempt_delay_ns = 60 * NS_PER_S;
        config.configure = seed % 4 == 1 ? group_two_vips : nullptr;
        struct cluster *cluster = start(&config);
        const uint8_t node = (uint8_t)__builtin_ctzll(cluster_holders(cluster, 0));
        const uint64_t had = vips_on(cluster, node);
        cluster_set_conditions(cluster, &(struct cluster_conditions){.delay_spread_ns = NS_PER_MS});
        cluster_mark(cluster);
        cluster_stop(cluster, node);
        settle(cluster);
        assert_int_equal(cluster_takeovers(cluster), __builtin_popcountll(had));
        assert_smooth(cluster, T_NS / 4);
        cluster_free(cluster);
    }
}

static void share_only_the_first_with_node_1(void *, uint8_t, struct core_config *config)
{
    for (uint8_t vip = 0; vip < config->vip_count; vip++) {
        config->vips[vip].candidates = BIT(0) | BIT(vip == 0 ? 1 : 2);
    }
}

static void fail_services(struct cluster *cluster, uint8_t node, uint64_t vips)
{
    for (unsigned run = 0; run < CLUSTER_SERVICE_RUNS; run++) {
        for (uint64_t left = vips; left != 0; left &= left - 1) {
            cluster_check_service(cluster, node, (uint8_t)__builtin_ctzll(left), false);
        }
    }
    settle(cluster);
}

/* Node 1 starts, and expects node 0 to take more VIPs, which would leave one for node 1. Node 0 is
 * not due in its own view, and never does. */
static void test_a_share_that_never_came_is_not_taken_at_a_later_failure(void **)
{
    struct cluster_config config = spreading(1);
    config.vip_count = 8;
    config.has_services = true;
    config.configure = share_only_the_first_with_node_1;
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, 0);
    cluster_start(cluster, 2);
    settle(cluster);
    const uint64_t on_last = vips_on(cluster, 2);
    fail_services(cluster, 0, vips_on(cluster, 0) & ~BIT(0));
    cluster_start(cluster, 1);
    cluster_run(cluster, 3 * SETTLE_NS);
    assert_int_equal(shares(cluster), 107);
    fail_services(cluster, 2, BIT(__builtin_ctzll(on_last)));
    assert_int_equal(shares(cluster), 206);
    cluster_free(cluster);
}

/* Voters that have lost their state abstain at first, so the claims of node 0 take long. */
static void test_a_node_stays_due_while_the_first_claims_wait_for_votes(void **)
{
    struct cluster_config config = spreading(2);
    config.hosts_remember = false;
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, 0);
    cluster_start(cluster, 1);
    cluster_condition(cluster, 1, true, true);
    cluster_run(cluster, NS_PER_S);
    cluster_condition(cluster, 1, true, false);
    cluster_start(cluster, 2);
    cluster_run(cluster, 2 * SETTLE_NS);
    assert_int_equal(shares(cluster), 0);
    cluster_run(cluster, 3 * SETTLE_NS);
    assert_int_equal(shares(cluster), 222);
    cluster_free(cluster);
}

/* At the highest priority the others give way to a taker, and the first to hear of its drain is
 * briefly the only one that is ready. */
static void test_the_drain_of_a_taker_moves_each_vip_once(void **)
{
    for (uint64_t seed = 1; seed <= 19; seed += 2) {
        struct cluster_config config = spreading(seed);
        config.priority[0] = config.priority[1] = config.priority[2] = UINT8_MAX;
        struct cluster *cluster = start(&config);
        cluster_take(cluster, 0, ALL, false);
        settle(cluster);
        assert_int_equal(shares(cluster), 600);
        cluster_mark(cluster);
        cluster_condition(cluster, 0, true, true);
        settle(cluster);
        assert_int_equal(shares(cluster), 33);
        assert_int_equal(cluster_takeovers(cluster), VIPS);
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_simultaneous_start_is_even_without_a_move),
        cmocka_unit_test(test_a_drain_moves_each_vip_once_although_the_others_are_delayed),
        cmocka_unit_test(test_no_claim_lasts_after_a_partition),
        cmocka_unit_test(test_a_start_one_by_one_and_a_rolling_restart_end_even),
        cmocka_unit_test(test_a_failure_moves_that_nodes_vips_to_the_announced_successors),
        cmocka_unit_test(test_a_successor_that_dies_with_the_holder_causes_no_delay),
        cmocka_unit_test(test_three_holders_that_die_together_cause_no_delay),
        cmocka_unit_test(test_a_returning_node_takes_the_smaller_share_after_its_delay),
        cmocka_unit_test(test_a_node_that_returns_to_both_modes_causes_one_move),
        cmocka_unit_test(test_without_preempt_only_vacant_vips_are_spread),
        cmocka_unit_test(test_priorities_come_first_and_their_vips_count),
        cmocka_unit_test(test_a_failure_moves_no_other_vip_even_if_it_leaves_a_gap),
        cmocka_unit_test(test_a_late_node_gets_its_share_beside_restricted_vips),
        cmocka_unit_test(test_a_take_moves_no_other_vip_and_its_release_evens_out),
        cmocka_unit_test(test_spreading_waits_until_every_live_node_has_it),
        cmocka_unit_test(test_a_group_stays_whole_while_nodes_differ_in_spread),
        cmocka_unit_test(test_a_release_that_overtakes_its_claim_moves_nothing_else),
        cmocka_unit_test(test_a_service_that_fails_and_recovers_moves_only_its_own_vip),
        cmocka_unit_test(test_adding_a_vip_moves_no_other),
        cmocka_unit_test(test_a_returning_node_gets_back_what_it_had),
        cmocka_unit_test(test_a_shutdown_moves_each_vip_once_although_the_others_are_delayed),
        cmocka_unit_test(test_a_share_that_never_came_is_not_taken_at_a_later_failure),
        cmocka_unit_test(test_a_node_stays_due_while_the_first_claims_wait_for_votes),
        cmocka_unit_test(test_the_drain_of_a_taker_moves_each_vip_once),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
