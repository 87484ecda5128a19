// SPDX-License-Identifier: MIT
#include "sandbox/resident.h"

#include <errno.h>
#include <link.h>
#include <malloc.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "log/log.h"

/* About twice the deepest chain of calls in the keeper, which needs more than the engine. */
constexpr size_t STACK_BYTES = 256 * 1024;

static size_t page_size(void)
{
    return (size_t)sysconf(_SC_PAGESIZE);
}

static char *page_of(void *address)
{
    return (char *)address - (uintptr_t)address % page_size();
}

/* Any process may raise its soft limit to the hard one. */
static void raise_limit(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_MEMLOCK, &limit) == 0 && limit.rlim_cur < limit.rlim_max) {
        limit.rlim_cur = limit.rlim_max;
        (void)setrlimit(RLIMIT_MEMLOCK, &limit);
    }
}

static bool stack_has_room(void)
{
    struct rlimit limit;

    return getrlimit(RLIMIT_STACK, &limit) == 0 && limit.rlim_cur >= 2 * STACK_BYTES;
}

/* Extends the stack's mapping, so that the lock covers later calls. The upper half gets its pages
 * now, because during a failover the kernel might first have to free some. */
[[gnu::noinline]]
static void extend_stack(void)
{
    char reserve[STACK_BYTES];

    explicit_bzero(reserve, sizeof(reserve));
    (void)madvise(page_of(reserve + page_size()), sizeof(reserve) / 2, MADV_DONTNEED);
}

/* Unlocks the lowest page of the stack, whose state new pages inherit. madvise() finds that page,
 * because it fails in the gap below. */
static void let_stack_grow(void)
{
    const size_t size = page_size();
    char *const current = page_of(__builtin_frame_address(0));
    char *lowest = current;

    while (madvise(lowest - size, size, MADV_NORMAL) == 0)
        lowest -= size;
    (void)munlock(lowest, size);
    if (lowest < current - size) /* no call is using it, so there is nothing to swap out */
        (void)madvise(lowest, size, MADV_DONTNEED);
}

/* Reads in what a program or library has in its file. Returns 0 or -errno. */
static int load_segments(struct dl_phdr_info *object, size_t, void *)
{
    for (unsigned i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
        /* NOLINTNEXTLINE(performance-no-int-to-ptr): the loader reports addresses as numbers */
        const void *start = (const void *)(object->dlpi_addr + segment->p_vaddr);

        if (segment->p_type == PT_LOAD && mlock(start, segment->p_filesz) < 0)
            return -errno;
    }
    return 0;
}

/* Data is locked once it is used, so unused tables cost nothing. Code is read in now, because a
 * failover runs code that has never run. */
[[nodiscard]] static int lock_mappings(void)
{
    if (mlockall(MCL_CURRENT | MCL_ONFAULT) < 0)
        return -errno;
    const int error = dl_iterate_phdr(load_segments, nullptr);
    let_stack_grow();
    return error;
}

static void give_up(struct resident *resident, int error)
{
    resident->is_locked = false;
    log_info("the %s cannot lock its memory (%s), so it may stall if this host runs short of "
             "memory; see 'vipgossip doctor'",
             resident->process,
             error == -ENOMEM || error == -EPERM ? "the limit is too low"
                                                 : strerrordesc_np(-error));
}

void resident_lock(struct resident *resident, const char *process)
{
    *resident = (struct resident){.process = process, .is_locked = true};
    raise_limit();
    if (stack_has_room())
        extend_stack();
    const int error = lock_mappings();
    if (error != 0) {
        give_up(resident, error);
        return;
    }
    /* The heap never shrinks, so its end shows whether there is anything new to lock. */
    (void)mallopt(M_MMAP_THRESHOLD, RESIDENT_BLOCK_MAX);
    (void)mallopt(M_TRIM_THRESHOLD, -1);
}

void resident_follow_heap(struct resident *resident)
{
    const char *end = sbrk(0);

    if (!resident->is_locked || end == resident->heap_end)
        return;
    resident->heap_end = end;
    const size_t length = mallinfo2().arena;
    if (mlock2(end - length, length, MLOCK_ONFAULT) < 0)
        give_up(resident, -errno);
}
