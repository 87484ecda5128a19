// SPDX-License-Identifier: MIT
/*
 * control: the server of the control socket (ipc/control.h). It knows requests and clients, and
 * gets the answers from its source. The number of clients, their time and the data that waits for
 * them are bounded, so that neither the engine nor another client ever waits for one.
 */
#ifndef ENGINE_CONTROL_H
#define ENGINE_CONTROL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "engine/pack.h"
#include "ipc/control.h"

enum request {
    REQUEST_PARTIAL, /* no newline yet, and still room for one */
    REQUEST_UNKNOWN, /* a line that is no request, or none within CONTROL_REQUEST_MAX bytes */
    REQUEST_STATUS,
    REQUEST_EVENTS,
    REQUEST_EVENTS_FOLLOW,
    REQUEST_DRAIN,
    REQUEST_DRAIN_FOR,
    REQUEST_UNDRAIN,
    REQUEST_RELOAD,
    REQUEST_FORGET,
    REQUEST_KEYS,
};

/*
 * What the first line of `bytes` asks for. What follows the line is ignored. `ret_name`, of
 * CONTROL_REQUEST_MAX bytes, becomes the name that the request has, or empty.
 */
enum request request_parse(const char *bytes, size_t length, char *ret_name);

struct drain_order {
    bool drained;
    const char *vip;  /* empty: the whole node */
    uint64_t keep_ms; /* for connections, where keep_connections is not set */
};

/* Reads a drain or undrain request. `ret->vip` points into `name`. False: it is malformed. */
bool request_read_drain(enum request request, const char *name, struct drain_order *ret);

/* A client is closed if it has not sent its request, or not read its answer, after this long. */
#define CONTROL_PATIENCE_MS 5000U
/* And after this long, if another client needs its place. */
#define CONTROL_HURRY_MS 1000U
/* And after this long, if the engine ends. The parent waits a second for an idle engine's end. */
#define CONTROL_FINISH_MS 500U

struct control_source {
    void (*status)(void *arg, struct pack *pack);
    void (*events)(void *arg, struct pack *pack);
    /* Drains or undrains, for the user with that id (-1: unknown). NULL, or why not. */
    const char *(*drain)(void *arg, const struct drain_order *order, int64_t uid);
    /* Starts a reload. The number that its result will have, or a later one. */
    uint64_t (*reload)(void *arg);
    /* Removes that node from an open cluster. NULL, or why not. */
    const char *(*forget)(void *arg, const char *name);
    /* Tells which keys the peers use, and probes them if `which` names a key. */
    void (*keys)(void *arg, const char *which, struct pack *pack);
    void *arg;
};

struct control_client;

#define CONTROL_CLIENTS_MAX (2 * CONTROL_PLACES_MAX) /* who asks, and who follows */

struct control {
    uv_pipe_t listener;
    struct control_source source;
    struct control_client *clients[CONTROL_CLIENTS_MAX];
    bool is_finishing; /* the source only reports, and takes no more orders */
};

/* Serves the listening socket `fd`, which becomes the server's. Returns 0 or -errno. `control` must
 * live until the loop has run after control_close(). */
int control_open(struct control *control, uv_loop_t *loop, int fd,
                 const struct control_source *source);

/* Sends `pack` to every client that follows the events. */
void control_publish(struct control *control, const struct pack *pack);

/* Does anybody follow the events? */
bool control_is_followed(const struct control *control);

/* Stops listening, so that another daemon can start; present clients stay. */
void control_retire(struct control *control);

/* Stops listening, and runs the loop until every accepted client has its answer, for at most
 * CONTROL_FINISH_MS. Orders are refused. Clients that have not been accepted stay in the socket's
 * queue for the next engine. Close the loop's other handles first. */
void control_finish(struct control *control);

void control_close(struct control *control);

#endif
