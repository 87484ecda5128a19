// SPDX-License-Identifier: MIT
#include "facts/files.h"

#include "common/array.h"
#include "common/number.h"
#include "shared/unit.h"
#include "text/buffer.h"
#include "text/textfile.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#define FILES_MAX 256 /* files searched per directory */

struct doctor_path doctor_locate(const struct doctor *doctor, const char *path)
{
    struct doctor_path ret = {""};

    (void)buffer_append_whole(ret.text, sizeof(ret.text), "%s%s", doctor->root, path);
    return ret;
}

bool doctor_read(const struct doctor *doctor, char *text, size_t size, const char *format, ...)
{
    char path[DOCTOR_PATH_MAX];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(path, sizeof(path), format, arguments);
    va_end(arguments);
    const ssize_t length = textfile_read(doctor_locate(doctor, path).text, 0, text, size);

    if (length > 0 && text[length - 1] == '\n')
        text[length - 1] = '\0';
    return length >= 0;
}

bool doctor_exists(const struct doctor *doctor, const char *path)
{
    return access(doctor_locate(doctor, path).text, F_OK) == 0;
}

long doctor_read_number(const struct doctor *doctor, const char *format, ...)
{
    char path[DOCTOR_PATH_MAX];
    char text[64];
    const char *rest = text;
    uint64_t number;
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(path, sizeof(path), format, arguments);
    va_end(arguments);
    (void)doctor_read(doctor, text, sizeof(text), "%s", path);
    return number_next(&rest, 10, &number) && number <= LONG_MAX ? (long)number : -1;
}

bool doctor_find_value(const char *text, const char *key, char *value, size_t size)
{
    bool is_set = false;

    for (const char *line = text; line != nullptr; line = strchr(line, '\n')) {
        line += *line == '\n' ? 1 : 0;
        const char *found = unit_value_of(line, key);

        if (found == nullptr)
            continue;
        size_t length = strcspn(found, "\r\n");

        while (length > 0 && isblank((unsigned char)found[length - 1]))
            length--;
        (void)snprintf(value, size, "%.*s", (int)length, found);
        is_set = true;
    }
    return is_set;
}

bool doctor_is_yes(const char *value)
{
    static const char *const words[] = {"yes", "y", "true", "t", "on", "1"};

    for (size_t i = 0; i < ARRAY_SIZE(words); i++)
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

    (void)doctor_read(doctor, text, sizeof(text), "%s", path);
    for (const char *at = strstr(text, word); at != nullptr; at = strstr(at + 1, word))
        if ((at == text || !is_part_of_word(at[-1])) && !is_part_of_word(at[length]))
            return true;
    return false;
}

bool doctor_mentions(const struct doctor *doctor, const char *directory, const char *word,
                     char found[static DOCTOR_PATH_MAX])
{
    DIR *listing = opendir(doctor_locate(doctor, directory).text);
    const struct dirent *entry;
    bool mentions = false;

    if (listing == nullptr)
        return false;
    for (unsigned i = 0; i < FILES_MAX && !mentions && (entry = readdir(listing)) != nullptr; i++) {
        (void)snprintf(found, DOCTOR_PATH_MAX, "%s/%s", directory, entry->d_name);
        mentions = entry->d_name[0] != '.' && doctor_file_mentions(doctor, found, word);
    }
    (void)closedir(listing);
    return mentions;
}

bool doctor_needs_root_for(const struct doctor *doctor, const char *path)
{
    return doctor->lacks_root && path != nullptr && access(path, R_OK) < 0 && errno == EACCES;
}
