// SPDX-License-Identifier: MIT
/*
 * Tracks the containers of one service on this host from the Docker engine's lists and events. It
 * does no I/O: the caller supplies the JSON and the time.
 */
#ifndef CHECKER_DOCKER_CONTAINERS_H
#define CHECKER_DOCKER_CONTAINERS_H

#include "ipc/checker.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CONTAINERS_MAX    64 /* per service on this host; any more are ignored */
#define CONTAINER_ID_SIZE 65

/* Ordered from best to worst. */
enum container_state {
    CONTAINER_HEALTHY,
    CONTAINER_RUNNING, /* running, with no known health check */
    CONTAINER_STARTING,
    CONTAINER_UNHEALTHY,
    CONTAINER_PAUSED,
    CONTAINER_STOPPING,
};

struct container {
    char id[CONTAINER_ID_SIZE];
    enum container_state state;  /* from the list and the events */
    enum container_state health; /* from inspection; used if `state` is CONTAINER_RUNNING */
    bool is_inspected;
    int stop_signal;          /* custom stop signal, or 0 */
    uint64_t stop_timeout_ns; /* from the stop signal to SIGKILL */
    uint64_t serves_at_ns;    /* when it is assumed ready, if it has no health check */
    uint64_t stops_until_ns;  /* counts as stopping until then, even if listed as running */
};

struct containers {
    struct container all[CONTAINERS_MAX];
    unsigned count;
    bool is_listed;               /* at least one list has been received */
    char similar[IPC_DETAIL_MAX]; /* a local service whose name contains the configured one */
};

struct containers_input {
    const char *name; /* Swarm service, Compose service or container */
    const char *json;
    size_t length;
    uint64_t now_ns;
};

/* Docker ANDs the filters of a request, so each way of matching a name needs a separate request. */
enum containers_query {
    CONTAINERS_OF_SWARM,
    CONTAINERS_OF_COMPOSE,
    CONTAINERS_BY_NAME,
    CONTAINERS_QUERIES,
    CONTAINERS_SIMILAR = CONTAINERS_QUERIES, /* for containers_take_similar() */
};

#define CONTAINERS_PATH_SIZE 512
/* Writes the request path for a query, including its filter. */
void containers_path(enum containers_query query, const char *name,
                     char ret[static CONTAINERS_PATH_SIZE]);

/* Adds the reply to one query to `next`, carrying over what `before` knows about the containers.
 * Returns false if the reply is not a list. */
bool containers_add_list(struct containers *next, struct containers *before,
                         const struct containers_input *input);

/* Searches a reply for a service whose name contains the configured one. */
void containers_take_similar(struct containers *containers, const struct containers_input *input);

/* Applies a line of /events. Returns true if it concerns the service, which makes the list
 * stale. */
bool containers_take_event(struct containers *containers, const struct containers_input *input);

/* Returns the first container whose details are missing, or NULL. */
struct container *containers_uninspected(struct containers *containers);

/* Marks for inspection the containers whose health is known only from their details. Podman's list
 * omits health, and its events may lag by one health check or be disabled. */
void containers_expire_health(struct containers *containers);

/* Applies the reply to /containers/ID/json. An unusable reply only sets `is_inspected`. */
void containers_take_details(struct container *container, const char *json, size_t length);

struct containers_verdict {
    bool serves;
    uint64_t wait_ns; /* time until a new container counts as ready; 0 if there is none */
    char detail[2 * IPC_DETAIL_MAX];
};
struct containers_verdict containers_judge(const struct containers *containers, const char *name,
                                           uint64_t now_ns);

#endif
