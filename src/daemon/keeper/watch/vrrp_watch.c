// SPDX-License-Identifier: MIT
/*
 * vrrp_watch: detects when keepalived or another VRRP router gives up a VIP's address, which it
 * signals with an advertisement of priority 0 [RFC 5798 5.2.4]. The engine is told at once, so that
 * a migration from keepalived need not wait for probes.
 */
#include "watch/vrrp_watch.h"

#include "base/lookup.h"
#include "links/engine_link.h"

#include "common/bits.h"
#include "host/packet.h"
#include "host/vrrp.h"
#include "host/vrrp_daemon.h"
#include "log/log.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

#define PRIORITY_RELEASE 0

/* Limit per loop iteration, so that a flood cannot starve other work. */
#define READS_MAX 16

/* Opens a socket for priority 0 only, so that regular advertisements do not wake the keeper. IPv4
 * raw sockets include the IP header; IPv6 ones do not. */
[[nodiscard]] static int open_socket(uint8_t family)
{
    struct sock_filter code[] = {
        BPF_STMT(family == AF_INET ? BPF_LDX | BPF_B | BPF_MSH : BPF_LDX | BPF_IMM, 0),
        BPF_STMT(BPF_LD | BPF_B | BPF_IND, 2),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PRIORITY_RELEASE, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    const int fd = packet_open_raw_ip(family, VRRP_PROTOCOL, PACKET_FILTER(code));

    if (fd < 0) {
        log_debug("cannot listen for VRRP: %s", strerror(-fd));
        return -1;
    }
    /* Both stay open until the keeper exits. Without the marker, another vipgossipd on this host
     * would take the keeper for a keepalived. */
    (void)vrrp_daemon_open_marker(family);
    return fd;
}

void vrrp_watch_open(struct vrrp_watch *watch)
{
    watch->fds[0] = open_socket(AF_INET);
    watch->fds[1] = open_socket(AF_INET6);
}

/* Errors are ignored: the socket may already be a member. */
void vrrp_watch_join(const struct vrrp_watch *watch, unsigned ifindex)
{
    const struct ip_mreqn ipv4 = {.imr_multiaddr.s_addr = htonl(0xe0000012), /* 224.0.0.18 */
                                  .imr_ifindex = (int)ifindex};
    const struct ipv6_mreq ipv6 = {.ipv6mr_multiaddr.s6_addr = {0xff, 2, [15] = 0x12},
                                   .ipv6mr_interface = ifindex};

    if (watch->fds[0] >= 0)
        (void)setsockopt(watch->fds[0], IPPROTO_IP, IP_ADD_MEMBERSHIP, &ipv4, sizeof(ipv4));
    if (watch->fds[1] >= 0)
        (void)setsockopt(watch->fds[1], IPPROTO_IPV6, IPV6_ADD_MEMBERSHIP, &ipv6, sizeof(ipv6));
}

/* Returns a bit mask of the VIPs that own any of the addresses. */
static uint32_t find_vips(const struct lookup *lookup, const struct vrrp_advert *advert)
{
    uint32_t vips = 0;

    for (unsigned i = 0; i < advert->address_count; i++)
        for (const struct lookup_entry *entry = lookup_find(lookup, &advert->addresses[i]);
             entry != nullptr; entry = lookup_next(lookup, entry))
            vips |= UINT32_C(1) << entry->vip;
    return vips;
}

static void read_adverts(int fd, uint8_t family, const struct lookup *lookup,
                         struct engine_link *engine)
{
    uint8_t bytes[2048];

    for (int reads = 0; reads < READS_MAX; reads++) {
        const ssize_t length = recv(fd, bytes, sizeof(bytes), 0);
        struct vrrp_advert advert;

        if (length < 0)
            return;
        if (!vrrp_parse_raw(bytes, (size_t)length, family, &advert) ||
            advert.priority != PRIORITY_RELEASE)
            continue;
        EACH_BIT (vip, find_vips(lookup, &advert)) {
            const struct ipc_message message = {.type = IPC_VRRP_RELEASED, .vip = vip};

            engine_link_try_send(engine, &message);
        }
    }
}

void vrrp_watch_read(const struct vrrp_watch *watch, const struct lookup *lookup,
                     struct engine_link *engine)
{
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++)
        if (watch->fds[i] >= 0)
            read_adverts(watch->fds[i], KEEPER_FAMILY(i), lookup, engine);
}
