// SPDX-License-Identifier: MIT
/*
 * containers: the containers of one service on this host, as the Docker engine lists them and as
 * its events change them. No I/O: the caller brings the engine's JSON and the time.
 */
#ifndef CHECKER_DOCKER_CONTAINERS_H
#define CHECKER_DOCKER_CONTAINERS_H

#include "ipc/checker.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CONTAINERS_MAX    64 /* of one service on one host; more are not looked at */
#define CONTAINER_ID_SIZE 65

/* From best to worst. */
enum container_state {
    CONTAINER_HEALTHY,
    CONTAINER_RUNNING, /* it has no health check */
    CONTAINER_STARTING,
    CONTAINER_UNHEALTHY,
    CONTAINER_PAUSED,
    CONTAINER_STOPPING,
};

struct container {
    char id[CONTAINER_ID_SIZE];
    enum container_state state;  /* by the list and the events */
    enum container_state health; /* by the details, for a list without it; or CONTAINER_RUNNING */
    bool is_inspected;
    int stop_signal;          /* 0: only SIGTERM and SIGKILL stop it */
    uint64_t stop_timeout_ns; /* from the stop signal to SIGKILL */
    uint64_t serves_at_ns;    /* without a health check it gets time to open its ports */
    uint64_t stops_until_ns;  /* the engine lists it as running while it stops */
};

/* All 0 at first. */
struct containers {
    struct container all[CONTAINERS_MAX];
    unsigned count;
    bool is_listed;               /* a list has been taken */
    char similar[IPC_DETAIL_MAX]; /* another service here whose name contains the wanted one */
};

struct containers_input {
    const char *name; /* of the Swarm service, Compose service or container */
    const char *json;
    size_t length;
    uint64_t now_ns;
};

/* The engine ANDs the filters of one request, so each way to match a name needs its own. */
enum containers_query {
    CONTAINERS_OF_SWARM,
    CONTAINERS_OF_COMPOSE,
    CONTAINERS_BY_NAME,
    CONTAINERS_QUERIES,
    CONTAINERS_SIMILAR = CONTAINERS_QUERIES, /* for containers_take_similar() */
};

#define CONTAINERS_PATH_SIZE 512
/* Writes the path and the filter of a request. */
void containers_path(enum containers_query query, const char *name,
                     char ret[static CONTAINERS_PATH_SIZE]);

/* Adds the answer to one query to `next`, with what `before` knows of its containers. False: it is
 * no list. */
bool containers_add_list(struct containers *next, struct containers *before,
                         const struct containers_input *input);

/* Looks in the answer for a service whose name contains the wanted one. */
void containers_take_similar(struct containers *containers, const struct containers_input *input);

/* Takes a line of /events. True: it concerns the service, so the list has to be fetched again. */
bool containers_take_event(struct containers *containers, const struct containers_input *input);

/* Returns the first container whose details are missing, or NULL. */
struct container *containers_uninspected(struct containers *containers);

/* Makes those containers uninspected whose health only their details tell. Podman's list has no
 * health, and its events may lag by one health check or be turned off. */
void containers_expire_health(struct containers *containers);

/* Takes the answer to /containers/ID/json. An answer without details changes nothing else than
 * `is_inspected`. */
void containers_take_details(struct container *container, const char *json, size_t length);

struct containers_verdict {
    bool serves;
    uint64_t wait_ns; /* until one serves without a further event; 0: none will */
    char detail[2 * IPC_DETAIL_MAX];
};
struct containers_verdict containers_judge(const struct containers *containers, const char *name,
                                           uint64_t now_ns);

#endif
