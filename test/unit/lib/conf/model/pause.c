// SPDX-License-Identifier: MIT
/* The range of pause_tolerance, the lifetimes that follow from it, and its warnings. */
#include "conf_support.h"

#include "common/span.h"
#include "conf/pause.h"

#include <stdio.h>
#include <string.h>

#define NOTE_BYTES      512
#define WITH(top, keys) GOOD top "\nvip w { address = 192.168.4.4 " keys " }\n"

static struct conf conf;

static void assert_contains(const char *text, const char *part)
{
    if (strstr(text, part) == nullptr) {
        fail_msg("\"%s\" lacks \"%s\"", text, part);
    }
}

static void test_a_refusal_names_the_range_for_the_interval(void **)
{
    static const char *const cases[][2] = {
        {GOOD "pause_tolerance = 139ms", ":5: pause_tolerance: 139ms is out of range"},
        {GOOD "pause_tolerance = 11s", "140ms to 10s"},
        {GOOD "pause_tolerance = 0s", "140ms to 10s"},
        {GOOD "pause_tolerance = \"\"", "140ms to 10s"},
        {GOOD "pause_tolerance = 3", "has no unit"},
        {GOOD "pause_tolerance = 1s\ninterval = 2s", "1400ms to 10s"},
    };
    struct conf_error error;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_bad(cases[i][0], &error);
        assert_contains(error.text, cases[i][1]);
    }
}

static void test_the_variable_sets_the_key_and_is_named_in_a_refusal(void **state)
{
    const char *variables[] = {"VIPGOSSIP_PAUSE_TOLERANCE=3s", "VIPGOSSIP_KEY_FILE=/key",
                               "VIPGOSSIP_CONFIG=" GOOD, nullptr};
    struct conf_error error;

    environment_set(variables);
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), 0);
    assert_int_equal(conf.pause_tolerance_ns, 3 * NS_PER_S);
    assert_int_equal(conf.vips[0].kernel_lease_s, 5);
    variables[0] = "VIPGOSSIP_PAUSE_TOLERANCE=1m";
    environment_set(variables);
    assert_int_equal(conf_read_environment(nullptr, &conf, &error), -1);
    assert_contains(error.text, "VIPGOSSIP_PAUSE_TOLERANCE: 1m is out of range");
    (void)environment_clear(state);
}

static void test_the_addresses_outlast_the_wait_of_the_standbys(void **)
{
    static const struct {
        const char *text;
        uint32_t lease_s;
        uint32_t renewal_max_ms;
    } cases[] = {
        {WITH("", ""), 2, 1000},
        {WITH("interval = 10ms", ""), 2, 1000},
        {WITH("interval = 500ms", ""), 2, 1000},
        {WITH("interval = 4s", ""), 8, 1000},
        {WITH("interval = 10s", ""), CONF_KERNEL_LEASE_UNIT_MAX_S, 1000},
        {WITH("pause_tolerance = 140ms", ""), 2, 1000},
        {WITH("pause_tolerance = 2800ms", ""), 4, 1000},
        {WITH("pause_tolerance = 10s", ""), 12, 1000},
        {WITH("pause_tolerance = 7s", "kernel_lease = 10s"), 10, 2800},
        {WITH("", "kernel_lease = 10s"), 10, 0},
        {WITH("pause_tolerance = 5s interval = 2s", "mode = quorum"), 2, 1000},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_good(cases[i].text, &conf);
        assert_int_equal(conf.vips[1].kernel_lease_s, cases[i].lease_s);
        assert_int_equal(conf.vips[1].renewal_max_ns, cases[i].renewal_max_ms * NS_PER_MS);
    }
}

static void store_note(void *arg, const char *text)
{
    (void)snprintf(arg, NOTE_BYTES, "%s", text);
}

static void test_a_tolerance_without_effect_gets_a_warning(void **)
{
    static const char *const cases[][2] = {
        {WITH("pause_tolerance = 3s", "mode = quorum"), "lease and kernel_lease instead"},
        {WITH("pause_tolerance = 3s", "kernel_lease = 3s"), "kernel_lease = \"5s\""},
        {WITH("pause_tolerance = 3s node c { address = 192.168.4.9 witness = yes }", ""),
         "on a witness"},
        {WITH("pause_tolerance = 3s", "kernel_lease = 4s"), "no warning"},
        {WITH("pause_tolerance = 3s", "kernel_lease = off"), "no warning"},
        {WITH("", "mode = quorum"), "no warning"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char note[NOTE_BYTES] = "no warning";

        read_good(cases[i][0], &conf);
        conf_set_self(&conf, conf.node_count - 1);
        conf_pause_notes(&conf, store_note, note);
        assert_contains(note, cases[i][1]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_refusal_names_the_range_for_the_interval),
        cmocka_unit_test(test_the_variable_sets_the_key_and_is_named_in_a_refusal),
        cmocka_unit_test(test_the_addresses_outlast_the_wait_of_the_standbys),
        cmocka_unit_test(test_a_tolerance_without_effect_gets_a_warning),
    };
    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
