// SPDX-License-Identifier: MIT
#include "common/cursor.h"

#define FORMS_FIRST     0xC0
#define NOT_IN_PROTOCOL UINT64_MAX

/* The msgpack type bytes 0xC0 to 0xDF. `least` is the smallest number that the protocol allows in
 * each encoding. */
static const struct form {
    enum cursor_kind kind;
    uint8_t width;
    uint64_t least;
} forms[32] = {
    [0] = {CURSOR_NIL, 0, 0}, /* 0xC0 */
    [0xC2 - FORMS_FIRST] = {CURSOR_BOOL, 0, 0},
    [0xC3 - FORMS_FIRST] = {CURSOR_BOOL, 0, 0},
    [0xC4 - FORMS_FIRST] = {CURSOR_BYTES, 1, 0},
    [0xC5 - FORMS_FIRST] = {CURSOR_BYTES, 2, 0x100},
    [0xCA - FORMS_FIRST] = {CURSOR_FLOAT, 4, NOT_IN_PROTOCOL},
    [0xCB - FORMS_FIRST] = {CURSOR_FLOAT, 8, NOT_IN_PROTOCOL},
    [0xCC - FORMS_FIRST] = {CURSOR_UINT, 1, 0x80},
    [0xCD - FORMS_FIRST] = {CURSOR_UINT, 2, 0x100},
    [0xCE - FORMS_FIRST] = {CURSOR_UINT, 4, 0x10000},
    [0xCF - FORMS_FIRST] = {CURSOR_UINT, 8, UINT64_C(0x100000000)},
    [0xD0 - FORMS_FIRST] = {CURSOR_INT, 1, NOT_IN_PROTOCOL},
    [0xD1 - FORMS_FIRST] = {CURSOR_INT, 2, NOT_IN_PROTOCOL},
    [0xD2 - FORMS_FIRST] = {CURSOR_INT, 4, NOT_IN_PROTOCOL},
    [0xD3 - FORMS_FIRST] = {CURSOR_INT, 8, NOT_IN_PROTOCOL},
    [0xD9 - FORMS_FIRST] = {CURSOR_STRING, 1, NOT_IN_PROTOCOL},
    [0xDA - FORMS_FIRST] = {CURSOR_STRING, 2, NOT_IN_PROTOCOL},
    [0xDB - FORMS_FIRST] = {CURSOR_STRING, 4, NOT_IN_PROTOCOL},
    [0xDC - FORMS_FIRST] = {CURSOR_ARRAY, 2, 0x10},
    [0xDD - FORMS_FIRST] = {CURSOR_ARRAY, 4, NOT_IN_PROTOCOL},
    [0xDE - FORMS_FIRST] = {CURSOR_MAP, 2, NOT_IN_PROTOCOL},
    [0xDF - FORMS_FIRST] = {CURSOR_MAP, 4, NOT_IN_PROTOCOL},
};

static struct cursor_head fail(struct cursor *cursor)
{
    cursor->failed = true;
    return (struct cursor_head){.kind = CURSOR_INVALID};
}

static inline bool has_bytes(struct cursor *cursor, uint64_t length)
{
    if (!cursor->failed && length > (size_t)(cursor->end - cursor->at))
        cursor->failed = cursor->is_truncated = true;
    return !cursor->failed;
}

const uint8_t *cursor_consume(struct cursor *cursor, uint64_t length)
{
    if (!has_bytes(cursor, length))
        return nullptr;
    cursor->at += length;
    return cursor->at - length;
}

static inline struct cursor_head read_form(struct cursor *cursor, uint8_t type)
{
    const struct form *form = &forms[type - FORMS_FIRST];
    uint64_t number = type == 0xC3 ? 1 : 0;

    if (form->kind == CURSOR_INVALID || !has_bytes(cursor, form->width))
        return fail(cursor);
    if (form->kind == CURSOR_INT && *cursor->at >= 0x80)
        number = UINT64_MAX; /* extends the sign */
    for (unsigned i = 0; i < form->width; i++)
        number = number << 8 | cursor->at[i];
    cursor->at += form->width;
    return (struct cursor_head){number, form->kind, form->width,
                                form->least != NOT_IN_PROTOCOL && number >= form->least};
}

/* Inlined into the protocol's readers, which run for every field of every heartbeat. */
static inline struct cursor_head read_head(struct cursor *cursor)
{
    if (!has_bytes(cursor, 1))
        return fail(cursor);
    const uint8_t type = *cursor->at++;

    if (type < 0x80)
        return (struct cursor_head){type, CURSOR_UINT, 0, true};
    if (type >= 0xE0)
        return (struct cursor_head){UINT64_MAX << 8 | type, CURSOR_INT, 0, false};
    if (type >= FORMS_FIRST)
        return read_form(cursor, type);
    if (type >= 0xA0)
        return (struct cursor_head){type & 0x1FU, CURSOR_STRING, 0, false};
    if (type >= 0x90)
        return (struct cursor_head){type & 0x0FU, CURSOR_ARRAY, 0, true};
    return (struct cursor_head){type & 0x0FU, CURSOR_MAP, 0, false};
}

struct cursor_head cursor_next(struct cursor *cursor)
{
    return read_head(cursor);
}

static inline uint64_t read_number(struct cursor *cursor, enum cursor_kind kind,
                                   struct cursor_range range)
{
    const struct cursor_head head = read_head(cursor);

    if (head.is_canonical && head.kind == kind && head.number >= range.min &&
        head.number <= range.max)
        return head.number;
    return fail(cursor).number;
}

uint64_t cursor_uint(struct cursor *cursor, struct cursor_range range)
{
    return read_number(cursor, CURSOR_UINT, range);
}

uint32_t cursor_array(struct cursor *cursor, struct cursor_range range)
{
    return (uint32_t)read_number(cursor, CURSOR_ARRAY, range);
}

const uint8_t *cursor_bytes(struct cursor *cursor, struct cursor_range range, size_t *ret_length)
{
    const uint64_t length = read_number(cursor, CURSOR_BYTES, range);
    const uint8_t *bytes = cursor_consume(cursor, length);

    if (bytes != nullptr)
        *ret_length = (size_t)length;
    return bytes;
}

void cursor_skip(struct cursor *cursor, uint64_t values)
{
    /* Every value takes at least one byte, so a count beyond the input fails at once. */
    for (; values > 0 && has_bytes(cursor, values); values--) {
        const struct cursor_head head = cursor_next(cursor);

        if (!head.is_canonical)
            cursor->failed = true;
        else if (head.kind == CURSOR_ARRAY)
            values += head.number;
        else if (head.kind == CURSOR_BYTES)
            (void)cursor_consume(cursor, head.number);
    }
}
