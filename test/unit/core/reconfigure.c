// SPDX-License-Identifier: MIT
/*
 * Another configuration for a node that runs on [SPEC R47, R56].
 */
#include "core_support.h"

static void test_what_did_not_change_stays_as_it_was_and_the_peers_are_told_at_once(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {};
    struct record peer = record_of(1, 1, VIP_STANDBY);
    hold(core);
    hear(core, 1, &peer);
    config.config = 77;
    config.incarnation = 99; /* does not count */
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    assert_int_equal(core->members[1].state, MEMBER_ALIVE);
    assert_int_equal(core->phase, PHASE_SERVING);
    tick(core, 0);
    assert_true(sends_to(1));
    assert_int_equal(core_record(core)->config, 77);
    assert_int_equal(core_record(core)->incarnation, 1);
    assert_int_equal(count(ACTION_ADDRESS_ADD) + count(ACTION_ADDRESS_REMOVE), 0);
    free(core);
}

/* Whoever asks before the timer comes gets a record with another seq: what was signed before said
 * something else [SPEC R11]. */
static void test_the_first_record_after_it_has_a_seq_of_its_own(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {};
    struct record peer = record_of(1, 1, VIP_STANDBY);
    hold(core);
    hear(core, 1, &peer);
    say(1)->probe.id = 5;
    deliver(core);
    assert_true(sends_to(1));
    uint64_t seq = core_record(core)->seq;
    config.config = 77;
    core_reconfigure(core, &config, &reload);
    say(1)->probe.id = 6;
    deliver(core);
    assert_true(sends_to(1));
    assert_int_equal(core_record(core)->config, 77);
    assert_true(core_record(core)->seq > seq);
    free(core);
}

/* Node 1 goes, and a VIP comes: all the others are known by their slots. */
static void test_what_stays_is_known_beside_what_goes_and_comes(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {.nodes = BIT(1), .vips = BIT(1)};
    struct record holder = record_of(2, 1, VIP_HOLDING);
    holder.vips[0].priority = 250;
    hear(core, 2, &holder);
    assert_int_equal(core->arbiters[0].holder, 2);
    config.nodes[1].id = ID_NONE;
    config.vip_count = 2;
    config.vips[1] = config.vips[0];
    config.vips[1].id = VIP_ID + 1;
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->arbiters[0].holder, 2);
    assert_int_equal(core->members[2].incarnation, 502);
    assert_int_equal(core->members[2].state, MEMBER_ALIVE);
    assert_int_equal(core->arbiters[1].holder, NODE_NONE);
    assert_int_equal(core->phase, PHASE_HELLO); /* somebody may hold what is new */
    tick(core, 0);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(core_record(core)->vips[0].vip, VIP_ID);
    assert_int_equal(core_record(core)->vips[1].vip, VIP_ID + 1);
    free(core);
}

static void test_a_vip_that_goes_is_released_and_not_claimed_again(void **)
{
    struct core *core = new_core();
    struct record peer = record_of(1, 1, VIP_STANDBY);
    hold(core);
    hear(core, 1, &peer);
    step(core, 1000, (struct event){.type = EVENT_RETIRE, .retire = {.vips = 1}});
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    assert_false(core_is_free_of(core, 1));
    assert_int_equal(core->arbiters[0].released_to, 1);
    kernel_says(core, ADDRESS_REMOVED, 0);
    assert_true(core_is_free_of(core, 1));
    tick(core, 1000);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_NO);
    /* It stays after all: the reload was given up. */
    step(core, 1000, (struct event){.type = EVENT_RETIRE, .retire = {.vips = 0}});
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    free(core);
}

static void test_other_addresses_are_announced_and_the_vip_stays(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {};
    hold(core);
    config.vips[0].addresses = 5;
    core_reconfigure(core, &config, &reload);
    tick(core, 0);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

/* Returns a holder with a MAC address, just after a reload has changed the VIP's addresses. */
static struct core *hold_other_addresses(void)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    hold(core);
    step(core, 0, (struct event){.type = EVENT_MAC, .frame.mac = {2, 0, 0, 0, 0, 1}});
    config.vips[0].addresses = 5;
    core_reconfigure(core, &config, &(struct core_reload){});
    tick(core, 0);
    assert_int_equal(count(ACTION_PROBE), 1);
    assert_int_equal(count(ACTION_ANNOUNCE), 0);
    return core;
}

static void hear_host(struct core *core, bool is_router)
{
    step(core, 1000,
         (struct event){.type = EVENT_FRAME,
                        .frame = {.is_router = is_router, .mac = {2, 0, 0, 0, 0, 9}}});
}

static void test_a_new_address_that_the_router_has_is_given_up(void **)
{
    struct core *core = hold_other_addresses();
    hear_host(core, true);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    kernel_says(core, ADDRESS_REMOVED, 0);
    for (unsigned i = 0; i < 200; i++) {
        run(core, 25 * NS_PER_MS);
        hear_host(core, true);
        assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    }
    run(core, 3 * NS_PER_S);
    assert_int_not_equal(core->arbiters[0].reason, REASON_ADDRESS_USED);
    free(core);
}

