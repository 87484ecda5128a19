// SPDX-License-Identifier: MIT
/* The test of a switch port [SPEC R161]. */
#include "switch_port/port_security.h"

#include "common/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum network {
    DROPS_ALL,
    DROPS_ANONYMOUS,
    PASSES_ALL
};

/* Makes the next attempt beside two peers, and returns its time. */
static uint64_t attempt(struct port_security *test, enum network network)
{
    const uint64_t now_ns = test->next_ns;

    assert_int_not_equal(now_ns, CLOCK_NEVER_NS);
    const bool has_ordinary = port_security_attempt(test, now_ns);

    for (unsigned peer = 0; peer < 2; peer++) {
        if (network == PASSES_ALL)
            port_security_note_reply(test, false, now_ns);
        if (network != DROPS_ALL && has_ordinary)
            port_security_note_reply(test, true, now_ns);
    }
    return now_ns;
}

static struct port_security open_port(void)
{
    struct port_security test = {};

    (void)attempt(&test, PASSES_ALL);
    return test;
}

static void test_one_packet_shows_that_a_port_is_open(void **)
{
    assert_false(port_security_attempt(&(struct port_security){}, 0));
    assert_int_equal(open_port().result, SENDER_PORT_OPEN);
    assert_int_equal(open_port().next_ns, CLOCK_NEVER_NS);
}

static void test_a_filter_is_found_quickly_and_so_is_its_end(void **)
{
    struct port_security test = {};

    (void)attempt(&test, DROPS_ANONYMOUS);
    assert_int_equal(attempt(&test, DROPS_ANONYMOUS), 125 * NS_PER_MS);
    assert_int_equal(test.result, SENDER_PORT_FILTERED);
    (void)attempt(&test, DROPS_ALL);
    assert_int_equal(test.result, SENDER_PORT_FILTERED);
    (void)attempt(&test, PASSES_ALL);
    assert_int_equal(test.result, SENDER_PORT_OPEN);
}

static void test_silence_changes_no_result_and_slows_the_attempts(void **)
{
    struct port_security tests[] = {{}, open_port()};

    port_security_prompt(&tests[1], NS_PER_S);
    for (unsigned i = 0; i < 5; i++) {
        (void)attempt(&tests[0], DROPS_ALL);
        (void)attempt(&tests[1], DROPS_ALL);
    }
    assert_int_equal(tests[0].result, SENDER_PORT_UNTESTED);
    assert_int_equal(tests[1].result, SENDER_PORT_OPEN);
    assert_true(tests[0].next_ns > NS_PER_M);
}

static void test_an_open_port_counts_as_filtered_only_after_three_losses(void **)
{
    struct port_security test = open_port();

    port_security_prompt(&test, NS_PER_S);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_not_equal(test.result, SENDER_PORT_FILTERED);
        (void)attempt(&test, DROPS_ANONYMOUS);
    }
    assert_int_equal(test.result, SENDER_PORT_FILTERED);
}

static void test_an_answered_probe_cancels_a_test_but_replaces_none(void **)
{
    struct port_security open = open_port();
    struct port_security untested = {};

    port_security_prompt(&open, NS_PER_S);
    port_security_reassure(&open);
    assert_int_equal(open.next_ns, CLOCK_NEVER_NS);
    port_security_reassure(&untested);
    assert_int_equal(untested.result, SENDER_PORT_UNTESTED);
    assert_int_equal(untested.next_ns, 0);
}

static void test_prompts_cause_an_attempt_every_two_seconds_at_most(void **)
{
    struct port_security test = open_port();

    port_security_prompt(&test, NS_PER_S);
    port_security_prompt(&test, attempt(&test, PASSES_ALL));
    assert_int_equal(test.next_ns, 3 * NS_PER_S);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_one_packet_shows_that_a_port_is_open),
        cmocka_unit_test(test_a_filter_is_found_quickly_and_so_is_its_end),
        cmocka_unit_test(test_silence_changes_no_result_and_slows_the_attempts),
        cmocka_unit_test(test_an_open_port_counts_as_filtered_only_after_three_losses),
        cmocka_unit_test(test_an_answered_probe_cancels_a_test_but_replaces_none),
        cmocka_unit_test(test_prompts_cause_an_attempt_every_two_seconds_at_most),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
