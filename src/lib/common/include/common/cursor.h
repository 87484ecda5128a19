// SPDX-License-Identifier: MIT
/*
 * cursor: reads untrusted msgpack. It never allocates or recurses, and never loops more often than
 * there are bytes. msgpack-c's unpacker is not used because it allocates whatever a header
 * announces: gigabytes for five bytes of input.
 *
 * Failure is sticky: a failed cursor returns zeros. A caller may read a whole structure and test
 * `failed` once, provided that its loops are bounded by what cursor_array() returned.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct cursor {
    const uint8_t *at;
    const uint8_t *end;
    bool failed;
    bool is_truncated; /* cursor_next() or cursor_consume() failed for lack of bytes */
};

enum cursor_kind {
    CURSOR_INVALID, /* includes msgpack's extension types */
    CURSOR_NIL,
    CURSOR_BOOL,
    CURSOR_UINT,
    CURSOR_INT,
    CURSOR_FLOAT,
    CURSOR_STRING,
    CURSOR_BYTES,
    CURSOR_ARRAY,
    CURSOR_MAP,
};

struct cursor_head {
    /* The value itself (two's complement for integers, IEEE 754 bits for floats), or the number of
     * bytes, elements or pairs that follow. */
    uint64_t number;
    enum cursor_kind kind;
    uint8_t width;     /* bytes that encoded `number` after the type byte */
    bool is_canonical; /* the protocol allows this type in this form [SPEC D7] */
};

static inline struct cursor cursor_of(const uint8_t *bytes, size_t length)
{
    return (struct cursor){.at = bytes, .end = bytes + length};
}

/* Returns true if all bytes were read without a failure. */
static inline bool cursor_is_done(const struct cursor *cursor)
{
    return !cursor->failed && cursor->at == cursor->end;
}

/* Reads the type and the number of the next value, in any encoding. Returns CURSOR_INVALID on
 * failure. */
struct cursor_head cursor_next(struct cursor *cursor);
/* Consumes and returns `length` bytes, such as the body of a string. Returns nullptr on failure. */
const uint8_t *cursor_consume(struct cursor *cursor, uint64_t length);

/* The following functions accept only the protocol's types, in their shortest form [SPEC D7]. They
 * fail, and return 0 or nullptr, if the number or length is outside the range. */

struct cursor_range {
    uint64_t min;
    uint64_t max;
};

uint64_t cursor_uint(struct cursor *cursor, struct cursor_range range);
/* Returns the number of elements that follow. */
uint32_t cursor_array(struct cursor *cursor, struct cursor_range range);
/* Returns a pointer into the input. */
const uint8_t *cursor_bytes(struct cursor *cursor, struct cursor_range range, size_t *ret_length);
/* Skips that many values, including their contents. */
void cursor_skip(struct cursor *cursor, uint64_t values);
