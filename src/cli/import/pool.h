// SPDX-License-Identifier: MIT
/*
 * pool: memory for everything that an import makes out of its files. Nothing in it is freed alone;
 * it grows up to a bound, so that a file which grows by its own definitions ends with a message.
 */
#ifndef IMPORT_POOL_H
#define IMPORT_POOL_H

#include <stdbool.h>
#include <stddef.h>

#define POOL_BYTES_MAX (32U * 1024 * 1024)

struct pool_block;

struct pool {
    struct pool_block *blocks;
    size_t taken; /* bytes of all blocks */
    bool is_full; /* something was asked for and not given */
};

/* Frees everything; the pool may be used again. */
void pool_clear(struct pool *pool);

/* Zeroed memory for any type, or NULL and pool->is_full. */
void *pool_take(struct pool *pool, size_t size);

/* `length` bytes of text with a NUL behind them. "" and pool->is_full if there is no room. */
const char *pool_text(struct pool *pool, const char *text, size_t length);

const char *pool_format(struct pool *pool, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
