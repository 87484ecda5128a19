// SPDX-License-Identifier: MIT
/*
 * keyword: what becomes of every keyword of keepalived. docs/KEEPALIVED.md has the same table for
 * people; a test compares them.
 */
#ifndef IMPORT_KEYWORD_H
#define IMPORT_KEYWORD_H

#include "note.h"

/* Adds a note for each section that has no counterpart. */
void keyword_note_sections(struct notes *notes, const struct statement *root);

/* The same for each keyword of a section; `subject` is what the result has in its place. */
void keyword_note(struct notes *notes, const struct statement *section, const void *subject);

#endif
