// SPDX-License-Identifier: MIT
#include "permissions.h"

#include "launch/privilege.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

struct access {
    gid_t group;
    mode_t mode;
};

/* Returns the access that a file or directory should have. `user` is nullptr on a host without the
 * daemon's user, where the daemon stays root. */
typedef struct access access_rule(const struct stat *status, const struct passwd *user);

static struct access choose_for_file(const struct stat *status, const struct passwd *user)
{
    const gid_t group = user != nullptr ? user->pw_gid : 0;

    if (user == nullptr && (status->st_mode & S_IRWXO) == 0)
        return (struct access){status->st_gid, status->st_mode & ALLPERMS};
    return (struct access){group, (status->st_mode & S_IRWXU) | S_IRGRP};
}

static struct access choose_for_directory(const struct stat *status, const struct passwd *user)
{
    const mode_t mode = status->st_mode & ALLPERMS & ~(mode_t)(S_IWGRP | S_IWOTH);

    if (user == nullptr)
        return (struct access){status->st_gid, mode};
    if (privilege_is_member(user, status->st_gid, false))
        return (struct access){status->st_gid, mode | S_IXGRP};
    if ((mode & S_IXOTH) != 0)
        return (struct access){status->st_gid, mode};
    return (struct access){user->pw_gid, mode | S_IXGRP};
}

static void change(const char *path, int fd, const struct stat *status, struct access wanted)
{
    if (status->st_gid == wanted.group && (status->st_mode & ALLPERMS) == wanted.mode)
        return;
    if (fchown(fd, (uid_t)-1, wanted.group) == 0 && fchmod(fd, wanted.mode) == 0)
        log_notice("%s now has mode %04o, and the daemon has access", path, (unsigned)wanted.mode);
    else
        log_warning("cannot set the group of %s and its mode %04o: %s", path, (unsigned)wanted.mode,
                    strerror(errno));
}

static void apply(const char *path, mode_t type, access_rule *choose)
{
    const struct passwd *user = getpwnam(PRIVILEGE_USER);
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat status;

    if (fd < 0)
        return;
    if (fstat(fd, &status) == 0 && (status.st_mode & S_IFMT) == type)
        change(path, fd, &status, choose(&status, user));
    (void)close(fd);
}

void permissions_set_file(const char *path)
{
    apply(path, S_IFREG, choose_for_file);
}

void permissions_set_directory(const char *path)
{
    apply(path, S_IFDIR, choose_for_directory);
}
