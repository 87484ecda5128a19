// SPDX-License-Identifier: MIT
/*
 * supervisor: the process between steward and checker, a fork of the steward without privilege and
 * keys. It starts the checker, starts it again after a while whenever it ends or its loop stands
 * still, and ends with the steward.
 */
#ifndef STEWARD_SUPERVISOR_H
#define STEWARD_SUPERVISOR_H

#include "launch/privilege.h"

#include "ipc/checker.h"

#include <stdbool.h>

struct supervisor {
    pid_t pid; /* 0: there is none */
    int pidfd;
    int control_fd; /* of a SOCK_SEQPACKET socketpair: a byte with a memfd is another setup, a byte
                       alone lets it retire, its end tells that the steward has ended */
};

struct supervisor_begin {
    struct ipc_checker_setup *setup;
    const struct privilege_user *user;
    const char *path; /* of the checker's executable */
    int file;         /* the same, opened when the daemon started; or -errno */
    int checker_fd;   /* the checker's end of the socketpair with the engine */
    int stops_fd;     /* to the keeper, for the checker's struct ipc_stops */
};

/* Starts supervisor and checker, and fills `ret`. 0, or -1 with the reason in the log. */
int supervisor_start(const struct supervisor_begin *begin, struct supervisor *ret);

/* Has a checker that was started for `conf` the rights that it needs for `other`, and no more? The
 * groups of a process, and its packet sockets, are those of its start. */
bool supervisor_fits(const struct privilege_user *user, const struct conf *conf,
                     const struct conf *other);

/* The running checker goes on with another setup. */
void supervisor_tell(const struct supervisor *supervisor, const struct ipc_checker_setup *setup);

/* For one that another one replaces: its checker finishes the call of the hook that runs, leaves
 * those that wait to the next one, and both end. */
void supervisor_retire(const struct supervisor *supervisor);

/* Frees what is left of a supervisor that has ended by itself. */
void supervisor_collect(struct supervisor *supervisor);

/* Once the engine has ended, the checker finishes the calls of the hook that wait. After
 * `patience_ns` supervisor, checker and what they started are killed. */
void supervisor_stop(struct supervisor *supervisor, uint64_t patience_ns);

#endif
