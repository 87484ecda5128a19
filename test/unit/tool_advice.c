// SPDX-License-Identifier: MIT
/* What status advises where the wrong advice would do harm. This node is "a". */
#include "status/problems.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

/* Other nodes, as JSON with ' for ". */
#define ALIVE       "'state':'alive','config_hash':'1'"
#define DEAD        "'state':'dead','last_heard_ms':9000"
#define LEFT        "'state':'left','last_heard_ms':9000"
#define OTHER_KEY   DEAD ",'wrong_key_ms':100"
#define OTHER_NAME  DEAD ",'other_cluster_ms':100"
#define SECOND_FILE "'state':'alive','config':'differs','config_hash':'2'"
#define THIRD_FILE  "'state':'alive','config':'differs','config_hash':'3'"

#define HELD      "'holder':'a'"
#define PEERS_MAX 4

struct advice {
    const char *vip;
    const char *peers[PEERS_MAX]; /* b, c, d and e */
    const char *said;
    const char *unsaid;
};

static json_t *facts_of(const struct advice *advice)
{
    char text[2048] = "";
    FILE *out = fmemopen(text, sizeof(text), "w");

    assert_non_null(out);
    (void)fprintf(out, "{'node':'a','key_file':'/k','stranger_ms':9,'vips':[{'name':'v',%s}],",
                  advice->vip);
    (void)fputs("'nodes':[{'name':'a','self':true," ALIVE "}", out);
    for (int i = 0; i < PEERS_MAX && advice->peers[i] != NULL; i++)
        (void)fprintf(out, ",{'name':'%c',%s}", 'b' + i, advice->peers[i]);
    (void)fputs("]}", out);
    assert_int_equal(fclose(out), 0);
    for (char *quote = strchr(text, '\''); quote != NULL; quote = strchr(quote, '\''))
        *quote = '"';
    return json_loads(text, 0, NULL);
}

static bool says(const json_t *facts, const char *words)
{
    const json_t *sentences = json_object_get(facts, "problems");

    for (size_t i = 0; i < json_array_size(sentences); i++)
        if (strstr(json_string_value(json_array_get(sentences, i)), words) != NULL)
            return true;
    return false;
}

static void assert_advice(const struct advice *cases, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        json_t *facts = facts_of(&cases[i]);
        struct problems problems;

        assert_non_null(facts);
        problems_find(facts, &problems);
        problems_write(&problems, facts);
        if (!says(facts, cases[i].said) || says(facts, cases[i].unsaid))
            fail_msg("case %zu: %s", i, json_dumps(facts, 0));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_without_a_majority_nobody_is_told_to_copy_a_key(void **state)
{
    static const struct advice cases[] = {
        {HELD, {OTHER_KEY}, "the cluster keys of a and b differ", "scp"},
        {HELD, {DEAD, OTHER_KEY}, "the cluster keys of a and c differ", "scp"},
        {HELD, {DEAD, OTHER_KEY}, "node b is dead", "its own network"},
        {HELD, {LEFT, OTHER_KEY}, "the cluster keys of a and c differ", "scp"},
        {HELD, {DEAD, OTHER_NAME}, "the cluster names of a and c differ", "scp"},
        {HELD, {OTHER_KEY, OTHER_NAME}, "the cluster keys of a and b differ", "scp"},
        {HELD, {ALIVE, OTHER_KEY, OTHER_KEY}, "the cluster keys of a and d differ", "scp"},
    };

    (void)state;
    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_files_go_from_the_many_to_the_few_and_leave_a_copy(void **state)
{
    static const struct advice cases[] = {
        {HELD, {ALIVE, OTHER_KEY}, "/k /k.old && scp a:/k /k", "' on a"},
        {HELD, {ALIVE, ALIVE, OTHER_KEY, OTHER_KEY}, "scp a:/k", "' on a"},
        {HELD, {ALIVE, OTHER_KEY, OTHER_KEY, OTHER_KEY}, "scp c:/k", "scp a:"},
        {HELD, {OTHER_NAME, OTHER_NAME}, "vipgossip.conf.old && scp b:", "scp a:"},
        {HELD, {SECOND_FILE, THIRD_FILE, THIRD_FILE}, "scp c:", "scp b:"},
        {HELD, {SECOND_FILE, THIRD_FILE}, "only a person knows", "scp"},
        {HELD, {ALIVE, SECOND_FILE}, "priorities, checks or a hook of its own", "' on a"},
    };

    (void)state;
    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_the_last_survivor_names_what_fails_on_it(void **state)
{
    static const struct advice cases[] = {
        {"'state':'fault','error':'No space'", {DEAD, DEAD}, "in fault on a (No space)", "is dead"},
        {HELD ",'service':{'state':'failed'}", {DEAD, DEAD}, "the service of VIP v", "is dead"},
        {HELD ",'routes':[{'route':'r','error':'x'}]", {DEAD, DEAD}, "the route r", "is dead"},
        {"'state':'fault','answered_by':'m'", {DEAD, DEAD}, "a hears none", "in fault"},
    };

    (void)state;
    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_stranger_is_to_give_up_every_address(void **state)
{
    static const struct advice cases[] = {
        {"'conflict':{},'addresses':['10.0.0.9/24','fd00::9/64']",
         {ALIVE},
         "'ip address flush to 10.0.0.9; ip address flush to fd00::9' there",
         "other addresses"},
        {"'conflict':{},'addresses':['::1','::2','::3','::4','::5']",
         {ALIVE},
         "::4' there, and the same for the other addresses",
         "::5"},
    };

    (void)state;
    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_keepalived_that_serves_is_stopped_last(void **state)
{
    static const struct advice cases[] = {
        {"'taken_on':['a']", {ALIVE}, "keepalived on this host", "away"},
        {"'taken_on':['b']", {ALIVE}, "on all other hosts first and on b last", "this host"},
    };

    (void)state;
    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_mute_node_names_that_before_the_second_holder(void **state)
{
    json_t *facts = facts_of(&(struct advice){.vip = HELD ",'conflict':{'node':'b'}"});
    struct problems problems;

    (void)state;
    assert_int_equal(json_object_set_new(facts, "mute", json_true()), 0);
    problems_find(facts, &problems);
    assert_non_null(
        strstr(json_string_value(json_array_get(problems.critical, 0)), "a can send no heartbeat"));
    problems_deinit(&problems);
    json_decref(facts);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_without_a_majority_nobody_is_told_to_copy_a_key),
        cmocka_unit_test(test_files_go_from_the_many_to_the_few_and_leave_a_copy),
        cmocka_unit_test(test_the_last_survivor_names_what_fails_on_it),
        cmocka_unit_test(test_a_stranger_is_to_give_up_every_address),
        cmocka_unit_test(test_a_keepalived_that_serves_is_stopped_last),
        cmocka_unit_test(test_a_mute_node_names_that_before_the_second_holder),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
