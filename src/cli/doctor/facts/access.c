// SPDX-License-Identifier: MIT
#include "facts/access.h"

#include "facts/files.h"
#include "facts/systemd.h"
#include "launch/privilege.h"
#include "script/script.h"
#include "shared/file_mode.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

/* In ascending precedence. LXC, for one, turns the sandbox of all services off with a drop-in. */
#define DROP_INS \
    "{/lib,/usr/lib,/usr/local/lib,/run,/etc}/systemd/system/{,vipgossipd.}service.d/*.conf"
#define VALUE_MAX 64

/* --- the unit --- */

static bool read_from_drop_in(const struct doctor *doctor, const char *path, const char *key,
                              char ret[static VALUE_MAX])
{
    char text[DOCTOR_FILE_MAX];

    return doctor_read(doctor, text, sizeof(text), "%s", path) &&
           doctor_find_value(text, key, ret, VALUE_MAX);
}

/* Without systemd's list, the drop-in whose name sorts last decides. */
static void search_drop_ins(const struct doctor *doctor, const char *key,
                            char ret[static VALUE_MAX])
{
    const char *deciding = "";
    glob_t found = {};

    (void)glob(doctor_locate(doctor, DROP_INS).text, GLOB_BRACE, nullptr, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *path = found.gl_pathv[i] + strlen(doctor->root);

        if (strcmp(basename(path), deciding) >= 0 && read_from_drop_in(doctor, path, key, ret))
            deciding = basename(path);
    }
    globfree(&found);
}

/* Copies the value of a setting of vipgossipd.service, or "". */
static void read_setting(const struct doctor *doctor, const char *key, char ret[static VALUE_MAX])
{
    char text[DOCTOR_FILE_MAX];
    struct unit_word path;

    ret[0] = '\0';
    if (doctor->status->container || !doctor_read_unit(doctor, text, sizeof(text)))
        return;
    (void)doctor_find_value(text, key, ret, VALUE_MAX);
    if (doctor->unit_file[0] == '\0')
        search_drop_ins(doctor, key, ret);
    EACH_UNIT_WORD (path, doctor->drop_ins)
        (void)read_from_drop_in(doctor, path.text, key, ret);
}

static bool has_setting(const struct doctor *doctor, const char *key)
{
    char value[VALUE_MAX];

    read_setting(doctor, key, value);
    return value[0] != '\0';
}

static bool find_user(const struct doctor *doctor, const char *name, struct passwd *ret)
{
    FILE *file = fopen(doctor_locate(doctor, "/etc/passwd").text, "re");
    const struct passwd *entry;

    if (file == nullptr)
        return false;
    do {
        entry = fgetpwent(file);
    } while (entry != nullptr && strcmp(entry->pw_name, name) != 0);
    if (entry != nullptr)
        *ret = *entry;
    (void)fclose(file);
    return entry != nullptr;
}

bool doctor_unit_user(const struct doctor *doctor, struct passwd *ret)
{
    char name[VALUE_MAX];

    read_setting(doctor, "User", name);
    return name[0] != '\0' && find_user(doctor, name, ret) && ret->pw_uid != 0;
}

bool doctor_checker_user(const struct doctor *doctor, struct passwd *ret)
{
    if (has_setting(doctor, "SupplementaryGroups"))
        return false;
    if (has_setting(doctor, "User"))
        return doctor_unit_user(doctor, ret);
    if (doctor->lacks_root)
        return false;
    /* A container may lack the capabilities to switch users. The image has no such user, and runs
     * programs as root without capabilities. */
    if (find_user(doctor, DOCTOR_UNIT_USER, ret))
        return !doctor->status->container;
    return doctor->status->container && find_user(doctor, "root", ret);
}

static bool is_in_hidden_directory(const struct doctor *doctor, const char *path,
                                   struct doctor_barrier *ret)
{
    const char *setting = script_find_hiding_setting(path);
    char value[VALUE_MAX];

    /* A bind mount may bring the file back. */
    if (setting == nullptr || has_setting(doctor, "BindPaths") ||
        has_setting(doctor, "BindReadOnlyPaths"))
        return false;
    read_setting(doctor, setting, value);
    ret->kind = BARRIER_SETTING;
    (void)snprintf(ret->name, sizeof(ret->name), "%s", setting);
    return doctor_is_yes(value) || strcmp(value, "tmpfs") == 0;
}

bool doctor_is_hidden_by_unit(const struct doctor *doctor, const char *path,
                              struct doctor_barrier *ret)
{
    char target[PATH_MAX];

    return is_in_hidden_directory(doctor, path, ret) ||
           (realpath(path, target) != nullptr && is_in_hidden_directory(doctor, target, ret));
}

/* --- permissions --- */

bool doctor_is_denied(const char *path, const struct passwd *user, unsigned bit)
{
    struct stat status;

    if (stat(path, &status) < 0 || file_mode_allows(&status, user, bit))
        return false;
    /* With an ACL, the group bits are the most that any of its entries grants. */
    return (status.st_mode & (bit << 3)) == 0 ||
           (getxattr(path, "system.posix_acl_access", nullptr, 0) < 0 &&
            !privilege_is_member(user, status.st_gid, true));
}

static bool has_closed_parent(const char *path, const struct passwd *user,
                              struct doctor_barrier *ret)
{
    char parent[PATH_MAX];

    for (const char *slash = strchr(path + 1, '/'); slash != nullptr;
         slash = strchr(slash + 1, '/')) {
        (void)snprintf(parent, sizeof(parent), "%.*s", (int)(slash - path), path);
        if (doctor_is_denied(parent, user, X_OK)) {
            ret->kind = BARRIER_DIRECTORY;
            (void)snprintf(ret->name, sizeof(ret->name), "%.100s", parent);
            (void)snprintf(ret->user, sizeof(ret->user), "%s", user->pw_name);
            return true;
        }
    }
    return false;
}

bool doctor_is_closed(const char *path, const struct passwd *user, struct doctor_barrier *ret)
{
    char target[PATH_MAX];

    return has_closed_parent(path, user, ret) ||
           (realpath(path, target) != nullptr && has_closed_parent(target, user, ret));
}

bool doctor_is_hidden(const struct doctor *doctor, const char *path, struct doctor_barrier *ret)
{
    struct passwd user;

    return doctor_unit_user(doctor, &user) &&
           (doctor_is_hidden_by_unit(doctor, path, ret) || doctor_is_closed(path, &user, ret));
}

bool doctor_group_grants_access(const struct stat *status)
{
    return (status->st_mode & S_IWGRP) != 0 && status->st_gid != 0;
}
