// SPDX-License-Identifier: MIT
/*
 * kept: the events that a daemon has written down (ipc/archive.h), for when it does not run and
 * somebody wants to know why.
 */
#ifndef TOOL_KEPT_H
#define TOOL_KEPT_H

#include <jansson.h>
#include <stddef.h>

struct kept_reader {
    void (*take)(void *arg, const json_t *event);
    void *arg;
};

/* Hands over each event, the oldest first. Their number; 0: there are none, or the file is not for
 * this user to read. */
size_t kept_events(const char *state_dir, const struct kept_reader *reader);

#endif
