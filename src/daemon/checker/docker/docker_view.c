// SPDX-License-Identifier: MIT
#include "docker/docker_view.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RESEND_AFTER_NS (30 * NS_PER_S) /* a request that takes longer is sent again */
#define OVERDUE_NS      (8 * NS_PER_S)
/* Lookups start a few at a time, to spare Docker. A slow one no longer counts, so that it does not
 * hold up the others. */
#define LOOKUP_BURST   3
#define SLOW_LOOKUP_NS (50 * NS_PER_MS)

static void notify(struct view *view, enum view_cause cause)
{
    view->changed(view->arg, cause);
    view_look_up(view);
}

static bool start_request(struct view_request *request, const char *path, fetch_done *done)
{
    const struct fetch_plan plan = {.body_max = VIEW_REPLY_MAX, .done = done, .arg = request};

    request->fetch = docker_get(&request->view->subscriber.watcher->docker, path, plan);
    return request->fetch != nullptr;
}

static void stop_requests(struct view_request *requests, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        fetch_stop(requests[i].fetch);
        requests[i].fetch = nullptr;
    }
}

static struct containers_reply end_request(struct view_request *request,
                                           const struct fetch_reply *reply)
{
    request->fetch = nullptr;
    return (struct containers_reply){.status = reply->error == nullptr ? reply->status : 0,
                                     .json = reply->body,
                                     .length = reply->length,
                                     .sent_ns = request->sent_ns,
                                     .now_ns = uv_hrtime()};
}

static void fail_view(struct view *view, const char *error)
{
    stop_requests(view->lists, CONTAINERS_QUERIES);
    ipc_text_set(view->error, sizeof(view->error), error);
}

static void fail_list(struct view *view, const struct fetch_reply *reply)
{
    const struct docker *docker = &view->subscriber.watcher->docker;

    view->is_listed = false;
    if (reply->error != nullptr || reply->status != 200)
        fail_view(view, docker_explain_failure(docker, reply, "/containers/json").text);
    else if (reply->is_truncated)
        fail_view(view, "Docker's reply to /containers/json is larger than 32 MiB");
    else
        fail_view(view, "Docker's reply to /containers/json is malformed");
}

static void on_lookup(void *arg, const struct fetch_reply *reply)
{
    struct view_request *lookup = arg;
    struct view *view = lookup->view;
    const struct containers_reply input = end_request(lookup, reply);

    if (!containers_apply_fact(&view->containers, lookup->id, lookup->fact, &input))
        fail_list(view, reply);
    notify(view, VIEW_REPLY);
}

/* Requests a fact, unless that request is in progress. Returns false if it has to wait. */
static bool look_up(struct view *view, struct container *container, enum container_fact fact)
{
    const uint64_t now_ns = uv_hrtime();
    struct view_request *vacant = nullptr;
    char path[CONTAINERS_PATH_SIZE];
    unsigned young = 0;

    if (container->unanswered_ns == 0 && fact != CONTAINER_DETAILS)
        container->unanswered_ns = now_ns;
    for (unsigned i = 0; i < VIEW_LOOKUPS_MAX; i++) {
        struct view_request *each = &view->lookups[i];

        if (now_ns - each->sent_ns > RESEND_AFTER_NS)
            stop_requests(each, 1);
        /* Inspections can hang, so they get only half of the slots. */
        if (each->fetch == nullptr)
            vacant = fact != CONTAINER_DETAILS || i < VIEW_LOOKUPS_MAX / 2 ? each : vacant;
        else if (each->fact == fact && strcmp(each->id, container->id) == 0)
            return true;
        else if (now_ns - each->sent_ns < SLOW_LOOKUP_NS)
            young++;
    }
    if (vacant == nullptr || young >= LOOKUP_BURST)
        return false;
    *vacant = (struct view_request){.view = view, .sent_ns = now_ns, .fact = fact};
    memcpy(vacant->id, container->id, sizeof(vacant->id));
    container_fact_path(container, fact, path);
    return start_request(vacant, path, on_lookup);
}

/* Starts the lookups that are due, the most urgent kind first. */
static void on_timer(uv_timer_t *timer)
{
    struct view *view = timer->data;
    const uint64_t now_ns = uv_hrtime();
    uint64_t next_ns = UINT64_MAX;
    bool has_room = true;

    for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++) {
        for (struct container *each = view->containers.first; has_room && each != nullptr;
             each = each->next) {
            if ((container_due_facts(each) & 1U << fact) == 0)
                continue;
            if (now_ns >= each->retry_ns)
                has_room = look_up(view, each, (enum container_fact)fact);
            else if (each->retry_ns < next_ns)
                next_ns = each->retry_ns;
        }
    }
    if (!has_room)
        next_ns = now_ns + SLOW_LOOKUP_NS;
    if (next_ns != UINT64_MAX)
        (void)uv_timer_start(timer, on_timer, (next_ns - now_ns) / NS_PER_MS + 1, 0);
}

