// SPDX-License-Identifier: MIT
/*
 * sequence: keepalived's ~SEQ(NAME, FIRST, STEP, LAST) and ~LST(NAME, VALUE, ...): the rest of the
 * line is read once for each value of the names.
 */
#ifndef IMPORT_SEQUENCE_H
#define IMPORT_SEQUENCE_H

#include "define.h"

#define SEQUENCE_NAMES_MAX 8

struct sequence {
    const char *names[SEQUENCE_NAMES_MAX];
    unsigned name_count;
    const char *rest;   /* of the line */
    const char *values; /* of a list: the next ones; NULL: numbers */
    bool is_hexadecimal;
    long next;
    long step;
    long last;
};

/* Takes the beginning of `line` apart. False: it is neither of the two, or not as they are. */
bool sequence_begin(struct sequence *ret, const struct definitions *definitions, struct pool *pool,
                    const char *line);

/* Defines the names for the next turn. False: there is none. */
bool sequence_next(struct sequence *sequence, struct definitions *definitions, struct pool *pool);

#endif
