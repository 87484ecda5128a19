// SPDX-License-Identifier: MIT
/* Pool addresses in whole clusters: an address follows the containers of one service [SPEC
 * R130..R135]. Node 0 has the highest priority. */
#include <errno.h>

#include "tenancy_world.h"

static void test_an_address_follows_the_ready_containers(void **)
{
    for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
        struct world *world = start((struct cluster_config){.mode = mode});
        report(world, 2, tenant(OLD, false));
        expect(world, SETTLE_NS, NOBODY);
        run(world, 2, OLD);
        expect(world, START_NS, ON(2));
        run(world, 3, OLD);
        expect(world, SETTLE_NS, ON(2));
        stop_container(world, 2);
        expect(world, MOVE_NS, ON(3));
        stop_container(world, 3);
        expect(world, MOVE_NS, NOBODY);
    }
}

static void test_a_stale_tenant_keeps_an_address_only_for_lack_of_a_standby(void **)
{
    struct tenants stale = tenant(OLD, true);
    stale.is_stale = true;
    for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
        struct world *world = start((struct cluster_config){.mode = mode});
        report(world, 0, stale);
        expect(world, SETTLE_NS, NOBODY);
        run(world, 1, OLD);
        expect(world, SETTLE_NS, ON(1));
        run(world, 2, OLD);
        run(world, 3, NEW);
        expect(world, SETTLE_NS, ON(1));
        report(world, 1, stale);
        expect(world, MOVE_NS, ON(2));
        report(world, 2, stale);
        expect(world, MOVE_NS, ON(2));
        expect(world, SETTLE_NS, ON(2));
        run(world, 1, OLD);
        expect(world, START_NS, ON(1));
    }
}

static void test_a_single_host_serves_and_its_address_ends_with_the_daemon(void **)
{
    struct world *world = start((struct cluster_config){.node_count = 1});
    run(world, 0, OLD);
    expect(world, START_NS, ON(0));
    cluster_condition(world->cluster, 0, true, true);
    expect(world, SETTLE_NS, ON(0));
    cluster_kill_both(world->cluster, 0);
    expect(world, CLUSTER_KERNEL_LEASE_NS + T_NS, NOBODY);
}

static void test_unused_addresses_cause_no_change_and_no_traffic(void **)
{
    for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
        struct world *world = start((struct cluster_config){.vip_count = VIPS_MAX, .mode = mode});
        const uint64_t before = cluster_datagrams(world->cluster);
        struct node_view view;
        cluster_foreign_frame(world->cluster, 1, 0, 9);
        expect(world, 60 * NS_PER_S, NOBODY);
        assert_int_equal(world->changes, 0);
        /* A slow heartbeat every ten intervals, and a few to measure round trips. */
        assert_in_range(cluster_datagrams(world->cluster) - before, 1, NODES * (NODES - 1) * 38);
        cluster_view_node(world->cluster, 0, 1, &view);
        assert_int_equal(view.record->link.vip, ID_NONE);
    }
}

static void test_an_address_is_probed_whenever_it_comes_into_use(void **)
{
    struct world *world = start((struct cluster_config){});
    struct vip_view view;
    run(world, 1, OLD);
    expect(world, START_NS, ON(1));
    stop_container(world, 1);
    expect(world, SETTLE_NS, NOBODY);
    cluster_foreign_answer(world->cluster, true);
    run(world, 1, OLD);
    expect(world, 2 * SETTLE_NS, NOBODY);
    cluster_view_vip(world->cluster, 1, 0, &view);
    assert_int_equal(view.state, VIP_FAULT);
    assert_int_not_equal(world->conflicts, 0);
    stop_container(world, 1);
    expect(world, 2 * NS_PER_S, NOBODY);
    cluster_view_vip(world->cluster, 1, 0, &view);
    assert_int_equal(view.state, VIP_STANDBY);
    assert_false(view.in_conflict);
}

static void test_replicas_that_start_together_give_one_holder(void **)
{
    for (uint64_t pause_ns = MOVE_NS; pause_ns < 2 * T_NS; pause_ns += T_NS / 4) {
        struct world *world = start((struct cluster_config){});
        run(world, 3, OLD);
        expect(world, START_NS, ON(3));
        stop_container(world, 3);
        expect(world, pause_ns, NOBODY);
        run(world, 2, OLD);
        run(world, 1, OLD);
        expect(world, START_NS, ON(1));
    }
}

