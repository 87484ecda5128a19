// SPDX-License-Identifier: MIT
#include "docker/docker_watch.h"

#include "common/span.h"
#include "ipc/pool.h"
#include "text/buffer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define PING_RESEND_NS (10 * NS_PER_S) /* an older ping is not joined, but sent again */
/* An upgrade of Docker gets this long to finish, because it has to restart this container. */
#define DELETED_SOCKET_NS (15 * NS_PER_S)

/* The filter is {"type":["container",...],"event":["start",...]}. Without it, each run of a health
 * check would add three events. Podman 4.3 knows "die" as "died" in filters. */
#define EVENT_FILTERS                                                                             \
    "%7B%22type%22:%5B%22container%22,%22network%22,%22service%22%5D,%22event%22:%5B%22start%22," \
    "%22kill%22,%22die%22,%22died%22,%22pause%22,%22unpause%22,%22rename%22,%22health_status%22," \
    "%22stop%22,%22destroy%22,"                                                                   \
    "%22connect%22,%22disconnect%22,%22create%22,%22update%22,%22remove%22%5D%7D"

static void pass_event(const struct watcher *watcher, const json_t *event)
{
    for (const struct subscriber *each = watcher->subscribers; each != nullptr; each = each->next)
        each->on_event(each->arg, event);
}

static void on_line(void *arg, const char *line, size_t length)
{
    json_t *event = docker_parse(line, length);

    if (event != nullptr)
        pass_event(arg, event);
    json_decref(event);
}

static void on_stream_ended(void *arg, const struct fetch_reply *reply)
{
    struct watcher *watcher = arg;

    watcher->stream = nullptr;
    watcher->is_refused = reply->status >= 400;
    if (!watcher->is_refused && watcher->ping == nullptr)
        watcher->pinged_ns = 0; /* Docker may have stopped since */
    pass_event(watcher, nullptr);
}

/* Subscribes to /events. `since` ensures that no event is lost between a listing and the start of
 * the subscription. */
static void open_stream(struct watcher *watcher)
{
    char path[sizeof(EVENT_FILTERS) + 64];

    (void)snprintf(path, sizeof(path), "/events?since=%lld&filters=%s", (long long)time(nullptr),
                   EVENT_FILTERS);
    watcher->stream =
        docker_get(&watcher->docker, path,
                   (struct fetch_plan){.line = on_line, .done = on_stream_ended, .arg = watcher});
}

static void pass_ping(struct watcher *watcher, const char *error)
{
    if (error != nullptr)
        watcher->pinged_ns = 0;
    for (struct subscriber *each = watcher->subscribers; each != nullptr; each = each->next) {
        if (!each->is_waiting)
            continue;
        each->is_waiting = false;
        each->pinged_ns = watcher->pinged_ns;
        each->on_ping(each->arg, error);
    }
}

static void detect_deleted_socket(struct watcher *watcher)
{
    const uint64_t now_ns = uv_hrtime();

    if (!docker_socket_is_deleted(&watcher->docker)) {
        watcher->deleted_ns = 0;
    } else if (watcher->deleted_ns == 0) {
        watcher->deleted_ns = now_ns;
    } else if (now_ns - watcher->deleted_ns > DELETED_SOCKET_NS) {
        watcher->deleted_ns = now_ns;
        (void)ipc_send(watcher->all->engine, &(struct ipc_socket_deleted){IPC_POOL_SOCKET_DELETED});
    }
}

static void on_ping(void *arg, const struct fetch_reply *reply)
{
    struct watcher *watcher = arg;
    const struct docker_text failure = docker_read_ping(&watcher->docker, reply);

    watcher->ping = nullptr;
    if (failure.text[0] != '\0')
        detect_deleted_socket(watcher);
    else if (watcher->stream != nullptr)
        watcher->is_refused = false;
    else
        open_stream(watcher);
    pass_ping(watcher, buffer_or_null(failure.text));
}

void watch_ping(struct subscriber *subscriber, uint64_t age_max_ns)
{
    struct watcher *watcher = subscriber->watcher;
    const uint64_t now_ns = uv_hrtime();
    const uint64_t age_ns = now_ns - watcher->pinged_ns;

    subscriber->is_waiting = true;
    if (watcher->ping != nullptr && age_ns < PING_RESEND_NS)
        return;
    if (watcher->ping == nullptr && watcher->pinged_ns > subscriber->pinged_ns &&
        age_ns < age_max_ns) {
        pass_ping(watcher, nullptr);
        return;
    }
    fetch_stop(watcher->ping);
    watcher->pinged_ns = now_ns;
    watcher->ping = docker_get(&watcher->docker, "/_ping",
                               (struct fetch_plan){.done = on_ping, .arg = watcher});
    if (watcher->ping == nullptr)
        pass_ping(watcher, "out of memory");
}

void watch_cancel(struct subscriber *subscriber)
{
    struct watcher *watcher = subscriber->watcher;

    subscriber->is_waiting = false;
    for (const struct subscriber *each = watcher->subscribers; each != nullptr; each = each->next)
        if (each->is_waiting)
            return;
    if (watcher->ping != nullptr)
        watcher->pinged_ns = 0;
    fetch_stop(watcher->ping);
    watcher->ping = nullptr;
}

bool watch_join(struct watchers *watchers, const char *endpoint, struct subscriber *subscriber)
{
    const size_t size = strlen(endpoint) + 1;
    struct watcher *watcher = watchers->first;

    while (watcher != nullptr && strcmp(watcher->endpoint, endpoint) != 0)
        watcher = watcher->next;
    if (watcher == nullptr) {
        watcher = calloc(1, sizeof(*watcher) + size);
        if (watcher == nullptr)
            return false;
        memcpy(watcher->endpoint, endpoint, size);
        watcher->docker =
            (struct docker){.fetcher = watchers->fetcher, .endpoint = watcher->endpoint};
        watcher->all = watchers;
        watcher->next = watchers->first;
        watchers->first = watcher;
    }
    subscriber->watcher = watcher;
    subscriber->next = watcher->subscribers;
    watcher->subscribers = subscriber;
    return true;
}

void watch_leave(struct subscriber *subscriber)
{
    struct watcher *watcher = subscriber->watcher;
    struct subscriber **at = &watcher->subscribers;
    struct watcher **place = &watcher->all->first;

    while (*at != subscriber)
        at = &(*at)->next;
    *at = subscriber->next;
    watch_cancel(subscriber);
    if (watcher->subscribers != nullptr)
        return;
    while (*place != watcher)
        place = &(*place)->next;
    *place = watcher->next;
    fetch_stop(watcher->stream);
    free(watcher);
}