/* The holder defends the VIP against other hosts, and against a router that takes it later. */
static void test_other_conflicts_do_not_make_a_holder_give_up(void **)
{
    struct core *core = hold_other_addresses();
    hear_host(core, false);
    run(core, 2 * NS_PER_S);
    hear_host(core, true);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

static struct core_config with_checks(uint8_t checks)
{
    struct core_config config = default_config();
    config.check_count = checks;
    config.first_result_ns = 5 * NS_PER_S;
    for (uint8_t i = 0; i < checks; i++) {
        config.checks[i] = (struct core_check){.rise = 1, .fall = 1, .is_general = true};
    }
    return config;
}

static void check_says(struct core *core, uint8_t check, bool passed)
{
    step(core, 1000,
         (struct event){.type = EVENT_CHECK, .check = {.check = check, .passed = passed}});
}

static void test_a_holder_does_not_give_up_for_a_check_that_was_never_asked(void **)
{
    struct core *core = new_core();
    struct core_config config = with_checks(1);
    const struct core_reload reload = {.checks = BIT(0)};
    struct record peer = record_of(1, 1, VIP_STANDBY);
    hold(core);
    hear(core, 1, &peer);
    core_reconfigure(core, &config, &reload);
    tick(core, 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    check_says(core, 0, false);
    assert_int_equal(core_record(core)->flags & RECORD_HEALTHY, 0);
    free(core);
}

static void test_a_check_that_is_new_to_a_holder_has_failed_after_fall_results(void **)
{
    struct core *core = new_core();
    struct core_config config = with_checks(1);
    const struct core_reload reload = {.checks = BIT(0)};
    struct record peer = record_of(1, 1, VIP_STANDBY);
    hold(core);
    hear(core, 1, &peer);
    config.checks[0].rise = config.checks[0].fall = 2;
    core_reconfigure(core, &config, &reload);
    check_says(core, 0, false);
    assert_int_equal(core_record(core)->flags & RECORD_HEALTHY, RECORD_HEALTHY);
    check_says(core, 0, true);
    check_says(core, 0, false);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    assert_int_equal(core_record(core)->flags & RECORD_HEALTHY, RECORD_HEALTHY);
    check_says(core, 0, false);
    assert_int_equal(core_record(core)->flags & RECORD_HEALTHY, 0);
    free(core);
}

static void test_a_failure_of_before_the_reload_counts(void **)
{
    struct core_config config = with_checks(1);
    config.checks[0].fall = 2;
    struct core *core = serve_core(&config);
    const struct core_reload reload = {};
    check_says(core, 0, true);
    check_says(core, 0, false);
    core_reconfigure(core, &config, &reload);
    check_says(core, 0, false);
    assert_int_equal(core_record(core)->flags & RECORD_HEALTHY, 0);
    free(core);
}

static void test_a_standby_waits_for_a_new_check_and_a_known_one_keeps_its_result(void **)
{
    struct core_config config = with_checks(1);
    struct core *core = serve_core(&config);
    struct core_reload reload = {};
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].priority = 255;
    hear(core, 1, &holder);
    check_says(core, 0, true);
    core_reconfigure(core, &config, &reload);
    tick(core, 0);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    config = with_checks(2);
    reload.checks = BIT(1);
    core_reconfigure(core, &config, &reload);
    tick(core, 0);
    assert_int_equal(core->health[0].state, CHECK_OK);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_NO);
    check_says(core, 1, true);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    free(core);
}

/* Node 1 goes: who was suspected with it, and was heard through it, is neither any more. */
static void test_nothing_points_to_a_node_that_went(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {.nodes = BIT(1)};
    struct record peer = record_of(2, 1, VIP_STANDBY);
    hear(core, 2, &peer);
    core->suspicions[2] = (struct suspicion){.kind = SUSPICION_LINKED, .holder = 1};
    core->members[2].via = 1;
    core->members[2].waiting_peers = BIT(1) | BIT(3);
    config.nodes[1].id = ID_NONE;
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->members[2].state, MEMBER_ALIVE);
    assert_int_equal(core->suspicions[2].kind, SUSPICION_NONE);
    assert_int_equal(core->members[2].via, NODE_NONE);
    assert_int_equal(core->members[2].relays[0], NODE_NONE);
    assert_int_equal(core->members[2].waiting_peers, BIT(3));
    free(core);
}

/* The first VIP is held by node 1, which is not in the next file. */
static void take_out_node_1(struct core *core)
{
    struct core_config config = default_config();
    const struct core_reload reload = {.nodes = BIT(1)};
    config.nodes[1].id = ID_NONE;
    core_reconfigure(core, &config, &reload);
}

/* Nobody hears it any more, and its daemon may run on: a claim would make a second holder. */
static void test_the_wire_is_asked_before_a_vip_is_taken_over_from_a_node_that_went(void **)
{
    struct core *core = new_core();
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].priority = 250;
    hear(core, 1, &holder);
    take_out_node_1(core);
    tick(core, 0);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(count(ACTION_PROBE), 1);
    step(core, 1000,
         (struct event){.type = EVENT_FRAME, .frame = {.vip = 0, .mac = {2, 0, 0, 0, 0, 9}}});
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    free(core);
}