static void test_the_incumbent_keeps_the_address_until_its_last_container_stops(void **)
{
    for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
        struct world *world = start((struct cluster_config){.mode = mode});
        run(world, 3, NEW);
        expect(world, START_NS, ON(3));
        run(world, 0, OLD);
        expect(world, SETTLE_NS, ON(3));
        assert_int_equal(core_view_standbys(cluster_core(world->cluster, 3), 0).ready, NOBODY);
        report(world, 2, tenant(NEW, false)); /* a rolling update, with a slow start */
        expect(world, MOVE_NS, ON(3));
        stop_container(world, 3);
        expect(world, SETTLE_NS, ON(0));
        run(world, 2, NEW);
        expect(world, START_NS, ON(2));
        run(world, 3, NEW);
        expect(world, SETTLE_NS, ON(2));
        cluster_crash(world->cluster, 2);
        expect(world, 5 * T_NS, ON(3));
        stop_container(world, 3);
        expect(world, MOVE_NS, ON(0));
        expect(world, RETURN_NS + SETTLE_NS, ON(0));
        run(world, 3, NEW);
        expect(world, SETTLE_NS, ON(0));
    }
}

static void test_a_degraded_container_serves_only_for_lack_of_a_healthy_one(void **)
{
    for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
        /* The healthy container is first of the same service, and then of another. */
        for (uint32_t other = NEW; other <= MIDDLE; other++) {
            struct world *world = start((struct cluster_config){.mode = mode});
            report(world, 0, degraded(NEW));
            expect(world, START_NS, ON(0));
            report(world, 3, degraded(other));
            expect(world, SETTLE_NS, ON(0));
            run(world, 3, other);
            expect(world, START_NS, ON(3));
            expect(world, SETTLE_NS, ON(3));
            run(world, 0, NEW);
            expect(world, START_NS, ON(0));
            report(world, 0, degraded(NEW));
            expect(world, START_NS, ON(3));
            cluster_crash(world->cluster, 3);
            expect(world, SETTLE_NS, ON(0));
        }
    }
}

static void test_the_healthiest_tenant_of_a_node_is_mapped(void **)
{
    struct world *world = start((struct cluster_config){.node_count = 1});
    struct tenants both = tenant(OLD, true);
    both.services[both.count++] = NEW;
    report(world, 0, both);
    expect(world, START_NS, ON(0));
    assert_int_equal(core_view_tenancy(cluster_core(world->cluster, 0), 0).chosen, OLD);
    both.health[0] = TENANT_DEGRADED;
    report(world, 0, both);
    expect(world, MOVE_NS, NOBODY);
    assert_int_equal(core_view_tenancy(cluster_core(world->cluster, 0), 0).chosen, NEW);
}

static void keep_and_fail_closed(void *arg, uint8_t self, struct core_config *config)
{
    configure(arg, self, config);
    config->vips[0].keep_connections_ns = 600 * NS_PER_S;
    config->vips[0].keep_connections_unset = false;
    config->vips[0].fail_open = FAIL_OPEN_NO;
}

static void test_a_stopping_container_keeps_the_address_for_lack_of_another(void **)
{
    struct world *world = start((struct cluster_config){.configure = keep_and_fail_closed});
    const struct tenants stopping = {.stopping = STOPPING_SERVES};
    report(world, 1, degraded(NEW));
    expect(world, SETTLE_NS, NOBODY);
    run(world, 0, NEW);
    expect(world, START_NS, ON(0));
    report(world, 0, stopping);
    expect(world, SETTLE_NS, ON(0));
    run(world, 1, NEW);
    expect(world, START_NS, ON(1));
    report(world, 1, stopping);
    expect(world, SETTLE_NS, ON(1));
    stop_container(world, 1);
    expect(world, MOVE_NS, NOBODY);
}

static void test_a_service_is_the_incumbent_as_soon_as_its_address_is_being_added(void **)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world *world = start((struct cluster_config){.seed = seed});
        struct vip_view view = {.may_be_in_kernel = false};
        cluster_slow_kernel(world->cluster, T_NS / 4);
        run(world, 3, NEW);
        while (!view.may_be_in_kernel) {
            cluster_run(world->cluster, NS_PER_MS);
            cluster_view_vip(world->cluster, 3, 0, &view);
        }
        run(world, 0, OLD);
        expect(world, SETTLE_NS, ON(3));
    }
}

