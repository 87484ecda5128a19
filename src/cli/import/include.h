// SPDX-License-Identifier: MIT
/* include: which files a configuration goes on in. */
#ifndef IMPORT_INCLUDE_H
#define IMPORT_INCLUDE_H

#include "source.h"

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

/* What follows the word include, or one of its variants; NULL: `line` is something else. */
const char *include_pattern(const char *line);

/* Where a file looks for others: its directory; NULL if it is a pipe, which has none. */
const char *include_directory(struct pool *pool, const char *path);

/*
 * The files that `pattern` stands for. Files that were copied from another host lie beside each
 * other as they did there below /etc/keepalived: those are meant first.
 */
void include_find(struct pool *pool, const char *directory, const char *pattern,
                  struct include_files *ret);

/* Is one of the files `given`, other than `file` itself, what `pattern` means, wherever it lies? */
bool include_is_given(const char *pattern, const char *file, const char *const *given,
                      size_t count);

/* Is `path` one of the files `given`? */
bool include_is_same(const char *path, const char *const *given, size_t count);

#endif
