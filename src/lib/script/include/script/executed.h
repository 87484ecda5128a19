// SPDX-License-Identifier: MIT
/*
 * executed: finds the files that a command executes, without running it: the program, its #!
 * interpreter, and whatever a shell, interpreter or wrapper is told to run. Programs that a script
 * starts cannot be known. `arguments` begins with an absolute path, and ends with nullptr.
 */
#pragma once

#include "conf/model.h"

struct executed_file {
    const char *path;    /* absolute, unless it is a name that SCRIPT_PATH lacks */
    const char *script;  /* the script whose #! line leads to this file, or nullptr */
    bool is_runner;      /* a known shell, interpreter or wrapper */
    bool is_only_read;   /* an interpreter reads the file, which therefore need not be executable */
    bool may_be_missing; /* named in inline shell code, which may work without it */
};

/* Returns false to end the search. The strings are valid only during the call. */
typedef bool executed_visitor(void *arg, const struct executed_file *file);

/* Visits each file that the command may execute. Returns false if the visitor has ended the search,
 * or if the search could not be completed. */
bool executed_visit_possible(const char *const *arguments, executed_visitor *visit, void *arg);

/* Like executed_visit_possible(), but visits only the files that the command certainly needs,
 * whether or not they exist. */
bool executed_visit_certain(const char *const *arguments, executed_visitor *visit, void *arg);

/* Returns whether this process may use each file that the command certainly needs. A wrapper's exit
 * code does not show that, because a script may exit with 126 or 127 too. May block on a file. */
bool executed_can_start(const char *const *arguments);

/* What a command is there to run, as opposed to its wrappers and interpreters. */
struct executed_script {
    const char *word;             /* a path, a program's name, or inline code */
    char name[CONF_PATH_MAX + 1]; /* for messages; never inline code, which may contain secrets */
};

/* Guesses the script from the words alone. Reads no file. */
struct executed_script executed_guess_script(const char *const *arguments);
