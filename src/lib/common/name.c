// SPDX-License-Identifier: MIT
#include "common/name.h"

#include "common/array.h"
#include "common/bytes.h"
#include "common/cluster.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

uint32_t name_id(const char *name)
{
    uint8_t hash[32];

    (void)crypto_generichash(hash, sizeof(hash), (const uint8_t *)name, strlen(name), nullptr, 0);
    const uint32_t id = bytes_get32(hash);
    return id != 0 ? id : 1;
}

bool name_is_valid(const char *name)
{
    const size_t length = strnlen(name, NAME_LENGTH_MAX + 1);

    return length > 0 && length <= NAME_LENGTH_MAX && strspn(name, NAME_CHARACTERS) == length;
}

enum name_match name_match(const char *a, const char *b)
{
    const size_t label = strcspn(a, ".");

    if (label == 0 || strncasecmp(a, b, label) != 0 || strcspn(b, ".") != label)
        return NAME_OTHER;
    if (strcasecmp(a, b) == 0)
        return strcmp(a, b) == 0 ? NAME_EXACT : NAME_CASE;
    if (strspn(a, "0123456789") == label) /* an IP address has no short form */
        return NAME_OTHER;
    return a[label] == '\0' || b[label] == '\0' ? NAME_SHORT : NAME_OTHER;
}

void name_alias(const char *name, uint64_t machine, char *ret, size_t size)
{
    const size_t room = size - sizeof("-1a2b3c");
    const size_t label = strcspn(name, ".");

    (void)snprintf(ret, size, "%.*s-%06x%s", (int)(label < room ? label : room), name,
                   (unsigned)(machine & 0xFFFFFF), strlen(name) <= room ? name + label : "");
}

bool name_is_alias_of(const char *alias, const char *name)
{
    const size_t digits = 6;
    const size_t label = strcspn(name, ".");

    if (strncasecmp(alias, name, label) != 0 || alias[label] != '-' ||
        strspn(alias + label + 1, "0123456789abcdef") != digits)
        return false;
    const char *domain = alias + label + 1 + digits;
    return *domain == '\0' ||
           (*domain == '.' && (name[label] == '\0' || strcasecmp(domain, name + label) == 0));
}

bool name_is_placeholder(const char *name)
{
    static const char *const labels[] = {"localhost", "localhost4", "localhost6", "ip6-localhost"};

    for (size_t i = 0; i < ARRAY_SIZE(labels); i++)
        if (name_match(name, labels[i]) != NAME_OTHER)
            return true;
    return false;
}
