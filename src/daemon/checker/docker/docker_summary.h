// SPDX-License-Identifier: MIT
/* Derives the result of a container check from its table of containers. */
#pragma once

#include "docker/docker_containers.h"

struct containers_summary {
    bool serves;
    bool is_pending;  /* lookups are still due, and may change the summary */
    bool is_global;   /* a container is a task of a global Swarm service */
    bool lingers;     /* `detail` names a container that is past container_lingers_at() */
    unsigned count;   /* of the service's containers */
    uint64_t wait_ns; /* time until a new container counts as ready; 0 if there is none */
    char detail[2 * IPC_DETAIL_MAX];
};
/* Judges the table of a container check. */
struct containers_summary containers_judge(const struct containers *containers, uint64_t now_ns);
