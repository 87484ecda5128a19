// SPDX-License-Identifier: MIT
/*
 * vg-watch NAME...: reports every address that comes or goes in the network namespaces
 * /run/netns/NAME, first what is there, then "ready", then each change as it happens, one line
 * each:
 *
 *   NANOSECONDS NAME add|del ADDRESS/PREFIX valid=SECONDS scope=N proto=N
 *
 * Addresses of the loopback interface and parked ones are left out: nobody reaches them there.
 * Nanoseconds are CLOCK_MONOTONIC when the kernel's event was read. valid=-1 is for ever. The
 * events of all namespaces arrive on one socket, so a stall of this program delays them but cannot
 * change their order. Ends when its standard input does.
 */
#include "probe.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/if_addr.h>
#include <linux/net_namespace.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define SOCKET_BYTES   (16 * 1024 * 1024)
#define READ_BYTES     (256 * 1024)
#define REALTIME_PRIO  11
#define VALID_FOREVER  UINT32_MAX
#define LOOPBACK_INDEX 1
#define PARKED_LABEL   "vipgossip"
#define ALL_NAMESPACES "all namespaces" /* in an error that concerns no single one */

[[noreturn]] static void fail(const char *what, const char *name)
{
    (void)fprintf(stderr, "vg-watch: %s: %s: %s\n", name, what, strerror(errno));
    exit(1);
}

static int open_namespace(const char *name)
{
    char path[300];

    (void)snprintf(path, sizeof path, "/run/netns/%s", name);
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        fail("open", name);
    }
    return fd;
}

/* Gives the named namespace an id in the current one. Its descriptor is never closed, so the
 * namespace survives `ip netns del`. */
static void assign_id(const char *name, int id)
{
    struct nl_sock *socket = nl_socket_alloc();
    struct nl_msg *request = nlmsg_alloc_simple(RTM_NEWNSID, 0);
    struct rtgenmsg family = {.rtgen_family = AF_UNSPEC};

    if (socket == nullptr || request == nullptr || nl_connect(socket, NETLINK_ROUTE) < 0 ||
        nlmsg_append(request, &family, sizeof family, NLMSG_ALIGNTO) < 0 ||
        nla_put_u32(request, NETNSA_FD, (uint32_t)open_namespace(name)) < 0 ||
        nla_put_s32(request, NETNSA_NSID, id) < 0) {
        fail("netlink", name);
    }
    const int error = nl_send_sync(socket, request); /* frees the request */
    if (error < 0) {
        (void)fprintf(stderr, "vg-watch: %s: assign an id: %s\n", name, nl_geterror(error));
        exit(1);
    }
    nl_socket_free(socket);
}

/* Returns a socket that receives the events of all these namespaces, each with its index in `names`
 * as the id. The socket gets a new namespace, so that no other namespace has an id there. */
static int subscribe(char *const *names, int count)
{
    const struct sockaddr_nl local = {.nl_family = AF_NETLINK,
                                      .nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
    const int bytes = SOCKET_BYTES;
    const int on = 1;

    if (unshare(CLONE_NEWNET) < 0) {
        fail("unshare", ALL_NAMESPACES);
    }
    for (int i = 0; i < count; i++) {
        assign_id(names[i], i);
    }
    const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (fd < 0 || bind(fd, (const struct sockaddr *)&local, sizeof local) < 0 ||
        setsockopt(fd, SOL_NETLINK, NETLINK_LISTEN_ALL_NSID, &on, sizeof on) < 0) {
        fail("subscribe", ALL_NAMESPACES);
    }
    if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes) < 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes); /* in a user namespace */
    }
    return fd;
}

