// SPDX-License-Identifier: MIT
/* <sys/pidfd.h> for a C library that has none: the system calls, which Linux has from 5.3 on. */
#ifndef VG_SYS_PIDFD_H
#define VG_SYS_PIDFD_H

#include <signal.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

/* An older idtype_t ends before it. */
#define P_PIDFD ((idtype_t)3)

static inline int pidfd_open(pid_t pid, unsigned flags)
{
    return (int)syscall(SYS_pidfd_open, pid, flags);
}

static inline int pidfd_send_signal(int fd, int number, siginfo_t *info, unsigned flags)
{
    return (int)syscall(SYS_pidfd_send_signal, fd, number, info, flags);
}

#endif
