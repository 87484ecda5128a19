// SPDX-License-Identifier: MIT
/*
 * udp_beacon: sends discovery beacons, and opens the listener, which receives the beacons that are
 * not sent to a node address. If nodes may join by discovery, the listener binds the wildcard
 * address, because a peer's `join` setting may name any address of this host. Otherwise it receives
 * only broadcasts, which leaves the other addresses to other daemons.
 */
#include "network/udp.h"

#include "common/fd.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

struct udp_socket *udp_listener(struct udp *udp, uint8_t family)
{
    return &udp->listeners[family == AF_INET ? 0 : 1];
}

/* Beacons to absent hosts occupy the buffer until ARP fails, and must leave room for replies.
 * net.core.wmem_max may cap the size. */
#define SEND_BUFFER_BYTES (1024 * 1024)

/* Fills in the broadcast or all-nodes multicast address for `ifindex`, and returns its length. */
static socklen_t broadcast_endpoint(const struct conf *conf, uint8_t family, uint32_t ifindex,
                                    union endpoint *ret)
{
    static const struct conf_address ipv4 = {AF_INET, 32, {255, 255, 255, 255}};
    static const struct conf_address ipv6 = {AF_INET6, 128, {0xff, 0x02, [15] = 1}};
    const socklen_t length = endpoint_fill(family == AF_INET ? &ipv4 : &ipv6, conf->port, ret);

    /* For IPv4, the kernel picks the interface that has the source address. */
    if (family == AF_INET6)
        ret->v6.sin6_scope_id = ifindex;
    return length;
}

int udp_open_listener(const struct conf *conf, uint8_t family, uint32_t ifindex)
{
    const int fd = socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    union endpoint local;
    socklen_t length = endpoint_fill(&(struct conf_address){.family = family}, conf->port, &local);

    if (fd < 0)
        return -errno;
    (void)fd_set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
    (void)fd_set_option(fd, SOL_SOCKET, SO_SNDBUF, SEND_BUFFER_BYTES);
    if (family == AF_INET6)
        (void)fd_set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1);
    if (conf->is_open && bind(fd, &local.any, length) == 0)
        return fd;
    length = broadcast_endpoint(conf, family, ifindex, &local);
    return bind(fd, &local.any, length) == 0 ? fd : fd_fail(fd);
}

static void send_one_hop(int fd, union endpoint *to, socklen_t length, struct iovec *datagram)
{
    const bool is_ipv4 = to->any.sa_family == AF_INET;
    const int hops = 1;
    union {
        struct cmsghdr header;
        uint8_t bytes[CMSG_SPACE(sizeof hops)];
    } control = {.bytes = {}};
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

static void send_best_effort(int fd, const union endpoint *to, socklen_t length,
                             const struct datagram *datagram)
{
    if (fd >= 0) {
        (void)sendto(fd, datagram->bytes, datagram->length, MSG_DONTWAIT | MSG_NOSIGNAL, &to->any,
                     length);
    }
}

/* Counts the node addresses from which beacons are broadcast. The others serve only to reach `join`
 * addresses or members, possibly over a public network. */
static unsigned count_broadcasting(const struct udp *udp)
{
    return (unsigned)(udp->socket_count - udp->conf->nodes[udp->self].unicast_only_count);
}

/* Returns the index of the node address that the kernel would use for `to`, or CONF_PATHS_MAX. */
static unsigned find_source(const struct udp *udp, const struct conf_address *to)
{
    struct conf_address source;

    if (endpoint_find_source(to, &source)) {
        for (unsigned i = 0; i < udp->socket_count; i++)
            if (conf_address_equal(&udp->sockets[i].address, &source))
                return i;
    }
    return CONF_PATHS_MAX;
}

/* Sends from the listener, so the kernel picks the source address. If that is not a node address (a
 * temporary IPv6 address, say), the beacon is also sent from each node address: peers send to
 * those, and stateful firewalls match on both addresses [SPEC J14]. */
void udp_send_beacon(struct udp *udp, const struct conf_address *to,
                     const struct datagram *datagram)
{
    union endpoint target;
    const socklen_t length = endpoint_fill(to, udp->conf->port, &target);

    send_best_effort(udp_listener(udp, to->family)->fd, &target, length, datagram);
    if (!udp->is_open || find_source(udp, to) != CONF_PATHS_MAX)
        return;
    for (unsigned i = 0; i < udp->socket_count; i++)
        if (udp->sockets[i].address.family == to->family)
            send_best_effort(udp->sockets[i].fd, &target, length, datagram);
}

void udp_send_on_link(struct udp *udp, const struct conf_address *to, struct datagram *datagram)
{
    union endpoint target;
    const socklen_t length = endpoint_fill(to, udp->conf->port, &target);
    const unsigned from = find_source(udp, to);

    if (from < count_broadcasting(udp) && udp->sockets[from].fd >= 0) {
        send_one_hop(udp->sockets[from].fd, &target, length,
                     &(struct iovec){datagram->bytes, datagram->length});
    }
}

void udp_broadcast(struct udp *udp, const struct datagram *datagram)
{
    for (unsigned i = 0; i < count_broadcasting(udp); i++) {
        union endpoint target;
        const socklen_t length = broadcast_endpoint(udp->conf, udp->sockets[i].address.family,
                                                    udp->conf->own_links[i], &target);

        send_best_effort(udp->sockets[i].fd, &target, length, datagram);
    }
}
