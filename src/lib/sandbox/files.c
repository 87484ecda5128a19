// SPDX-License-Identifier: MIT
/*
 * Restricts file access with landlock(7), available since Linux 5.13. The C library has no wrappers
 * for its system calls.
 */
#include "sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/syscall.h>
#include <unistd.h>

/* All rights of Landlock ABI 1, which every kernel with Landlock supports. */
#define RIGHTS_ABI_1                                                                               \
    (LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_READ_FILE |   \
     LANDLOCK_ACCESS_FS_READ_DIR | LANDLOCK_ACCESS_FS_REMOVE_DIR |                                 \
     LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_DIR | \
     LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |   \
     LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_SYM)

#define RIGHTS_FILES                                                                              \
    (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_MAKE_REG | \
     LANDLOCK_ACCESS_FS_REMOVE_FILE)

[[nodiscard]] static int allow(int rules, const char *path, uint64_t rights)
{
    struct landlock_path_beneath_attr beneath = {.allowed_access = rights};
    int result = 0;

    beneath.parent_fd = open(path, O_PATH | O_CLOEXEC);
    if (beneath.parent_fd < 0)
        return -errno;
    if (syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &beneath, 0) < 0)
        result = -errno;
    (void)close(beneath.parent_fd);
    return result;
}

/* Returns the descriptor of a ruleset that allows nothing, or -errno. */
[[nodiscard]] static int create_ruleset(void)
{
    const struct landlock_ruleset_attr handled = {.handled_access_fs = RIGHTS_ABI_1};
    const int rules = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof(handled), 0);

    return rules < 0 ? -errno : rules;
}

/* Enforces the ruleset unless `result` is an error, and closes it. */
[[nodiscard]] static int enforce(int rules, int result)
{
    if (result == 0 && syscall(SYS_landlock_restrict_self, rules, 0) < 0)
        result = -errno;
    (void)close(rules);
    return result;
}

int sandbox_forbid_files(const char *directory)
{
    const int rules = create_ruleset();

    if (rules < 0)
        return rules;
    return enforce(rules, directory != nullptr ? allow(rules, directory, RIGHTS_FILES) : 0);
}

int sandbox_read_only(const char *const *paths)
{
    const int rules = create_ruleset();

    if (rules < 0)
        return rules;
    for (; *paths != nullptr; paths++) {
        (void)allow(rules, *paths, LANDLOCK_ACCESS_FS_READ_FILE);
        /* fails harmlessly for a regular file */
        (void)allow(rules, *paths, LANDLOCK_ACCESS_FS_READ_DIR);
    }
    return enforce(rules, 0);
}
