// SPDX-License-Identifier: MIT
/* input: reads files, normalises their text, and finds included files. */
#pragma once

#include "base/arena.h"

#include <stdio.h>

#define SOURCE_BYTES_MAX (1024U * 1024)

/* Reads a file, or a pipe until it is closed. Returns the text, or NULL with a message in
 * `ret_error`. Both belong to the arena. */
const char *source_read(struct arena *arena, const char *path, const char **ret_error);

/* Like source_read(), for an open stream. The caller closes the stream. */
const char *source_read_stream(struct arena *arena, FILE *stream, const char **ret_error);

/* Returns the text as UTF-8, with Unix line endings and ASCII blanks, quotes and hyphens. */
const char *source_clean(struct arena *arena, const char *bytes);

#define INCLUDE_FILES_MAX 256

struct include_files {
    const char *paths[INCLUDE_FILES_MAX];
    unsigned count;
};

/* A list of the files that a configuration has included. */
struct included {
    const char *path;
    const struct included *next;
};

/* Returns the argument of `include` or one of its variants, or NULL for any other line. */
const char *include_pattern(const char *line);

/* Returns the directory in which the includes of `path` are searched, or NULL for a pipe. */
const char *include_directory(struct arena *arena, const char *path);

/* Finds the files that match `pattern`. The configuration may be a copy from another host, so a
 * path below /etc/keepalived is tried relative to `directory` first. */
void include_find(struct arena *arena, const char *directory, const char *pattern,
                  struct include_files *ret);

/* Returns true if the base name of `pattern` matches one of `given`, other than `file`. */
bool include_is_given(const char *pattern, const char *file, const char *const *given,
                      size_t count);

/* Returns true if `path` is the same file as one of `given`. */
bool include_is_same(const char *path, const char *const *given, size_t count);
