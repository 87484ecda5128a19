// SPDX-License-Identifier: MIT
#include "define.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>

#define REPLACED_MAX 1000 /* in a line: a definition may name itself */

/* $NAME, ${NAME} or ${NAME PARAMETERS} in a line. */
struct reference {
    const char *name;
    size_t name_length;
    const char *parameters;
    size_t parameters_length;
    size_t length; /* all of it, from $ on */
};

static bool is_name_byte(char byte)
{
    return isalnum((unsigned char)byte) != 0 || byte == '_';
}

static size_t name_length(const char *text)
{
    size_t length = 0;

    while (isdigit((unsigned char)text[0]) == 0 && is_name_byte(text[length]))
        length++;
    return length;
}

static const struct definition *find(const struct definitions *definitions, const char *name,
                                     size_t length)
{
    for (unsigned i = 0; i < definitions->count; i++) {
        const struct definition *one = &definitions->all[i];
        if (strlen(one->name) == length && memcmp(one->name, name, length) == 0)
            return one;
    }
    return NULL;
}

void define_set(struct definitions *definitions, const char *name, const char *value)
{
    const struct definition *known = find(definitions, name, strlen(name));

    if (known != NULL)
        definitions->all[known - definitions->all].value = value;
    else if (definitions->count < DEFINITIONS_MAX)
        definitions->all[definitions->count++] = (struct definition){name, value};
}

bool define_take(struct definitions *definitions, struct pool *pool, const char *line)
{
    const size_t length = line[0] == '$' ? name_length(line + 1) : 0;
    const char *value = line + 1 + length;

    if (length == 0)
        return false;
    value += strspn(value, " \t");
    if (*value != '=')
        return false;
    value += 1 + strspn(value + 1, " \t");
    define_set(definitions, pool_text(pool, line + 1, length),
               pool_text(pool, value, strlen(value)));
    return true;
}

/* Is there a reference at the $ that `at` points to? */
static bool reference_at(const char *at, struct reference *ret)
{
    const bool has_braces = at[1] == '{';
    const char *end;

    ret->name = at + (has_braces ? 2 : 1);
    ret->name_length = name_length(ret->name);
    end = ret->name + ret->name_length;
    ret->parameters = end + (has_braces ? strspn(end, " \t") : 0);
    ret->parameters_length = 0;
    if (has_braces) {
        while (is_name_byte(ret->parameters[ret->parameters_length]) ||
               ret->parameters[ret->parameters_length] == ' ')
            ret->parameters_length++;
        end = ret->parameters + ret->parameters_length;
    }
    ret->length = (size_t)(end - at) + (has_braces ? 1 : 0);
    return ret->name_length > 0 && (!has_braces || *end == '}');
}

/* What stands for a reference; NULL: it stays. A variable of the environment stays a variable. */
static const char *value_of(const struct definitions *definitions, struct pool *pool,
                            const struct reference *reference)
{
    const struct definition *known = find(definitions, reference->name, reference->name_length);

    if (reference->name_length == 4 && memcmp(reference->name, "_ENV", 4) == 0)
        return pool_format(pool, "${%.*s}", (int)reference->parameters_length,
                           reference->parameters);
    return known != NULL ? known->value : NULL;
}

/* Puts `value` in the place of `length` bytes at `at`. False: the line would be too long. */
static bool replace(char *line, size_t at, size_t length, const char *value)
{
    const size_t rest = strlen(line + at + length) + 1;
    const size_t added = strlen(value);

    if (at + added + rest > LINE_BYTES_MAX)
        return false;
    memmove(line + at + added, line + at + length, rest);
    memcpy(line + at, value, added);
    return true;
}

const char *define_replace(const struct definitions *definitions, struct pool *pool,
                           const char *line)
{
    char text[LINE_BYTES_MAX];
    const size_t length = strlen(line);
    unsigned replaced = 0;

    if (strchr(line, '$') == NULL || length >= sizeof(text))
        return line;
    memcpy(text, line, length + 1);
    for (size_t at = strcspn(text, "$\n"); text[at] == '$'; at += strcspn(text + at, "$\n")) {
        struct reference reference;
        const char *value =
            reference_at(text + at, &reference) ? value_of(definitions, pool, &reference) : NULL;
        if (value == NULL || replaced == REPLACED_MAX ||
            !replace(text, at, reference.length, value)) {
            at++;
            continue;
        }
        replaced++;
        /* What is left of ${_ENV NAME} is no reference of this file. */
        at += reference.parameters_length > 0 ? strlen(value) : 0;
    }
    return replaced > 0 ? pool_text(pool, text, strlen(text)) : line;
}
