// SPDX-License-Identifier: MIT
/* A container that has had its stop signal, behind a pool address and behind a role check alike
 * [SPEC R133]. Node 0 has the highest priority. */
#include "../health/tenancy_world.h"

#include "core/verdict.h"

enum kind {
    POOLED,
    FOLLOWED,
    GROUPED, /* only the second VIP of a group has the role check */
    KIND_COUNT,
};

static enum kind kind;
static enum fail_open fail_open;

static void configure_kind(void *, uint8_t, struct core_config *config)
{
    for (uint8_t vip = 0; vip < config->vip_count; vip++) {
        config->vips[vip].is_pooled = kind == POOLED;
        config->vips[vip].group = kind == GROUPED ? 1 : ID_NONE;
        config->vips[vip].fail_open = fail_open;
    }
    if (kind != POOLED) {
        config->check_count = 1;
        config->checks[0] =
            (struct core_check){.id = 1, .rise = 1, .fall = 1, .vips = kind == GROUPED ? 2U : 1U};
        config->roles = 1;
    }
}

static void start_container(struct world *world, uint8_t node)
{
    if (kind == POOLED) {
        run(world, node, OLD);
    } else {
        cluster_check(world->cluster, node, true);
    }
}

static void set_stopping(struct world *world, uint8_t node, enum stopping stopping)
{
    if (kind == POOLED) {
        report(world, node, (struct tenants){.stopping = stopping});
    } else {
        cluster_check_container(world->cluster, node, stopping);
    }
}

/* Starts a cluster in which only node 1 has a container. */
static struct world *start_held(enum vip_mode mode)
{
    struct world *world = start((struct cluster_config){
        .mode = mode, .vip_count = kind == GROUPED ? 2 : 1, .configure = configure_kind});
    for (uint8_t node = 0; node < NODES; node++) {
        set_stopping(world, node, STOPPING_NONE);
    }
    start_container(world, 1);
    expect(world, SETTLE_NS, ON(1));
    return world;
}

static void expect_verdict(const struct world *world, enum verdict verdict)
{
    for (uint8_t node = 0; node < NODES; node++) {
        assert_int_equal(cluster_verdict(world->cluster, node, 0).value, verdict);
    }
}

static void test_the_holder_keeps_the_vip_until_another_node_can_take_it(void **)
{
    for (kind = 0; kind < KIND_COUNT; kind++) {
        for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
            struct world *world = start_held(mode);
            set_stopping(world, 1, STOPPING_UNSERVED);
            expect(world, RETURN_NS / 10, ON(1));
            start_container(world, 2);
            expect(world, START_NS, ON(2));
            expect(world, SETTLE_NS, ON(2));
        }
    }
}

static void test_a_stopping_container_never_takes_the_vip(void **)
{
    for (kind = 0; kind < KIND_COUNT; kind++) {
        struct world *world = start_held(VIP_AVAILABLE);
        set_stopping(world, 0, STOPPING_SERVES);
        set_stopping(world, 1, STOPPING_SERVES);
        expect(world, SETTLE_NS, ON(1));
        set_stopping(world, 1, STOPPING_NONE);
        expect(world, MOVE_NS, NOBODY);
        set_stopping(world, 1, STOPPING_SERVES);
        expect(world, SETTLE_NS, NOBODY);
    }
}

static void test_every_node_knows_whether_the_holders_container_serves(void **)
{
    for (kind = 0; kind < KIND_COUNT; kind++) {
        struct world *world = start_held(VIP_AVAILABLE);
        set_stopping(world, 0, STOPPING_UNSERVED); /* that of a standby does not count */
        set_stopping(world, 1, STOPPING_SERVES);
        expect(world, SETTLE_NS, ON(1));
        expect_verdict(world, VERDICT_UNPROTECTED);
        assert_int_equal(cluster_verdict(world->cluster, 2, 0).is_intended, kind == POOLED);
        set_stopping(world, 1, STOPPING_UNSERVED);
        expect(world, MOVE_NS, ON(1));
        expect_verdict(world, VERDICT_DOWN);
        start_container(world, 1);
        expect(world, SETTLE_NS, ON(1));
        expect_verdict(world, VERDICT_UNPROTECTED);
    }
}

static void test_without_fail_open_the_vip_leaves_at_the_stop_signal(void **)
{
    fail_open = FAIL_OPEN_NO;
    for (kind = 0; kind < KIND_COUNT; kind++) {
        struct world *world = start_held(VIP_AVAILABLE);
        set_stopping(world, 1, STOPPING_SERVES);
        expect(world, MOVE_NS, NOBODY);
    }
    fail_open = FAIL_OPEN_DEFAULT;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_holder_keeps_the_vip_until_another_node_can_take_it),
        cmocka_unit_test(test_a_stopping_container_never_takes_the_vip),
        cmocka_unit_test(test_every_node_knows_whether_the_holders_container_serves),
        cmocka_unit_test(test_without_fail_open_the_vip_leaves_at_the_stop_signal),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
