// SPDX-License-Identifier: MIT
/*
 * sandbox: what a process gives up for good once it has opened everything that it needs. Three
 * walls, each of which holds if the others do not:
 *
 *   limits     no core file, no debugger
 *   files      no file system (Landlock, where the kernel has it)
 *   calls      a list of system calls; whatever is not on it ends the process, which names it
 *
 * The lists are those of the processes themselves (engine/confine.c, keeper/confine.c); here is
 * what both need because the C library does. It knows nothing of users and capabilities, which are
 * in launch/privilege.h.
 */
#ifndef SANDBOX_SANDBOX_H
#define SANDBOX_SANDBOX_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Allowed only if (argument & mask) == value. */
struct sandbox_compare {
    uint8_t argument; /* counted from 0 */
    uint64_t mask;    /* 0: no comparison */
    uint64_t value;
};

#define SANDBOX_COMPARES_MAX 3
#define SANDBOX_WHOLE        UINT32_MAX /* mask of an argument that is an int */
/* Of the type of a socket: with or without SOCK_CLOEXEC and SOCK_NONBLOCK. */
#define SANDBOX_SOCKET_TYPE (SANDBOX_WHOLE & ~(uint64_t)(SOCK_CLOEXEC | SOCK_NONBLOCK))

/* A system call that is allowed; with several entries, if one of them matches. */
struct sandbox_call {
    int number; /* SCMP_SYS(name): negative where the architecture has no such call */
    struct sandbox_compare compares[SANDBOX_COMPARES_MAX];
};

struct sandbox_list {
    const struct sandbox_call *calls;
    size_t count;
};

/* No core file and no look at the memory by another process of this user: keys will be in it. To be
 * called first of all; execve() takes half of it back. */
void sandbox_hide(void);

/* Locks memory for a secret: it is in no core file, and never swapped out. 0, or -errno if it may
 * be swapped out. The caller wipes it. */
int sandbox_lock_secret(void *bytes, size_t length);

/* Maps zeroed memory that is in no core file and that a fork finds zeroed. NULL: out of memory. */
void *sandbox_map_private(size_t size);
/* Wipes and unmaps it. Accepts NULL. */
void sandbox_unmap_private(void *bytes, size_t size);

/*
 * From here on no file can be opened, made, changed or removed, except regular files below
 * `directory` (NULL: nowhere). Needs no_new_privs. 0; -ENOSYS or -EOPNOTSUPP:
 * the kernel has no Landlock; another -errno.
 */
int sandbox_close_files(const char *directory);

/* The same for the `process` ("engine"), which goes on without; if that is for another reason than
 * a kernel without Landlock, the log has a warning. */
void sandbox_shut_files(const char *directory, const char *process);

/*
 * From here on io_uring answers ENOSYS, as on a kernel without it, and nothing else changes. For a
 * process that will filter its calls and has a library that uses a ring wherever it gets one: what
 * goes through a ring passes by the filter. 0, -ENOSYS: as sandbox_filter_calls(), or another
 * -errno.
 */
int sandbox_refuse_rings(void);

/*
 * From here on the process may use the calls on `list` and those that the C library needs for
 * memory, time, its end and its failures. Any other is named in the log and ends it with SIGSYS,
 * but those of io_uring, which answer ENOSYS.
 * Threads are not possible any more. 0, -ENOSYS: this build or this kernel has no such filter, or
 * another -errno.
 */
int sandbox_filter_calls(const struct sandbox_list *list);

/* As sandbox_filter_calls(), but any other call fails with EPERM: for a process that loads modules
 * of the host, whose calls cannot all be known. */
int sandbox_limit_calls(const struct sandbox_list *list);

/* As sandbox_close_files(), but these files and directories, and all below, can still be read.
 * `paths` ends with NULL; a missing one is skipped. */
int sandbox_read_only(const char *const *paths);

/* The name of a system call ("openat"), or NULL. Async-signal-safe. */
const char *sandbox_call_name(int number);

#endif
