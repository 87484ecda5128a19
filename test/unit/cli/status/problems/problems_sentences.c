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
    for (char *quote = strchr(text, '\''); quote != nullptr; quote = strchr(quote, '\''))
        *quote = '"';
    json_t *facts = json_loads(text, 0, nullptr);

    assert_non_null(facts);
    problems_find(facts, nullptr, &problems);
    problems_write(&problems, facts);
    assert_int_equal(problems.status, status);
    assert_int_equal(
        json_unpack(facts, "{s:[s!], s:[s!]}", "problems", &problem, "problem_remedies", &remedy),
        0);
    (void)snprintf(text, sizeof(text), "%s: %s", problem, remedy);
    if (strstr(text, words) == nullptr)
        fail_msg("%s", text);
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_the_odd_one_out_is_named(void **)
{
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
static void test_a_node_that_is_there_twice_is_one_problem(void **)
{
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':9,'conflict':{'mac':'02:00:"
                "00:00:00:01','count':3,'last_ms':9}}],'nodes':[{'name':'b','state':'alive','"
                "doubled':true,'hears_me':false}]}",
                STATUS_CRITICAL,
                "two hosts run as node b; one may be a clone: run 'systemctl disable --now "
                "vipgossipd' on the host with MAC address 02:00:00:00:00:01");
}

/* It has no files. */
static void test_a_node_of_the_environment_is_to_get_the_same_variables(void **)
{
    assert_said("{'node':'10.0.0.1','environment':true,'container':true,"
                "'nodes':[{'name':'10.0.0.1','self':true,'addresses':['10.0.0.1'"
                "],'config_hash':'1'},{'name':'10.0.0.2','state':'alive','addresses':['10.0.0.2'],'"
                "config_hash':'1'},{'name':'10.0.0.3','state':'alive','addresses':['10.0.0.3'],'"
                "config_hash':'2','config':'differs'}]}",
                STATUS_WARNING, "differences in the VIPGOSSIP_ variables. Then recreate");
}

/* One sentence, on the node that has to change, and nothing of what follows from it. */
static void test_a_node_with_another_key_than_all_others_says_so_of_itself(void **)
{
    assert_said(
        "{'node':'a','key_file':'/"
        "k','vips':[{'name':'v','holder':null,'since_ms':99999,'answered_by':'02:00:00:00:00:01','"
        "state':'fault'}],'nodes':[{'name':'b','state':'unknown','addresses':['10.0.0.2'],'wrong_"
        "key_ms':90},{'name':'c','state':'unknown','addresses':['10.0.0.3'],'wrong_key_ms':10}]}",
        STATUS_CRITICAL,
        "otherwise run 'cp -p --backup=numbered /k /k.old && scp "
        "10.0.0.2:/k /k && vipgossip reload' on a (if root cannot log in to b, paste its key");
}

static void test_silence_of_all_others_points_at_this_host(void **)
{
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead','last_heard_ms':9000},{'name':'c',"
                "'state':'dead','last_heard_ms':9000}]}",
                STATUS_WARNING, "a hears none of the other nodes (b and c)");
}

static void test_a_vip_that_moves_again_and_again_names_who_causes_it(void **)
{
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','flapping':true,'moves':44,'moves_ms'"
                ":30000}],'nodes'"
                ":[{'name':'b','state':'alive','lapses':22}]}",
                STATUS_WARNING,
                "VIP v has moved 44 times in 30 s, because b keeps falling silent: run 'vipgossip "
                "drain' on b");
    /* Six moves are a restart of some nodes, unless it is known that they are none. */
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','flapping':true,'moves':6,'moves_ms':"
                "30000,'fell_"
                "silent':{'node':'b','count':3,'last_ms':9}}],'nodes':[]}",
                STATUS_WARNING, "VIP v has moved 6 times in 30 s, because b keeps falling silent");
    assert_said(
        "{'node':'a','vips':[{'name':'v','holder':'b','flapping':true,'moves':1,'moves_ms':0,"
        "'fell_silent':{'node':'b','count':3,'last_ms':9}}],'nodes':[]}",
        STATUS_WARNING, "VIP v is flapping, because b keeps falling silent");
}

static void test_a_node_that_is_down_is_not_to_be_drained(void **)
{
    assert_said("{'node':'a','vips':[{'name':'v','holder':'a','flapping':true,'fell_silent':{"
                "'node':'b','count':3}}],'nodes':[{'name':'b','state':'left'},"
                "{'name':'c','state':'alive'}]}",
                STATUS_WARNING, "falling silent: once b is back, check its power");
}

