// SPDX-License-Identifier: MIT
/*
 * Without keep_connections every move is plain [SPEC R70, C8, C9].
 */
#include "core_kept_support.h"

/* keep_connections is not set. */
static struct core *default_holder(bool tickle)
{
    struct core_config config = keeping(KEEP_NS, tickle);
    config.vips[0].keep_connections_unset = true;
    return holder_with(config);
}

static void drain(struct core *core)
{
    step(core, 0, (struct event){.type = EVENT_DRAIN, .drain = {.all = true}});
}

static void assert_relayed_move(const struct core *core)
{
    const struct preserve_order order = release_order();
    assert_true(order.relays && !order.serves && order.release_by.ns != 0);
    assert_int_equal(order.successor, NODE_NONE);
    assert_int_equal(core->record.vips[0].preserved, 0);
}

static void test_by_default_preemption_and_a_stop_only_relay(void **)
{
    struct core *core = default_holder(false);
    hear_peer(core, 1, VIP_CLAIMING, 0);
    assert_relayed_move(core);
    free(core);

    core = default_holder(false);
    hear_peer(core, 1, VIP_STANDBY, 0);
    step(core, 0, (struct event){.type = EVENT_STOP});
    assert_relayed_move(core);
    assert_true(release_order().is_last);
    free(core);
}

static void test_by_default_only_tickle_resets_idle_clients_of_a_plain_move(void **)
{
    struct core *core = default_holder(true);
    hear_peer(core, 1, VIP_CLAIMING, 0);
    assert_true(release_order().relays && !release_order().serves);
    assert_int_equal(release_order().successor, 1);
    free(core);
}

static void test_by_default_a_drain_only_relays(void **)
{
    struct core *core = default_holder(false);
    drain(core);
    hear_peer(core, 1, VIP_CLAIMING, 0);
    assert_relayed_move(core);
    free(core);
}

static void test_a_drain_keeps_connections_for_the_time_that_is_set(void **)
{
    struct core *core = holder_with(keeping(5 * NS_PER_S, false));
    drain(core);
    after_move(core);
    assert_in_range(seen(core).preserved_ns, 5 * NS_PER_S - NS_PER_MS, 5 * NS_PER_S);
    free(core);
}

static void test_a_reload_that_removes_the_setting_ends_the_serving(void **)
{
    struct core *core = after_move(holder());
    struct core_config config = core->config;
    config.vips[0].keep_connections_unset = true;
    core_reconfigure(core, &config, &(struct core_reload){});
    tick(core, 0);
    assert_serving_ended(core, REASON_PRESERVED_EXPIRED);
    free(core);
}

static void test_a_service_that_needs_the_vip_ends_the_serving_at_once(void **)
{
    struct core *core = after_move(holder());
    const uint64_t seq = core->record.seq;
    REPORT(core, .needs_vip = true);
    assert_serving_ended(core, REASON_PRESERVED_NEEDS_VIP);
    assert_true(core->record.seq > seq); /* the holder resets the clients when it hears of it */
    free(core);
}

static void test_a_node_that_starts_is_superseded_only_by_another_holder(void **)
{
    const struct core_config config = keeping(0, false);
    struct core *core = serve_core(&config);
    assert_false(core->preserved[0].last_order.is_superseded);
    hear_peer(core, 1, VIP_HOLDING, 0);
    assert_true(ordered().is_superseded);
    free(core);
}

static void test_a_release_without_a_successor_waits_for_the_next_holder(void **)
{
    struct core *core = default_holder(false);
    step(core, 0, (struct event){.type = EVENT_LINK, .link = {.up = false}});
    kernel_says(core, ADDRESS_REMOVED, 0);
    assert_true(!ordered().is_superseded && ordered().move == 0);
    hear_peer(core, 1, VIP_HOLDING, 0);
    assert_true(ordered().is_superseded);
    assert_int_equal(ordered().successor, NODE_NONE);
    free(core);
}

static void test_a_stop_waits_until_local_clients_are_reset(void **)
{
    struct core *core = holder_with(keeping(0, false));
    hear_peer(core, 1, VIP_STANDBY, 0);
    step(core, 0, (struct event){.type = EVENT_STOP});
    assert_true(release_order().is_last);
    assert_int_equal(release_order().successor, NODE_NONE);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_by_default_preemption_and_a_stop_only_relay),
        cmocka_unit_test(test_by_default_only_tickle_resets_idle_clients_of_a_plain_move),
        cmocka_unit_test(test_by_default_a_drain_only_relays),
        cmocka_unit_test(test_a_drain_keeps_connections_for_the_time_that_is_set),
        cmocka_unit_test(test_a_reload_that_removes_the_setting_ends_the_serving),
        cmocka_unit_test(test_a_service_that_needs_the_vip_ends_the_serving_at_once),
        cmocka_unit_test(test_a_node_that_starts_is_superseded_only_by_another_holder),
        cmocka_unit_test(test_a_release_without_a_successor_waits_for_the_next_holder),
        cmocka_unit_test(test_a_stop_waits_until_local_clients_are_reset),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
