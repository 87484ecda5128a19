// SPDX-License-Identifier: MIT
/*
 * arena: an arena for everything that an import allocates. Its size is limited, so that runaway
 * definitions end with an error message.
 */
#pragma once

#include <stddef.h>

#define ARENA_BYTES_MAX (32U * 1024 * 1024)

struct arena_block;

struct arena {
    struct arena_block *blocks;
    size_t size;  /* bytes of all blocks */
    bool is_full; /* an allocation has failed */
};

/* Frees everything; the arena may be used again. */
void arena_clear(struct arena *arena);

/* Returns zeroed memory, aligned for any type. On failure returns nullptr and sets arena->is_full.
 */
void *arena_alloc(struct arena *arena, size_t size);

/* Returns a NUL-terminated copy of the text. On failure returns "" and sets arena->is_full. */
const char *arena_text(struct arena *arena, const char *text, size_t length);

[[gnu::format(printf, 2, 3)]]
const char *arena_format(struct arena *arena, const char *format, ...);
