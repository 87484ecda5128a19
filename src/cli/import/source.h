// SPDX-License-Identifier: MIT
/*
 * source: a file as people save it, as text in memory. Whatever wrote it, what follows reads plain
 * UTF-8 in lines that end with a newline, with plain blanks, quotes and hyphens.
 */
#ifndef IMPORT_SOURCE_H
#define IMPORT_SOURCE_H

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

#endif
