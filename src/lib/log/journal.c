// SPDX-License-Identifier: MIT
#include "journal.h"

#include "text/utf8.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

/* By which the journal knows the lines of all processes of the daemon. */
#define IDENTIFIER "vipgossipd"

#define ENTRY_BYTES_MAX 4096

struct entry {
    size_t length;
    char bytes[ENTRY_BYTES_MAX];
};

bool journal_is(int fd)
{
    /* Device and inode of what systemd has opened for the service. */
    const char *stream = getenv("JOURNAL_STREAM");
    char text[48];
    struct stat status;

    if (stream == NULL || fstat(fd, &status) < 0)
        return false;
    (void)snprintf(text, sizeof(text), "%ju:%ju", (uintmax_t)status.st_dev,
                   (uintmax_t)status.st_ino);
    return strcmp(stream, text) == 0;
}

int journal_open(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd;

    if (strlen(path) >= sizeof(address.sun_path))
        return -1;
    memcpy(address.sun_path, path, strlen(path));
    fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof(address)) < 0) {
        (void)close(fd);
        return -1;
    }
    return fd;
}

/* A field that does not fit is left out. A newline in a value would begin another one. */
static void add(struct entry *entry, const char *name, const char *value)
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

bool journal_send(int fd, int priority, const char *text, const struct log_field *fields)
{
    const char number[] = {(char)('0' + priority), '\0'};
    struct entry entry = {.length = 0};

    add(&entry, "MESSAGE", text);
    add(&entry, "PRIORITY", number);
    add(&entry, "SYSLOG_IDENTIFIER", IDENTIFIER);
    for (; fields->name != NULL; fields++)
        if (fields->value != NULL)
            add(&entry, fields->name, fields->value);
    return send(fd, entry.bytes, entry.length, MSG_DONTWAIT | MSG_NOSIGNAL) ==
           (ssize_t)entry.length;
}
