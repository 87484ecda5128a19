// SPDX-License-Identifier: MIT
#include "status/problems.h"
#include "tool_support.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define PROBLEMS_MAX 4

/* Facts as this node, "a", tells them: JSON with ' for ". Problems are given by their codes; any
 * other problem fails the case. */
struct problems_case {
    const char *name;
    const char *vips;
    const char *nodes;
    enum status status;
    const char *problems[PROBLEMS_MAX];
};

#define HELD      "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0}"
#define DOWN      ",'verdict':'down'"
#define SELF_NODE "{'name':'a','self':true,'state':'alive'}"
#define ALIVE                                                                                     \
    "{'name':'b','self':false,'state':'alive','last_heard_ms':9,'path':'direct','hears_me':true," \
    "'config':'same','mac_failures':0}"
#define NODES SELF_NODE "," ALIVE

static const struct problems_case cases[] = {
    {"all is well", HELD, NODES, STATUS_OK, {nullptr}},
    {"a holder that replied only on the link is heard again",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,"
     "'reason_code':'holder_replies_on_link'}",
     NODES,
     STATUS_OK,
     {nullptr}},
    {"nothing is known", "{}", "{}", STATUS_OK, {nullptr}},
    {"a VIP that one standby reaches, and another does not",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'verified_by':['c'],'"
     "unverified_by':['a']}",
     NODES,
     STATUS_WARNING,
     {"standby_cut_off"}},
    {"a VIP that nobody reaches",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'verified_by':[],'"
     "unverified_by':['a','c']" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"vip_unreachable"}},
    {"the only standby that reaches it restarts",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'verified_by':[],'"
     "unverified_by':['a'],'verdict':'unprotected'}",
     NODES,
     STATUS_WARNING,
     {"standby_cut_off"}},
    {"a standby is cut off",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'cut_off':['a']}",
     NODES,
     STATUS_WARNING,
     {"standby_cut_off"}},
    {"a holder that is cut off is reported once",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'cut_off':['b'],"
     "'verified_by':[],'unverified_by':['a']" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"vip_unreachable"}},
    {"a node is cut off while the VIP has no holder",
     "{'name':'v','holder':null,'holders':[],'since_ms':5,'cut_off':['b']}",
     NODES,
     STATUS_WARNING,
     {"standby_cut_off"}},
    {"a node that is cut off is not also called unhealthy for the rest of the group",
     "{'name':'v','group':'g','holder':'a','holders':['a'],'tier':0,'cut_off':['b']},"
     "{'name':'w','group':'g','holder':'a','holders':['a'],'tier':0}",
     SELF_NODE ",{'name':'b','state':'alive','path':'direct','hears_me':true,'healthy':true,"
               "'unhealthy_vips':['w']}",
     STATUS_WARNING,
     {"standby_cut_off"}},
    {"what was asked of a former holder says nothing while there is none",
     "{'name':'v','holder':null,'holders':[],'since_ms':2000,'next':null,'verified_by':[],'"
     "unverified_by':['a']}",
     NODES,
     STATUS_OK,
     {nullptr}},
    {"a fresh vacancy is a change of hands",
     "{'name':'v','holder':null,'holders':[],'since_ms':2000,'next':null}",
     NODES,
     STATUS_OK,
     {nullptr}},
    {"a vacancy that lasts, with nobody to take it",
     "{'name':'v','holder':null,'holders':[],'since_ms':2001,'next':null" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"no_candidate"}},
    {"a vacancy that lasts, with a node that should take it",
     "{'name':'v','holder':null,'holders':[],'since_ms':125000,'next':'b'" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"no_holder"}},
    {"no majority in mode quorum",
     "{'name':'v','holder':null,'holders':[],'since_ms':125000,'next':null,'sees_majority':false,'"
     "votes':{'needed':3}" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"no_quorum"}},
    {"no majority of the voters before a change",
     "{'name':'v','holder':null,'holders':[],'since_ms':125000,'next':null,'sees_majority':false,'"
     "votes':{'needed':2,'former':['a','b'],'former_needed':2}" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"no_former_quorum"}},
    {"a majority in mode quorum",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'sees_majority':true}",
     NODES,
     STATUS_OK,
     {nullptr}},
    {"two holders",
     "{'name':'v','holder':'a','holders':['a','b'],'since_ms':9}",
     NODES,
     STATUS_CRITICAL,
     {"split_brain"}},
    {"five holders",
     "{'name':'v','holder':'a','holders':['a','b','c','d','e'],'since_ms':9}",
     NODES,
     STATUS_CRITICAL,
     {"split_brain"}},
    {"somebody answers and no peer is heard: the vacancy behind it is not named too",
     "{'name':'v','holder':null,'since_ms':99999,'answered_by':'02:00:00:00:00:01'" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"address_answered"}},
    {"a host outside the cluster uses it too",
     "{'name':'v','addresses':['10.0.0.9/"
     "24'],'holder':'b','holders':['b'],'since_ms':99999,'conflict':{'mac':'02:00:00:00:00:01','"
     "count':3,'last_ms':12000}}",
     NODES,
     STATUS_CRITICAL,
     {"address_conflict"}},
    {"a node that is not heard uses it too",
     "{'name':'v','holder':'a','holders':['a'],'since_ms':99999,'conflict':{'mac':'02:00:00:00:00:"
     "01','node':'b','count':3,'last_ms':12000}}",
     NODES,
     STATUS_CRITICAL,
     {"split_brain"}},
    {"a host outside the cluster keeps it from being claimed",
     "{'name':'v','state':'fault','holder':null,'faults':['a'],'since_ms':5,'reason_code':'address_"
     "in_use','conflict':{'mac':'02:00:00:00:00:01','count':1,'last_ms':0},'addresses':['10.0.0.9']"
     "}",
     NODES,
     STATUS_CRITICAL,
     {"address_conflict"}},
    {"a host outside the cluster uses what nobody holds for another reason",
     "{'name':'v','state':'standby','holder':null,'since_ms':5,'reason':'its holder "
     "died','conflict':{'mac':'02:00:00:00:00:01','count':1,'last_ms':0},'addresses':['10.0.0.9']}",
     NODES,
     STATUS_CRITICAL,
     {"address_conflict"}},
    {"no carrier, and another one holds it",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'interface':'eth0','link':"
     "'no carrier'}",
     NODES,
     STATUS_WARNING,
     {"interface_no_carrier"}},
    {"the interface is down, and nobody holds it: the vacancy behind it is not named too",
     "{'name':'v','holder':null,'since_ms':99999,'interface':'eth0','link':'down'" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"interface_down"}},
    {"the interface is missing",
     "{'name':'v','holder':'b','since_ms':9,'tier':0,'interface':'eth0','link':'missing'}",
     NODES,
     STATUS_WARNING,
     {"interface_missing"}},
    {"the interface is a port of a bridge",
     "{'name':'v','holder':'b','since_ms':9,'tier':0,'interface':'eth0','link':'port','port_of':'"
     "br0'}",
     NODES,
     STATUS_WARNING,
     {"interface_is_port"}},
    {"the network of a VIP is not there",
     "{'name':'v','addresses':['10.0.0.9/"
     "32'],'holder':'b','since_ms':9,'tier':0,'interface':null,'link':'no network'}",
     NODES,
     STATUS_WARNING,
     {"no_connected_network"}},
    {"the interface is up, and a witness has none",
     "{'name':'v','holder':'b','since_ms':9,'tier':0,'interface':'eth0','link':'up'},{'name':'w','"
     "holder':'b','since_ms':9,'tier':0,'interface':null,'link':'missing'}",
     NODES,
     STATUS_OK,
     {nullptr}},
    {"in fault here and held by nobody: the vacancy behind it is not named too",
     "{'name':'v','state':'fault','holder':null,'faults':['a'],'since_ms':99999,'error':'Operation "
     "not permitted','reason':'x'" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"vip_fault"}},
    {"in fault here and held by another",
     "{'name':'v','state':'fault','holder':'b','faults':['a'],'since_ms':99999,'error':null,'"
     "reason':'the address is there, but another program added it'}",
     NODES,
     STATUS_WARNING,
     {"vip_fault"}},
    {"in fault on another node and held by nobody",
     "{'name':'v','holder':null,'faults':['b'],'verdict':'down'}",
     NODES,
     STATUS_CRITICAL,
     {"vip_fault"}},
    {"the interface is down while a failover is under way",
     "{'name':'v','holder':null,'next':'b','since_ms':300,'interface':'eth0','link':'down'}",
     NODES,
     STATUS_WARNING,
     {"interface_down"}},
    {"in fault while a failover is under way",
     "{'name':'v','holder':null,'next':'a','faults':['b'],'since_ms':300}",
     NODES,
     STATUS_WARNING,
     {"vip_fault"}},
    {"in fault, and the failover does not end",
     "{'name':'v','holder':null,'next':'a','faults':['b'],'since_ms':2001" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"vip_fault"}},
    {"in fault on another node and held",
     "{'name':'v','state':'holding','holder':'a','faults':['b'],'since_ms':5}",
     NODES,
     STATUS_WARNING,
     {"vip_fault"}},
    {"held from the tier of the unhealthy",
     "{'name':'v','holder':'b','tier':1" DOWN "}",
     NODES,
     STATUS_CRITICAL,
     {"holder_unhealthy"}},
    {"the holder is drained and unhealthy",
     "{'name':'v','holder':'b','tier':2" DOWN "}",
     SELF_NODE ",{'name':'b','state':'alive','healthy':false}",
     STATUS_CRITICAL,
     {"holder_unhealthy", "node_unhealthy"}},
    {"the last live node is unhealthy",
     "{'name':'v','holder':'a','tier':1" DOWN "}",
     SELF_NODE ",{'name':'b','state':'dead'},{'name':'c','state':'dead'}",
     STATUS_CRITICAL,
     {"holder_unhealthy", "isolated"}},
    {"the holder's service has failed",
     "{'name':'v','holder':'a','state':'holding','service':{'state':'failed'}}",
     NODES,
     STATUS_CRITICAL,
     {"service_failed"}},
    {"the holder has lost its network",
     "{'name':'v','holder':'a','state':'holding','link':'no network'}",
     NODES,
     STATUS_CRITICAL,
     {"no_connected_network"}},
    {"held from the tier of the drained",
     "{'name':'v','holder':'b','tier':2}",
     NODES,
     STATUS_WARNING,
     {"holder_drained"}},
    {"a drained holder waits for its service to stop",
     "{'name':'v','mode':'quorum','service':{},'holder':'b','holders':[],'tier':2}",
     NODES,
     STATUS_WARNING,
     {"service_stopping"}},
    {"a drained holder releases",
     "{'name':'v','holder':'b','holders':[],'tier':2}",
     NODES,
     STATUS_WARNING,
     {"vip_releasing"}},
    {"a healthy holder releases, as when its keeper has stalled",
     "{'name':'v','holder':'b','holders':[],'tier':0}",
     NODES,
     STATUS_WARNING,
     {"vip_releasing"}},
    {"this node claims from a drained holder",
     "{'name':'v','state':'claiming','holder':'b','holders':['b'],'tier':2}",
     NODES,
     STATUS_OK,
     {nullptr}},
    {"a dead node",
     HELD,
     SELF_NODE ",{'name':'c','state':'dead','last_heard_ms':190000,'config':'differs'}",
     STATUS_WARNING,
     {"node_dead"}},
    {"a node that ended without being stopped",
     HELD,
     SELF_NODE ",{'name':'c','state':'left','crashed':true,'last_heard_ms':4000}",
     STATUS_WARNING,
     {"node_crashed"}},
    {"a node never heard, with a wrong key",
     HELD,
     SELF_NODE ",{'name':'c','state':'unknown','last_heard_ms':null,'wrong_key_ms':900}",
     STATUS_WARNING,
     {"key_mismatch"}},
    {"a node never heard",
     HELD,
     SELF_NODE ",{'name':'c','state':'unknown','last_heard_ms':null,'mac_failures':0}",
     STATUS_WARNING,
     {"node_dead"}},
    {"a wrong MAC in the name of a live node is noise",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','mac_failures':9}",
     STATUS_OK,
     {nullptr}},
    {"a suspect node",
     HELD,
     SELF_NODE ",{'name':'c','state':'suspect','last_heard_ms':290}",
     STATUS_WARNING,
     {"node_suspect"}},
    {"a node that was shut down cleanly",
     HELD,
     SELF_NODE ",{'name':'c','state':'left','config':'differs','path':'none','mac_failures':3}",
     STATUS_OK,
     {nullptr}},
    {"a drained node", HELD, "{'name':'b','state':'alive','drained':true}", STATUS_OK, {nullptr}},
    {"another configuration",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','config':'differs'}",
     STATUS_WARNING,
     {"config_mismatch"}},
    {"heard through another only: that it does not hear this node either is not named too",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','path':'relayed via b','hears_me':false}",
     STATUS_WARNING,
     {"path_relayed"}},
    {"a cut in one direction",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','path':'direct','hears_me':false}",
     STATUS_WARNING,
     {"path_one_way"}},
    {"a VIP without one of its routes",
     "{'name':'v','holder':'a','holders':['a'],'since_ms':99999,'tier':0,'routes':[{'route':'10.1."
     "0.0/16','error':null},{'route':'10.2.0.0/16','error':'the interface is down: bring it up'}]}",
     NODES,
     STATUS_WARNING,
     {"route_missing"}},
    {"a VIP without its MAC address",
     "{'name':'v','holder':'a','holders':['a'],'since_ms':99999,'tier':0,'mac_error':'x'}",
     NODES,
     STATUS_WARNING,
     {"mac_refused"}},
    {"a node that has just started",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','alive_ms':2999,'healthy':false,'hears_me':false}",
     STATUS_WARNING,
     {"node_starting"}},
    {"a node that stays as it started",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','alive_ms':3000,'healthy':false,'hears_me':false}",
     STATUS_WARNING,
     {"node_unhealthy", "path_one_way"}},
    {"two primaries",
     "{'name':'v','holder':'a','primaries':['a','b']}",
     NODES,
     STATUS_WARNING,
     {"role_on_several"}},
    {"a vacant VIP beside a second primary",
     "{'name':'v','verdict':'down','verdict_cause':'second_primary','primaries':['b']}",
     NODES,
     STATUS_CRITICAL,
     {"no_candidate"}},
    {"a standby without checks",
     "{'name':'v','holder':'a','other_checks_on':['b'],'unchecked_on':['b']}",
     NODES,
     STATUS_WARNING,
     {"checks_differ"}},
    {"this node itself is not judged as a peer",
     HELD,
     "{'name':'a','self':true,'state':'dead','config':'differs','hears_me':false}",
     STATUS_OK,
     {nullptr}},
    {"the worst comes first, and decides",
     HELD ",{'name':'w','holder':null,'since_ms':9999,'next':null" DOWN "}",
     SELF_NODE ",{'name':'c','state':'suspect','last_heard_ms':290}",
     STATUS_CRITICAL,
     {"no_candidate", "node_suspect"}},
};

