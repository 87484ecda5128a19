// SPDX-License-Identifier: MIT
#include "checker/checker.h"

#include "fetch.h"
#include "hook.h"
#include "services.h"
#include "tasks.h"

#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct checker {
    uv_loop_t loop;
    uv_poll_t engine;
    uv_poll_t supervisor;
    uv_timer_t alive;
    struct checker_descriptors descriptors;
    struct ipc_checker_setup *setup; /* in use */
    struct fetcher *fetcher;
    struct tasks tasks;
    struct hook hook;
    struct services services;
    bool over;    /* the engine has ended, and everything is told */
    bool settled; /* no other setup comes */
    bool retired; /* another checker makes the next call of the hook */
    _Alignas(struct ipc_news) char inbox[IPC_NEWS_BYTES_MAX];
    int exit_code;
};

/* An engine that does not read is about to end or busy: the next result repeats this one. */
static void on_result(void *arg, const struct ipc_result *result)
{
    const struct checker *checker = arg;
    struct ipc_result sent = *result;

    sent.generation = checker->setup->generation;
    (void)ipc_packet_send(checker->descriptors.engine, &sent, sizeof(sent));
}

static void on_swarm(void *arg, const struct ipc_swarm *swarm)
{
    const struct checker *checker = arg;
    struct ipc_swarm sent = *swarm;

    sent.generation = checker->setup->generation;
    (void)ipc_packet_send(checker->descriptors.engine, &sent, sizeof(sent));
}

static void on_service(void *arg, const struct ipc_service *service)
{
    const struct checker *checker = arg;

    (void)ipc_packet_send(checker->descriptors.engine, service, sizeof(*service));
}

static void on_hook_result(void *arg, const struct ipc_hook_result *result)
{
    const struct checker *checker = arg;

    (void)ipc_packet_send(checker->descriptors.engine, result, sizeof(*result));
}

/* The VIPs go before the daemon ends, and then their services have to be stopped. */
static void end_when_done(void *arg)
{
    struct checker *checker = arg;

    if (checker->over && services_are_done(&checker->services, checker->settled))
        uv_stop(&checker->loop);
}

/* The keeper may be waiting for units to stop, see keeper/handover.h. */
static void report_stops(const struct checker *checker)
{
    const struct ipc_stops stops = {.serial = checker->setup->serial,
                                    .pending = services_pending(&checker->services)};

    (void)ipc_packet_send(checker->descriptors.supervisor, &stops, sizeof(stops));
}

static void on_service_idle(void *arg)
{
    report_stops(arg);
    end_when_done(arg);
}

static void fail(struct checker *checker)
{
    checker->exit_code = 1;
    uv_stop(&checker->loop);
}

/* Calls the hook for the next event. False: there is none, or the checker ends. */
static bool tell_next(struct checker *checker)
{
    const struct ipc_news *news = (const void *)checker->inbox;
    const long length =
        ipc_packet_receive(checker->descriptors.engine, checker->inbox, sizeof(checker->inbox));

    if (length == -EAGAIN || length == -EINTR)
        return false;
    if (length > 0 && ipc_news_are_valid(news, (size_t)length)) {
        if (news->event == IPC_NEWS_RECHECK)
            tasks_run_now(&checker->tasks, news->check);
        else
            hook_call(&checker->hook, news);
        return true;
    }
    if (length > 0) {
        log_error("the engine sent a message that is none of this version");
        fail(checker);
    }
    checker->over = true;
    return false;
}

static void on_engine(uv_poll_t *poll, int status, int events);

/* Events are read one at a time, when the hook is free. The others wait in the socket, where the
 * next checker finds them if this one ends. */
static void await_next(void *arg)
{
    struct checker *checker = arg;
    const enum hook_state state = hook_state(&checker->hook);

    if (checker->over) {
        (void)uv_poll_stop(&checker->engine);
        end_when_done(checker);
    } else if (checker->retired && state != HOOK_RUNS)
        uv_stop(&checker->loop);
    else if (state == HOOK_FREE)
        (void)uv_poll_start(&checker->engine, UV_READABLE, on_engine);
    else
        (void)uv_poll_stop(&checker->engine);
}

static void on_engine(uv_poll_t *poll, int status, int events)
{
    struct checker *checker = poll->data;

    (void)status;
    (void)events;
    while (hook_state(&checker->hook) == HOOK_FREE && tell_next(checker)) {
    }
    await_next(checker);
}

