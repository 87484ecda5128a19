// SPDX-License-Identifier: MIT
#include "ipc/setup.h"

#include "common/fd.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* No process with the descriptor can change or resize the file, or remove these seals. */
#define SEALS (F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_WRITE)

/* Writes to a memfd are never short unless memory runs out. */
int ipc_setup_write(const struct ipc_setup *setup)
{
    const int fd = memfd_create("vipgossip-setup", MFD_CLOEXEC | MFD_ALLOW_SEALING);

    if (fd < 0)
        return -errno;
    errno = ENOSPC; /* reported if the write is short */
    if (write(fd, setup, sizeof(*setup)) == (ssize_t)sizeof(*setup) &&
        fcntl(fd, F_ADD_SEALS, SEALS) == 0)
        return fd;
    return fd_fail(fd);
}

uint32_t ipc_build_id(void)
{
    return IPC_BUILD;
}

int ipc_setup_read(int fd, struct ipc_setup *ret)
{
    const int seals = fcntl(fd, F_GET_SEALS);

    if (seals < 0 || (seals & SEALS) != SEALS || lseek(fd, 0, SEEK_END) != (off_t)sizeof(*ret))
        return -EBADMSG;
    const ssize_t length = pread(fd, ret, sizeof(*ret), 0);
    if (length < 0)
        return -errno;
    if (length != (ssize_t)sizeof(*ret) || ret->magic != IPC_SETUP_MAGIC || ret->build != IPC_BUILD)
        return -EBADMSG;
    if (ret->conf.vip_count > VIPS_MAX || ret->conf.check_count > CHECKS_MAX ||
        ret->self >= ret->conf.node_count)
        return -EBADMSG;
    return 0;
}

bool ipc_setup_is_valid(const struct ipc_setup *setup)
{
    if (setup->magic != IPC_SETUP_MAGIC || setup->build != IPC_BUILD ||
        !conf_is_consistent(&setup->conf) || setup->self >= setup->conf.node_count)
        return false;
    for (unsigned i = 0; i < setup->conf.vip_count; i++)
        if (memchr(setup->interfaces[i], '\0', sizeof(setup->interfaces[i])) == nullptr)
            return false;
    return true;
}
