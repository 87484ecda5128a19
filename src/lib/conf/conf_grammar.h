// SPDX-License-Identifier: MIT
/* What the parser shares with the tables of sections and with the functions that explain its
 * errors. */
#ifndef CONF_GRAMMAR_H
#define CONF_GRAMMAR_H

#include "conf_internal.h"

/* A kind of section, or the top level. */
struct conf_section {
    const char *name; /* NULL: the top level */
    const struct conf_keyword *keys;
    const struct conf_section *const *inner; /* may stand in it; ends with NULL */
    const char *required;                    /* a key, and what it may look like */
    const char *example;
    /* Takes the name of a section, and what can be said at its end. 0, or -1 after conf_fail(). */
    int (*begin)(struct conf_target *target, const struct conf_place *place, const char *name);
    int (*end)(struct conf_target *target, const struct conf_place *place); /* may be NULL */
};

/* In the order in which they are taken: defaults of VIPs follow from the top level and the nodes.
 * Ends with NULL. */
extern const struct conf_section *const conf_sections[];
extern const struct conf_section conf_section_top, conf_section_vip, conf_section_vip_node;

/* The key or the section of that name in `section`, or NULL. */
const struct conf_keyword *conf_keyword_find(const struct conf_section *section,
                                             const struct conf_token *name);
const struct conf_section *conf_section_find(const struct conf_section *section,
                                             const struct conf_token *name);

/* The value that ended right before a token, if there is one in the same line. */
struct conf_behind {
    const struct conf_keyword *key;
    int line;
};

/* conf_unknown.c: what stands where a key was expected. Always -1, after conf_fail(). */
int conf_fail_unknown(const struct conf_place *place, const struct conf_section *section,
                      const struct conf_token *word);
int conf_fail_behind(const struct conf_place *place, const struct conf_keyword *key,
                     const struct conf_token *token);

#endif
