// SPDX-License-Identifier: MIT
/* Reads files below doctor->root, so that a test can provide its own /proc, /sys and /etc. */
#pragma once

#include "facts/model.h"

#define DOCTOR_FILE_MAX 16384 /* bytes read per file */
#define DOCTOR_PATH_MAX 512

struct doctor_path {
    char text[DOCTOR_PATH_MAX];
};

/* Returns an absolute path below the root, or "" if that would be too long. */
struct doctor_path doctor_locate(const struct doctor *doctor, const char *path);
/* Reads a file as a string, without its last newline. Returns false and "" if that fails. `format`
 * yields an absolute path. */
[[gnu::format(printf, 4, 5)]]
bool doctor_read(const struct doctor *doctor, char *text, size_t size, const char *format, ...);
bool doctor_exists(const struct doctor *doctor, const char *path);
/* Returns the number in a file, or -1. */
[[gnu::format(printf, 2, 3)]]
long doctor_read_number(const struct doctor *doctor, const char *format, ...);
/* Copies the value of the last "KEY=value" line. If there is none, leaves `value` alone and returns
 * false. */
bool doctor_find_value(const char *text, const char *key, char *value, size_t size);
/* Returns whether systemd would parse `value` as true. */
bool doctor_is_yes(const char *value);
/* Returns whether a file in the directory contains the whole word, and its path in `found`. */
bool doctor_mentions(const struct doctor *doctor, const char *directory, const char *word,
                     char found[static DOCTOR_PATH_MAX]);
bool doctor_file_mentions(const struct doctor *doctor, const char *path, const char *word);
/* Returns whether the file may exist, but only another user can read it. */
bool doctor_needs_root_for(const struct doctor *doctor, const char *path);
