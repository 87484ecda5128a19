// SPDX-License-Identifier: MIT
/* What status advises where the wrong advice would do harm. This node is "a". */
#include "status/advice.h"
#include "status/problems.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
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
    for (int i = 0; i < PEERS_MAX && advice->peers[i] != nullptr; i++)
        (void)fprintf(out, ",{'name':'%c',%s}", 'b' + i, advice->peers[i]);
    (void)fputs("]}", out);
    assert_int_equal(fclose(out), 0);
    for (char *quote = strchr(text, '\''); quote != nullptr; quote = strchr(quote, '\''))
        *quote = '"';
    return json_loads(text, 0, nullptr);
}

static bool says(const json_t *facts, const char *words)
{
    const json_t *problems = json_object_get(facts, "problems");
    const json_t *remedies = json_object_get(facts, "problem_remedies");

    for (size_t i = 0; i < json_array_size(problems); i++)
        if (strstr(json_string_value(json_array_get(problems, i)), words) != nullptr ||
            strstr(json_string_value(json_array_get(remedies, i)), words) != nullptr)
            return true;
    return false;
}

static void assert_advice(const struct advice *cases, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        json_t *facts = facts_of(&cases[i]);
        struct problems problems;

        assert_non_null(facts);
        problems_find(facts, nullptr, &problems);
        problems_write(&problems, facts);
        if (!says(facts, cases[i].said) || says(facts, cases[i].unsaid))
            fail_msg("case %zu: %s", i, json_dumps(facts, 0));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_without_a_majority_nobody_is_told_to_copy_a_key(void **)
{
    static const struct advice cases[] = {
        {HELD, {OTHER_KEY}, "node b has a different cluster key than a", "scp"},
        {HELD, {DEAD, OTHER_KEY}, "node c has a different cluster key than a", "scp"},
        {HELD, {DEAD, OTHER_KEY}, "node b is dead", "its own network"},
        {HELD, {LEFT, OTHER_KEY}, "node c has a different cluster key than a", "scp"},
        {HELD, {DEAD, OTHER_NAME}, "node c has a different cluster name than a", "scp"},
        {HELD, {OTHER_KEY, OTHER_NAME}, "node b has a different cluster key than a", "scp"},
        {HELD, {ALIVE, OTHER_KEY, OTHER_KEY}, "node d has a different cluster key than a", "scp"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_only_a_key_is_copied_from_the_many_to_the_few(void **)
{
    static const struct advice cases[] = {
        {HELD, {ALIVE, OTHER_KEY}, "/k /k.old && scp a:/k /k", "' on a"},
        {HELD, {ALIVE, ALIVE, OTHER_KEY, OTHER_KEY}, "scp a:/k", "' on a"},
        {HELD, {ALIVE, OTHER_KEY, OTHER_KEY, OTHER_KEY}, "scp c:/k", "scp a:"},
        {HELD, {OTHER_NAME, OTHER_NAME}, "give a the same cluster name as b", "scp"},
        {HELD, {ALIVE, OTHER_NAME}, "in the configuration of c, then", "scp"},
        {HELD, {SECOND_FILE, THIRD_FILE, THIRD_FILE}, "with the same on c", "scp"},
        {HELD, {SECOND_FILE, THIRD_FILE}, "'vipgossipd -t -v' on a", "scp"},
        {HELD, {ALIVE, SECOND_FILE}, "'vipgossip reload' on each node", "scp"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_only_the_file_of_a_closed_cluster_lacks_a_node(void **)
{
    for (int is_open = 0; is_open <= 1; is_open++) {
        json_t *facts =
            facts_of(&(struct advice){.vip = HELD, .peers = {SECOND_FILE, SECOND_FILE}});
        struct problems problems;

        assert_int_equal(json_object_set_new(facts, "open", json_boolean(is_open)), 0);
        problems_find(facts, nullptr, &problems);
        problems_write(&problems, facts);
        assert_true(says(facts, "configuration of a differs"));
        assert_int_equal(says(facts, "lacks a node"), !is_open);
        problems_deinit(&problems);
        json_decref(facts);
    }
}

static void test_the_last_survivor_names_what_fails_on_it(void **)
{
    static const struct advice cases[] = {
        {"'state':'fault','error':'No space'", {DEAD, DEAD}, "in fault on a (No space)", "is dead"},
        {HELD ",'service':{'state':'failed'}", {DEAD, DEAD}, "the service of VIP v", "is dead"},
        {HELD ",'routes':[{'route':'r','error':'x'}]", {DEAD, DEAD}, "the route r", "is dead"},
        {"'state':'fault','answered_by':'m'", {DEAD, DEAD}, "a hears none", "in fault"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_no_host_is_told_to_flush_an_address(void **)
{
    static const struct advice cases[] = {
        {"'conflict':{},'addresses':['10.0.0.9/24']", {ALIVE}, "unused address", "'ip "},
        {"'conflict':{'gateway':true},'addresses':['10.0.0.9/24']",
         {ALIVE},
         "unused address",
         "'ip "},
        {"'conflict':{}", {DEAD}, "a node that is not heard", "remove"},
        {"'answered_by':'m'", {DEAD}, "in the firewalls of both hosts", "remove"},
        {"'conflict':{}", {nullptr}, "used by a host outside the cluster", "not heard"},
        {HELD ",'taken_on':['b']", {ALIVE}, "unused address", "remove"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

#define DOCKER                                                                       \
    "docker exec $(docker ps -qf label=org.opencontainers.image.title=vipgossip -f " \
    "health=healthy -f health=starting | head -n 1) "

static void assert_printed(struct advice_text advice, const char *expected)
{
    marks_strip(advice.text);
    assert_string_equal(advice.text, expected);
}

static void test_commands_are_printed_as_the_host_can_run_them(void **)
{
    const struct {
        const char *file;
        const char *socket;
        struct advice_command command;
        const char *node;
        const char *quoted;
    } cases[] = {
        {CONF_FILE_DEFAULT, "/run/vipgossip/control.sock", RUN_DOCTOR, "n1", "'vipgossip doctor'"},
        {"/x", "/s", RUN_TOOL("doctor", .file = "F"), "n1", "'vipgossip doctor -c F'"},
        {"/x", "/s", RUN_DOCTOR, "n2", "'vipgossip doctor -c /x'"},
        {"/x y", "/s", RUN_DAEMON("-t -v"), "n1", "'vipgossipd -t -v -c \"/x y\"'"},
        {nullptr, "/s", RUN_DAEMON(nullptr), "n1", "'vipgossipd'"},
        {"/x", "/s", RUN_TOOL("reload", .after = "a"), "n1", "'a && vipgossip reload --socket /s'"},
        {nullptr, "/s", RUN_TOOL("doctor", .needs_sudo = true), "n1",
         "'sudo vipgossip doctor --socket /s'"},
        {nullptr, "/n1/s", RUN_STATUS, "n1", "'vipgossip status --socket /n1/s'"},
        {nullptr, "/n1/s", RUN_STATUS, ADVICE_HERE, "'vipgossip status --socket /n1/s'"},
        {nullptr, "/n1/s", RUN_STATUS, "n1-b", "'vipgossip status'"},
        {nullptr, "/n1/s", RUN_STATUS, ADVICE_EACH, "'vipgossip status'"},
    };
    struct snapshot *facts = snapshot_parse(nullptr);

    facts->node = "n1";
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        facts->config_file = cases[i].file;
        facts->socket = cases[i].socket;
        assert_printed(advice_quote(facts, cases[i].command, cases[i].node), cases[i].quoted);
    }
    snapshot_free(facts);
}

static void test_docker_exec_is_in_each_command_or_in_one_footnote(void **)
{
    struct snapshot *facts = snapshot_parse(nullptr);
    struct advice_footnote footnote = {};

    facts->container = true;
    assert_printed(advice_run(facts, RUN_DOCTOR, "n2"), "run '" DOCKER "vipgossip doctor' on n2");
    facts->footnote = &footnote;
    assert_printed(advice_run(facts, RUN_DOCTOR, "n2"), "run 'vipgossip doctor' on n2");
    assert_true(footnote.is_needed);
    snapshot_free(facts);
}

#define WAITS(tier) HELD ",'holders':['a'],'candidates':['a','b'],'next':'b','tier':" #tier
#define DOWN        ",'verdict':'down'"
#define FIT         ALIVE ",'healthy':true,'drained':false"

static void test_a_better_node_that_waits_is_not_called_missing(void **)
{
    static const struct advice cases[] = {
        {WAITS(1) DOWN, {FIT}, "wait for the next results", "repair"},
        {WAITS(2), {FIT}, "drained: b has not taken over yet", "no other node"},
        {WAITS(1) DOWN, {FIT ",'unhealthy_vips':['v']"}, "repair", "wait for"},
        {WAITS(2), {FIT ",'drained_vips':['v']"}, "b is drained too", "not taken over"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_keepalived_that_serves_is_stopped_last(void **)
{
    static const struct advice cases[] = {
        {"'taken_on':['a']", {ALIVE}, "'vipgossip migrate finish' on each", "remove"},
        {"'taken_on':['b']", {ALIVE}, "'vipgossip migrate prepare' on every host", "this host"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_mute_node_names_that_before_the_second_holder(void **)
{
    json_t *facts = facts_of(&(struct advice){.vip = HELD ",'conflict':{'node':'b'}"});
    struct problems problems;

    assert_int_equal(json_object_set_new(facts, "mute", json_true()), 0);
    problems_find(facts, nullptr, &problems);
    assert_non_null(
        strstr(json_string_value(json_object_get(json_array_get(problems.critical, 0), "code")),
               "cannot_send"));
    problems_deinit(&problems);
    json_decref(facts);
}

static void test_a_node_with_another_key_is_not_called_a_foreign_host(void **)
{
    static const struct advice cases[] = {
        {HELD ",'conflict':{'mac':'m'}",
         {ALIVE, OTHER_KEY},
         "another cluster key or name (c)",
         "flush"},
        {"'conflict':{'mac':'m'}", {OTHER_NAME}, "may be serving it", "outside the cluster"},
        {HELD ",'conflict':{'node':'b'}",
         {OTHER_KEY, OTHER_KEY},
         "held by both a and b",
         "firewall"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_a_host_that_has_stopped_answering_is_no_conflict(void **)
{
    static const struct advice cases[] = {
        {HELD ",'conflict':{'ended':false}", {ALIVE, DEAD}, "outside the cluster", "both"},
        {HELD ",'conflict':{'ended':true}", {ALIVE, DEAD}, "c is dead", "outside the cluster"},
    };

    assert_advice(cases, sizeof(cases) / sizeof(cases[0]));
}

static void test_an_unlisted_container_is_told_the_variable(void **)
{
    json_t *json =
        json_pack("{s:b, s:b, s:[{s:s, s:[s], s:i}]}", "environment", true, "container", true,
                  "refuses", "why", "unlisted", "addresses", "10.0.0.4", "priority", 100);
    struct snapshot *facts = snapshot_parse(json);

    assert_string_equal(
        refusal_of_other(facts, &facts->refuses[0]).remedy.text,
        "add 10.0.0.4=100 to VIPGOSSIP_PEERS on every node that lacks it, and recreate the "
        "vipgossip container on each node");
    snapshot_free(facts);
    json_decref(json);
}

static void test_a_container_is_not_told_of_systemd_or_a_file(void **)
{
    static const struct advice cases[] = {
        {.vip = HELD, .peers = {DEAD ",'refusal':'port closed'"}},
        {.vip = HELD, .peers = {LEFT ",'crashed':true"}},
        {.vip = HELD, .peers = {OTHER_KEY}},
        {.vip = HELD, .peers = {OTHER_NAME, OTHER_NAME}},
        {.vip = HELD, .peers = {SECOND_FILE}},
        {.vip = HELD, .peers = {ALIVE ",'doubled':true"}},
        {.vip = "'interface':'x','link':'missing'"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *facts = facts_of(&cases[i]);
        struct problems problems;

        assert_int_equal(json_object_update_new(
                             facts, json_pack("{s:b, s:b, s:{s:s}}", "environment", true,
                                              "container", true, "reload", "error", "refused")),
                         0);
        problems_find(facts, nullptr, &problems);
        problems_write(&problems, facts);
        if (!says(facts, "container") || says(facts, "systemctl") || says(facts, "journalctl") ||
            says(facts, ".conf") || says(facts, "reload"))
            fail_msg("case %zu: %s", i, json_dumps(facts, 0));
        problems_deinit(&problems);
        json_decref(facts);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_node_with_another_key_is_not_called_a_foreign_host),
        cmocka_unit_test(test_a_host_that_has_stopped_answering_is_no_conflict),
        cmocka_unit_test(test_an_unlisted_container_is_told_the_variable),
        cmocka_unit_test(test_a_container_is_not_told_of_systemd_or_a_file),
        cmocka_unit_test(test_without_a_majority_nobody_is_told_to_copy_a_key),
        cmocka_unit_test(test_only_a_key_is_copied_from_the_many_to_the_few),
        cmocka_unit_test(test_only_the_file_of_a_closed_cluster_lacks_a_node),
        cmocka_unit_test(test_the_last_survivor_names_what_fails_on_it),
        cmocka_unit_test(test_no_host_is_told_to_flush_an_address),
        cmocka_unit_test(test_commands_are_printed_as_the_host_can_run_them),
        cmocka_unit_test(test_docker_exec_is_in_each_command_or_in_one_footnote),
        cmocka_unit_test(test_a_better_node_that_waits_is_not_called_missing),
        cmocka_unit_test(test_a_keepalived_that_serves_is_stopped_last),
        cmocka_unit_test(test_a_mute_node_names_that_before_the_second_holder),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
