// SPDX-License-Identifier: MIT
/* words: a command of keepalived.conf, split into words. */
#pragma once

#include "base/arena.h"

#define WORDS_MAX 54 /* vipgossip.conf allows 64; the rest is for words that import adds */

struct words {
    const char *all[WORDS_MAX + 1]; /* ends with nullptr */
    unsigned count;
};

/* Splits a command as keepalived does. Returns false for an unclosed quote, too many words, or a
 * control character, which vipgossip.conf cannot express. */
bool words_split(struct arena *arena, const char *line, struct words *ret);

/* Returns word number `index`, or "" if there is none. */
const char *words_at(const struct words *words, unsigned index);
