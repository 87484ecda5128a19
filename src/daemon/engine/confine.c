// SPDX-License-Identifier: MIT
/*
 * The system calls that remain available to a compromised engine. No call on the list takes a path,
 * starts a program or signals another process. Only UDP sockets can be created, which rules out
 * packet sockets, netlink and connections to Unix sockets.
 */
#include "confine.h"

#include "common/array.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <netinet/in.h>
#include <seccomp.h>
#include <string.h>
#include <sys/socket.h>

/* Sockets are also opened at run time, when a node address appears. */
// clang-format off
#define UDP_SOCKET(family) {SCMP_SYS(socket), \
    {{0, SANDBOX_INT_MASK, family}, {1, SANDBOX_SOCKET_TYPE, SOCK_DGRAM}, {2, SANDBOX_INT_MASK, 0}}}
// clang-format on

static const struct sandbox_call calls[] = {
    UDP_SOCKET(AF_INET),
    UDP_SOCKET(AF_INET6),
    {SCMP_SYS(bind), {}},
    /* UDP only: Unix sockets cannot be created, and the open ones are already connected. */
    {SCMP_SYS(connect), {{2, SANDBOX_INT_MASK, sizeof(struct sockaddr_in)}}},
    {SCMP_SYS(connect), {{2, SANDBOX_INT_MASK, sizeof(struct sockaddr_in6)}}},
    {SCMP_SYS(getpeername), {}},
    {SCMP_SYS(recvmmsg), {}},
    {SCMP_SYS(recvmmsg_time64), {}},
    {SCMP_SYS(sendmmsg), {}},
};

int confine_engine(void)
{
    const struct sandbox_list list = {calls, ARRAY_SIZE(calls), .uses_sockets = true,
                                      .is_server = true};

    sandbox_try_forbid_files(nullptr, "engine");
    const int result = sandbox_filter_calls(&list);
    if (result == -ENOSYS) {
        log_info(
            "the engine runs without a seccomp filter: this build or the kernel lacks support");
        return 0;
    }
    if (result < 0)
        log_error("cannot install the engine's seccomp filter: %s", strerrordesc_np(-result));
    return result;
}
