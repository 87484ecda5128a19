// SPDX-License-Identifier: MIT
/*
 * sodium_mlock() does the same, but asks for whole pages to be left out of core files, and is
 * refused that for memory which does not begin with a page.
 */
#include "sandbox/sandbox.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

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
    void *bytes = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    if (bytes == MAP_FAILED)
        return NULL;
    if (madvise(bytes, size, MADV_WIPEONFORK) == 0 && madvise(bytes, size, MADV_DONTDUMP) == 0)
        return bytes;
    (void)munmap(bytes, size);
    return NULL;
}

void sandbox_unmap_private(void *bytes, size_t size)
{
    if (bytes == NULL)
        return;
    explicit_bzero(bytes, size);
    (void)munmap(bytes, size);
}
