// SPDX-License-Identifier: MIT
/* Parcels between the connections processes of two nodes [SPEC C1]. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <setjmp.h>

#include <cmocka.h>

#include "wire/parcel.h"
#include "wire_fixture.h"

static const uint8_t contents[WIRE_PARCEL_MAX] = {1, 2, 3, [WIRE_PARCEL_MAX - 1] = 4};
static struct wire_parcel opened;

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

/* From alpha to beta. */
static struct datagram seal(struct fixture *fixture, size_t length)
{
    struct host *alpha = &fixture->hosts[ALPHA];
    const struct wire_parcel parcel = {BETA, {contents, length}};
    struct datagram ret;
    assert_true(wire_seal_parcel(&alpha->wire, &alpha->core, &parcel, &ret));
    return ret;
}

static enum drop open_at(struct fixture *fixture, enum fixture_node node,
                         const struct datagram *datagram)
{
    struct host *host = &fixture->hosts[node];
    const struct keyring_span bytes = {datagram->bytes, datagram->length};
    return wire_open_parcel(&host->wire, &host->core, bytes, &opened);
}

static void test_a_parcel_arrives_with_its_sender_and_contents(void **state)
{
    for (size_t length = 0; length <= WIRE_PARCEL_MAX; length += WIRE_PARCEL_MAX) {
        const struct datagram datagram = seal(*state, length);
        assert_true(wire_is_parcel(datagram.bytes, datagram.length));
        assert_int_equal(open_at(*state, BETA, &datagram), DROP_NONE);
        assert_int_equal(opened.peer, ALPHA);
        assert_int_equal(opened.contents.length, length);
        assert_memory_equal(opened.contents.bytes, contents, length);
    }
}

static void test_a_parcel_and_a_heartbeat_cannot_pass_for_each_other(void **state)
{
    struct datagram beat = fixture_send(*state, ALPHA, BETA, nullptr);
    struct datagram parcel = seal(*state, 3);
    struct message_in message;
    assert_false(wire_is_parcel(beat.bytes, beat.length));
    assert_false(wire_is_parcel(parcel.bytes, 1));
    assert_int_equal(open_at(*state, BETA, &beat), DROP_MAGIC);
    assert_int_equal(fixture_receive(*state, BETA, &parcel, &message), DROP_MAGIC);
    beat.bytes[1] = 'c';
    parcel.bytes[1] = 'g';
    assert_int_equal(open_at(*state, BETA, &beat), DROP_MAC);
    assert_int_equal(fixture_receive(*state, BETA, &parcel, &message), DROP_MAC);
}

static void test_every_flipped_bit_and_every_truncation_is_dropped(void **state)
{
    const struct datagram good = seal(*state, 3);
    for (unsigned bit = 0; bit < 8U * good.length; bit++) {
        struct datagram bad = good;
        bad.bytes[bit / 8] ^= (uint8_t)(1U << bit % 8);
        assert_int_not_equal(open_at(*state, BETA, &bad), DROP_NONE);
    }
    for (struct datagram cut = good; cut.length-- > 0;)
        assert_int_not_equal(open_at(*state, BETA, &cut), DROP_NONE);
    assert_int_equal(open_at(*state, BETA, &good), DROP_NONE);
}

static void test_only_its_receiver_opens_it(void **state)
{
    const struct datagram datagram = seal(*state, 3);
    assert_int_equal(open_at(*state, ALPHA, &datagram), DROP_REFLECTED);
    assert_int_equal(open_at(*state, GAMMA, &datagram), DROP_RECEIVER);
}

static void test_parcels_may_overtake_each_other_but_count_once(void **state)
{
    struct fixture *fixture = *state;
    const struct datagram first = seal(fixture, 3);
    const struct datagram second = seal(fixture, 3);
    assert_int_equal(open_at(fixture, BETA, &second), DROP_NONE);
    assert_int_equal(open_at(fixture, BETA, &first), DROP_NONE);
    assert_int_equal(open_at(fixture, BETA, &first), DROP_REPLAYED);
    assert_int_equal(fixture->hosts[BETA].wire.drops[DROP_REPLAYED], 1);
}

static void test_a_receiver_that_restarted_takes_no_earlier_parcel(void **state)
{
    const struct datagram datagram = seal(*state, 3);
    fixture_restart(*state, BETA, 4711);
    assert_int_equal(open_at(*state, BETA, &datagram), DROP_DEAD_INCARNATION);
}

static void test_a_sender_that_restarted_counts_once_it_is_confirmed(void **state)
{
    struct fixture *fixture = *state;
    const struct datagram before = seal(fixture, 3);
    assert_int_equal(open_at(fixture, BETA, &before), DROP_NONE);
    fixture_restart(fixture, ALPHA, 4711);
    const struct datagram after = seal(fixture, 3);
    assert_int_equal(open_at(fixture, BETA, &after), DROP_DEAD_INCARNATION);
    fixture->hosts[BETA].core.incarnation[ALPHA] = 4711;
    assert_int_equal(open_at(fixture, BETA, &after), DROP_NONE);
    assert_int_equal(open_at(fixture, BETA, &before), DROP_DEAD_INCARNATION);
}

static void test_nothing_is_sealed_for_an_unconfirmed_or_unknown_node(void **state)
{
    struct host *alpha = &((struct fixture *)*state)->hosts[ALPHA];
    struct wire_parcel parcel = {BETA, {contents, 3}};
    struct datagram datagram;
    alpha->core.incarnation[BETA] = 0;
    assert_false(wire_seal_parcel(&alpha->wire, &alpha->core, &parcel, &datagram));
    parcel.peer = FIXTURE_NODES;
    assert_false(wire_seal_parcel(&alpha->wire, &alpha->core, &parcel, &datagram));
}

#define WIRE_TEST(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WIRE_TEST(test_a_parcel_arrives_with_its_sender_and_contents),
        WIRE_TEST(test_a_parcel_and_a_heartbeat_cannot_pass_for_each_other),
        WIRE_TEST(test_every_flipped_bit_and_every_truncation_is_dropped),
        WIRE_TEST(test_only_its_receiver_opens_it),
        WIRE_TEST(test_parcels_may_overtake_each_other_but_count_once),
        WIRE_TEST(test_a_receiver_that_restarted_takes_no_earlier_parcel),
        WIRE_TEST(test_a_sender_that_restarted_counts_once_it_is_confirmed),
        WIRE_TEST(test_nothing_is_sealed_for_an_unconfirmed_or_unknown_node),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
