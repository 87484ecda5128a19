// SPDX-License-Identifier: MIT
/* Routed VIPs: the epoch, and verification through the router [SPEC E1, E2]. */
#include "core_support.h"

static struct core *routed_core(uint32_t stored_epoch)
{
    struct core_config config = default_config();
    config.node_count = 3;
    config.vips[0].routed = true;
    config.epoch = stored_epoch;
    return serve_core(&config);
}

static void node_says(struct core *core, enum vip_state state, uint32_t epoch)
{
    static uint64_t seq;
    struct record record = record_of(1, ++seq, state);
    record.vips[0].priority = state == VIP_HOLDING ? 250 : 1;
    record.epoch = epoch;
    hear(core, 1, &record);
}

static void test_a_new_holder_has_a_higher_epoch_than_any_that_it_knows(void **)
{
    static const struct {
        uint32_t stored, heard, expected;
    } cases[] = {{0, 0, 1}, {7, 3, 8}, {3, 7, 8}, {0, UINT32_MAX, UINT32_MAX}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct core *core = routed_core(cases[i].stored);
        node_says(core, VIP_STANDBY, cases[i].heard);
        assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
        kernel_says(core, ADDRESS_ADDED, 0);
        assert_int_equal(core_record(core)->epoch, cases[i].expected);
        /* An address that is put back keeps the epoch of its tenure. */
        node_says(core, VIP_STANDBY, UINT32_MAX);
        kernel_says(core, ADDRESS_LOST_FOREIGN, 0);
        assert_int_equal(actions.items[0].type, ACTION_ADDRESS_ADD);
        assert_int_equal(actions.items[0].address.epoch, cases[i].expected);
        assert_int_equal(core_epoch(core), UINT32_MAX);
        free(core);
    }
}

static void test_a_vip_on_a_link_has_no_epoch(void **)
{
    struct core *core = new_core();
    hold(core);
    assert_int_equal(core_record(core)->epoch, 0);
    free(core);
}

/* Node 1 holds for 30 s, and each probe brings these news (bit each). */
static struct vip_view after_pings(struct core *core, uint32_t holder_epoch, uint64_t news)
{
    struct vip_view view;
    for (uint64_t ns = 0; ns < 30 * NS_PER_S; ns += T_NS / 2) {
        node_says(core, VIP_HOLDING, holder_epoch);
        tick(core, T_NS / 2);
        for (enum ping_result one = PING_VIP_REPLIED; one <= PING_NODE_REPLIED; one++) {
            if ((news & BIT(one)) != 0) {
                step(core, 1,
                     (struct event){.type = EVENT_PING, .ping = {.node = 1, .result = one}});
            }
        }
    }
    core_view_vip(core, 0, core->now, &view);
    return view;
}

static void test_a_routed_vip_is_verified_by_what_its_pings_bring(void **)
{
    static const struct {
        uint32_t holder_epoch;
        uint64_t news, verified, unverified;
    } cases[] = {
        {1, BIT(PING_VIP_REPLIED) | BIT(PING_CONFIRMED), 1, 0},
        {0, BIT(PING_VIP_REPLIED), 1, 0},                          /* a trimmed record */
        {1, BIT(PING_VIP_REPLIED) | BIT(PING_NODE_REPLIED), 0, 1}, /* routed to another host */
        {1, BIT(PING_CONFIRMED) | BIT(PING_NODE_REPLIED), 0, 1},   /* no way back */
        {1, BIT(PING_NODE_REPLIED), 0, 0}, /* pings to the VIP are filtered */
        {1, 0, 0, 0},                      /* ICMP is filtered */
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct core *core = routed_core(0);
        struct vip_view view = after_pings(core, cases[i].holder_epoch, cases[i].news);
        assert_int_equal(view.verified, cases[i].verified);
        assert_int_equal(view.unverified, cases[i].unverified);
        free(core);
    }
}

static void test_a_routed_vip_that_stops_replying_is_missed(void **)
{
    struct core *core = routed_core(0);
    assert_int_equal(after_pings(core, 1, BIT(PING_VIP_REPLIED) | BIT(PING_CONFIRMED)).verified, 1);
    assert_int_equal(after_pings(core, 1, BIT(PING_NODE_REPLIED)).unverified, 1);
    free(core);
}

static void test_a_holder_reports_its_assignment_at_once_and_for_this_tenure_only(void **)
{
    const struct event done = {.type = EVENT_ASSIGNED, .assigned = {0, ASSIGNED_YES}};
    struct core *core = routed_core(0);
    step(core, 1, done);
    node_says(core, VIP_STANDBY, 0);
    kernel_says(core, ADDRESS_ADDED, 0);
    assert_int_equal(core_record(core)->vips[0].assigned, ASSIGNED_UNKNOWN);
    step(core, 1, done);
    assert_int_not_equal(actions.send, 0);
    assert_int_equal(core_record(core)->vips[0].assigned, ASSIGNED_YES);
    node_says(core, VIP_HOLDING, 0);
    assert_int_equal(core_record(core)->vips[0].state, VIP_RELEASING);
    assert_int_equal(core_record(core)->vips[0].assigned, ASSIGNED_UNKNOWN);
    free(core);
}

/* Returns the probes of 20 s in which node 1 holds, and nothing replies. */
static unsigned probes_of(bool is_drained, enum assigned assigned)
{
    struct core *core = routed_core(0);
    unsigned ret = 0;
    for (uint64_t seq = 1; seq < 40 * NS_PER_S / T_NS; seq++) {
        struct record record = record_of(1, seq, VIP_HOLDING);
        record.vips[0].priority = 250;
        record.vips[0].assigned = (uint8_t)assigned;
        hear(core, 1, &record);
        ret += count(ACTION_VERIFY);
        if (seq == 1) {
            step(core, 1, (struct event){.type = EVENT_DRAIN, .drain = {.all = is_drained}});
        }
        tick(core, T_NS / 2);
        ret += count(ACTION_VERIFY);
    }
    free(core);
    return ret;
}

static void test_probes_wait_for_the_provider_and_hurry_for_a_drain(void **)
{
    assert_int_equal(probes_of(false, ASSIGNED_PENDING), 0);
    assert_in_range(probes_of(false, ASSIGNED_YES), 1, 4);
    assert_in_range(probes_of(true, ASSIGNED_UNKNOWN), 8, 14);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_new_holder_has_a_higher_epoch_than_any_that_it_knows),
        cmocka_unit_test(test_a_vip_on_a_link_has_no_epoch),
        cmocka_unit_test(test_a_routed_vip_is_verified_by_what_its_pings_bring),
        cmocka_unit_test(test_a_routed_vip_that_stops_replying_is_missed),
        cmocka_unit_test(test_a_holder_reports_its_assignment_at_once_and_for_this_tenure_only),
        cmocka_unit_test(test_probes_wait_for_the_provider_and_hurry_for_a_drain),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
