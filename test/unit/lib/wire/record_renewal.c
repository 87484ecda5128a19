// SPDX-License-Identifier: MIT
/* A record that says what it said is renewed without a signature, also for those that hear of it
 * from others [SPEC K8, R16]. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <setjmp.h>

#include <cmocka.h>

#include "wire_fixture.h"

static int set_up(void **state)
{
    struct fixture *fixture = fixture_new();
    for (unsigned node = 0; node < FIXTURE_NODES; node++) {
        fixture->hosts[node].core.renews = true;
    }
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

/* The next heartbeat of ALPHA, with the same record but for its seq. */
static struct datagram beat(struct fixture *fixture, enum fixture_node to)
{
    fixture->hosts[ALPHA].core.record.seq++;
    return fixture_send(fixture, ALPHA, to, nullptr);
}

static void take(struct fixture *fixture, enum fixture_node to, const struct datagram *datagram,
                 struct message_in *ret)
{
    assert_int_equal(fixture_receive(fixture, to, datagram, ret), DROP_NONE);
    fixture_learn(fixture, to, ret);
}

static void beats(struct fixture *fixture, enum fixture_node to, unsigned count)
{
    struct message_in message;
    for (unsigned i = 0; i < count; i++) {
        const struct datagram datagram = beat(fixture, to);
        take(fixture, to, &datagram, &message);
    }
}

static uint64_t seq_of_alpha(const struct fixture *fixture)
{
    return fixture->hosts[ALPHA].core.record.seq;
}

static const struct signed_record *own_record(const struct fixture *fixture)
{
    return &fixture->hosts[ALPHA].wire.records[ALPHA];
}

static void test_the_second_heartbeat_has_a_chain_and_the_fourth_no_record(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    for (unsigned i = 0; i < 3; i++) {
        const struct datagram datagram = beat(fixture, BETA);
        take(fixture, BETA, &datagram, &message);
        assert_int_equal(message.record_count, 1);
        assert_true(message.records[0].record.seq == seq_of_alpha(fixture));
        assert_int_equal(message.records[0].renewal.steps, i == 2 ? 1 : 0);
    }
    const struct keyring_signature signature = own_record(fixture)->signature;
    for (unsigned i = 2; i < 100; i++) {
        const struct datagram datagram = beat(fixture, BETA);
        take(fixture, BETA, &datagram, &message);
        assert_int_equal(message.record_count, 0);
        assert_int_equal(message.renewal.steps, i);
        assert_true(message.renewed == seq_of_alpha(fixture));
        /* Array, type, steps and token: all that a heartbeat has beside its header. */
        assert_int_equal(datagram.length, DATAGRAM_HEADER + 2 + 2 + 1 + TOKEN_BYTES);
    }
    assert_memory_equal(&signature, &own_record(fixture)->signature, sizeof(signature));
}

static void test_a_record_that_says_something_else_is_signed(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    beats(fixture, BETA, 10);
    fixture->hosts[ALPHA].core.record.flags |= RECORD_DRAINED;
    const struct datagram datagram = beat(fixture, BETA);
    take(fixture, BETA, &datagram, &message);
    assert_int_equal(message.record_count, 1);
    assert_int_equal(message.records[0].record.flags, RECORD_HEALTHY | RECORD_DRAINED);
    assert_int_equal(own_record(fixture)->renewal.steps, 0);
    assert_true(own_record(fixture)->seq == seq_of_alpha(fixture));
}

static void test_a_chain_that_has_ended_is_followed_by_the_next(void **state)
{
    struct fixture *fixture = *state;
    beats(fixture, BETA, 2 + CHAIN_STEPS);
    assert_int_equal(own_record(fixture)->renewal.steps, CHAIN_STEPS);
    beats(fixture, BETA, 1);
    assert_int_equal(own_record(fixture)->renewal.steps, 0);
    beats(fixture, BETA, 2 * CHAIN_STEPS);
    assert_true(fixture->hosts[BETA].core.seq[ALPHA] == seq_of_alpha(fixture));
}

