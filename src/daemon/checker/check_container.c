// SPDX-License-Identifier: MIT
/*
 * The container check passes if a container of the service runs on this host and, if the container
 * has a health check, is healthy.
 *
 * The check subscribes to Docker's event stream, because only an event reveals that a container has
 * been told to stop. A normal run just sends /_ping, since a hung stream looks like a quiet one.
 * Containers are listed after an event, periodically, and on every run while there is no stream. If
 * a run times out, its listing continues and the next run uses it, so that a slow Docker still gets
 * to reply. While the stream keeps the last list current, no run waits for the periodic listing.
 * With Podman, each run also inspects the containers that have a health check.
 */
#include "docker.h"
#include "docker_containers.h"
#include "task.h"

#include "common/span.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

/* Periodic listings are needed because Docker drops events if a reader is slow. */
#define LIST_EVERY_NS    (30 * NS_PER_S)
#define LIST_PATIENCE_NS (10 * NS_PER_S) /* a listing that takes longer is restarted */
#define LIST_MAX         (32 * 1024 * 1024)

/* The filter is {"type":["container"],"event":["start",...]}. Without it, each run of a health
 * check would add three events. Podman 4.3 knows "die" as "died" in filters. */
#define EVENT_FILTERS                                                                      \
    "%7B%22type%22:%5B%22container%22%5D,%22event%22:%5B%22start%22,%22kill%22,%22die%22," \
    "%22died%22,%22pause%22,%22unpause%22,%22rename%22,%22health_status%22%5D%7D"

struct query {
    struct task *task;
    struct fetch *fetch; /* NULL unless in progress */
};

struct watch {
    struct docker docker;
    struct containers containers;
    struct fetch *stream; /* /events, or NULL */
    bool is_refused;      /* Docker has rejected the request for /events */
    bool is_stale;        /* the list may have changed since it was requested */
    uint64_t listed_ns;   /* time of the last list; 0 if there is no valid one */
    struct query queries[CONTAINERS_QUERIES]; /* the parallel requests of one listing */
    struct containers next;                   /* the containers from the replies so far */
    uint64_t requested_ns;                    /* when the listing started */
    bool is_awaited;                          /* the current run is waiting for the listing */
    bool is_unused;                           /* the listing finished between two runs */
    uint64_t similar_ns;                      /* time of the last search for a similar name, or 0 */
};

static void request_list(struct task *task);
static void on_details(void *arg, const struct fetch_reply *reply);

/* Sends the request that the current run waits for. */
static void request(struct task *task, const char *path, fetch_done *done)
{
    const struct watch *watch = task->state;

    task->run = docker_get(&watch->docker, path,
                           (struct fetch_plan){.body_max = LIST_MAX, .done = done, .arg = task});
    if (task->run == NULL)
        task_done(task, IPC_OUTCOME_ERROR, "out of memory");
}

static struct containers_verdict judge(const struct task *task)
{
    const struct watch *watch = task->state;

    return containers_judge(&watch->containers, task_target(task), uv_hrtime());
}

static void on_event(void *arg, const char *line, size_t length)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    const struct containers_input input = {task_target(task), line, length, uv_hrtime()};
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

/* Clears the containers' "stopping" marks, because without the event stream a restart would go
 * unnoticed. */
static void on_stream_ended(void *arg, const struct fetch_reply *reply)
{
    const struct task *task = arg;
    struct watch *watch = task->state;

    watch->stream = NULL;
    watch->is_refused = reply->status >= 400;
    for (unsigned i = 0; i < CONTAINERS_MAX; i++)
        watch->containers.all[i].stops_until_ns = watch->next.all[i].stops_until_ns = 0;
}

/* Subscribes to /events. `since` ensures that no event is lost between the listing and the start of
 * the subscription. */
