// SPDX-License-Identifier: MIT
#include "log/log.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/array.h"
#include "common/clock.h"
#include "text/utf8.h"

/* The syslog identifier of all the daemon's processes. */
#define IDENTIFIER "vipgossipd"

#define ENTRY_BYTES_MAX 4096

struct entry {
    size_t length;
    char bytes[ENTRY_BYTES_MAX];
};

/* Returns true if `fd` is connected directly to the journal, not to a program such as tee. */
static bool is_journal(int fd)
{
    /* systemd sets this variable to the device and inode of the journal's stream. */
    const char *stream = getenv("JOURNAL_STREAM");
    char text[48];
    struct stat status;

    if (stream == nullptr || fstat(fd, &status) < 0)
        return false;
    (void)snprintf(text, sizeof(text), "%ju:%ju", (uintmax_t)status.st_dev,
                   (uintmax_t)status.st_ino);
    return strcmp(stream, text) == 0;
}

/* Returns a socket connected to the journal at `path`, or -1. */
static int journal_open(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};

    if (strlen(path) >= sizeof(address.sun_path))
        return -1;
    memcpy(address.sun_path, path, strlen(path));
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof(address)) < 0) {
        (void)close(fd);
        return -1;
    }
    return fd;
}

/* Appends a field if it fits. Control characters are replaced, as a newline would start a new
 * field. */
static void add_field(struct entry *entry, const char *name, const char *value)
{
    const size_t left = sizeof(entry->bytes) - entry->length;
    char *begin = entry->bytes + entry->length;
    const int added = snprintf(begin, left, "%s=%s", name, value);

    if (added < 0 || (size_t)added >= left)
        return;
    utf8_clean(begin);
    entry->length += strlen(begin);
    entry->bytes[entry->length++] = '\n';
}

/* Sends one entry in the native protocol: a datagram of NAME=VALUE lines. Never blocks. */
static bool journal_send(int fd, int priority, const char *text, const struct log_field *fields)
{
    const char number[] = {(char)('0' + priority), '\0'};
    struct entry entry = {.length = 0};

    add_field(&entry, "MESSAGE", text);
    add_field(&entry, "PRIORITY", number);
    add_field(&entry, "SYSLOG_IDENTIFIER", IDENTIFIER);
    for (; fields->name != nullptr; fields++)
        if (fields->value != nullptr)
            add_field(&entry, fields->name, fields->value);
    return send(fd, entry.bytes, entry.length, MSG_DONTWAIT | MSG_NOSIGNAL) ==
           (ssize_t)entry.length;
}

#define LOG_LINE_MAX 1024 /* including the newline; longer lines are truncated */

/* The name and the syslog(3) priority of each level. */
static const struct {
    const char *word;
    int syslog;
} levels[] = {
    [LOG_LEVEL_ERROR] = {"error", 3},   [LOG_LEVEL_WARNING] = {"warning", 4},
    [LOG_LEVEL_NOTICE] = {"notice", 5}, [LOG_LEVEL_INFO] = {"info", 6},
    [LOG_LEVEL_DEBUG] = {"debug", 7},
};

static struct {
    const char *program;
    enum log_level level;
    bool journal;       /* the journal adds the time and the program name itself */
    unsigned unwritten; /* lines dropped since the last one written */
    int journal_fd;     /* socket for entries with fields, or -1 */
    char *captured;     /* buffer of log_capture_errors(), or nullptr */
    size_t captured_size;
} log_state = {"vipgossip", LOG_LEVEL_INFO, false, 0, -1, nullptr, 0};

void log_open(const char *program, enum log_level level)
{
    log_state.program = program;
    log_state.level = level;
    /* Shells in a desktop session inherit JOURNAL_STREAM, so ignore it on a terminal. */
    log_state.journal = getenv("JOURNAL_STREAM") != nullptr && !isatty(STDERR_FILENO);
    /* Makes the C library load the time zone now, before the sandbox blocks file access. */
    tzset();
}

void log_open_journal(const char *path)
{
    log_state.journal_fd = is_journal(STDERR_FILENO) ? journal_open(path) : -1;
}

void log_set_level(enum log_level level)
{
    log_state.level = level;
}

void log_capture_errors(char *text, size_t size)
{
    log_state.captured = text;
    log_state.captured_size = size;
}

