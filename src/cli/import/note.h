// SPDX-License-Identifier: MIT
/*
 * note: what import reports about its input. Each note becomes a comment in the result and a line
 * on standard error.
 */
#ifndef IMPORT_NOTE_H
#define IMPORT_NOTE_H

#include "tree.h"

enum note_weight {
    NOTE_INFO,   /* the holder and the calls of scripts stay the same */
    NOTE_REVIEW, /* the result differs from keepalived, or needs an action: exit code 1 */
};

struct note {
    struct note *next;
    enum note_weight weight;
    struct place place;  /* line 0: the file as a whole; file NULL: none alone */
    const void *subject; /* what it is about: a part of a file, or of the result; NULL: all */
    const char *text;
};

struct notes {
    struct pool *pool;
    struct note *first;
    struct note *last;
    unsigned count;
};

/* What is said twice of a subject, as of every node's file, is one note. */
void note_add(struct notes *notes, const struct note *what, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Is there one of this weight? */
bool note_is_there(const struct notes *notes, enum note_weight weight);

/* Adds a note for each section that has no counterpart. */
void keyword_note_sections(struct notes *notes, const struct statement *root);

/* The same for each keyword of a section; `subject` is what the result has in its place. */
void keyword_note(struct notes *notes, const struct statement *section, const void *subject);

#endif
