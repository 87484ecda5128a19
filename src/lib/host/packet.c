// SPDX-License-Identifier: MIT
/*
 * Packet sockets are opened with protocol 0, so that nothing is queued before the filter is
 * attached. The filter is then locked, so even a compromised process cannot sniff other traffic.
 */
#include "host/packet.h"

#include "common/array.h"
#include "common/bytes.h"
#include "common/fd.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

/* Capture length; more than the parser needs. */
#define CAPTURE_BYTES 128

int packet_attach_filter(int fd, struct sock_fprog filter)
{
    if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)) < 0 ||
        fd_set_option(fd, SOL_SOCKET, SO_LOCK_FILTER, 1) < 0)
        return -errno;
    return 0;
}

[[nodiscard]] static int open_with_filter(int family, int type, int protocol,
                                          struct sock_fprog filter)
{
    const int fd = socket(family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, protocol);

    if (fd < 0)
        return -errno;
    return packet_attach_filter(fd, filter) < 0 ? fd_fail(fd) : fd;
}

int packet_open_filtered(int type, uint16_t ethertype, unsigned ifindex, struct sock_fprog filter)
{
    const struct sockaddr_ll on = {
        .sll_family = AF_PACKET, .sll_protocol = htons(ethertype), .sll_ifindex = (int)ifindex};
    const int fd = open_with_filter(AF_PACKET, type, 0, filter);

    if (fd >= 0 && bind(fd, (const struct sockaddr *)&on, sizeof(on)) < 0)
        return fd_fail(fd);
    return fd;
}

int packet_open_raw_ip(uint8_t family, int protocol, struct sock_fprog filter)
{
    return open_with_filter(family, SOCK_RAW, protocol, filter);
}

int packet_open(void)
{
    const int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    return fd < 0 ? -errno : fd;
}

int packet_send(int fd, unsigned ifindex, struct frame *frames, unsigned count)
{
    struct sockaddr_ll to = {.sll_family = AF_PACKET, .sll_ifindex = (int)ifindex};
    struct mmsghdr messages[PACKET_FRAMES_MAX] = {};
    struct iovec parts[PACKET_FRAMES_MAX];
    unsigned sent = 0;

    if (count > PACKET_FRAMES_MAX)
        return -EMSGSIZE;
    for (unsigned i = 0; i < count; i++) {
        parts[i] = (struct iovec){.iov_base = frames[i].bytes, .iov_len = frames[i].length};
        messages[i].msg_hdr = (struct msghdr){
            .msg_name = &to, .msg_namelen = sizeof(to), .msg_iov = &parts[i], .msg_iovlen = 1};
    }
    while (sent < count) {
        const int result = sendmmsg(fd, messages + sent, count - sent, 0);

        if (result > 0)
            sent += (unsigned)result;
        else if (errno == EAGAIN || errno == ENOBUFS)
            return -EAGAIN;
        else if (errno != EINTR)
            return -errno;
    }
    return 0;
}

int packet_accept_mac(int fd, unsigned ifindex, const uint8_t *mac, bool accepts)
{
    const int option = accepts ? PACKET_ADD_MEMBERSHIP : PACKET_DROP_MEMBERSHIP;
    struct packet_mreq entry = {
        .mr_ifindex = (int)ifindex, .mr_type = PACKET_MR_UNICAST, .mr_alen = ETH_ALEN};

    memcpy(entry.mr_address, mac, ETH_ALEN);
    return setsockopt(fd, SOL_PACKET, option, &entry, sizeof(entry)) < 0 ? -errno : 0;
}

/* Rejects the packet unless the field at `offset` has that value. */
#define REQUIRE(size, offset, value)                                                               \
    BPF_STMT(BPF_LD | (size) | BPF_ABS, offset), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), \
        BPF_STMT(BPF_RET | BPF_K, 0)

/* Filter prologues. Each rejects all frames but one type (ARP for IPv4 over Ethernet, or a
 * neighbour advertisement without extension headers), then loads the address word to compare. */
static const struct sock_filter arp_code[] = {
    REQUIRE(BPF_H, 12, ETH_P_ARP),
    REQUIRE(BPF_W, 14, 0x00010800),
    REQUIRE(BPF_H, 18, 0x0604),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 28), /* sender's address */
};
static const struct sock_filter advertisement_code[] = {
    REQUIRE(BPF_H, 12, ETH_P_IPV6),
    REQUIRE(BPF_B, 20, IPPROTO_ICMPV6),
    REQUIRE(BPF_B, 54, ND_NEIGHBOR_ADVERT),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 74), /* last word of the target address */
};
/* Appended to arp_code: accepts only broadcasts, and loads the target address instead of the
 * sender's. */
static const struct sock_filter target_code[] = {
    REQUIRE(BPF_W, (uint32_t)(SKF_AD_OFF + SKF_AD_PKTTYPE), PACKET_BROADCAST),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 38),
};
/* Accepts the daemons' link frames from any sender. This code comes last, because the load rejects
 * a frame without padding. */
static const struct sock_filter link_code[] = {
    REQUIRE(BPF_H, FRAME_LINK_MAGIC_AT, FRAME_LINK_MAGIC),
    BPF_STMT(BPF_RET | BPF_K, CAPTURE_BYTES),
};
#define LINK_CODE_LENGTH   ARRAY_SIZE(link_code)
#define TARGET_CODE_LENGTH ARRAY_SIZE(target_code)
#define HEAD_CODE_LENGTH   ARRAY_SIZE(arp_code)
static_assert(sizeof(arp_code) == sizeof(advertisement_code), "the same shape");
#define CODE_MAX (HEAD_CODE_LENGTH + TARGET_CODE_LENGTH + 2 * CONF_ADDRESSES_MAX + LINK_CODE_LENGTH)
static_assert(CODE_MAX <= BPF_MAXINSNS, "a filter for every address");

