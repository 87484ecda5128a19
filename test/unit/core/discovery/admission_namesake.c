// SPDX-License-Identifier: MIT
/* A node called "a" at host 1, and the beacons of other hosts about that name [SPEC J20]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "common/name.h"
#include "core/discovery.h"

static struct discovery discovery;
static struct discovery_config config;
static struct discovery_actions actions;
static struct mono now;

static struct contact contact_of(const char *name, uint8_t host)
{
    struct contact ret = {.id = name_id(name),
                          .priority = 100,
                          .address_count = 1,
                          .addresses = {{4, {10, 0, 0, host}}}};
    (void)snprintf(ret.name, sizeof(ret.name), "%s", name);
    return ret;
}

static void step(struct discovery_event event)
{
    event.now = now;
    const bool was_barred = discovery.barred;
    discovery_step(&discovery, &event, &actions);
    if (discovery.barred != was_barred) { /* the core must be told */
        assert_true(actions.has_event);
        assert_int_equal(actions.event.discovery.barred, discovery.barred);
    }
}

static void pass(uint64_t span_ns)
{
    now = mono_add(now, span_ns);
    step((struct discovery_event){.type = DISCOVERY_TIMER});
}

static void begin(struct core *core, bool has_yielded)
{
    const struct core_config core_config = {.node_count = 1,
                                            .nodes = {{.id = name_id("a")}},
                                            .interval_ns = NS_PER_S,
                                            .incarnation = 50};
    config = (struct discovery_config){.is_open = true,
                                       .may_yield = true,
                                       .has_yielded = has_yielded,
                                       .forget_after_ns = NS_PER_M,
                                       .self = contact_of("a", 1)};
    now.ns = NS_PER_S;
    core_init(core, &core_config, now);
    discovery_init(&discovery, core, &config, now);
    pass(0);
}