static json_t *facts_of(const struct problems_case *item, bool starting)
{
    char text[2048];

    assert_in_range(
        snprintf(
            text, sizeof(text),
            "{'node':'a','interval_ms':200,'starting':%s,'vips':[%s],'nodes':[%s],'checks':[]}",
            starting ? "true" : "false", item->vips, item->nodes),
        1, sizeof(text) - 1);
    return parse_facts(text);
}

static void assert_problems(const struct problems_case *item, const json_t *problems)
{
    size_t expected = 0;

    while (expected < PROBLEMS_MAX && item->problems[expected] != nullptr)
        expected++;
    for (size_t i = 0; i < json_array_size(problems); i++) {
        const char *sentence = json_string_value(json_array_get(problems, i));
        if (i >= expected)
            fail_msg("%s: unexpected: %s", item->name, sentence);
        /* Case by case it is the same line; the name says which one it was. */
        if (strcmp(sentence, item->problems[i]) != 0)
            fail_msg("%s:\n%s\nis not\n%s", item->name, sentence, item->problems[i]);
    }
    if (json_array_size(problems) != expected)
        fail_msg("%s: %zu problems, not %zu", item->name, json_array_size(problems), expected);
}

static void assert_short_lines_with_remedies(const json_t *facts)
{
    const json_t *problems = json_object_get(facts, "problems");
    const json_t *remedies = json_object_get(facts, "problem_remedies");

    assert_int_equal(json_array_size(problems),
                     json_array_size(json_object_get(facts, "problem_codes")));
    for (size_t i = 0; i < json_array_size(problems); i++) {
        assert_in_range(json_string_length(json_array_get(problems, i)), 10, 100);
        assert_true(json_string_length(json_array_get(remedies, i)) > 10);
    }
}

