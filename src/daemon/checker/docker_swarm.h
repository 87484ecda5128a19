// SPDX-License-Identifier: MIT
/*
 * stack: on which nodes a swarm wants vipgossip to run. A manager finds the service among its own
 * tasks, and then lists that service's tasks, so placement constraints are respected. The requests
 * run beside the check, whose result does not depend on them.
 */
#ifndef CHECKER_DOCKER_SWARM_H
#define CHECKER_DOCKER_SWARM_H

#include "conf/conf.h"
#include "ipc/checker.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define STACK_ID_SIZE 65

struct task;

/* All zero: vipgossip is not known to be a service. */
struct stack {
    struct fetch *request; /* under way, or NULL */
    char node[STACK_ID_SIZE];
    char service[STACK_ID_SIZE];
    bool is_assumed;  /* the engine does not list tasks, so every node is taken to have one */
    uint32_t index;   /* of the last list of nodes */
    bool is_outdated; /* that list had changed */
    unsigned count;
    uint64_t keys[CONF_NODES_MAX]; /* of the nodes that have a task */
};

/* Reads the stack again if that is due. `task` is a docker check that has just listed the nodes. */
void stack_look(struct task *task);
void stack_stop(struct stack *stack);

bool stack_includes(const struct stack *stack, uint64_t key);

/* The key of a NodeID: its hash without the last two bits, never 0 [SPEC F7]. */
uint64_t nodes_key(const char *node_id);

/* Fills in index, exceptions, keys and stack of `ret`, which has none, and sets knows. NULL, or why
 * not, for people. */
const char *nodes_parse(const char *body, size_t length, const struct stack *stack,
                        struct ipc_swarm *ret);

#endif
