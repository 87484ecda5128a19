// SPDX-License-Identifier: MIT
#include "common/name.h"

#include <sodium.h>
#include <string.h>

uint32_t name_id(const char *name)
{
    uint8_t hash[32];

    (void)crypto_generichash(hash, sizeof(hash), (const uint8_t *)name, strlen(name), NULL, 0);
    const uint32_t id = (uint32_t)hash[0] << 24 | (uint32_t)hash[1] << 16 | (uint32_t)hash[2] << 8 |
                        (uint32_t)hash[3];
    return id != 0 ? id : 1;
}
