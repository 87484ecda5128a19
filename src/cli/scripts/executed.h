// SPDX-License-Identifier: MIT
/*
 * executed: the files that a command executes: its program, the interpreter in a "#!" line, and
 * what a shell, an interpreter or a wrapper such as env is told to run. What a script starts in
 * turn cannot be known.
 */
#ifndef SCRIPTS_EXECUTED_H
#define SCRIPTS_EXECUTED_H

#include <limits.h>
#include <pwd.h>
#include <stdbool.h>

/* Returns true if ownership_protects() each of them. Otherwise `ret` is the path that is writable
 * or missing. `arguments` ends with NULL. */
bool executed_is_protected(const char *const *arguments, const struct passwd *user,
                           char ret[static PATH_MAX]);

#endif
