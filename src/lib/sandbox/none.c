// SPDX-License-Identifier: MIT
/* For builds with sanitizers or coverage, whose own code opens files, starts processes, traces. */
#include "sandbox/sandbox.h"

#include <errno.h>

int sandbox_close_files(const char *directory)
{
    (void)directory;
    return -ENOSYS;
}

int sandbox_refuse_rings(void)
{
    return -ENOSYS;
}

int sandbox_filter_calls(const struct sandbox_list *list)
{
    (void)list;
    return -ENOSYS;
}

int sandbox_limit_calls(const struct sandbox_list *list)
{
    (void)list;
    return -ENOSYS;
}

int sandbox_read_only(const char *const *paths)
{
    (void)paths;
    return -ENOSYS;
}
