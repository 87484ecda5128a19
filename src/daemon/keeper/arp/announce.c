// SPDX-License-Identifier: MIT
/*
 * announce: sends gratuitous ARP and neighbour advertisements, first by broadcast and then by
 * unicast to the default gateway. Each batch is sent only while this node may hold the VIP, because
 * a late one would override the next holder's announcement. Repeats and unicasts only guard against
 * loss, so their ARP packets are omitted while the port has no room for them [SPEC R162].
 */
#include "arp/announce.h"

#include "arp/neighbours.h"
#include "base/interfaces.h"
#include "base/vip.h"
#include "state.h"
#include "switch_port/switch_port.h"
#include "virtual_mac/virtual_mac.h"

#include "common/clock.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

/* Addresses per batch; an address needs up to two frames. */
#define BATCH_ADDRESSES 16U
static_assert(2 * BATCH_ADDRESSES <= PACKET_FRAMES_MAX, "a batch is sent at once");

/* Delay after a full transmit queue; enough for a few hundred frames to leave. */
#define QUEUE_WAIT_NS NS_PER_MS

/* How long an announcement waits at most for the local route of a new IPv6 address. */
#define LOCAL_WAIT_MAX_NS (100 * NS_PER_MS)

/* A router that limits ARP takes only the first frames of a burst. The ARP replies therefore follow
 * all other frames, so that each address has its chance [SPEC R80]. */
struct batch {
    const uint8_t *virtual_mac;
    unsigned arp_count; /* see count_arp() */
    unsigned count;
    struct frame frames[PACKET_FRAMES_MAX];
    unsigned reply_count;
    struct frame replies[BATCH_ADDRESSES];
};

/* Even with a virtual MAC address, an ARP reply or advertisement has the interface's own as its
 * Ethernet source, so that other nodes can identify the sender. */
static void batch_add(struct batch *batch, const struct interface *interface,
                      const struct conf_address *address, bool router)
{
    const uint8_t *mac = batch->virtual_mac != nullptr ? batch->virtual_mac : interface->mac;

    if (address->family == AF_INET) {
        frame_arp_request(mac, address->bytes, &batch->frames[batch->count++]);
        if (batch->arp_count < 2)
            return;
        frame_arp_reply(mac, address->bytes, &batch->replies[batch->reply_count]);
        frame_set_source(&batch->replies[batch->reply_count++], interface->mac);
        return;
    }
    /* Port security drops that advertisement, and RARP. Switches then learn the virtual MAC
     * address from this solicitation, which no other host answers. */
    if (batch->virtual_mac != nullptr && interface->port.test.result != SENDER_PORT_OPEN)
        frame_request(&(struct frame_request){.mac = mac, .sender = address, .target = address},
                      &batch->frames[batch->count++]);
    frame_advertisement(mac, address->bytes, router, &batch->frames[batch->count]);
    frame_set_source(&batch->frames[batch->count++], interface->mac);
}

/* Appends the ARP replies, and addresses all frames to the gateways if this is their pass. */
static void batch_finish(struct batch *batch, const struct interface *interface, bool to_gateway)
{
    memcpy(&batch->frames[batch->count], batch->replies,
           batch->reply_count * sizeof(batch->replies[0]));
    batch->count += batch->reply_count;
    for (unsigned i = 0; to_gateway && i < batch->count; i++)
        frame_set_destination(&batch->frames[i],
                              interface->gateways[frame_is_arp(&batch->frames[i]) ? 0 : 1].mac);
}

/* Returns the end of the next batch: at most BATCH_ADDRESSES addresses on one interface. */
static unsigned batch_end(struct keeper *keeper, unsigned vip, const struct interface *interface)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct sweep *sweep = &keeper->vips[vip].announce;
    const unsigned last = sweep_end(sweep, section->address_count);
    unsigned next = sweep->next;

    while (next < last && next < sweep->next + BATCH_ADDRESSES &&
           interfaces_of_address(keeper, vip, section->address_first + next) == interface)
        next++;
    return next;
}

/* Returns how many ARP packets to send for each address: the request and the reply, only the
 * request, or none. */
static unsigned count_arp(struct keeper *keeper, struct interface *interface,
                          const struct sweep *sweep)
{
    if (!sweep->is_repeat && !sweep->to_gateway)
        return 2;
    if ((sweep->is_repeat && sweep->to_gateway) || !switch_port_has_room(keeper, interface, 1))
        return 0;
    return switch_port_has_room(keeper, interface, 2) ? 2 : 1;
}

