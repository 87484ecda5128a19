// SPDX-License-Identifier: MIT
#include "base/arena.h"

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLOCK_BYTES 65536U
#define ALIGNMENT   alignof(max_align_t)

struct arena_block {
    struct arena_block *next;
    size_t size;
    size_t used;
    alignas(max_align_t) char bytes[];
};

void arena_clear(struct arena *arena)
{
    while (arena->blocks != nullptr) {
        struct arena_block *next = arena->blocks->next;
        free(arena->blocks);
        arena->blocks = next;
    }
    *arena = (struct arena){};
}

static bool arena_grow(struct arena *arena, size_t size)
{
    const size_t wanted = size > BLOCK_BYTES ? size : BLOCK_BYTES;
    struct arena_block *block = nullptr;

    if (wanted <= ARENA_BYTES_MAX - arena->size)
        block = calloc(1, sizeof(*block) + wanted);
    if (block == nullptr) {
        arena->is_full = true;
        return false;
    }
    block->size = wanted;
    block->next = arena->blocks;
    arena->blocks = block;
    arena->size += wanted;
    return true;
}

void *arena_alloc(struct arena *arena, size_t size)
{
    const size_t rounded = (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;

    if (size > ARENA_BYTES_MAX) {
        arena->is_full = true;
        return nullptr;
    }
    if ((arena->blocks == nullptr || arena->blocks->size - arena->blocks->used < rounded) &&
        !arena_grow(arena, rounded))
        return nullptr;
    void *ret = arena->blocks->bytes + arena->blocks->used;
    arena->blocks->used += rounded;
    return ret;
}

const char *arena_text(struct arena *arena, const char *text, size_t length)
{
    char *ret = arena_alloc(arena, length + 1);

    if (ret == nullptr)
        return "";
    memcpy(ret, text, length);
    ret[length] = '\0';
    return ret;
}

const char *arena_format(struct arena *arena, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    const int length = vsnprintf(nullptr, 0, format, arguments);
    va_end(arguments);
    char *ret = length >= 0 ? arena_alloc(arena, (size_t)length + 1) : nullptr;
    if (ret == nullptr)
        return "";
    va_start(arguments, format);
    (void)vsnprintf(ret, (size_t)length + 1, format, arguments);
    va_end(arguments);
    return ret;
}
