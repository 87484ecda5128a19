// SPDX-License-Identifier: MIT
/*
 * vipgossip-state: the only process that writes to state_dir. It sends the engine the events of
 * earlier runs, and then stores events, orders to drain and members. It may wait for a disk: the
 * engine never waits for it, and sends again later what a socket did not take.
 *
 * It ends when the engine has ended and everything is written. It outlives a parent that is killed,
 * because a crash is what somebody will ask about.
 */
#ifndef STATE_PROCESS_H
#define STATE_PROCESS_H

#include "launch/privilege.h"

struct state_setup {
    const char *path;    /* of state_dir */
    const char *cluster; /* its name */
    int directory;       /* the same, open; or -errno */
    int events_fd;       /* a socketpair with the engine, see ipc/archive.h */
    int drained_fd;      /* another one, see ipc/state.h */
    int alive_fd;        /* see ipc/alive.h */
    bool recalls;        /* false: it replaces a process that has sent the earlier events */
    struct privilege_user user;
};

/* Runs the process, in a fork. Returns its exit code: 0 once the engine has ended. */
int state_main(const struct state_setup *setup);

#endif
