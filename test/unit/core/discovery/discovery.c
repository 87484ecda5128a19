// SPDX-License-Identifier: MIT
/* One node and the beacons that it gets. Whole clusters are the matter of vipgossip-sim --open. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "common/name.h"
#include "engine/convert.h"
#include "wire/beacon.h"

static struct discovery discovery;
static struct discovery_actions actions;
static struct mono now;
static uint64_t last_counter;

static struct contact contact_of(const char *name, uint8_t host)
{
    struct contact ret = {0, name_id(name), "", 100, 1, {{4, {10, 0, 0, host}}}};
    (void)snprintf(ret.name, sizeof(ret.name), "%s", name);
    return ret;
}

static void step(struct discovery_event event)
{
    event.now = now;
    discovery_step(&discovery, &event, &actions);
}

static void pass(uint64_t span_ns)
{
    now = mono_add(now, span_ns);
    step((struct discovery_event){.type = DISCOVERY_TIMER});
}

static void begin(struct core *core, bool is_open)
{
    const struct discovery_config config = {
        .is_open = is_open, .forget_after_ns = NS_PER_M, .self = contact_of("a", 1)};
    const struct core_config core_config = {.node_count = 1,
                                            .nodes = {{.id = config.self.id}},
                                            .interval_ns = NS_PER_S,
                                            .incarnation = 1};
    now.ns = NS_PER_S;
    core_init(core, &core_config, now);
    discovery_init(&discovery, core, &config, now);
    pass(0);
}

static int set_up(void **state)
{
    *state = malloc(core_size());
    begin(*state, true);
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static struct beacon call_of(const char *name, uint8_t host)
{
    return (struct beacon){.sender = contact_of(name, host),
                           .incarnation = 100U + host,
                           .counter = ++last_counter,
                           .nonce = 7};
}

/* The beacon with which that host answers this node's reply. */
static struct beacon proof_of(const char *name, uint8_t host)
{
    struct beacon own;
    struct beacon ret = call_of(name, host);
    assert_true(discovery_beacon(&discovery, &(struct discovery_send){}, &(unsigned){}, &own));
    ret.reply_nonce = own.nonce;
    return ret;
}

static void receive(struct beacon beacon)
{
    step((struct discovery_event){.type = DISCOVERY_BEACON, .beacon = &beacon});
}

static unsigned count_members(void)
{
    struct contact members[NODES_MAX - 1];
    return discovery_members(&discovery, members);
}

static void a_call_is_answered_and_only_a_proof_admits(void **)
{
    receive(call_of("b", 2));
    assert_int_equal(actions.send_count, 1);
    assert_true(actions.sends[0].wants_reply && actions.sends[0].reply_nonce == 7);
    assert_int_equal(actions.sends[0].addresses[0].bytes[3], 2);
    assert_int_equal(count_members(), 0);
    receive(proof_of("b", 2));
    assert_true(actions.wants_members);
    assert_int_equal(count_members(), 1);
}

static void a_replay_is_not_answered_and_revives_nobody(void **state)
{
    const struct beacon call = call_of("b", 2);
    const struct beacon proof = proof_of("b", 2);
    receive(call);
    receive(proof);
    step((struct discovery_event){.type = DISCOVERY_FORGET, .forget = name_id("b")});
    receive(proof);
    assert_int_equal(actions.send_count + count_members(), 0);
    receive(call);
    assert_int_equal(actions.send_count + count_members(), 0);
    begin(*state, true); /* the counters are lost, but the echo has aged */
    pass(2 * NS_PER_S);
    receive(proof);
    assert_int_equal(count_members(), 0);
}

static void a_flood_of_calls_gets_few_replies_and_keeps_nobody_out(void **)
{
    struct beacon call = call_of("b", 2);
    unsigned replies = 0;
    for (unsigned i = 0; i < 10000; i++) {
        call.incarnation = 1000 + i;
        now.ns += NS_PER_S / 10000;
        receive(call);
        replies += actions.send_count;
    }
    assert_in_range(replies, 1, 751);
    assert_int_equal(count_members(), 0);
    receive(proof_of("c", 3));
    assert_int_equal(count_members(), 1);
}

static void a_closed_node_names_an_unlisted_one_and_admits_nobody(void **state)
{
    begin(*state, false);
    assert_int_equal(actions.send_count, 0);
    receive(call_of("b", 2));
    assert_int_equal(actions.sends[0].refusal, REFUSAL_UNLISTED);
    assert_int_equal(discovery.refused[0].why, REFUSAL_NONE);
    receive(proof_of("b", 2));
    assert_int_equal(discovery.refused[0].why, REFUSAL_UNLISTED);
    assert_int_equal(count_members(), 0);
    pass(8 * NS_PER_S);
    assert_int_equal(discovery.refused[0].why, REFUSAL_NONE);
}

