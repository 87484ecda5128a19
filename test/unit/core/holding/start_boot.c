// SPDX-License-Identifier: MIT
/* After a boot, a node with pause_tolerance waits for a holder that it does not hear [SPEC R40]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

#define T_NS         (200 * NS_PER_MS)
#define TOLERANCE_NS (2800 * NS_PER_MS)
#define WAIT_NS      (TOLERANCE_NS + NS_PER_S)
#define STEP_NS      (10 * NS_PER_MS)
#define HOLDER       0
#define LATE         1

struct trial {
    uint8_t nodes;
    uint64_t tolerance_ns;
    bool is_booting;
    bool is_open;
};

static void configure(void *arg, uint8_t self, struct core_config *ret)
{
    const struct trial *trial = arg;

    ret->pause_tolerance_ns = trial->tolerance_ns;
    ret->is_booting = trial->is_booting && self == trial->nodes - 1;
}

static void forbid_fallback(void *, const struct cluster_news *news)
{
    assert_int_not_equal(news->type, NEWS_FALLBACK);
}

static struct cluster *make(struct trial *trial)
{
    return cluster_new(&(struct cluster_config){.node_count = trial->nodes,
                                                .vip_count = 1,
                                                .interval_ns = T_NS,
                                                .preempt = true,
                                                .is_open = trial->is_open,
                                                .priority = {200, 150},
                                                .seed = 1,
                                                .configure = configure,
                                                .watch = forbid_fallback,
                                                .arg = trial});
}

static uint64_t time_until_held(struct cluster *cluster)
{
    uint64_t ret = 0;

    for (; cluster_holders(cluster, 0) == 0; ret += STEP_NS) {
        assert_true(ret < NS_PER_M);
        cluster_run(cluster, STEP_NS);
    }
    return ret;
}

/* Returns how long the last node takes to hold the VIP if no other node runs. */
static uint64_t time_alone(struct trial trial)
{
    struct cluster *cluster = make(&trial);

    cluster_start(cluster, (uint8_t)(trial.nodes - 1));
    const uint64_t ret = time_until_held(cluster);
    cluster_free(cluster);
    return ret;
}

/* Starts a standby whose switch port forwards late, and whose carrier may come later than the
 * daemon. Returns for how long there were two holders. */
static uint64_t boot_late(struct trial trial, uint64_t carrier_ns, uint64_t forwarding_ns)
{
    struct cluster *cluster = make(&trial);

    cluster_start(cluster, HOLDER);
    cluster_run(cluster, 5 * NS_PER_S);
    cluster_block_port(cluster, LATE, CLUSTER_ALL_VIPS, true);
    if (carrier_ns > 0)
        cluster_link(cluster, LATE, false);
    cluster_start(cluster, LATE);
    if (carrier_ns > 0) {
        cluster_run(cluster, carrier_ns);
        cluster_link(cluster, LATE, true);
    }
    cluster_run(cluster, forwarding_ns);
    cluster_block_port(cluster, LATE, CLUSTER_ALL_VIPS, false);
    cluster_run(cluster, 10 * NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1U << HOLDER);
    const uint64_t ret = cluster_dual_ns(cluster);
    cluster_free(cluster);
    return ret;
}

static void test_a_standby_with_a_late_network_takes_nothing(void **)
{
    for (unsigned is_open = 0; is_open < 2; is_open++) {
        const struct trial trial = {2, TOLERANCE_NS, true, is_open != 0};

        for (uint64_t late_ns = 0; late_ns <= TOLERANCE_NS; late_ns += 7 * STEP_NS) {
            assert_int_equal(boot_late(trial, 0, late_ns), 0);
            assert_int_equal(boot_late(trial, 10 * NS_PER_S, late_ns), 0);
        }
        assert_true(boot_late(trial, 0, 2 * WAIT_NS) > 0);
    }
    assert_true(boot_late((struct trial){2, TOLERANCE_NS, false, false}, 0, TOLERANCE_NS) > 0);
}

static void test_a_lone_node_holds_the_vip_when_the_wait_ends(void **)
{
    assert_in_range(time_alone((struct trial){2, TOLERANCE_NS, true, false}), WAIT_NS,
                    WAIT_NS + 2 * T_NS);
    assert_in_range(time_alone((struct trial){1, TOLERANCE_NS, true, true}), WAIT_NS,
                    WAIT_NS + 2 * T_NS);
}

static void test_nothing_waits_without_a_boot_a_tolerance_or_a_possible_peer(void **)
{
    const uint64_t usual_ns = time_alone((struct trial){2, 0, false, false});

    assert_int_equal(time_alone((struct trial){2, TOLERANCE_NS, false, false}), usual_ns);
    assert_int_equal(time_alone((struct trial){2, 0, true, false}), usual_ns);
    assert_true(time_alone((struct trial){1, TOLERANCE_NS, true, false}) <= usual_ns);
}

static void test_the_first_peer_ends_the_wait(void **)
{
    struct trial trial = {2, TOLERANCE_NS, true, false};
    struct cluster *cluster = make(&trial);

    cluster_start(cluster, LATE);
    cluster_run(cluster, NS_PER_S);
    assert_true(core_is_starting(cluster_core(cluster, LATE)));
    cluster_start(cluster, HOLDER);
    assert_true(time_until_held(cluster) < NS_PER_S);
    assert_false(core_is_starting(cluster_core(cluster, LATE)));
    cluster_free(cluster);
}

static void test_a_node_that_has_held_does_not_wait_when_its_link_returns(void **)
{
    struct trial trial = {2, TOLERANCE_NS, true, false};
    struct cluster *cluster = make(&trial);

    cluster_start(cluster, LATE);
    (void)time_until_held(cluster);
    cluster_link(cluster, LATE, false);
    cluster_run(cluster, NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 0);
    cluster_link(cluster, LATE, true);
    assert_true(time_until_held(cluster) < TOLERANCE_NS);
    cluster_free(cluster);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_standby_with_a_late_network_takes_nothing),
        cmocka_unit_test(test_a_lone_node_holds_the_vip_when_the_wait_ends),
        cmocka_unit_test(test_nothing_waits_without_a_boot_a_tolerance_or_a_possible_peer),
        cmocka_unit_test(test_the_first_peer_ends_the_wait),
        cmocka_unit_test(test_a_node_that_has_held_does_not_wait_when_its_link_returns),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
