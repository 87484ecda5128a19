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
struct ask_failure {
    char problem[512];
    const char *remedy; /* a string literal */
};

#define BOARD_EVENTS_MAX  1024 /* lines that are kept */
#define BOARD_EVENT_BYTES 8192 /* of a line; a daemon says far less */

enum board_state {
    BOARD_WAITING, /* for the daemon: `changed` is called when it has spoken, or not in time */
    BOARD_THERE,
    BOARD_LOST, /* no daemon answers: `error` says why */
};

struct board {
    uv_loop_t *loop;
    const char *socket;
    uv_pipe_t first;
    void (*changed)(void *arg); /* something new is to be seen, or was not to be had */
    void *arg;

    struct ask *status; /* NULL: none is on its way */
    json_t *facts;      /* with the status and the problems; NULL: the last question failed */
    uint64_t heard_ms;  /* of the loop; when it was answered, or was not; 0: never asked */
    struct ask_failure error;

    struct ask *follower;
    bool follows; /* the daemon has taken the follower */
    uint64_t tried_ms;
    struct ask_failure events_error;
    char *events[BOARD_EVENTS_MAX]; /* line number n is in [n % BOARD_EVENTS_MAX] */
    uint64_t event_count;           /* that ever were */
};

void board_init(struct board *board, uv_loop_t *loop, const char *socket);

/* For somebody who has asked at `asked_ms` of the loop: asks the daemon, unless it has spoken since
 * then, or so shortly before that nobody could tell. */
enum board_state board_look(struct board *board, uint64_t asked_ms);

/* Begins to follow the events, if that is not so. */
enum board_state board_follow(struct board *board);

/* Nobody looks at the events any more. */
void board_leave(struct board *board);

/* Nobody looks at all. */
void board_close(struct board *board);

/* A line of JSON, or NULL: it is not kept any more, or has not come. */
const char *board_event(const struct board *board, uint64_t number);

/* The number of the oldest line that is kept. */
uint64_t board_first_event(const struct board *board);

#endif
