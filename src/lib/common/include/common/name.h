// SPDX-License-Identifier: MIT
/* name: what clusters, nodes and VIPs are called. */
#ifndef COMMON_NAME_H
#define COMMON_NAME_H

#include <stdint.h>

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:-"

/*
 * The id by which datagrams name clusters, nodes and VIPs: the first four bytes, big endian, of the
 * BLAKE2b-256 of the name; 1 in place of 0 [SPEC K1]. No two nodes and no two VIPs of a valid
 * configuration have the same.
 */
uint32_t name_id(const char *name);

#endif
