// SPDX-License-Identifier: MIT
/*
 * log: writes lines to standard error. Under systemd (JOURNAL_STREAM) a line starts with its syslog
 * level, "<N>", or goes to the journal's socket if it has journal fields. Elsewhere it starts with
 * the time and the program's name. Logging never blocks: lines are dropped while nothing reads the
 * log, and a later warning says how many.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum log_level : uint8_t {
    LOG_LEVEL_ERROR, /* needs an operator's attention */
    LOG_LEVEL_WARNING,
    LOG_LEVEL_NOTICE, /* a VIP or a node has changed state */
    LOG_LEVEL_INFO,
    LOG_LEVEL_DEBUG,
};

/* Initializes logging. `program` is not copied, and must stay valid. */
void log_open(const char *program, enum log_level level);
void log_set_level(enum log_level level);

/* Returns the level with that name, such as "warning", or -1. */
int log_level_parse(const char *text);

[[gnu::format(printf, 1, 2)]]
void log_error(const char *format, ...);
[[gnu::format(printf, 1, 2)]]
void log_warning(const char *format, ...);
[[gnu::format(printf, 1, 2)]]
void log_notice(const char *format, ...);
[[gnu::format(printf, 1, 2)]]
void log_info(const char *format, ...);
[[gnu::format(printf, 1, 2)]]
void log_debug(const char *format, ...);

/*
 * log_fields() adds journal fields to a line, for `journalctl NAME=VALUE`. The fields are dropped
 * unless log_open_journal() has found that standard error is the journal. Call log_open_journal()
 * before the process is sandboxed, and leave its descriptor open.
 */
#define LOG_JOURNAL_SOCKET "/run/systemd/journal/socket"

struct log_field {
    const char *name;  /* nullptr ends the list */
    const char *value; /* nullptr omits the field */
};

void log_open_journal(const char *path);
[[gnu::format(printf, 3, 4)]]
void log_fields(enum log_level level, const struct log_field *fields, const char *format, ...);

/* Redirects log_error() into the buffer `text`, where each message replaces the last. This lets a
 * child pass its error to the parent. nullptr restores standard error. */
void log_capture_errors(char *text, size_t size);

/* Logs an error without a timestamp. Async-signal-safe. */
void log_from_handler(const char *text);
