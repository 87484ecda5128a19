// SPDX-License-Identifier: MIT
/* keyword: reports the keywords of keepalived that are not converted. */
#pragma once

#include "base/note.h"
#include "keepalived/tree.h"

/* Adds a note for each top-level section that is not converted. */
void keyword_note_sections(struct notes *notes, const struct statement *root);

/* Adds a note, attached to `subject`, for each keyword of a section that is not converted. */
void keyword_note(struct notes *notes, const struct statement *section, const void *subject);

/* Calls note_refuse() for a misprint, such as a typographic quote, in a word that is converted. */
void keyword_refuse_misprints(struct notes *notes, const struct statement *root);
