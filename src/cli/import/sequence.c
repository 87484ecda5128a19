// SPDX-License-Identifier: MIT
#include "sequence.h"

#include <stdlib.h>
#include <string.h>

#define NUMBERS_MAX 3
#define NUMBER_MAX  1000000000L /* two of them fit into a long everywhere */

static const char *skip(const char *at)
{
    return at + strspn(at, " \t");
}

/* One word up to a comma or a closing bracket. */
static const char *take_word(struct pool *pool, const char **at)
{
    const char *begin = skip(*at);
    const size_t length = strcspn(begin, " \t,{})");

    *at = skip(begin + length);
    return pool_text(pool, begin, length);
}

/* One name, or several in braces. */
static bool take_names(struct sequence *ret, struct pool *pool, const char **at)
{
    const bool has_braces = *skip(*at) == '{';

    *at = skip(*at) + (has_braces ? 1 : 0);
    do {
        *at += ret->name_count > 0 ? 1 : 0;
        ret->names[ret->name_count++] = take_word(pool, at);
    } while (has_braces && **at == ',' && ret->name_count < SEQUENCE_NAMES_MAX);
    if (has_braces && **at != '}')
        return false;
    *at = skip(*at + (has_braces ? 1 : 0));
    return *(*at)++ == ',';
}

/* LAST, or FIRST and LAST, or FIRST, STEP and LAST. */
static bool take_numbers(struct sequence *ret, const char *at)
{
    long numbers[NUMBERS_MAX] = {0};
    unsigned count = 0;
    char *end = NULL;

    for (;; at = skip(end) + 1) {
        numbers[count] = strtol(at, &end, 0);
        if (numbers[count] > NUMBER_MAX || numbers[count] < -NUMBER_MAX)
            return false;
        count++;
        if (end == at || *skip(end) != ',')
            break;
        if (count == NUMBERS_MAX)
            return false;
    }
    ret->last = numbers[count - 1];
    ret->next = count > 1 ? numbers[0] : ret->last < 0 ? -1 : 1;
    ret->step = count == NUMBERS_MAX ? numbers[1] : ret->next <= ret->last ? 1 : -1;
    return end != at && *skip(end) == ')' && ret->step != 0;
}

bool sequence_begin(struct sequence *ret, const struct definitions *definitions, struct pool *pool,
                    const char *line)
{
    const bool is_list = strncmp(line, "~LST", 4) == 0;
    const char *end = strchr(line, ')');
    const char *at = line + 4;

    *ret = (struct sequence){0};
    if ((!is_list && strncmp(line, "~SEQ", 4) != 0) || end == NULL)
        return false;
    ret->is_hexadecimal = !is_list && *at == 'x';
    at = skip(at + (ret->is_hexadecimal ? 1 : 0));
    if (*at++ != '(' || !take_names(ret, pool, &at) || at > end)
        return false;
    at = define_replace(definitions, pool, pool_text(pool, at, (size_t)(end - at) + 1));
    ret->rest = skip(end + 1);
    ret->values = is_list ? at : NULL;
    return is_list || take_numbers(ret, at);
}

static bool next_number(struct sequence *sequence, struct definitions *definitions,
                        struct pool *pool)
{
    const long now = sequence->next;

    if (sequence->step > 0 ? now > sequence->last : now < sequence->last)
        return false;
    define_set(definitions, sequence->names[0],
               sequence->is_hexadecimal ? pool_format(pool, "%lx", (unsigned long)now)
                                        : pool_format(pool, "%ld", now));
    sequence->next += sequence->step;
    return true;
}

/* A value for one name, or {VALUE, VALUE} for several; what is missing there is empty. */
static bool next_values(struct sequence *sequence, struct definitions *definitions,
                        struct pool *pool)
{
    const char *at = skip(sequence->values);
    const bool has_braces = *at == '{';

    if (*at == ')' || *at == '\0')
        return false;
    if (!has_braces) {
        define_set(definitions, sequence->names[0], take_word(pool, &at));
    } else {
        for (unsigned i = 0; i < sequence->name_count; i++) {
            const bool is_there = *at == '{' || *at == ',';
            at += is_there ? 1 : 0;
            define_set(definitions, sequence->names[i], is_there ? take_word(pool, &at) : "");
        }
        at += strcspn(at, "}");
        at = skip(at + (*at == '}' ? 1 : 0));
    }
    sequence->values = *at == ',' ? at + 1 : "";
    return true;
}

bool sequence_next(struct sequence *sequence, struct definitions *definitions, struct pool *pool)
{
    return sequence->values != NULL ? next_values(sequence, definitions, pool)
                                    : next_number(sequence, definitions, pool);
}
