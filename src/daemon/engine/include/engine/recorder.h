// SPDX-License-Identifier: MIT
/*
 * recorder: the engine's end of the socket to the process that keeps the events over a restart
 * (steward/recorder.h). That one may hang in a disk: what the socket does not take is sent later,
 * for the events remember what the recorder has.
 */
#ifndef ENGINE_RECORDER_H
#define ENGINE_RECORDER_H

#include <uv.h>

#include "engine/events.h"

struct recorder {
    uv_poll_t poll;
    int fd; /* -1: there is none, or it has ended */
    struct events *events;
};

/* Takes the events of earlier runs as they come. `fd`, which stays the caller's, may be -1. Returns
 * 0 or -errno. */
int recorder_open(struct recorder *recorder, uv_loop_t *loop, int fd, struct events *events);
void recorder_close(struct recorder *recorder);

/* Sends what it does not have yet, as far as it takes that now. */
void recorder_tell(struct recorder *recorder);

#endif
