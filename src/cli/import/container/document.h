// SPDX-License-Identifier: MIT
/* document: YAML as a tree of bounded size, with aliases and merge keys resolved. */
#pragma once

#include "base/arena.h"

/* An alias counts as a copy of its anchor, so these limits also bound any walk of the tree. */
#define DOCUMENT_DEPTH_MAX 64
#define DOCUMENT_NODES_MAX 100000
#define DOCUMENT_BYTES_MAX (4U * 1024 * 1024)

enum document_kind {
    DOCUMENT_NULL,
    DOCUMENT_SCALAR,
    DOCUMENT_LIST,
    DOCUMENT_MAP,
};

struct document_node {
    enum document_kind kind;
    const char *key;  /* "" outside a map; a key that is written twice occurs twice */
    const char *text; /* "" unless it is a scalar */
    const struct document_node *child;
    const struct document_node *next;
};

struct document {
    const struct document_node *roots; /* one for each part between lines of --- */
    const char *error;                 /* nullptr: the text was read */
    int error_line;                    /* 0: unknown */
    bool is_too_large;                 /* the error is one of the limits */
};

/* Parses `text`. The result belongs to the arena. */
struct document document_read(struct arena *arena, const char *text);
