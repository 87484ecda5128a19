// SPDX-License-Identifier: MIT
/* What the check of a Docker engine makes of each answer that an engine may give. */
#include "checker_support.h"
#include "fake_docker.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define NO_LEADER "The swarm does not have a leader"

#define VERSION "Api-Version: " FAKE_DOCKER_VERSION

/* GET /_ping of an engine without the header Swarm (before API 1.42), and of a newer one. */
#define OLD                     {"/_ping", 200, VERSION, "OK", 0}
#define NEW(state)              NEW_TIMES(state, 0)
#define NEW_TIMES(state, times) {"/_ping", 200, VERSION "\r\nSwarm: " state, "OK", times}
#define NO_NODES                {"/nodes", 200, nullptr, "[]", 0}
#define INFO(state, more)       INFO_TIMES(state, more, 0)
#define INFO_ONCE(state, more)  INFO_TIMES(state, more, 1)
#define INFO_TIMES(state, more, times) \
    {"/info", 200, nullptr, "{\"Swarm\":{\"LocalNodeState\":\"" state "\"" more "}}", times}
#define MANAGER        ",\"ControlAvailable\":true"
#define BECAUSE(error) ",\"Error\":\"" error "\""

struct engine_case {
    struct fake_answer answers[FAKE_DOCKER_PATHS];
    enum ipc_outcome outcome;
    const char *detail;
};

static struct run *run_against(const struct fake_docker *docker)
{
    struct run *run = new_run();

    add_check(run, CONF_CHECK_DOCKER, docker->socket);
    return run;
}

static void expect(const struct run *run, enum ipc_outcome outcome, const char *detail)
{
    const struct ipc_result result = next_result(run);

    assert_string_equal(result.detail, detail);
    assert_int_equal(result.outcome, outcome);
}

/* Until it says so; what was asked before may still be under way. */
static void expect_soon(const struct run *run, enum ipc_outcome outcome, const char *detail)
{
    struct ipc_result result = next_result(run);

    for (int n = 0; n < 100 && strcmp(result.detail, detail) != 0; n++)
        result = next_result(run);
    assert_string_equal(result.detail, detail);
    assert_int_equal(result.outcome, outcome);
}

static const struct engine_case sentences[] = {
    {{OLD, INFO("active", MANAGER), NO_NODES}, IPC_OUTCOME_OK, "swarm active, manager"},
    {{OLD, INFO("active", "")}, IPC_OUTCOME_OK, "swarm active, worker"},
    {{OLD, INFO("active", MANAGER BECAUSE(NO_LEADER))}, IPC_OUTCOME_OK, "swarm active, " NO_LEADER},
    {{OLD, INFO("inactive", "")},
     IPC_OUTCOME_FAILED,
     "this node is not in a swarm: run 'docker swarm join'"},
    {{OLD, INFO("pending", "")}, IPC_OUTCOME_FAILED, "this node is waiting to join its swarm"},
    {{OLD, INFO("pending", BECAUSE("remote refuses"))},
     IPC_OUTCOME_FAILED,
     "this node is waiting to join its swarm: remote refuses"},
    {{OLD, INFO("error", BECAUSE("certificate has expired"))},
     IPC_OUTCOME_FAILED,
     "this node's swarm state is \"error\": certificate has expired"},
    {{OLD, INFO("error", "")},
     IPC_OUTCOME_FAILED,
     "this node's swarm state is \"error\": see 'docker info'"},
    {{OLD, INFO("locked", "")},
     IPC_OUTCOME_FAILED,
     "the swarm is locked after a restart: run 'docker swarm unlock'"},
    {{OLD, INFO("odd", "")}, IPC_OUTCOME_FAILED, "unknown swarm state \"odd\""},
    {{NEW("active/worker"), INFO("active", "")}, IPC_OUTCOME_OK, "swarm active, worker"},
    {{NEW("active/manager"), INFO("active", MANAGER), NO_NODES},
     IPC_OUTCOME_OK,
     "swarm active, manager"},
    {{NEW("inactive")}, IPC_OUTCOME_FAILED, "this node is not in a swarm: run 'docker swarm join'"},
    {{NEW("pending")}, IPC_OUTCOME_FAILED, "this node is waiting to join its swarm"},
    {{NEW("locked")},
     IPC_OUTCOME_FAILED,
     "the swarm is locked after a restart: run 'docker swarm unlock'"},
    {{NEW("error"), INFO("error", BECAUSE("certificate has expired"))},
     IPC_OUTCOME_FAILED,
     "this node's swarm state is \"error\": certificate has expired"},
    {{{"/_ping", 500, nullptr, "", 0}},
     IPC_OUTCOME_FAILED,
     "Docker replied to /_ping with HTTP status 500"},
    {{OLD, {"/info", 503, nullptr, "", 0}}, IPC_OUTCOME_FAILED, "/info: HTTP status 503"},
    {{NEW("active/manager"), {"/info", 503, nullptr, "", 0}},
     IPC_OUTCOME_OK,
     "swarm active; /info: HTTP status 503"},
    {{OLD, {"/info", 200, nullptr, "[1, {", 0}}, IPC_OUTCOME_FAILED, "malformed reply to /info"},
    {{OLD, {"/info", 200, nullptr, "{\"Swarm\":{}}", 0}},
     IPC_OUTCOME_FAILED,
     "malformed reply to /info"},
    {{OLD, {"/info", 200, nullptr, "{\"Swarm\":{\"LocalNodeState\":7}}", 0}},
     IPC_OUTCOME_FAILED,
     "malformed reply to /info"},
};

