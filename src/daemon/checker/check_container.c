// SPDX-License-Identifier: MIT
/*
 * container: a container of a service runs here, and is healthy if it has a health check.
 *
 * The check follows the engine's events, because only they tell that a container was told to stop.
 * A regular run is a /_ping: a stream that hangs looks like one without events. The list of
 * containers is expensive on a busy host, so it is fetched only after an event, now and then, and
 * at every run while there is no stream.
 */
#include "containers.h"
#include "docker.h"
#include "task.h"

#include "common/span.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* The engine drops events for a reader that is slow. */
#define LIST_EVERY_NS (30 * NS_PER_S)
#define LIST_MAX      (32 * 1024 * 1024)

/* {"type":["container"],"event":["start",...]}. Health checks would add three events per run. */
#define EVENT_FILTERS                                                                      \
    "%7B%22type%22:%5B%22container%22%5D,%22event%22:%5B%22start%22,%22kill%22,%22die%22," \
    "%22pause%22,%22unpause%22,%22rename%22,%22health_status%22%5D%7D"

struct watch {
    struct containers containers;
    char version[DOCKER_VERSION_SIZE];
    struct fetch *stream; /* NULL: not open */
    bool is_refused;      /* the last stream ended with an error status, and none has lasted */
    bool is_stale;        /* the list may have changed since it was requested */
    uint64_t listed_ns;   /* 0: the last request for the list has not succeeded */
};

static void ask(struct task *task, const char *path, fetch_done *done);
static void ask_list(struct task *task);
static void on_details(void *arg, const struct fetch_answer *answer);

static const char *name_of(const struct task *task)
{
    return conf_word(task->conf, &task->check->target, 0);
}

static const char *socket_of(const struct task *task)
{
    return conf_word(task->conf, &task->check->socket, 0);
}

static struct containers_verdict judge(const struct task *task)
{
    const struct watch *watch = task->state;

    return containers_judge(&watch->containers, name_of(task), uv_hrtime());
}

static void on_event(void *arg, const char *line, size_t length)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    const struct containers_input input = {name_of(task), line, length, uv_hrtime()};
    const bool served = judge(task).serves;

    if (!containers_take_event(&watch->containers, &input))
        return;
    const struct containers_verdict verdict = judge(task);

    if (served && !verdict.serves) {
        task_report(task, IPC_OUTCOME_GONE, verdict.detail);
        task_expect(task, IPC_OUTCOME_GONE, "%s", verdict.detail);
    }
    watch->is_stale = true;
    task_run_now(task);
}

/* A container may be restarted unseen from here on, so a stop that was seen says nothing more. */
static void on_stream_ended(void *arg, const struct fetch_answer *answer)
{
    const struct task *task = arg;
    struct watch *watch = task->state;

    watch->stream = NULL;
    watch->is_refused = answer->status >= 400;
    for (unsigned i = 0; i < watch->containers.count; i++)
        watch->containers.all[i].stops_until_ns = 0;
}

/* With `since`, no event is lost between the list and the engine's subscription. */
static void open_stream(struct task *task)
{
    struct watch *watch = task->state;
    char path[sizeof(EVENT_FILTERS) + 64];

    (void)snprintf(path, sizeof(path), "/events?since=%lld&filters=%s", (long long)time(NULL),
                   EVENT_FILTERS);
    const struct docker_text url = docker_url(watch->version, path);
    const struct fetch_plan plan = {.url = url.text,
                                    .socket = socket_of(task),
                                    .line = on_event,
                                    .done = on_stream_ended,
                                    .arg = task};

    watch->stream = fetch_start(task->fetcher, &plan);
}

static void conclude(struct task *task)
{
    const struct watch *watch = task->state;
    const struct containers_verdict verdict = judge(task);

    task_done(task, verdict.serves ? IPC_OUTCOME_OK : IPC_OUTCOME_GONE, "%s%s", verdict.detail,
              watch->is_refused ? " (polling: Docker refuses /events)" : "");
    if (watch->is_stale)
        task_run_now(task);
    else if (!verdict.serves && verdict.wait_ns > 0)
        task_run_within(task, verdict.wait_ns);
}

