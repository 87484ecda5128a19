// SPDX-License-Identifier: MIT
#include "host/installed.h"

#include "common/array.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

static bool exists(const char *root, const char *path)
{
    char whole[PATH_MAX];

    return snprintf(whole, sizeof(whole), "%s%s", root, path) < (int)sizeof(whole) &&
           access(whole, F_OK) == 0;
}

bool installed_has_systemd(const char *root)
{
    return exists(root, "/run/systemd/system");
}

const char *installed_find_unit(const char *root)
{
    static const char *const places[] = {
        "/etc/systemd/system/vipgossipd.service",
        "/usr/local/lib/systemd/system/vipgossipd.service",
        "/usr/lib/systemd/system/vipgossipd.service",
        "/lib/systemd/system/vipgossipd.service",
    };

    for (size_t i = 0; i < ARRAY_SIZE(places); i++)
        if (exists(root, places[i]))
            return places[i];
    return nullptr;
}

bool installed_lacks_units(const char *root)
{
    return !installed_has_systemd(root) || installed_find_unit(root) == nullptr;
}
