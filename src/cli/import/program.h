// SPDX-License-Identifier: MIT
/*
 * program: a command line of keepalived as a program with arguments, and what a check of
 * vipgossip.conf asks in its place.
 */
#ifndef IMPORT_PROGRAM_H
#define IMPORT_PROGRAM_H

#include "pool.h"

#define PROGRAM_WORDS_MAX 60 /* vipgossip.conf has 64 */

struct program {
    const char *key;                           /* "exec", "process", "tcp", "docker" */
    const char *values[PROGRAM_WORDS_MAX + 1]; /* ended by NULL */
    const char *advice;                        /* what to know of it, NULL: nothing */
};

/* The command line as a check. False: it is empty. */
bool program_of_check(struct pool *pool, const char *line, struct program *ret);

/* Has it something that /bin/sh may not know? */
bool program_needs_bash(const char *line);

/* The command line as a shell takes it, quoted where it has to be. */
const char *program_for_shell(struct pool *pool, const char *line);

/* The same for a check, which asks for a process in a way that needs no privileges. */
const char *program_for_check(struct pool *pool, const char *line);

/* Does it call only programs that work for any user? What a script does cannot be seen. */
bool program_is_plain(struct pool *pool, const char *line);

#endif
