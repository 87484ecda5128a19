// SPDX-License-Identifier: MIT
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "diagnosis/verdict_text.h"

/* Describes the finding in a cluster of five nodes, whose names have `digits` digits. */
static const char *describe(struct finding finding, int digits)
{
    static struct conf conf = {.node_count = 5};
    static char text[VERDICT_TEXT];
    const struct verdict_subject subject = {.conf = &conf, .service = "dns", .link = ""};

    for (unsigned i = 0; i < conf.node_count; i++) {
        (void)snprintf(conf.nodes[i].name, sizeof conf.nodes[i].name, "n%0*u", digits, i + 1);
    }
    verdict_text(&subject, &finding, text);
    return text;
}

static const char *describe_lost(uint64_t nodes)
{
    return describe((struct finding){.cause = CAUSE_NODE_LOST, .nodes[CAUSE_NODE_LOST] = nodes}, 1);
}

static void test_a_few_nodes_are_named_and_many_are_counted(void **)
{
    assert_string_equal(describe_lost(0x02), "n2 does not reply");
    assert_string_equal(describe_lost(0x0E), "n2, n3 and n4 do not reply");
    assert_string_equal(describe_lost(0x1E), "4 nodes do not reply");
    assert_string_equal(describe_lost(0x1F), "all 5 nodes do not reply");
}

static void test_the_other_obstacles_follow_the_cause(void **)
{
    const struct finding finding = {.cause = CAUSE_NO_CONTAINER,
                                    .holder = NODE_NONE,
                                    .nodes = {[CAUSE_NO_CONTAINER] = 1, [CAUSE_DRAINED] = 2}};

    assert_string_equal(describe(finding, 1),
                        "no node has a healthy container of service dns; n2 is drained");
}

static void test_the_role_of_a_second_primary_is_not_denied(void **)
{
    const struct finding finding = {.cause = CAUSE_SECOND_PRIMARY,
                                    .holder = NODE_NONE,
                                    .nodes = {[CAUSE_SECOND_PRIMARY] = 1, [CAUSE_NO_ROLE] = 6}};

    assert_string_equal(describe(finding, 1),
                        "n1 is a second primary; no other node passes all role checks");
}

static void test_the_role_of_a_node_with_another_obstacle_is_denied_only_if_known(void **)
{
    struct finding finding = {.cause = CAUSE_NO_ROLE,
                              .holder = NODE_NONE,
                              .nodes = {[CAUSE_NO_ROLE] = 2, [CAUSE_DRAINED] = 1}};

    assert_string_equal(describe(finding, 1), "n2 does not pass all role checks; n1 is drained");
    finding.nodes[CAUSE_NO_ROLE] = 3;
    assert_string_equal(describe(finding, 1), "no node passes all role checks; n1 is drained");
}

static void test_every_cause_has_a_phrase(void **)
{
    for (enum verdict_cause cause = CAUSE_NONE; cause < CAUSE_COUNT; cause++) {
        assert_in_range(strlen(describe((struct finding){.cause = cause}, 1)), 10, 80);
    }
}

static void test_long_names_are_cut_to_fit(void **)
{
    const struct finding finding = {.cause = CAUSE_FAULT,
                                    .nodes = {[CAUSE_FAULT] = 0x07, [CAUSE_DRAINED] = 0x18}};

    assert_int_equal(strlen(describe(finding, 60)), VERDICT_TEXT - 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_few_nodes_are_named_and_many_are_counted),
        cmocka_unit_test(test_the_other_obstacles_follow_the_cause),
        cmocka_unit_test(test_the_role_of_a_second_primary_is_not_denied),
        cmocka_unit_test(test_the_role_of_a_node_with_another_obstacle_is_denied_only_if_known),
        cmocka_unit_test(test_every_cause_has_a_phrase),
        cmocka_unit_test(test_long_names_are_cut_to_fit),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
