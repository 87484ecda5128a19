// SPDX-License-Identifier: MIT
/*
 * words: a command line as keepalived 2 splits it. Quotes and backslashes group and escape; nothing
 * else is special, because keepalived runs the program without a shell.
 */
#ifndef IMPORT_WORDS_H
#define IMPORT_WORDS_H

#include "pool.h"

#define WORDS_MAX 54 /* vipgossip.conf allows 64, and import may add some */

struct words {
    const char *all[WORDS_MAX + 1]; /* ends with NULL */
    unsigned count;
};

/*
 * Returns false if a quote is not closed, there are too many words, or a word has a control
 * character, which vipgossip.conf cannot express.
 */
bool words_split(struct pool *pool, const char *line, struct words *ret);

/* Returns word number `index`, or "" if there is none. */
const char *words_at(const struct words *words, unsigned index);

#endif
