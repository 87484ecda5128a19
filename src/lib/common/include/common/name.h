// SPDX-License-Identifier: MIT
/* name: what clusters, nodes and VIPs are called. */
#ifndef COMMON_NAME_H
#define COMMON_NAME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:-"

/*
 * The id by which datagrams name clusters, nodes and VIPs: the first four bytes, big endian, of the
 * BLAKE2b-256 of the name; 1 in place of 0 [SPEC K1]. No two nodes and no two VIPs of a valid
 * configuration have the same.
 */
uint32_t name_id(const char *name);

/* How closely two names match; greater is closer. */
enum name_match {
    NAME_OTHER,
    NAME_SHORT, /* one is the other without its domain, in any case */
    NAME_CASE,  /* they differ only in case */
    NAME_EXACT,
};

enum name_match name_match(const char *a, const char *b);

/* Writes the name of a second host called `name`: "pi.example.org" becomes "pi-1a2b3c.example.org",
 * with the last three bytes of `machine`. A long name is shortened to fit `size`, at least 16. */
void name_alias(const char *name, uint64_t machine, char *ret, size_t size);

/* Has `alias` the form that name_alias() gives to a host that `name` matches? */
bool name_is_alias_of(const char *alias, const char *name);

/* Is this what a host is called before it has a name? */
bool name_is_placeholder(const char *name);

#endif
