// SPDX-License-Identifier: MIT
#include "groups.h"

#include "launch/launch.h"
#include "launch/privilege.h"
#include "log/log.h"

#include <grp.h>
#include <pwd.h>
#include <string.h>

static int join_group(const char *user, const char *group)
{
    const char *const arguments[] = {"usermod", "-a", "-G", group, user, nullptr};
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
    gid_t groups[CONF_CLIENTS_MAX];
    int result = 0;

    if (user == nullptr) {
        log_error("user " PRIVILEGE_USER " does not exist");
        return -1;
    }
    const size_t count = privilege_socket_groups(conf, user->pw_gid, groups);
    for (size_t i = 0; i < count; i++) {
        /* Never add the daemon to root's group. */
        const struct group *group = groups[i] != 0 && !privilege_is_member(user, groups[i], false)
                                        ? getgrgid(groups[i])
                                        : nullptr;

        if (group != nullptr && join_group(PRIVILEGE_USER, group->gr_name) < 0)
            result = -1;
    }
    return result;
}
