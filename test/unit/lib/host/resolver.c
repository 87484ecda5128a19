// SPDX-License-Identifier: MIT
/* Probes that a cache cannot answer [SPEC R160]. */
#include "host/resolver.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>

#include <cmocka.h>

static const struct frame_binding router = {
    .address = {.family = AF_INET, .prefix = 32, .bytes = {10, 0, 0, 1}},
    .mac = {2, [5] = 1},
    .is_solicited = true};

/* Returns a resolver whose two unicasts went unanswered, and which has just broadcast. */
static struct resolver after_silence(void)
{
    struct resolver resolver = {0};

    resolver_aim(&resolver, &router.address, router.mac);
    assert_non_null(resolver_next(&resolver));
    assert_non_null(resolver_next(&resolver));
    assert_null(resolver_next(&resolver));
    return resolver;
}

static void test_a_host_that_replies_gets_one_broadcast_and_then_unicasts(void **state)
{
    (void)state;
    struct resolver resolver = {0};

    for (unsigned i = 0; i < 10; i++) {
        resolver_aim(&resolver, &router.address, NULL);
        assert_int_equal(resolver_next(&resolver) == NULL, i == 0);
        assert_true(resolver_note(&resolver, &router));
    }
}

static void test_a_reply_that_may_come_from_a_cache_does_not_count(void **state)
{
    (void)state;
    struct resolver resolver = after_silence();

    assert_false(resolver_note(&resolver, &router));
    assert_non_null(resolver_next(&resolver));
}

static void test_a_host_answers_only_broadcasts_until_one_is_unanswered(void **state)
{
    (void)state;
    struct resolver resolver = after_silence();
    struct frame_binding request = router;

    request.is_solicited = false;
    (void)resolver_note(&resolver, &router);
    for (unsigned i = 0; i < 2; i++) {
        assert_non_null(resolver_next(&resolver));
        (void)resolver_note(&resolver, &request); /* a port that only receives gets these too */
        assert_true(resolver.answers_only_broadcast);
    }
    assert_null(resolver_next(&resolver));
    (void)resolver_note(&resolver, &request);
    assert_false(resolver.answers_only_broadcast);
}

static void test_a_replaced_router_is_found(void **state)
{
    (void)state;
    struct resolver resolver = after_silence();
    struct frame_binding other = router;

    other.mac[5] = 2;
    assert_true(resolver_note(&resolver, &other));
    assert_memory_equal(resolver_next(&resolver), other.mac, FRAME_MAC_BYTES);
    other.address.bytes[3] = 2;
    assert_false(resolver_note(&resolver, &other));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_host_that_replies_gets_one_broadcast_and_then_unicasts),
        cmocka_unit_test(test_a_reply_that_may_come_from_a_cache_does_not_count),
        cmocka_unit_test(test_a_host_answers_only_broadcasts_until_one_is_unanswered),
        cmocka_unit_test(test_a_replaced_router_is_found),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