static void open_stream(struct task *task)
{
    struct watch *watch = task->state;
    char path[sizeof(EVENT_FILTERS) + 64];

    (void)snprintf(path, sizeof(path), "/events?since=%lld&filters=%s", (long long)time(NULL),
                   EVENT_FILTERS);
    watch->stream =
        docker_get(&watch->docker, path,
                   (struct fetch_plan){.line = on_event, .done = on_stream_ended, .arg = task});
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

/* If the request for `path` has failed, ends the run and returns true. */
static bool has_failed(struct task *task, const struct fetch_reply *reply, const char *path)
{
    const struct watch *watch = task->state;

    if (reply->error != NULL)
        task_done(task, IPC_OUTCOME_ERROR, "%s", docker_explain(&watch->docker, reply).text);
    else if (reply->status != 200)
        task_done(task, IPC_OUTCOME_ERROR, "Docker replied to %s with HTTP status %ld%s", path,
                  reply->status, docker_explain_status(reply->status));
    return reply->error != NULL || reply->status != 200;
}

/* Inspects the next container, because the list omits its stop signal and, with Podman, its
 * health. */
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
    /* Inspection blocks while Docker works on a container. If it times out, report the state from
     * the container list. */
    task_expect(task, verdict.serves ? IPC_OUTCOME_OK : IPC_OUTCOME_GONE, "%s", verdict.detail);
    (void)snprintf(path, sizeof(path), "/containers/%s/json", container->id);
    request(task, path, on_details);
}

static void on_details(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    struct container *container = containers_uninspected(&watch->containers);

    if (container != NULL && !watch->is_stale)
        containers_take_details(container, reply->body, reply->length);
    inspect_next(task);
}

static void on_similar(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    const struct containers_input input = {task_target(task), reply->body, reply->length, 0};

    containers_take_similar(&watch->containers, &input);
    conclude(task);
}

/* Continues a run once the container list is current. If nothing matches, looks for a similar name
 * to suggest, since the configured name may just lack the Swarm stack's prefix. */
static void use_list(struct task *task)
{
    struct watch *watch = task->state;
    char path[CONTAINERS_PATH_SIZE];

    containers_expire_health(&watch->containers);
    if (watch->containers.count > 0 || watch->is_stale ||
        (watch->similar_ns != 0 && uv_hrtime() - watch->similar_ns < LIST_EVERY_NS)) {
        inspect_next(task);
        return;
    }
    watch->similar_ns = uv_hrtime();
    task_expect(task, IPC_OUTCOME_GONE, "%s", judge(task).detail);
    containers_path(CONTAINERS_SIMILAR, task_target(task), path);
    request(task, path, on_similar);
}

static bool is_listing(const struct watch *watch)
{
    for (unsigned i = 0; i < CONTAINERS_QUERIES; i++)
        if (watch->queries[i].fetch != NULL)
            return true;
    return false;
}

static void stop_listing(struct watch *watch)
{
    for (unsigned i = 0; i < CONTAINERS_QUERIES; i++) {
        fetch_stop(watch->queries[i].fetch);
        watch->queries[i].fetch = NULL;
    }
    watch->is_awaited = false;
}

static void fail_listing(struct task *task, const struct fetch_reply *reply)
{
    struct watch *watch = task->state;
    const bool is_awaited = watch->is_awaited;

    stop_listing(watch);
    watch->listed_ns = 0;
    if (is_awaited && !has_failed(task, reply, "/containers/json"))
        task_done(task, IPC_OUTCOME_ERROR, "Docker's reply to /containers/json is %s",
                  reply->cut ? "larger than 32 MiB" : "malformed");
}

static void finish_listing(struct task *task)
{
    struct watch *watch = task->state;
    const bool is_awaited = watch->is_awaited;

    watch->is_awaited = false;
    if (!watch->is_stale) {
        memcpy(watch->next.similar, watch->containers.similar, sizeof(watch->next.similar));
        watch->containers = watch->next;
        watch->listed_ns = uv_hrtime();
        watch->is_unused = !is_awaited;
    }
    if (!is_awaited)
        task_run_now(task);
    else if (watch->is_stale)
        request_list(task);
    else
        use_list(task);
}

