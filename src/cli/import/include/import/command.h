// SPDX-License-Identifier: MIT
/* import: converts keepalived's configuration into a vipgossip.conf. */
#pragma once

#include "shared/invocation.h"

#include <stddef.h>
#include <stdio.h>

enum import_result {
    IMPORT_DONE = 0,
    IMPORT_REVIEW = 1, /* the result differs from keepalived, and the notes say how */
    IMPORT_FAILED = 2, /* nothing was written */
};

struct import_file {
    const char *name; /* shown in messages; "-" for `stream` */
    FILE *stream;     /* nullptr: open the file `name` */
};

/* Writes the configuration to `out`, and notes and errors to `err`. */
enum import_result import_files(const struct import_file *files, size_t count, FILE *out,
                                FILE *err);

int import_command(const struct invocation *invocation);