/* Judges the same facts as those of a container that is configured by variables. */
static void assert_advice_for_a_container(const json_t *facts)
{
    static const char *const absent[] = {"systemctl", "journalctl", ".conf",
                                         "reload",    "realtime",   "`nodes`"};
    json_t *copy = json_deep_copy(facts);
    struct problems problems;
    char *remedies;

    assert_int_equal(json_object_update_new(
                         copy, json_pack("{s:b, s:b}", "container", true, "environment", true)),
                     0);
    problems_find(copy, nullptr, &problems);
    problems_write(&problems, copy);
    remedies = json_dumps(json_object_get(copy, "problem_remedies"), 0);
    for (size_t i = 0; i < sizeof(absent) / sizeof(absent[0]); i++)
        if (strstr(remedies, absent[i]) != nullptr)
            fail_msg("a container is told: %s", remedies);
    free(remedies);
    problems_deinit(&problems);
    json_decref(copy);
}

/* The first problem of a list as "TEXT: REMEDY". */
static const char *first(const json_t *list)
{
    static char text[2048];
    const json_t *problem = json_array_get(list, 0);

    assert_non_null(problem);
    (void)snprintf(text, sizeof(text), "%s: %s",
                   json_string_value(json_object_get(problem, "text")),
                   json_string_value(json_object_get(problem, "remedy")));
    return text;
}