/* Works with the setup in the memfd `fd` from here on, and closes it. */
static void take_setup(struct checker *checker, int fd)
{
    struct ipc_checker_setup *former = checker->setup;
    struct ipc_checker_setup *setup = calloc(1, sizeof(*setup));
    int error = setup == NULL ? -ENOMEM : ipc_checker_setup_read(fd, setup);

    (void)close(fd);
    if (error == 0) {
        error = tasks_take(&checker->tasks, setup);
        checker->setup = setup;
        services_take(&checker->services, setup);
        report_stops(checker);
        checker->hook.conf = &setup->conf;
        checker->hook.node = setup->conf.nodes[setup->self].name;
        log_set_level(setup->verbose ? LOG_LEVEL_DEBUG : (enum log_level)setup->conf.log_level);
        free(former);
    } else {
        free(setup);
    }
    if (error == 0)
        return;
    log_error("cannot take the setup: %s; are vipgossipd and vipgossip-checker of one "
              "installation?",
              strerror(-error));
    fail(checker);
}

static void on_supervisor(uv_poll_t *poll, int status, int events)
{
    struct checker *checker = poll->data;
    struct ipc_neighbour answer;
    long length;
    int setup;

    (void)status;
    (void)events;
    do {
        length = ipc_packet_receive_with(checker->descriptors.supervisor, &answer, sizeof(answer),
                                         &setup);
        if (setup >= 0)
            take_setup(checker, setup);
        else if (length == sizeof(answer))
            tasks_hear(&checker->tasks, &answer);
        else if (length == 1)
            checker->settled = true;
    } while (length > 0);
    end_when_done(checker);
    if (length == 0) {
        (void)uv_poll_stop(poll);
        checker->retired = true;
        checker->settled = true;
        await_next(checker);
    }
}

/* A full socket says it too. */
static void on_alive(uv_timer_t *timer)
{
    const struct checker *checker = timer->data;

    (void)ipc_packet_send(checker->descriptors.supervisor, "", 1);
}

static int open_all(struct checker *checker)
{
    uv_loop_t *loop = &checker->loop;
    int error = uv_loop_init(loop);

    if (error == 0)
        error = uv_poll_init(loop, &checker->engine, checker->descriptors.engine);
    if (error == 0)
        error = uv_poll_init(loop, &checker->supervisor, checker->descriptors.supervisor);
    if (error != 0)
        return error;
    checker->fetcher = fetcher_new(loop);
    if (checker->fetcher == NULL)
        return UV_ENOMEM;
    checker->tasks = (struct tasks){.loop = loop,
                                    .fetcher = checker->fetcher,
                                    .supervisor = checker->descriptors.supervisor,
                                    .report = on_result,
                                    .tell = on_swarm,
                                    .arg = checker};
    checker->hook =
        (struct hook){.loop = loop, .changed = await_next, .ended = on_hook_result, .arg = checker};
    hook_open(&checker->hook);
    checker->services = (struct services){
        .loop = loop, .report = on_service, .idle = on_service_idle, .arg = checker};
    services_open(&checker->services);
    (void)uv_timer_init(loop, &checker->alive);
    checker->engine.data = checker->supervisor.data = checker->alive.data = checker;
    (void)uv_timer_start(&checker->alive, on_alive, 0, IPC_CHECKER_ALIVE_MS);
    (void)uv_poll_start(&checker->supervisor, UV_READABLE, on_supervisor);
    return uv_poll_start(&checker->engine, UV_READABLE, on_engine);
}

static void close_all(struct checker *checker)
{
    tasks_end(&checker->tasks);
    hook_close(&checker->hook);
    services_close(&checker->services);
    fetcher_close(checker->fetcher);
    uv_close((uv_handle_t *)&checker->engine, NULL);
    uv_close((uv_handle_t *)&checker->supervisor, NULL);
    uv_close((uv_handle_t *)&checker->alive, NULL);
    /* Programs that run are being ended; the supervisor ends a checker that waits for too long. */
    (void)uv_run(&checker->loop, UV_RUN_DEFAULT);
    tasks_free(&checker->tasks);
    fetcher_free(checker->fetcher);
    (void)uv_loop_close(&checker->loop);
}

int checker_run(const struct checker_descriptors *descriptors)
{
    struct checker *checker = calloc(1, sizeof(*checker));
    int exit_code = 1;
    int error;

    if (checker == NULL) {
        log_error("out of memory");
        return 1;
    }
    checker->descriptors = *descriptors;
    error = open_all(checker);
    if (error != 0) {
        log_error("cannot start: %s", uv_strerror(error));
    } else {
        take_setup(checker, descriptors->conf);
        (void)uv_run(&checker->loop, UV_RUN_DEFAULT);
        exit_code = checker->exit_code;
        close_all(checker);
    }
    free(checker->setup);
    free(checker);
    return exit_code;
}
