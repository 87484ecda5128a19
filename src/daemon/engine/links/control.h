// SPDX-License-Identifier: MIT
/*
 * control: serves the control socket (ipc/control.h), with replies from a control_source. Limits on
 * connections, time and queued data keep a slow client from delaying the engine or other clients.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "base/pack.h"
#include "ipc/control.h"

enum request {
    REQUEST_PARTIAL, /* the line is not complete yet */
    REQUEST_UNKNOWN, /* an unknown or overlong line */
    REQUEST_STATUS,
    REQUEST_STATUS_COUNT,
    REQUEST_EVENTS,
    REQUEST_EVENTS_FOLLOW,
    REQUEST_DRAIN,
    REQUEST_UNDRAIN,
    REQUEST_TAKE,
    REQUEST_TAKE_RELEASE,
    REQUEST_RELOAD,
    REQUEST_FORGET,
    REQUEST_KEYS,
    REQUEST_TEST,
    REQUEST_TEST_RESULT,
    REQUEST_MIGRATING,
    REQUEST_MIGRATED,
};

/* Parses the first line of `bytes`. `ret_name` (CONTROL_REQUEST_MAX bytes) receives the argument,
 * or "" if there is none. */
enum request request_parse(const char *bytes, size_t length, char *ret_name);

#define CONTROL_NO_SUCH_VIP "no such VIP; 'vipgossip status' lists the VIPs"

struct control_request {
    enum request type;
    const char *name; /* the argument, such as a VIP; "" if there is none */
    int64_t uid;      /* of the client; -1: unknown */
};

/* Time allowed for a client to send its request and read the reply. */
#define CONTROL_TIMEOUT_MS 5000U
/* Shorter timeout that applies when another client needs the slot. */
#define CONTROL_EVICT_MS 1000U
/* Time allowed for a count. The client then gets the status without it. */
#define CONTROL_COUNT_MS 900U
/* Timeout at shutdown. The parent waits only one second for an idle engine to exit. */
#define CONTROL_FINISH_MS 500U

struct control_source {
    /* Serves a known request, and packs the reply. A follower's reply is the events so far. */
    void (*serve)(void *arg, const struct control_request *request, struct pack *pack);
    /* Starts a count that leads to control_end_count(). Returns false if that is not possible. */
    bool (*count)(void *arg);
    void *arg;
};

struct control_client;

#define CONTROL_CLIENTS_MAX (2 * CONTROL_SLOTS_MAX) /* for requests and for event streams */

struct control {
    /* Owns `fd`. libuv opens a file for its first stream, which must precede the sandbox. */
    uv_pipe_t listener;
    int fd;
    uv_poll_t poll;
    uv_timer_t pause;
    bool is_starved; /* the last accept() failed */
    struct control_source source;
    struct control_client *clients[CONTROL_CLIENTS_MAX];
    bool is_finishing; /* only read-only requests are served */
};

/* Takes ownership of the listening socket `fd`, and serves it. Returns 0 or -errno. `control` must
 * stay valid until the loop has run after control_close(). */
[[nodiscard]] int control_open(struct control *control, uv_loop_t *loop, int fd,
                               const struct control_source *source);

/* Sends `pack` to every client that follows the events. */
void control_publish(struct control *control, const struct pack *pack);

/* Sends the status to every client that waits for a count. */
void control_end_count(struct control *control);

bool control_is_followed(const struct control *control);

/* Stops listening, so that another daemon can start. Existing clients stay connected. */
void control_stop_listening(struct control *control);

/* Stops listening, and runs the loop until every accepted client has its reply, for at most
 * CONTROL_FINISH_MS. Only read-only requests are served. Connections not yet accepted stay queued
 * for the next engine. Close the loop's other handles first. */
void control_finish(struct control *control);

void control_close(struct control *control);
