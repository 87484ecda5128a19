// SPDX-License-Identifier: MIT
/*
 * confine: the keeper gives up what it does not need any more, before the engine runs: capabilities
 * (privilege.h), the file system, and system calls.
 */
#ifndef KEEPER_CONFINE_H
#define KEEPER_CONFINE_H

#include <stdbool.h>

struct confine {
    bool is_witness; /* a witness needs no capability */
    bool may_kill;   /* see privilege_drop_keeper() */
};

/* Logs any restriction that the kernel lacks. Returns 0, or -1 if a required one failed. */
int confine_keeper(const struct confine *confine);

#endif
