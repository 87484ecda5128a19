// SPDX-License-Identifier: MIT
/* Probes that a cache cannot answer [SPEC R160]. */
#include "host/neighbour_probe.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>

#include <cmocka.h>

static const struct frame_binding router = {
    .address = {.family = AF_INET, .prefix = 32, .bytes = {10, 0, 0, 1}},
    .mac = {2, [5] = 1},
    .is_solicited = true};

/* Returns a probe whose two unicasts went unanswered, and which has just broadcast. */
static struct neighbour_probe after_silence(void)
{
    struct neighbour_probe probe = {};

    neighbour_probe_aim(&probe, &router.address, router.mac);
    assert_non_null(neighbour_probe_next(&probe));
    assert_non_null(neighbour_probe_next(&probe));
    assert_null(neighbour_probe_next(&probe));
    return probe;
}

static void test_a_host_that_replies_gets_one_broadcast_and_then_unicasts(void **)
{
    struct neighbour_probe probe = {};

    for (unsigned i = 0; i < 10; i++) {
        neighbour_probe_aim(&probe, &router.address, nullptr);
        assert_int_equal(neighbour_probe_next(&probe) == nullptr, i == 0);
        assert_true(neighbour_probe_note(&probe, &router, 1));
    }
}

static void test_a_reply_that_may_come_from_a_cache_does_not_count(void **)
{
    struct neighbour_probe probe = after_silence();

    assert_false(neighbour_probe_note(&probe, &router, 1));
    assert_non_null(neighbour_probe_next(&probe));
}

static void test_a_host_answers_only_broadcasts_until_one_is_unanswered(void **)
{
    struct neighbour_probe probe = after_silence();
    struct frame_binding request = router;

    request.is_solicited = false;
    (void)neighbour_probe_note(&probe, &router, 1);
    for (unsigned i = 0; i < 2; i++) {
        assert_non_null(neighbour_probe_next(&probe));
        (void)neighbour_probe_note(&probe, &request,
                                   1); /* a port that only receives gets these too */
        assert_true(probe.answers_only_broadcast);
    }
    assert_null(neighbour_probe_next(&probe));
    (void)neighbour_probe_note(&probe, &request, 1);
    assert_false(probe.answers_only_broadcast);
}

static void test_a_replaced_router_is_found(void **)
{
    struct neighbour_probe probe = after_silence();
    struct frame_binding other = router;

    other.mac[5] = 2;
    assert_true(neighbour_probe_note(&probe, &other, 1));
    assert_memory_equal(neighbour_probe_next(&probe), other.mac, FRAME_MAC_BYTES);
    other.address.bytes[3] = 2;
    assert_false(neighbour_probe_note(&probe, &other, 1));
}

/* Runs one check of a gateway, which answers the broadcast and perhaps its confirmation. */
static void run_by_broadcast(struct neighbour_probe *probe, bool confirms)
{
    assert_null(neighbour_probe_next_cautiously(probe));
    assert_true(neighbour_probe_note(probe, &router, 1));
    assert_non_null(neighbour_probe_confirm(probe, 1));
    (void)neighbour_probe_note(probe, &router, confirms ? 2 : 1 + NEIGHBOUR_PROBE_REPLY_NS);
}

static void test_a_cautious_caller_sends_unicasts_after_four_confirmations_in_a_row(void **)
{
    struct neighbour_probe probe = {.address = router.address};

    for (unsigned run = 0; run < 8; run++)
        run_by_broadcast(&probe, run != 3);
    assert_non_null(neighbour_probe_next_cautiously(&probe));
    assert_null(neighbour_probe_next_cautiously(&probe)); /* after a miss */
    assert_false(neighbour_probe_note(&probe, &router, 1));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_host_that_replies_gets_one_broadcast_and_then_unicasts),
        cmocka_unit_test(test_a_reply_that_may_come_from_a_cache_does_not_count),
        cmocka_unit_test(test_a_host_answers_only_broadcasts_until_one_is_unanswered),
        cmocka_unit_test(test_a_cautious_caller_sends_unicasts_after_four_confirmations_in_a_row),
        cmocka_unit_test(test_a_replaced_router_is_found),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
