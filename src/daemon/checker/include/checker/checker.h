// SPDX-License-Identifier: MIT
/*
 * checker: the process that checks whether this node is fit to serve, and calls the hook. It has no
 * privilege and decides nothing: each result goes to the engine, whose core counts them. A check
 * may hang, flood, fork or die: it ends with its timeout and affects no other.
 */
#ifndef CHECKER_CHECKER_H
#define CHECKER_CHECKER_H

#include "ipc/checker.h"

struct checker_descriptors {
    int engine;  /* IPC_CHECKER_FD_ENGINE */
    int conf;    /* IPC_CHECKER_FD_CONF; closed */
    int parent;  /* IPC_CHECKER_FD_PARENT */
    int keeper;  /* IPC_CHECKER_FD_KEEPER */
    int gateway; /* IPC_CHECKER_FD_GATEWAY */
    int alive;   /* IPC_CHECKER_FD_ALIVE */
};

/* Runs until the engine has closed its end and the hook is told everything; or the parent has
 * told it to retire, and the call of the hook that runs has ended. The exit code of the process: 0
 * then, 1 otherwise, with the reason in the log. */
int checker_run(const struct checker_descriptors *descriptors);

#endif