static void test_each_warning_about_flapping_says_when_it_ends(void **)
{
    assert_said("{'node':'a','vips':[{'name':'v','flapping':true,'flapping_ends_ms':19001}]}",
                STATUS_WARNING, "v is flapping; this warning ends in 20 s if nothing changes: run");
    assert_said("{'node':'a','checks':[{'name':'c','flapping':true,'flapping_ends_ms':80000}]}",
                STATUS_WARNING, "c is flapping on a; this warning ends in 1 m 20 s");
    assert_said("{'node':'a','nodes':[{'name':'b','state':'alive','flapping':true,"
                "'flapping_ends_ms':40000}]}",
                STATUS_WARNING, "coming back; this warning ends in 40 s");
}

#define NO_STANDBY(mode, nodes)                                  \
    "{'node':'a','vips':[{'name':'v','holder':'a','mode':'" mode \
    "','candidates':['a','b','c'],'no_standby_ms':10000}],'nodes':[" nodes "]}"
#define WITNESS       "{'name':'w','state':'left','witness':true}"
#define STOPPED(name) ",{'name':'" name "','state':'left'}"

static void test_no_standby_names_a_node_that_helps(void **)
{
    assert_said(NO_STANDBY("available", WITNESS), STATUS_WARNING, "why they cannot take the VIP");
    assert_said(NO_STANDBY("quorum", WITNESS), STATUS_WARNING, "start vipgossipd' on w");
    assert_said(NO_STANDBY("available", WITNESS STOPPED("b")), STATUS_WARNING,
                "start vipgossipd' on b");
    assert_said(NO_STANDBY("available", WITNESS STOPPED("b") STOPPED("c")), STATUS_WARNING,
                "run 'systemctl start vipgossipd' on b and c");
}

static void test_a_silent_host_is_told_from_a_daemon_that_is_down(void **)
{
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead'}]}", STATUS_WARNING,
                "check that the host is powered on");
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead','refusal':'no host'}]}",
                STATUS_WARNING, "does not answer ARP: power on the host");
    assert_said(
        "{'node':'a','port':7,'nodes':[{'name':'b','state':'dead','refusal':'port closed'}]}",
        STATUS_WARNING, "nothing listens on UDP port 7: run 'systemctl restart vipgossipd' on b");
}

#define STALLS(more)                                                                          \
    "{'node':'a','stalls_lately':3,'vips':[{'name':'v','holder':'a','flapping':true,'moves':" \
    "12," more "}]}"

static void test_no_remedy_advises_a_reload_that_is_refused(void **)
{
    assert_said(STALLS("'mode':'available'"), STATUS_WARNING, "a longer `pause_tolerance`");
    assert_said(STALLS("'mode':'quorum','votes':{'default_lease_ms':800}"), STATUS_WARNING,
                "`lease = \"800ms\"` in VIP v on every node");
    assert_said(STALLS("'mode':'quorum'"), STATUS_WARNING,
                "`lease`, for which all daemons must be stopped");
    assert_said("{'node':'a','interval_ms':200,'vips':[{'name':'v','holder':'a','mode':'quorum'}],'"
                "nodes':[{'name':'b','state':'alive','rtt_us':300000}]}",
                STATUS_WARNING, "'vipgossipd -t', stop all daemons");
    assert_said("{'node':'a','interval_ms':200,'vips':[{'name':'v','holder':'a','mode':'quorum'}],'"
                "nodes':[{'name':'b','state':'alive','rtt_us':1800000}]}",
                STATUS_WARNING, "interval = \"2s\"");
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','link':'no network'}]}",
                STATUS_WARNING, "`nodes` on every node");
}

#define PAUSED(top, mode, length_ms)                                                           \
    "{'node':'a','interval_ms':200," top "'vips':[{'name':'v','holder':'a','mode':'" mode "'," \
    "'flapping':true,'fell_silent':{'node':'b','count':9,'length_ms':" #length_ms "}}]}"

