// SPDX-License-Identifier: MIT
/* name: the names of clusters, nodes and VIPs. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:-"

/*
 * Returns the id that stands for a name in datagrams: the first four bytes of its BLAKE2b-256 hash,
 * big-endian, with 0 mapped to 1 [SPEC K1]. Node and VIP ids are unique in a valid configuration.
 */
uint32_t name_id(const char *name);

/* Returns true for 1 to NAME_LENGTH_MAX of NAME_CHARACTERS. Reads at most one byte more. */
bool name_is_valid(const char *name);

/* How closely two names match; greater is closer. */
enum name_match {
    NAME_OTHER,
    NAME_SHORT, /* one is the other without its domain, ignoring case */
    NAME_CASE,  /* they differ only in case */
    NAME_EXACT,
};

enum name_match name_match(const char *a, const char *b);

/* Derives a name for a second host called `name` from the last three bytes of `machine`:
 * "pi.example.org" becomes "pi-1a2b3c.example.org". Shortens it to fit `size` (at least 16). */
void name_alias(const char *name, uint64_t machine, char *ret, size_t size);

/* Returns true if name_alias() could have derived `alias` from a name that matches `name`. */
bool name_is_alias_of(const char *alias, const char *name);

/* Returns true for default host names such as "localhost". */
bool name_is_placeholder(const char *name);
