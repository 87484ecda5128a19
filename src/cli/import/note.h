// SPDX-License-Identifier: MIT
/*
 * note: what an import has to say of its files: what it left out and why, and what a person has to
 * look at. Each note stands in the result at its place, and in a list on standard error.
 */
#ifndef IMPORT_NOTE_H
#define IMPORT_NOTE_H

#include "tree.h"

enum note_weight {
    NOTE_LEFT_OUT, /* vipgossip does without it, or does it by itself */
    NOTE_LOOK,     /* something is to be done, or to be known */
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

#endif