static void print_address(int64_t at_ns, const char *name, const struct nlmsghdr *header)
{
    struct nlattr *attributes[IFA_MAX + 1] = {};
    struct ifaddrmsg message;
    struct ifa_cacheinfo cache = {.ifa_valid = VALID_FOREVER};
    const struct nlattr *address;
    char text[INET6_ADDRSTRLEN];

    memcpy(&message, nlmsg_data(header), sizeof message);
    if (message.ifa_index == LOOPBACK_INDEX) {
        return;
    }
    /* libnl's signature lacks a const; it does not write. */
    if (nlmsg_parse((struct nlmsghdr *)(uintptr_t)header, sizeof message, attributes, IFA_MAX,
                    nullptr) < 0) {
        return;
    }
    if (attributes[IFA_LABEL] != nullptr &&
        strncmp(nla_get_string(attributes[IFA_LABEL]), PARKED_LABEL, strlen(PARKED_LABEL)) == 0) {
        return;
    }
    address = attributes[IFA_LOCAL] != nullptr ? attributes[IFA_LOCAL] : attributes[IFA_ADDRESS];
    if (address == nullptr ||
        inet_ntop(message.ifa_family, nla_data(address), text, sizeof text) == nullptr) {
        return;
    }
    if (attributes[IFA_CACHEINFO] != nullptr) {
        memcpy(&cache, nla_data(attributes[IFA_CACHEINFO]), sizeof cache);
    }
    (void)printf("%lld %s %s %s/%u valid=%lld scope=%u proto=%u\n", (long long)at_ns, name,
                 header->nlmsg_type == RTM_NEWADDR ? "add" : "del", text, message.ifa_prefixlen,
                 cache.ifa_valid == VALID_FOREVER ? -1LL : (long long)cache.ifa_valid,
                 message.ifa_scope,
                 attributes[IFA_PROTO] != nullptr ? nla_get_u8(attributes[IFA_PROTO]) : 0U);
}

/* Reads and prints one datagram. Its namespace is the entry of `names` that its id selects, or the
 * first if it has no id. Returns 1 if it ended a dump, 0 if not, and -1 if there was none. */
static int read_datagram(int fd, char *const *names)
{
    static alignas(struct nlmsghdr) char buffer[READ_BYTES];
    alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
    struct iovec part = {.iov_base = buffer, .iov_len = sizeof buffer};
    struct msghdr datagram = {.msg_iov = &part,
                              .msg_iovlen = 1,
                              .msg_control = control,
                              .msg_controllen = sizeof control};
    const ssize_t length = recvmsg(fd, &datagram, MSG_DONTWAIT);
    const int64_t at_ns = probe_now_ns();
    const struct nlmsghdr *header = (const void *)buffer;
    int id = 0;
    int done = 0;

    if (length < 0) {
        if (errno == ENOBUFS) {
            fail("events were lost", ALL_NAMESPACES);
        }
        return -1;
    }
    if (CMSG_FIRSTHDR(&datagram) != nullptr) {
        memcpy(&id, CMSG_DATA(CMSG_FIRSTHDR(&datagram)), sizeof id);
    }
    for (int left = (int)length; nlmsg_ok(header, left);
         header = nlmsg_next((struct nlmsghdr *)(uintptr_t)header, &left)) {
        if (header->nlmsg_type == NLMSG_DONE) {
            done = 1;
        } else if (header->nlmsg_type == RTM_NEWADDR || header->nlmsg_type == RTM_DELADDR) {
            print_address(at_ns, names[id], header);
        }
    }
    return done;
}

/* Enters the namespace and prints the addresses that it has now. */
static void dump(char *name)
{
    struct {
        struct nlmsghdr header;
        struct ifaddrmsg message;
    } request = {.header = {.nlmsg_len = sizeof request,
                            .nlmsg_type = RTM_GETADDR,
                            .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP}};
    const int namespace_fd = open_namespace(name);

    if (setns(namespace_fd, CLONE_NEWNET) < 0) {
        fail("enter", name);
    }
    (void)close(namespace_fd);

    const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    struct pollfd poll_fd = {.fd = fd, .events = POLLIN};
    int done = 0;

    if (fd < 0 || send(fd, &request, sizeof request, 0) < 0) {
        fail("dump", name);
    }
    while (done != 1 && poll(&poll_fd, 1, 2000) == 1) {
        done = read_datagram(fd, &name);
    }
    (void)close(fd);
}

int main(int argc, char **argv)
{
    const struct sched_param priority = {.sched_priority = REALTIME_PRIO};
    char *const *names = argv + 1;
    const int count = argc - 1;

    if (count < 1) {
        (void)fprintf(stderr, "usage: vg-watch NAMESPACE...\n");
        return 2;
    }
    (void)sched_setscheduler(0, SCHED_RR, &priority);

    const int fd = subscribe(names, count);
    struct pollfd fds[] = {{.fd = fd, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};

    for (int i = 0; i < count; i++) {
        dump(names[i]);
    }
    /* Leave the last host's namespace, because a test may kill every process in it. */
    if (setns(ioctl(fd, SIOCGSKNS), CLONE_NEWNET) < 0) {
        fail("leave", ALL_NAMESPACES);
    }
    (void)printf("ready\n");
    (void)fflush(stdout);
    while (poll(fds, 2, -1) > 0 && fds[1].revents == 0) {
        while (read_datagram(fd, names) >= 0) {
        }
        (void)fflush(stdout);
    }
    return 0;
}
