// SPDX-License-Identifier: MIT
/* One standby beside a holder that falls silent: which probes it sends, and what it concludes from
 * their silence [SPEC R49, R74, R80]. */
#include "base/timing.h"
#include "quorum/core_quorum.h"

#define HOLDER      1U
#define VOTER       2U
#define HOLDER_MAC  UINT64_C(0x020000000001)
#define LIFETIME_NS (2 * NS_PER_S)
#define DEATH_NS    (2 * T_NS)
#define EXPIRY_NS   (LIFETIME_NS / 8 * 9 + NS_PER_S)

static struct scene {
    struct core *core;
    struct record peers[3];
    uint64_t late_ns; /* of every timer */
    unsigned unicasts;
    unsigned broadcasts;
} scene;

static void count_probes(void)
{
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].type == ACTION_LINK_PROBE) {
            scene.unicasts += actions.items[i].link.mac[5] == HOLDER;
            scene.broadcasts += actions.items[i].link.mac[0] == 0;
        }
    }
}

/* Runs for at least that long, in which the heartbeats of these peers arrive. */
static void play(uint64_t heard, uint64_t span_ns)
{
    const struct mono end = mono_add(scene.core->now, span_ns);
    while (mono_before(scene.core->now, end)) {
        EACH_BIT (node, heard) {
            scene.peers[node].seq++;
            hear(scene.core, node, &scene.peers[node]);
            count_probes();
        }
        const struct mono next = mono_min(end, core_deadline(scene.core));
        tick(scene.core, span_min(mono_elapsed(next, scene.core->now), T_NS / 2) + scene.late_ns);
        count_probes();
    }
}

static void set_port(bool is_untested, uint32_t link)
{
    step(scene.core, 0,
         (struct event){.type = EVENT_MAC,
                        .frame = {.mac = {2}, .is_untested = is_untested, .bypassed_link = link}});
}

static void begin(enum vip_mode mode, uint64_t lifetime_ns)
{
    struct core_config config = quorum_config(3);
    config.vips[0].mode = mode;
    config.vips[0].kernel_lease_ns = lifetime_ns;
    free(scene.core);
    scene = (struct scene){.core = serve_core(&config)};
    for (uint8_t node = HOLDER; node <= VOTER; node++) {
        scene.peers[node] = (mode == VIP_QUORUM ? quorum_record : record_of)(
            node, 0, node == HOLDER ? VIP_HOLDING : VIP_STANDBY);
    }
    scene.peers[HOLDER].vips[0].priority = 250;
    scene.peers[HOLDER].next_ms = T_NS / NS_PER_MS;
    scene.peers[HOLDER].link = (struct record_link){.vip = VIP_ID, .own_mac = HOLDER_MAC};
    play(BIT(HOLDER) | BIT(VOTER), T_NS);
    set_port(false, 0);
}

static bool is_marked_after(uint64_t span_ns)
{
    play(BIT(VOTER), span_ns);
    return scene.core->leftovers[0].nodes == BIT(HOLDER);
}

static void await_mark(void)
{
    for (unsigned ms = 0; !is_marked_after(NS_PER_MS); ms++) {
        assert_in_range(ms, 0, 1000);
    }
}

static void expect_wait_for_expiry(void)
{
    await_mark();
    assert_true(is_marked_after(T_NS));
    scene.unicasts = scene.broadcasts = 0;
    assert_true(is_marked_after(EXPIRY_NS - DEATH_NS));
    assert_in_range(scene.core->verifies[0].is_untested ? scene.broadcasts : scene.unicasts, 5, 7);
    assert_false(is_marked_after(DEATH_NS));
}

static void reply_from_virtual_mac(void)
{
    step(scene.core, 0,
         (struct event){.type = EVENT_FRAME,
                        .frame = {.mac = {0, 0, 0x5E, 0, 1, 1}, .is_virtual = true}});
}

