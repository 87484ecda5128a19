// SPDX-License-Identifier: MIT
/*
 * program: keepalived's scripts. Splits a command as keepalived does, finds its user, and finds a
 * built-in check that can replace it.
 */
#pragma once

#include "plan/plan.h"
#include "plan/reliance.h"
#include "plan/stops.h"
#include "plan/words.h"

#include <stdint.h>

/* The place where the configuration names a script. */
struct program_site {
    const struct statement *statement; /* KEYWORD "COMMAND" [USER [GROUP]] */
    const struct statement *user;      /* the `user` line of a vrrp_script, or nullptr */
    unsigned node;
    bool is_check;
};

struct program {
    struct words words; /* the command, split as keepalived does */
    const char **exec;  /* the command for vipgossip.conf, with an absolute path */
    const char *user;   /* nullptr: the program needs no privileges */
    bool runs_ping;
    struct reliance reliance;
    bool is_suspect; /* it cannot be read here, and scripts of its kind often stop keepalived */
};

/* Splits the command of `statement`, and searches its scripts. Returns false if it cannot be split.
 * Fills in neither `exec` nor `user`. */
bool program_search(struct plan *plan, const struct statement *statement, struct program *ret);

/* Returns the script that the command runs, directly or in a shell, or else its program. */
const char *program_script(const struct program *program);

/* Returns the keyword, the program and the section of a statement, but no argument. */
const char *program_quote(struct plan *plan, const struct statement *statement);

bool program_may_stop(const struct program *program);

/* Finds the commands that plainly stop or start keepalived, as `migrate prepare` does. */
struct stops program_find_stops(const struct program *program, enum stops_scope scope);

/* Converts a script. Returns false, after adding a note, if keepalived would not run it or it
 * cannot be converted. */
bool program_read(struct plan *plan, const struct program_site *site, struct program *ret);

/* If the program has a user, adds a note that it needs vipgossip-scripts to run as that user. */
void program_note_user(struct plan *plan, const struct program *program, const struct place *place);

struct builtin_check {
    const char *key; /* "process", "tcp" or "http" */
    const char *value;
    bool accepts_any_status; /* http: curl without --fail */
    bool is_insecure;        /* http: curl --insecure */
    int64_t timeout_ms;      /* the command's own limit; 0: none */
};

/* Finds a built-in check that is equivalent to the command. Returns false if there is none. */
bool builtin_find(struct arena *arena, const struct words *words, struct builtin_check *ret);
