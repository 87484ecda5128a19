// SPDX-License-Identifier: MIT
#include "relay.h"

#include "launch/launch.h"
#include "launch/privilege.h"
#include "text/arguments.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

constexpr size_t LINE_BYTES = 4096;

[[noreturn]] static void copy_lines(int input, const char *secrets, const struct passwd *entry)
{
    const struct privilege_user user =
        entry != nullptr ? (struct privilege_user){true, entry->pw_uid, entry->pw_gid}
                         : (struct privilege_user){};
    char line[LINE_BYTES];
    char shown[2 * LINE_BYTES]; /* a short secret grows when it is hidden */

    if (dup2(input, STDIN_FILENO) < 0 || privilege_drop_engine(&user) < 0)
        _exit(1);
    launch_close_others(nullptr, 0);
    while (fgets(line, sizeof(line), stdin) != nullptr) {
        arguments_hide_secrets(secrets, line, shown, sizeof(shown));
        (void)fputs(shown, stderr);
    }
    _exit(0);
}

int relay_errors(const char *secrets, const char *user)
{
    struct launch_process relay;
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) < 0)
        return -errno;
    const int result = launch_fork(&relay);
    if (result == 0)
        copy_lines(ends[0], secrets, getpwnam(user));
    const int error = result > 0 && dup2(ends[1], STDERR_FILENO) < 0 ? -errno : 0;

    (void)close(ends[0]);
    (void)close(ends[1]);
    if (result < 0)
        return result;
    (void)close(relay.pidfd);
    return error;
}
