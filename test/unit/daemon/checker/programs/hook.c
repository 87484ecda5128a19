// SPDX-License-Identifier: MIT
/* The hook from the inside: calls that cannot be ended do not pile up. */
#include "programs/hook.h"
#include "base/spawn.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "log/log.h"

struct fixture {
    uv_loop_t loop;
    struct conf conf;
    struct hook hook;
    unsigned changes;
    int engine;                /* its end of the socket */
    unsigned results;          /* of the hook, that the engine has received */
    enum hook_state states[8]; /* after each change */
};

static void on_changed(void *arg)
{
    struct fixture *fixture = arg;

    assert_true(fixture->changes < sizeof(fixture->states) / sizeof(fixture->states[0]));
    fixture->states[fixture->changes++] = hook_state(&fixture->hook);
}

static unsigned count_results(struct fixture *fixture)
{
    union ipc_checker_report report;
    int type;

    while ((type = ipc_receive(fixture->engine, IPC_CHECKER_TO_ENGINE, &report, sizeof(report))) !=
           -EAGAIN) {
        if (type == IPC_CHECKER_HOOK_RESULT) {
            assert_string_equal(report.hook.vip, "web");
            fixture->results++;
        } else {
            assert_int_equal(type, IPC_CHECKER_NOTIFY_RESULT);
            assert_int_equal(report.notify.end, IPC_NOTIFY_RAN);
        }
    }
    return fixture->results;
}

static void add_word(struct conf *conf, const char *word)
{
    (void)snprintf(conf->words + conf->words_length, CONF_WORDS_BYTES - conf->words_length, "%s",
                   word);
    conf->words_length = (uint16_t)(conf->words_length + strlen(word) + 1);
    conf->hook.count++;
}

static struct fixture *begin(uint64_t timeout_ms)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));
    int ends[2];

    assert_non_null(fixture);
    log_open("hook", LOG_LEVEL_ERROR);
    fixture->conf.hook_timeout_ns = timeout_ms * 1000000;
    assert_int_equal(uv_loop_init(&fixture->loop), 0);
    fixture->hook.loop = &fixture->loop;
    fixture->hook.conf = &fixture->conf;
    fixture->hook.node = "n1";
    fixture->hook.changed = on_changed;
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), 0);
    fixture->hook.engine = ends[0];
    fixture->engine = ends[1];
    fixture->hook.arg = fixture;
    hook_open(&fixture->hook);
    return fixture;
}

static void run_hook(struct fixture *fixture)
{
    struct ipc_hook_call *call = calloc(1, ipc_hook_call_size(0));

    assert_non_null(call);
    call->event = IPC_EVENT_HOLDING;
    hook_call(&fixture->hook, call);
    free(call);
}

static void end(struct fixture *fixture)
{
    hook_close(&fixture->hook);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&fixture->loop), 0);
    (void)close(fixture->hook.engine);
    (void)close(fixture->engine);
    free(fixture);
}

static void test_a_call_runs_and_the_hook_is_free_again(void **)
{
    struct fixture *fixture = begin(10000);

    add_word(&fixture->conf, "/bin/true");
    run_hook(fixture);
    assert_int_equal(hook_state(&fixture->hook), HOOK_RUNS);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
    assert_int_equal(fixture->changes, 1);
    assert_int_equal(fixture->states[0], HOOK_IDLE);
    end(fixture);
}

static void test_a_hook_that_a_reload_has_taken_away_is_not_called(void **)
{
    struct fixture *fixture = begin(10000);

    run_hook(fixture);
    assert_int_equal(hook_state(&fixture->hook), HOOK_IDLE);
    end(fixture);
}

/* A file system answers again: what happened meanwhile is told, though nothing new does. */
static void test_no_call_is_made_until_one_of_those_that_hang_has_ended(void **)
{
    struct fixture *fixture = begin(10);

    add_word(&fixture->conf, "/bin/sleep");
    add_word(&fixture->conf, "1000");
    fixture->hook.lingering = SPAWN_LINGERING_MAX - 1;
    run_hook(fixture);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
    assert_int_equal(fixture->changes, 2);
    assert_int_equal(fixture->states[0], HOOK_HANGS);
    assert_int_equal(fixture->states[1], HOOK_IDLE);
    end(fixture);
}

static void test_the_end_of_a_notify_script_is_not_reported_as_a_hook_result(void **)
{
    static const struct ipc_hook_call holding = {.event = IPC_EVENT_HOLDING, .vip = "web"};
    static const struct ipc_hook_call notify = {
        .event = IPC_EVENT_NOTIFY, .vip = "web", .notify.state = CONF_NOTIFY_MASTER};
    struct fixture *fixture = begin(10000);
    struct conf *conf = &fixture->conf;

    add_word(conf, "/bin/true");
    conf->vip_count = 1;
    conf->vips[0] = (struct conf_vip){.name = "web", .notify_count = 1};
    conf->notifies[0] = (struct conf_notify){.exec = conf->hook, .when = CONF_NOTIFY_MASTER};
    hook_call(&fixture->hook, &holding);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
    assert_int_equal(count_results(fixture), 1);
    hook_call(&fixture->hook, &notify);
    assert_int_equal(hook_state(&fixture->hook), HOOK_RUNS);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
    assert_int_equal(fixture->changes, 2);
    assert_int_equal(count_results(fixture), 1);
    end(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_call_runs_and_the_hook_is_free_again),
        cmocka_unit_test(test_a_hook_that_a_reload_has_taken_away_is_not_called),
        cmocka_unit_test(test_no_call_is_made_until_one_of_those_that_hang_has_ended),
        cmocka_unit_test(test_the_end_of_a_notify_script_is_not_reported_as_a_hook_result),
    };

    return cmocka_run_group_tests_name("checker_hook", tests, nullptr, nullptr);
}