int log_level_parse(const char *text)
{
    for (size_t i = 0; i < ARRAY_SIZE(levels); i++)
        if (strcasecmp(text, levels[i].word) == 0)
            return (int)i;
    return -1;
}

/* Returns true if a short write would not block. Errors are left for write() to handle. */
static bool can_write(void)
{
    struct pollfd out = {.fd = STDERR_FILENO, .events = POLLOUT};

    return poll(&out, 1, 0) != 0;
}

static size_t line_begin(enum log_level level, char *line, size_t size)
{
    const bool is_named = level <= LOG_LEVEL_WARNING || level == LOG_LEVEL_DEBUG;

    if (log_state.journal) {
        (void)snprintf(line, size, "<%d>", levels[level].syslog);
        return strlen(line);
    }
    (void)snprintf(line, size, "%s %s: %s%s", clock_utc_text(clock_wall_ms()).text,
                   log_state.program, is_named ? levels[level].word : "", is_named ? ": " : "");
    return strlen(line);
}

/* Uses a single write(2), so that the lines of processes that share the descriptor do not mix. */
static void write_line(enum log_level level, const char *text)
{
    char line[LOG_LINE_MAX];
    size_t length = line_begin(level, line, sizeof(line) - 1);
    char *message = line + length;

    *(char *)mempcpy(message, text, strnlen(text, sizeof(line) - 2 - length)) = '\0';
    utf8_clean(message); /* untrusted text must not start a line or control a terminal */
    length += strlen(message);
    line[length++] = '\n';
    ssize_t written = write(STDERR_FILENO, line, length);
    (void)written; /* there is nowhere to report a failure */
}

/* Drops and counts lines while the pipe is full, because a stuck log reader must not block a
 * process that may hold a VIP. */
static void write_or_drop(enum log_level level, const char *text)
{
    char warning[80];

    if (!can_write()) {
        log_state.unwritten++;
        return;
    }
    if (log_state.unwritten > 0) {
        (void)snprintf(warning, sizeof(warning),
                       "dropped %u log lines because the log was not being read",
                       log_state.unwritten);
        write_line(LOG_LEVEL_WARNING, warning);
    }
    log_state.unwritten = 0;
    write_line(level, text);
}

/* Preserves errno, so that a caller may log before testing it. `fields` may be nullptr. */
[[gnu::format(printf, 3, 0)]]
static void log_line(enum log_level level, const struct log_field *fields, const char *format,
                     va_list arguments)
{
    const int errno_before = errno;
    char text[LOG_LINE_MAX];

    if (level > log_state.level)
        return;
    if (level == LOG_LEVEL_ERROR && log_state.captured != nullptr) {
        (void)vsnprintf(log_state.captured, log_state.captured_size, format, arguments);
        return;
    }
    if (vsnprintf(text, sizeof(text), format, arguments) < 0)
        text[0] = '\0';
    if (fields == nullptr || log_state.journal_fd < 0 ||
        !journal_send(log_state.journal_fd, levels[level].syslog, text, fields))
        write_or_drop(level, text);
    errno = errno_before;
}

void log_fields(enum log_level level, const struct log_field *fields, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    log_line(level, fields, format, arguments);
    va_end(arguments);
}

#define LOG_FUNCTION(name, level)                    \
    void name(const char *format, ...)               \
    {                                                \
        va_list arguments;                           \
        va_start(arguments, format);                 \
        log_line(level, nullptr, format, arguments); \
        va_end(arguments);                           \
    }

LOG_FUNCTION(log_error, LOG_LEVEL_ERROR)
LOG_FUNCTION(log_warning, LOG_LEVEL_WARNING)
LOG_FUNCTION(log_notice, LOG_LEVEL_NOTICE)
LOG_FUNCTION(log_info, LOG_LEVEL_INFO)
LOG_FUNCTION(log_debug, LOG_LEVEL_DEBUG)

void log_from_handler(const char *text)
{
    const char *const begin[] = {log_state.journal ? "<3>" : log_state.program,
                                 log_state.journal ? "" : ": error: ", text, "\n"};
    struct iovec parts[ARRAY_SIZE(begin)];

    if (!can_write())
        return;
    for (size_t i = 0; i < ARRAY_SIZE(begin); i++)
        parts[i] = (struct iovec){(void *)(uintptr_t)begin[i], strlen(begin[i])};
    ssize_t written = writev(STDERR_FILENO, parts, ARRAY_SIZE(begin));
    (void)written;
}
