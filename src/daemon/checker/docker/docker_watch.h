// SPDX-License-Identifier: MIT
/*
 * The watcher of a Docker socket. All container checks and pools on the socket share its
 * subscription to /events and its requests for /_ping. Only an event reveals that a container has
 * been told to stop, and only a ping tells a hung stream from a quiet one.
 */
#pragma once

#include "docker/docker.h"

struct watchers {
    uv_loop_t *loop;
    struct fetcher *fetcher;
    int engine; /* socket to the engine */
    struct watcher *first;
};

struct watcher {
    struct watchers *all;
    struct watcher *next;
    struct subscriber *subscribers;
    struct docker docker;
    struct fetch *stream; /* /events, or nullptr */
    bool is_refused;      /* Docker has rejected the request for /events */
    struct fetch *ping;   /* nullptr unless in progress */
    uint64_t pinged_ns;   /* when the last ping was sent; 0 if it has failed */
    uint64_t deleted_ns;  /* since when the socket is known to be deleted, or 0 */
    char endpoint[];
};

struct subscriber {
    /* `error` is nullptr if Docker has replied. A subscription has then been requested. */
    void (*on_ping)(void *arg, const char *error);
    /* A nullptr event means that the stream has ended. Must not start or stop a request. */
    void (*on_event)(void *arg, const json_t *event);
    void *arg;
    struct watcher *watcher;
    struct subscriber *next;
    bool is_waiting;    /* for on_ping() */
    uint64_t pinged_ns; /* the ping that it saw last */
};

/* Adds the subscriber to the watcher of `endpoint`. Returns false if out of memory. */
bool watch_join(struct watchers *watchers, const char *endpoint, struct subscriber *subscriber);
/* Removes the subscriber. The watcher ends with its last one. */
void watch_leave(struct subscriber *subscriber);

/* Has on_ping() called once, possibly before this function returns. Another subscriber's ping
 * counts if it is younger than `age_max_ns`. */
void watch_ping(struct subscriber *subscriber, uint64_t age_max_ns);
/* Stops waiting for the ping. */
void watch_cancel(struct subscriber *subscriber);