static void test_each_answer_of_an_engine_has_its_sentence(void **)
{
    for (size_t i = 0; i < sizeof(sentences) / sizeof(sentences[0]); i++) {
        struct fake_docker docker;
        struct run *run;

        fake_docker_init(&docker);
        memcpy(docker.answers, sentences[i].answers, sizeof(docker.answers));
        fake_docker_serve(&docker);
        run = run_against(&docker);
        start(run);
        expect(run, sentences[i].outcome, sentences[i].detail);
        expect(run, sentences[i].outcome, sentences[i].detail);
        finish(run);
        fake_docker_close(&docker);
    }
}

static void test_an_engine_that_is_down_is_told_from_one_that_was_never_there(void **)
{
    struct fake_docker docker;
    struct run *run;

    fake_docker_init(&docker);
    run = run_against(&docker);
    start(run);
    expect(run, IPC_OUTCOME_FAILED,
           "the Docker socket does not exist: is Docker installed and running?");
    fake_docker_hang(&docker, 1);
    fake_docker_stop(&docker);
    expect_soon(run, IPC_OUTCOME_FAILED, "the Docker engine is down: connection refused");
    finish(run);
    fake_docker_close(&docker);
}

static void test_an_engine_that_hangs_is_named_within_the_timeout(void **)
{
    struct fake_docker docker;
    struct run *run;

    fake_docker_init(&docker);
    fake_docker_hang(&docker, 2);
    run = run_against(&docker);
    run->setup.conf.checks[0].timeout_ns = 200 * NS_PER_MS;
    start(run);
    expect(run, IPC_OUTCOME_FAILED, "the Docker engine hangs: no reply within 200 ms");
    /* Connections that were given up stay in the queue of who accepts none. */
    expect_soon(run, IPC_OUTCOME_FAILED,
                "the Docker engine hangs: it no longer accepts connections");
    finish(run);
    fake_docker_close(&docker);
}

/* /info asks other managers: that it does not come says nothing of this node. */
static void test_info_that_does_not_come_counts_where_it_says_something(void **)
{
    static const struct engine_case cases[] = {
        {{OLD}, IPC_OUTCOME_FAILED, "Docker replies to /_ping, but /info timed out after 200 ms"},
        {{NEW("active/manager")}, IPC_OUTCOME_OK, "swarm active; /info timed out after 200 ms"},
        {{OLD, INFO_ONCE("active", "")},
         IPC_OUTCOME_FAILED,
         "Docker replies to /_ping, but /info timed out after 200 ms"},
        {{OLD, INFO_ONCE("active", MANAGER)},
         IPC_OUTCOME_UNKNOWN,
         "swarm manager is up, but /info timed out after 200 ms"},
        {{OLD, INFO_ONCE("active", MANAGER), {"/info", 500, nullptr, "", 0}},
         IPC_OUTCOME_UNKNOWN,
         "swarm manager is up; /info: HTTP status 500"},
    };
    struct fake_docker docker;
    struct run *run;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        fake_docker_init(&docker);
        memcpy(docker.answers, cases[i].answers, sizeof(docker.answers));
        fake_docker_serve(&docker);
        run = run_against(&docker);
        run->setup.conf.checks[0].timeout_ns = 200 * NS_PER_MS;
        start(run);
        expect_soon(run, cases[i].outcome, cases[i].detail);
        finish(run);
        fake_docker_close(&docker);
    }
}

