// SPDX-License-Identifier: MIT
/*
 * One pass over the bytes. msgpack-c's unpacker is not used: it allocates what a header announces
 * before the bytes have come, gigabytes for five bytes, and the reader may be root.
 */
#include "shared/convert.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

struct input {
    const char *at;
    size_t left;
    bool is_short; /* more bytes were needed */
};

static json_t *read_value(struct input *input, unsigned depth);

/* The next `count` bytes, or NULL. */
static const char *take(struct input *input, uint64_t count)
{
    input->is_short = input->is_short || count > input->left;
    if (input->is_short)
        return NULL;
    input->at += count;
    input->left -= (size_t)count;
    return input->at - count;
}

/* A big-endian number, or 0 if the input is short. */
static uint64_t take_number(struct input *input, unsigned width)
{
    const char *bytes = take(input, width);
    uint64_t number = 0;

    for (unsigned i = 0; bytes != NULL && i < width; i++)
        number = number << 8U | (uint8_t)bytes[i];
    return number;
}

static json_t *read_integer(struct input *input, unsigned width, bool is_signed)
{
    const uint64_t number = take_number(input, width);
    const uint64_t sign = UINT64_C(1) << (8 * width - 1);

    if (is_signed)
        return json_integer((json_int_t)((number ^ sign) - sign));
    return number <= INT64_MAX ? json_integer((json_int_t)number) : json_real((double)number);
}

static json_t *read_real(struct input *input, unsigned width)
{
    const union {
        uint64_t bits;
        double real;
    } wide = {take_number(input, width)};
    const union {
        uint32_t bits;
        float real;
    } narrow = {(uint32_t)wide.bits};
    json_t *real = json_real(width == 8 ? wide.real : (double)narrow.real);

    return real != NULL ? real : json_null(); /* NaN or infinity */
}

static json_t *read_string(struct input *input, uint64_t count)
{
    const char *bytes = take(input, count);
    const size_t length = (size_t)count;
    json_t *ret = json_stringn(bytes, length);
    char *copy = ret == NULL && bytes != NULL ? malloc(length + 1) : NULL;

    if (copy == NULL)
        return ret;
    for (size_t i = 0; i < length; i++)
        copy[i] = ((unsigned char)bytes[i] & 0x80U) != 0 ? '?' : bytes[i];
    ret = json_stringn(copy, length);
    free(copy);
    return ret;
}

static int read_pair(struct input *input, json_t *map, unsigned depth)
{
    json_t *key = read_value(input, depth);
    const char *name = json_string_value(key);
    int result = -1;

    if (name != NULL && strlen(name) == json_string_length(key) &&
        json_object_get(map, name) == NULL)
        result = json_object_set_new(map, name, read_value(input, depth));
    json_decref(key);
    return result;
}

/* Fills and returns an empty map or array; frees it if an element is missing or bad. */
static json_t *read_elements(struct input *input, json_t *into, uint64_t count, unsigned depth)
{
    int result = depth < CONVERT_DEPTH_MAX ? 0 : -1;

    for (uint64_t i = 0; result == 0 && i < count; i++)
        result = json_is_object(into) ? read_pair(input, into, depth + 1)
                                      : json_array_append_new(into, read_value(input, depth + 1));
    if (result == 0)
        return into;
    json_decref(into);
    return NULL;
}

/* A new reference, or NULL. The first bytes are in the order of the msgpack specification. */
static json_t *read_value(struct input *input, unsigned depth)
{
    const unsigned first = (unsigned)take_number(input, 1);

    if (input->is_short)
        return NULL;
    if (first <= 0x7f || first >= 0xe0)
        return json_integer((int8_t)first);
    if (first <= 0x9f)
        return read_elements(input, first <= 0x8f ? json_object() : json_array(), first & 0x0fU,
                             depth);
    if (first <= 0xbf)
        return read_string(input, first & 0x1fU);
    if (first == 0xc0)
        return json_null();
    if (first == 0xc2 || first == 0xc3)
        return json_boolean(first == 0xc3);
    if (first == 0xca || first == 0xcb)
        return read_real(input, 4U << (first & 1U));
    if (first >= 0xcc && first <= 0xd3)
        return read_integer(input, 1U << (first & 3U), first >= 0xd0);
    if (first >= 0xd9 && first <= 0xdb)
        return read_string(input, take_number(input, 1U << (first - 0xd9)));
    if (first >= 0xdc)
        return read_elements(input, first >= 0xde ? json_object() : json_array(),
                             take_number(input, 2U << (first & 1U)), depth);
    return NULL;
}

int convert_value(const char *bytes, size_t length, size_t *ret_taken, json_t **ret)
{
    struct input input = {.at = bytes, .left = length};
    json_t *value = read_value(&input, 0);

    if (value == NULL || input.is_short) {
        json_decref(value);
        return input.is_short ? 0 : -1;
    }
    *ret = value;
    *ret_taken = length - input.left;
    return 1;
}