static void test_another_service_takes_over_from_a_dead_node_as_a_standby_would(void **)
{
    struct world *world = start((struct cluster_config){});
    run(world, 0, OLD);
    expect(world, START_NS, ON(0));
    run(world, 3, NEW);
    expect(world, SETTLE_NS, ON(0));
    cluster_crash(world->cluster, 0);
    expect(world, 2 * T_NS, ON(3));
    cluster_start(world->cluster, 0);
    run(world, 0, OLD);
    expect(world, SETTLE_NS, ON(0));
}

static void test_an_incumbent_yields_while_its_only_node_cannot_hold_the_address(void **)
{
    struct world *world = start((struct cluster_config){});
    run(world, 0, NEW);
    expect(world, START_NS, ON(0));
    run(world, 1, OLD);
    expect(world, SETTLE_NS, ON(0));
    cluster_link_vip(world->cluster, 0, 0, false);
    expect(world, START_NS, ON(1));
    struct vip_view view;
    cluster_view_vip(world->cluster, 0, 0, &view);
    assert_int_equal(view.stands_back, REASON_LINK);
    cluster_refuse(world->cluster, 0, EPERM);
    cluster_link_vip(world->cluster, 0, 0, true);
    expect(world, SETTLE_NS + START_NS, ON(1));
    cluster_refuse(world->cluster, 0, 0);
    expect(world, 4 * SETTLE_NS, ON(0));
}

static void test_an_incumbent_keeps_its_address_through_one_kernel_error(void **)
{
    struct world *world = start((struct cluster_config){});
    struct vip_view view = {};
    run(world, 0, NEW);
    run(world, 2, NEW);
    expect(world, START_NS, ON(0));
    run(world, 1, OLD);
    expect(world, SETTLE_NS, ON(0));
    cluster_refuse(world->cluster, 2, EPERM);
    stop_container(world, 0);
    for (unsigned steps = 0; view.state != VIP_FAULT && !view.may_be_in_kernel; steps++) {
        assert_in_range(steps, 0, START_NS / (10 * NS_PER_US));
        cluster_run(world->cluster, 10 * NS_PER_US);
        cluster_view_vip(world->cluster, 2, 0, &view);
    }
    cluster_run(world->cluster, CLUSTER_ADD_NS);
    cluster_refuse(world->cluster, 2, 0);
    expect(world, START_NS, ON(2));
}

static void test_an_incumbent_that_returns_gets_its_address_back(void **)
{
    for (enum vip_mode mode = 0; mode < VIP_MODE_COUNT; mode++) {
        struct world *world = start((struct cluster_config){.mode = mode});
        struct tenants both = tenant(OLD, true);
        run(world, 3, NEW);
        expect(world, START_NS, ON(3));
        run(world, 0, OLD);
        run(world, 1, OLD);
        for (uint8_t node = 3; node >= 2; node--) {
            stop_container(world, 3);
            expect(world, SETTLE_NS, ON(0));
            run(world, node, NEW);
            expect(world, START_NS, ON(node));
            expect(world, SETTLE_NS, ON(node));
        }
        stop_container(world, 2);
        expect(world, SETTLE_NS, ON(0));
        both.services[both.count++] = NEW; /* it returns to the node of the stand-in */
        report(world, 0, both);
        expect(world, START_NS, NOBODY);
        assert_int_equal(core_view_tenancy(cluster_core(world->cluster, 0), 0).incumbent, NEW);
        run(world, 0, NEW);
        expect(world, SETTLE_NS, ON(0));
        assert_int_equal(core_view_owner(cluster_core(world->cluster, 1), 0), NEW);
    }
}

