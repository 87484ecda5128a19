// SPDX-License-Identifier: MIT
#include "text/buffer.h"

#include <stdio.h>
#include <string.h>

#define ELLIPSIS "..."

bool buffer_vappend(char *text, size_t size, const char *format, va_list arguments)
{
    const size_t used = strlen(text);
    const int length = vsnprintf(text + used, size - used, format, arguments);

    if (length < 0)
        text[used] = '\0';
    return length >= 0 && (size_t)length < size - used;
}

bool buffer_append(char *text, size_t size, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    const bool fits = buffer_vappend(text, size, format, arguments);
    va_end(arguments);
    return fits;
}

bool buffer_append_or_mark(char *text, size_t size, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    const bool fits = buffer_vappend(text, size, format, arguments);
    va_end(arguments);
    if (!fits && size >= sizeof(ELLIPSIS))
        memcpy(text + size - sizeof(ELLIPSIS), ELLIPSIS, sizeof(ELLIPSIS));
    return fits;
}

bool buffer_append_whole(char *text, size_t size, const char *format, ...)
{
    const size_t used = strlen(text);
    va_list arguments;

    va_start(arguments, format);
    const bool fits = buffer_vappend(text, size, format, arguments);
    va_end(arguments);
    if (!fits)
        text[used] = '\0';
    return fits;
}