static void on_list(void *arg, const struct fetch_reply *reply)
{
    struct query *query = arg;
    struct task *task = query->task;
    struct watch *watch = task->state;
    const struct containers_input input = {task_target(task), reply->body, reply->length,
                                           uv_hrtime()};

    query->fetch = NULL;
    if (reply->error != NULL || reply->status != 200 ||
        !containers_add_list(&watch->next, &watch->containers, &input))
        fail_listing(task, reply);
    else if (!is_listing(watch))
        finish_listing(task);
}

static void await_list(struct task *task)
{
    struct watch *watch = task->state;

    watch->is_awaited = true;
    task_expect(task, IPC_OUTCOME_ERROR,
                "Docker replies to /_ping, but has not listed the containers within %" PRIu64 " ms",
                task_timeout_ms(task));
}

/* Returns false if the listing could not be started, which ends the run. */
static bool start_listing(struct task *task)
{
    struct watch *watch = task->state;
    char path[CONTAINERS_PATH_SIZE];

    stop_listing(watch);
    watch->is_stale = false;
    watch->requested_ns = uv_hrtime();
    watch->next = (struct containers){.count = 0};
    for (unsigned i = 0; i < CONTAINERS_QUERIES; i++) {
        struct query *query = &watch->queries[i];
        const struct fetch_plan plan = {.body_max = LIST_MAX, .done = on_list, .arg = query};

        containers_path((enum containers_query)i, task_target(task), path);
        *query = (struct query){task, docker_get(&watch->docker, path, plan)};
        if (query->fetch == NULL) {
            stop_listing(watch);
            task_done(task, IPC_OUTCOME_ERROR, "out of memory");
            return false;
        }
    }
    return true;
}

static void request_list(struct task *task)
{
    struct watch *watch = task->state;

    watch->listed_ns = 0;
    if (start_listing(task))
        await_list(task);
}

static void on_ping(void *arg, const struct fetch_reply *reply)
{
    struct task *task = arg;
    struct watch *watch = task->state;
    const bool is_unused = watch->is_unused;
    const uint64_t now_ns = uv_hrtime();

    task->run = NULL;
    watch->is_unused = false;
    if (has_failed(task, reply, "/_ping")) {
        stop_listing(watch);
        return;
    }
    docker_note_version(&watch->docker, reply);
    if (watch->stream != NULL)
        watch->is_refused = false;
    const bool is_current = !watch->is_stale && watch->listed_ns != 0;
    const bool is_followed = is_current && watch->stream != NULL;

    if (is_listing(watch) && now_ns - watch->requested_ns < LIST_PATIENCE_NS) {
        if (is_followed)
            conclude(task);
        else
            await_list(task);
    } else if (is_current && now_ns - watch->listed_ns <= LIST_EVERY_NS &&
               (is_followed || is_unused)) {
        use_list(task);
    } else if (is_followed && !is_listing(watch)) {
        if (start_listing(task))
            conclude(task);
    } else {
        if (watch->stream == NULL)
            open_stream(task);
        request_list(task);
    }
}

static void configure(struct task *task)
{
    struct watch *watch = task->state;

    watch->docker.fetcher = task->fetcher;
    watch->docker.endpoint = conf_word(task->conf, &task->check->socket, 0);
}

static void start(struct task *task)
{
    task_expect(task, IPC_OUTCOME_ERROR, DOCKER_HANGS, task_timeout_ms(task));
    request(task, "/_ping", on_ping);
}

static void stop(struct task *task)
{
    struct watch *watch = task->state;

    watch->is_awaited = false;
    fetch_stop(task->run);
}

static void end(struct task *task)
{
    struct watch *watch = task->state;

    stop_listing(watch);
    fetch_stop(watch->stream);
}

const struct task_kind check_container = {.state_size = sizeof(struct watch),
                                          .configure = configure,
                                          .start = start,
                                          .stop = stop,
                                          .end = end};
