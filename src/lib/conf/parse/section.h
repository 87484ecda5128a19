// SPDX-License-Identifier: MIT
/* The start and end of a configuration, and of each section. */
#pragma once

#include "parse/draft.h"

void conf_draft_init(struct conf_draft *draft, const char *file, struct conf_error *error);
/* Fills conf.settings, and removes the nodes without an address from conf.nodes. */
void conf_draft_finish(struct conf_draft *draft);
/* Adds a section with its defaults, and points `target` at it. */
int conf_section_begin(struct conf_target *target, const struct conf_place *place,
                       enum conf_section section, const char *name);
int conf_section_end(struct conf_target *target, const struct conf_place *place,
                     enum conf_section section);
