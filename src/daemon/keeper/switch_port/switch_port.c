// SPDX-License-Identifier: MIT
#include "switch_port/switch_port.h"

#include "base/interfaces.h"
#include "state.h"
#include "switch_port/pace.h"

#include "common/clock.h"
#include "host/packet.h"

#include <string.h>
#include <sys/socket.h>

/* ARP packets a second for each VIP address. Dynamic ARP inspection shuts a port above 15 by
 * default, and the kernel sends some too. */
#define BUDGET_PACKETS 12U

/* An estimate of the kernel's own requests and replies as the nodes meet. */
#define START_PACKETS 2U

struct address_search {
    const struct conf *conf;
    unsigned ifindex;
    struct sender found;
};

static void visit_address(void *arg, struct nlmsghdr *message)
{
    struct address_search *search = arg;
    struct kernel_address own;

    if (kernel_address_parse(message, &own) && own.ifindex == search->ifindex)
        sender_add(&search->found, search->conf, &own);
}

const struct sender *switch_port_sender(struct keeper *keeper, struct interface *interface)
{
    struct switch_port *port = &interface->port;

    if (port->sender_ifindex != interface->ifindex) {
        struct address_search search = {.conf = &keeper->conf, .ifindex = interface->ifindex};
        const int result = rtnetlink_dump_addresses(&keeper->netlink, AF_UNSPEC,
                                                    NETLINK_VISITOR(visit_address, &search));

        port->sender = search.found;
        port->sender_ifindex = result < 0 ? 0 : interface->ifindex;
    }
    memcpy(port->sender.mac, interface->mac, FRAME_MAC_BYTES);
    port->sender.port = port->test.result;
    return &port->sender;
}

void switch_port_forget_addresses(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        keeper->interfaces[i].port.sender_ifindex = 0;
}

void switch_port_charge(struct interface *interface, unsigned packets)
{
    pace_add(&interface->port.pace, clock_now_ns(), packets);
}

bool switch_port_may_have_peer(const struct keeper *keeper)
{
    return keeper->conf.node_count > 1 || keeper->conf.is_open;
}

void switch_port_note_start(const struct keeper *keeper, struct interface *interface)
{
    if (switch_port_may_have_peer(keeper))
        switch_port_charge(interface, START_PACKETS);
}

int switch_port_send(const struct keeper *keeper, struct interface *interface, struct frame *frames,
                     unsigned count)
{
    const int result = packet_send(keeper->packet_fd, interface->ifindex, frames, count);
    unsigned packets = 0;

    for (unsigned i = 0; result == 0 && i < count; i++)
        packets += frame_is_arp(&frames[i]);
    switch_port_charge(interface, packets);
    return result;
}

void switch_port_probe(struct keeper *keeper, struct interface *interface,
                       struct sender_probe probe)
{
    struct frame frame;
    const unsigned count = sender_build(switch_port_sender(keeper, interface), probe, &frame);

    (void)switch_port_send(keeper, interface, &frame, count);
}

void switch_port_probe_vip(struct keeper *keeper, struct interface *interface,
                           const struct sender_vip_probe *probe)
{
    struct sender_frames built = sender_build_for_vip(switch_port_sender(keeper, interface), probe);

    (void)switch_port_send(keeper, interface, built.frames, built.count);
}

/* A VIP without an IPv4 address on the interface counts as one, for its link frames. */
static unsigned budget_of(struct keeper *keeper, const struct interface *interface)
{
    unsigned shares = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];
        const unsigned end = section->address_first + section->address_count;
        unsigned ipv4 = 0;

        for (unsigned i = section->address_first; i < end; i++)
            ipv4 += keeper->conf.addresses[i].family == AF_INET &&
                    interfaces_of_address(keeper, vip, i) == interface;
        shares += ipv4 > 0 ? ipv4 : interfaces_has_vip(keeper, vip, interface);
    }
    return shares * BUDGET_PACKETS;
}

bool switch_port_has_room(struct keeper *keeper, struct interface *interface, unsigned packets)
{
    return pace_recent(&interface->port.pace, clock_now_ns()) + packets <=
           budget_of(keeper, interface);
}