static void test_a_dead_host_gets_the_same_few_probes_however_late_the_timers_are(void **)
{
    for (unsigned run = 0; run < 8; run++) {
        const bool is_quorum = run % 2 == 0;
        begin(is_quorum ? VIP_QUORUM : VIP_AVAILABLE, LIFETIME_NS);
        scene.late_ns = run / 2 * NS_PER_MS;
        assert_false(is_marked_after(DEATH_NS + SUSPICION_ROUNDS * scene.late_ns));
        assert_int_equal(scene.unicasts, is_quorum ? 5 : 0);
        assert_int_equal(scene.broadcasts, is_quorum ? 0 : 4);
    }
}

static void report_closed_port(void)
{
    step(scene.core, 1, (struct event){.type = EVENT_UNREACHABLE, .unreachable.peer = HOLDER});
}

static void test_silence_proves_nothing_beside_a_closed_port(void **)
{
    for (unsigned was_rejected_before = 0; was_rejected_before < 2; was_rejected_before++) {
        begin(VIP_QUORUM, LIFETIME_NS);
        scene.core->members[HOLDER].confirmed = scene.core->now;
        if (was_rejected_before) {
            report_closed_port();
            play(BIT(HOLDER) | BIT(VOTER), T_NS);
        }
        await_mark();
        report_closed_port();
        report_closed_port();
        expect_wait_for_expiry();
    }
}

static void test_silence_proves_nothing_on_an_untested_port_even_after_a_reload(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    set_port(true, 0);
    struct core_config config = scene.core->config;
    config.vips[0].addresses++;
    core_reconfigure(scene.core, &config, &(struct core_reload){});
    expect_wait_for_expiry();
}

static void test_silence_proves_nothing_after_failed_verifications(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    play(BIT(HOLDER) | BIT(VOTER), 6 * NS_PER_S);
    /* An announcement does not pass for the reply that is still awaited. */
    step(scene.core, 0,
         (struct event){.type = EVENT_FRAME,
                        .frame = {.mac = {2, [5] = HOLDER}, .is_unasked = true}});
    expect_wait_for_expiry();
}

static void test_silence_proves_nothing_to_a_node_that_is_cut_off(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    set_port(false, 1);
    scene.core->reaches[0].contact.flags = CONTACT_CUT_OFF;
    expect_wait_for_expiry();
}

static void test_silence_has_to_do_in_mode_available_or_without_a_lifetime(void **)
{
    for (int is_quorum = 0; is_quorum <= 1; is_quorum++) {
        begin(is_quorum ? VIP_QUORUM : VIP_AVAILABLE, is_quorum ? 0 : LIFETIME_NS);
        set_port(true, 0);
        assert_false(is_marked_after(DEATH_NS));
    }
}

static void test_a_reply_from_the_virtual_mac_shows_that_probes_pass(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    set_port(true, 0);
    for (unsigned beat = 0; !scene.core->verifies[0].waits; beat++) {
        assert_in_range(beat, 0, 20);
        play(BIT(HOLDER) | BIT(VOTER), T_NS);
    }
    reply_from_virtual_mac();
    assert_int_equal(scene.core->conflicts[0].unknown_mac, MAC_NONE);
    assert_false(is_marked_after(DEATH_NS));
}

static void test_silence_counts_once_the_kernel_has_replied(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    set_port(true, 0);
    await_mark();
    reply_from_virtual_mac();
    assert_true(is_marked_after(T_NS));
    assert_false(is_marked_after(T_NS));
}

static void reply_as_proxy(bool is_gateway)
{
    step(scene.core, 0,
         (struct event){.type = EVENT_FRAME,
                        .frame = {.mac = {2, [5] = HOLDER},
                                  .is_gateway = is_gateway,
                                  .is_proxy = !is_gateway}});
}

static void test_only_mode_quorum_counts_a_former_holder_that_is_a_proxy(void **)
{
    for (unsigned run = 0; run < 4; run++) {
        const bool is_quorum = run % 2 == 0;
        begin(is_quorum ? VIP_QUORUM : VIP_AVAILABLE, LIFETIME_NS);
        await_mark();
        reply_as_proxy(run >= 2);
        assert_int_equal(leftover_has_replied(&scene.core->leftovers[0]), is_quorum);
    }
}

