// SPDX-License-Identifier: MIT
#include "tickle.h"

#include "segment.h"

#include "common/span.h"
#include "host/frame.h"
#include "host/packet.h"

#include <netinet/in.h>
#include <string.h>
#include <unistd.h>

/* Clients in one step, so that probes and parcels get their turn. */
#define STEP_FLOWS 1024

/* Linux replies to one such segment per socket in 500 ms. */
#define ROUNDS   3
#define PAUSE_NS (700 * NS_PER_MS)

/* Segments wait there while the kernel resolves their neighbours. */
#define SEND_BUFFER_BYTES (4 * 1024 * 1024)

void tickle_restart(struct tickle *tickle)
{
    tickle->next = 0;
    tickle->round = 0;
    tickle->due_ns = 0;
}

/* The keeper announces the VIP too, but a tickle that overtook it would be answered to the former
 * holder. Its advertisement for IPv6 carries the router flag, which is not known here, so for IPv6
 * the later rounds make up for that. */
static void announce(int fd, const struct place *place, struct vip_ref vip)
{
    for (unsigned i = 0; i < vip_ref_count(vip); i++) {
        struct frame frame;

        if (!place->has[i] || vip_ref_address(vip, i)->family != AF_INET)
            continue;
        frame_arp_request(place->host.mac, vip_ref_address(vip, i)->bytes, &frame);
        (void)packet_send(fd, place->link.ifindex, &frame, 1);
    }
}

static int open_raw(uint8_t family)
{
    const int bytes = SEND_BUFFER_BYTES;
    const int fd = socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW);

    if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &bytes, sizeof(bytes)) < 0)
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes));
    return fd;
}

static void send_both(int fd, const struct flow *flow)
{
    const uint8_t flags[] = {SEGMENT_ACK, SEGMENT_SYN | SEGMENT_ACK};
    const struct segment_ends ends = {flow->family,   flow->vip,         flow->client,
                                      flow->vip_port, flow->client_port, 0};
    union {
        struct sockaddr any;
        struct sockaddr_in ipv4;
        struct sockaddr_in6 ipv6;
    } to = {.ipv6 = {.sin6_family = flow->family}};
    uint8_t packet[SEGMENT_BYTES_MAX];

    if (flow->family == AF_INET)
        memcpy(&to.ipv4.sin_addr, flow->client, sizeof(to.ipv4.sin_addr));
    else
        memcpy(&to.ipv6.sin6_addr, flow->client, sizeof(to.ipv6.sin6_addr));
    for (size_t i = 0; i < sizeof(flags); i++)
        (void)sendto(fd, packet, segment_tcp(&ends, flags[i], packet), 0, &to.any, sizeof(to));
}

void tickle_step(struct tickle *tickle, const struct place *place, struct vip_ref vip,
                 uint64_t now_ns)
{
    /* Closing a packet socket takes many milliseconds, so all are closed at the end. */
    const int fds[] = {open_raw(AF_INET), open_raw(AF_INET6),
                       tickle->next == 0 && place->link.ethernet ? packet_open() : -1};

    if (fds[2] >= 0)
        announce(fds[2], place, vip);
    for (unsigned n = 0; n < STEP_FLOWS && tickle->next < tickle->flows.count; n++) {
        const struct flow *flow = &tickle->flows.items[tickle->next++];

        send_both(fds[flow->family == AF_INET6], flow);
    }
    for (size_t i = 0; i < sizeof(fds) / sizeof(fds[0]); i++)
        if (fds[i] >= 0)
            (void)close(fds[i]);
    if (tickle->next < tickle->flows.count)
        return;
    tickle->next = 0;
    tickle->due_ns = now_ns + PAUSE_NS;
    if (++tickle->round == ROUNDS)
        flows_clear(&tickle->flows);
}