/* It was handed the VIP, and its kernel may have it before anybody hears of that. */
static void test_the_wire_is_asked_before_a_vip_is_taken_from_a_claimant_that_went(void **)
{
    struct core *core = new_core();
    struct record former = record_of(2, 1, VIP_HOLDING);
    struct record claimant = record_of(1, 1, VIP_CLAIMING);
    former.vips[0].priority = claimant.vips[0].priority = 250;
    hear(core, 2, &former);
    hear(core, 1, &claimant);
    former = record_of(2, 2, VIP_STANDBY);
    hear(core, 2, &former);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    take_out_node_1(core);
    tick(core, 0);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_int_equal(count(ACTION_PROBE), 1);
    free(core);
}

static void test_a_holder_announces_itself_when_a_node_went(void **)
{
    struct core *core = new_core();
    hold(core);
    run(core, 10 * NS_PER_S);
    take_out_node_1(core);
    tick(core, 0);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    free(core);
}

static void test_what_is_being_released_is_not_released_again_for_a_reload(void **)
{
    struct core *core = new_core();
    hold(core);
    step(core, 1000, (struct event){.type = EVENT_RETIRE, .retire = {.vips = 1}});
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    step(core, 1000, (struct event){.type = EVENT_RETIRE, .retire = {.vips = 1}});
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 0);
    kernel_says(core, ADDRESS_REMOVED, 0);
    assert_true(core_is_free_of(core, 1));
    free(core);
}

/* Node 2 is asked beside node 1; both stay. */
static void test_who_is_asked_beside_a_holder_is_asked_on(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {};
    struct record peer = record_of(2, 1, VIP_STANDBY);
    hear(core, 2, &peer);
    core->suspicions[2] = (struct suspicion){.kind = SUSPICION_LINKED, .holder = 1};
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->suspicions[2].kind, SUSPICION_LINKED);
    assert_int_equal(core->suspicions[2].holder, 1);
    free(core);
}

/* The engine does not reload what stops; but the core keeps all that it knows. */
static void test_an_ordered_stop_remembers_what_it_released(void **)
{
    struct core *core = new_core();
    struct core_config config = default_config();
    const struct core_reload reload = {};
    hold(core);
    step(core, 1000, (struct event){.type = EVENT_STOP});
    assert_int_equal(core->phases.stop_vips, 1);
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->phases.stop_vips, 1);
    free(core);
}

static void test_nothing_announces_a_new_address_before_the_router_could_reply(void **)
{
    struct core *core = hold_other_addresses();
    const struct core_config config = core->config;
    step(core, 0, (struct event){.type = EVENT_MAC, .frame.mac = {2, 0, 0, 0, 0, 2}});
    assert_int_equal(count(ACTION_ANNOUNCE), 0);
    core_reconfigure(core, &config, &(struct core_reload){.nodes = BIT(1)});
    for (unsigned ms = 0; ms < 490; ms += 2) {
        hear_host(core, false);
        assert_int_equal(count(ACTION_ANNOUNCE), 0);
        tick(core, 2 * NS_PER_MS - 1000);
        assert_int_equal(count(ACTION_ANNOUNCE), 0);
    }
    tick(core, 10 * NS_PER_MS);
    assert_int_equal(count(ACTION_ANNOUNCE), 1);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_who_is_asked_beside_a_holder_is_asked_on),
        cmocka_unit_test(test_an_ordered_stop_remembers_what_it_released),
        cmocka_unit_test(test_nothing_points_to_a_node_that_went),
        cmocka_unit_test(test_the_wire_is_asked_before_a_vip_is_taken_over_from_a_node_that_went),
        cmocka_unit_test(test_the_wire_is_asked_before_a_vip_is_taken_from_a_claimant_that_went),
        cmocka_unit_test(test_a_holder_announces_itself_when_a_node_went),
        cmocka_unit_test(test_what_is_being_released_is_not_released_again_for_a_reload),
        cmocka_unit_test(test_what_did_not_change_stays_as_it_was_and_the_peers_are_told_at_once),
        cmocka_unit_test(test_the_first_record_after_it_has_a_seq_of_its_own),
        cmocka_unit_test(test_what_stays_is_known_beside_what_goes_and_comes),
        cmocka_unit_test(test_a_vip_that_goes_is_released_and_not_claimed_again),
        cmocka_unit_test(test_other_addresses_are_announced_and_the_vip_stays),
        cmocka_unit_test(test_a_new_address_that_the_router_has_is_given_up),
        cmocka_unit_test(test_other_conflicts_do_not_make_a_holder_give_up),
        cmocka_unit_test(test_a_holder_does_not_give_up_for_a_check_that_was_never_asked),
        cmocka_unit_test(test_a_check_that_is_new_to_a_holder_has_failed_after_fall_results),
        cmocka_unit_test(test_a_failure_of_before_the_reload_counts),
        cmocka_unit_test(test_a_standby_waits_for_a_new_check_and_a_known_one_keeps_its_result),
        cmocka_unit_test(test_nothing_announces_a_new_address_before_the_router_could_reply),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