static void test_without_an_incumbent_the_oldest_service_and_then_the_lowest_id_wins(void **)
{
    struct world *world = start((struct cluster_config){});
    struct tenants as_old = tenant(MIDDLE, true);
    run(world, 0, NEW);
    run(world, 1, MIDDLE);
    run(world, 2, OLD);
    expect(world, START_NS, ON(2));
    stop_container(world, 2);
    expect(world, MOVE_NS, ON(1));
    stop_container(world, 0);
    stop_container(world, 1);
    expect(world, RETURN_NS + SETTLE_NS, NOBODY);
    as_old.created_s = tenant(OLD, true).created_s;
    run(world, 0, OLD);
    report(world, 3, as_old);
    expect(world, START_NS, ON(3));
}

static void test_a_holder_whose_service_changes_yields_to_the_incumbents_standby(void **)
{
    struct world *world = start((struct cluster_config){});
    struct tenants both = tenant(OLD, true);
    run(world, 0, NEW);
    run(world, 3, NEW);
    expect(world, START_NS, ON(0));
    run(world, 0, OLD);
    expect(world, MOVE_NS, ON(3));
    both.services[both.count++] = NEW; /* the checker has yet to put the incumbent first */
    report(world, 0, both);
    stop_container(world, 3);
    expect(world, SETTLE_NS, NOBODY);
    assert_int_equal(core_view_tenancy(cluster_core(world->cluster, 0), 0).incumbent, NEW);
    run(world, 0, NEW);
    expect(world, START_NS, ON(0));
}

static void test_32_services_fit_into_a_record_or_degrade_to_a_plain_election(void **)
{
    for (uint8_t dead = 8; dead <= UNHEARD_MAX; dead += 8) {
        struct world *world = start(
            (struct cluster_config){.node_count = (uint8_t)(3 + dead), .vip_count = VIPS_MAX});
        for (uint8_t node = 3; node < 3 + dead; node++) {
            cluster_crash(world->cluster, node);
        }
        run(world, 1, NEW);
        run(world, 2, NEW);
        expect(world, 3 * SETTLE_NS, ON(1));
        if (dead < UNHEARD_MAX) {
            assert_int_equal(core_member_inventory(cluster_core(world->cluster, 0), 1), 1);
            run(world, 0, OLD);
            expect(world, SETTLE_NS, ON(1));
        }
        stop_container(world, 1);
        expect(world, 4 * MOVE_NS, ON(2));
    }
}

static uint32_t draw(struct world *world, uint32_t bound)
{
    world->random = world->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(world->random >> 33) % bound;
}

static void change_a_container(struct world *world)
{
    const uint8_t node = (uint8_t)draw(world, NODES);
    if (draw(world, 3) == 0) {
        stop_container(world, node);
    } else {
        const uint32_t service = NEW + draw(world, 3);
        const uint32_t kind = draw(world, 5);
        report(world, node, kind == 0 ? degraded(service) : tenant(service, kind != 1));
    }
}

/* Asserts that the address is where it belongs, and stays there. */
static void expect_rest(struct world *world)
{
    uint64_t serving[TENANT_DOWN + 1] = {};
    uint8_t best = TENANT_DOWN;
    cluster_run(world->cluster, 3 * SETTLE_NS);
    const uint32_t owner = core_view_owner(cluster_core(world->cluster, 0), 0);
    for (uint8_t node = 0; node < NODES; node++) {
        const struct tenants *tenants = &world->tenants[node][0];
        assert_int_equal(core_view_owner(cluster_core(world->cluster, node), 0), owner);
        if (tenants->is_ready) {
            serving[tenants->health[0]] |= tenants->services[0] == owner ? ON(node) : 0;
            best = tenants->health[0] < best ? tenants->health[0] : best;
        }
    }
    const uint64_t holders = cluster_holders(world->cluster, 0);
    assert_int_equal(holders != 0, best != TENANT_DOWN);
    assert_int_equal(holders, best == TENANT_HEALTHY ? serving[best] & -serving[best]
                                                     : serving[best] & holders);
    world->changes = 0;
    cluster_run(world->cluster, SETTLE_NS);
    assert_int_equal(world->changes, 0);
}

static void test_containers_that_come_and_go_never_cause_two_holders(void **)
{
    static const uint64_t pauses_ns[] = {0, 0, NS_PER_MS / 10, NS_PER_MS, T_NS / 4, T_NS, 3 * T_NS};
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world *world = start((struct cluster_config){.mode = seed % 4 == 0, .seed = seed});
        for (unsigned i = 0; i < 200; i++) {
            change_a_container(world);
            cluster_run(world->cluster, pauses_ns[draw(world, 7)]);
        }
        assert_int_equal(cluster_dual_ns(world->cluster), 0);
        expect_rest(world);
    }
}

