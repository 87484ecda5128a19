// SPDX-License-Identifier: MIT
/* The log of programs under a fuzzer: every line is made, so that its arguments are looked at, and
 * none is written. */
#include <stdarg.h>
#include <stdio.h>

#include "log/log.h"

[[gnu::format(printf, 1, 0)]]
static void make(const char *format, va_list arguments);

static void make(const char *format, va_list arguments)
{
    char line[1024];
    (void)vsnprintf(line, sizeof(line), format, arguments);
}

#define DEFINE(name)                   \
    void name(const char *format, ...) \
    {                                  \
        va_list arguments;             \
        va_start(arguments, format);   \
        make(format, arguments);       \
        va_end(arguments);             \
    }

DEFINE(log_error)
DEFINE(log_warning)
DEFINE(log_notice)
DEFINE(log_info)
DEFINE(log_debug)

void log_open(const char *, enum log_level)
{
}

void log_set_level(enum log_level)
{
}

void log_from_handler(const char *)
{
}