void view_look_up(struct view *view)
{
    (void)uv_timer_start(&view->timer, on_timer, 0, 0);
}

static bool is_listing(const struct view *view)
{
    for (unsigned i = 0; i < CONTAINERS_QUERIES; i++)
        if (view->lists[i].fetch != nullptr)
            return true;
    return false;
}

static void on_list(void *arg, const struct fetch_reply *reply)
{
    struct view_request *list = arg;
    struct view *view = list->view;
    const struct containers_reply input = end_request(list, reply);

    view->unanswered_ns = 0;
    if (!containers_apply_list(&view->containers, &input)) {
        fail_list(view, reply);
    } else if (!is_listing(view)) {
        containers_end_listing(&view->containers, input.sent_ns);
        view->is_listed = true;
    }
    notify(view, VIEW_REPLY);
}

static void start_listing(struct view *view, uint64_t now_ns)
{
    const char *name = view->containers.name;
    char path[CONTAINERS_PATH_SIZE];

    stop_requests(view->lists, CONTAINERS_QUERIES);
    view->unanswered_ns = view->unanswered_ns != 0 ? view->unanswered_ns : now_ns;
    view->has_event_stream = view->subscriber.watcher->stream != nullptr;
    for (unsigned i = 0; i < (name[0] != '\0' ? CONTAINERS_QUERIES : 1); i++) {
        view->lists[i] = (struct view_request){.view = view, .sent_ns = now_ns};
        containers_query_path((enum containers_query)i, name, path);
        if (!start_request(&view->lists[i], path, on_list)) {
            fail_view(view, "out of memory");
            return;
        }
    }
}

static void on_ping(void *arg, const char *error)
{
    struct view *view = arg;
    const uint64_t now_ns = uv_hrtime();
    const uint64_t age_ns = now_ns - view->lists[0].sent_ns;

    if (error != nullptr) {
        fail_view(view, error);
    } else {
        view->error[0] = '\0';
        view->is_listed = view->is_listed && view->has_event_stream;
        containers_expire_health(&view->containers);
        if (is_listing(view) ? age_ns > RESEND_AFTER_NS
                             : !view->is_listed || age_ns > VIEW_LIST_EVERY_NS)
            start_listing(view, now_ns);
    }
    notify(view, VIEW_PING);
}

static void on_event(void *arg, const json_t *event)
{
    struct view *view = arg;

    if (event == nullptr) {
        view->has_event_stream = false;
        containers_forget_events(&view->containers);
        notify(view, VIEW_REPLY);
    } else if (strcmp(docker_string(event, "Type"), "service") == 0) {
        view->has_service_event = true;
    } else if (containers_apply_event(&view->containers, event, uv_hrtime())) {
        notify(view, VIEW_EVENT);
    }
}

const char *view_overdue_request(const struct view *view, uint64_t now_ns)
{
    if (is_listing(view) && now_ns - view->unanswered_ns > OVERDUE_NS)
        return container_fact_name(CONTAINER_ENTRY);
    for (const struct container *each = view->containers.first; each != nullptr;
         each = each->next) {
        const unsigned due = container_due_facts(each) & ~(1U << CONTAINER_DETAILS);

        if (due != 0 && each->unanswered_ns != 0 && now_ns - each->unanswered_ns > OVERDUE_NS)
            return container_fact_name((enum container_fact)__builtin_ctz(due));
    }
    return nullptr;
}

struct view *view_new(struct watchers *watchers, const char *endpoint, const char *name)
{
    struct view *view = calloc(1, sizeof(*view));

    if (view == nullptr || !watch_join(watchers, endpoint, &view->subscriber)) {
        free(view);
        return nullptr;
    }
    view->subscriber.on_ping = on_ping;
    view->subscriber.on_event = on_event;
    view->subscriber.arg = view;
    (void)snprintf(view->containers.name, sizeof(view->containers.name), "%s", name);
    (void)uv_timer_init(watchers->loop, &view->timer);
    view->timer.data = view;
    return view;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

void view_close(struct view *view)
{
    if (view == nullptr)
        return;
    stop_requests(view->lists, CONTAINERS_QUERIES);
    stop_requests(view->lookups, VIEW_LOOKUPS_MAX);
    watch_leave(&view->subscriber);
    containers_free(&view->containers);
    uv_close((uv_handle_t *)&view->timer, on_closed);
}
