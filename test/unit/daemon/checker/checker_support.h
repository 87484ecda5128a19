// SPDX-License-Identifier: MIT
/* The checker in a child of the test, whose end of the engine's socket the test has. */
#ifndef CHECKER_SUPPORT_H
#define CHECKER_SUPPORT_H

#include "checker/checker.h"
#include "common/span.h"

#include <sys/types.h>

struct run {
    struct ipc_setup setup;
    int engine; /* this end */
    int parent; /* likewise */
    int keeper; /* likewise */
    int alive;  /* the checker's timer */
    pid_t pid;
};

/* One node, n1, and no check. */
struct run *new_run(void);
void add_word(struct conf *conf, struct conf_words *words, const char *text);
/* One that is run every 100 ms. */
struct conf_check *add_check(struct run *run, enum conf_check_kind kind, const char *target);
void start(struct run *run);
struct ipc_result next_result(const struct run *run);
/* The index of the check that it is about. */
unsigned check_of(const struct ipc_result *result);
/* What was said of the swarm before the next result, which `ret` gets; the last, if more was.
 * Without a name of a check: nothing was. */
struct ipc_swarm next_swarm(const struct run *run, struct ipc_result *ret);
/* Closes the engine's end; the checker ends with 0. `run` is gone. */
void finish(struct run *run);

#endif