/* A NodeID, as Docker draws them. */
#define OWN_ID  "24ifsmvkjbyhk"
#define NODE_ID ",\"NodeID\":\"" OWN_ID "\""
#define LISTED(id, index, word)                        \
    "{\"ID\":\"" id "\",\"Version\":{\"Index\":" index \
    "},\"Spec\":{\"Role\":\"worker\",\"Availability\":\"" word "\"}}"
#define NODES(list) {"/nodes", 200, nullptr, "[" list "]", 0}
#define OLD_MANAGER OLD, INFO("active", MANAGER NODE_ID)

static struct ipc_swarm said_of_swarm(const struct fake_answer *answers, unsigned count,
                                      const char *detail)
{
    struct fake_docker docker;
    struct ipc_result result;
    struct ipc_swarm swarm;
    struct run *run;

    fake_docker_init(&docker);
    memcpy(docker.answers, answers, count * sizeof(answers[0]));
    fake_docker_serve(&docker);
    run = run_against(&docker);
    run->setup.conf.checks[0].timeout_ns = 300 * NS_PER_MS;
    start(run);
    swarm = next_swarm(run, &result);
    assert_string_equal(result.detail, detail);
    finish(run);
    fake_docker_close(&docker);
    return swarm;
}

#define SAID(detail, ...)                                                                         \
    said_of_swarm((const struct fake_answer[]){__VA_ARGS__},                                      \
                  sizeof((const struct fake_answer[]){__VA_ARGS__}) / sizeof(struct fake_answer), \
                  detail)

static void test_a_manager_says_who_is_drained_or_paused(void **)
{
    const struct ipc_swarm swarm =
        SAID("swarm active, manager", OLD_MANAGER,
             NODES(LISTED("aaa", "7", "active") "," LISTED("bbb", "31", "drain") "," LISTED(
                 "ccc", "12", "pause") "," LISTED(OWN_ID, "9", "drain")));
    unsigned drained = 0;
    bool is_own_named = false;

    assert_int_equal(swarm.is_current, 1);
    assert_int_equal(swarm.index, 31);
    assert_int_equal(swarm.count, 3);
    for (unsigned i = 0; i < swarm.count; i++) {
        drained += (swarm.exceptions[i] & 3U) == 3U;
        is_own_named |= swarm.exceptions[i] == (swarm.own_key | 3U);
    }
    assert_int_equal(drained, 2);
    assert_true(is_own_named);
}

static void test_what_is_not_known_is_not_said(void **)
{
    static const struct fake_answer old = OLD;
    const struct fake_answer worker = INFO("active", NODE_ID);
    const struct fake_answer manager = INFO("active", MANAGER NODE_ID);
    const struct fake_answer leaderless = INFO("active", MANAGER NODE_ID BECAUSE(NO_LEADER));
    const struct fake_answer stale = NODES(LISTED("bbb", "31", "drain"));
    const struct fake_answer broken = {"/nodes", 500, nullptr, "", 0};
    const struct fake_answer odd = {"/nodes", 200, nullptr, "{}", 0};
    const struct ipc_swarm swarms[] = {
        SAID("swarm active, worker", old, worker),
        SAID("swarm active, " NO_LEADER, old, leaderless, stale),
        SAID("swarm active, manager; node availability unknown: /nodes timed out after 300 ms", old,
             manager),
        SAID("swarm active, manager; node availability unknown: /nodes: HTTP status 500", old,
             manager, broken),
        SAID("swarm active, manager; node availability unknown: malformed reply to /nodes", old,
             manager, odd),
    };

    for (size_t i = 0; i < sizeof(swarms) / sizeof(swarms[0]); i++) {
        assert_string_equal(swarms[i].check, "c1");
        assert_int_equal(swarms[i].is_current, 0);
        assert_true(swarms[i].own_key == swarms[0].own_key && swarms[i].own_key != 0);
    }
}

