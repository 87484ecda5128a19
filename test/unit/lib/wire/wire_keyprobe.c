// SPDX-License-Identifier: MIT
/* A probe shows which key a peer accepts, and its reply which key the peer uses [SPEC K10]. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "wire/wire.h"
#include "wire_fixture.h"

enum {
    OLD = 1,
    NEW = 2,
    NONE = 0,
    ID = 77
};

static void give_keys(struct fixture *fixture, enum fixture_node node, uint8_t first,
                      uint8_t second)
{
    uint8_t keys[2][KEY_BYTES];

    fixture_key(first, keys[0]);
    fixture_key(second, keys[1]);
    fixture_rekey(fixture, node, (const uint8_t (*)[KEY_BYTES])keys, second != NONE ? 2 : 1);
}

static bool is_accepted(struct fixture *fixture, enum fixture_node peer, bool with_second)
{
    const struct wire_key_probe probe = {(uint8_t)peer, with_second, ID};
    struct datagram datagram;
    struct message_in message;

    wire_seal_key_probe(&fixture->hosts[ALPHA].wire, &probe, &datagram);
    const enum drop drop = fixture_receive(fixture, peer, &datagram, &message);
    assert_true(drop == DROP_MAC || (drop == DROP_NONE && message.probe.id == ID));
    return drop == DROP_NONE;
}

static bool uses_first(struct fixture *fixture, enum fixture_node peer)
{
    const struct datagram datagram = fixture_send(fixture, peer, ALPHA, nullptr);

    return wire_used_first_key(&fixture->hosts[ALPHA].wire, (uint8_t)peer,
                               (struct keyring_span){datagram.bytes, datagram.length});
}

static void test_only_a_peer_with_the_key_accepts_a_probe(void **)
{
    struct fixture *fixture = fixture_new();

    give_keys(fixture, ALPHA, OLD, NEW);
    give_keys(fixture, BETA, OLD, NEW);
    give_keys(fixture, GAMMA, OLD, NONE);
    const struct keyring before = fixture->hosts[ALPHA].wire.keyring;
    assert_true(is_accepted(fixture, BETA, true));
    assert_false(is_accepted(fixture, GAMMA, true));
    assert_true(is_accepted(fixture, GAMMA, false));
    assert_memory_equal(before.pair, fixture->hosts[ALPHA].wire.keyring.pair, sizeof(before.pair));
    free(fixture);
}

static void test_a_reply_shows_the_key_in_use(void **)
{
    struct fixture *fixture = fixture_new();

    give_keys(fixture, ALPHA, NEW, OLD);
    give_keys(fixture, BETA, NEW, OLD);
    give_keys(fixture, GAMMA, OLD, NEW);
    assert_true(uses_first(fixture, BETA));
    assert_false(uses_first(fixture, GAMMA));
    free(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_peer_with_the_key_accepts_a_probe),
        cmocka_unit_test(test_a_reply_shows_the_key_in_use),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
