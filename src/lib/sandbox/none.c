// SPDX-License-Identifier: MIT
/* Stubs for builds with sanitizers or coverage, whose runtimes need files, processes and ptrace. */
#include "sandbox/sandbox.h"

#include <errno.h>

int sandbox_forbid_files(const char *)
{
    return -ENOSYS;
}

int sandbox_refuse_io_uring(void)
{
    return -ENOSYS;
}

int sandbox_filter_calls(const struct sandbox_list *)
{
    return -ENOSYS;
}

int sandbox_limit_calls(const struct sandbox_list *)
{
    return -ENOSYS;
}

int sandbox_read_only(const char *const *)
{
    return -ENOSYS;
}