/* A worker's engine need not be asked for /info each time; one that was a manager before is. */
static void test_a_manager_that_is_one_no_more_takes_its_word_back_at_once(void **)
{
    const struct fake_answer answers[] = {
        NEW_TIMES("active/manager", 1), NEW("active/worker"), INFO_ONCE("active", MANAGER NODE_ID),
        INFO("active", NODE_ID), NODES(LISTED("bbb", "31", "drain"))};
    struct fake_docker docker;
    struct ipc_result result;
    struct ipc_swarm swarm;
    struct run *run;

    fake_docker_init(&docker);
    memcpy(docker.answers, answers, sizeof(answers));
    fake_docker_serve(&docker);
    run = run_against(&docker);
    start(run);
    swarm = next_swarm(run, &result);
    assert_string_equal(result.detail, "swarm active, manager");
    assert_int_equal(swarm.is_current, 1);
    swarm = next_swarm(run, &result);
    assert_string_equal(result.detail, "swarm active, worker");
    assert_string_equal(swarm.check, "c1");
    assert_int_equal(swarm.is_current, 0);
    assert_true(swarm.own_key != 0);
    finish(run);
    fake_docker_close(&docker);
}

/* The engine starts programs for each /info. */
static void test_info_is_asked_once_while_nothing_changes(void **)
{
    static const struct engine_case cases[] = {
        {{OLD, INFO_TIMES("active", "", 2)}, IPC_OUTCOME_OK, "swarm active, worker"},
        {{OLD, INFO_TIMES("active", MANAGER, 2), NO_NODES},
         IPC_OUTCOME_OK,
         "swarm active, manager"},
        {{NEW("active/worker"), INFO_ONCE("active", "")}, IPC_OUTCOME_OK, "swarm active, worker"},
        {{NEW("active/manager"), INFO_TIMES("active", MANAGER, 2), NO_NODES},
         IPC_OUTCOME_OK,
         "swarm active, manager"},
        {{OLD, INFO_TIMES("inactive", "", 2)},
         IPC_OUTCOME_FAILED,
         "this node is not in a swarm: run 'docker swarm join'"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct fake_docker docker;
        struct run *run;

        fake_docker_init(&docker);
        memcpy(docker.answers, cases[i].answers, sizeof(docker.answers));
        fake_docker_serve(&docker);
        run = run_against(&docker);
        start(run);
        for (int n = 0; n < 10; n++)
            expect(run, cases[i].outcome, cases[i].detail);
        finish(run);
        fake_docker_close(&docker);
    }
}

static void test_an_optional_swarm_is_required_once_the_node_has_joined(void **)
{
    const struct fake_answer answers[] = {NEW_TIMES("inactive", 1), NEW_TIMES("active/worker", 1),
                                          NEW("inactive"), INFO("active", "")};
    struct fake_docker docker;
    struct run *run = new_run();

    fake_docker_init(&docker);
    memcpy(docker.answers, answers, sizeof(answers));
    fake_docker_serve(&docker);
    add_check(run, CONF_CHECK_DOCKER, docker.socket)->is_swarm_optional = true;
    start(run);
    expect(run, IPC_OUTCOME_OK, "Docker runs, without a swarm");
    expect(run, IPC_OUTCOME_OK, "swarm active, worker");
    expect(run, IPC_OUTCOME_FAILED, "this node is not in a swarm: run 'docker swarm join'");
    finish(run);
    fake_docker_close(&docker);
}

/* Docker logs each refused request as an error. Here it would hang, and so change the result. */
static void test_only_a_manager_requests_the_nodes(void **)
{
    static const struct engine_case cases[] = {
        {{OLD, INFO_ONCE("active", "")}, IPC_OUTCOME_OK, "swarm active, worker"},
        {{OLD, INFO_ONCE("inactive", "")}, IPC_OUTCOME_OK, "Docker runs, without a swarm"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct fake_docker docker;
        struct run *run = new_run();

        fake_docker_init(&docker);
        memcpy(docker.answers, cases[i].answers, sizeof(docker.answers));
        fake_docker_serve(&docker);
        add_check(run, CONF_CHECK_DOCKER, docker.socket)->is_swarm_optional = true;
        run->setup.conf.checks[0].interval_ns = 10 * NS_PER_MS;
        start(run);
        for (int n = 0; n < 10; n++)
            expect(run, cases[i].outcome, cases[i].detail);
        finish(run);
        fake_docker_close(&docker);
    }
}

/* An old engine says with /_ping only that it lives. */
static void test_an_old_engine_shows_each_change_of_its_role(void **)
{
    static const char *const outside = "this node is not in a swarm: run 'docker swarm join'";
    const struct fake_answer answers[] = {OLD, INFO_ONCE("inactive", ""), INFO_ONCE("active", ""),
                                          INFO("inactive", "")};
    struct fake_docker docker;
    struct run *run;

    fake_docker_init(&docker);
    memcpy(docker.answers, answers, sizeof(answers));
    fake_docker_serve(&docker);
    run = run_against(&docker);
    run->setup.conf.checks[0].interval_ns = 10 * NS_PER_MS;
    start(run);
    for (int n = 0; n < 5; n++)
        expect(run, IPC_OUTCOME_FAILED, outside);
    for (int n = 0; n < 30; n++)
        expect(run, IPC_OUTCOME_OK, "swarm active, worker");
    expect(run, IPC_OUTCOME_FAILED, outside);
    finish(run);
    fake_docker_close(&docker);
}

/* What is too long to be read says nothing of the node where /_ping has said that all is well. */
static void test_an_info_without_end_is_named(void **)
{
    static const struct engine_case cases[] = {
        {{OLD}, IPC_OUTCOME_FAILED, "reply to /info exceeds 1 MiB"},
        {{NEW("active/worker")}, IPC_OUTCOME_OK, "swarm active; reply to /info exceeds 1 MiB"},
    };
    const size_t size = 2 * 1024 * 1024;
    char *body = malloc(size);

    assert_non_null(body);
    memset(body, ' ', size);
    body[size - 1] = '\0';
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct fake_docker docker;
        struct run *run;

        fake_docker_init(&docker);
        memcpy(docker.answers, cases[i].answers, sizeof(docker.answers));
        docker.answers[1] = (struct fake_answer){"/info", 200, nullptr, body, 0};
        fake_docker_serve(&docker);
        run = run_against(&docker);
        start(run);
        expect(run, cases[i].outcome, cases[i].detail);
        finish(run);
        fake_docker_close(&docker);
    }
    free(body);
}

static void test_a_node_that_is_in_no_swarm_says_so(void **)
{
    const struct ipc_swarm swarm = SAID("this node is not in a swarm: run 'docker swarm join'", OLD,
                                        INFO("inactive", NODE_ID));

    assert_string_equal(swarm.check, "c1");
    assert_true(swarm.own_key == 0);
}

static void test_what_no_checker_says_of_a_swarm_is_not_valid(void **)
{
    struct ipc_swarm good = {.type = IPC_CHECKER_SWARM,
                             .check = "c1",
                             .own_key = 8,
                             .is_current = 1,
                             .index = 1,
                             .count = 2,
                             .exceptions = {6, 11}};
    struct ipc_swarm bad[9];

    assert_true(ipc_is_valid(IPC_CHECKER_TO_ENGINE, &good, sizeof(good)));
    assert_false(ipc_is_valid(IPC_CHECKER_TO_ENGINE, &good, sizeof(good) - 1));
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        bad[i] = good;
    bad[0].own_key = 9;
    bad[1].is_current = 2;
    bad[2].is_current = 0;
    bad[3].count = SWARM_EXCEPTIONS_MAX + 1;
    bad[4].exceptions[0] = 5;
    bad[5].exceptions[0] = 14;
    bad[6].exceptions[1] = 7;
    bad[7].exceptions[2] = 1;
    bad[8].check[0] = '\0';
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
        assert_false(ipc_is_valid(IPC_CHECKER_TO_ENGINE, &bad[i], sizeof(bad[i])));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_answer_of_an_engine_has_its_sentence),
        cmocka_unit_test(test_an_engine_that_is_down_is_told_from_one_that_was_never_there),
        cmocka_unit_test(test_an_engine_that_hangs_is_named_within_the_timeout),
        cmocka_unit_test(test_info_that_does_not_come_counts_where_it_says_something),
        cmocka_unit_test(test_a_manager_says_who_is_drained_or_paused),
        cmocka_unit_test(test_what_is_not_known_is_not_said),
        cmocka_unit_test(test_a_manager_that_is_one_no_more_takes_its_word_back_at_once),
        cmocka_unit_test(test_info_is_asked_once_while_nothing_changes),
        cmocka_unit_test(test_only_a_manager_requests_the_nodes),
        cmocka_unit_test(test_an_old_engine_shows_each_change_of_its_role),
        cmocka_unit_test(test_an_optional_swarm_is_required_once_the_node_has_joined),
        cmocka_unit_test(test_an_info_without_end_is_named),
        cmocka_unit_test(test_a_node_that_is_in_no_swarm_says_so),
        cmocka_unit_test(test_what_no_checker_says_of_a_swarm_is_not_valid),
    };

    return cmocka_run_group_tests_name("checker_docker", tests, nullptr, nullptr);
}