static void test_each_fact_has_its_status_and_its_code(void **)
{
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *facts = facts_of(&cases[i], false);
        struct problems problems;
        problems_find(facts, nullptr, &problems);
        problems_write(&problems, facts);
        assert_problems(&cases[i], json_object_get(facts, "problem_codes"));
        assert_short_lines_with_remedies(facts);
        assert_advice_for_a_container(facts);
        if (problems.status != cases[i].status)
            fail_msg("%s: %s", cases[i].name, problems_status_name(problems.status));
        assert_string_equal(json_string_value(json_object_get(facts, "status")),
                            problems_status_name(cases[i].status));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_a_starting_node_does_not_complain_of_peers_it_has_not_heard_yet(void **)
{
    static const struct problems_case item = {
        "starting",
        "{'name':'v','holder':null,'since_ms':150,'next':null}",
        SELF_NODE ",{'name':'c','state':'unknown','mac_failures':0},{'name':'d','state':'alive','"
                  "path':'direct','hears_me':false}",
        STATUS_OK,
        {nullptr}};
    json_t *facts = facts_of(&item, true);
    struct problems problems;

    problems_find(facts, nullptr, &problems);
    assert_int_equal(problems.status, STATUS_OK);
    assert_int_equal(json_array_size(problems.warnings), 0);
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_a_node_that_can_send_to_nobody_does_not_complain_of_the_others(void **)
{
    json_t *facts =
        parse_facts("{'node':'a','mute':true,'vips':[" HELD "],'nodes':[" SELF_NODE
                    ",{'name':'c','state':'dead','last_heard_ms':9000},{'name':'d','state':'"
                    "suspect','last_heard_ms':300}]}");
    struct problems problems;

    problems_find(facts, nullptr, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    assert_int_equal(json_array_size(problems.warnings), 1);
    assert_string_equal(first(problems.warnings),
                        "a cannot send heartbeats to any node: check its address, interface and "
                        "firewall: run 'vipgossip doctor' on a");
    problems_deinit(&problems);
    json_decref(facts);
}

/* It hears nobody, so it knows of no VIP whether somebody holds it. */
static void test_a_node_that_waits_for_its_address_complains_of_nothing_else(void **)
{
    static const char *const names[] = {"null", "'a'"};
    static const char *const sentences[] = {"this host waits for x:", "a waits for x:"};
    struct problems problems;

    for (size_t i = 0; i < 2; i++) {
        char text[512];
        json_t *facts;

        (void)snprintf(text, sizeof(text),
                       "{'node':%s,'waits_for':'x','interval_ms':1,'vips':[{'name':'v','holder':"
                       "null,'since_ms':99999}],'nodes':[" ALIVE "]}",
                       names[i]);
        facts = parse_facts(text);
        problems_find(facts, nullptr, &problems);
        assert_int_equal(problems.status, STATUS_WARNING);
        assert_int_equal(json_array_size(problems.critical), 0);
        assert_int_equal(json_array_size(problems.warnings), 1);
        assert_memory_equal(first(problems.warnings), sentences[i], strlen(sentences[i]));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_a_node_whose_name_another_host_has_says_how_to_end_that(void **)
{
    json_t *facts =
        parse_facts("{'node':'a','waits_for':'x','retry_ms':42000,'nodes':[" ALIVE "]}");
    struct problems problems;

    problems_find(facts, nullptr, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    assert_int_equal(json_array_size(problems.warnings), 1);
    assert_string_equal(
        first(problems.warnings),
        "another host runs as node a too; this one stays idle and retries in 42 s: give the clone "
        "its own address and name, then run 'systemctl restart vipgossipd' on this host; run "
        "'vipgossip doctor' on this host to find the other host");
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_a_failing_check_is_a_warning(void **)
{
    json_t *facts =
        parse_facts("{'node':'a','checks':[{'name':'docker','ok':false,'detail':'refused'},{'"
                    "name':'web','ok':true,'detail':'200'}]}");
    struct problems problems;

    problems_find(facts, nullptr, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    assert_int_equal(json_array_size(problems.warnings), 1);
    assert_string_equal(first(problems.warnings),
                        "check docker failed on a: refused: repair the "
                        "checked service, so that the check passes again");
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_facts_of_another_shape_are_judged_without_harm(void **)
{
    static const char *const shapes[] = {
        "{}",
        "{'vips':null,'nodes':7,'checks':'x'}",
        "{'vips':[1,null,'x',[]],'nodes':[1,null,'x',[]],'checks':[1]}",
        ("{'node':5,'interval_ms':'x','vips':[{'name':3,'holders':{},'faults':[1,null],'since_ms':'"
         "long','holder':7}],'nodes':[{'name':null,'state':4,'path':9}]}"),
    };

    for (size_t i = 0; i < sizeof(shapes) / sizeof(shapes[0]); i++) {
        json_t *facts = parse_facts(shapes[i]);
        struct problems problems;
        problems_find(facts, nullptr, &problems);
        assert_int_equal(problems.status, STATUS_OK);
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_the_numbers_are_those_of_monitoring_plugins(void **)
{
    assert_int_equal(STATUS_OK, 0);
    assert_int_equal(STATUS_WARNING, 1);
    assert_int_equal(STATUS_CRITICAL, 2);
    assert_int_equal(STATUS_UNKNOWN, 3);
}

static void test_two_swarms_in_one_cluster_are_a_warning(void **)
{
    json_t *facts = parse_facts("{'node':'a','vips':[],'nodes':[],'swarm_split':['a','c']}");
    struct problems problems;
    const char *said;

    problems_find(facts, nullptr, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    said = first(problems.warnings);
    assert_non_null(said);
    assert_string_equal(
        said, "a and c are managers of different Docker Swarms, so a drain may be missed: compare "
              "'docker node ls' on both, and give each swarm its own vipgossip cluster");
    problems_deinit(&problems);
    json_decref(facts);
}

/* Four nodes, of which this one is "a": who differs from the majority is the odd one. */
int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_two_swarms_in_one_cluster_are_a_warning),
        cmocka_unit_test(test_each_fact_has_its_status_and_its_code),
        cmocka_unit_test(test_a_starting_node_does_not_complain_of_peers_it_has_not_heard_yet),
        cmocka_unit_test(test_a_node_that_can_send_to_nobody_does_not_complain_of_the_others),
        cmocka_unit_test(test_a_node_that_waits_for_its_address_complains_of_nothing_else),
        cmocka_unit_test(test_a_node_whose_name_another_host_has_says_how_to_end_that),
        cmocka_unit_test(test_a_failing_check_is_a_warning),
        cmocka_unit_test(test_facts_of_another_shape_are_judged_without_harm),
        cmocka_unit_test(test_the_numbers_are_those_of_monitoring_plugins),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
