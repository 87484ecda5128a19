// SPDX-License-Identifier: MIT
/*
 * board: what the daemon last said, for everybody who looks. However many ask here, the daemon gets
 * one question at a time and at most a few in a second, and one follower of its events.
 */
#ifndef SERVE_UPSTREAM_H
#define SERVE_UPSTREAM_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

/* Why a conversation ended, for people. */
struct upstream_failure {
    char problem[512];
    const char *remedy; /* a string literal */
};

#define UPSTREAM_EVENTS_MAX  1024 /* lines that are kept */
#define UPSTREAM_EVENT_BYTES 8192 /* of a line; a daemon says far less */

enum upstream_state {
    UPSTREAM_WAITING, /* for the daemon: `changed` is called when it has spoken, or not in time */
    UPSTREAM_READY,
    UPSTREAM_LOST, /* no daemon answers: `error` says why */
};

struct upstream {
    uv_loop_t *loop;
    const char *socket;
    uv_pipe_t first;
    void (*changed)(void *arg); /* something new is to be seen, or was not to be had */
    void *arg;

    struct exchange *status; /* NULL: none is on its way */
    json_t *facts;           /* with the status and the problems; NULL: the last question failed */
    uint64_t updated_ms;     /* of the loop; when it was answered, or was not; 0: never asked */
    struct upstream_failure error;

    struct exchange *follower;
    bool follows; /* the daemon has taken the follower */
    uint64_t tried_ms;
    struct upstream_failure events_error;
    char *events[UPSTREAM_EVENTS_MAX]; /* line number n is in [n % BOARD_EVENTS_MAX] */
    uint64_t event_count;              /* that ever were */
};

void upstream_init(struct upstream *upstream, uv_loop_t *loop, const char *socket);

/* For somebody who has asked at `asked_ms` of the loop: asks the daemon, unless it has spoken since
 * then, or so shortly before that nobody could tell. */
enum upstream_state upstream_get_status(struct upstream *upstream, uint64_t requested_ms);

/* Begins to follow the events, if that is not so. */
enum upstream_state upstream_follow(struct upstream *upstream);

/* Nobody looks at the events any more. */
void upstream_unfollow(struct upstream *upstream);

/* Nobody looks at all. */
void upstream_close(struct upstream *upstream);

/* A line of JSON, or NULL: it is not kept any more, or has not come. */
const char *upstream_event(const struct upstream *upstream, uint64_t number);

/* The number of the oldest line that is kept. */
uint64_t upstream_first_event(const struct upstream *upstream);

#endif
