// SPDX-License-Identifier: MIT
#include "namespace.h"

#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define SYSCTLS VG_SOURCE_DIR "/integration/lab/sysctls.txt"

struct sysctl {
    char family[8];
    char name[64];
    char value[16];
};

static bool write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "we");

    if (file == nullptr)
        return false;
    const bool is_written = fputs(text, file) >= 0;
    return fclose(file) == 0 && is_written;
}

static bool map_to_root(const char *path, unsigned id)
{
    char line[32];

    (void)snprintf(line, sizeof line, "0 %u 1", id);
    return write_file(path, line);
}

/* Only root keeps its capabilities in the programs that it runs, such as ip. */
static bool become_root(void)
{
    const uid_t user = geteuid();
    const gid_t group = getegid();

    return unshare(CLONE_NEWUSER) == 0 && write_file("/proc/self/setgroups", "deny") &&
           map_to_root("/proc/self/uid_map", user) && map_to_root("/proc/self/gid_map", group);
}

/* An older kernel may lack the setting. */
static bool set_sysctl(const struct sysctl *sysctl, const char *interface)
{
    char path[128];

    (void)snprintf(path, sizeof path, "/proc/sys/net/%s/conf/%s/%s", sysctl->family, interface,
                   sysctl->name);
    return write_file(path, sysctl->value) || errno == ENOENT;
}

static bool reset_sysctls(void)
{
    FILE *file = fopen(SYSCTLS, "re");
    bool is_done = true;
    struct sysctl one;
    char line[128];

    if (file == nullptr) {
        perror(SYSCTLS);
        abort();
    }
    while (is_done && fgets(line, sizeof line, file) != nullptr)
        if (line[0] != '#' && sscanf(line, "%7s %63s %15s", one.family, one.name, one.value) == 3)
            is_done = set_sysctl(&one, "all") && set_sysctl(&one, "default");
    (void)fclose(file);
    return is_done;
}

static bool enter(void)
{
    if (unshare(CLONE_NEWNET) != 0 && (!become_root() || unshare(CLONE_NEWNET) != 0))
        return false;
    return reset_sysctls();
}

/* A child tries first, because a process cannot leave a namespace that proves useless. Ubuntu's
 * AppArmor, for one, allows a user namespace but no capabilities in it. */
bool namespace_enter(void)
{
    const pid_t child = fork();
    int status = 0;

    if (child == 0)
        _exit(enter() ? EXIT_SUCCESS : EXIT_FAILURE);
    return child > 0 && waitpid(child, &status, 0) == child && status == 0 && enter();
}
