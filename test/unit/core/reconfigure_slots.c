// SPDX-License-Identifier: MIT
/*
 * A reload takes nodes, VIPs and checks out of their slots: nothing is known any more of what went,
 * whoever has its slot now, and an empty slot counts for nothing [SPEC R47, R102].
 */
#include "core_support.h"
#include "membership/members.h"
#include "quorum/quorum.h"

#define FOUR 4U

static struct core_config config_of_four(void)
{
    struct core_config config = default_config();
    memset(&config.nodes[FOUR], 0, (NODES_MAX - FOUR) * sizeof config.nodes[0]);
    config.node_count = FOUR;
    return config;
}

static struct core *core_of_four(void)
{
    struct core_config config = config_of_four();
    return serve_core(&config);
}

/* Node 1 goes; its slot is empty then, or that of a new node with that id. */
static void replace_node_1(struct core *core, uint32_t id)
{
    const struct core_reload reload = {.nodes = BIT(1)};
    struct core_config config = core->config;
    config.nodes[1].id = id;
    core_reconfigure(core, &config, &reload);
}

static void know_node_1(struct core *core)
{
    struct arbiter *arbiter = &core->arbiters[0];
    struct member *member = &core->members[2];
    struct lease *lease = &core->leases[0];
    arbiter->holder = arbiter->elected = 1;
    arbiter->released_to = arbiter->refused = arbiter->contender = 1;
    arbiter->claimants = arbiter->contenders = arbiter->released = arbiter->yielded =
        arbiter->seen = BIT(1) | BIT(2);
    member->relays[0] = 1;
    member->relays[1] = 3;
    member->relay_challengers = member->waiting_peers = core->introductions[2].sent_to =
        BIT(1) | BIT(3);
    for (uint8_t node = 0; node < FOUR; node++) {
        lease->granted[node].ns = 10U + node;
        lease->former_granted[node].ns = 20U + node;
        lease->refused[node].ns = 30U + node;
    }
}

static void assert_node_1_is_forgotten(const struct core *core)
{
    const struct arbiter *arbiter = &core->arbiters[0];
    const struct member *member = &core->members[2];
    const struct lease *lease = &core->leases[0];
    const uint64_t sets[] = {arbiter->claimants, arbiter->contenders, arbiter->released,
                             arbiter->yielded, arbiter->seen};
    assert_int_equal(arbiter->holder, NODE_NONE);
    assert_int_equal(arbiter->elected, NODE_NONE);
    assert_int_equal(arbiter->released_to, NODE_NONE);
    assert_int_equal(arbiter->refused, NODE_NONE);
    assert_int_equal(arbiter->contender, NODE_NONE);
    for (unsigned i = 0; i < sizeof sets / sizeof sets[0]; i++) {
        assert_int_equal(sets[i], BIT(2));
    }
    assert_int_equal(member->relays[0], NODE_NONE);
    assert_int_equal(member->relays[1], 3);
    assert_int_equal(member->relay_challengers, BIT(3));
    assert_int_equal(member->waiting_peers, BIT(3));
    assert_int_equal(core->introductions[2].sent_to, BIT(3));
    for (uint8_t node = 0; node < FOUR; node++) {
        assert_int_equal(lease->granted[node].ns, node == 1 ? 0 : 10U + node);
        assert_int_equal(lease->former_granted[node].ns, node == 1 ? 0 : 20U + node);
        assert_int_equal(lease->refused[node].ns, node == 1 ? 0 : 30U + node);
    }
    assert_int_equal(core->members[1].incarnation, 0);
    assert_int_equal(core->members[1].state, MEMBER_UNKNOWN);
}

static void test_nothing_is_known_of_a_node_that_went_whoever_has_its_slot(void **)
{
    static const uint32_t next[] = {ID_NONE, 2000};
    for (unsigned i = 0; i < 2; i++) {
        struct core *core = core_of_four();
        struct record record = record_of(1, 1, VIP_STANDBY);
        hear(core, 1, &record);
        know_node_1(core);
        replace_node_1(core, next[i]);
        assert_node_1_is_forgotten(core);
        free(core);
    }
}

