// SPDX-License-Identifier: MIT
/* own_file: the file that import converts if the command names none. */
#pragma once

#include <limits.h>
#include <stdbool.h>
#include <stdio.h>

struct own_file {
    long pid; /* of the keepalived that reads it, or 0 if none runs */
    char path[PATH_MAX];
};

/* Finds the file, and reports the choice to `err` unless it is the usual one. Returns false, after
 * a message, if a keepalived runs on a file that cannot be found. */
bool own_file_find(FILE *err, struct own_file *ret);
