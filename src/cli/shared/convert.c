// SPDX-License-Identifier: MIT
#include "shared/convert.h"

#include <stdlib.h>
#include <string.h>

#include "common/cursor.h"

static json_t *read_value(struct cursor *input, unsigned depth);

static json_t *read_real(struct cursor_head head)
{
    const union {
        uint64_t bits;
        double real;
    } wide = {head.number};
    const union {
        uint32_t bits;
        float real;
    } narrow = {(uint32_t)wide.bits};
    json_t *real = json_real(head.width == 8 ? wide.real : (double)narrow.real);

    return real != nullptr ? real : json_null(); /* NaN or infinity */
}

static json_t *read_string(struct cursor *input, uint64_t count)
{
    const char *bytes = (const char *)cursor_consume(input, count);
    const size_t length = (size_t)count;
    json_t *ret = json_stringn(bytes, length);
    char *copy = ret == nullptr && bytes != nullptr ? malloc(length + 1) : nullptr;

    if (copy == nullptr)
        return ret;
    for (size_t i = 0; i < length; i++)
        copy[i] = ((unsigned char)bytes[i] & 0x80U) != 0 ? '?' : bytes[i];
    ret = json_stringn(copy, length);
    free(copy);
    return ret;
}

static int read_pair(struct cursor *input, json_t *map, unsigned depth)
{
    json_t *key = read_value(input, depth);
    const char *name = json_string_value(key);
    int result = -1;

    if (name != nullptr && strlen(name) == json_string_length(key) &&
        json_object_get(map, name) == nullptr)
        result = json_object_set_new(map, name, read_value(input, depth));
    json_decref(key);
    return result;
}

/* Fills the empty map or array `into` and returns it. If an element is missing or invalid, frees it
 * and returns nullptr. */
static json_t *read_elements(struct cursor *input, json_t *into, uint64_t count, unsigned depth)
{
    int result = depth < CONVERT_DEPTH_MAX ? 0 : -1;

    for (uint64_t i = 0; result == 0 && i < count; i++)
        result = json_is_object(into) ? read_pair(input, into, depth + 1)
                                      : json_array_append_new(into, read_value(input, depth + 1));
    if (result == 0)
        return into;
    json_decref(into);
    return nullptr;
}

/* Returns a new reference, or nullptr. */
static json_t *read_value(struct cursor *input, unsigned depth)
{
    const struct cursor_head head = cursor_next(input);

    switch (head.kind) {
    case CURSOR_NIL:
        return json_null();
    case CURSOR_BOOL:
        return json_boolean(head.number != 0);
    case CURSOR_UINT:
    case CURSOR_INT:
        return head.kind == CURSOR_INT || head.number <= INT64_MAX
                   ? json_integer((json_int_t)head.number)
                   : json_real((double)head.number);
    case CURSOR_FLOAT:
        return read_real(head);
    case CURSOR_STRING:
        return read_string(input, head.number);
    case CURSOR_ARRAY:
        return read_elements(input, json_array(), head.number, depth);
    case CURSOR_MAP:
        return read_elements(input, json_object(), head.number, depth);
    case CURSOR_BYTES:
    case CURSOR_INVALID:
        break;
    }
    return nullptr;
}

int convert_value(const char *bytes, size_t length, size_t *ret_used, json_t **ret)
{
    struct cursor input = cursor_of((const uint8_t *)bytes, length);
    json_t *value = read_value(&input, 0);

    if (value == nullptr)
        return input.is_truncated ? 0 : -1;
    *ret = value;
    *ret_used = length - (size_t)(input.end - input.at);
    return 1;
}
