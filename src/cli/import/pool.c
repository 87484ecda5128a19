// SPDX-License-Identifier: MIT
#include "pool.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLOCK_BYTES 65536U
#define ALIGNMENT   _Alignof(max_align_t)

struct pool_block {
    struct pool_block *next;
    size_t size;
    size_t used;
    _Alignas(max_align_t) char bytes[];
};

void pool_clear(struct pool *pool)
{
    while (pool->blocks != NULL) {
        struct pool_block *next = pool->blocks->next;
        free(pool->blocks);
        pool->blocks = next;
    }
    *pool = (struct pool){0};
}

static bool pool_grow(struct pool *pool, size_t size)
{
    const size_t wanted = size > BLOCK_BYTES ? size : BLOCK_BYTES;
    struct pool_block *block = NULL;

    if (wanted <= POOL_BYTES_MAX - pool->taken)
        block = calloc(1, sizeof(*block) + wanted);
    if (block == NULL) {
        pool->is_full = true;
        return false;
    }
    block->size = wanted;
    block->next = pool->blocks;
    pool->blocks = block;
    pool->taken += wanted;
    return true;
}

void *pool_take(struct pool *pool, size_t size)
{
    const size_t rounded = (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;

    if (size > POOL_BYTES_MAX) {
        pool->is_full = true;
        return NULL;
    }
    if ((pool->blocks == NULL || pool->blocks->size - pool->blocks->used < rounded) &&
        !pool_grow(pool, rounded))
        return NULL;
    void *ret = pool->blocks->bytes + pool->blocks->used;
    pool->blocks->used += rounded;
    return ret;
}

const char *pool_text(struct pool *pool, const char *text, size_t length)
{
    char *ret = pool_take(pool, length + 1);

    if (ret == NULL)
        return "";
    memcpy(ret, text, length);
    ret[length] = '\0';
    return ret;
}

const char *pool_format(struct pool *pool, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    const int length = vsnprintf(NULL, 0, format, arguments);
    va_end(arguments);
    char *ret = length >= 0 ? pool_take(pool, (size_t)length + 1) : NULL;
    if (ret == NULL)
        return "";
    va_start(arguments, format);
    (void)vsnprintf(ret, (size_t)length + 1, format, arguments);
    va_end(arguments);
    return ret;
}
