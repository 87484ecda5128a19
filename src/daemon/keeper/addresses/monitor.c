// SPDX-License-Identifier: MIT
#include "addresses/monitor.h"

#include "common/fd.h"
#include "host/packet.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <netlink/netlink.h>
#include <netlink/socket.h>
#include <stddef.h>
#include <sys/socket.h>

/* Large enough for a thousand simultaneous address changes. */
#define BUFFER_BYTES (4 * 1024 * 1024)

/* Limit per call, so that a flood of notifications cannot block the keeper. */
#define READS_MAX 8192

/* Offsets in an address message, and of the value in an attribute. */
#define TYPE_OFFSET       offsetof(struct nlmsghdr, nlmsg_type)
#define ATTRIBUTES_OFFSET (sizeof(struct nlmsghdr) + sizeof(struct ifaddrmsg))
#define VALUE_OFFSET      sizeof(struct nlattr)

/*
 * Every renewal comes back as RTM_NEWADDR with our mark, up to a thousand per second. The keeper
 * already has the kernel's reply, so this filter drops them. On kernels without marks they all
 * pass.
 */
static void ignore_own_renewals(int fd)
{
    struct sock_filter code[] = {
        /* BPF loads 16-bit values in network byte order, but netlink uses host order. */
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, TYPE_OFFSET),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, htons(RTM_NEWADDR), 0, 6),
        BPF_STMT(BPF_LDX | BPF_IMM, KERNEL_IFA_PROTO),
        BPF_STMT(BPF_LD | BPF_IMM, ATTRIBUTES_OFFSET),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_NLATTR)),
        /* X = offset of the mark, or 0 if absent */
        BPF_STMT(BPF_MISC | BPF_TAX, 0),
        BPF_STMT(BPF_LD | BPF_B | BPF_IND, VALUE_OFFSET), /* if X = 0, this never equals the mark */
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, KERNEL_MARK, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };

    (void)packet_attach_filter(fd, PACKET_FILTER(code)); /* only an optimization */
}

int monitor_open(struct monitor *monitor)
{
    struct nl_sock *sock = nl_socket_alloc();

    *monitor = (struct monitor){.socket = sock};
    if (sock == nullptr)
        return -ENOMEM;
    if (nl_connect(sock, NETLINK_ROUTE) < 0 ||
        nl_socket_add_memberships(sock, RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR,
                                  RTNLGRP_NONE) < 0) {
        monitor_close(monitor);
        return -EIO;
    }
    ignore_own_renewals(monitor_fd(monitor));
    fd_force_buffer(monitor_fd(monitor), SO_RCVBUF, BUFFER_BYTES);
    return 0;
}

void monitor_close(struct monitor *monitor)
{
    nl_socket_free(monitor->socket);
    monitor->socket = nullptr;
}

int monitor_fd(const struct monitor *monitor)
{
    return nl_socket_get_fd(monitor->socket);
}

int monitor_read(struct monitor *monitor, netlink_visit *visit, void *arg)
{
    return netlink_read_notifications(monitor_fd(monitor), NETLINK_VISITOR(visit, arg), READS_MAX);
}
