// SPDX-License-Identifier: MIT
#include "upstream.h"

#include "ipc/control.h"
#include "shared/client.h"
#include "shared/marks.h"
#include "status/problems.h"
#include "status/status_notes.h"
#include "text/buffer.h"
#include "text/utf8.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* --- one request on the control socket (ipc/control.h) --- */

/* A request and its replies. It frees itself once `poll` is closed. */
struct exchange {
    uv_poll_t poll;
    struct client client;
    struct upstream *upstream;
    void (*value)(struct upstream *upstream, json_t *value); /* takes ownership of `value` */
    void (*end)(struct upstream *upstream, const char *why); /* must stop the exchange */
};

static void on_closed(uv_handle_t *handle)
{
    struct exchange *exchange = handle->data;

    client_close(&exchange->client);
    free(exchange);
}

/* Closes `*exchange`, which may be nullptr, without any further callback. */
static void exchange_stop(struct exchange **exchange)
{
    if (*exchange != nullptr)
        uv_close((uv_handle_t *)&(*exchange)->poll, on_closed);
    *exchange = nullptr;
}

static void on_readable(uv_poll_t *poll, int status, int)
{
    struct exchange *exchange = poll->data;
    struct client_error error = {
        "vipgossipd closed the connection: it has stopped or is restarting"};
    const bool is_open = client_receive(&exchange->client, &error) > 0;
    json_t *value;
    int result;

    while ((result = client_parse(&exchange->client, &value, &error)) == 1) {
        exchange->value(exchange->upstream, value);
        if (uv_is_closing((uv_handle_t *)poll))
            return;
    }
    if (!is_open || result < 0 || status < 0)
        exchange->end(exchange->upstream, error.text);
}

/* Only the daemon knows whether it runs in a container, so `remedy` must cover both cases. */
static void describe(struct upstream_failure *ret, const char *problem, const char *remedy)
{
    (void)snprintf(ret->problem, sizeof(ret->problem), "%s", problem);
    ret->remedy = advice_format("%s", remedy);
}

static void describe_connect_error(struct upstream_failure *ret, const char *socket, int error)
{
    if (error == EACCES || error == EPERM)
        describe(ret, "no access to the control socket",
                 "run " COMMAND("vipgossip serve")
                 " as a member of the socket's group, usually vipgossip");
    else if (error == EAGAIN)
        describe(ret, "vipgossipd is not responding: it hangs, is frozen or has too many clients",
                 advice_restart(nullptr, nullptr).text);
    else if (error == ENOMEM)
        describe(ret, "vipgossip serve is out of memory", "free some memory on this host");
    else
        describe(ret, "cannot connect to vipgossipd", advice_start(nullptr, nullptr).text);
    (void)buffer_append(ret->problem, sizeof(ret->problem), ": %s (%s)", uv_strerror(-error),
                        socket);
    utf8_clean(ret->problem);
}

/* Sends a request for the callbacks in `plan`. Returns nullptr and `why` if that fails. */
static struct exchange *exchange_start(struct exchange plan, const char *request,
                                       struct upstream_failure *why)
{
    const struct upstream *upstream = plan.upstream;
    const int result =
        client_connect(upstream->socket, request, SOCK_NONBLOCK, &plan.client) ? 0 : -errno;
    struct exchange *exchange = result == 0 ? malloc(sizeof(*exchange)) : nullptr;

    if (exchange != nullptr) {
        *exchange = plan;
        if (uv_poll_init(upstream->loop, &exchange->poll, plan.client.fd) == 0) {
            exchange->poll.data = exchange;
            (void)uv_poll_start(&exchange->poll, UV_READABLE, on_readable);
            return exchange;
        }
    }
    if (result == 0)
        client_close(&plan.client);
    free(exchange);
    describe_connect_error(why, upstream->socket, result < 0 ? -result : ENOMEM);
    return nullptr;
}

/* --- status and events --- */

#define FRESH_MS 200  /* a status up to this age is served from the cache */
#define WAIT_MS  3000 /* timeout for the daemon's reply */
#define RETRY_MS 1000 /* delay before subscribing to events again */

void upstream_init(struct upstream *upstream, uv_loop_t *loop, const char *socket)
{
    memset(upstream, 0, sizeof(*upstream));
    json_object_seed(0); /* jansson would open a file for this, which the sandbox forbids */
    (void)uv_timer_init(loop, &upstream->timeout);
    upstream->timeout.data = upstream;
    upstream->loop = loop;
    upstream->socket = socket;
}

static void set_facts(struct upstream *upstream, json_t *facts)
{
    json_decref(upstream->facts);
    upstream->facts = facts;
    upstream->updated_ms = uv_now(upstream->loop);
    exchange_stop(&upstream->status);
    (void)uv_timer_stop(&upstream->timeout);
    upstream->changed(upstream->arg);
}

