// SPDX-License-Identifier: MIT
/*
 * executed: finds the files that a command executes, without running it: the program, its #!
 * interpreter, and whatever a shell, interpreter or wrapper is told to run. Programs that a script
 * starts cannot be known. `arguments` begins with an absolute path, and ends with NULL.
 */
#pragma once

#include <stdbool.h>

struct executed_file {
    const char *path;   /* absolute, unless it is a name that SCRIPT_PATH lacks */
    const char *script; /* the script whose #! line leads to this file, or NULL */
    bool is_only_read;  /* an interpreter reads the file, which therefore need not be executable */
};

/* Returns false to end the search. The strings are valid only during the call. */
typedef bool executed_visitor(void *arg, const struct executed_file *file);

/* Visits each file that the command may execute. Returns false if the visitor has ended the search,
 * or if the search could not be completed. */
bool executed_visit_possible(const char *const *arguments, executed_visitor *visit, void *arg);
