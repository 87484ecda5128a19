// SPDX-License-Identifier: MIT
/* answer: the object that `vipgossip import --json` prints (STATUS.md). */
#pragma once

#include "base/note.h"

#include <jansson.h>
#include <stdio.h>

/* Returns an answer without a result, which the caller must release; nullptr without memory. */
json_t *answer_create(void);

/* Returns nullptr, or why the text cannot be stored. */
const char *answer_set_configuration(json_t *answer, const char *text);

void answer_add_notes(json_t *answer, const struct notes *notes);

/* Adds what ends with this host's keepalived, and which daemons run. That needs no conversion, so
 * it is known even for files that import refuses to convert. */
void answer_describe_keepalived(json_t *answer);

void answer_print(const json_t *answer, FILE *out);
