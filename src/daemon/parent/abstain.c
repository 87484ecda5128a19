// SPDX-License-Identifier: MIT
#include "abstain.h"

#include "conf/conf.h"
#include "host/clock.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BOOT_ID      "/proc/sys/kernel/random/boot_id"
#define SUFFIX       ".voted"
#define LEASE_MAX_MS (CONF_LEASE_MAX_NS / NS_PER_MS)
#define NOTE_MAX     160
#define NOTE_HEAD    "vipgossip-voted 1 "

uint64_t abstain_duration_ms(const struct abstain_note *note, const char *boot_id, uint64_t now_ms)
{
    if (note == NULL || strcmp(note->boot_id, boot_id) != 0)
        return LEASE_MAX_MS;
    const uint64_t former_ms = note->former_ms > now_ms ? note->former_ms - now_ms : 0;
    const uint64_t abstain_ms = note->lease_ms > former_ms ? note->lease_ms : former_ms;

    return abstain_ms < LEASE_MAX_MS ? abstain_ms : LEASE_MAX_MS;
}

/* The first line of a file, without its end. */
static int read_line(const char *path, char *text, size_t size)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    ssize_t length;

    if (fd < 0)
        return -errno;
    length = read(fd, text, size - 1);
    (void)close(fd);
    if (length < 0)
        return -EIO;
    text[length] = '\0';
    text[strcspn(text, "\n")] = '\0';
    return 0;
}

/* A number in decimal digits and nothing else. */
static bool parse_ms(const char *word, uint64_t *ret)
{
    char *end = NULL;

    if (word == NULL || word[0] < '0' || word[0] > '9')
        return false;
    errno = 0;
    *ret = strtoull(word, &end, 10);
    return errno == 0 && *end == '\0';
}

static bool read_note(const char *path, struct abstain_note *ret)
{
    char text[NOTE_MAX];
    char *rest = text + strlen(NOTE_HEAD);
    const char *boot_id;

    if (read_line(path, text, sizeof(text)) < 0 || strncmp(text, NOTE_HEAD, strlen(NOTE_HEAD)) != 0)
        return false;
    boot_id = strtok_r(rest, " ", &rest);
    if (boot_id == NULL || strlen(boot_id) >= sizeof(ret->boot_id))
        return false;
    (void)snprintf(ret->boot_id, sizeof(ret->boot_id), "%s", boot_id);
    return parse_ms(strtok_r(NULL, " ", &rest), &ret->lease_ms) &&
           parse_ms(strtok_r(NULL, " ", &rest), &ret->former_ms) &&
           strtok_r(NULL, " ", &rest) == NULL;
}

static int write_all(int fd, const char *text)
{
    const size_t length = strlen(text);

    return write(fd, text, length) == (ssize_t)length ? 0 : -EIO;
}

/* As a whole or not at all. */
static int write_note(const char *path, const struct abstain_note *note)
{
    char temporary[CONF_PATH_MAX + 32];
    char text[NOTE_MAX];
    int fd;
    int result;

    (void)snprintf(temporary, sizeof(temporary), "%s.new", path);
    (void)snprintf(text, sizeof(text), NOTE_HEAD "%s %" PRIu64 " %" PRIu64 "\n", note->boot_id,
                   note->lease_ms, note->former_ms);
    (void)unlink(temporary);
    fd = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0644);
    if (fd < 0)
        return -errno;
    result = write_all(fd, text);
    (void)close(fd);
    if (result == 0 && rename(temporary, path) < 0)
        result = -errno;
    if (result < 0)
        (void)unlink(temporary);
    return result;
}

/* Without a note the next run abstains for the longest lease that there is, which is safe as well.
 * `reason` says why there is none. */
static int drop_note(const char *path, const char *reason, int error)
{
    log_warning("%s: %s; after a restart this node will not vote for %u s", reason,
                strerror(-error), (unsigned)(LEASE_MAX_MS / 1000));
    return unlink(path) < 0 && errno != ENOENT ? -errno : 0;
}

uint64_t abstain_begin(const char *control_socket, uint64_t lease_ns, int *ret_error)
{
    const uint64_t now_ms = clock_now_ns() / NS_PER_MS;
    char path[CONF_PATH_MAX + 16];
    char reason[CONF_PATH_MAX + 32];
    struct abstain_note note = {.lease_ms = LEASE_MAX_MS};
    char boot_id[sizeof(note.boot_id)] = "";
    bool there;
    uint64_t abstain_ms;
    int result;

    (void)snprintf(path, sizeof(path), "%s" SUFFIX, control_socket);
    result = read_line(BOOT_ID, boot_id, sizeof(boot_id));
    there = result == 0 && boot_id[0] != '\0' && read_note(path, &note);
    abstain_ms = abstain_duration_ms(there ? &note : NULL, boot_id, now_ms);
    /* CLOCK_BOOTTIME may be slewed: an eighth more than it says. */
    note = (struct abstain_note){.lease_ms = lease_ns / NS_PER_MS,
                                 .former_ms = now_ms + abstain_ms + abstain_ms / 8};
    (void)snprintf(note.boot_id, sizeof(note.boot_id), "%s", boot_id);
    if (result < 0) {
        *ret_error =
            drop_note(path, "cannot read " BOOT_ID " (ProcSubset=pid in a unit hides it)", result);
        return abstain_ms * NS_PER_MS;
    }
    (void)snprintf(reason, sizeof(reason), "cannot write %s", path);
    result = write_note(path, &note);
    *ret_error = result < 0 ? drop_note(path, reason, result) : 0;
    return abstain_ms * NS_PER_MS;
}