static void test_without_the_understanding_of_all_each_record_is_signed(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    fixture->hosts[ALPHA].core.renews = false;
    for (unsigned i = 0; i < 5; i++) {
        const struct datagram datagram = beat(fixture, BETA);
        take(fixture, BETA, &datagram, &message);
        assert_int_equal(message.record_count, 1);
        assert_int_equal(message.records[0].renewal.steps, 0);
    }
    fixture->hosts[ALPHA].core.renews = true;
    beats(fixture, BETA, 5);
    assert_true(own_record(fixture)->renewal.steps > 0);
    fixture->hosts[ALPHA].core.renews = false;
    beats(fixture, BETA, 1);
    assert_int_equal(own_record(fixture)->renewal.steps, 0);
}

static void test_heartbeats_may_be_lost(void **state)
{
    struct fixture *fixture = *state;
    beats(fixture, BETA, 5);
    for (unsigned i = 0; i < 50; i++)
        (void)beat(fixture, BETA);
    beats(fixture, BETA, 1);
    assert_true(fixture->hosts[BETA].core.seq[ALPHA] == seq_of_alpha(fixture));
}

/* It says nothing new, and asks for nothing. */
static void test_a_renewal_that_was_overtaken_is_nothing(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    beats(fixture, BETA, 5);
    const struct datagram late = beat(fixture, BETA);
    beats(fixture, BETA, 1);
    take(fixture, BETA, &late, &message);
    assert_true(message.renewed == 0);
    beats(fixture, BETA, 1);
}

static void test_the_same_renewal_once_more_is_no_missed_record(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    beats(fixture, BETA, 5);
    const struct datagram same = fixture_send(fixture, ALPHA, BETA, nullptr);
    take(fixture, BETA, &same, &message);
    assert_true(message.renewed == 0);
    assert_int_equal(fixture->hosts[BETA].wire.drops[DROP_RECORD_MISSING], 0);
}

static void test_who_missed_the_record_says_so_and_gets_it_whole(void **state)
{
    struct fixture *fixture = *state;
    struct host *beta = &fixture->hosts[BETA];
    struct message_in message;
    for (unsigned i = 0; i < 5; i++)
        (void)beat(fixture, BETA);
    struct datagram datagram = beat(fixture, BETA);
    take(fixture, BETA, &datagram, &message);
    assert_true(message.renewed == RENEWED_UNKNOWN);
    assert_int_equal(beta->wire.drops[DROP_RECORD_MISSING], 1);
    datagram = fixture_send(fixture, ALPHA, BETA, &(struct message_out){.sends_full_record = true});
    take(fixture, BETA, &datagram, &message);
    assert_int_equal(message.record_count, 1);
    assert_true(beta->core.seq[ALPHA] == seq_of_alpha(fixture));
    beats(fixture, BETA, 5);
    assert_int_equal(beta->wire.drops[DROP_RECORD_MISSING], 1);
}

static void test_a_renewal_counts_for_the_confirmed_incarnation_alone(void **state)
{
    struct fixture *fixture = *state;
    struct host *beta = &fixture->hosts[BETA];
    struct message_in message;
    beats(fixture, BETA, 5);
    struct datagram datagram = beat(fixture, BETA);
    beta->core.incarnation[ALPHA] = 5;
    assert_int_equal(fixture_receive(fixture, BETA, &datagram, &message), DROP_NONE);
    assert_true(message.renewed == 0);
    datagram = beat(fixture, BETA);
    beta->core.dead[ALPHA] = 1000 + ALPHA;
    assert_int_equal(fixture_receive(fixture, BETA, &datagram, &message), DROP_NONE);
    assert_true(message.ended && message.renewed == 0);
}

/* It knows nothing of what its former self was told. */
static void test_a_node_that_has_restarted_gets_the_record_whole(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    beats(fixture, BETA, 10);
    fixture_restart(fixture, BETA, 77);
    struct datagram datagram = fixture_send(fixture, BETA, ALPHA, nullptr);
    assert_int_equal(fixture_receive(fixture, ALPHA, &datagram, &message), DROP_NONE);
    datagram = beat(fixture, BETA);
    take(fixture, BETA, &datagram, &message);
    assert_int_equal(message.record_count, 1);
}

/* The same, heard of through a relay only. */
static void test_a_node_that_is_another_one_now_gets_the_record_whole(void **state)
{
    struct fixture *fixture = *state;
    beats(fixture, BETA, 10);
    fixture->hosts[ALPHA].core.incarnation[BETA] = 77;
    struct datagram datagram = beat(fixture, BETA);
    assert_true(datagram.length > 2 * DATAGRAM_HEADER);
    datagram = beat(fixture, BETA);
    assert_true(datagram.length > 2 * DATAGRAM_HEADER);
    datagram = beat(fixture, BETA);
    assert_true(datagram.length < 2 * DATAGRAM_HEADER);
}

