// SPDX-License-Identifier: MIT
/*
 * Caches the daemon's status and events for all HTTP clients. Regardless of the number of clients,
 * the daemon sees one status request at a time, at most a few per second, and one event
 * subscription.
 */
#pragma once

#include "ipc/control.h"
#include "status/advice.h"

#include <jansson.h>
#include <stdint.h>
#include <uv.h>

/* Why a connection to the daemon ended, as shown to the user. */
struct upstream_failure {
    char problem[512];
    struct advice_text remedy; /* with marks */
};

/* The buffer holds all events that the daemon may replay, or the oldest would look new. */
#define UPSTREAM_EVENTS_MAX  CONTROL_EVENTS_MAX
#define UPSTREAM_EVENT_BYTES 8192 /* limit per event; real ones are far smaller */

enum upstream_state {
    UPSTREAM_WAITING, /* `changed` is called when the daemon replies or times out */
    UPSTREAM_READY,
    UPSTREAM_LOST, /* the daemon is unreachable; see `error` */
};

struct upstream {
    uv_loop_t *loop;
    const char *socket;
    void (*changed)(void *arg); /* there is new data, or a request has failed */
    void *arg;

    uv_timer_t timeout;
    struct exchange *status; /* the request in progress, or nullptr */
    json_t *facts;           /* the status with its problems; nullptr if the last request failed */
    uint64_t updated_ms;     /* loop time when the last request ended, or 0 */
    struct upstream_failure error;

    struct exchange *follower;
    uint64_t tried_ms;
    struct upstream_failure events_error;
    char *events[UPSTREAM_EVENTS_MAX]; /* ring buffer of JSON lines */
    uint64_t event_count;              /* total number received */
    uint64_t replay_next;              /* the event after the one that was last replayed */
};

void upstream_init(struct upstream *upstream, uv_loop_t *loop, const char *socket);

/* Requests the status for a client that asked at loop time `requested_ms`, unless the cached one is
 * recent enough. */
enum upstream_state upstream_get_status(struct upstream *upstream, uint64_t requested_ms);

/* Subscribes to the daemon's events, unless already subscribed. Returns false, with the reason in
 * `events_error`, if the daemon is unreachable. */
bool upstream_follow(struct upstream *upstream);

void upstream_unfollow(struct upstream *upstream);

void upstream_close(struct upstream *upstream);

/* Returns an event as a line of JSON, or nullptr if it has been overwritten or has not arrived yet.
 */
const char *upstream_event(const struct upstream *upstream, uint64_t number);

/* Returns the number of the oldest buffered event. */
uint64_t upstream_first_event(const struct upstream *upstream);
