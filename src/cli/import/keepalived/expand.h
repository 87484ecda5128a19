// SPDX-License-Identifier: MIT
/*
 * expand: keepalived's preprocessor. It handles comments, include, conditional lines (@ID),
 * definitions and sequences, and builds a tree of statements from the rest.
 *
 * A file with @ID lines differs from host to host, so it is read once for each ID.
 */
#pragma once

#include "base/input.h"
#include "base/note.h"
#include "keepalived/tree.h"

#define IDS_MAX         64
#define DEFINITIONS_MAX 512

struct definition {
    const char *name;
    const char *value; /* may have several lines */
};

struct definitions {
    unsigned count;
    bool is_full; /* a definition did not fit */
    struct definition all[DEFINITIONS_MAX];
};

struct expand {
    struct notes *notes;
    struct tree tree;
    const char *id;           /* host name to match @ID lines against; "" matches none */
    const char *const *given; /* the files on the command line */
    size_t given_count;
    struct include_base base;
    const struct included *included;
    struct definitions definitions;
    unsigned line_count;     /* lines that expansion has produced */
    unsigned include_visits; /* the sum of include_files.visits */
    unsigned depth;
    bool is_local;            /* the file belongs to the host that import runs on */
    bool has_no_lines;        /* the text is generated, so line numbers are omitted */
    const char *ids[IDS_MAX]; /* every ID seen in @ID or @^ID */
    unsigned id_count;
};

void expand_init(struct expand *expand, struct notes *notes, const char *id);

/* Parses `text`, which source_clean() returned for the file `name`. Past a limit, or at a
 * misprint in an include, it stops and calls note_refuse(). */
void expand_read(struct expand *expand, const char *name, const char *text);

/* Reads and parses a file, as `include` does. */
void expand_read_file(struct expand *expand, const char *path);
