// SPDX-License-Identifier: MIT
#include "duplicate.h"

#include "conf/conf.h"
#include "host/clock.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SUFFIX    ".twin"
#define NOTE_MAX  64
#define NOTE_TEXT "vipgossip-twin 1 "

/* The pause is the longest one long before. */
#define TIMES_MAX 100

#define PAUSE_MIN_NS (10 * NS_PER_S)
#define PAUSE_MAX_NS (300 * NS_PER_S)

/* Whatever starts a daemon again by itself does so within this time; after it, a person did. */
#define RESTARTED_MS 120000
/* A run that has lasted for so long had the name for itself. */
#define ALONE_MS 900000

struct duplicate_path {
    char text[CONF_PATH_MAX + 16];
};

static const char *path_of(const char *control_socket, struct duplicate_path *ret)
{
    (void)snprintf(ret->text, sizeof(ret->text), "%s" SUFFIX, control_socket);
    return ret->text;
}

uint64_t duplicate_pause_ns(const struct duplicate_note *note, uint64_t now_ms)
{
    uint64_t pause_ns = PAUSE_MIN_NS;

    if (note == NULL || note->times == 0 || now_ms < note->ended_ms ||
        now_ms - note->ended_ms > RESTARTED_MS)
        return 0;
    for (uint32_t i = 1; i < note->times && pause_ns < PAUSE_MAX_NS; i++)
        pause_ns *= 2;
    return pause_ns < PAUSE_MAX_NS ? pause_ns : PAUSE_MAX_NS;
}

/* Digits and the character behind them, which is skipped. */
static bool take_number(char **text, char end, uint64_t *ret)
{
    if (**text < '0' || **text > '9')
        return false;
    errno = 0;
    *ret = strtoull(*text, text, 10);
    return errno == 0 && *(*text)++ == end;
}

static bool read_note(int fd, struct duplicate_note *ret)
{
    char text[NOTE_MAX];
    char *rest = text + strlen(NOTE_TEXT);
    const ssize_t length = read(fd, text, sizeof(text) - 1);
    uint64_t times;

    if (length <= 0)
        return false;
    text[length] = '\0';
    if (strncmp(text, NOTE_TEXT, strlen(NOTE_TEXT)) != 0 ||
        !take_number(&rest, ' ', &ret->ended_ms) || !take_number(&rest, '\n', &times) ||
        *rest != '\0' || times > TIMES_MAX)
        return false;
    ret->times = (uint32_t)times;
    return true;
}

uint64_t duplicate_begin(struct duplicate *duplicate, const char *control_socket)
{
    struct duplicate_path place = {""};
    const char *path = path_of(control_socket, &place);
    struct duplicate_note note;
    bool there;

    *duplicate = (struct duplicate){.begun_ms = clock_now_ns() / NS_PER_MS};
    duplicate->fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);
    if (duplicate->fd < 0) {
        log_warning("cannot write %s: %s; if another host uses this node's name, the two will take "
                    "the VIPs from each other at every restart",
                    path, strerror(errno));
        return 0;
    }
    there = read_note(duplicate->fd, &note);
    if (ftruncate(duplicate->fd, 0) < 0 || lseek(duplicate->fd, 0, SEEK_SET) < 0)
        log_warning("cannot truncate %s: %s", path, strerror(errno));
    duplicate->times = there && duplicate_pause_ns(&note, duplicate->begun_ms) > 0 ? note.times : 0;
    return there ? duplicate_pause_ns(&note, duplicate->begun_ms) : 0;
}

void duplicate_record(struct duplicate *duplicate)
{
    const uint64_t now_ms = clock_now_ns() / NS_PER_MS;
    const uint32_t former = now_ms - duplicate->begun_ms < ALONE_MS ? duplicate->times : 0;
    char text[NOTE_MAX];
    int length;

    length = snprintf(text, sizeof(text), NOTE_TEXT "%" PRIu64 " %" PRIu32 "\n", now_ms,
                      former < TIMES_MAX ? former + 1 : former);
    duplicate->met = true;
    if (duplicate->fd >= 0 && write(duplicate->fd, text, (size_t)length) != length)
        log_warning("cannot record that another host uses this node's name: %s", strerror(errno));
}

void duplicate_close(struct duplicate *duplicate, const char *control_socket)
{
    struct duplicate_path path = {""};

    if (duplicate->fd < 0)
        return;
    if (!duplicate->met)
        (void)unlink(path_of(control_socket, &path));
    (void)close(duplicate->fd);
    duplicate->fd = -1;
}
