// SPDX-License-Identifier: MIT
#include "resolver.h"

#include "sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* What the C library and the usual modules of nsswitch.conf read. */
static const char *const readable[] = {
    "/etc/gai.conf",
    "/etc/host.conf",
    "/etc/hosts",
    "/etc/ld.so.cache",
    "/etc/mdns.allow",
    "/etc/nsswitch.conf",
    "/etc/resolv.conf",
    "/lib",
    "/lib64",
    "/usr/lib",
    "/usr/lib64",
    "/usr/local/lib",
    "/var/lib/libvirt/dnsmasq",
    NULL,
};

#define WRITES (O_ACCMODE | O_CREAT | O_TRUNC)

static const struct sandbox_call calls[] = {
    /* those files, and the code of the modules */
    {SCMP_SYS(open), {{1, WRITES, O_RDONLY}}},
    {SCMP_SYS(openat), {{2, WRITES, O_RDONLY}}},
    {SCMP_SYS(access), {{0}}},
    {SCMP_SYS(faccessat), {{0}}},
    {SCMP_SYS(stat), {{0}}},
    {SCMP_SYS(stat64), {{0}}},
    {SCMP_SYS(newfstatat), {{0}}},
    {SCMP_SYS(fstatat64), {{0}}},
    {SCMP_SYS(statx), {{0}}},
    {SCMP_SYS(pread64), {{0}}},
    {SCMP_SYS(getdents64), {{0}}},
    {SCMP_SYS(mmap), {{0}}},
    {SCMP_SYS(mmap2), {{0}}},
    {SCMP_SYS(mprotect), {{0}}},
    {SCMP_SYS(uname), {{0}}},
    {SCMP_SYS(getuid), {{0}}},
    {SCMP_SYS(getuid32), {{0}}},
    {SCMP_SYS(geteuid), {{0}}},
    {SCMP_SYS(geteuid32), {{0}}},
    /* name servers; nscd, systemd-resolved and Avahi; the host's addresses, to sort the answers */
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_INET}}},
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_INET6}}},
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_UNIX}}},
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_NETLINK}, {2, SANDBOX_WHOLE, NETLINK_ROUTE}}},
    {SCMP_SYS(bind), {{0}}},
    {SCMP_SYS(connect), {{0}}},
    {SCMP_SYS(getsockname), {{0}}},
    {SCMP_SYS(getsockopt), {{0}}},
    {SCMP_SYS(setsockopt), {{0}}},
    {SCMP_SYS(send), {{0}}},
    {SCMP_SYS(sendto), {{0}}},
    {SCMP_SYS(sendmsg), {{0}}},
    {SCMP_SYS(sendmmsg), {{0}}},
    {SCMP_SYS(recv), {{0}}},
    {SCMP_SYS(recvfrom), {{0}}},
    {SCMP_SYS(recvmsg), {{0}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_WHOLE, FIONREAD}}},
};

/* Without Landlock it goes on in silence: the other processes have logged that once. */
int resolver_confine(const struct privilege_user *user)
{
    const struct sandbox_list list = {calls, sizeof(calls) / sizeof(calls[0])};
    int result = privilege_drop_engine(user);

    if (result < 0)
        return result;
    (void)sandbox_read_only(readable);
    result = sandbox_limit_calls(&list);
    return result == -ENOSYS ? 0 : result;
}
