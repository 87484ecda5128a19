// SPDX-License-Identifier: MIT
#include "groups.h"

#include "launch/privilege.h"

#include "launch/launch.h"
#include "log/log.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define GROUPS_MAX 256

static bool is_member(const struct passwd *user, gid_t group)
{
    gid_t groups[GROUPS_MAX];
    int count = GROUPS_MAX;

    if (getgrouplist(user->pw_name, user->pw_gid, groups, &count) < 0)
        count = GROUPS_MAX; /* there are more; it gave so many */
    for (int i = 0; i < count; i++)
        if (groups[i] == group)
            return true;
    return false;
}

static int join(const char *user, const char *group)
{
    const char *const arguments[] = {"usermod", "-a", "-G", group, user, NULL};
    const int result = launch_run(arguments);

    if (result < 0) {
        log_error("cannot run usermod: %s; add user %s to group %s manually",
                  strerrordesc_np(-result), user, group);
        return -1;
    }
    if (result > 0) {
        log_error("usermod failed to add user %s to group %s; this needs root", user, group);
        return -1;
    }
    log_notice("added user %s to group %s, which a check needs for its socket", user, group);
    return 0;
}

int groups_join(const struct conf *conf)
{
    const struct passwd *user = getpwnam(PRIVILEGE_USER);
    gid_t groups[CONF_CHECKS_MAX];
    size_t count;
    int result = 0;

    if (user == NULL) {
        log_error("user " PRIVILEGE_USER " does not exist");
        return -1;
    }
    count = privilege_socket_groups(conf, user->pw_gid, groups);
    for (size_t i = 0; i < count; i++) {
        /* A socket of root's group is not meant for a daemon. */
        const struct group *group =
            groups[i] != 0 && !is_member(user, groups[i]) ? getgrgid(groups[i]) : NULL;

        if (group != NULL && join(PRIVILEGE_USER, group->gr_name) < 0)
            result = -1;
    }
    return result;
}

void groups_let_read(const char *path)
{
    const struct passwd *user = getpwnam(PRIVILEGE_USER);
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat status;

    if (user != NULL && fd >= 0 && fstat(fd, &status) == 0 && S_ISREG(status.st_mode) &&
        status.st_gid == 0 && (status.st_mode & S_IROTH) == 0 &&
        fchown(fd, (uid_t)-1, user->pw_gid) == 0 &&
        fchmod(fd, (status.st_mode & S_IRWXU) | S_IRGRP) == 0)
        log_notice("made %s readable by user " PRIVILEGE_USER, path);
    if (fd >= 0)
        (void)close(fd);
}
