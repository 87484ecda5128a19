// SPDX-License-Identifier: MIT
/* Situations that are one problem, and the words for it. Facts are JSON with ' for ". */
#include "status/problems.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define FILE_OF(name, more) "{'name':'" name "','addresses':['10.0.0.1'],'state':'alive'," more "}"

static void assert_said(const char *facts_text, enum status status, const char *words)
{
    struct problems problems;
    const char *problem;
    const char *remedy;
    char text[2048];

    (void)snprintf(text, sizeof(text), "%s", facts_text);
    for (char *quote = strchr(text, '\''); quote != NULL; quote = strchr(quote, '\''))
        *quote = '"';
    json_t *facts = json_loads(text, 0, NULL);

    assert_non_null(facts);
    problems_find(facts, NULL, &problems);
    problems_write(&problems, facts);
    assert_int_equal(problems.status, status);
    assert_int_equal(
        json_unpack(facts, "{s:[s!], s:[s!]}", "problems", &problem, "problem_remedies", &remedy),
        0);
    (void)snprintf(text, sizeof(text), "%s: %s", problem, remedy);
    if (strstr(text, words) == NULL)
        fail_msg("%s", text);
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_the_odd_one_out_is_named(void **state)
{
    (void)state;
    assert_said(
        "{'node':'a','nodes':[" FILE_OF("a", "'self':true,'config_hash':'1'") "," FILE_OF(
            "b", "'config':'same','config_hash':'1'") "," FILE_OF("c",
                                                                  "'config':'differs','config_hash'"
                                                                  ":'2','config_vips':['v']") "]}",
        STATUS_WARNING, "the configuration of c differs from that of a and b (VIP v): if a change");
    assert_said(
        "{'node':'a','nodes':[" FILE_OF("a", "'self':true,'config_hash':'2'") "," FILE_OF(
            "b", "'config':'differs','config_hash':'1'") "," FILE_OF("c", "'config':'differs','"
                                                                          "config_hash':'1'") "]}",
        STATUS_WARNING, "the configuration of a differs from that of b and c");
    assert_said("{'node':'a','nodes':[" FILE_OF("a", "'self':true,'config_hash':'2'") "," FILE_OF(
                    "b", "'config':'differs','config_hash':'1'") "]}",
                STATUS_WARNING, "'vipgossipd -t -v' on a with the same on b");
}

/* The strange host and the moves that follow from it are not named too. */
static void test_a_node_that_is_there_twice_is_one_problem(void **state)
{
    (void)state;
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':9,'conflict':{'mac':'02:00:"
                "00:00:00:01','count':3,'last_ms':9}}],'nodes':[{'name':'b','state':'alive','"
                "doubled':true,'hears_me':false}]}",
                STATUS_CRITICAL,
                "two hosts run as node b; one may be a clone: run 'systemctl disable --now "
                "vipgossipd' on the host with MAC address 02:00:00:00:00:01");
}

/* It has no files. */
static void test_a_node_of_the_environment_is_to_get_the_same_variables(void **state)
{
    (void)state;
    assert_said("{'node':'10.0.0.1','nodes':[{'name':'10.0.0.1','self':true,'addresses':['10.0.0.1'"
                "],'config_hash':'1'},{'name':'10.0.0.2','state':'alive','addresses':['10.0.0.2'],'"
                "config_hash':'1'},{'name':'10.0.0.3','state':'alive','addresses':['10.0.0.3'],'"
                "config_hash':'2','config':'differs'}]}",
                STATUS_WARNING, "differences in the VIPGOSSIP_ variables. Then recreate");
}

