// SPDX-License-Identifier: MIT
/* Which word was meant: the one that the fewest typing errors lead to. */
#include "conf_internal.h"

#include <string.h>

#define LENGTH_MAX 31 /* every key and variable is shorter */

static unsigned least(unsigned a, unsigned b, unsigned c)
{
    const unsigned ab = a < b ? a : b;
    return ab < c ? ab : c;
}

/* Letters that were left out, added, or are others (the distance of Levenshtein). */
static unsigned distance(const char *a, const char *b)
{
    unsigned row[LENGTH_MAX + 1];
    const size_t length = strlen(b);
    for (unsigned j = 0; j <= length; j++)
        row[j] = j;
    for (unsigned i = 0; a[i] != '\0'; i++) {
        unsigned diagonal = row[0];
        row[0] = i + 1;
        for (size_t j = 0; j < length; j++) {
            const unsigned changed = diagonal + (a[i] == b[j] ? 0 : 1);
            diagonal = row[j + 1];
            row[j + 1] = least(row[j] + 1, diagonal + 1, changed);
        }
    }
    return row[length];
}

void conf_nearest_try(struct conf_nearest *nearest, const char *word, const char *candidate)
{
    const size_t length = strlen(word);
    if (length > LENGTH_MAX || strlen(candidate) > LENGTH_MAX)
        return;
    /* "prio" is short for priority. */
    const bool is_short = length > 1 && strncmp(word, candidate, length) == 0;
    const unsigned errors = is_short ? 1 : distance(word, candidate);
    /* With more errors than that any short word leads to any other. */
    if (errors > (length + 2) / 4 + 1 || errors >= length)
        return;
    if (nearest->word == NULL || errors < nearest->errors)
        *nearest = (struct conf_nearest){candidate, errors};
}
