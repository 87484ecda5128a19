// SPDX-License-Identifier: MIT
/*
 * bytes: big-endian numbers in a buffer.
 */
#ifndef CONNECTIONS_BYTES_H
#define CONNECTIONS_BYTES_H

#include <stdint.h>

static inline void bytes_put32(uint8_t *at, uint32_t number)
{
    for (unsigned i = 0; i < 4; i++)
        at[i] = (uint8_t)(number >> (24 - 8 * i));
}

static inline uint32_t bytes_get32(const uint8_t *at)
{
    return (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
}

#endif