static void a_node_waits_for_replies_and_for_the_reload(void **)
{
    assert_true(actions.has_event && actions.event.discovery.waits);
    receive(proof_of("b", 2));
    pass(NS_PER_S);
    assert_false(actions.has_event);
    assert_true(actions.wants_members);
    pass(3 * NS_PER_S); /* a parent that hangs does not keep the VIP vacant */
    assert_true(actions.has_event && !actions.event.discovery.waits);
}

static void a_node_that_is_gone_from_the_swarm_is_forgotten(void **)
{
    static const uint64_t keys[] = {4, 8};
    struct beacon proof = proof_of("b", 2);
    proof.sender.swarm_key = 8;
    receive(proof);
    receive(proof_of("outside", 3));
    pass(3 * NS_PER_S);
    step((struct discovery_event){.type = DISCOVERY_SWARM, .swarm = {4, keys, 2}});
    step((struct discovery_event){.type = DISCOVERY_SWARM, .swarm = {4, keys, 0}});
    assert_int_equal(count_members(), 2);
    step((struct discovery_event){.type = DISCOVERY_SWARM, .swarm = {4, keys, 1}});
    assert_int_equal(count_members(), 1);
    assert_string_equal(actions.notices[0].contact.name, "b");
}

/* Docker kills its task a moment later, and the managers need the key to forget the node. */
static void a_node_that_leaves_its_swarm_keeps_its_key(void **)
{
    step((struct discovery_event){.type = DISCOVERY_SWARM, .swarm.own = 4});
    step((struct discovery_event){.type = DISCOVERY_SWARM, .swarm.own = 0});
    assert_int_equal(discovery.self.swarm_key, 4);
    step((struct discovery_event){.type = DISCOVERY_SWARM, .swarm.own = 8});
    assert_int_equal(discovery.self.swarm_key, 8);
}

static void make_keyring(const uint8_t (*keys)[KEY_BYTES], uint8_t count, struct keyring *ret)
{
    const struct keyring_config config = {.cluster = "web",
                                          .node_count = 1,
                                          .key_count = count,
                                          .keys = keys,
                                          .nodes = {{.name = "a"}}};
    assert_int_equal(keyring_init(ret, &config), 0);
}

static void the_largest_beacon_fits_and_opens_with_an_accepted_key_only(void **)
{
    static const uint8_t keys[][KEY_BYTES] = {{1}, {2}};
    static struct keyring sender, rotating, other;
    struct beacon beacon = {.incarnation = 1,
                            .counter = 1,
                            .nonce = UINT64_MAX,
                            .reply_nonce = UINT64_MAX,
                            .digest = UINT32_MAX,
                            .flags = UINT8_MAX,
                            .name_user = {16, {0xfd}}};
    struct datagram datagram;
    beacon.sender = (struct contact){
        UINT64_MAX, 0, "", 255, 4, {{16, {0xfd}}, {16, {0xfd}}, {16, {0xfd}}, {16, {0xfd}}}};
    memset(beacon.sender.name, 'n', CONTACT_NAME_MAX);
    beacon.sender.id = name_id(beacon.sender.name);
    while ((beacon.contact_count + 1U) * beacon_contact_bytes(&beacon.sender) <=
           BEACON_CONTACTS_BYTES)
        beacon.contacts[beacon.contact_count++] = beacon.sender;
    while (beacon.tombstone_count < TOMBSTONES_MAX)
        beacon.tombstones[beacon.tombstone_count++] = (struct tombstone){UINT32_MAX, UINT32_MAX};
    make_keyring(keys + 1, 1, &sender);
    make_keyring(keys, 2, &rotating);
    make_keyring(keys, 1, &other);
    wire_seal_beacon(&sender, &beacon, &datagram);
    const unsigned spare = BEACON_CONTACTS_BYTES % beacon_contact_bytes(&beacon.sender);
    assert_true(datagram.length + spare + 2 <= DATAGRAM_MAX); /* 2: the head of a longer array */
    const struct keyring_span span = {datagram.bytes, datagram.length};
    assert_int_equal(wire_open_beacon(&rotating, span, &beacon), DROP_NONE);
    assert_int_equal(wire_open_beacon(&other, span, &beacon), DROP_MAC);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_call_is_answered_and_only_a_proof_admits),
        TEST(a_replay_is_not_answered_and_revives_nobody),
        TEST(a_flood_of_calls_gets_few_replies_and_keeps_nobody_out),
        TEST(a_closed_node_names_an_unlisted_one_and_admits_nobody),
        TEST(a_node_waits_for_replies_and_for_the_reload),
        TEST(a_node_that_is_gone_from_the_swarm_is_forgotten),
        TEST(a_node_that_leaves_its_swarm_keeps_its_key),
        TEST(the_largest_beacon_fits_and_opens_with_an_accepted_key_only),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
