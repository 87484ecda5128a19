// SPDX-License-Identifier: MIT
/*
 * recorder: the process that keeps the engine's events over a restart (ipc/archive.h). It sends the
 * engine what the file has, and then writes each new event to it. It may wait for a disk as long as
 * it likes: the engine never waits for it, and sends again later what the socket did not take.
 *
 * It owns nothing but the open file and the socket, and ends when the engine has closed that. It is
 * no child of the keeper, and outlives it: a crash is what somebody will ask about.
 */
#ifndef STEWARD_RECORDER_H
#define STEWARD_RECORDER_H

#include "launch/privilege.h"

struct recorder {
    int alive_fd; /* of a pipe that nobody writes to, and that its end closes; 0: there is none */
};

struct recorder_begin {
    const char *path; /* of state_dir, for the log */
    int directory;    /* the same, open; or -errno */
    int fd;           /* its end of a SOCK_SEQPACKET socketpair with the engine */
    struct privilege_user user;
};

/* Starts it. Without one the daemon goes on: the log says why. */
void recorder_start(const struct recorder_begin *begin, struct recorder *ret);

/* Once the engine has ended: waits at most that long for the last events to be on the disk. What
 * hangs in a disk is left to end when it can. */
void recorder_stop(struct recorder *recorder, int patience_ms);

#endif
