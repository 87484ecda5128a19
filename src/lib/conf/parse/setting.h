// SPDX-License-Identifier: MIT
/* Sets a key as its row in conf_keywords prescribes. */
#pragma once

#include "parse/draft.h"

/* Sets a key, or appends to a list, in the section that `target` points at. */
int conf_set(struct conf_target *target, const struct conf_place *place,
             const struct conf_keyword *key, const char *text);
int conf_set_default(struct conf_target *target, const struct conf_place *place,
                     const struct conf_keyword *key);
/* Applies the defaults of a new section, except to conf_words, which cannot be overwritten. */
void conf_set_defaults(struct conf_target *target, enum conf_section section);
/* Returns true if the cluster is open to unlisted nodes. The result is final once the top level and
 * the nodes have been read. */
bool conf_draft_is_open(const struct conf_draft *draft);
/* Appends a node with its defaults. Returns its index, or -1. */
int conf_node_add(struct conf_draft *draft, const struct conf_place *place, const char *name);
/* Looks up a node that a key refers to; in an open cluster, adds it. Returns its index, or -1. */
int conf_node_named(struct conf_draft *draft, const struct conf_place *place, const char *name);
