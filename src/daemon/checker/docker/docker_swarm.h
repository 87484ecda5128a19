// SPDX-License-Identifier: MIT
/*
 * Reads a swarm's node list, and finds the nodes on which the swarm schedules vipgossip. On a
 * manager, it looks up the vipgossip service among the local tasks and then lists all tasks of that
 * service, so placement constraints are respected. These requests run alongside the docker check
 * and do not affect its result.
 */
#pragma once

#include "docker/docker.h"

#include "ipc/checker.h"

#include <stddef.h>
#include <stdint.h>

#define STACK_ID_SIZE 65

/* Where vipgossip runs as a Swarm service. All zeros means that no such service is known. */
struct stack {
    const struct docker *docker;
    struct fetch *request; /* in progress, or nullptr */
    char node[STACK_ID_SIZE];
    char service[STACK_ID_SIZE];
    bool is_assumed;  /* tasks cannot be listed, so every node is assumed to have one */
    uint32_t index;   /* version index of the last node list */
    bool is_outdated; /* the node list has changed since the tasks were listed */
    unsigned count;
    uint64_t keys[NODES_MAX]; /* the nodes that have a task */
};

/* Lists the tasks again if `is_forced` or the node list has changed. Call it for each node list. */
void stack_refresh(struct stack *stack, uint32_t index, bool is_forced);

/* Returns the key of a NodeID: its hash with the low two bits cleared, never 0 [SPEC F7]. */
uint64_t nodes_key(const char *node_id);

/* Parses a reply to /nodes into the zeroed `ret`. Returns nullptr, or an error message. */
const char *nodes_parse(const char *body, size_t length, const struct stack *stack,
                        struct ipc_swarm *ret);