static void test_a_failover_for_a_pause_gets_a_setting_and_its_price(void **)
{
    static const char *const cases[][2] = {
        {PAUSED("", "available", 2000),
         "`pause_tolerance = \"2500ms\"` and run 'vipgossip reload'"},
        {PAUSED("", "available", 2000), "takes up to 2.7 s"},
        {PAUSED("", "available", 9000), "\"10000ms\""},
        {PAUSED("", "available", 60000), "no setting tolerates"},
        {PAUSED("'environment':true,", "available", 2000), "VIPGOSSIP_PAUSE_TOLERANCE=2500ms"},
        {PAUSED("'nodes':[{'name':'a','pause_tolerance_ms':5000}],", "available", 2000), "5000ms"},
        {"{'node':'a','interval_ms':200,'vips':[{'name':'v','holder':'a','kernel_lease_ms':2000,"
         "'flapping':true,'fell_silent':{'node':'b','count':9,'length_ms':2000}}]}",
         "remove kernel_lease, set"},
        {PAUSED("", "quorum", 2600), "`lease = \"3500ms\"` and `kernel_lease = \"6s\"` in VIP v"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_said(cases[i][0], STATUS_WARNING, cases[i][1]);
    }
}

static void test_a_user_namespace_is_not_taken_for_an_old_kernel(void **)
{
    assert_said("{'vips':[{'holder':'a','mac_error':'x','mac_error_number':1}]}", STATUS_WARNING,
                "unprivileged container");
    assert_said("{'vips':[{'holder':'a','mac_error':'x','mac_error_number':95}]}", STATUS_WARNING,
                "Linux 5.16");
}

static void test_what_weakens_the_next_failover_is_named(void **)
{
    assert_said("{'node':'a','abstains_ms':9000}", STATUS_WARNING,
                "does not vote for another 9.0 s");
    assert_said("{'node':'a','missing_interfaces':['eth1,eth2']}", STATUS_WARNING,
                "a has no interface \"eth1,eth2\"");
    assert_said("{'node':'a','checks':[{'name':'c','weight':-5}],'nodes':[{'name':'b','state':'"
                "alive','failed_check':'c'}]}",
                STATUS_WARNING, "check c failed on node b");
    assert_said(NO_STANDBY("available", "{'name':'b','state':'alive','drained':true}"),
                STATUS_WARNING, "'vipgossip undrain' on b");
}

/* The names are prefixes of each other, and occur in other words. */
static void test_outages_come_first_and_equal_problems_are_one(void **)
{
    json_t *facts = json_pack("{s:s, s:[], s:[{s:s, s:b, s:s}]}", "node", "a", "vips", "checks",
                              "name", "web", "ok", false, "detail", "refused");
    struct problems problems;
    const char *outage, *other, *cause;

    for (int i = 0; i < 20; i++)
        (void)json_array_append_new(
            json_object_get(facts, "vips"),
            json_pack("{s:o, s:s, s:i, s:s, s:o}", "name", json_sprintf(i == 0 ? "h" : "h%d", i),
                      "holder", i < 19 ? "a" : "b", "tier", 1, "verdict", "down", "verdict_reason",
                      json_sprintf("%s is unhealthy", i < 19 ? "a" : "b")));
    problems_find(facts, nullptr, &problems);
    problems_write(&problems, facts);
    assert_int_equal(json_unpack(facts, "{s:[sss!]}", "problems", &outage, &other, &cause), 0);
    assert_int_equal(json_array_size(problems.critical), 3);
    assert_string_equal(outage, "h is down: a is unhealthy (also VIP h1, h2, h3 and 15 more)");
    assert_string_equal(other, "h19 is down: b is unhealthy");
    assert_string_equal(cause, "check web failed on a: refused");
    problems_deinit(&problems);
    json_decref(facts);
}

static void assert_parts(const json_t *facts, const char *key, json_t *expected)
{
    const json_t *parts = json_array_get(json_object_get(facts, "problem_parts"), 0);

    assert_true(json_equal(json_object_get(parts, key), expected));
    json_decref(expected);
}

#define PART "{s:s, s:s}"

/* The error has quotes, and the characters whose numbers are those of the marks. */
static void test_only_what_a_rule_marks_is_a_command(void **)
{
    json_t *facts = json_pack("{s:s, s:{s:s}}", "node", "a", "reload", "error",
                              "'reboot' `halt` \u00fe'poweroff\u00ff'");
    struct problems problems;

    problems_find(facts, nullptr, &problems);
    problems_write(&problems, facts);
    assert_parts(facts, "remedy",
                 json_pack("[" PART PART "]", "kind", "text", "text",
                           "'reboot' `halt` \u00fe'poweroff\u00ff'; correct it and run ", "kind",
                           "command", "text", "vipgossip reload"));
    assert_parts(facts, "problem",
                 json_pack("[{s:s, s:O}]", "kind", "text", "text",
                           json_array_get(json_object_get(facts, "problems"), 0)));
    problems_deinit(&problems);
    json_decref(facts);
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
        cmocka_unit_test(test_a_node_that_is_down_is_not_to_be_drained),
        cmocka_unit_test(test_each_warning_about_flapping_says_when_it_ends),
        cmocka_unit_test(test_no_standby_names_a_node_that_helps),
        cmocka_unit_test(test_a_silent_host_is_told_from_a_daemon_that_is_down),
        cmocka_unit_test(test_no_remedy_advises_a_reload_that_is_refused),
        cmocka_unit_test(test_a_failover_for_a_pause_gets_a_setting_and_its_price),
        cmocka_unit_test(test_a_user_namespace_is_not_taken_for_an_old_kernel),
        cmocka_unit_test(test_what_weakens_the_next_failover_is_named),
        cmocka_unit_test(test_outages_come_first_and_equal_problems_are_one),
        cmocka_unit_test(test_only_what_a_rule_marks_is_a_command),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