static void test_the_nodes_agree_again_after_loss_and_partitions(void **)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct world *world = start((struct cluster_config){.seed = seed});
        cluster_loss(world->cluster, 20);
        for (unsigned i = 0; i <= 20; i++) {
            const uint32_t side = i < 20 ? draw(world, 1U << NODES) : 0;
            for (unsigned path = 0; path < NODES * NODES; path++) {
                const uint8_t from = (uint8_t)(path / NODES);
                const uint8_t to = (uint8_t)(path % NODES);
                cluster_cut(world->cluster, from, to, ((side >> from ^ side >> to) & 1) != 0);
            }
            change_a_container(world);
            cluster_run(world->cluster, draw(world, 20) * T_NS);
        }
        cluster_loss(world->cluster, 0);
        expect_rest(world);
    }
}

/* Node 0 has forgotten in a restart that service 2 had the address first [SPEC R132, R138]. */
static void test_of_two_incumbents_the_ready_one_gets_a_vacant_address(void **)
{
    const struct cluster_config config = {.node_count = 2,
                                          .vip_count = 1,
                                          .pooled = 1,
                                          .interval_ns = 200 * NS_PER_MS,
                                          .priority = {100, 100},
                                          .seed = 1};
    struct cluster *cluster = cluster_new(&config);
    cluster_start(cluster, 0);
    cluster_start(cluster, 1);
    cluster_set_container(cluster, 1, 0, 2, CONTAINER_HEALTHY);
    cluster_run(cluster, 3 * NS_PER_S);
    cluster_set_container(cluster, 1, 0, 2, CONTAINER_GONE);
    cluster_kill(cluster, 0);
    cluster_set_container(cluster, 0, 0, 1, CONTAINER_HEALTHY);
    cluster_start(cluster, 0);
    cluster_run(cluster, 3 * NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1U << 0);
    cluster_link_vip(cluster, 0, 0, false);
    cluster_set_container(cluster, 1, 0, 2, CONTAINER_HEALTHY);
    cluster_run(cluster, NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1U << 1);
    cluster_free(cluster);
}

static void test_a_service_without_a_majority_keeps_no_other_waiting(void **)
{
    const struct cluster_config config = {.node_count = 4,
                                          .vip_count = 1,
                                          .pooled = 1,
                                          .interval_ns = T_NS,
                                          .mode = VIP_QUORUM,
                                          .hosts_remember = true,
                                          .priority = {100, 100, 100, 100},
                                          .seed = 1};
    struct cluster *cluster = cluster_new(&config);
    for (uint8_t node = 0; node < config.node_count; node++) {
        cluster_start(cluster, node);
    }
    cluster_run(cluster, 3 * NS_PER_S);
    cluster_cut(cluster, 1, 0, true);
    cluster_cut(cluster, 1, 3, true);
    cluster_run(cluster, 10 * NS_PER_S);
    cluster_set_container(cluster, 1, 0, 1, CONTAINER_HEALTHY);
    cluster_run(cluster, 3 * NS_PER_S);
    cluster_set_container(cluster, 2, 0, 2, CONTAINER_HEALTHY);
    cluster_run(cluster, 3 * NS_PER_S);
    assert_int_equal(cluster_holders(cluster, 0), 1U << 2);
    cluster_free(cluster);
}

/* The successor declares the holder dead first, so other nodes briefly see two incumbents. */
static void test_an_incumbent_returns_although_the_stand_in_was_heard_before_its_death(void **)
{
    for (int is_old = 0; is_old <= 1; is_old++) {
        const uint32_t incumbent = is_old ? OLD : NEW;
        struct world *world = start((struct cluster_config){});
        run(world, 3, incumbent);
        expect(world, START_NS, ON(3));
        for (uint8_t node = 0; node < 3; node++)
            run(world, node, is_old ? NEW : OLD);
        expect(world, SETTLE_NS, ON(3));
        cluster_kill(world->cluster, 3);
        cluster_stall(world->cluster, 1, 2 * T_NS);
        expect(world, SETTLE_NS, ON(0));
        cluster_start(world->cluster, 3);
        run(world, 3, incumbent);
        expect(world, SETTLE_NS, ON(3));
    }
}

