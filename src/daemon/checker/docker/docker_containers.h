// SPDX-License-Identifier: MIT
/*
 * Tracks containers on this host from the Docker engine's replies and events. It does no I/O: the
 * caller supplies the JSON and the time. An event can only make a container's state worse, and a
 * reply is ignored if its request is older than the container's last event. Docker updates its list
 * only after it has sent an event, so a list that contradicts the event is requested again.
 */
#pragma once

#include "base/probes.h"
#include "docker/endings.h"

#include "common/span.h"
#include "ipc/checker.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* A container whose ports cannot be tested is assumed to listen this long after its start. */
#define CONTAINER_SETTLE_NS NS_PER_S

#define CONTAINERS_NAME_SIZE 401
#define CONTAINERS_PATH_SIZE 512
/* More than the largest list can hold, so that no container crowds out another. */
#define CONTAINERS_MAX 65536

/* Ordered from best to worst. */
enum container_state {
    CONTAINER_HEALTHY,
    CONTAINER_RUNNING, /* running, with no known health check */
    CONTAINER_STARTING,
    CONTAINER_UNHEALTHY,
    CONTAINER_PAUSED,
    CONTAINER_STOPPING,
};

/* What can be looked up about a container, in order of urgency. */
enum container_fact {
    CONTAINER_ENTRY,    /* its entry in the list */
    CONTAINER_IMAGE,    /* the labels of its image */
    CONTAINER_GATEWAY,  /* its endpoint on docker_gwbridge */
    CONTAINER_NETWORKS, /* the list of all networks */
    CONTAINER_DETAILS,  /* its stop signal, start time and Podman's health; stored as `true` */
    CONTAINER_FACTS,
};

struct container {
    struct container *next;
    char id[CONTAINER_ID_SIZE];
    /* nullptr if unknown, or the HTTP status if Docker has refused the request. A container without
     * an entry is only kept to outdate the replies that are under way. */
    json_t *facts[CONTAINER_FACTS];
    unsigned wanted_facts;   /* one bit per fact that the owner of the table needs */
    unsigned outdated_facts; /* one bit per fact that is missing or may have changed */
    uint64_t retry_ns;       /* no lookup starts before this time */
    uint64_t backoff_ns;
    uint64_t unanswered_ns;  /* since when a lookup has had no reply, or 0 */
    uint64_t event_ns;       /* time of the last event */
    uint64_t listed_ns;      /* when the last request for its entry was sent */
    unsigned lagging_states; /* one bit per listed state that contradicts the last event */
    uint64_t
        lags_until_ns;     /* until then, such a list is taken to lag behind; 0: it has caught up */
    json_t *left_networks; /* has a key for each network that it has been disconnected from */

    enum container_state state;  /* from the list and the events */
    enum container_state health; /* from the details; used if `state` is CONTAINER_RUNNING */
    bool has_exited;             /* since its last known start */
    bool has_crashed;            /* it has exited without a stop signal, so Docker may restart it */
    bool is_condemned;           /* its swarm is stopping it because it is unhealthy */
    uint64_t interrupted_until_ns; /* until then, an exit is the result of Ctrl-C */
    bool has_health_check;         /* from the details */
    bool has_fixed_port;           /* from the details: a host port was given, not picked */
    int stop_signal;               /* custom stop signal, or 0 */
    uint32_t run;                  /* from the details: changes with each start; 0 if unknown */
    uint64_t started_ns;           /* 0 if it ran before the first list */
    uint64_t seen_ns;              /* when it was added to the table or last started */
    /* The time of its stop signal or exit, or 0. It counts as stopping until it restarts, even if
     * listed as running: Swarm and `docker stop -t` do not reveal how long it may take. */
    uint64_t stopped_ns;

    /* For survey.c and tenants.c. */
    struct labels labels;
    uint32_t vips;        /* one bit per VIP that the container can serve */
    uint32_t egress_vips; /* one bit per VIP from which it has connected out */
    struct probe_result probed;
    enum tenant_health grade;
    enum stopping stopping; /* counts only after its stop signal */
    uint8_t shortfall;      /* see enum shortfall */
    bool is_crashing;       /* its service keeps failing, and it has yet to outlast that */
    bool is_starting;       /* its grade is expected to improve soon */
    bool is_refused;        /* its ports could not be mapped */
    bool was_healthy;       /* its health check has passed at some time */
    bool has_served;        /* it has taken connections, and has not exited since */
};

struct containers {
    /* A Swarm service, a Compose service or a container. If empty, the table is for pools, and has
     * the containers with a label that is meant for vipgossip. */
    char name[CONTAINERS_NAME_SIZE];
    struct container *first; /* the latest addition */
    unsigned count;
    struct endings endings;       /* only for pools */
    bool is_listed;               /* at least one listing has ended */
    char similar[IPC_DETAIL_MAX]; /* a local service whose name contains `name` */
};

struct containers_reply {
    long status; /* 0: no reply */
    const char *json;
    size_t length;
    uint64_t sent_ns;
    uint64_t now_ns;
};

/* Docker ANDs the filters of a request, so each way of matching a name needs a separate request. */
enum containers_query {
    CONTAINERS_OF_SWARM,
    CONTAINERS_OF_COMPOSE,
    CONTAINERS_BY_NAME,
    CONTAINERS_QUERIES,
    CONTAINERS_SIMILAR = CONTAINERS_QUERIES, /* for containers_find_similar() */
};

/* Writes the request path for a query. An empty name lists all containers, because no filter finds
 * a misspelt label. */
void containers_query_path(enum containers_query query, const char *name,
                           char ret[static CONTAINERS_PATH_SIZE]);

/* Applies the reply to one query. Returns false if it is not a list. */
bool containers_apply_list(struct containers *containers, const struct containers_reply *reply);
/* Removes the containers that none of the queries sent at `sent_ns` has found. */
void containers_end_listing(struct containers *containers, uint64_t sent_ns);
void containers_free(struct containers *containers);

/* Searches a reply for a service whose name contains the configured one. An exited task of the
 * configured service shows instead that the name is right. */
void containers_find_similar(struct containers *containers, const char *json, size_t length);

/* Applies an event. Returns true if it concerns a container, whose entry is then due. */
bool containers_apply_event(struct containers *containers, const json_t *event, uint64_t now_ns);
/* Lets the next list overrule past events, because the stream has ended. A stop signal stands if
 * the container's details can reveal a restart. */
void containers_forget_events(struct containers *containers);

/* Outdates the details of the containers whose health is known only from them. Podman's list omits
 * health, and its events may lag by one health check or be disabled. */
void containers_expire_health(struct containers *containers);

/* Returns one bit for each fact that has to be looked up. */
unsigned container_due_facts(const struct container *container);
/* Writes the request path for a fact that is due. */
void container_fact_path(const struct container *container, enum container_fact fact,
                         char ret[static CONTAINERS_PATH_SIZE]);
/* Returns that path in general terms, for messages. */
const char *container_fact_name(enum container_fact fact);
/* Applies the reply to that request. Returns false if Docker's reply with the entry is unusable. */
bool containers_apply_fact(struct containers *containers, const char *id, enum container_fact fact,
                           const struct containers_reply *reply);

/* Returns the endpoints in its entry, by the name of their network, or nullptr. */
json_t *container_networks(const struct container *container);

/* Returns the name in its entry, or its ID. */
const char *container_name(const struct container *container);
/* Returns the time from which the status points out that the container still runs after its stop
 * signal, or UINT64_MAX if it has had none or has exited. */
uint64_t container_lingers_at(const struct container *container);

/* Returns the state, including the health from the details. */
enum container_state container_state(const struct container *container);
