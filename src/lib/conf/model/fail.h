// SPDX-License-Identifier: MIT
/*
 * Error messages and warnings. Unless noted otherwise, a function of this library that returns int
 * returns 0, or -1 after conf_fail() has written the message.
 */
#pragma once

#include "conf/conf.h"
#include "conf/notes.h"

#define CONF_UTF16_TEXT "encoded in UTF-16" CONF_ADVICE "save it as UTF-8"

/* The location that an error message names, and the buffer for the message. */
struct conf_place {
    const char *file; /* nullptr: the environment */
    int line;         /* 0: the file as a whole */
    const char *key;  /* a key, section or variable; may be nullptr */
    struct conf_error *error;
};

/* Writes "FILE:LINE: KEY: message" without control characters and secrets. Returns -1. A caller
 * that only tests a value passes nullptr as the place. */
[[gnu::format(printf, 2, 3)]]
int conf_fail(const struct conf_place *place, const char *format, ...);
/* Redacts any secret from `source` that the error message quotes only in part. */
void conf_fail_hide(struct conf_error *error, const char *source);
/* Reports the errno of a failed open(), with a remedy for missing permissions. Returns -1. */
int conf_fail_open(const struct conf_place *place, int reason);
/* Reports an unknown node name, and lists the valid ones. Returns -1. */
int conf_fail_node(const struct conf_place *place, const struct conf *conf, const char *name);

/* Where the warnings go. */
struct notes {
    conf_noter *note;
    void *arg;
};

[[gnu::format(printf, 2, 3)]]
void conf_note(const struct notes *notes, const char *format, ...);

/* The best suggestion so far for a misspelt word. Starts zeroed. */
struct conf_nearest {
    const char *word; /* nullptr: no candidate is close enough */
    unsigned errors;
};

void conf_nearest_try(struct conf_nearest *nearest, const char *word, const char *candidate);
