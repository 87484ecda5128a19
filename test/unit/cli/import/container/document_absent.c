// SPDX-License-Identifier: MIT
/* Import in a build without libyaml. */
#include "container/container_file.h"
#include "container/container_hosts.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static void expect_address(const char *text, bool has_note)
{
    struct arena arena = {};
    struct notes notes = {.arena = &arena};
    struct containers all = {.notes = &notes};
    struct container_hosts hosts;

    container_read_file(&all, text);
    assert_null(note_find_refusal(&notes));
    container_hosts_find(&all, false, &hosts);
    assert_int_equal(hosts.count, 1);
    assert_string_equal(hosts.confs[0], "vrrp_instance vip {\nstate BACKUP\npriority 150\n"
                                        "preempt_delay 15\nvirtual_ipaddress { 10.1.0.9 }\n}\n");
    assert_int_equal(notes.count, has_note);
    for (const struct note *one = notes.first; one != nullptr; one = one->next)
        assert_non_null(strstr(one->text, "built without libyaml"));
    arena_clear(&arena);
}

static void test_yaml_is_searched_as_text_with_a_note(void **)
{
    expect_address("services:\n a:\n  environment:\n   # KEEPALIVED_INTERFACE: wlan0\n"
                   "   KEEPALIVED_VIRTUAL_IPS: 10.1.0.9\n  image: a\n",
                   true);
}

static void test_an_env_file_needs_no_note(void **)
{
    expect_address("KEEPALIVED_VIRTUAL_IPS=10.1.0.9\n", false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_yaml_is_searched_as_text_with_a_note),
        cmocka_unit_test(test_an_env_file_needs_no_note),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
