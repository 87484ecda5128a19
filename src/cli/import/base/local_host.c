// SPDX-License-Identifier: MIT
#include "base/local_host.h"

#include "base/default_file.h"
#include "common/array.h"
#include "conf/endpoint.h"
#include "script/script.h"
#include "shared/file_mode.h"
#include "text/textfile.h"

#include <errno.h>
#include <ifaddrs.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_beside_default_file(const char *path)
{
    char file[PATH_MAX];

    default_file_find("", nullptr, file);
    return strncmp(path, file, (size_t)(basename(file) - file)) == 0;
}

bool local_is_keepalived_path(const char *path)
{
    char real[PATH_MAX];

    return realpath(path, real) != nullptr &&
           (strncmp(real, DEFAULT_FILE_DIRECTORY, strlen(DEFAULT_FILE_DIRECTORY)) == 0 ||
            is_beside_default_file(real));
}

const char *local_name(struct arena *arena)
{
    char name[HOST_NAME_MAX + 1] = "";

    if (gethostname(name, sizeof(name) - 1) < 0)
        return "";
    return arena_text(arena, name, strcspn(name, "."));
}

static bool read_address(struct arena *arena, const struct ifaddrs *one, struct value_address *ret)
{
    struct conf_address ip, mask;

    if (one->ifa_addr == nullptr || one->ifa_netmask == nullptr ||
        !endpoint_read(one->ifa_addr, &ip) || !endpoint_read(one->ifa_netmask, &mask) ||
        !value_address(arena, CONF_ADDRESS_STRING(&ip), ret))
        return false;
    for (size_t i = 0; i < sizeof(mask.bytes); i++)
        ret->prefix += (unsigned)__builtin_popcount(mask.bytes[i]);
    return !conf_address_is_link_local_v6(&ip);
}

const struct local_address *local_addresses(struct arena *arena)
{
    const struct local_address *ret = nullptr;
    struct ifaddrs *all = nullptr;

    if (getifaddrs(&all) < 0)
        return nullptr;
    for (const struct ifaddrs *one = all; one != nullptr; one = one->ifa_next) {
        struct local_address *address = arena_alloc(arena, sizeof(*address));

        if (address == nullptr || !read_address(arena, one, &address->value))
            continue;
        /* An IPv4 address is listed under its label, such as eth0:1. */
        address->interface = arena_text(arena, one->ifa_name, strcspn(one->ifa_name, ":"));
        address->next = ret;
        ret = address;
    }
    freeifaddrs(all);
    return ret;
}

/* Returns true if `path` is not an executable. EACCES is inconclusive, because import may be
 * running without root privileges. */
static bool is_missing(const char *path)
{
    struct stat status;

    if (stat(path, &status) < 0)
        return errno != EACCES;
    return !S_ISREG(status.st_mode) || (status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) == 0;
}

const char *local_find_program(struct arena *arena, const char *path)
{
    static const char *const directories[] = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                              "/usr/bin",        "/sbin",          "/bin"};

    if (strchr(path, '/') != nullptr)
        return path[0] != '/' || is_missing(path) ? nullptr : path;
    for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
        const char *ret = arena_format(arena, "%s/%s", directories[i], path);

        if (!is_missing(ret))
            return ret;
    }
    return nullptr;
}

bool local_lacks_interpreter(const char *path)
{
    char magic[3];

    return !is_missing(path) && textfile_read(path, 0, magic, sizeof(magic)) == 2 &&
           strcmp(magic, "#!") != 0 && strcmp(magic, "\177E") != 0;
}

/* Returns whether the daemon's user has the permission. That user may not exist yet. */
static bool is_permitted(const struct stat *status, unsigned bit)
{
    const struct passwd *own = getpwnam(CONF_USER);

    return own != nullptr ? file_mode_allows(status, own, bit) : (status->st_mode & bit) != 0;
}

static bool is_in_private_directory(const char *path)
{
    char parent[PATH_MAX];
    struct stat status;

    for (const char *slash = strchr(path, '/'); slash != nullptr; slash = strchr(slash + 1, '/')) {
        (void)snprintf(parent, sizeof(parent), "%.*s/", (int)(slash - path), path);
        if (stat(parent, &status) == 0 && !is_permitted(&status, X_OK))
            return true;
    }
    return script_find_hiding_setting(path) != nullptr;
}

enum local_access local_find_access(const char *path)
{
    char target[PATH_MAX];
    struct stat status;

    if (is_in_private_directory(path))
        return LOCAL_PRIVATE;
    if (realpath(path, target) == nullptr || stat(target, &status) < 0)
        return errno == EACCES ? LOCAL_PRIVATE : LOCAL_ABSENT;
    return !is_permitted(&status, R_OK) || is_in_private_directory(target) ? LOCAL_PRIVATE
                                                                           : LOCAL_PUBLIC;
}
