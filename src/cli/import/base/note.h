// SPDX-License-Identifier: MIT
/*
 * note: what import reports about its input. Each note becomes a comment in the result and a line
 * on standard error. Those of result_notes.h come too late for a comment.
 */
#pragma once

#include "base/arena.h"

struct place {
    const char *file;
    int line;
};

enum note_severity {
    NOTE_INFO,   /* does not affect which node holds a VIP, or which scripts run */
    NOTE_REVIEW, /* the result differs from keepalived, or needs an action: exit code 1 */
};

#define NOTE_BYTES     1024
#define NOTE_STEPS_MAX 8

/* What the operator should do, as a list. The texts must outlive the note, and quote no input. */
struct note_steps {
    const char *all[NOTE_STEPS_MAX];
    unsigned count;
};

struct note {
    struct note *next;
    enum note_severity severity;
    struct place place;  /* line 0: the whole file; file nullptr: no particular file */
    const void *subject; /* the node or VIP concerned; nullptr: the whole result */
    const char *text;
    struct note_steps steps;
    bool is_repeated; /* an earlier note says the same about another subject */
};

struct notes {
    struct arena *arena;
    struct note *first;
    struct note *last;
    unsigned count;
    char refusal[2 * NOTE_BYTES]; /* why nothing can be converted, or "" */
};

/* The usual values of `what` for note_add(). */
#define REVIEW_AT(...)  (&(struct note){.severity = NOTE_REVIEW, .place = __VA_ARGS__})
#define REVIEW_OF(what) (&(struct note){.severity = NOTE_REVIEW, .subject = (what)})
#define INFO_AT(...)    (&(struct note){.severity = NOTE_INFO, .place = __VA_ARGS__})

/* Appends a step, unless `text` is nullptr. */
void note_step(struct note_steps *steps, const char *text);

/* Adds a note, unless its subject already has the same one. */
[[gnu::format(printf, 3, 4)]]
void note_add(struct notes *notes, const struct note *what, const char *format, ...);

/* Makes the conversion fail. Only the first reason is kept. `place` may be nullptr. */
[[gnu::format(printf, 3, 4)]]
void note_refuse(struct notes *notes, const struct place *place, const char *format, ...);

/* Returns why the conversion fails, or nullptr. A full arena is such a reason too. */
const char *note_find_refusal(const struct notes *notes);

bool note_exists(const struct notes *notes, enum note_severity weight);
