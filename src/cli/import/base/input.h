// SPDX-License-Identifier: MIT
/* input: reads files as bytes, and finds included files. */
#pragma once

#include "base/arena.h"

#include <stdio.h>

#define SOURCE_BYTES_MAX (1024U * 1024)
#define SOURCE_TOO_LARGE "the file is larger than 1 MiB"

/* Reads a file, or a pipe until it is closed. Returns its bytes without a byte order mark, or
 * nullptr with a message in `ret_error`. Both belong to the arena. */
const char *source_read(struct arena *arena, const char *path, const char **ret_error);

/* Like source_read(), for an open stream. The caller closes the stream. */
const char *source_read_stream(struct arena *arena, FILE *stream, const char **ret_error);

/* Returns the bytes with Unix line endings, and with a space for each other kind of blank. */
const char *source_clean(struct arena *arena, const char *bytes);

/* Describes the first character that a word processor or another encoding has put into the first
 * `words` words of `line`, with the fix, or returns nullptr. Text in quotes may be any UTF-8. A
 * remark that begins with // is skipped. */
const char *source_find_misprint(struct arena *arena, const char *line, unsigned words);

constexpr unsigned INCLUDE_FILES_MAX = 256;   /* that one pattern stands for */
constexpr unsigned INCLUDE_LEVELS_MAX = 32;   /* braces, and directories after a wildcard */
constexpr unsigned INCLUDE_VISITS_MAX = 4096; /* for all includes of a configuration */

struct include_files {
    const char *paths[INCLUDE_FILES_MAX];
    unsigned count;
    unsigned visits;  /* the names that were searched for, and the files and directories found */
    bool is_too_many; /* the pattern, or its braces alone, exceed INCLUDE_FILES_MAX */
    bool is_too_deep; /* the pattern exceeds INCLUDE_LEVELS_MAX */
};

/* Where included files are searched. */
struct include_base {
    const char *directory; /* of the including file; nullptr for a pipe */
    const char *root;      /* precedes an absolute path; nullptr: the files may be copies */
};

/* A list of the files that a configuration has included. */
struct included {
    const char *path;
    const struct included *next;
};

/* Returns the argument of `include` or one of its variants, or nullptr for any other line. */
const char *include_pattern(const char *line);

/* Returns the directory in which the includes of `path` are searched, or nullptr for a pipe. */
const char *include_directory(struct arena *arena, const char *path);

/* Finds the files that match `pattern`. If the configuration may be a copy from another host, a
 * path below /etc/keepalived is tried relative to its directory first. Gives up past a limit. */
void include_find(struct arena *arena, const struct include_base *base, const char *pattern,
                  struct include_files *ret);

/* Returns true if the base name of `pattern` matches one of `given`, other than `file`. */
bool include_is_given(const char *pattern, const char *file, const char *const *given,
                      size_t count);

/* Returns true if `path` is the same file as one of `given`. */
bool include_is_same(const char *path, const char *const *given, size_t count);
