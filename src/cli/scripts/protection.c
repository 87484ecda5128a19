// SPDX-License-Identifier: MIT
#include "scripts/protection.h"

#include "text/buffer.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>

#define LINKS_MAX       40 /* the kernel's limit */
#define ACL_ENTRIES_MAX 512

struct walk {
    const struct passwd *user;
    char *done;          /* resolved so far, PATH_MAX bytes; empty: the root directory */
    char rest[PATH_MAX]; /* yet to be resolved */
    unsigned links;
    bool may_be_missing;
};

static bool is_trusted(uid_t uid, const struct passwd *user)
{
    return uid == 0 || (user != nullptr && uid == user->pw_uid);
}

/* Returns whether the ACL lets an untrusted user or group write. An unreadable ACL counts as
 * yes. */
static bool acl_lets_others_write(const char *path, const struct passwd *user)
{
    struct {
        struct posix_acl_xattr_header header;
        struct posix_acl_xattr_entry entries[ACL_ENTRIES_MAX];
    } acl;
    const ssize_t size = getxattr(path, "system.posix_acl_access", &acl, sizeof(acl));

    if (size < (ssize_t)sizeof(acl.header))
        return size >= 0 || (errno != ENODATA && errno != ENOTSUP);
    for (size_t i = 0; i < ((size_t)size - sizeof(acl.header)) / sizeof(acl.entries[0]); i++) {
        const unsigned tag = le16toh(acl.entries[i].e_tag);
        const uint32_t id = le32toh(acl.entries[i].e_id);

        if ((le16toh(acl.entries[i].e_perm) & ACL_WRITE) != 0 &&
            ((tag == ACL_USER && !is_trusted(id, user)) || (tag == ACL_GROUP && id != 0)))
            return true;
    }
    return false;
}

static bool others_may_write(const char *path, const struct stat *status, const struct passwd *user)
{
    if ((status->st_mode & S_IWOTH) != 0)
        return true;
    /* With an ACL the group bits are its mask, which limits every entry. */
    return (status->st_mode & S_IWGRP) != 0 &&
           (user == nullptr || status->st_gid != 0 || acl_lets_others_write(path, user));
}

/* Returns whether an untrusted user could modify this path component. A sticky directory may be
 * writable by others: only an entry's owner can replace it, and the entry is checked next. */
static bool is_exposed(const char *path, const struct stat *status, const struct passwd *user)
{
    const bool is_sticky = S_ISDIR(status->st_mode) && (status->st_mode & S_ISVTX) != 0;

    return !is_trusted(status->st_uid, user) ||
           (!is_sticky && others_may_write(path, status, user));
}

static void strip_last_component(char *path)
{
    char *slash = strrchr(path, '/');

    if (slash != nullptr)
        *slash = '\0';
}

/* Returns whether an untrusted user could add entries beside the last component of `done`. */
static bool others_may_create(const struct walk *walk)
{
    char directory[PATH_MAX];
    struct stat status;

    (void)snprintf(directory, sizeof(directory), "%s", walk->done);
    strrchr(directory, '/')[1] = '\0';
    return stat(directory, &status) < 0 || others_may_write(directory, &status, walk->user);
}

/* Prepends the target of the link at the end of `done` to `rest`. The link's owner matters only in
 * a sticky directory. */
static bool follow_link(struct walk *walk, uid_t owner)
{
    char next[PATH_MAX];
    const ssize_t length = readlink(walk->done, next, sizeof(next));

    if (length <= 0 || (size_t)length + strlen(walk->rest) >= sizeof(next) ||
        ++walk->links > LINKS_MAX || (!is_trusted(owner, walk->user) && others_may_create(walk)))
        return false;
    memcpy(next + length, walk->rest, strlen(walk->rest) + 1);
    memcpy(walk->rest, next, sizeof(next));
    strip_last_component(walk->done);
    if (next[0] == '/')
        walk->done[0] = '\0';
    return true;
}

/* Moves one component from `rest` to `done`. Returns false if an untrusted user could modify or
 * create it, or if it is needed and missing. */
static bool walk_step(struct walk *walk)
{
    const char *name = walk->rest + strspn(walk->rest, "/");
    const size_t length = strcspn(name, "/");
    const size_t used = strlen(walk->done);
    const bool is_dots = length <= 2 && strspn(name, ".") == length;
    struct stat status;

    if (used + 1 + length >= PATH_MAX)
        return false;
    if (!is_dots)
        (void)buffer_append(walk->done, PATH_MAX, "/%.*s", (int)length, name);
    else if (length == 2)
        strip_last_component(walk->done);
    memmove(walk->rest, name + length, strlen(name + length) + 1);
    if (is_dots)
        return true;
    if (lstat(walk->done, &status) < 0) {
        walk->rest[0] = '\0';
        return errno == ENOENT && walk->may_be_missing && !others_may_create(walk);
    }
    return S_ISLNK(status.st_mode) ? follow_link(walk, status.st_uid)
                                   : !is_exposed(walk->done, &status, walk->user);
}

bool protection_check_file(const struct executed_file *file, const struct passwd *user,
                           char ret[static PATH_MAX])
{
    struct walk walk = {.user = user, .done = ret, .may_be_missing = file->may_be_missing};
    const char *path = file->path;
    char directory[PATH_MAX] = "";
    struct stat status;

    (void)snprintf(ret, PATH_MAX, "%s", path);
    if ((path[0] != '/' && getcwd(directory, sizeof(directory)) == nullptr) ||
        snprintf(walk.rest, sizeof(walk.rest), "%s/%s", directory, path) >= (int)sizeof(walk.rest))
        return false;
    (void)snprintf(ret, PATH_MAX, "/");
    if (stat(ret, &status) < 0 || is_exposed(ret, &status, user))
        return false;
    ret[0] = '\0';
    while (walk.rest[0] != '\0')
        if (!walk_step(&walk))
            return false;
    return true;
}

bool protection_check_path(const char *path, const struct passwd *user, char ret[static PATH_MAX])
{
    return protection_check_file(&(struct executed_file){.path = path}, user, ret);
}

struct verdict {
    const struct passwd *user;
    char *exposed; /* PATH_MAX bytes */
};

static bool is_protected(void *arg, const struct executed_file *file)
{
    const struct verdict *verdict = arg;

    return protection_check_file(file, verdict->user, verdict->exposed);
}

bool protection_check_command(const char *const *arguments, const struct passwd *user,
                              char ret[static PATH_MAX])
{
    return executed_visit_possible(arguments, is_protected, &(struct verdict){user, ret});
}
