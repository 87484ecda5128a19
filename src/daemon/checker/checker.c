// SPDX-License-Identifier: MIT
#include "checker/checker.h"

#include "fetch.h"
#include "hook.h"
#include "services.h"
#include "task.h"

#include "ipc/alive.h"
#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct checker {
    uv_loop_t loop;
    uv_poll_t engine;
    uv_poll_t parent;
    uv_poll_t keeper;
    uv_poll_t gateway;
    uv_timer_t alive;
    struct checker_descriptors descriptors;
    struct ipc_checker_setup *setup;
    struct fetcher *fetcher;
    struct tasks tasks;
    struct hook hook;
    struct services services;
    struct ipc_held stale; /* the keeper's last message to the previous checker */
    bool engine_done;      /* the engine has exited, and all its events have been handled */
    bool settled;          /* the keeper has exited, so no VIP will come or go any more */
    bool retired;          /* a new checker will make the next hook call */
    _Alignas(struct ipc_news) char inbox[IPC_NEWS_BYTES_MAX];
    int exit_code;
};

/* A failed send is ignored: the engine is busy or exiting, and the next run reports again. */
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

/* Stops the loop once the engine has exited and the services of the released VIPs are stopped. */
static void end_when_done(void *arg)
{
    struct checker *checker = arg;

    if (checker->engine_done && services_are_done(&checker->services, checker->settled))
        uv_stop(&checker->loop);
}

/* Reports the units that are still stopping, as the keeper may be waiting for them. The keeper
 * replies to the first report with the VIPs that this node holds. */
static void report_stops(const struct checker *checker)
{
    const struct ipc_stops stops = {.serial = checker->services.held.serial,
                                    .pending = services_pending(&checker->services)};

    (void)ipc_packet_send(checker->descriptors.keeper, &stops, sizeof(stops));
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

/* Handles the engine's next event. Returns false if there is none or the checker is exiting. */
static bool handle_event(struct checker *checker)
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
        log_error("the checker received an invalid message from the engine");
        fail(checker);
    }
    checker->engine_done = true;
    return false;
}

static void on_engine(uv_poll_t *poll, int status, int events);

/* Reads events one at a time, and only while the hook is idle. The rest stay queued in the socket,
 * where the next checker finds them if this one exits. */
static void await_next(void *arg)
{
    struct checker *checker = arg;
    const enum hook_state state = hook_state(&checker->hook);

    if (checker->engine_done) {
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
    while (hook_state(&checker->hook) == HOOK_FREE && handle_event(checker)) {
    }
    await_next(checker);
}

/* Applies the setup in the memfd `fd`, and closes it. */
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
    log_error("the checker cannot read its configuration: %s; make sure that vipgossipd and "
              "vipgossip-checker are the same version",
              strerror(-error));
    fail(checker);
}

/* Reads the keeper's messages about which VIPs this node holds. */
static void read_keeper(struct checker *checker)
{
    struct ipc_held held;
    long length;

    while ((length = ipc_packet_receive(checker->descriptors.keeper, &held, sizeof(held))) ==
           (long)sizeof(held))
        services_note(&checker->services, &held);
    if (length == -EAGAIN)
        return;
    (void)uv_poll_stop(&checker->keeper);
    checker->settled = true;
    if (checker->services.held.serial == 0)
        services_note(&checker->services, &checker->stale); /* the keeper never replied */
}

static void on_keeper(uv_poll_t *poll, int status, int events)
{
    struct checker *checker = poll->data;

    (void)status;
    (void)events;
    if (checker->setup == NULL)
        return; /* the checker is exiting */
    read_keeper(checker);
    services_take(&checker->services, checker->setup);
    on_service_idle(checker);
}

/* If the parent dies, the checker keeps running until the engine has handed over the VIPs. */
static void on_parent(uv_poll_t *poll, int status, int events)
{
    struct checker *checker = poll->data;
    int setup = -1;
    const long length = ipc_packet_receive_with(checker->descriptors.parent, &(char){0}, 1, &setup);

    (void)status;
    (void)events;
    if (setup >= 0) {
        if (checker->setup != NULL)
            read_keeper(checker); /* the keeper's message for the new setup is already queued */
        take_setup(checker, setup);
        end_when_done(checker);
    } else if (length == 1) {
        checker->retired = true;
        await_next(checker);
    } else if (length != -EAGAIN) {
        (void)uv_poll_stop(poll);
    }
}

