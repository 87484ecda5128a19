// SPDX-License-Identifier: MIT
/*
 * buffer: builds a string in an array of `size` bytes. The array must already contain a string,
 * usually "", and always contains one afterwards. The functions differ in what they do with text
 * that does not fit, and return false in that case. No argument may point into the array.
 */
#pragma once

#include <stdarg.h>
#include <stddef.h>

/* Appends as much as fits. */
[[gnu::format(printf, 3, 4)]]
bool buffer_append(char *text, size_t size, const char *format, ...);
[[gnu::format(printf, 3, 0)]]
bool buffer_vappend(char *text, size_t size, const char *format, va_list arguments);

/* Appends as much as fits, and ends a truncated string with "...". */
[[gnu::format(printf, 3, 4)]]
bool buffer_append_or_mark(char *text, size_t size, const char *format, ...);

/* Appends everything or nothing. Use it where a fragment would do harm, such as in a command. */
[[gnu::format(printf, 3, 4)]]
bool buffer_append_whole(char *text, size_t size, const char *format, ...);

/* Returns what precedes the next item of a list: `separator`, or "" if `text` is still empty. */
static inline const char *buffer_separator(const char *text, const char *separator)
{
    return text[0] != '\0' ? separator : "";
}

/* Returns `text`, or nullptr if it is empty. */
static inline const char *buffer_or_null(const char *text)
{
    return text[0] != '\0' ? text : nullptr;
}
