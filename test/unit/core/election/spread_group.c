// SPDX-License-Identifier: MIT
/* Spreading treats a group as one unit [SPEC R155, R157]. */
#include "core_steer.h"

static void group_four(void *, uint8_t, struct core_config *config)
{
    for (uint8_t vip = 0; vip < 4; vip++) {
        config->vips[vip].group = 7;
    }
}

static void test_a_group_counts_as_one(void **)
{
    struct cluster_config config = usual(1);
    config.spread = true;
    config.configure = group_four;
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_start(cluster, node);
        settle(cluster);
    }
    for (uint8_t node = 0; node < NODES; node++) {
        const uint64_t vips = vips_on(cluster, node);
        assert_true(vips == 0x0F || vips == 0x10 || vips == 0x20);
    }
    cluster_free(cluster);
}

/* The node that has yielded the leading VIP plans to get the group back, to even out the loads. */
static void test_a_group_that_two_nodes_take_at_once_has_one_holder_when_they_meet(void **)
{
    for (uint8_t loaded = 0; loaded < 2; loaded++) {
        for (uint64_t seed = 1; seed <= 39; seed += 2) {
            struct cluster_config config = usual(seed);
            config.spread = true;
            config.node_count = 2;
            config.fail_open = false;
            config.configure = group_four;
            struct cluster *cluster = start(&config);
            cluster_drain_vips(cluster, loaded, 0x0F);
            cluster_drain_vips(cluster, 1 - loaded, ALL);
            settle(cluster);
            cluster_drain_vips(cluster, 0, 0);
            cluster_drain_vips(cluster, 1, 0);
            settle(cluster);
            assert_in_range(cluster_dual_ns(cluster), 1, 3 * NS_PER_MS);
            assert_int_equal(vips_on(cluster, 0) ^ vips_on(cluster, 1), ALL);
            cluster_free(cluster);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_group_counts_as_one),
        cmocka_unit_test(test_a_group_that_two_nodes_take_at_once_has_one_holder_when_they_meet),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