/* --- through a relay --- */

static struct datagram relay(struct fixture *fixture)
{
    struct message_out out = {.relay_count = 1};
    out.relays[0].node = ALPHA;
    return fixture_send(fixture, BETA, GAMMA, &out);
}

/* Nobody hears ALPHA but BETA, and ALPHA hears nobody. */
static void test_a_relay_proves_that_the_author_lives(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    for (unsigned i = 0; i < 20; i++) {
        beats(fixture, BETA, 1 + i % 3);
        const struct datagram datagram = relay(fixture);
        take(fixture, GAMMA, &datagram, &message);
        const struct message_record *relayed = &message.records[message.record_count - 1];
        assert_int_equal(relayed->record.node, fixture->hosts[ALPHA].core.id[ALPHA]);
        assert_true(relayed->record.seq == seq_of_alpha(fixture));
    }
    assert_true(own_record(fixture)->renewal.steps > 20);
}

static void test_a_relay_cannot_make_a_token(void **state)
{
    struct fixture *fixture = *state;
    struct host *beta = &fixture->hosts[BETA];
    struct signed_record *kept = &beta->wire.records[ALPHA];
    struct message_in message;
    beats(fixture, BETA, 10);
    for (unsigned known = 0; known < 2; known++) {
        const struct signed_record good = *kept;
        kept->renewal.steps++; /* the newest token, for one step more */
        kept->seq++;
        beta->core.seq[ALPHA]++;
        struct datagram datagram = relay(fixture);
        const uint64_t before = fixture->hosts[GAMMA].wire.drops[DROP_RECORD_SIGNATURE];
        take(fixture, GAMMA, &datagram, &message);
        assert_int_equal(fixture->hosts[GAMMA].wire.drops[DROP_RECORD_SIGNATURE], before + 1);
        *kept = good;
        beta->core.seq[ALPHA]--;
        datagram = relay(fixture);
        take(fixture, GAMMA, &datagram, &message);
        assert_true(fixture->hosts[GAMMA].core.seq[ALPHA] == seq_of_alpha(fixture));
    }
}

/* A record with another signature than the author's is none, though its bytes are known. */
static void test_a_relay_cannot_spoil_a_signature(void **state)
{
    struct fixture *fixture = *state;
    struct message_in message;
    beats(fixture, BETA, 5);
    struct datagram datagram = relay(fixture);
    take(fixture, GAMMA, &datagram, &message);
    beats(fixture, BETA, 1);
    fixture->hosts[BETA].wire.records[ALPHA].signature.bytes[5] ^= 1;
    datagram = relay(fixture);
    take(fixture, GAMMA, &datagram, &message);
    assert_int_equal(fixture->hosts[GAMMA].wire.drops[DROP_RECORD_SIGNATURE], 1);
}

#define RENEWAL_TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        RENEWAL_TEST(test_the_second_heartbeat_has_a_chain_and_the_fourth_no_record),
        RENEWAL_TEST(test_a_record_that_says_something_else_is_signed),
        RENEWAL_TEST(test_a_chain_that_has_ended_is_followed_by_the_next),
        RENEWAL_TEST(test_without_the_understanding_of_all_each_record_is_signed),
        RENEWAL_TEST(test_heartbeats_may_be_lost),
        RENEWAL_TEST(test_a_renewal_that_was_overtaken_is_nothing),
        RENEWAL_TEST(test_the_same_renewal_once_more_is_no_missed_record),
        RENEWAL_TEST(test_who_missed_the_record_says_so_and_gets_it_whole),
        RENEWAL_TEST(test_a_renewal_counts_for_the_confirmed_incarnation_alone),
        RENEWAL_TEST(test_a_node_that_has_restarted_gets_the_record_whole),
        RENEWAL_TEST(test_a_node_that_is_another_one_now_gets_the_record_whole),
        RENEWAL_TEST(test_a_relay_proves_that_the_author_lives),
        RENEWAL_TEST(test_a_relay_cannot_make_a_token),
        RENEWAL_TEST(test_a_relay_cannot_spoil_a_signature),
    };
    return cmocka_run_group_tests_name("renewal", tests, nullptr, nullptr);
}
