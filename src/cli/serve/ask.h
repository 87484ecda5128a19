// SPDX-License-Identifier: MIT
/*
 * ask: one conversation on the daemon's control socket (ipc/control.h) that never waits.
 */
#ifndef SERVE_ASK_H
#define SERVE_ASK_H

#include <jansson.h>
#include <uv.h>

/* Why a conversation ended, for people. */
struct ask_failure {
    char problem[512];
    const char *remedy; /* a string literal */
};

/* Who asks. None of it is called before ask_start() has returned. */
struct ask_listener {
    void (*opened)(void *arg);               /* the daemon has the question; or NULL */
    void (*value)(void *arg, json_t *value); /* the value is the listener's */
    void (*end)(void *arg, const struct ask_failure *why); /* the last call */
    void *arg;
};

struct ask;

/*
 * Sends `request` to the socket at `path`. With `wait_ms` the whole answer has to come within that
 * time, with 0 it takes as long as it likes. NULL without memory.
 */
struct ask *ask_start(uv_loop_t *loop, const char *path, const char *request, unsigned wait_ms,
                      const struct ask_listener *listener);

/* Ends it without a further call. Not to be called after `end`. */
void ask_stop(struct ask *ask);

#endif
