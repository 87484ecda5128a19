// SPDX-License-Identifier: MIT
/*
 * stack: on which nodes a swarm wants vipgossip to run. A manager finds the service among its own
 * tasks, and then lists that service's tasks, so placement constraints are respected. The requests
 * run beside the check, whose result does not depend on them.
 */
#ifndef CHECKER_DOCKER_SWARM_H
#define CHECKER_DOCKER_SWARM_H

#include "docker.h"

#include "ipc/checker.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define STACK_ID_SIZE 65

/* All zero: vipgossip is not known to be a service. */
struct stack {
    const struct docker *docker;
    struct fetch *request; /* under way, or NULL */
    char node[STACK_ID_SIZE];
    char service[STACK_ID_SIZE];
    bool is_assumed;  /* the engine does not list tasks, so every node is taken to have one */
    uint32_t index;   /* of the last list of nodes */
    bool is_outdated; /* that list had changed */
    unsigned count;
    uint64_t keys[CONF_NODES_MAX]; /* of the nodes that have a task */
};

/* Lists the tasks again if `is_forced`, or if the node list has changed. To be called with the
 * index of each node list. */
void stack_refresh(struct stack *stack, uint32_t index, bool is_forced);

/* The key of a NodeID: its hash without the last two bits, never 0 [SPEC F7]. */
uint64_t nodes_key(const char *node_id);

/* Fills in index, exceptions, keys and stack of `ret`, which has none, and sets knows. NULL, or why
 * not, for people. */
const char *nodes_parse(const char *body, size_t length, const struct stack *stack,
                        struct ipc_swarm *ret);

#endif