static void test_a_stand_in_that_has_made_way_is_not_remembered(void **)
{
    struct world *world = start((struct cluster_config){.node_count = 2});
    run(world, 1, NEW);
    expect(world, START_NS, ON(1));
    run(world, 0, OLD);
    cluster_crash(world->cluster, 1);
    expect(world, SETTLE_NS, ON(0));
    cluster_start(world->cluster, 1); /* it remembers nothing */
    stop_container(world, 1);
    expect(world, SETTLE_NS, ON(0));
    run(world, 0, NEW);
    expect(world, SETTLE_NS, ON(0));
    run(world, 1, NEW);
    expect(world, SETTLE_NS, ON(0));
    run(world, 0, OLD);
    expect(world, SETTLE_NS, ON(1));
}

static void configure_role(void *arg, uint8_t self, struct core_config *config)
{
    configure(arg, self, config);
    config->roles = 1;
    config->check_count = 1;
    config->first_result_ns = NS_PER_S;
    config->checks[0] = (struct core_check){.rise = 1, .fall = 1, .vips = 1};
}

static void test_an_incumbent_on_a_node_without_the_role_keeps_no_address_vacant(void **)
{
    struct world *world = start((struct cluster_config){.configure = configure_role});
    for (uint8_t node = 0; node < NODES; node++) {
        cluster_check(world->cluster, node, true);
    }
    run(world, 0, OLD);
    expect(world, SETTLE_NS, ON(0));
    run(world, 2, NEW);
    cluster_check(world->cluster, 0, false);
    expect(world, SETTLE_NS, ON(2));
    cluster_check(world->cluster, 0, true);
    expect(world, SETTLE_NS, ON(0));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_address_follows_the_ready_containers),
        cmocka_unit_test(test_a_stale_tenant_keeps_an_address_only_for_lack_of_a_standby),
        cmocka_unit_test(test_a_single_host_serves_and_its_address_ends_with_the_daemon),
        cmocka_unit_test(test_unused_addresses_cause_no_change_and_no_traffic),
        cmocka_unit_test(test_an_address_is_probed_whenever_it_comes_into_use),
        cmocka_unit_test(test_replicas_that_start_together_give_one_holder),
        cmocka_unit_test(test_the_incumbent_keeps_the_address_until_its_last_container_stops),
        cmocka_unit_test(test_a_degraded_container_serves_only_for_lack_of_a_healthy_one),
        cmocka_unit_test(test_the_healthiest_tenant_of_a_node_is_mapped),
        cmocka_unit_test(test_a_stopping_container_keeps_the_address_for_lack_of_another),
        cmocka_unit_test(test_a_service_is_the_incumbent_as_soon_as_its_address_is_being_added),
        cmocka_unit_test(test_another_service_takes_over_from_a_dead_node_as_a_standby_would),
        cmocka_unit_test(test_an_incumbent_yields_while_its_only_node_cannot_hold_the_address),
        cmocka_unit_test(test_an_incumbent_keeps_its_address_through_one_kernel_error),
        cmocka_unit_test(test_an_incumbent_that_returns_gets_its_address_back),
        cmocka_unit_test(test_without_an_incumbent_the_oldest_service_and_then_the_lowest_id_wins),
        cmocka_unit_test(test_a_holder_whose_service_changes_yields_to_the_incumbents_standby),
        cmocka_unit_test(test_32_services_fit_into_a_record_or_degrade_to_a_plain_election),
        cmocka_unit_test(test_containers_that_come_and_go_never_cause_two_holders),
        cmocka_unit_test(test_the_nodes_agree_again_after_loss_and_partitions),
        cmocka_unit_test(test_of_two_incumbents_the_ready_one_gets_a_vacant_address),
        cmocka_unit_test(test_a_service_without_a_majority_keeps_no_other_waiting),
        cmocka_unit_test(
            test_an_incumbent_returns_although_the_stand_in_was_heard_before_its_death),
        cmocka_unit_test(test_a_stand_in_that_has_made_way_is_not_remembered),
        cmocka_unit_test(test_an_incumbent_on_a_node_without_the_role_keeps_no_address_vacant),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
