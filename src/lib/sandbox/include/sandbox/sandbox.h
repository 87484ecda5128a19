// SPDX-License-Identifier: MIT
/*
 * sandbox: confines a process irreversibly once it has opened everything that it needs. The three
 * layers are independent of each other:
 *
 *   limits     no core dumps, no debugger
 *   files      no file system access (Landlock, where the kernel has it)
 *   calls      an allowlist of system calls (seccomp); most other calls are logged and fatal
 *
 * Each process has its own allowlist, such as engine/confine.c; this module adds the calls that the
 * C library needs. For users and capabilities, see launch/privilege.h.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* A condition on an argument: (argument & mask) == value. */
struct sandbox_compare {
    uint8_t argument; /* zero-based index */
    uint64_t mask;    /* 0: no comparison */
    uint64_t value;
};

#define SANDBOX_COMPARES_MAX 3
#define SANDBOX_INT_MASK     UINT32_MAX /* mask for an int argument */
/* Mask for a socket type that ignores SOCK_CLOEXEC and SOCK_NONBLOCK. */
#define SANDBOX_SOCKET_TYPE (SANDBOX_INT_MASK & ~(uint64_t)(SOCK_CLOEXEC | SOCK_NONBLOCK))

/* An allowed system call. If it has several entries, one match is enough. */
struct sandbox_call {
    int number; /* SCMP_SYS(name): negative where the architecture has no such call */
    struct sandbox_compare compares[SANDBOX_COMPARES_MAX];
};

struct sandbox_list {
    const struct sandbox_call *calls;
    size_t count;
    bool uses_sockets; /* also allow sending, receiving and setsockopt() */
    bool is_server;    /* also allow accepting connections in a libuv loop */
};

/* Disables core dumps and ptrace by other processes of this user, to protect the keys. Call it
 * first, and again after execve(). */
void sandbox_forbid_dumps(void);

/* Excludes a secret from core dumps and swap. Returns 0, or -errno if it may still be swapped out.
 * The caller must wipe it. */
[[nodiscard]] int sandbox_lock_secret(void *bytes, size_t length);

/* Maps zeroed memory that is excluded from core dumps and wiped on fork. Returns nullptr on
 * failure. */
void *sandbox_map_private(size_t size);
/* Wipes and unmaps memory from sandbox_map_private(). Accepts nullptr. */
void sandbox_unmap_private(void *bytes, size_t size);

/* Forbids opening, creating and removing files, except regular files below `directory` (may be
 * nullptr). Requires no_new_privs. Returns 0 or -errno; -ENOSYS or -EOPNOTSUPP without Landlock. */
[[nodiscard]] int sandbox_forbid_files(const char *directory);

/* Calls sandbox_forbid_files() and tolerates failure. Logs a warning that names `process`, unless
 * the kernel simply lacks Landlock. */
void sandbox_try_forbid_files(const char *directory, const char *process);

/* Makes io_uring fail with ENOSYS. Call it before a library can create a ring, because operations
 * on a ring bypass seccomp. Returns the same values as sandbox_filter_calls(). */
[[nodiscard]] int sandbox_refuse_io_uring(void);

/*
 * Restricts the process to the calls in `list` and those that the C library needs; threads cannot
 * be created. io_uring fails with ENOSYS. A call that opens or looks up a path fails with EACCES,
 * unless `list` has an entry for it. Any other call is logged and ends the process with SIGSYS.
 * Returns 0, -ENOSYS if the build or the kernel lacks seccomp, or another -errno.
 */
[[nodiscard]] int sandbox_filter_calls(const struct sandbox_list *list);

/* Like sandbox_filter_calls(), but other calls fail with EPERM. Meant for a process that loads the
 * host's NSS modules, whose system calls cannot be known in advance. */
[[nodiscard]] int sandbox_limit_calls(const struct sandbox_list *list);

/* Like sandbox_forbid_files(), but allows reading `paths` and everything below them. The list ends
 * with nullptr. Missing paths are skipped. */
[[nodiscard]] int sandbox_read_only(const char *const *paths);

/* Returns the name of a system call, such as "openat", or nullptr. Async-signal-safe. */
const char *sandbox_call_name(int number);
