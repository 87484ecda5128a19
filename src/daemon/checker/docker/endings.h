// SPDX-License-Identifier: MIT
/*
 * endings: remembers how the containers of each service have ended on this host. A swarm replaces a
 * task with a new container, so no single container shows a crash loop. This module does no I/O.
 */
#pragma once

#include "docker/labels.h"

#define CONTAINER_ID_SIZE 65
#define ENDINGS_MAX       (2 * VIPS_MAX)

/* The exits of one service that nobody has ordered. */
struct ending {
    struct labels labels; /* of the container that exited last */
    char container[CONTAINER_ID_SIZE];
    bool has_failed;     /* that container's exit code was not 0, or Docker restarts it */
    bool never_passed;   /* that container was replaced before its health check had passed */
    bool is_restarted;   /* its swarm has continued a loop, so even exit code 0 is a failure */
    unsigned short_runs; /* exits in a row that came soon after the start */
    uint64_t run_ns;     /* the length of the last of those runs */
    uint64_t first_ns;   /* time of the first exit */
    uint64_t last_ns;
    uint64_t missed_until_ns; /* until then the service requests its address without a container */
    uint32_t vips;            /* one bit per VIP that it so requests; set by survey.c */
};

struct endings {
    unsigned count;
    struct ending services[ENDINGS_MAX]; /* the oldest makes room for a new one */
};

struct container_exit {
    const struct labels *labels;
    const char *container; /* its ID */
    bool has_failed;
    bool never_passed;   /* as in struct ending; such a run counts as short */
    uint64_t started_ns; /* 0 if unknown */
    uint64_t now_ns;
};

/* Returns the entry of the service with this id, or nullptr. */
struct ending *endings_find(struct endings *endings, uint32_t service);

/* Notes an exit without a stop signal. */
void endings_note_exit(struct endings *endings, const struct container_exit *exit);
/* Notes that a container of the service runs, and since when. */
void endings_note_running(struct endings *endings, uint32_t service, uint64_t started_ns,
                          uint64_t now_ns);
/* Notes that the health check of such a container has passed for the first time. */
void endings_note_healthy(struct endings *endings, uint32_t service);
/* Notes that a container has been removed. nullptr stands for any, after events have been lost. */
void endings_note_removal(struct endings *endings, const char *container);
/* Forgets a service, because it has been stopped on purpose. */
void endings_forget(struct endings *endings, uint32_t service);

bool ending_is_loop(const struct ending *ending);
/* Returns when a container that started at `started_ns` has outlasted the exits of its service, or
 * 0 if they do not count against it. */
uint64_t ending_outlasted_at(const struct ending *ending, uint64_t started_ns);
