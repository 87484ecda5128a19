// SPDX-License-Identifier: MIT
/*
 * sibling: other interfaces of this host in a VIP's network, such as Wi-Fi beside a cable. Linux
 * answers ARP for every local address on each of them (arp_ignore 0), so peers must know their MAC
 * addresses too. A container host has hundreds of interfaces, so only three kinds count: those with
 * an address in such a network, those that receive an ARP broadcast about a VIP, and the ports of a
 * balance-alb bond, which replies with their MAC addresses.
 */
#include "arp/sibling.h"

#include "links/engine_link.h"
#include "state.h"

#include "common/clock.h"
#include "common/fnv.h"
#include "host/local.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* After this many frames in one iteration, the socket is paused briefly. */
#define READS_MAX      64
#define FLOOD_PAUSE_NS (20 * NS_PER_MS)

static struct sibling *find_sibling(struct keeper *keeper, unsigned ifindex)
{
    for (unsigned i = 0; i < SIBLINGS_MAX; i++)
        if (keeper->siblings.all[i].ifindex == ifindex)
            return &keeper->siblings.all[i];
    return nullptr;
}

/* True for a VRRP virtual MAC address (keepalived's use_vmac), which identifies no single host. */
static bool is_vrrp_mac(const uint8_t *mac)
{
    return memcmp(mac, (const uint8_t[]){0x00, 0x00, 0x5e, 0x00}, 4) == 0 &&
           (mac[4] == 1 || mac[4] == 2);
}

static void note_mac(struct sibling *sibling, const struct kernel_link *link)
{
    if (link->ethernet && !is_vrrp_mac(link->mac))
        memcpy(sibling->mac, link->mac, sizeof(sibling->mac));
}

static void add_sibling(struct keeper *keeper, unsigned ifindex)
{
    struct sibling *slot = find_sibling(keeper, 0);
    struct kernel_link link;

    if (slot == nullptr || find_sibling(keeper, ifindex) != nullptr ||
        rtnetlink_get_link(&keeper->netlink, ifindex, &link) < 0)
        return;
    *slot = (struct sibling){.ifindex = ifindex};
    note_mac(slot, &link);
}

void sibling_note_address(struct keeper *keeper, const struct kernel_address *address)
{
    for (unsigned i = 0; i < keeper->conf.address_count; i++) {
        if (local_network_contains(&address->address, &keeper->conf.addresses[i])) {
            add_sibling(keeper, address->ifindex);
            return;
        }
    }
}

void sibling_open(struct keeper *keeper)
{
    struct sibling_socket *socket = &keeper->siblings.socket;
    struct packet_wanted wanted = {};

    for (unsigned i = 0; i < keeper->lookup.count; i++)
        if (keeper->lookup.entries[i].address.family == AF_INET)
            wanted.words[wanted.count++] = packet_address_tail(&keeper->lookup.entries[i].address);
    if (socket->is_open && socket->fingerprint == packet_fingerprint(FNV_START, &wanted))
        return;
    if (socket->is_open)
        (void)close(socket->fd);
    *socket = (struct sibling_socket){.fingerprint = packet_fingerprint(FNV_START, &wanted)};
    if (wanted.count == 0 || keeper->packet_fd < 0)
        return;
    socket->fd = packet_listen_for_requests(&wanted);
    socket->is_open = socket->fd >= 0;
    if (!socket->is_open)
        log_warning("cannot listen for ARP requests on this host's other interfaces: %s",
                    strerror(-socket->fd));
}

void sibling_read(struct keeper *keeper)
{
    for (int reads = 0; reads < READS_MAX; reads++) {
        const int ifindex = packet_receive_request(keeper->siblings.socket.fd);

        if (ifindex == -EAGAIN)
            return;
        if (ifindex > 0)
            add_sibling(keeper, (unsigned)ifindex);
    }
    keeper->siblings.socket.paused_until_ns = clock_now_ns() + FLOOD_PAUSE_NS;
}

static bool is_port_of_balancing_bond(struct keeper *keeper, const struct kernel_link *link)
{
    struct kernel_link bond;

    return link->in_bond && rtnetlink_get_link(&keeper->netlink, link->port_of, &bond) == 0 &&
           bond.balances_arp;
}

void sibling_note_link(struct keeper *keeper, const struct kernel_link *link, bool gone)
{
    struct sibling *sibling = find_sibling(keeper, link->ifindex);

    if (sibling == nullptr) {
        if (!gone && is_port_of_balancing_bond(keeper, link))
            add_sibling(keeper, link->ifindex);
        return;
    }
    if (gone)
        *sibling = (struct sibling){};
    else
        note_mac(sibling, link);
}

bool sibling_has_mac(const struct keeper *keeper, const uint8_t *mac)
{
    for (unsigned i = 0; i < SIBLINGS_MAX; i++)
        if (memcmp(keeper->siblings.all[i].mac, mac, FRAME_MAC_BYTES) == 0)
            return true;
    return false;
}

/* True for the MAC of a VIP's interface, which IPC_MAC already reports. */
static bool is_vip_interface_mac(const struct keeper *keeper, const uint8_t *mac)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (memcmp(keeper->listen.reported_macs[vip], mac, FRAME_MAC_BYTES) == 0)
            return true;
    return false;
}

/* Reports `mac` to the engine, unless it equals the last one reported. */
static void report_mac(struct keeper *keeper, const uint8_t *mac, uint8_t *reported)
{
    struct ipc_message message = {.type = IPC_OTHER_MAC};

    if (memcmp(reported, mac, FRAME_MAC_BYTES) == 0)
        return;
    memcpy(reported, mac, FRAME_MAC_BYTES);
    memcpy(message.mac, mac, FRAME_MAC_BYTES);
    engine_link_send(&keeper->engine, &message);
}

/* Reports virtual MAC addresses as this host's, so that even versions without the `mac` setting
 * recognize them as the cluster's. Half of the MAC slots in the node's record stay free for sibling
 * interfaces. */
static void report_virtual_macs(struct keeper *keeper)
{
    unsigned count = 0;

    for (unsigned vip = 0; vip < keeper->conf.vip_count && count < SIBLINGS_VIRTUAL_MAX; vip++)
        if (keeper->conf.vips[vip].has_mac)
            report_mac(keeper, keeper->conf.vips[vip].mac,
                       keeper->siblings.virtual_reported[count++]);
}

void sibling_report_macs(struct keeper *keeper)
{
    report_virtual_macs(keeper);
    for (unsigned i = 0; i < SIBLINGS_MAX; i++) {
        struct sibling *sibling = &keeper->siblings.all[i];

        if ((sibling->mac[0] & 1) == 0 && !is_vip_interface_mac(keeper, sibling->mac))
            report_mac(keeper, sibling->mac, sibling->reported);
    }
}
