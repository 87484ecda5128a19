// SPDX-License-Identifier: MIT
/*
 * tree: the syntax tree of a keepalived configuration. A statement is a list of words, optionally
 * followed by a block in braces.
 */
#pragma once

#include "base/note.h"

#define LINE_BYTES_MAX 16384 /* limit after expansion; keepalived accepts 1024 */

constexpr unsigned TREE_DEPTH_MAX = 16;

struct statement {
    struct place place;
    const char *text;         /* the source text, without any comment */
    const char *const *words; /* unquoted; the first is the keyword and always exists */
    unsigned word_count;
    struct statement *parent;
    struct statement *child; /* the first statement of the block */
    struct statement *last_child;
    struct statement *next; /* the next statement in the same block */
};

struct tree {
    struct arena *arena;
    struct statement root;  /* its children are the sections */
    struct statement *open; /* the block that receives the next statement */
    unsigned depth;
    unsigned ignored_depth;     /* open blocks that lack a statement */
    struct place extra_brace;   /* the first unmatched }; line 0: none */
    struct place missing_brace; /* the first section that is preceded by a missing } */
};

void tree_init(struct tree *tree, struct arena *arena);

/* Parses one line, which must be free of comments. A block may begin and end within the line.
 * Returns false if its braces are nested more than TREE_DEPTH_MAX levels deep. */
[[nodiscard]] bool tree_add_line(struct tree *tree, const struct place *place, const char *line);

/* Returns the first statement from `first` on that has this keyword, or nullptr. */
const struct statement *tree_find(const struct statement *first, const char *keyword);

#define EACH_STATEMENT(one, block, keyword)                                                    \
    for (const struct statement *(one) = tree_find((block)->child, keyword); (one) != nullptr; \
         (one) = tree_find((one)->next, keyword))

/* Returns true if the section that contains `statement` follows the one that contains `other`. */
bool tree_comes_after(const struct statement *statement, const struct statement *other);

/* Returns word number `index`, or "" if there is none. */
const char *tree_word(const struct statement *statement, unsigned index);

/* Returns as much of a command or line as a note may quote: its first word, without any =VALUE. The
 * rest may be a password, and standard error may be a log that others read. */
const char *tree_quote(struct arena *arena, const char *text);
