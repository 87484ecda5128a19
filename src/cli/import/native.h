// SPDX-License-Identifier: MIT
/* native: the built-in check that means the same as a common script. */
#ifndef IMPORT_NATIVE_H
#define IMPORT_NATIVE_H

#include "words.h"

#include <stdint.h>

struct native {
    const char *key; /* "process", "tcp" or "http" */
    const char *value;
    bool takes_any_status; /* http: curl without --fail */
    bool is_insecure;      /* http: curl --insecure */
    int64_t timeout_ms;    /* the command's own limit; 0: none */
};

/* Returns false if no built-in check means the same. */
bool native_find(struct pool *pool, const struct words *words, struct native *ret);

#endif