/* Builds the frames for the next addresses, up to `end`. */
static void fill_batch(struct keeper *keeper, unsigned vip, unsigned end, struct batch *batch)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct sweep *sweep = &keeper->vips[vip].announce;
    struct interface *interface =
        interfaces_of_address(keeper, vip, section->address_first + sweep->next);
    bool is_router_known = false;
    bool router = false;

    batch->virtual_mac = virtual_mac_in_use(keeper, vip);
    batch->arp_count = count_arp(keeper, interface, sweep);
    batch->count = batch->reply_count = 0;
    for (unsigned next = sweep->next; next < end; next++) {
        const struct conf_address *address = &keeper->conf.addresses[section->address_first + next];
        struct gateway *gateway = &interface->gateways[address->family == AF_INET ? 0 : 1];

        if (address->family == AF_INET && batch->arp_count == 0)
            continue;
        if (sweep->to_gateway) {
            neighbours_refresh_gateway(gateway, &keeper->netlink, address->family,
                                       interface->ifindex);
            if (gateway->exists && !gateway->known && address->family == AF_INET)
                switch_port_charge(interface, 1); /* the kernel is about to resolve the gateway */
            if (!gateway->known)
                continue;
        }
        /* Without the router flag, neighbours stop using this host as a router [RFC 4861 7.2.5]. */
        if (address->family == AF_INET6 && !is_router_known) {
            router = rtnetlink_forwards_ipv6(&keeper->netlink, interface->ifindex);
            is_router_known = true;
        }
        batch_add(batch, interface, address, router);
    }
    batch_finish(batch, interface, sweep->to_gateway);
}

/* The kernel adds the local route of an IPv6 address from a work queue, after it has acknowledged
 * the address. An earlier announcement would attract packets that the kernel drops. */
static bool lacks_local_route(struct keeper *keeper, unsigned vip,
                              const struct interface *interface, unsigned end)
{
    const struct vip *state = &keeper->vips[vip];
    const struct conf_address *addresses = conf_first_address(&keeper->conf, vip);

    if (state->announce.to_gateway || clock_now_ns() >= state->added_ns + LOCAL_WAIT_MAX_NS)
        return false;
    for (unsigned i = state->announce.next; i < end; i++)
        if (addresses[i].family == AF_INET6 &&
            !rtnetlink_is_local(&keeper->netlink, &addresses[i], interface->ifindex))
            return true;
    return false;
}

/* Returns 0, or -EAGAIN if the batch must be retried later. */
[[nodiscard]] static int send_batch(struct keeper *keeper, unsigned vip,
                                    struct interface *interface, unsigned end)
{
    const char *name = keeper->conf.vips[vip].name;
    struct batch batch;

    if (!interface->ethernet || interface->ifindex == 0) {
        log_debug("vip %s: %s has no MAC address, nothing to announce", name, interface->name);
        return 0;
    }
    if (lacks_local_route(keeper, vip, interface, end))
        return -EAGAIN;
    fill_batch(keeper, vip, end, &batch);
    if (!vip_may_announce(&keeper->vips[vip], clock_now_ns()))
        return 0;
    const int result = switch_port_send(keeper, interface, batch.frames, batch.count);
    if (result < 0 && result != -EAGAIN)
        log_debug("vip %s: cannot announce on %s: %s", name, interface->name, strerror(-result));
    return result == -EAGAIN ? result : 0;
}

void announce_start(struct vip *vip, uint16_t index)
{
    vip->is_unprobed = false;
    if (index == ALL_ADDRESSES) {
        vip->is_contradicted = false;
        sweep_start(&vip->announce);
    } else {
        sweep_start_one(&vip->announce, index);
    }
}

/* If another host has used the address since the last announcement, the clients depend on this
 * repeat, so none of its packets may be omitted. */
void announce_repeat(struct vip *vip)
{
    if (vip->is_contradicted)
        sweep_start(&vip->announce);
    else
        sweep_start_repeat(&vip->announce);
    vip->is_contradicted = false;
}

void announce_step(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct sweep *sweep = &keeper->vips[vip].announce;
    struct interface *interface =
        interfaces_of_address(keeper, vip, section->address_first + sweep->next);
    const unsigned end = batch_end(keeper, vip, interface);

    /* An address that a reload added may be the default gateway's. The engine probes it, and then
     * asks for an announcement [SPEC R88]. */
    if (keeper->vips[vip].is_unprobed) {
        sweep_stop(sweep);
        return;
    }
    if (send_batch(keeper, vip, interface, end) == -EAGAIN) {
        sweep->not_before_ns = clock_now_ns() + QUEUE_WAIT_NS;
        return;
    }
    if (!vip_may_announce(&keeper->vips[vip], clock_now_ns())) {
        sweep_stop(sweep);
        return;
    }
    sweep->next = (uint16_t)end;
    if (end < sweep_end(sweep, section->address_count))
        return;
    if (sweep->to_gateway)
        sweep_stop(sweep);
    else
        sweep_start_to_gateway(sweep);
}
