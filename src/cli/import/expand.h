// SPDX-License-Identifier: MIT
/*
 * expand: a file of keepalived with all that its language has beside words: comments, include,
 * lines for one host (@ID), definitions, sequences. What is left is a tree of statements.
 *
 * A file with lines for several hosts says something else on each: it is read once for every ID.
 */
#ifndef IMPORT_EXPAND_H
#define IMPORT_EXPAND_H

#include "input.h"
#include "note.h"

#define IDS_MAX         64
#define DEFINITIONS_MAX 512

struct definition {
    const char *name;
    const char *value; /* its lines are separated by newlines */
};

struct definitions {
    unsigned count;
    struct definition all[DEFINITIONS_MAX];
};

struct expand {
    struct notes *notes;
    struct tree tree;
    const char *id; /* of the host that the file is read for; "" for one that is not named */
    const char *const *given; /* files that are read anyway, and need not be found here */
    size_t given_count;
    const char *directory; /* of the file that is read; NULL: it includes nothing */
    const struct included *included;
    struct definitions definitions;
    unsigned line_count; /* made by definitions and sequences */
    unsigned depth;
    bool is_local;            /* the file belongs to the host that import runs on */
    bool is_too_long;         /* with everything expanded */
    bool has_no_lines;        /* the text was made out of another one: its lines say nothing */
    const char *ids[IDS_MAX]; /* all that lines are for, or not for */
    unsigned id_count;
};

void expand_init(struct expand *expand, struct notes *notes, const char *id);

/* Reads `text`, which source.h gave, of the file `name`. */
void expand_read(struct expand *expand, const char *name, const char *text);

#endif
