// SPDX-License-Identifier: MIT
#include "sandbox/sandbox.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "common/array.h"
#include "log/log.h"

/* System call names, generated from the build host's headers. libseccomp knows them too, but
 * allocates memory, which a signal handler must not do. */
static const struct {
    int number;
    const char *name;
} names[] = {
#include "syscall_names.h"
};

const char *sandbox_call_name(int number)
{
    for (size_t i = 0; i < ARRAY_SIZE(names); i++)
        if (names[i].number == number)
            return names[i].name;
    return nullptr;
}

void sandbox_forbid_dumps(void)
{
    const struct rlimit none = {0, 0};

    /* Both calls are needed: the limit is ignored if core_pattern is a pipe, and execve() resets
     * the dumpable flag. */
    (void)setrlimit(RLIMIT_CORE, &none);
    (void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}

/* sodium_mlock() is not used: it excludes only page-aligned memory from core dumps. */
int sandbox_lock_secret(void *bytes, size_t length)
{
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    const size_t before = (size_t)((uintptr_t)bytes % page);
    char *first = (char *)bytes - before;

    (void)madvise(first, (before + length + page - 1) / page * page, MADV_DONTDUMP);
    return mlock(bytes, length) < 0 ? -errno : 0;
}

void *sandbox_map_private(size_t size)
{
    void *bytes = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    if (bytes == MAP_FAILED)
        return nullptr;
    if (madvise(bytes, size, MADV_WIPEONFORK) == 0 && madvise(bytes, size, MADV_DONTDUMP) == 0)
        return bytes;
    (void)munmap(bytes, size);
    return nullptr;
}

void sandbox_unmap_private(void *bytes, size_t size)
{
    if (bytes == nullptr)
        return;
    explicit_bzero(bytes, size);
    (void)munmap(bytes, size);
}

void sandbox_try_forbid_files(const char *directory, const char *process)
{
    const int result = sandbox_forbid_files(directory);

    if (result == -ENOSYS || result == -EOPNOTSUPP)
        log_debug("cannot restrict file access for the %s: the kernel has no Landlock", process);
    else if (result < 0)
        log_warning(
            "cannot restrict file access for the %s (Landlock: %s), so only its seccomp filter "
            "confines it; in a container, check that the seccomp profile allows Landlock",
            process, strerrordesc_np(-result));
}
