// SPDX-License-Identifier: MIT
/*
 * Runs a program in its own session, without a shell, and reports how it ended. The first line of
 * its stdout or stderr is captured. Killing a program also kills all its descendants.
 */
#pragma once

#include "conf/conf.h"
#include "script/script.h"
#include "text/arguments.h"

#include <uv.h>

/* A program is killed if it prints more than this. No limit applies with `spares_descendants`,
 * because the output may then come from a descendant. */
#define SPAWN_PRINTED_MIB_MAX 16

/* The limit, in bytes, for a program whose whole output is captured. */
#define SPAWN_OUTPUT_MAX (64 * 1024)

/* Callers start no more programs while this many killed ones have not exited. */
#define SPAWN_LINGERING_MAX 4

enum spawn_end {
    SPAWN_EXITED,   /* `number` is the exit code */
    SPAWN_SIGNALED, /* `number` is the signal */
    SPAWN_FLOODED,  /* killed for printing too much */
};

struct spawn;

typedef void spawn_ended(void *arg, enum spawn_end end, int number, const char *first_line);

constexpr int SPAWN_NOT_STARTED = 127; /* the exit code, by the shell's convention */

struct spawn_plan {
    const char *const *arguments;   /* argv, terminated by nullptr */
    const char *const *environment; /* terminated by nullptr */
    enum arguments_scope secrets;   /* what the first line must not repeat of `arguments` */
    int (*work)(const void *arg);   /* if set, runs in the child in place of a program */
    const void *work_arg;
    const char *input;       /* text for stdin; nullptr for /dev/null */
    char *output;            /* if set, gets all output; SPAWN_OUTPUT_MAX bytes and a NUL */
    bool spares_descendants; /* descendants may run and print after the program exits */
    unsigned *lingering;     /* counts killed programs that have not exited yet */
    bool *has_started;       /* if set, shared memory that says whether the script got to run */
    const struct script_request *request; /* set by delegate_prepare() if the service runs it */
    spawn_ended *ended;                   /* called once, from the event loop */
    void *arg;
};

/* Starts a program. Returns 0 or -errno. `*ret` is valid until `ended` or spawn_kill() is
 * called. */
[[nodiscard]] int spawn_start(uv_loop_t *loop, const struct spawn_plan *plan, struct spawn **ret);

/* Kills the program and its descendants without waiting. `ended` is not called. Accepts nullptr. */
void spawn_kill(struct spawn *spawn);

/* Returns memory for spawn_plan.has_started, or nullptr with errno set. */
bool *spawn_flag_new(void);
/* Accepts nullptr. A program that is still running keeps its own mapping. */
void spawn_flag_free(bool *flag);

/* Sets the plan's `has_started`, if it has one. Async-signal-safe. */
static inline void spawn_note_start(const struct spawn_plan *plan, bool has_started)
{
    if (plan->has_started != nullptr)
        *plan->has_started = has_started;
}
