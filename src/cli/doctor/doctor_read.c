// SPDX-License-Identifier: MIT
#include "doctor.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#define BLANKS    " \t"
#define FILES_MAX 256 /* of a directory that are looked into */

/* O_NONBLOCK: a named pipe without a writer must not hang the doctor. */
static int open_below(const struct doctor *doctor, const char *path, int flags)
{
    char whole[DOCTOR_PATH_MAX];

    if (snprintf(whole, sizeof(whole), "%s%s", doctor->root, path) >= (int)sizeof(whole))
        return -1;
    return open(whole, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY | flags);
}

bool doctor_read(const struct doctor *doctor, const char *path, char *text, size_t size)
{
    const int fd = open_below(doctor, path, 0);
    size_t length = 0;
    ssize_t got = 1;

    text[0] = '\0';
    if (fd < 0)
        return false;
    while (length < size - 1 && got > 0) {
        got = read(fd, text + length, size - 1 - length);
        if (got > 0)
            length += (size_t)got;
        else if (got < 0 && errno == EINTR)
            got = 1;
    }
    (void)close(fd);
    if (length > 0 && text[length - 1] == '\n')
        length--;
    text[length] = '\0';
    return got >= 0;
}

bool doctor_exists(const struct doctor *doctor, const char *path)
{
    char whole[DOCTOR_PATH_MAX];

    return snprintf(whole, sizeof(whole), "%s%s", doctor->root, path) < (int)sizeof(whole) &&
           access(whole, F_OK) == 0;
}

long doctor_read_number(const struct doctor *doctor, const char *format, ...)
{
    char path[DOCTOR_PATH_MAX];
    char text[64];
    char *end;
    va_list arguments;
    long number;

    va_start(arguments, format);
    (void)vsnprintf(path, sizeof(path), format, arguments);
    va_end(arguments);
    if (!doctor_read(doctor, path, text, sizeof(text)))
        return -1;
    errno = 0;
    number = strtol(text, &end, 10);
    return end == text || errno != 0 ? -1 : number;
}

/* The value behind `key` in a line that begins with it, or NULL. */
static const char *value_of(const char *line, const char *key)
{
    const size_t length = strlen(key);

    line += strspn(line, BLANKS);
    if (strncmp(line, key, length) != 0)
        return NULL;
    line += length + strspn(line + length, BLANKS);
    return *line == '=' ? line + 1 + strspn(line + 1, BLANKS) : NULL;
}

void doctor_find_value(const char *text, const char *key, char *value, size_t size)
{
    value[0] = '\0';
    for (const char *line = text; line != NULL; line = strchr(line, '\n')) {
        const char *found;
        size_t length;

        line += *line == '\n' ? 1 : 0;
        found = value_of(line, key);
        length = found != NULL ? strcspn(found, "\r\n") : 0;

        while (length > 0 && strchr(BLANKS, found[length - 1]) != NULL)
            length--;
        if (found != NULL)
            (void)snprintf(value, size, "%.*s", (int)length, found);
    }
}

bool doctor_is_yes(const char *value)
{
    static const char *const words[] = {"yes", "y", "true", "t", "on", "1"};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
        if (strcasecmp(value, words[i]) == 0)
            return true;
    return false;
}

static bool is_part_of_word(char byte)
{
    return isalnum((unsigned char)byte) || byte == '.' || byte == ':';
}

bool doctor_file_mentions(const struct doctor *doctor, const char *path, const char *word)
{
    char text[DOCTOR_FILE_MAX];
    const size_t length = strlen(word);

    (void)doctor_read(doctor, path, text, sizeof(text));
    for (const char *at = strstr(text, word); at != NULL; at = strstr(at + 1, word)) {
        if ((at == text || !is_part_of_word(at[-1])) && !is_part_of_word(at[length]))
            return true;
    }
    return false;
}

bool doctor_mentions(const struct doctor *doctor, const char *directory, const char *word,
                     char found[static DOCTOR_PATH_MAX])
{
    const int fd = open_below(doctor, directory, O_DIRECTORY);
    DIR *listing = fd < 0 ? NULL : fdopendir(fd);
    const struct dirent *entry;
    bool mentions = false;

    if (listing == NULL) {
        if (fd >= 0)
            (void)close(fd);
        return false;
    }
    for (unsigned files = 0; files < FILES_MAX && !mentions; files++) {
        entry = readdir(listing);
        if (entry == NULL)
            break;
        if (entry->d_name[0] == '.')
            continue;
        (void)snprintf(found, DOCTOR_PATH_MAX, "%s/%s", directory, entry->d_name);
        mentions = doctor_file_mentions(doctor, found, word);
    }
    (void)closedir(listing);
    return mentions;
}