static void add_notes(const struct upstream *upstream, json_t *facts)
{
    struct snapshot *snapshot = snapshot_parse(facts);

    if (snapshot == nullptr)
        return;
    snapshot->socket = upstream->socket;
    status_write_notes(snapshot, facts);
    snapshot_free(snapshot);
}

static void on_facts(struct upstream *upstream, json_t *facts)
{
    struct problems problems;

    problems_find(facts, upstream->socket, &problems);
    problems_write(&problems, facts);
    problems_deinit(&problems);
    add_notes(upstream, facts);
    set_facts(upstream, facts);
}

static void on_status_failed(struct upstream *upstream, const char *why)
{
    describe(&upstream->error, why, advice_log(nullptr, nullptr).text);
    set_facts(upstream, nullptr);
}

static void on_timeout(uv_timer_t *timer)
{
    struct upstream *upstream = timer->data;

    describe(&upstream->error, "vipgossipd is not responding: it hangs or is frozen",
             advice_restart(nullptr, nullptr).text);
    set_facts(upstream, nullptr);
}

enum upstream_state upstream_get_status(struct upstream *upstream, uint64_t requested_ms)
{
    const struct exchange plan = {.upstream = upstream, .value = on_facts, .end = on_status_failed};

    if (upstream->status != nullptr)
        return UPSTREAM_WAITING;
    if (upstream->updated_ms != 0 && upstream->updated_ms + FRESH_MS > requested_ms)
        return upstream->facts != nullptr ? UPSTREAM_READY : UPSTREAM_LOST;
    upstream->status = exchange_start(plan, CONTROL_STATUS, &upstream->error);
    if (upstream->status == nullptr)
        return UPSTREAM_LOST;
    (void)uv_timer_start(&upstream->timeout, on_timeout, WAIT_MS, 0);
    return UPSTREAM_WAITING;
}

uint64_t upstream_first_event(const struct upstream *upstream)
{
    return upstream->event_count > UPSTREAM_EVENTS_MAX ? upstream->event_count - UPSTREAM_EVENTS_MAX
                                                       : 0;
}

const char *upstream_event(const struct upstream *upstream, uint64_t number)
{
    return number >= upstream_first_event(upstream) && number < upstream->event_count
               ? upstream->events[number % UPSTREAM_EVENTS_MAX]
               : nullptr;
}

/* Returns true if the event is already buffered. The daemon replays its stored events to each new
 * subscriber, in order, so the search begins after the last match. */
static bool is_known(struct upstream *upstream, const char *line)
{
    const uint64_t first = upstream_first_event(upstream);
    const uint64_t count = upstream->event_count - first;
    const uint64_t start = upstream->replay_next > first ? upstream->replay_next - first : 0;

    for (uint64_t i = 0; i < count; i++) {
        const uint64_t number = first + (start + i) % count;

        if (strcmp(upstream_event(upstream, number), line) == 0) {
            upstream->replay_next = number + 1;
            return true;
        }
    }
    return false;
}

static void on_event(struct upstream *upstream, json_t *event)
{
    char *line = json_dumps(event, JSON_COMPACT | JSON_PRESERVE_ORDER);
    char **place = &upstream->events[upstream->event_count % UPSTREAM_EVENTS_MAX];

    json_decref(event);
    if (line == nullptr || strlen(line) >= UPSTREAM_EVENT_BYTES || is_known(upstream, line)) {
        free(line);
        return;
    }
    free(*place);
    *place = line;
    upstream->event_count++;
    upstream->changed(upstream->arg);
}

static void on_events_failed(struct upstream *upstream, const char *why)
{
    exchange_stop(&upstream->follower);
    upstream->tried_ms = uv_now(upstream->loop);
    describe(&upstream->events_error, why, advice_log(nullptr, nullptr).text);
    upstream->changed(upstream->arg);
}

bool upstream_follow(struct upstream *upstream)
{
    const struct exchange plan = {.upstream = upstream, .value = on_event, .end = on_events_failed};

    if (upstream->follower == nullptr &&
        (upstream->tried_ms == 0 || uv_now(upstream->loop) - upstream->tried_ms >= RETRY_MS)) {
        upstream->follower = exchange_start(plan, CONTROL_EVENTS_FOLLOW, &upstream->events_error);
        upstream->tried_ms = upstream->follower == nullptr ? uv_now(upstream->loop) : 0;
    }
    return upstream->follower != nullptr;
}

void upstream_unfollow(struct upstream *upstream)
{
    exchange_stop(&upstream->follower);
}

void upstream_close(struct upstream *upstream)
{
    upstream_unfollow(upstream);
    exchange_stop(&upstream->status);
    uv_close((uv_handle_t *)&upstream->timeout, nullptr);
    json_decref(upstream->facts);
    for (size_t i = 0; i < UPSTREAM_EVENTS_MAX; i++)
        free(upstream->events[i]);
}
