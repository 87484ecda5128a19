// SPDX-License-Identifier: MIT
#include "shared/unit.h"

#include "common/number.h"
#include "shared/output.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\r\n"

struct unit unit_show(const char *name)
{
    return unit_show_with("systemctl", name);
}

struct unit unit_show_with(const char *systemctl, const char *name)
{
    const struct output output =
        output_open((const char *const[]){systemctl, "show", "--", name, nullptr});
    char *text = nullptr;
    size_t capacity = 0;
    const ssize_t size =
        output.stream != nullptr ? getdelim(&text, &capacity, '\0', output.stream) : -1;

    if (!output_close(output) || size <= 0) {
        free(text);
        return (struct unit){};
    }
    for (ssize_t i = 0; i < size; i++)
        if (text[i] == '\n')
            text[i] = '\0';
    return (struct unit){text, (size_t)size};
}

void unit_free(struct unit unit)
{
    free(unit.properties);
}

const char *unit_get(const struct unit *unit, const char *key)
{
    const size_t length = strlen(key);

    for (size_t at = 0; at < unit->size; at += strlen(unit->properties + at) + 1) {
        const char *line = unit->properties + at;

        if (strncmp(line, key, length) == 0 && line[length] == '=')
            return line + length + 1;
    }
    return "";
}

bool unit_has(const struct unit *unit, const char *key, const char *value)
{
    struct unit_word word;

    EACH_UNIT_WORD (word, unit_get(unit, key))
        if (strcmp(word.text, value) == 0)
            return true;
    return false;
}

bool unit_is_up(const struct unit *unit)
{
    return unit->properties != nullptr && !unit_has(unit, "ActiveState", "inactive") &&
           !unit_has(unit, "ActiveState", "failed");
}

bool unit_is_init_script(const struct unit *unit)
{
    return strstr(unit_get(unit, "SourcePath"), "/init.d/") != nullptr;
}

const char *unit_find_source(const struct unit *unit)
{
    const char *path = unit_get(unit, "SourcePath");

    return path[0] != '\0' && !unit_is_init_script(unit) ? path : nullptr;
}

bool unit_has_job(const struct unit *unit)
{
    return number_leading(unit_get(unit, "Job"), 10) != 0;
}

/* systemctl quotes a word that has a backslash or a blank, as a shell would. */
bool unit_next_word(const char **at, struct unit_word *ret)
{
    const char *next = *at + strspn(*at, BLANKS);
    bool is_quoted = false;
    size_t length = 0;

    if (*next == '\0')
        return false;
    for (; *next != '\0' && (is_quoted || strchr(BLANKS, *next) == nullptr); next++) {
        if (*next == '"') {
            is_quoted = !is_quoted;
            continue;
        }
        if (is_quoted && next[0] == '\\' && next[1] != '\0')
            next++;
        if (length + 1 < sizeof(ret->text))
            ret->text[length++] = *next;
    }
    ret->text[length] = '\0';
    *at = next;
    return true;
}

const char *unit_value_of(const char *line, const char *key)
{
    const char *at = line + strspn(line, " \t");

    if (strncmp(at, key, strlen(key)) != 0)
        return nullptr;
    at += strlen(key);
    at += strspn(at, " \t");
    return *at == '=' ? at + 1 + strspn(at + 1, " \t") : nullptr;
}

/* Reads a line, joined with the lines that continue it. Returns false at the end of the file. */
static bool read_line(FILE *file, char line[static PATH_MAX])
{
    size_t length = 0;

    while (fgets(line + length, (int)(PATH_MAX - length), file) != nullptr) {
        length += strcspn(line + length, "\r\n");
        line[length] = '\0';
        if (length == 0 || length + 1 == PATH_MAX || line[length - 1] != '\\')
            return true;
        line[length - 1] = ' ';
    }
    return length > 0;
}

bool unit_read_setting(const char *path, const char *key, struct unit_word *ret)
{
    FILE *file = fopen(path, "re");
    char line[PATH_MAX];
    bool is_set = false;

    if (file == nullptr)
        return false;
    while (read_line(file, line)) {
        const char *value = unit_value_of(line, key);

        if (value != nullptr)
            is_set = unit_next_word(&value, ret);
    }
    (void)fclose(file);
    return is_set;
}

static bool file_lists(const char *path, const char *key, const struct unit *other)
{
    FILE *file = fopen(path, "re");
    char line[PATH_MAX];
    struct unit_word name;
    bool ret = false;

    if (file == nullptr)
        return false;
    while (!ret && read_line(file, line)) {
        const char *value = unit_value_of(line, key);

        EACH_UNIT_WORD (name, value != nullptr ? value : "")
            ret |= unit_has(other, "Names", name.text);
    }
    (void)fclose(file);
    return ret;
}

bool unit_find_setting(const struct unit *unit, const char *key, const struct unit *other,
                       struct unit_word *ret_path)
{
    const char *paths = unit_get(unit, "DropInPaths");

    (void)snprintf(ret_path->text, sizeof(ret_path->text), "%s", unit_get(unit, "FragmentPath"));
    do {
        if (file_lists(ret_path->text, key, other))
            return true;
    } while (unit_next_word(&paths, ret_path));
    return false;
}
