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

/* Disables core dumps and ptrace by other processes of this user, to protect the keys. Call it
 * first, and again after execve(). */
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

/* Calls sandbox_close_files() and tolerates failure, with a warning that names `process` unless the
 * kernel just lacks Landlock. */
void sandbox_shut_files(const char *directory, const char *process);

/* Makes io_uring fail with ENOSYS. Call it before a library can create a ring, because operations
 * on a ring bypass seccomp. Returns as sandbox_filter_calls(). */
int sandbox_refuse_rings(void);

/*
 * Restricts the process to the calls in `list` and those that the C library needs; threads cannot
 * be created. io_uring fails with ENOSYS, and any other call is logged and ends the process with
 * SIGSYS. Returns 0, -ENOSYS if the build or the kernel lacks seccomp, or another -errno.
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
