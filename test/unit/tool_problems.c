// SPDX-License-Identifier: MIT
#include "status/problems.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define PROBLEMS_MAX 4

/* Facts as this node, "a", tells them: JSON with ' for ". A problem is a beginning of a sentence
 * and its end; every other problem fails the case. */
struct problems_case {
    const char *name;
    const char *vips;
    const char *nodes;
    enum status status;
    const char *problems[PROBLEMS_MAX];
};

#define HELD      "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0}"
#define SELF_NODE "{'name':'a','self':true,'state':'alive'}"
#define ALIVE                                                                                     \
    "{'name':'b','self':false,'state':'alive','last_heard_ms':9,'path':'direct','hears_me':true," \
    "'config':'same','mac_failures':0}"
#define NODES SELF_NODE "," ALIVE

#define FIND_IT                                                                                \
    "find that host by its MAC address (the switch knows its port); if keepalived serves it, " \
    "stop keepalived on all other hosts first and there last, else type 'ip address flush to " \
    "10.0.0.9' there; if that does not end it, 'vipgossip doctor' on a says why"

static const struct problems_case cases[] = {
    {"all is well", HELD, NODES, STATUS_OK, {NULL}},
    {"nothing is known", "{}", "{}", STATUS_OK, {NULL}},
    {"a VIP that one standby reaches, and another does not",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'verified_by':['c'],"
     "'unverified_by':['a']}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"a VIP that nobody reaches",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'verified_by':[],"
     "'unverified_by':['a','c']}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is held by b and reached by nobody: a and c asked on the wire who has it and got no "
      "answer from there. Allow the address on the port of every node (OpenStack: "
      "allowed-address-pairs; AWS, Google Cloud, Azure: a hook that has the API move it, or, if it "
      "is "
      "not theirs, no source/destination check; a switch or hypervisor: port security, MAC and ARP "
      "filters), and run 'vipgossip doctor' on b"}},
    {"the only standby that reaches it restarts",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'verified_by':[],"
     "'unverified_by':['a'],'verified_ms':14999}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"what was asked of a former holder says nothing while there is none",
     "{'name':'v','holder':null,'holders':[],'since_ms':2000,'next':null,'verified_by':[],"
     "'unverified_by':['a']}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"a fresh vacancy is a change of hands",
     "{'name':'v','holder':null,'holders':[],'since_ms':2000,'next':null}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"a vacancy that lasts, with nobody to take it",
     "{'name':'v','holder':null,'holders':[],'since_ms':2001,'next':null}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v has had no holder for 2.0 s and no node can take it: type 'systemctl restart "
      "vipgossipd' on one of its candidates"}},
    {"a vacancy that lasts, with a node that should take it",
     "{'name':'v','holder':null,'holders':[],'since_ms':125000,'next':'b'}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v has had no holder for 2 m 5 s, though b should take it: type 'vipgossip status' on b, "
      "which says why not"}},
    {"no majority in mode quorum",
     "{'name':'v','holder':null,'holders':[],'since_ms':125000,'next':null,'sees_majority':false,"
     "'votes':{'needed':3}}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v: a and 3 voters, itself included, do not hear each other, so it can neither hold it "
      "nor "
      "take it: mend the network between them, or start vipgossipd on those that are dead"}},
    {"no majority of the voters before a change",
     "{'name':'v','holder':null,'holders':[],'since_ms':125000,'next':null,'sees_majority':false,"
     "'votes':{'needed':2,'former':['a','b'],'former_needed':2}}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v: its voters change, and until that is done a has to hear 2 of the former ones too, "
      "itself included; those in its file are a and b: start vipgossipd on those that are dead. If "
      "too few of them ever come back, stop vipgossipd on all nodes, then start it with the same "
      "file on each"}},
    {"a majority in mode quorum",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'sees_majority':true}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"two holders",
     "{'name':'v','holder':'a','holders':['a','b'],'since_ms':9}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is held by a and b at once: they do not hear each other, type 'vipgossip doctor' on "
      "both, which says where the network or a firewall drops UDP between them"}},
    {"five holders",
     "{'name':'v','holder':'a','holders':['a','b','c','d','e'],'since_ms':9}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is held by a, b, c and 2 more at once: they do not hear each other, type 'vipgossip "
      "doctor' on both, which says where the network or a firewall drops UDP between them"}},
    {"somebody answers and no peer is heard: the vacancy behind it is not named too",
     "{'name':'v','holder':null,'since_ms':99999,'answered_by':'02:00:00:00:00:01'}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is answered for by 02:00:00:00:00:01 while a hears none of its peers, so a does not "
      "claim it: type 'vipgossip doctor' there, which finds another key or a firewall"}},
    {"a host outside the cluster uses it too",
     "{'name':'v','addresses':['10.0.0.9/24'],'holder':'b','holders':['b'],'since_ms':99999,"
     "'conflict':{'mac':'02:00:00:00:00:01','count':3,'last_ms':12000}}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is used by a host outside the cluster too, 02:00:00:00:00:01, last seen 12 s ago; the "
      "holder defends it: " FIND_IT}},
    {"a node that is not heard uses it too",
     "{'name':'v','holder':'a','holders':['a'],'since_ms':99999,"
     "'conflict':{'mac':'02:00:00:00:00:01','node':'b','count':3,'last_ms':12000}}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is used by node b too, which is not heard by a, 02:00:00:00:00:01, last seen 12 s "
      "ago: type 'vipgossip doctor' on b, which says whether a firewall drops UDP between the "
      "nodes, or whether its daemon ended and left the address behind"}},
    {"a host outside the cluster keeps it from being claimed",
     "{'name':'v','state':'fault','holder':null,'faults':['a'],'since_ms':5,"
     "'reason':'another host answers for the address',"
     "'conflict':{'mac':'02:00:00:00:00:01','count':1,'last_ms':0},'addresses':['10.0.0.9']}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is used by a host outside the cluster too, 02:00:00:00:00:01, last seen 0 ms ago; "
      "nobody claims it before that host is gone: " FIND_IT}},
    {"a host outside the cluster uses what nobody holds for another reason",
     "{'name':'v','state':'standby','holder':null,'since_ms':5,'reason':'its holder died',"
     "'conflict':{'mac':'02:00:00:00:00:01','count':1,'last_ms':0},'addresses':['10.0.0.9']}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is used by a host outside the cluster too, 02:00:00:00:00:01, last seen 0 ms ago; "
      "nobody else holds it: " FIND_IT}},
    {"no carrier, and another one holds it",
     "{'name':'v','holder':'b','holders':['b'],'since_ms':99999,'tier':0,'interface':'eth0',"
     "'link':'no carrier'}",
     NODES,
     STATUS_WARNING,
     {"VIP v cannot be held on a, held by b, because interface eth0 has no carrier: look at its "
      "cable and at the port of the switch"}},
    {"the interface is down, and nobody holds it: the vacancy behind it is not named too",
     "{'name':'v','holder':null,'since_ms':99999,'interface':'eth0','link':'down'}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v cannot be held on a, held by nobody, because interface eth0 is down: type 'ip link "
      "set eth0 up' on a"}},
    {"the interface is missing",
     "{'name':'v','holder':'b','since_ms':9,'tier':0,'interface':'eth0','link':'missing'}",
     NODES,
     STATUS_WARNING,
     {"VIP v cannot be held on a, held by b, because there is no interface eth0: bring it back, or "
      "correct interface in the vip section and call 'vipgossip reload'"}},
    {"the interface is a port of a bridge",
     "{'name':'v','holder':'b','since_ms':9,'tier':0,'interface':'eth0','link':'port',"
     "'port_of':'br0'}",
     NODES,
     STATUS_WARNING,
     {"VIP v cannot be held on a, held by b, because interface eth0 is a port of br0, where nobody "
      "reaches an address: give br0 the host's address of that network, which the VIP follows "
      "(type 'vipgossip doctor' on a, which prints the commands), or set interface = \"br0\" in "
      "the vip section and call 'vipgossip reload'"}},
    {"the network of a VIP is not there",
     "{'name':'v','addresses':['10.0.0.9/32'],'holder':'b','since_ms':9,'tier':0,"
     "'interface':null,'link':'no network'}",
     NODES,
     STATUS_WARNING,
     {"VIP v waits on a, held by b, because no connected network there contains 10.0.0.9/32: give "
      "a an address of that network, or name `interface`, or the others alone in `nodes`, in the "
      "vip section and call 'vipgossip reload'"}},
    {"the interface is up, and a witness has none",
     "{'name':'v','holder':'b','since_ms':9,'tier':0,'interface':'eth0','link':'up'},"
     "{'name':'w','holder':'b','since_ms':9,'tier':0,'interface':null,'link':'missing'}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"in fault here and held by nobody: the vacancy behind it is not named too",
     "{'name':'v','state':'fault','holder':null,'faults':['a'],'since_ms':99999,"
     "'error':'Operation not permitted','reason':'x'}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is in fault on a (Operation not permitted), held by nobody: mend that, and vipgossipd "
      "tries again by itself; 'vipgossip doctor' on a helps to find it"}},
    {"in fault here and held by another",
     "{'name':'v','state':'fault','holder':'b','faults':['a'],'since_ms':99999,'error':null,"
     "'reason':'the address is there, but another program added it'}",
     NODES,
     STATUS_WARNING,
     {"VIP v is in fault on a (the address is there, but another program added it), held by b: "
      "mend that, and vipgossipd tries again by itself; 'vipgossip doctor' on a helps to find it"}},
    {"in fault on another node and held by nobody",
     "{'name':'v','holder':null,'faults':['b'],'since_ms':5}",
     NODES,
     STATUS_CRITICAL,
     {"VIP v is in fault on b, held by nobody: type 'vipgossip status' on b, which says why"}},
    {"in fault on another node and held",
     "{'name':'v','state':'holding','holder':'a','faults':['b'],'since_ms':5}",
     NODES,
     STATUS_WARNING,
     {"VIP v is in fault on b, held by a: type 'vipgossip status' on b, which says why"}},
    {"held from the tier of the unhealthy",
     "{'name':'v','holder':'b','tier':1}",
     NODES,
     STATUS_WARNING,
     {"VIP v is held by b although it is unhealthy, because no healthy candidate lives: mend b or "
      "start another candidate"}},
    {"held from the tier of the drained",
     "{'name':'v','holder':'b','tier':2}",
     NODES,
     STATUS_WARNING,
     {"VIP v is held by b although it is drained, because no other candidate lives: start another "
      "candidate, or type 'vipgossip undrain' on b"}},
    {"a drained holder waits for its service to stop",
     "{'name':'v','mode':'quorum','service':{},'holder':'b','holders':[],'tier':2}",
     NODES,
     STATUS_WARNING,
     {"VIP v is not served until its service has stopped on b, or service_stop_timeout is over: "
      "type 'systemctl list-jobs' on b"}},
    {"a drained holder releases",
     "{'name':'v','holder':'b','holders':[],'tier':2}",
     NODES,
     STATUS_WARNING,
     {"VIP v is being released by b: if that lasts, type 'vipgossip doctor' on b"}},
    {"this node claims from a drained holder",
     "{'name':'v','state':'claiming','holder':'b','holders':['b'],'tier':2}",
     NODES,
     STATUS_OK,
     {NULL}},
    {"a dead node",
     HELD,
     SELF_NODE ",{'name':'c','state':'dead','last_heard_ms':190000,'config':'differs'}",
     STATUS_WARNING,
     {"node c is dead, last heard 3 m 10 s ago: type 'systemctl restart vipgossipd' on c; if that "
      "does not help, 'vipgossip doctor' there"}},
    {"a node that ended without being stopped",
     HELD,
     SELF_NODE ",{'name':'c','state':'left','crashed':true,'last_heard_ms':4000}",
     STATUS_WARNING,
     {"node c ended 4.0 s ago without being stopped: type 'systemctl restart vipgossipd' on c; "
      "'journalctl -u vipgossipd' there says why it ended"}},
    {"a node never heard, with a wrong key",
     HELD,
     SELF_NODE ",{'name':'c','state':'unknown','last_heard_ms':null,'wrong_key_ms':900}",
     STATUS_WARNING,
     {"the cluster keys of a and c differ: type 'sha256sum /etc/vipgossip/cluster.key' on both, "
      "copy the right file to the other node, and type 'systemctl restart vipgossipd' there"}},
    {"a node never heard",
     HELD,
     SELF_NODE ",{'name':'c','state':'unknown','last_heard_ms':null,'mac_failures':0}",
     STATUS_WARNING,
     {"node c has not been heard since vipgossipd started on a: type 'systemctl restart "
      "vipgossipd' on c; if that does not help, 'vipgossip doctor' there names the firewall or the "
      "address that is wrong"}},
    {"a wrong MAC in the name of a live node is noise",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','mac_failures':9}",
     STATUS_OK,
     {NULL}},
    {"a suspect node",
     HELD,
     SELF_NODE ",{'name':'c','state':'suspect','last_heard_ms':290}",
     STATUS_WARNING,
     {"node c is suspect, last heard 290 ms ago: if it stays so, look at its load ('uptime' on c) "
      "and at the network to it"}},
    {"a node that was shut down cleanly",
     HELD,
     SELF_NODE ",{'name':'c','state':'left','config':'differs','path':'none','mac_failures':3}",
     STATUS_OK,
     {NULL}},
    {"a drained node", HELD, "{'name':'b','state':'alive','drained':true}", STATUS_OK, {NULL}},
    {"another configuration",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','config':'differs'}",
     STATUS_WARNING,
     {"the configuration of c differs from that of a, and which one is right only a person knows: "
      "type 'vipgossipd -t -v' on both, which lists what has to be the same; correct the wrong "
      "file, and type 'vipgossip reload' there"}},
    {"heard through another only: that it does not hear this node either is not named too",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','path':'relayed via b','hears_me':false}",
     STATUS_WARNING,
     {"node c is heard by a only through b: type 'vipgossip doctor' on a, which says where the "
      "network or a firewall drops UDP between the two"}},
    {"a cut in one direction",
     HELD,
     SELF_NODE ",{'name':'c','state':'alive','path':'direct','hears_me':false}",
     STATUS_WARNING,
     {"node c does not hear a directly: type 'vipgossip doctor' on c, which says where the network "
      "or a firewall drops UDP between the two"}},
    {"a VIP without one of its routes",
     "{'name':'v','holder':'a','holders':['a'],'since_ms':99999,'tier':0,'routes':[{'route':"
     "'10.1.0.0/16','error':null},{'route':'10.2.0.0/16','error':'the interface is down: bring it "
     "up'}]}",
     NODES,
     STATUS_WARNING,
     {"the route 10.2.0.0/16 of VIP v is missing on a: the interface is down: bring it up"}},
    {"this node itself is not judged as a peer",
     HELD,
     "{'name':'a','self':true,'state':'dead','config':'differs','hears_me':false}",
     STATUS_OK,
     {NULL}},
    {"the worst comes first, and decides",
     HELD ",{'name':'w','holder':null,'since_ms':9999,'next':null}",
     SELF_NODE ",{'name':'c','state':'suspect','last_heard_ms':290}",
     STATUS_CRITICAL,
     {"VIP w has had no holder for 9.9 s and no node can take it: type 'systemctl restart "
      "vipgossipd' on one of its candidates",
      "node c is suspect, last heard 290 ms ago: if it stays so, look at its load ('uptime' on c) "
      "and at the network to it"}},
};

