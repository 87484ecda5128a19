// SPDX-License-Identifier: MIT
/*
 * stack: on which nodes a swarm wants vipgossip to run. A manager finds the service among its own
 * tasks, and then lists that service's tasks, so placement constraints are respected. The requests
 * run beside the check, whose result does not depend on them.
 */
#ifndef CHECKER_STACK_H
#define CHECKER_STACK_H

#include "conf/conf.h"

#include <stdbool.h>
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

#endif
