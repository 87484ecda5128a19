// SPDX-License-Identifier: MIT
#include "listener.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANY_PORT 9
/* Beacons to absent hosts wait in it for the kernel's ARP to fail, and must leave room for replies.
 * The kernel gives less where net.core.wmem_max says so. */
#define SEND_BUFFER_BYTES (1024 * 1024)

socklen_t listener_everybody(const struct conf *conf, uint8_t family, uint32_t ifindex,
                             union endpoint *ret)
{
    static const struct conf_address ipv4 = {AF_INET, 32, {255, 255, 255, 255}};
    static const struct conf_address ipv6 = {AF_INET6, 128, {0xff, 0x02, [15] = 1}};
    const socklen_t length = endpoint_fill(family == AF_INET ? &ipv4 : &ipv6, conf->port, ret);

    /* For IPv4 the kernel takes the interface that has the sender's address. */
    if (family == AF_INET6) {
        ret->v6.sin6_scope_id = ifindex;
    }
    return length;
}

int listener_open(const struct conf *conf, uint8_t family, uint32_t ifindex)
{
    const int fd = socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    const int one = 1;
    const int bytes = SEND_BUFFER_BYTES;
    union endpoint local;
    socklen_t length = endpoint_fill(&(struct conf_address){.family = family}, conf->port, &local);
    int error;

    if (fd < 0) {
        return -errno;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
    if (family == AF_INET6) {
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &one, sizeof one);
    }
    if (conf->is_open && bind(fd, &local.any, length) == 0) {
        return fd;
    }
    length = listener_everybody(conf, family, ifindex, &local);
    if (bind(fd, &local.any, length) == 0) {
        return fd;
    }
    error = -errno;
    (void)close(fd);
    return error;
}

bool listener_find_source(const struct conf_address *to, struct conf_address *ret)
{
    const int fd = socket(to->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    union endpoint name;
    socklen_t length = endpoint_fill(to, ANY_PORT, &name);
    bool is_found;

    if (fd < 0) {
        return false;
    }
    is_found = connect(fd, &name.any, length) == 0 && getsockname(fd, &name.any, &length) == 0 &&
               endpoint_read(&name.any, ret);
    (void)close(fd);
    return is_found;
}

void listener_send_on_link(int fd, union endpoint *to, socklen_t length, struct iovec *datagram)
{
    const bool is_ipv4 = to->any.sa_family == AF_INET;
    const int hops = 1;
    union {
        struct cmsghdr header;
        uint8_t bytes[CMSG_SPACE(sizeof hops)];
    } control = {.bytes = {0}};
    const struct msghdr message = {.msg_name = to,
                                   .msg_namelen = length,
                                   .msg_iov = datagram,
                                   .msg_iovlen = 1,
                                   .msg_control = &control,
                                   .msg_controllen = sizeof control};

    control.header.cmsg_len = CMSG_LEN(sizeof hops);
    control.header.cmsg_level = is_ipv4 ? IPPROTO_IP : IPPROTO_IPV6;
    control.header.cmsg_type = is_ipv4 ? IP_TTL : IPV6_HOPLIMIT;
    memcpy(CMSG_DATA(&control.header), &hops, sizeof hops);
    (void)sendmsg(fd, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
}

/* With ip_nonlocal_bind the bind succeeds, but IPv4 then finds no route from that address. */
bool listener_has_lost(const struct conf_address *address)
{
    const int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    union endpoint local;
    union endpoint remote;
    const socklen_t length = endpoint_fill(address, 0, &local);
    bool is_lost;

    if (fd < 0) {
        return false;
    }
    (void)endpoint_fill(address, ANY_PORT, &remote);
    is_lost = bind(fd, &local.any, length) != 0 || connect(fd, &remote.any, length) != 0;
    (void)close(fd);
    return is_lost;
}
