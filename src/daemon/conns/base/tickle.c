// SPDX-License-Identifier: MIT
#include "base/tickle.h"

#include "base/segment.h"

#include "common/array.h"
#include "common/fd.h"
#include "common/span.h"
#include "conf/endpoint.h"
#include "host/frame.h"
#include "host/packet.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <unistd.h>

/* Connections per call of tickle_step(), limited so that probes and messages are not delayed. */
#define FLOWS_PER_STEP 1024

/* Linux replies to at most one out-of-window segment per socket every 500 ms. */
#define TICKLE_ROUNDS 3
#define PAUSE_NS      (700 * NS_PER_MS)

/* Segments wait in the send buffer while the kernel resolves the next hop's MAC address. */
#define SEND_BUFFER_BYTES (4 * 1024 * 1024)

void tickle_restart(struct tickle *tickle)
{
    tickle->next = 0;
    tickle->round = 0;
    tickle->due_ns = 0;
}

/* Sends gratuitous ARP for the IPv4 addresses. The keeper does so too, but if our segment reached a
 * client first, the client's reply would go to the former holder. An IPv6 advertisement needs the
 * router flag, which is not known here, so IPv6 relies on the later rounds. */
static void announce(int fd, const struct vip_link *link, struct vip_ref vip)
{
    for (unsigned i = 0; i < vip_ref_count(vip); i++) {
        struct frame frame;

        if (!link->has_address[i] || vip_ref_address(vip, i)->family != AF_INET)
            continue;
        frame_arp_request(link->host.mac, vip_ref_address(vip, i)->bytes, &frame);
        (void)packet_send(fd, link->device.ifindex, &frame, 1);
    }
}

static int open_raw(uint8_t family)
{
    const int fd = socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW);

    if (fd >= 0)
        fd_force_buffer(fd, SO_SNDBUF, SEND_BUFFER_BYTES);
    return fd;
}

/* Sends a TCP segment without padding. */
static bool send_segment(int fd, const struct segment_ends *ends, uint8_t flags)
{
    struct conf_address destination = {.family = ends->family};
    union endpoint to;
    const struct segment segment = segment_tcp(ends, flags);

    memcpy(destination.bytes, ends->destination, conf_family_bytes(ends->family));
    (void)endpoint_fill(&destination, 0, &to);
    return fd >= 0 && sendto(fd, segment.bytes, segment.length, 0, &to.any, sizeof(to)) >= 0;
}

static void send_tickles(int fd, const struct flow *flow)
{
    const struct segment_ends ends = {flow->family,   flow->vip,         flow->client,
                                      flow->vip_port, flow->client_port, 0};

    (void)send_segment(fd, &ends, TH_ACK);
    (void)send_segment(fd, &ends, TH_SYN | TH_ACK);
}

void tickle_step(struct tickle *tickle, const struct vip_link *link, struct vip_ref vip,
                 uint64_t now_ns)
{
    const bool announces = tickle->round == 0 && tickle->next == 0 && link->device.ethernet;
    /* Closing a packet socket takes many milliseconds, so the sockets are closed last. */
    int fds[] = {open_raw(AF_INET), open_raw(AF_INET6), announces ? packet_open() : -1};

    if (fds[2] >= 0)
        announce(fds[2], link, vip);
    for (unsigned n = 0; n < FLOWS_PER_STEP && tickle->next < tickle->flows.count; n++) {
        const struct flow *flow = &tickle->flows.items[tickle->next++];

        send_tickles(fds[flow->family == AF_INET6], flow);
    }
    for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
        fd_close(&fds[i]);
    if (tickle->next < tickle->flows.count)
        return;
    tickle->next = 0;
    tickle->due_ns = now_ns + PAUSE_NS;
    if (++tickle->round == TICKLE_ROUNDS)
        flows_clear(&tickle->flows);
}

/* Sends SYN+ACK or FIN+ACK, which conntrack ignores. Conntrack would take a bare ACK for a new
 * connection that clashes with the real one, and change its port. */
bool tickle_container(const struct conntrack_entry *entry, bool is_final)
{
    const struct segment_ends ends = {.family = entry->client.family,
                                      .source = entry->address.bytes,
                                      .destination = entry->client.bytes,
                                      .source_port = htons(entry->port),
                                      .destination_port = htons(entry->client_port)};
    const int fd = open_raw(ends.family);

    if (fd < 0)
        return true;
    const bool is_dropped =
        !send_segment(fd, &ends, TH_ACK | (is_final ? TH_FIN : TH_SYN)) && errno == EPERM;

    (void)close(fd);
    return !is_dropped;
}
