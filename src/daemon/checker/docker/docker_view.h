// SPDX-License-Identifier: MIT
/*
 * A view keeps a table of containers current, for one check or for the pools on one socket. Its
 * owner refreshes it by calling watch_ping() for its subscriber.
 *
 * It lists the containers at first, periodically, and at every refresh while there is no event
 * stream. After an event it looks up only the container concerned, so that a long list delays
 * nothing. A listing outlives the refresh that started it, so that a slow Docker still gets to
 * reply.
 */
#pragma once

#include "docker/docker_containers.h"
#include "docker/docker_watch.h"

#include "common/span.h"

#define VIEW_LOOKUPS_MAX 64
#define VIEW_REPLY_MAX   (32 * 1024 * 1024)
/* Periodic listings are needed because Docker drops events if a reader is slow. */
#define VIEW_LIST_EVERY_NS (30 * NS_PER_S)

/* A request for a list, or for a fact about one container. */
struct view_request {
    struct view *view;
    struct fetch *fetch; /* nullptr unless in progress */
    uint64_t sent_ns;
    enum container_fact fact;
    char id[CONTAINER_ID_SIZE];
};

enum view_cause {
    VIEW_PING,  /* a ping has ended, which changes no container */
    VIEW_REPLY, /* another request has ended */
    VIEW_EVENT, /* an entry is now due; the callback must not start or stop a request */
};

struct view {
    struct containers containers;
    void (*changed)(void *arg, enum view_cause cause);
    void *arg;
    uint64_t unanswered_ns;         /* since when the listings have had no reply, or 0 */
    bool is_listed;                 /* the last listing has succeeded, and is still valid */
    bool has_event_stream;          /* the event stream has been open since that listing began */
    bool has_service_event;         /* a Swarm service has changed; the owner resets this */
    char error[2 * IPC_DETAIL_MAX]; /* why the last ping or listing failed, or empty */
    struct subscriber subscriber;
    uv_timer_t timer; /* for the lookups */
    struct view_request lists[CONTAINERS_QUERIES];
    struct view_request lookups[VIEW_LOOKUPS_MAX];
};

/* Creates a view of the containers of `name` (see struct containers), for which the caller sets
 * `changed` and `arg`. Returns nullptr if out of memory. */
struct view *view_new(struct watchers *watchers, const char *endpoint, const char *name);
/* Stops all requests. The loop frees the view. Accepts nullptr. */
void view_close(struct view *view);

/* Returns the name of a request that Docker has left without a reply for too long, or nullptr.
 * Inspections do not count, because they block while Docker works on a container. */
const char *view_overdue_request(const struct view *view, uint64_t now_ns);

/* Requests the facts that have become wanted outside of `changed`. */
void view_look_up(struct view *view);