/* Ends the run unless the request for `path` has succeeded. */
static bool has_failed(struct task *task, const struct fetch_answer *answer, const char *path)
{
    if (answer->error != NULL)
        task_done(task, IPC_OUTCOME_ERROR, "%s", docker_explain(answer, socket_of(task)).text);
    else if (answer->status != 200)
        task_done(task, IPC_OUTCOME_ERROR, "Docker replied to %s with HTTP status %ld", path,
                  answer->status);
    return answer->error != NULL || answer->status != 200;
}

/* Each container has its own stop signal, which the list does not tell. */
static void inspect_next(struct task *task)
{
    struct watch *watch = task->state;
    const struct container *container = containers_uninspected(&watch->containers);
    const struct containers_verdict verdict = judge(task);
    char path[CONTAINER_ID_SIZE + 32];

    if (container == NULL || watch->is_stale) {
        conclude(task);
        return;
    }
    /* The engine locks a container while it works on it; the list has answered the question. */
    task_expect(task, verdict.serves ? IPC_OUTCOME_OK : IPC_OUTCOME_GONE, "%s", verdict.detail);
    (void)snprintf(path, sizeof(path), "/containers/%s/json", container->id);
    ask(task, path, on_details);
}

static void on_details(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    struct container *container = containers_uninspected(&watch->containers);

    if (container != NULL && !watch->is_stale)
        containers_take_details(container, answer->body, answer->length);
    inspect_next(task);
}

static void on_list(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    const struct containers_input input = {name_of(task), answer->body, answer->length,
                                           uv_hrtime()};

    if (has_failed(task, answer, "/containers/json"))
        return;
    if (watch->is_stale) {
        ask_list(task);
    } else if (containers_take_list(&watch->containers, &input)) {
        watch->listed_ns = input.now_ns;
        inspect_next(task);
    } else {
        task_done(task, IPC_OUTCOME_ERROR, "Docker's reply to /containers/json is %s",
                  answer->cut ? "larger than 32 MiB" : "malformed");
    }
}

static void ask_list(struct task *task)
{
    struct watch *watch = task->state;

    watch->is_stale = false;
    watch->listed_ns = 0;
    ask(task, "/containers/json", on_list);
}

static void on_ping(void *arg, const struct fetch_answer *answer)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    const bool was_followed = watch->stream != NULL;

    if (has_failed(task, answer, "/_ping"))
        return;
    docker_note_version(answer, watch->version);
    if (was_followed)
        watch->is_refused = false;
    else
        open_stream(task);
    if (!was_followed || watch->is_stale || watch->listed_ns == 0 ||
        uv_hrtime() - watch->listed_ns > LIST_EVERY_NS)
        ask_list(task);
    else
        inspect_next(task);
}

static void ask(struct task *task, const char *path, fetch_done *done)
{
    const struct watch *watch = task->state;
    const struct docker_text url = docker_url(done != on_ping ? watch->version : "", path);
    const struct fetch_plan plan = {.url = url.text,
                                    .socket = socket_of(task),
                                    .body_max = LIST_MAX,
                                    .done = done,
                                    .arg = task};

    task->run = fetch_start(task->fetcher, &plan);
    if (task->run == NULL)
        task_done(task, IPC_OUTCOME_ERROR, "out of memory");
}

static void start(struct task *task)
{
    if (task->state == NULL)
        task->state = calloc(1, sizeof(struct watch));
    if (task->state == NULL) {
        task_done(task, IPC_OUTCOME_ERROR, "out of memory");
        return;
    }
    task_expect(task, IPC_OUTCOME_ERROR, DOCKER_HANGS, task->check->timeout_ns / NS_PER_MS);
    ask(task, "/_ping", on_ping);
}

static void stop(struct task *task)
{
    fetch_stop(task->run);
}

static void end(struct task *task)
{
    struct watch *watch = task->state;

    if (watch != NULL && watch->stream != NULL)
        fetch_stop(watch->stream);
    free(watch);
    task->state = NULL;
}

const struct task_kind check_container = {.start = start, .stop = stop, .end = end};