static void test_nobody_is_sent_anything_in_an_empty_slot_or_named_for_it(void **)
{
    struct core *core = core_of_four();
    replace_node_1(core, ID_NONE);
    bool beats = false;
    for (unsigned i = 0; i < 100; i++) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        beats |= sends_to(2);
        assert_false(sends_to(1));
    }
    assert_true(beats);
    assert_int_equal(core_node_index(core, ID_NONE), NODE_NONE);
    assert_int_equal(core_record(core)->unheard_count, 2);
    assert_int_equal(core_record(core)->unheard[0].node, 1002);
    free(core);
}

/* Else a node that is alone would never be that. */
static void test_a_hello_does_not_wait_for_an_empty_slot(void **)
{
    struct core_config config = config_of_four();
    config.nodes[1].id = config.nodes[2].id = ID_NONE;
    struct core *core = start_core(&config);
    tick(core, 0);
    assert_int_equal(core->phase, PHASE_HELLO);
    struct record record = record_of(3, 1, VIP_STANDBY);
    hear(core, 3, &record);
    say(3)->reply = core->now.ns;
    deliver(core);
    assert_int_equal(core->phase, PHASE_SERVING);
    free(core);
}

/* Of five slots two are empty: two votes are a majority of three. */
static void test_an_empty_slot_is_no_voter(void **)
{
    struct core_config config = default_config();
    struct lease lease = {.granted = {{5}, {0}, {0}, {0}, {7}}};
    config.node_count = 5;
    config.nodes[1].id = config.nodes[2].id = ID_NONE;
    config.vips[0].mode = VIP_QUORUM;
    config.vips[0].lease_ns = 400 * NS_PER_MS;
    struct core *core = serve_core(&config);
    assert_int_equal(electorate_needed(core), 2);
    assert_true(electorate_is_majority(core, BIT(0) | BIT(4)));
    assert_false(electorate_is_majority(core, BIT(0)));
    assert_int_equal(electorate_sent(core, &lease).ns, 5);
    free(core);
}

/* The vote of a new node is none of the former set, though its slot was that of a former voter. */
static void test_who_has_the_slot_of_a_former_voter_is_none(void **)
{
    struct core_config config = config_of_four();
    config.vips[0].mode = VIP_QUORUM;
    config.vips[0].lease_ns = 400 * NS_PER_MS;
    struct core *core = serve_core(&config);
    replace_node_1(core, ID_NONE);
    assert_int_equal(electorate_former(core), BIT(0) | BIT(2) | BIT(3));
    assert_int_equal(electorate_former_needed(core), 3);
    free(core);
}

/* The same nodes are the same set of voters, whatever slots they have. */
static void test_a_set_of_voters_is_known_by_its_nodes_alone(void **)
{
    struct core *core = core_of_four();
    replace_node_1(core, ID_NONE);
    struct core_config config = config_of_four();
    config.node_count = 3;
    config.nodes[1].id = 1003;
    struct core *other = serve_core(&config);
    assert_int_equal(core->voters.hash, other->voters.hash);
    free(core);
    free(other);
}

static struct core *core_with_two_vips(void)
{
    struct core_config config = config_of_four();
    config.vip_count = 2;
    config.vips[1] = config.vips[0];
    config.vips[1].id = VIP_ID + 1;
    return serve_core(&config);
}

static void test_what_is_known_of_a_vip_goes_with_it(void **)
{
    struct core *core = core_with_two_vips();
    const struct core_reload reload = {.vips = BIT(0)};
    core->leases[0].promise = (struct promise){.holder = 1002, .until = MONO_NEVER};
    core->leases[1].promise = (struct promise){.holder = 1001, .until = MONO_NEVER};
    core->drained_vips = core->phases.stop_vips = BIT(0) | BIT(1);
    step(core, 0, (struct event){.type = EVENT_RETIRE, .retire = {.vips = BIT(0)}});
    struct core_config config = core->config;
    config.vips[0].id = VIP_ID + 2;
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->draft.vips[0].ready, VIP_READY_YES); /* it is not the one that went */
    assert_int_equal(core->leases[0].promise.holder, ID_NONE);
    assert_int_equal(core->leases[1].promise.holder, 1001);
    assert_int_equal(core->drained_vips, BIT(1));
    assert_int_equal(core->phases.stop_vips, BIT(1));
    free(core);
}

