// SPDX-License-Identifier: MIT
/* bits: sets of nodes, VIPs or checks, as one bit per slot. */
#pragma once

#include <stdint.h>

/* Removes the lowest bit from `set`, and stores its index. Returns false if the set is empty. */
static inline bool bits_pop(uint64_t *set, uint8_t *ret)
{
    if (*set == 0)
        return false;
    *ret = (uint8_t)__builtin_ctzll(*set);
    *set &= *set - 1;
    return true;
}

/* Visits the indexes in `set`, which is evaluated once, in ascending order. */
#define EACH_BIT(index, set)                                                 \
    for (uint64_t index##_left = (set); index##_left != 0; index##_left = 0) \
        for (uint8_t index = 0; bits_pop(&index##_left, &(index));)
