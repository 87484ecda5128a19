// SPDX-License-Identifier: MIT
#include "launch/carried.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PREFIX "CARRIED_"

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static size_t count_entries(const char *const *list)
{
    size_t count = 0;

    while (list[count] != nullptr)
        count++;
    return count;
}

/* Allocates a list with room for the entries of `own` and of the environment. */
static void *new_list(const char *const *own)
{
    return calloc(count_entries(own) + count_entries((const char *const *)environ) + 1,
                  sizeof(*own));
}

char **carried_wrap(char *const *own)
{
    char **ret = new_list((const char *const *)own);
    char **end = ret;

    if (ret == nullptr)
        return nullptr;
    while (*own != nullptr)
        *end++ = *own++;
    for (char *const *entry = environ; *entry != nullptr; entry++) {
        if (strchr(*entry, '=') == nullptr || starts_with(*entry, "VIPGOSSIP_"))
            continue;
        if (asprintf(end++, PREFIX "%s", *entry) < 0) {
            free(ret);
            return nullptr;
        }
    }
    return ret;
}

static bool has_name_of(const char *const *list, const char *entry)
{
    const size_t length = strcspn(entry, "=") + 1;

    while (*list != nullptr && strncmp(*list, entry, length) != 0)
        list++;
    return *list != nullptr;
}

const char **carried_unwrap(const char *const *own)
{
    const char **ret = new_list(own);
    const char **end = ret;

    if (ret == nullptr)
        return nullptr;
    for (char *const *entry = environ; *entry != nullptr; entry++)
        if (starts_with(*entry, PREFIX))
            *end++ = *entry + strlen(PREFIX);
    for (; *own != nullptr; own++)
        if (!has_name_of(ret, *own))
            *end++ = *own;
    return ret;
}
