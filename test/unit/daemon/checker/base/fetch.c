// SPDX-License-Identifier: MIT
/* Built for this libcurl and for the ways of an older one, which waits for names. */
#include "base/fetch.h"

#include "fake_docker.h"

#include <curl/curlver.h>
#include <dlfcn.h>
#include <netdb.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

#define SLOW_MS 300
#define HANGS_S 4

typedef int resolve(const char *, const char *, const struct addrinfo *, struct addrinfo **);

/* libcurl's threads ask this one. No question leaves the machine. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
                struct addrinfo **ret)
{
    const struct timespec slow = {0, SLOW_MS * 1000000L};
    const struct timespec hangs = {HANGS_S, 0};
    resolve *real;

    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    if (strcmp(name, "slow.test") == 0)
        (void)nanosleep(&slow, nullptr);
    else if (strcmp(name, "hangs.test") == 0)
        (void)nanosleep(&hangs, nullptr);
    return real("127.0.0.1", service, hints, ret);
}

struct fixture {
    uv_loop_t loop;
    uv_timer_t timer;
    struct fetcher *fetcher;
    unsigned answers;
    char swarm[32];
};

static void set_up(struct fixture *fixture)
{
    *fixture = (struct fixture){};
    assert_int_equal(uv_loop_init(&fixture->loop), 0);
    assert_int_equal(uv_timer_init(&fixture->loop, &fixture->timer), 0);
    fixture->fetcher = fetcher_new(&fixture->loop);
    assert_non_null(fixture->fetcher);
}

static int tear_down(struct fixture *fixture)
{
    uv_close((uv_handle_t *)&fixture->timer, nullptr);
    fetcher_close(fixture->fetcher);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
    fetcher_free(fixture->fetcher);
    return uv_loop_close(&fixture->loop);
}

static void on_time(uv_timer_t *timer)
{
    uv_stop(timer->loop);
}

static void run_for(struct fixture *fixture, uint64_t ms)
{
    (void)uv_timer_start(&fixture->timer, on_time, ms, 0);
    (void)uv_run(&fixture->loop, UV_RUN_DEFAULT);
}

static void on_answer(void *arg, const struct fetch_reply *reply)
{
    struct fixture *fixture = arg;
    const char *swarm = fetch_header(reply->fetch, "Swarm");

    assert_null(reply->error);
    assert_null(fetch_header(reply->fetch, "Swar"));
    fixture->answers++;
    if (swarm != nullptr)
        (void)strncpy(fixture->swarm, swarm, sizeof(fixture->swarm) - 1);
    uv_stop(&fixture->loop);
}

static void on_never(void *, const struct fetch_reply *)
{
    fail_msg("an answer to a question that was given up");
}

static struct fetch *ask(struct fixture *fixture, const char *url, fetch_done *done)
{
    const struct fetch_plan plan = {.url = url, .done = done, .arg = fixture};

    return fetch_start(fixture->fetcher, &plan);
}

static void ask_docker(struct fixture *fixture, const char *header)
{
    struct fake_docker docker;
    const struct fetch_plan plan = {
        .url = "http://docker/_ping", .socket = docker.socket, .done = on_answer, .arg = fixture};

    fake_docker_init(&docker);
    docker.answers[0] = (struct fake_answer){"/_ping", 200, header, "OK", 0};
    fake_docker_serve(&docker);
    assert_non_null(fetch_start(fixture->fetcher, &plan));
    run_for(fixture, 5000);
    fake_docker_close(&docker);
}

static void test_a_header_is_found_by_its_name(void **)
{
    struct fixture fixture;

    set_up(&fixture);
    ask_docker(&fixture, "sWARM:  active/manager");
    assert_string_equal(fixture.swarm, "active/manager");
    fixture.swarm[0] = '\0';
    ask_docker(&fixture, "Swarms: no");
    assert_string_equal(fixture.swarm, "");
    assert_int_equal(fixture.answers, 2);
    assert_int_equal(tear_down(&fixture), 0);
}

static void test_a_name_that_hangs_holds_up_nobody(void **)
{
    static struct fixture fixture;
    uint64_t begin;

    set_up(&fixture);
    begin = uv_hrtime();
    for (unsigned i = 0; i < 3; i++) {
        struct fetch *fetch = ask(&fixture, "http://hangs.test/", on_never);

        run_for(&fixture, 50);
        fetch_stop(fetch);
    }
    ask_docker(&fixture, nullptr);
    assert_int_equal(fixture.answers, 1);
    assert_int_equal(tear_down(&fixture), 0);
    assert_in_range((uv_hrtime() - begin) / 1000000, 0, HANGS_S * 1000 - 500);
}

/* Nothing listens there, and nobody would like to hear it. */
static void test_a_question_that_was_given_up_is_not_asked_when_the_name_is_known(void **)
{
    struct fixture fixture;
    struct fetch *fetch;

    set_up(&fixture);
    fetch = ask(&fixture, "http://slow.test:9/", on_never);
    run_for(&fixture, 50);
    fetch_stop(fetch);
    run_for(&fixture, 2 * SLOW_MS);
    assert_int_equal(tear_down(&fixture), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_header_is_found_by_its_name),
        cmocka_unit_test(test_a_question_that_was_given_up_is_not_asked_when_the_name_is_known),
        cmocka_unit_test(test_a_name_that_hangs_holds_up_nobody),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