uint32_t packet_address_tail(const struct conf_address *address)
{
    return bytes_get32(address->bytes + (address->family == AF_INET ? 0 : 12));
}

[[nodiscard]] static int listen_for(unsigned ifindex, uint8_t family, bool by_target,
                                    const struct packet_wanted *wanted)
{
    const struct sock_filter accept = BPF_STMT(BPF_RET | BPF_K, CAPTURE_BYTES);
    const struct sock_filter refuse = BPF_STMT(BPF_RET | BPF_K, 0);
    struct sock_filter code[CODE_MAX];
    struct sock_fprog program = {.len = HEAD_CODE_LENGTH, .filter = code};

    memcpy(code, family == AF_INET ? arp_code : advertisement_code, sizeof(arp_code));
    if (by_target) {
        memcpy(code + HEAD_CODE_LENGTH, target_code, sizeof(target_code));
        program.len += TARGET_CODE_LENGTH;
    }
    for (unsigned i = 0; wanted != nullptr && i < wanted->count; i++) {
        const struct sock_filter compare =
            BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, wanted->words[i], 0, 1);

        code[program.len++] = compare;
        code[program.len++] = accept;
    }
    if (wanted != nullptr && family == AF_INET && !by_target) {
        memcpy(code + program.len, link_code, sizeof(link_code));
        program.len += LINK_CODE_LENGTH;
    } else {
        code[program.len++] = wanted == nullptr ? accept : refuse;
    }
    return packet_open_filtered(SOCK_RAW, family == AF_INET ? ETH_P_ARP : ETH_P_IPV6, ifindex,
                                program);
}

int packet_listen(unsigned ifindex, uint8_t family, const struct packet_wanted *wanted)
{
    return listen_for(ifindex, family, false, wanted);
}

int packet_listen_for_requests(const struct packet_wanted *wanted)
{
    return listen_for(0, AF_INET, true, wanted);
}

int packet_receive_request(int fd)
{
    struct sockaddr_ll from = {};
    socklen_t from_length = sizeof(from);

    if (recvfrom(fd, &(char){}, 1, 0, (struct sockaddr *)&from, &from_length) < 0)
        return -errno;
    return from.sll_ifindex;
}

long packet_receive(int fd, unsigned ifindex, uint8_t *bytes, size_t size)
{
    struct sockaddr_ll from = {};
    socklen_t from_length = sizeof(from);
    const ssize_t length = recvfrom(fd, bytes, size, 0, (struct sockaddr *)&from, &from_length);

    if (length < 0)
        return -errno;
    /* A socket also sees the frames of VLANs and macvlans stacked on its interface, but those are
     * other networks. */
    if (ifindex != 0 && from.sll_ifindex != (int)ifindex)
        return 0;
    /* Ignore outgoing frames, and those for other hosts that a bridge or tap exposes. */
    return from.sll_pkttype == PACKET_OUTGOING || from.sll_pkttype == PACKET_OTHERHOST ? 0 : length;
}

/* --- beacons --- */

#define IPV4_BYTES 20U
#define IPV6_BYTES 40U
#define UDP_BYTES  8U
/* A beacon starts with this magic number, and has the cluster ID at offset 4 [SPEC J1]. */
#define BEACON_MAGIC 0x7664
/* The receive buffer holds only a few dozen beacons, so that those read after a flood are
 * recent. */
#define BEACON_BUFFER_BYTES 32768

static unsigned ip_header_bytes(uint8_t family)
{
    return family == AF_INET ? IPV4_BYTES : IPV6_BYTES;
}

/* The filter runs for every packet of the family; most fail its first test. It assumes no IP
 * options or extension headers, as beacons have none. A false match fails authentication later. */
int packet_listen_for_beacons(uint8_t family, uint16_t port, uint32_t cluster)
{
    const uint32_t udp = ip_header_bytes(family);
    struct sock_filter code[] = {
        REQUIRE(BPF_B, family == AF_INET ? 9 : 6, IPPROTO_UDP),
        REQUIRE(BPF_H, udp + 2, port),
        REQUIRE(BPF_H, udp + UDP_BYTES, BEACON_MAGIC),
        REQUIRE(BPF_W, udp + UDP_BYTES + 4, cluster),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_PKTTYPE)),
        BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, PACKET_MULTICAST, 0, 1), /* for another host */
        BPF_STMT(BPF_RET | BPF_K, 0),
        BPF_STMT(BPF_RET | BPF_K, UINT16_MAX),
    };
    const int fd = packet_open_filtered(SOCK_DGRAM, family == AF_INET ? ETH_P_IP : ETH_P_IPV6, 0,
                                        PACKET_FILTER(code));

    if (fd >= 0)
        (void)fd_set_option(fd, SOL_SOCKET, SO_RCVBUF, BEACON_BUFFER_BYTES);
    return fd;
}

long packet_receive_beacon(int fd, uint8_t family, uint8_t *bytes, size_t size)
{
    uint8_t headers[IPV6_BYTES + UDP_BYTES];
    const size_t skipped = ip_header_bytes(family) + UDP_BYTES;
    struct iovec parts[] = {{headers, skipped}, {bytes, size}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
    const ssize_t length = recvmsg(fd, &message, 0);

    if (length < 0)
        return -errno;
    if ((size_t)length < skipped)
        return 0;
    /* Use the UDP length, because the link layer may have added padding. */
    const size_t udp_length = bytes_get16(headers + skipped - 4);
    if (udp_length < UDP_BYTES || udp_length - UDP_BYTES > (size_t)length - skipped)
        return 0;
    return (long)(udp_length - UDP_BYTES);
}
