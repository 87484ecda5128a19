// SPDX-License-Identifier: MIT
#include "source.h"

#include "conf/character.h"
#include "conf/key.h"
#include "text/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define WRITER_MS 10000

/* What word processors and web pages make of the characters of a configuration. */
static char plain_character(uint32_t code)
{
    switch (code) {
    case 0x201c:
    case 0x201d:
    case 0x201e:
        return '"';
    case 0x2018:
    case 0x2019:
    case 0x201a:
        return '\'';
    case 0x2010:
    case 0x2011:
    case 0x2012:
    case 0x2013:
    case 0x2014:
    case 0x2212:
        return '-';
    default:
        return conf_is_blank(code) && code > 0x7f ? ' ' : '\0';
    }
}

/* Appends the character at `at`, and returns how many bytes it has there. */
static size_t clean_character(const char *at, char **ret)
{
    uint32_t code;
    const size_t length = utf8_decode(at, &code);

    if (length == 0) { /* Latin-1, which UTF-8 writes in two bytes */
        const unsigned char byte = (unsigned char)*at;
        if (byte != 0xa0)
            *(*ret)++ = (char)(0xc0 | byte >> 6);
        *(*ret)++ = byte != 0xa0 ? (char)(0x80 | (byte & 0x3f)) : ' ';
        return 1;
    }
    if (plain_character(code) != '\0') {
        *(*ret)++ = plain_character(code);
    } else if (!conf_is_invisible(code)) {
        memcpy(*ret, at, length);
        *ret += length;
    }
    return length;
}

static const char *clean(struct pool *pool, const char *bytes, size_t length)
{
    static const char mark[] = "\xef\xbb\xbf"; /* U+FEFF, the byte order mark */
    const bool has_newline = strchr(bytes, '\n') != NULL;
    char *ret = pool_take(pool, 2 * length + 1);
    char *end = ret;

    if (ret == NULL)
        return NULL;
    for (size_t at = strncmp(bytes, mark, strlen(mark)) == 0 ? strlen(mark) : 0; at < length;) {
        const char byte = bytes[at];
        if (byte == '\r' || (byte > '\0' && byte < ' ' && byte != '\n')) {
            *end++ = byte == '\r' && !has_newline ? '\n' : ' ';
            at++;
        } else {
            at += clean_character(bytes + at, &end);
        }
    }
    *end = '\0';
    return ret;
}

const char *source_read_stream(struct pool *pool, FILE *stream, const char **ret_error)
{
    char *bytes = calloc(1, SOURCE_BYTES_MAX + 2);
    const char *ret = NULL;

    *ret_error = "out of memory";
    if (bytes == NULL)
        return NULL;
    const size_t length = fread(bytes, 1, SOURCE_BYTES_MAX + 1, stream);
    if (ferror(stream) != 0)
        *ret_error = pool_format(pool, "cannot read the file: %s", strerror(errno));
    else if (length > SOURCE_BYTES_MAX)
        *ret_error = "the file is larger than 1 MiB";
    else if (conf_is_utf16(bytes, length))
        *ret_error = "the file is in UTF-16; save it as UTF-8";
    else if (memchr(bytes, '\0', length) != NULL)
        *ret_error = "not a text file";
    else
        ret = clean(pool, bytes, length);
    free(bytes);
    return ret;
}

/* Whoever writes into a named pipe may only be starting: without a writer it reads as empty. */
static void await_writer(int fd)
{
    struct pollfd pipe = {.fd = fd, .events = POLLIN};

    (void)poll(&pipe, 1, WRITER_MS);
}

/* Opens what can be read to its end; -1 and a sentence in `ret_error`. */
static int open_source(struct pool *pool, const char *path, const char **ret_error)
{
    struct stat status;
    /* Without O_NONBLOCK open() would wait for ever on a pipe without a writer. */
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

    if (fd < 0) {
        *ret_error = pool_format(pool, "cannot open the file: %s%s", strerror(errno),
                                 errno == EACCES ? "; run as root" : "");
        return -1;
    }
    *ret_error = NULL;
    if (fstat(fd, &status) < 0)
        *ret_error = pool_format(pool, "cannot stat the file: %s", strerror(errno));
    else if (S_ISDIR(status.st_mode))
        *ret_error = pool_format(pool,
                                 "is a directory; pass a file, such as "
                                 "%s/keepalived.conf",
                                 path);
    else if (!S_ISREG(status.st_mode) && !S_ISFIFO(status.st_mode))
        *ret_error = "not a regular file or a pipe";
    else if (S_ISFIFO(status.st_mode) && fcntl(fd, F_SETFL, O_RDONLY) < 0)
        *ret_error = pool_format(pool, "cannot read the pipe: %s", strerror(errno));
    if (*ret_error == NULL && S_ISFIFO(status.st_mode))
        await_writer(fd);
    if (*ret_error == NULL)
        return fd;
    (void)close(fd);
    return -1;
}

const char *source_read(struct pool *pool, const char *path, const char **ret_error)
{
    const int fd = open_source(pool, path, ret_error);
    FILE *stream = fd >= 0 ? fdopen(fd, "r") : NULL;

    if (stream == NULL) {
        if (fd >= 0)
            (void)close(fd);
        return NULL;
    }
    const char *ret = source_read_stream(pool, stream, ret_error);
    (void)fclose(stream);
    return ret;
}
