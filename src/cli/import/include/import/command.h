// SPDX-License-Identifier: MIT
/*
 * import: a vipgossip.conf out of the files of keepalived.
 *
 * The way of a file: source (bytes as text) -> expand (include, @ID, definitions, sequences) ->
 * tree (statements) -> plan (nodes, VIPs, checks, scripts of all files together) -> write.
 */
#ifndef IMPORT_COMMAND_H
#define IMPORT_COMMAND_H

#include "shared/invocation.h"

#include <stddef.h>
#include <stdio.h>

enum import_result {
    IMPORT_DONE = 0,
    IMPORT_REVIEW = 1, /* the result differs from keepalived, and the notes say how */
    IMPORT_FAILED = 2, /* nothing was written */
};

struct import_file {
    const char *name; /* as messages call it; "-" is `stream` */
    FILE *stream;     /* NULL: the file of that name is read */
};

/* Writes the configuration to `out`, and what is to be said of it to `err`. */
enum import_result import_files(const struct import_file *files, size_t count, FILE *out,
                                FILE *err);

/* Runs `vipgossip import`. Returns the exit code. */
int import_command(const struct invocation *invocation);

#endif