static void test_a_proxy_may_be_an_unheard_holder_until_the_lifetime_has_passed(void **)
{
    static const struct {
        uint64_t uptime_ns;
        enum vip_mode mode;
        enum member_state holder;
        bool is_gateway;
        bool counts;
    } rows[] = {
        {EXPIRY_NS - 1, VIP_QUORUM, MEMBER_UNKNOWN, false, true},
        {EXPIRY_NS, VIP_QUORUM, MEMBER_UNKNOWN, false, false},
        {0, VIP_QUORUM, MEMBER_UNKNOWN, true, false},
        {0, VIP_QUORUM, MEMBER_ALIVE, false, false},
        {0, VIP_AVAILABLE, MEMBER_UNKNOWN, false, false},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        begin(rows[i].mode, LIFETIME_NS);
        scene.core->members[HOLDER].state = rows[i].holder;
        scene.core->started_at = scene.core->now;
        step(scene.core, rows[i].uptime_ns, (struct event){.type = EVENT_TIMER});
        reply_as_proxy(rows[i].is_gateway);
        assert_int_equal(scene.core->arbiters[0].answered_mac[5] == HOLDER, rows[i].counts);
    }
}

static void test_a_virtual_mac_that_outlasts_the_lease_is_waited_out(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    await_mark();
    for (unsigned i = 0; i < 5; i++) {
        reply_from_virtual_mac();
        assert_true(is_marked_after(T_NS));
    }
    assert_true(is_marked_after(LIFETIME_NS));
    assert_false(is_marked_after(NS_PER_S));
}

static void test_with_a_second_path_the_probes_pause_until_a_neighbour_replies(void **)
{
    begin(VIP_QUORUM, LIFETIME_NS);
    set_port(false, 1);
    await_mark();
    reply_from_virtual_mac();
    scene.unicasts = 0;
    assert_true(is_marked_after(NS_PER_S));
    assert_int_equal(scene.unicasts, 4);
    step(scene.core, 0,
         (struct event){.type = EVENT_LINK_PROBE,
                        .probe = {.result = LINK_RECEIVED, .since = scene.core->now}});
    assert_false(is_marked_after(NS_PER_S / 2));
    assert_int_equal(scene.unicasts, 8);
}

static void test_only_the_second_and_third_announcements_may_be_omitted(void **)
{
    struct core *core = new_core();
    hold(core);
    for (unsigned steps = 0, sent = 0; sent < 5; steps++) {
        assert_in_range(steps, 0, 1000);
        for (uint32_t i = 0; i < actions.count; i++) {
            if (actions.items[i].type == ACTION_ANNOUNCE) {
                sent++;
                assert_int_equal(actions.items[i].address.is_repeat, sent == 2 || sent == 3);
            }
        }
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_dead_host_gets_the_same_few_probes_however_late_the_timers_are),
        cmocka_unit_test(test_silence_proves_nothing_beside_a_closed_port),
        cmocka_unit_test(test_silence_proves_nothing_on_an_untested_port_even_after_a_reload),
        cmocka_unit_test(test_silence_proves_nothing_after_failed_verifications),
        cmocka_unit_test(test_silence_proves_nothing_to_a_node_that_is_cut_off),
        cmocka_unit_test(test_silence_has_to_do_in_mode_available_or_without_a_lifetime),
        cmocka_unit_test(test_a_reply_from_the_virtual_mac_shows_that_probes_pass),
        cmocka_unit_test(test_only_mode_quorum_counts_a_former_holder_that_is_a_proxy),
        cmocka_unit_test(test_a_proxy_may_be_an_unheard_holder_until_the_lifetime_has_passed),
        cmocka_unit_test(test_a_virtual_mac_that_outlasts_the_lease_is_waited_out),
        cmocka_unit_test(test_silence_counts_once_the_kernel_has_replied),
        cmocka_unit_test(test_with_a_second_path_the_probes_pause_until_a_neighbour_replies),
        cmocka_unit_test(test_only_the_second_and_third_announcements_may_be_omitted),
    };
    const int failed = cmocka_run_group_tests(tests, nullptr, nullptr);
    free(scene.core);
    return failed;
}
