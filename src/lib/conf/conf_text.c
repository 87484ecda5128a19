// SPDX-License-Identifier: MIT
/*
 * A file as text in memory: it may be a pipe, begin with a byte order mark, and end its lines as
 * any system does. What is no UTF-8 as a whole is named here, single characters in conf_scan.c.
 */
#include "conf_keepalived.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int fail_open(const struct conf_place *place, int reason);
static int text_load(const struct conf_place *place, int fd, struct conf_text *ret);
static int source_check(const struct conf_place *place, int fd);
static int text_clean(const struct conf_place *place, struct conf_text *text);

int conf_text_read(const struct conf_place *place, struct conf_text *ret)
{
    /* Without O_NONBLOCK open() would wait for ever on a pipe without a writer. */
    int fd = open(place->file, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd < 0)
        return fail_open(place, errno);
    int result = source_check(place, fd);
    if (result == 0)
        result = text_load(place, fd, ret);
    (void)close(fd);
    return result;
}

/* There is no file if the environment was meant to be the configuration and is misspelt. */
static int fail_open(const struct conf_place *place, int reason)
{
    char ignored[400];
    const char *theirs = reason == ENOENT ? conf_keepalived_file() : NULL;
    if (theirs != NULL && strcmp(place->file, CONF_FILE_DEFAULT) == 0)
        return conf_fail(place,
                         "no such file, but there is a keepalived configuration in %.80s; convert "
                         "it with 'vipgossip import %.80s >vipgossip.conf' and put the result here",
                         theirs, theirs);
    if (reason == ENOENT && conf_environment_ignored(place->file, ignored, sizeof(ignored)))
        return conf_fail(place, "cannot be opened: %s; %s", strerror(reason), ignored);
    if (reason == ENOENT && strcmp(place->file, CONF_FILE_DEFAULT) == 0)
        return conf_fail(place,
                         "cannot be opened: %s; create it, or set VIPGOSSIP_VIRTUAL_IPS to "
                         "configure by environment variables",
                         strerror(reason));
    return conf_fail_open(place, reason);
}

static int source_check(const struct conf_place *place, int fd)
{
    struct stat status;
    if (fstat(fd, &status) < 0)
        return conf_fail(place, "cannot stat the file: %s", strerror(errno));
    if (S_ISDIR(status.st_mode))
        return conf_fail(place, "is a directory, not a file");
    if (!S_ISREG(status.st_mode) && !S_ISFIFO(status.st_mode))
        return conf_fail(place, "not a regular file");
    /* The writer of a pipe may take a while. */
    if (S_ISFIFO(status.st_mode) && fcntl(fd, F_SETFL, O_RDONLY) < 0)
        return conf_fail(place, "cannot read the pipe: %s", strerror(errno));
    return 0;
}

static int text_load(const struct conf_place *place, int fd, struct conf_text *ret)
{
    char *bytes = malloc(CONF_FILE_BYTES_MAX + 2);
    if (bytes == NULL)
        return conf_fail(place, "out of memory");
    struct conf_text text = {.bytes = bytes, .begin = bytes};
    ssize_t added = 1;
    while (added > 0 && text.length <= CONF_FILE_BYTES_MAX) {
        added = read(fd, bytes + text.length, CONF_FILE_BYTES_MAX + 1 - text.length);
        text.length += added > 0 ? (size_t)added : 0;
    }
    int result = 0;
    if (added < 0)
        result = conf_fail(place, "cannot be read: %s", strerror(errno));
    else if (text.length > CONF_FILE_BYTES_MAX)
        result = conf_fail(place, "too large; the limit is %d bytes", CONF_FILE_BYTES_MAX);
    else if (text.length == 0)
        result = conf_fail(place, "the file is empty");
    else
        result = text_clean(place, &text);
    if (result < 0)
        free(bytes);
    else
        *ret = text;
    return result;
}

static int text_clean(const struct conf_place *place, struct conf_text *text)
{
    static const char mark[] = "\xef\xbb\xbf"; /* U+FEFF, the byte order mark */
    char *bytes = text->bytes;
    bytes[text->length] = '\0';
    if (conf_is_utf16(bytes, text->length))
        return conf_fail(place, CONF_UTF16);
    if (strncmp(bytes, mark, strlen(mark)) == 0) {
        text->begin += strlen(mark);
        text->length -= strlen(mark);
    }
    /* Lines that end as on old Macs are one long comment otherwise. */
    if (memchr(bytes, '\n', text->length) == NULL) {
        for (size_t i = 0; i < text->length; i++)
            text->begin[i] = text->begin[i] == '\r' ? '\n' : text->begin[i];
    }
    return 0;
}
