// SPDX-License-Identifier: MIT
/*
 * member: iterates over the entries of a block, such as addresses, peers or tracked objects. A line
 * may hold several entries.
 */
#ifndef IMPORT_MEMBER_H
#define IMPORT_MEMBER_H

#include "tree.h"

struct member {
    const struct statement *statement; /* the line of the entry */
    const char *text;
    const char *device; /* an address's `dev`; NULL: the instance's interface */
    const char *label;  /* addresses only */
    bool has_vmac;      /* an address's use_vmac */
    const char *weight; /* tracked objects only; may be NULL */
    bool is_reverse;    /* tracked objects only */
};

/* Initialise to zero. */
struct member_cursor {
    const struct statement *block;
    const struct statement *line;
    unsigned word;
};

/* Reads the next entry of the section's `keyword` blocks, with options such as "dev eth0". Returns
 * false at the end. */
bool member_next(struct member_cursor *cursor, const struct statement *section, const char *keyword,
                 struct member *ret);

#endif
