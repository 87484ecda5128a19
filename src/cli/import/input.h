// SPDX-License-Identifier: MIT
/*
 * input: reads files, finds included files, and translates the variables of keepalived containers
 * into a keepalived.conf.
 *
 * Whatever editor wrote a file, the text that is returned is UTF-8 with Unix line ends and ASCII
 * blanks, quotes and hyphens.
 */
#ifndef IMPORT_INPUT_H
#define IMPORT_INPUT_H

#include "pool.h"

#include <stdio.h>

#define SOURCE_BYTES_MAX (1024U * 1024)

/*
 * Reads the file at `path`, or a pipe until it is closed. The text, or NULL and a sentence in
 * `ret_error`. Both belong to the pool.
 */
const char *source_read(struct pool *pool, const char *path, const char **ret_error);

/* The same of an open stream, which stays the caller's. */
const char *source_read_stream(struct pool *pool, FILE *stream, const char **ret_error);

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

/* Is `text` such a file, and no keepalived.conf? */
bool container_is(const char *text);

/* Does it start a container with a keepalived.conf that is a file of its own? */
bool container_mounts(const char *text);

/*
 * The configuration of the next container in `text`, from `at` on, which moves behind it; NULL:
 * there is none.
 */
const char *container_next(struct pool *pool, const char **at);

#endif
