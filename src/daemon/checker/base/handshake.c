// SPDX-License-Identifier: MIT
#include "base/handshake.h"

#include "common/fd.h"
#include "conf/endpoint.h"

#include <errno.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <unistd.h>

/* The kernel holds back the last packet of the handshake for 200 ms. */
#define ABORT_WITHIN_MS 150

/* Values of tcpi_state. The header that names them conflicts with the one that has tcpi_segs_in. */
#define STATE_SYN_SENT 2
#define STATE_CLOSED   7

int handshake_begin(const struct conf_address *address, uint16_t port, bool is_local)
{
    const int fd = socket(address->family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    union endpoint to;
    const socklen_t length = endpoint_fill(address, port, &to);

    if (fd < 0)
        return -1;
    (void)fd_set_option(fd, SOL_SOCKET, SO_DONTROUTE, is_local);
    (void)fd_set_option(fd, IPPROTO_TCP, TCP_QUICKACK, 0);
    if (connect(fd, &to.any, length) == 0 || errno == EINPROGRESS)
        return fd;
    (void)close(fd);
    return -1;
}

/* A firewall's ICMP error gives ECONNREFUSED just as a reset does, but is no TCP segment. */
enum probe_outcome handshake_outcome(int fd)
{
    struct tcp_info info = {};
    socklen_t length = sizeof(info);

    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length) != 0)
        return PROBE_IMPOSSIBLE;
    if (info.tcpi_state == STATE_CLOSED)
        return info.tcpi_segs_in > 0 ? PROBE_REFUSED : PROBE_SILENT;
    return info.tcpi_state == STATE_SYN_SENT ? PROBE_PENDING : PROBE_ACCEPTED;
}

/* A service that has seen the connection after all gets an orderly end, rather than an error. */
void handshake_end(int fd, uint64_t age_ms)
{
    const struct linger linger = {age_ms < ABORT_WITHIN_MS, 0};

    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
    (void)close(fd);
}