/* One sentence, on the node that has to change, and nothing of what follows from it. */
static void test_a_node_with_another_key_than_all_others_says_so_of_itself(void **state)
{
    (void)state;
    assert_said(
        "{'node':'a','key_file':'/"
        "k','vips':[{'name':'v','holder':null,'since_ms':99999,'answered_by':'02:00:00:00:00:01','"
        "state':'fault'}],'nodes':[{'name':'b','state':'unknown','addresses':['10.0.0.2'],'wrong_"
        "key_ms':90},{'name':'c','state':'unknown','addresses':['10.0.0.3'],'wrong_key_ms':10}]}",
        STATUS_CRITICAL,
        "otherwise run 'cp -p --backup=numbered /k /k.old && scp "
        "10.0.0.2:/k /k && vipgossip reload' on a");
}

static void test_silence_of_all_others_points_at_this_host(void **state)
{
    (void)state;
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead','last_heard_ms':9000},{'name':'c',"
                "'state':'dead','last_heard_ms':9000}]}",
                STATUS_WARNING, "a hears none of the other nodes (b and c)");
}

static void test_a_vip_that_moves_again_and_again_names_who_causes_it(void **state)
{
    (void)state;
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':44,'moves_ms':30000}],'nodes'"
                ":[{'name':'b','state':'alive','lapses':22}]}",
                STATUS_WARNING,
                "VIP v has moved 44 times in 30 s, because b keeps falling silent: run 'vipgossip "
                "drain' on b");
    /* Six moves are a restart of some nodes, unless it is known that they are none. */
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':6,'moves_ms':30000,'fell_"
                "silent':{'node':'b','count':3,'last_ms':9}}],'nodes':[]}",
                STATUS_WARNING, "VIP v has moved 6 times in 30 s, because b keeps falling silent");
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':1,'moves_ms':0,"
                "'fell_silent':{'node':'b','count':3,'last_ms':9}}],'nodes':[]}",
                STATUS_WARNING, "VIP v has left b 3 times, because b keeps falling silent");
}

#define NO_STANDBY(mode, nodes)                                  \
    "{'node':'a','vips':[{'name':'v','holder':'a','mode':'" mode \
    "','no_standby_ms':10000}],'nodes':[" nodes "]}"
#define WITNESS       "{'name':'w','state':'left','witness':true}"
#define STOPPED(name) ",{'name':'" name "','state':'left'}"

static void test_no_standby_names_a_node_that_helps(void **state)
{
    (void)state;
    assert_said(NO_STANDBY("available", WITNESS), STATUS_WARNING, "why they cannot take the VIP");
    assert_said(NO_STANDBY("quorum", WITNESS), STATUS_WARNING, "start vipgossipd' on w");
    assert_said(NO_STANDBY("available", WITNESS STOPPED("b")), STATUS_WARNING,
                "start vipgossipd' on b");
    assert_said(NO_STANDBY("available", WITNESS STOPPED("b") STOPPED("c")), STATUS_WARNING,
                "run 'systemctl start vipgossipd' on b and c, or only on those that may hold");
}

static void test_a_silent_host_is_told_from_a_daemon_that_is_down(void **state)
{
    (void)state;
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead'}]}", STATUS_WARNING,
                "check that the host is powered on");
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead','refusal':'no host'}]}",
                STATUS_WARNING, "does not answer ARP: power on the host");
    assert_said(
        "{'node':'a','port':7,'nodes':[{'name':'b','state':'dead','refusal':'port closed'}]}",
        STATUS_WARNING, "nothing listens on UDP port 7: run 'systemctl restart vipgossipd' on b");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_odd_one_out_is_named),
        cmocka_unit_test(test_a_node_that_is_there_twice_is_one_problem),
        cmocka_unit_test(test_a_node_of_the_environment_is_to_get_the_same_variables),
        cmocka_unit_test(test_a_node_with_another_key_than_all_others_says_so_of_itself),
        cmocka_unit_test(test_silence_of_all_others_points_at_this_host),
        cmocka_unit_test(test_a_vip_that_moves_again_and_again_names_who_causes_it),
        cmocka_unit_test(test_no_standby_names_a_node_that_helps),
        cmocka_unit_test(test_a_silent_host_is_told_from_a_daemon_that_is_down),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
