// SPDX-License-Identifier: MIT
#include "sandbox/sandbox.h"

#include "log/log.h"

#include <errno.h>
#include <string.h>

void sandbox_shut_files(const char *directory, const char *process)
{
    const int result = sandbox_close_files(directory);

    if (result == -ENOSYS || result == -EOPNOTSUPP)
        log_debug("cannot restrict file access for the %s: the kernel has no Landlock", process);
    else if (result < 0)
        log_warning(
            "cannot restrict file access for the %s (Landlock: %s), so only its seccomp filter "
            "confines it; in a container, check that the seccomp profile allows Landlock",
            process, strerrordesc_np(-result));
}