/* The JSON in `text`, which has ' for ". */
static json_t *parse(const char *text)
{
    json_error_t error;
    char *copy = strdup(text);
    json_t *json;

    assert_non_null(copy);
    for (char *p = copy; *p != '\0'; p++) {
        if (*p == '\'')
            *p = '"';
    }
    json = json_loads(copy, 0, &error);
    if (json == NULL)
        fail_msg("%s in %s", error.text, copy);
    free(copy);
    return json;
}

static json_t *facts_of(const struct problems_case *item, bool starting)
{
    char text[2048];

    assert_in_range(snprintf(text, sizeof(text),
                             "{'node':'a','interval_ms':200,'starting':%s,'vips':[%s],'nodes':[%s],"
                             "'checks':[]}",
                             starting ? "true" : "false", item->vips, item->nodes),
                    1, sizeof(text) - 1);
    return parse(text);
}

static void assert_problems(const struct problems_case *item, const json_t *problems)
{
    size_t expected = 0;

    while (expected < PROBLEMS_MAX && item->problems[expected] != NULL)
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

static void test_each_fact_has_its_status_and_its_sentence(void **state)
{
    (void)state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *facts = facts_of(&cases[i], false);
        struct problems problems;
        problems_find(facts, &problems);
        problems_write(&problems, facts);
        assert_problems(&cases[i], json_object_get(facts, "problems"));
        if (problems.status != cases[i].status)
            fail_msg("%s: %s", cases[i].name, problems_status_name(problems.status));
        assert_string_equal(json_string_value(json_object_get(facts, "status")),
                            problems_status_name(cases[i].status));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_every_sentence_says_what_to_do_after_a_colon(void **state)
{
    (void)state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        for (size_t p = 0; p < PROBLEMS_MAX && cases[i].problems[p] != NULL; p++) {
            const char *colon = strstr(cases[i].problems[p], ": ");
            assert_non_null(colon);
            assert_true(strlen(colon) > 10);
        }
    }
}

static void test_a_starting_node_does_not_complain_of_peers_it_has_not_heard_yet(void **state)
{
    static const struct problems_case item = {
        "starting",
        "{'name':'v','holder':null,'since_ms':150,'next':null}",
        SELF_NODE ",{'name':'c','state':'unknown','mac_failures':0}"
                  ",{'name':'d','state':'alive','path':'direct','hears_me':false}",
        STATUS_OK,
        {NULL}};
    json_t *facts = facts_of(&item, true);
    struct problems problems;
    (void)state;

    problems_find(facts, &problems);
    assert_int_equal(problems.status, STATUS_OK);
    assert_int_equal(json_array_size(problems.warnings), 0);
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_a_node_that_can_send_to_nobody_does_not_complain_of_the_others(void **state)
{
    json_t *facts = parse("{'node':'a','mute':true,'vips':[" HELD "],'nodes':[" SELF_NODE
                          ",{'name':'c','state':'dead','last_heard_ms':9000},"
                          "{'name':'d','state':'suspect','last_heard_ms':300}]}");
    struct problems problems;
    (void)state;

    problems_find(facts, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    assert_int_equal(json_array_size(problems.warnings), 1);
    assert_string_equal(json_string_value(json_array_get(problems.warnings, 0)),
                        "a can send no heartbeat to any node: see to it that its address is on "
                        "this host, its interface up, and UDP not blocked by a firewall; type "
                        "'vipgossip doctor' on a, which says what is wrong");
    problems_deinit(&problems);
    json_decref(facts);
}

/* It hears nobody, so it knows of no VIP whether somebody holds it. */
static void test_a_node_that_waits_for_its_address_complains_of_nothing_else(void **state)
{
    static const char *const names[] = {"null", "'a'"};
    static const char *const sentences[] = {"this host waits for x,", "a waits for x,"};
    struct problems problems;

    (void)state;
    for (size_t i = 0; i < 2; i++) {
        char text[512];
        json_t *facts;

        (void)snprintf(text, sizeof(text),
                       "{'node':%s,'waits_for':'x','interval_ms':1,'vips':[{'name':'v',"
                       "'holder':null,'since_ms':99999}],'nodes':[" ALIVE "]}",
                       names[i]);
        facts = parse(text);
        problems_find(facts, &problems);
        assert_int_equal(problems.status, STATUS_WARNING);
        assert_int_equal(json_array_size(problems.critical), 0);
        assert_int_equal(json_array_size(problems.warnings), 1);
        assert_memory_equal(json_string_value(json_array_get(problems.warnings, 0)), sentences[i],
                            strlen(sentences[i]));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_a_node_whose_name_another_host_has_says_how_to_end_that(void **state)
{
    json_t *facts = parse("{'node':'a','waits_for':'x','retry_ms':42000,'nodes':[" ALIVE "]}");
    struct problems problems;

    (void)state;
    problems_find(facts, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    assert_int_equal(json_array_size(problems.warnings), 1);
    assert_string_equal(
        json_string_value(json_array_get(problems.warnings, 0)),
        "another host runs as node a too, a cloned machine perhaps, so this one holds nothing and "
        "tries again in 42 s: type 'vipgossip doctor' on this host, which says how to find the "
        "other one; the clone needs an address and a node section of its own, then type "
        "'systemctl restart vipgossipd' here");
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_a_failing_check_is_a_warning(void **state)
{
    json_t *facts = parse("{'node':'a','checks':[{'name':'docker','ok':false,'detail':'refused'},"
                          "{'name':'web','ok':true,'detail':'200'}]}");
    struct problems problems;
    (void)state;

    problems_find(facts, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    assert_int_equal(json_array_size(problems.warnings), 1);
    assert_string_equal(json_string_value(json_array_get(problems.warnings, 0)),
                        "check docker fails on a (refused): mend what it looks at");
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_facts_of_another_shape_are_judged_without_harm(void **state)
{
    static const char *const shapes[] = {
        "{}",
        "{'vips':null,'nodes':7,'checks':'x'}",
        "{'vips':[1,null,'x',[]],'nodes':[1,null,'x',[]],'checks':[1]}",
        ("{'node':5,'interval_ms':'x','vips':[{'name':3,'holders':{},'faults':[1,null],"
         "'since_ms':'long','holder':7}],'nodes':[{'name':null,'state':4,'path':9}]}"),
    };
    (void)state;

    for (size_t i = 0; i < sizeof(shapes) / sizeof(shapes[0]); i++) {
        json_t *facts = parse(shapes[i]);
        struct problems problems;
        problems_find(facts, &problems);
        assert_int_equal(problems.status, STATUS_OK);
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_the_numbers_are_those_of_monitoring_plugins(void **state)
{
    (void)state;

    assert_int_equal(STATUS_OK, 0);
    assert_int_equal(STATUS_WARNING, 1);
    assert_int_equal(STATUS_CRITICAL, 2);
    assert_int_equal(STATUS_UNKNOWN, 3);
}

static void test_two_swarms_in_one_cluster_are_a_warning(void **state)
{
    json_t *facts = parse("{'node':'a','vips':[],'nodes':[],'swarm_split':['a','c']}");
    struct problems problems;
    const char *said;

    (void)state;
    problems_find(facts, &problems);
    assert_int_equal(problems.status, STATUS_WARNING);
    said = json_string_value(json_array_get(problems.warnings, 0));
    assert_non_null(said);
    assert_string_equal(said,
                        "a and c are managers of different Docker Swarms, and who is drained in "
                        "one of them may be missed: compare 'docker node ls' on both, and give "
                        "each swarm a cluster of its own");
    problems_deinit(&problems);
    json_decref(facts);
}

/* Four nodes, of which this one is "a": who differs from the majority is the odd one. */
#define FILE_OF(name, more) "{'name':'" name "','addresses':['10.0.0.1'],'state':'alive'," more "}"

static void assert_said(const char *facts_text, enum status status, const char *words)
{
    json_t *facts = parse(facts_text);
    struct problems problems;
    const json_t *list;

    problems_find(facts, &problems);
    assert_int_equal(problems.status, status);
    list = status == STATUS_CRITICAL ? problems.critical : problems.warnings;
    assert_int_equal(json_array_size(problems.critical) + json_array_size(problems.warnings), 1);
    if (strstr(json_string_value(json_array_get(list, 0)), words) == NULL)
        fail_msg("%s", json_string_value(json_array_get(list, 0)));
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_the_odd_one_out_is_told_to_take_the_file_of_the_others(void **state)
{
    (void)state;
    assert_said(
        "{'node':'a','nodes':[" FILE_OF("a", "'self':true,'config_hash':'1'") "," FILE_OF(
            "b", "'config':'same','config_hash':'1'") "," FILE_OF("c",
                                                                  "'config':'differs','config_hash'"
                                                                  ":'2','config_vips':['v']") "]}",
        STATUS_WARNING,
        "the configuration of c differs from that of a and b (VIP v): type 'cp -p ");
    assert_said(
        "{'node':'a','nodes':[" FILE_OF("a", "'self':true,'config_hash':'2'") "," FILE_OF(
            "b", "'config':'differs','config_hash':'1'") "," FILE_OF("c", "'config':'differs','"
                                                                          "config_hash':'1'") "]}",
        STATUS_WARNING, "&& vipgossip reload' on a");
    assert_said("{'node':'a','nodes':[" FILE_OF("a", "'self':true,'config_hash':'2'") "," FILE_OF(
                    "b", "'config':'differs','config_hash':'1'") "]}",
                STATUS_WARNING, "'vipgossipd -t -v' on both");
}

/* The strange host and the moves that follow from it are not named too. */
static void test_a_node_that_is_there_twice_is_one_problem(void **state)
{
    (void)state;
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':9,'conflict':"
                "{'mac':'02:00:00:00:00:01','count':3,'last_ms':9}}],'nodes':["
                "{'name':'b','state':'alive','doubled':true,'hears_me':false}]}",
                STATUS_CRITICAL,
                "two hosts run as node b, a cloned machine perhaps, and take the VIPs from each "
                "other: type 'systemctl disable --now vipgossipd' on the host with MAC address "
                "02:00:00:00:00:01");
}

/* It has no files. */
static void test_a_node_of_the_environment_is_to_get_the_same_variables(void **state)
{
    (void)state;
    assert_said("{'node':'10.0.0.1','nodes':["
                "{'name':'10.0.0.1','self':true,'addresses':['10.0.0.1'],'config_hash':'1'},"
                "{'name':'10.0.0.2','state':'alive','addresses':['10.0.0.2'],'config_hash':'1'},"
                "{'name':'10.0.0.3','state':'alive','addresses':['10.0.0.3'],'config_hash':'2',"
                "'config':'differs'}]}",
                STATUS_WARNING,
                "start the container of 10.0.0.3 again, with the same VIPGOSSIP_ variables as that "
                "of 10.0.0.1");
}

/* One sentence, on the node that has to change, and nothing of what follows from it. */
static void test_a_node_with_another_key_than_all_others_says_so_of_itself(void **state)
{
    (void)state;
    assert_said(
        "{'node':'a','key_file':'/k','vips':[{'name':'v','holder':null,'since_ms':99999,"
        "'answered_by':'02:00:00:00:00:01','state':'fault'}],'nodes':["
        "{'name':'b','state':'unknown','addresses':['10.0.0.2'],'wrong_key_ms':90},"
        "{'name':'c','state':'unknown','addresses':['10.0.0.3'],'wrong_key_ms':10}]}",
        STATUS_CRITICAL,
        "a has another cluster key than b and c, so it takes part in nothing: type 'cp -p "
        "--backup=numbered /k /k.old && scp 10.0.0.2:/k /k && systemctl restart vipgossipd' on a");
}

static void test_silence_of_all_others_points_at_this_host(void **state)
{
    (void)state;
    assert_said("{'node':'a','nodes':[{'name':'b','state':'dead','last_heard_ms':9000},"
                "{'name':'c','state':'dead','last_heard_ms':9000}]}",
                STATUS_WARNING, "a hears none of the other nodes (b and c)");
}

static void test_a_vip_that_moves_again_and_again_names_who_causes_it(void **state)
{
    (void)state;
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':44,'moves_ms':30000}],"
                "'nodes':[{'name':'b','state':'alive','lapses':22}]}",
                STATUS_WARNING,
                "VIP v has changed its holder 44 times in 30 s, because b falls silent again and "
                "again: type 'vipgossip drain' on b");
    /* Six moves are a restart of some nodes, unless it is known that they are none. */
    assert_said("{'node':'a','vips':[{'name':'v','holder':'b','moves':6,'moves_ms':30000,"
                "'fell_silent':{'node':'b','count':3,'last_ms':9}}],'nodes':[]}",
                STATUS_WARNING,
                "VIP v has changed its holder 6 times in 30 s, because b falls silent again and");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_odd_one_out_is_told_to_take_the_file_of_the_others),
        cmocka_unit_test(test_a_node_with_another_key_than_all_others_says_so_of_itself),
        cmocka_unit_test(test_silence_of_all_others_points_at_this_host),
        cmocka_unit_test(test_a_node_that_is_there_twice_is_one_problem),
        cmocka_unit_test(test_a_node_of_the_environment_is_to_get_the_same_variables),
        cmocka_unit_test(test_a_vip_that_moves_again_and_again_names_who_causes_it),
        cmocka_unit_test(test_two_swarms_in_one_cluster_are_a_warning),
        cmocka_unit_test(test_each_fact_has_its_status_and_its_sentence),
        cmocka_unit_test(test_every_sentence_says_what_to_do_after_a_colon),
        cmocka_unit_test(test_a_starting_node_does_not_complain_of_peers_it_has_not_heard_yet),
        cmocka_unit_test(test_a_node_that_can_send_to_nobody_does_not_complain_of_the_others),
        cmocka_unit_test(test_a_node_that_waits_for_its_address_complains_of_nothing_else),
        cmocka_unit_test(test_a_node_whose_name_another_host_has_says_how_to_end_that),
        cmocka_unit_test(test_a_failing_check_is_a_warning),
        cmocka_unit_test(test_facts_of_another_shape_are_judged_without_harm),
        cmocka_unit_test(test_the_numbers_are_those_of_monitoring_plugins),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
