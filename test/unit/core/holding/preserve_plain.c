// SPDX-License-Identifier: MIT
/*
 * Without keep_connections a move is plain, unless a drain asks for more [SPEC R70, C8].
 */
#include "core_kept_support.h"

/* keep_connections is not set. */
static struct core *default_holder(bool tickle)
{
    struct core_config config = keeping(KEEP_NS, tickle);
    config.vips[0].preserve_only_on_drain = true;
    return holder_with(config);
}

static void drain_for(struct core *core, uint64_t preserve_ns)
{
    step(core, 0,
         (struct event){.type = EVENT_DRAIN,
                        .drain = {.all = true, .ordered = UINT64_MAX, .preserve_ns = preserve_ns}});
}

static void assert_relayed_move(const struct core *core)
{
    const struct preserve_order order = release_order();
    assert_true(order.relays && !order.serves && order.release_by.ns != 0);
    assert_int_equal(order.successor, NODE_NONE);
    assert_int_equal(core->record.vips[0].preserved, 0);
}

static void test_by_default_preemption_and_a_stop_only_relay(void **unused)
{
    (void)unused;
    struct core *core = default_holder(false);
    hear_peer(core, 1, VIP_CLAIMING, 0);
    assert_relayed_move(core);
    free(core);

    core = default_holder(false);
    hear_peer(core, 1, VIP_STANDBY, 0);
    drain_for(core, 30 * NS_PER_S);
    step(core, 0, (struct event){.type = EVENT_STOP});
    assert_relayed_move(core);
    assert_true(release_order().is_last);
    free(core);
}

static void test_by_default_only_tickle_resets_idle_clients_of_a_plain_move(void **unused)
{
    (void)unused;
    struct core *core = default_holder(true);
    hear_peer(core, 1, VIP_CLAIMING, 0);
    assert_true(release_order().relays && !release_order().serves);
    assert_int_equal(release_order().successor, 1);
    free(core);
}

static void test_a_drain_keeps_for_its_time_and_another_may_only_extend_it(void **unused)
{
    (void)unused;
    struct core *core = default_holder(false);
    drain_for(core, 30 * NS_PER_S);
    const uint64_t end_ns = core->now.ns + 30 * NS_PER_S;
    after_move(core);
    assert_int_equal(core->now.ns + seen(core).preserved_ns, end_ns);
    drain_for(core, NS_PER_S);
    assert_int_equal(core->now.ns + seen(core).preserved_ns, end_ns);
    drain_for(core, 60 * NS_PER_S);
    assert_int_equal(ordered().until.ns, core->now.ns + 60 * NS_PER_S);
    drain_for(core, 2 * KEEP_NS);
    assert_int_equal(seen(core).preserved_ns, KEEP_NS);
    free(core);
}

static void test_a_drain_that_is_over_undone_or_stored_keeps_nothing(void **unused)
{
    static const struct event later[] = {
        {.type = EVENT_DRAIN, .drain = {.all = true}},
        {.type = EVENT_DRAIN, .drain = {.all = true, .ordered = 1, .preserve_ns = 0}},
        {.type = EVENT_DRAIN, .drain = {.vips = 3, .ordered = 2, .preserve_ns = KEEP_NS}},
    };
    (void)unused;
    for (size_t i = 0; i < sizeof later / sizeof later[0]; i++) {
        struct core *core = default_holder(false);
        drain_for(core, 30 * NS_PER_S);
        step(core, 0, (struct event){.type = EVENT_DRAIN});
        step(core, 0, later[i]);
        hear_peer(core, 1, VIP_CLAIMING, 0);
        assert_relayed_move(core);
        free(core);
    }
}

static void test_a_stop_ends_what_a_drain_keeps(void **unused)
{
    (void)unused;
    struct core *core = default_holder(false);
    drain_for(core, 30 * NS_PER_S);
    after_move(core);
    step(core, 0, (struct event){.type = EVENT_STOP});
    assert_serving_ended(core, REASON_STOPPING);
    free(core);
}

static void test_a_drain_does_not_change_a_time_that_is_set(void **unused)
{
    (void)unused;
    struct core *core = holder_with(keeping(5 * NS_PER_S, false));
    drain_for(core, NS_PER_S);
    after_move(core);
    drain_for(core, 60 * NS_PER_S);
    assert_in_range(seen(core).preserved_ns, 5 * NS_PER_S - NS_PER_MS, 5 * NS_PER_S);
    free(core);
}

static void test_a_service_that_needs_the_vip_ends_the_serving_at_once(void **unused)
{
    (void)unused;
    struct core *core = after_move(holder());
    const uint64_t seq = core->record.seq;
    REPORT(core, .needs_vip = true);
    assert_serving_ended(core, REASON_PRESERVED_NEEDS_VIP);
    assert_true(core->record.seq > seq); /* the holder resets the clients when it hears of it */
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_by_default_preemption_and_a_stop_only_relay),
        cmocka_unit_test(test_by_default_only_tickle_resets_idle_clients_of_a_plain_move),
        cmocka_unit_test(test_a_drain_keeps_for_its_time_and_another_may_only_extend_it),
        cmocka_unit_test(test_a_drain_that_is_over_undone_or_stored_keeps_nothing),
        cmocka_unit_test(test_a_stop_ends_what_a_drain_keeps),
        cmocka_unit_test(test_a_drain_does_not_change_a_time_that_is_set),
        cmocka_unit_test(test_a_service_that_needs_the_vip_ends_the_serving_at_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