static void on_gateway(uv_poll_t *poll, int status, int events)
{
    struct checker *checker = poll->data;
    struct ipc_neighbour answer;
    const long length = ipc_packet_receive(checker->descriptors.gateway, &answer, sizeof(answer));

    (void)status;
    (void)events;
    if (length == (long)sizeof(answer))
        tasks_pass_reply(&checker->tasks, &answer);
    else if (length == 0)
        (void)uv_poll_stop(poll);
}

static void on_alive(uv_timer_t *timer)
{
    const struct checker *checker = timer->data;

    ipc_alive_give(checker->descriptors.alive, 2 * IPC_ALIVE_S);
}

static int open_all(struct checker *checker)
{
    uv_loop_t *loop = &checker->loop;
    int error = uv_loop_init(loop);

    if (error == 0)
        error = uv_poll_init(loop, &checker->engine, checker->descriptors.engine);
    if (error == 0)
        error = uv_poll_init(loop, &checker->parent, checker->descriptors.parent);
    if (error == 0)
        error = uv_poll_init(loop, &checker->keeper, checker->descriptors.keeper);
    if (error == 0)
        error = uv_poll_init(loop, &checker->gateway, checker->descriptors.gateway);
    if (error != 0)
        return error;
    checker->fetcher = fetcher_new(loop);
    if (checker->fetcher == NULL)
        return UV_ENOMEM;
    checker->tasks = (struct tasks){.loop = loop,
                                    .fetcher = checker->fetcher,
                                    .gateway = checker->descriptors.gateway,
                                    .report = on_result,
                                    .report_swarm = on_swarm,
                                    .arg = checker};
    checker->hook =
        (struct hook){.loop = loop, .changed = await_next, .ended = on_hook_result, .arg = checker};
    hook_open(&checker->hook);
    checker->services = (struct services){
        .loop = loop, .report = on_service, .idle = on_service_idle, .arg = checker};
    services_open(&checker->services);
    (void)uv_timer_init(loop, &checker->alive);
    checker->engine.data = checker->parent.data = checker->keeper.data = checker;
    checker->gateway.data = checker->alive.data = checker;
    (void)uv_timer_start(&checker->alive, on_alive, 0, (uint64_t)IPC_ALIVE_S * 1000);
    (void)uv_poll_start(&checker->parent, UV_READABLE, on_parent);
    (void)uv_poll_start(&checker->keeper, UV_READABLE, on_keeper);
    (void)uv_poll_start(&checker->gateway, UV_READABLE, on_gateway);
    return uv_poll_start(&checker->engine, UV_READABLE, on_engine);
}

static void close_all(struct checker *checker)
{
    tasks_end(&checker->tasks);
    hook_close(&checker->hook);
    services_close(&checker->services);
    fetcher_close(checker->fetcher);
    uv_close((uv_handle_t *)&checker->engine, NULL);
    uv_close((uv_handle_t *)&checker->parent, NULL);
    uv_close((uv_handle_t *)&checker->keeper, NULL);
    uv_close((uv_handle_t *)&checker->gateway, NULL);
    uv_close((uv_handle_t *)&checker->alive, NULL);
    /* Wait for the killed programs to exit. If that takes too long, the parent kills the
     * checker. */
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
        log_error("cannot start the checker: %s", uv_strerror(error));
    } else {
        while (ipc_packet_receive(descriptors->keeper, &checker->stale, sizeof(checker->stale)) >
               0) {
        }
        take_setup(checker, descriptors->conf);
        (void)uv_run(&checker->loop, UV_RUN_DEFAULT);
        exit_code = checker->exit_code;
        close_all(checker);
    }
    free(checker->setup);
    free(checker);
    return exit_code;
}