static int set_up(void **state)
{
    *state = malloc(core_size());
    begin(*state, false);
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static struct beacon own_beacon(void)
{
    struct beacon ret;
    assert_true(discovery_beacon(&discovery, &(struct discovery_send){}, &(unsigned){}, &ret));
    return ret;
}

/* A fresh beacon that asks for a reply. A refusal says that host 9 has the name. */
static struct beacon reply_of(const char *name, uint8_t host, enum refusal refusal)
{
    const struct beacon own = own_beacon();
    return (struct beacon){.sender = contact_of(name, host),
                           .incarnation = host,
                           .counter = own.counter,
                           .nonce = 7,
                           .reply_nonce = own.nonce,
                           .flags = BEACON_WANTS_REPLY | BEACON_ESTABLISHED,
                           .refusal = (uint8_t)refusal,
                           .name_user = {4, {10, 0, 0, 9}}};
}

static void receive(struct beacon beacon)
{
    step((struct discovery_event){.type = DISCOVERY_BEACON, .beacon = &beacon});
}

static void be_refused_by(const char *name, uint8_t host)
{
    receive(reply_of(name, host, REFUSAL_NAME));
    assert_false(discovery.yields);
    pass(NS_PER_S);
    receive(reply_of(name, host, REFUSAL_NAME));
    assert_true(discovery.barred);
}

static void a_host_that_has_moved_calls_its_old_address_and_gets_in(void **)
{
    be_refused_by("b", 2);
    assert_int_equal(actions.sends[0].addresses[0].bytes[3], 9);
    assert_false(discovery.yields);
    receive(reply_of("b", 2, REFUSAL_NONE));
    assert_false(discovery.barred);
}

static void a_host_that_met_its_namesake_stays_out_while_that_is_down(void **)
{
    be_refused_by("a", 9);
    assert_true(discovery.yields);
    pass(NS_PER_M);
    receive(reply_of("b", 2, REFUSAL_NONE));
    assert_true(discovery.barred);
    assert_int_equal(discovery.peer_count, 0);
    struct beacon call = reply_of("b", 2, REFUSAL_NONE);
    call.reply_nonce = 0;
    receive(call);
    assert_int_equal(actions.send_count, 1);
    assert_int_equal(own_beacon().flags, BEACON_YIELDS);
}

static void it_stays_out_after_a_restart_until_the_namesake_is_forgotten(void **state)
{
    begin(*state, true);
    pass(NS_PER_M);
    struct beacon beacon = reply_of("b", 2, REFUSAL_NONE);
    receive(beacon);
    assert_true(discovery.barred);
    beacon.counter++;
    beacon.tombstones[beacon.tombstone_count++] = (struct tombstone){name_id("a"), 0};
    receive(beacon);
    assert_false(discovery.barred);
    assert_int_equal(discovery.peer_count, 1);
}

static void it_serves_while_it_hears_nobody_and_gives_way_at_once(void **state)
{
    begin(*state, true);
    receive(reply_of("a", 9, REFUSAL_NAME));
    pass(6 * NS_PER_S);
    assert_true(discovery.barred && discovery.refusal.name_user.length == 4);
    pass(2 * NS_PER_S);
    assert_true(!discovery.barred && discovery.refusal.name_user.length == 0);
    assert_int_equal(own_beacon().flags, BEACON_YIELDS);
    receive(reply_of("a", 9, REFUSAL_NAME));
    assert_true(discovery.barred && discovery.refusal.name_user.length == 4);
}

static void of_two_that_have_yielded_one_serves(void **state)
{
    begin(*state, true);
    pass(NS_PER_M);
    for (uint8_t incarnation = 49; incarnation <= 51; incarnation += 2) {
        struct beacon beacon = reply_of("a", incarnation, REFUSAL_NONE);
        beacon.flags = BEACON_YIELDS;
        receive(beacon);
        assert_int_equal(discovery.barred, incarnation == 51);
    }
}

static void a_host_that_has_yielded_is_not_admitted_and_wins_no_name(void **state)
{
    struct beacon beacon = reply_of("b", 2, REFUSAL_NONE);
    beacon.flags = BEACON_YIELDS;
    receive(beacon);
    assert_int_equal(discovery.peer_count, 0);
    beacon = reply_of("a", 99, REFUSAL_NONE);
    beacon.flags = BEACON_YIELDS | BEACON_WANTS_REPLY;
    receive(beacon);
    assert_int_equal(actions.sends[0].refusal, REFUSAL_NAME);
    begin(*state, true);
    beacon.reply_nonce = 0;
    receive(beacon);
    assert_int_equal(actions.send_count, 0); /* two of them would never stop replying */
}

static void a_refusal_by_a_host_that_should_lose_makes_no_node_yield(void **)
{
    for (unsigned i = 0; i < 3; i++) {
        struct beacon beacon = reply_of("a", 9, REFUSAL_NAME);
        beacon.flags = 0;
        receive(beacon);
        pass(NS_PER_S);
    }
    assert_false(discovery.yields);
}

static void another_name_ends_the_refusal_and_outdates_those_under_way(void **)
{
    be_refused_by("a", 9);
    const struct beacon late = reply_of("b", 2, REFUSAL_NAME);
    config.self = contact_of("a-000001", 1);
    step((struct discovery_event){.type = DISCOVERY_CONFIGURE, .config = &config});
    receive(late);
    assert_true(discovery.waits && !discovery.barred && !discovery.yields);
    receive(reply_of("a", 9, REFUSAL_NONE));
    assert_int_equal(discovery.peer_count, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_host_that_has_moved_calls_its_old_address_and_gets_in),
        TEST(a_host_that_met_its_namesake_stays_out_while_that_is_down),
        TEST(it_stays_out_after_a_restart_until_the_namesake_is_forgotten),
        TEST(it_serves_while_it_hears_nobody_and_gives_way_at_once),
        TEST(of_two_that_have_yielded_one_serves),
        TEST(a_host_that_has_yielded_is_not_admitted_and_wins_no_name),
        TEST(a_refusal_by_a_host_that_should_lose_makes_no_node_yield),
        TEST(another_name_ends_the_refusal_and_outdates_those_under_way),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
