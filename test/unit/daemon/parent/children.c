// SPDX-License-Identifier: MIT
/* Which reloads need a checker with other rights. */
#include "parent.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static const struct privilege_user own_user = {.change = true, .uid = 1, .gid = 1};

/* Checks of these kinds, each with its own letter as the target. */
static struct conf conf_with(const char *targets, const enum conf_check_kind *kinds)
{
    struct conf conf = {.check_count = (uint8_t)strlen(targets)};

    for (unsigned i = 0; i < conf.check_count; i++) {
        conf.checks[i].kind = (uint8_t)kinds[i];
        conf.checks[i].target = (struct conf_words){(uint16_t)(2 * i), 1};
        conf.words[2 * i] = targets[i];
    }
    conf.words_length = (uint16_t)(2 * conf.check_count);
    return conf;
}

#define CONF(targets, ...) conf_with(targets, (const enum conf_check_kind[]){__VA_ARGS__})

static void test_a_checker_is_replaced_only_for_other_sockets(void **)
{
    const struct conf before = CONF("ab", CONF_CHECK_DOCKER, CONF_CHECK_EXEC);
    const struct {
        struct conf conf;
        bool fits;
    } cases[] = {
        {CONF("ab", CONF_CHECK_DOCKER, CONF_CHECK_EXEC), true},
        {CONF("xa", CONF_CHECK_TCP, CONF_CHECK_DOCKER), true},
        {CONF("b", CONF_CHECK_EXEC), false},
        {CONF("c", CONF_CHECK_DOCKER), false},
        {CONF("ac", CONF_CHECK_DOCKER, CONF_CHECK_DOCKER), false},
        {CONF("ag", CONF_CHECK_DOCKER, CONF_CHECK_GATEWAY), true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        if (children_checker_has_groups(&own_user, &before, &cases[i].conf) != cases[i].fits)
            fail_msg("case %zu", i);
}

static void test_sockets_do_not_matter_to_a_daemon_that_cannot_choose_groups(void **)
{
    const struct privilege_user same_user = {.change = false};
    const struct conf before = CONF("a", CONF_CHECK_EXEC);
    const struct conf docker = CONF("a", CONF_CHECK_DOCKER);

    assert_true(children_checker_has_groups(&same_user, &before, &docker));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_checker_is_replaced_only_for_other_sockets),
        cmocka_unit_test(test_sockets_do_not_matter_to_a_daemon_that_cannot_choose_groups),
    };

    return cmocka_run_group_tests_name("parent_children", tests, nullptr, nullptr);
}
