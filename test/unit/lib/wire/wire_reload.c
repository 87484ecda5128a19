// SPDX-License-Identifier: MIT
/* What wire keeps and forgets when the keys, or the nodes, become others [SPEC R47]. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <setjmp.h>

#include <cmocka.h>

#include "wire_fixture.h"

static int set_up(void **state)
{
    *state = fixture_new();
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

/* The host gets these keys, and the nodes stay. */
static void rotate(struct fixture *fixture, enum fixture_node node, uint8_t first, uint8_t second)
{
    struct keyring_config config;
    struct keyring keyring;
    uint8_t keys[2][KEY_BYTES];

    fixture_key(first, keys[0]);
    fixture_key(second, keys[1]);
    fixture_config((uint8_t)node, (const uint8_t (*)[KEY_BYTES])keys, &config);
    config.key_count = second != 0 ? 2 : 1;
    assert_int_equal(keyring_init(&keyring, &config), 0);
    wire_reconfigure(&fixture->hosts[node].wire, &keyring, 0);
}

static const char *transmit(struct fixture *fixture, enum fixture_node from, enum fixture_node to)
{
    struct datagram datagram = fixture_send(fixture, from, to, nullptr);
    struct message_in message;
    enum drop drop = fixture_receive(fixture, to, &datagram, &message);

    if (drop == DROP_NONE)
        fixture_learn(fixture, to, &message);
    return drop_name(drop);
}

static void test_keys_are_rotated_node_after_node_without_a_lost_datagram(void **state)
{
    struct fixture *fixture = *state;
    static const uint8_t steps[][2] = {{1, 2}, {2, 1}, {2, 0}};

    for (size_t step = 0; step < sizeof steps / sizeof steps[0]; step++)
        for (unsigned node = 0; node < FIXTURE_NODES; node++) {
            rotate(fixture, (enum fixture_node)node, steps[step][0], steps[step][1]);
            for (unsigned from = 0; from < FIXTURE_NODES; from++)
                for (unsigned to = 0; to < FIXTURE_NODES; to++)
                    if (from != to)
                        assert_string_equal(
                            transmit(fixture, (enum fixture_node)from, (enum fixture_node)to),
                            "none");
        }
}

static void test_a_datagram_that_was_taken_before_is_not_taken_again_after(void **state)
{
    struct fixture *fixture = *state;
    struct datagram datagram = fixture_send(fixture, ALPHA, BETA, nullptr);
    struct message_in message;

    assert_int_equal(fixture_receive(fixture, BETA, &datagram, &message), DROP_NONE);
    rotate(fixture, BETA, 1, 2);
    assert_int_not_equal(fixture_receive(fixture, BETA, &datagram, &message), DROP_NONE);
    assert_string_equal(transmit(fixture, ALPHA, BETA), "none");
}

static void test_no_counter_is_used_twice_and_what_was_counted_stays(void **state)
{
    struct fixture *fixture = *state;
    struct wire *wire = &fixture->hosts[ALPHA].wire;
    uint64_t counter;
    uint64_t sent;

    for (unsigned i = 0; i < 5; i++)
        (void)transmit(fixture, ALPHA, BETA);
    counter = wire->peers[BETA].counter;
    sent = wire->sent;
    assert_true(counter > 5);
    rotate(fixture, ALPHA, 2, 1);
    assert_int_equal(wire->peers[BETA].counter, counter);
    assert_int_equal(wire->sent, sent);
}

static void test_the_own_record_is_signed_anew_and_those_of_others_stay(void **state)
{
    struct fixture *fixture = *state;
    struct wire *wire = &fixture->hosts[ALPHA].wire;
    struct signed_record own;
    struct signed_record other;

    (void)transmit(fixture, ALPHA, BETA);
    (void)transmit(fixture, GAMMA, ALPHA);
    own = wire->records[ALPHA];
    other = wire->records[GAMMA];
    assert_int_not_equal(other.length, 0);
    rotate(fixture, ALPHA, 2, 1);
    assert_int_equal(wire->records[ALPHA].incarnation, 0);
    (void)transmit(fixture, ALPHA, BETA);
    assert_int_equal(wire->records[ALPHA].seq, own.seq);
    assert_memory_not_equal(&wire->records[ALPHA].signature, &own.signature, sizeof own.signature);
    assert_memory_equal(&wire->records[GAMMA], &other, sizeof other);
}

/* For ALPHA another one, or nobody, has the slot of DELTA. */
static void give_slot_of_delta(struct fixture *fixture, const char *name)
{
    uint8_t key[1][KEY_BYTES];
    struct keyring_config config;
    struct keyring keyring;

    fixture_key(1, key[0]);
    fixture_config(ALPHA, (const uint8_t (*)[KEY_BYTES])key, &config);
    config.nodes[DELTA].name = name;
    assert_int_equal(keyring_init(&keyring, &config), 0);
    wire_reconfigure(&fixture->hosts[ALPHA].wire, &keyring, UINT64_C(1) << DELTA);
}

/* DELTA runs on, and remembers which counters it has had of this incarnation. */
static void test_who_is_taken_out_of_the_file_and_put_back_hears_this_node_at_once(void **state)
{
    struct fixture *fixture = *state;

    for (unsigned i = 0; i < 5; i++)
        assert_string_equal(transmit(fixture, ALPHA, DELTA), "none");
    give_slot_of_delta(fixture, "");
    assert_string_equal(transmit(fixture, ALPHA, BETA), "none");
    give_slot_of_delta(fixture, "epsilon");
    give_slot_of_delta(fixture, "delta");
    assert_string_equal(transmit(fixture, ALPHA, DELTA), "none");
    assert_string_equal(transmit(fixture, ALPHA, BETA), "none");
}

static void test_nothing_is_known_of_who_has_the_slot_of_one_that_went(void **state)
{
    struct fixture *fixture = *state;
    struct wire *wire = &fixture->hosts[ALPHA].wire;
    struct wire_peer gamma;

    (void)transmit(fixture, GAMMA, ALPHA);
    (void)transmit(fixture, DELTA, ALPHA);
    (void)transmit(fixture, ALPHA, GAMMA);
    gamma = wire->peers[GAMMA];
    give_slot_of_delta(fixture, "epsilon");
    assert_memory_equal(&wire->peers[GAMMA], &gamma, sizeof gamma);
    assert_int_equal(wire->records[GAMMA].incarnation, 1000 + GAMMA);
    assert_int_equal(wire->peers[DELTA].counter, 1);
    assert_int_equal(wire->peers[DELTA].windows.confirmed.incarnation, 0);
    assert_int_equal(wire->records[DELTA].incarnation, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_who_is_taken_out_of_the_file_and_put_back_hears_this_node_at_once, set_up,
            tear_down),
        cmocka_unit_test_setup_teardown(
            test_keys_are_rotated_node_after_node_without_a_lost_datagram, set_up, tear_down),
        cmocka_unit_test_setup_teardown(
            test_a_datagram_that_was_taken_before_is_not_taken_again_after, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_no_counter_is_used_twice_and_what_was_counted_stays,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_the_own_record_is_signed_anew_and_those_of_others_stay,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_nothing_is_known_of_who_has_the_slot_of_one_that_went,
                                        set_up, tear_down),
    };

    return cmocka_run_group_tests_name("wire_reload", tests, nullptr, nullptr);
}
