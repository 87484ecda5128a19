// SPDX-License-Identifier: MIT
#include "board.h"

#include "ipc/control.h"
#include "shared/facts.h"
#include "status/problems.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FRESH_MS 200  /* nobody can tell facts of that age from new ones */
#define WAIT_MS  3000 /* for an answer of the daemon */
#define RETRY_MS 1000 /* after the end of the events */

static const struct ask_failure out_of_memory = {
    .problem = "vipgossip serve is out of memory",
    .remedy = "free some memory on this host",
};

void board_init(struct board *board, uv_loop_t *loop, const char *socket)
{
    memset(board, 0, sizeof(*board));
    /* With its first stream a loop of libuv opens a file, and jansson reads one for its first map.
     * When the daemon is asked no file can be opened any more. */
    json_object_seed(0);
    (void)uv_pipe_init(loop, &board->first, 0);
    uv_close((uv_handle_t *)&board->first, NULL);
    board->loop = loop;
    board->socket = socket;
}

static void forget_facts(struct board *board)
{
    json_decref(board->facts);
    board->facts = NULL;
}

static void on_facts(void *arg, json_t *facts)
{
    struct board *board = arg;
    struct problems problems;

    forget_facts(board);
    problems_find_at(facts, board->socket, &problems);
    problems_write(&problems, facts);
    problems_deinit(&problems);
    board->facts = facts_in_order(facts);
    json_decref(facts);
    board->heard_ms = uv_now(board->loop);
    ask_stop(board->status);
    board->status = NULL;
    board->changed(board->arg);
}

static void on_no_facts(void *arg, const struct ask_failure *why)
{
    struct board *board = arg;

    forget_facts(board);
    board->error = *why;
    board->heard_ms = uv_now(board->loop);
    board->status = NULL;
    board->changed(board->arg);
}

enum board_state board_look(struct board *board, uint64_t asked_ms)
{
    const struct ask_listener listener = {.value = on_facts, .end = on_no_facts, .arg = board};

    if (board->status != NULL)
        return BOARD_WAITING;
    if (board->heard_ms != 0 && board->heard_ms + FRESH_MS > asked_ms)
        return board->facts != NULL ? BOARD_THERE : BOARD_LOST;
    board->status = ask_start(board->loop, board->socket, CONTROL_STATUS, WAIT_MS, &listener);
    if (board->status != NULL)
        return BOARD_WAITING;
    board->error = out_of_memory;
    forget_facts(board);
    return BOARD_LOST;
}

uint64_t board_first_event(const struct board *board)
{
    return board->event_count > BOARD_EVENTS_MAX ? board->event_count - BOARD_EVENTS_MAX : 0;
}

const char *board_event(const struct board *board, uint64_t number)
{
    return number >= board_first_event(board) && number < board->event_count
               ? board->events[number % BOARD_EVENTS_MAX]
               : NULL;
}

/* A daemon tells again what it remembers when it is followed anew. */
static bool is_known(const struct board *board, const char *line)
{
    for (uint64_t n = board_first_event(board); n < board->event_count; n++) {
        if (strcmp(board_event(board, n), line) == 0)
            return true;
    }
    return false;
}

static void on_event(void *arg, json_t *event)
{
    struct board *board = arg;
    char *line = json_dumps(event, JSON_COMPACT | JSON_PRESERVE_ORDER);
    char **place = &board->events[board->event_count % BOARD_EVENTS_MAX];

    json_decref(event);
    if (line == NULL || strlen(line) >= BOARD_EVENT_BYTES || is_known(board, line)) {
        free(line);
        return;
    }
    free(*place);
    *place = line;
    board->event_count++;
    board->changed(board->arg);
}

static void on_followed(void *arg)
{
    struct board *board = arg;

    board->follows = true;
    board->changed(board->arg);
}

static void on_no_events(void *arg, const struct ask_failure *why)
{
    struct board *board = arg;

    board->follower = NULL;
    board->follows = false;
    board->tried_ms = uv_now(board->loop);
    board->events_error = *why;
    board->changed(board->arg);
}

enum board_state board_follow(struct board *board)
{
    const struct ask_listener listener = {
        .opened = on_followed, .value = on_event, .end = on_no_events, .arg = board};

    if (board->follower != NULL)
        return board->follows ? BOARD_THERE : BOARD_WAITING;
    if (board->tried_ms != 0 && uv_now(board->loop) - board->tried_ms < RETRY_MS)
        return BOARD_LOST;
    board->follower = ask_start(board->loop, board->socket, CONTROL_EVENTS_FOLLOW, 0, &listener);
    if (board->follower != NULL)
        return BOARD_WAITING;
    board->events_error = out_of_memory;
    return BOARD_LOST;
}

void board_leave(struct board *board)
{
    if (board->follower != NULL)
        ask_stop(board->follower);
    board->follower = NULL;
    board->follows = false;
}

void board_close(struct board *board)
{
    board_leave(board);
    if (board->status != NULL)
        ask_stop(board->status);
    board->status = NULL;
    forget_facts(board);
    for (size_t i = 0; i < BOARD_EVENTS_MAX; i++)
        free(board->events[i]);
}
