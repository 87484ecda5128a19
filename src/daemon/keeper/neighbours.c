// SPDX-License-Identifier: MIT
#include "neighbours.h"

#include "state.h"

#include "host/clock.h"
#include "host/packet.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Room for some dozen frames; READS_MAX empties it. */
#define BUFFER_BYTES 16384
#define READS_MAX    256

/* The VIPs of one interface ask at the same moment, and share the probes. */
#define ASK_EVERY_NS (2 * NS_PER_MS)

#define SILENT_NS  (30 * NS_PER_S)
#define RECHECK_NS (3 * NS_PER_S)
#define MISSES_MAX 3

void neighbours_open(struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;
    const int bytes = BUFFER_BYTES;

    if (neighbours->is_open || interface->listen_fds[0] < 0)
        return;
    neighbours->is_open = true;
    neighbours->read_ns = clock_now_ns();
    for (unsigned family = 0; family < KEEPER_FAMILIES; family++) {
        const int fd =
            interface->listen_fds[family] < 0
                ? -1
                : packet_listen(interface->ifindex, family == 0 ? AF_INET : AF_INET6, NULL);

        neighbours->fds[family] = fd;
        if (fd >= 0)
            (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
    }
}

void neighbours_close(struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;

    for (unsigned family = 0; neighbours->is_open && family < KEEPER_FAMILIES; family++)
        if (neighbours->fds[family] >= 0)
            (void)close(neighbours->fds[family]);
    neighbours->is_open = false;
}

/* A node is no use as a neighbour: it may be the one that has died. */
static bool is_of_cluster(const struct keeper *keeper, const struct conf_address *address)
{
    for (unsigned node = 0; node < keeper->conf.node_count; node++) {
        const struct conf_node *section = &keeper->conf.nodes[node];

        for (unsigned i = 0; i < section->address_count; i++)
            if (section->addresses[i].family == address->family &&
                memcmp(section->addresses[i].bytes, address->bytes,
                       address->family == AF_INET ? 4 : 16) == 0)
                return true;
    }
    return lookup_find(&keeper->lookup, address) != NULL;
}

void neighbours_add(const struct keeper *keeper, struct interface *interface,
                    const struct frame_binding *host)
{
    struct neighbours *neighbours = &interface->neighbours;
    unsigned place = 0;

    if (host->address.family != AF_INET || packet_word(&host->address) == 0 ||
        (host->mac[0] & 1) != 0 || is_of_cluster(keeper, &host->address))
        return;
    while (place < neighbours->count &&
           memcmp(neighbours->hosts[place].binding.mac, host->mac, FRAME_MAC_BYTES) != 0)
        place++;
    if (place == NEIGHBOURS_MAX)
        place--;
    else if (place == neighbours->count)
        neighbours->count++;
    memmove(&neighbours->hosts[1], &neighbours->hosts[0], place * sizeof(neighbours->hosts[0]));
    neighbours->hosts[0] =
        (struct neighbour){.binding = *host, .check_ns = neighbours->read_ns + SILENT_NS};
}

static void read_one(struct keeper *keeper, struct interface *interface, int fd)
{
    uint8_t bytes[256];

    for (int reads = 0; fd >= 0 && reads < READS_MAX; reads++) {
        const long length = packet_receive(fd, interface->listen_ifindex, bytes, sizeof(bytes));
        struct frame_binding host;

        if (length < 0 && length != -EINTR)
            return;
        if (length > 0 && frame_parse(bytes, (size_t)length, &host)) {
            interface->neighbours.received_ns = interface->neighbours.read_ns;
            neighbours_add(keeper, interface, &host);
            gateway_hear(&interface->gateways[host.address.family == AF_INET ? 0 : 1], &host);
        }
    }
}

void neighbours_read(struct keeper *keeper, struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;
    const uint64_t now_ns = clock_now_ns();

    for (unsigned family = 0; neighbours->is_open && family < KEEPER_FAMILIES; family++)
        read_one(keeper, interface, neighbours->fds[family]);
    neighbours->read_ns = now_ns;
}

static void fill_probe(const struct interface *interface, const struct neighbour *host,
                       struct frame *ret)
{
    frame_arp_probe(interface->mac, host->binding.address.bytes, ret);
    frame_set_destination(ret, host->binding.mac);
}

void neighbours_check(struct keeper *keeper, struct interface *interface)
{
    struct neighbours *neighbours = &interface->neighbours;
    struct frame frames[NEIGHBOURS_MAX];
    unsigned probes = 0;
    unsigned count = 0;

    neighbours_read(keeper, interface);
    for (unsigned i = 0; i < neighbours->count; i++) {
        struct neighbour host = neighbours->hosts[i];

        if (neighbours->read_ns >= host.check_ns) {
            if (host.misses++ == MISSES_MAX)
                continue;
            host.check_ns = neighbours->read_ns + RECHECK_NS;
            fill_probe(interface, &host, &frames[probes++]);
        }
        neighbours->hosts[count++] = host;
    }
    neighbours->count = count;
    (void)packet_send(keeper->packet_fd, interface->ifindex, frames, probes);
}

/* Fills in a probe for each gateway and each known host. Returns how many. */
static unsigned fill(struct keeper *keeper, struct interface *interface,
                     struct frame frames[static KEEPER_FAMILIES + NEIGHBOURS_MAX])
{
    const struct neighbours *neighbours = &interface->neighbours;
    unsigned count = 0;

    for (unsigned family = 0; neighbours->is_open && family < KEEPER_FAMILIES; family++) {
        struct gateway *gateway = &interface->gateways[family];

        if (neighbours->fds[family] < 0)
            continue;
        gateway_refresh(gateway, &keeper->netlink, family == 0 ? AF_INET : AF_INET6,
                        interface->ifindex);
        if (!gateway->exists || is_of_cluster(keeper, &gateway->address))
            continue;
        if (gateway->address.family == AF_INET)
            frame_arp_probe(interface->mac, gateway->address.bytes, &frames[count++]);
        else
            frame_solicitation(interface->mac, gateway->address.bytes, &frames[count++]);
    }
    for (unsigned i = 0; neighbours->is_open && i < neighbours->count; i++)
        fill_probe(interface, &neighbours->hosts[i], &frames[count++]);
    return count;
}

bool neighbours_exist(struct keeper *keeper, struct interface *interface)
{
    struct frame frames[KEEPER_FAMILIES + NEIGHBOURS_MAX];

    neighbours_read(keeper, interface);
    return fill(keeper, interface, frames) > 0;
}

void neighbours_ask(struct keeper *keeper, unsigned vip)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct neighbours *neighbours = &interface->neighbours;
    struct frame frames[KEEPER_FAMILIES + NEIGHBOURS_MAX];
    unsigned count;

    neighbours_read(keeper, interface);
    if (neighbours->received_ns != 0)
        engine_link_send(keeper, &(struct ipc_message){.type = IPC_RECEIVED,
                                                       .vip = (uint16_t)vip,
                                                       .deadline_ns = neighbours->received_ns});
    count = fill(keeper, interface, frames);
    if (count == 0)
        return;
    engine_link_send(keeper,
                     &(struct ipc_message){.type = IPC_NEIGHBOURS_ASKED, .vip = (uint16_t)vip});
    if (neighbours->read_ns - neighbours->asked_ns < ASK_EVERY_NS)
        return;
    neighbours->asked_ns = neighbours->read_ns;
    (void)packet_send(keeper->packet_fd, interface->ifindex, frames, count);
}
