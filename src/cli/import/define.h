// SPDX-License-Identifier: MIT
/* define: keepalived's definitions, $NAME=VALUE, and what stands where they are used. */
#ifndef IMPORT_DEFINE_H
#define IMPORT_DEFINE_H

#include "pool.h"

#define DEFINITIONS_MAX 512
#define LINE_BYTES_MAX  16384 /* of a line with everything replaced; keepalived takes 1024 */

struct definition {
    const char *name;
    const char *value; /* its lines are separated by newlines */
};

struct definitions {
    unsigned count;
    struct definition all[DEFINITIONS_MAX];
};

void define_set(struct definitions *definitions, const char *name, const char *value);

/* Is `line` a definition? Then it is taken. */
bool define_take(struct definitions *definitions, struct pool *pool, const char *line);

/*
 * `line` with all that is defined replaced, as often as it takes, up to the end of its first line:
 * what a definition of several lines adds is to be read line by line. `line` itself if nothing is.
 */
const char *define_replace(const struct definitions *definitions, struct pool *pool,
                           const char *line);

#endif
