// SPDX-License-Identifier: MIT
/*
 * stored: the events that a daemon has written down (ipc/archive.h), for when it does not run and
 * somebody wants to know why.
 */
#ifndef EVENTS_STORED_H
#define EVENTS_STORED_H

#include <jansson.h>
#include <stddef.h>

struct stored_reader {
    void (*take)(void *arg, const json_t *event);
    void *arg;
};

/* Hands over each event, the oldest first. Their number; 0: there are none, or the file is not for
 * this user to read. */
size_t stored_events(const char *state_dir, const struct stored_reader *reader);

#endif