/* It has no candidate and never speaks of itself, whatever time it gets. */
static void test_an_empty_slot_of_a_vip_stays_in_standby(void **)
{
    struct core *core = core_with_two_vips();
    const struct core_reload reload = {.vips = BIT(0)};
    struct core_config config = core->config;
    config.vips[0] = (struct core_vip){.id = ID_NONE};
    core_reconfigure(core, &config, &reload);
    bool claims = false;
    for (struct mono end = mono_add(core->now, 20 * NS_PER_S); mono_before(core->now, end);) {
        tick(core, mono_elapsed(core_deadline(core), core->now));
        claims |= count(ACTION_ADDRESS_ADD) > 0;
        for (uint32_t i = 0; i < actions.count; i++) {
            assert_true(actions.items[i].type != ACTION_CHANGE || actions.items[i].change.vip == 1);
        }
    }
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    assert_int_equal(core->arbiters[0].elected, NODE_NONE);
    assert_true(claims); /* the other one */
    free(core);
}

/* A record that tells nothing of a link names no VIP, and an empty slot has no name either. */
static void test_what_is_said_of_no_vip_is_not_said_of_an_empty_slot(void **)
{
    struct core_config config = config_of_four();
    config.vip_count = 2;
    config.vips[1] = config.vips[0];
    config.vips[0] = (struct core_vip){.id = ID_NONE};
    struct core *core = serve_core(&config);
    struct record record = record_of(1, 1, VIP_STANDBY);
    hear(core, 1, &record);
    assert_int_equal(core->links[1].vips, 0);
    assert_null(members_entry(core, 1, 0));
    assert_non_null(members_entry(core, 1, 1));
    free(core);
}

static void test_an_empty_slot_of_a_check_passes_for_ever(void **)
{
    struct core_config config = default_config();
    config.check_count = 2;
    config.first_result_ns = NS_PER_S;
    config.checks[1] = (struct core_check){.rise = 1, .fall = 1, .is_general = true};
    struct core *core = serve_core(&config);
    step(core, 1000, (struct event){.type = EVENT_CHECK, .check = {.check = 1, .passed = true}});
    run(core, 10 * NS_PER_S);
    assert_int_equal(core->health[0].state, CHECK_OK);
    assert_int_equal(core_record(core)->flags & RECORD_HEALTHY, RECORD_HEALTHY);
    free(core);
}

static void test_a_node_that_is_new_may_hold_something_and_is_asked(void **)
{
    struct core *core = core_of_four();
    const struct core_reload reload = {.nodes = BIT(FOUR)};
    struct core_config config = core->config;
    config.nodes[FOUR].id = 2000;
    config.node_count = FOUR + 1;
    config.incarnation = 99; /* does not count */
    core_reconfigure(core, &config, &reload);
    assert_int_equal(core->phase, PHASE_HELLO);
    assert_int_equal(core->config.incarnation, 1);
    tick(core, 0);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 0);
    assert_true(sends_to(FOUR));
    assert_int_not_equal(actions.out[FOUR].probe.id, 0);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nothing_is_known_of_a_node_that_went_whoever_has_its_slot),
        cmocka_unit_test(test_nobody_is_sent_anything_in_an_empty_slot_or_named_for_it),
        cmocka_unit_test(test_a_hello_does_not_wait_for_an_empty_slot),
        cmocka_unit_test(test_an_empty_slot_is_no_voter),
        cmocka_unit_test(test_who_has_the_slot_of_a_former_voter_is_none),
        cmocka_unit_test(test_a_set_of_voters_is_known_by_its_nodes_alone),
        cmocka_unit_test(test_what_is_known_of_a_vip_goes_with_it),
        cmocka_unit_test(test_an_empty_slot_of_a_vip_stays_in_standby),
        cmocka_unit_test(test_what_is_said_of_no_vip_is_not_said_of_an_empty_slot),
        cmocka_unit_test(test_an_empty_slot_of_a_check_passes_for_ever),
        cmocka_unit_test(test_a_node_that_is_new_may_hold_something_and_is_asked),
    };
    return cmocka_run_group_tests_name("core_slots", tests, nullptr, nullptr);
}
