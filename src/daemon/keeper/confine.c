// SPDX-License-Identifier: MIT
/*
 * The keeper retains CAP_NET_ADMIN, so its allowlist is short: netlink, packet and local sockets,
 * and killing the engine. It cannot run a program or open a file.
 */
#include "confine.h"

#include "common/array.h"
#include "launch/privilege.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <seccomp.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

// clang-format off
#define SOCKET(family, type) \
    {SCMP_SYS(socket), {{0, SANDBOX_INT_MASK, family}, {1, SANDBOX_SOCKET_TYPE, type}}}
// clang-format on

static const struct sandbox_call calls[] = {
    SOCKET(AF_PACKET, SOCK_RAW),   /* detects address conflicts */
    SOCKET(AF_PACKET, SOCK_DGRAM), /* receives discovery beacons */
    SOCKET(AF_UNIX, SOCK_DGRAM),   /* looks up interface names */
    SOCKET(AF_INET, SOCK_DGRAM),
    SOCKET(AF_INET6, SOCK_DGRAM),
    {SCMP_SYS(bind), {}},
    {SCMP_SYS(getsockopt), {}},
    {SCMP_SYS(getsockname), {}},
    {SCMP_SYS(sendmmsg), {}},
    {SCMP_SYS(epoll_ctl), {}},
    {SCMP_SYS(epoll_wait), {}},
    {SCMP_SYS(epoll_pwait), {}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_INT_MASK, SIOCGIFNAME}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_INT_MASK, SIOCGIFINDEX}}},
    {SCMP_SYS(pidfd_send_signal), {}}, /* the keeper's only pidfd is the engine's */
};

int confine_keeper(const struct confine *confine)
{
    const struct sandbox_list list = {calls, ARRAY_SIZE(calls), .uses_sockets = true};
    int result = privilege_drop_keeper(!confine->is_witness, confine->may_kill);

    if (result < 0)
        log_warning("the keeper cannot drop unneeded capabilities: %s", strerror(-result));
    sandbox_try_forbid_files(nullptr, "keeper");
    result = sandbox_filter_calls(&list);
    if (result == -ENOSYS) {
        log_info(
            "the keeper runs without a seccomp filter: this build or the kernel lacks support");
        return 0;
    }
    if (result < 0) {
        log_error("cannot install the keeper's seccomp filter: %s", strerror(-result));
        return -1;
    }
    return 0;
}
