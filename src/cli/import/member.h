// SPDX-License-Identifier: MIT
/*
 * member: the lists in the blocks of an instance, one member after the other: its VIPs, its peers,
 * what it tracks. Each has a line of its own there, or several share one.
 */
#ifndef IMPORT_MEMBER_H
#define IMPORT_MEMBER_H

#include "tree.h"

struct member {
    const struct statement *statement; /* the line that it stands in */
    const char *text;
    const char *device; /* of a VIP: behind dev; NULL: that of the instance */
    const char *label;  /* of a VIP */
    bool has_vmac;      /* of a VIP: use_vmac */
    const char *weight; /* of what is tracked; NULL: none */
    bool is_reverse;    /* of what is tracked */
};

/* All 0 at first. */
struct member_cursor {
    const struct statement *block;
    const struct statement *line;
    unsigned word;
};

/*
 * The next member in the blocks `keyword` of a section; false: there is none. What stands behind it
 * as in "dev eth0" belongs to it.
 */
bool member_next(struct member_cursor *cursor, const struct statement *section, const char *keyword,
                 struct member *ret);

#endif
