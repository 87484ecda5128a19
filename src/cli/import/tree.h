// SPDX-License-Identifier: MIT
/*
 * tree: a configuration of keepalived as statements: words, and the statements of a block in
 * braces. What a word means is none of its business.
 */
#ifndef IMPORT_TREE_H
#define IMPORT_TREE_H

#include "pool.h"

#define LINE_BYTES_MAX 16384 /* after expansion; keepalived accepts 1024 */

/* Where something stands. */
struct place {
    const char *file;
    int line;
};

struct statement {
    struct place place;
    const char *text;         /* as written, without a comment */
    const char *const *words; /* without quotes; at least the first, which is the keyword */
    unsigned word_count;
    struct statement *parent;
    struct statement *child; /* the first one in its block */
    struct statement *last_child;
    struct statement *next; /* in the same block */
};

struct tree {
    struct pool *pool;
    struct statement root;  /* its children are the sections */
    struct statement *open; /* the block that what follows belongs to */
    unsigned depth;
    unsigned nameless;        /* blocks in it without a statement before them, or too deep */
    struct place extra_brace; /* of the first } without a block; line 0: none */
    struct place no_brace;    /* the section before which a } is missing */
};

void tree_init(struct tree *tree, struct pool *pool);

/* Takes one line without comments. A block may begin and end within it. */
void tree_add_line(struct tree *tree, const struct place *place, const char *line);

/* Returns true if the section of `statement` comes after that of `other`, in the same tree. */
bool tree_is_below(const struct statement *statement, const struct statement *other);

/* Word number `index`, "" if there is none. */
const char *tree_word(const struct statement *statement, unsigned index);

#endif
