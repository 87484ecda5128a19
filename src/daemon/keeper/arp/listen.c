// SPDX-License-Identifier: MIT
/*
 * listen: detects other hosts that use a VIP's address. Each interface has a socket per family,
 * filtered for ARP packets and neighbour advertisements about its VIPs. The engine gets
 * rate-limited reports of the sender, never the frame itself. The ARP socket also receives the
 * frames that daemons send each other (link_frames.c), for both IPv4 and IPv6 VIPs.
 */
#include "arp/listen.h"

#include "arp/link_frames.h"
#include "arp/neighbours.h"
#include "arp/probe.h"
#include "arp/proxy_arp.h"
#include "arp/sibling.h"
#include "base/interfaces.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "state.h"
#include "switch_port/switch_port.h"
#include "watch/vrrp_watch.h"

#include "common/clock.h"
#include "common/fd.h"
#include "common/fnv.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

/* After this many frames in one iteration the socket is paused, to limit the cost of a flood. */
#define READS_MAX      64
#define FLOOD_PAUSE_NS (5 * NS_PER_MS)

/* More frames than a socket's buffer holds by default. */
#define DRAIN_READS_MAX 512

/* Minimum interval between reports of one MAC address; see is_limited(). Announcements are at least
 * 50 ms apart, and a holder may have to answer each one with its own [SPEC R78]. */
#define REPORT_EVERY_NS (30 * NS_PER_MS)

/* Delay after a socket could not be opened. */
#define RETRY_NS NS_PER_S

static bool carries_vip(const struct keeper *keeper, const struct interface *interface)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->conf.vips[vip].address_count > 0 &&
            &keeper->interfaces[keeper->interface_of[vip]] == interface)
            return true;
    return false;
}

/* Collects the interface's VIP addresses of one family for its socket filter. */
static void collect_addresses(const struct keeper *keeper, const struct interface *interface,
                              uint8_t family, struct packet_wanted *ret)
{
    ret->count = 0;
    for (unsigned i = 0; i < keeper->lookup.count; i++) {
        const struct lookup_entry *entry = &keeper->lookup.entries[i];

        if (entry->address.family == family &&
            keeper->addresses[entry->index].other_interface == 0 &&
            &keeper->interfaces[keeper->interface_of[entry->vip]] == interface)
            ret->words[ret->count++] = packet_address_tail(&entry->address);
    }
}

/* Hashes the filters of both families. */
static uint32_t hash_filters(const struct keeper *keeper, const struct interface *interface)
{
    uint32_t hash = FNV_START;

    for (unsigned family = 0; family < KEEPER_FAMILIES; family++) {
        struct packet_wanted wanted;

        collect_addresses(keeper, interface, KEEPER_FAMILY(family), &wanted);
        hash = packet_fingerprint(hash, &wanted);
    }
    return hash;
}

static void close_socket(struct interface *interface, unsigned family)
{
    fd_close(&interface->listen_fds[family]);
    neighbours_close(interface);
}

static void open_socket(struct keeper *keeper, struct interface *interface, unsigned family)
{
    struct packet_wanted wanted;

    collect_addresses(keeper, interface, KEEPER_FAMILY(family), &wanted);
    if (wanted.count == 0 && (KEEPER_FAMILY(family) != AF_INET || !carries_vip(keeper, interface)))
        return;
    const int fd = packet_listen(interface->ifindex, KEEPER_FAMILY(family), &wanted);
    interface->listen_fds[family] = fd < 0 ? -1 : fd;
    if (interface->listen_ifindex != interface->ifindex)
        switch_port_note_start(keeper, interface);
    interface->listen_ifindex = interface->ifindex;
    /* Replies to earlier probes were missed while the socket was closed. */
    memset(keeper->probes.began_ns, 0, sizeof(keeper->probes.began_ns));
    interface->listen_fingerprint = hash_filters(keeper, interface);
    if (fd < 0) {
        interface->listen_retry_ns = clock_now_ns() + RETRY_NS;
        log_warning("cannot watch %s for address conflicts: %s; retrying", interface->name,
                    strerror(-fd));
    }
}

void listen_open_sockets(struct keeper *keeper)
{
    if (keeper->packet_fd < 0)
        return; /* a witness has no CAP_NET_RAW and no VIP */
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];
        const bool is_usable = interface->ethernet && interface->ifindex != 0 && interface->up;

        if (is_usable && interface->vrrp_ifindex != interface->ifindex) {
            vrrp_watch_join(&keeper->vrrp_watch, interface->ifindex);
            interface->vrrp_ifindex = interface->ifindex;
        }
        for (unsigned family = 0; family < KEEPER_FAMILIES; family++) {
            if (interface->listen_ifindex != interface->ifindex)
                close_socket(interface, family);
            if (is_usable && interface->listen_fds[family] < 0 &&
                clock_now_ns() >= interface->listen_retry_ns)
                open_socket(keeper, interface, family);
        }
        neighbours_open(interface);
    }
}

void listen_close_interface(struct interface *interface)
{
    for (unsigned family = 0; family < KEEPER_FAMILIES; family++)
        close_socket(interface, family);
}

void listen_close(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        listen_close_interface(&keeper->interfaces[i]);
}

/* True for a MAC address that is this host's, multicast or zero. */
static bool is_ignored_mac(const struct keeper *keeper, const uint8_t *mac)
{
    static const uint8_t none[FRAME_MAC_BYTES];

    if ((mac[0] & 1) != 0 || memcmp(mac, none, FRAME_MAC_BYTES) == 0)
        return true;
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (memcmp(keeper->interfaces[i].mac, mac, FRAME_MAC_BYTES) == 0)
            return true;
    return sibling_has_mac(keeper, mac);
}

/* Does an earlier report hold back the next one? Each round of probes lifts the limit, because the
 * engine considers an address free if its probes seem unanswered [SPEC R49, R66]. */
static bool is_limited(const struct keeper *keeper, unsigned vip, uint64_t reported_ns)
{
    return reported_ns > keeper->probes.sent_ns[vip] &&
           clock_now_ns() - reported_ns < REPORT_EVERY_NS;
}

/* Rate-limits reports per MAC address. A second IP address from the same MAC is reported at once;
 * otherwise the engine would defend only the first. */
static bool may_report(struct keeper *keeper, unsigned vip, const uint8_t *mac, uint16_t index)
{
    struct conflict_report *slots = keeper->listen.conflicts[vip];
    struct conflict_report *slot = &slots[0];

    for (unsigned i = 0; i < LISTEN_SLOTS; i++) {
        if (memcmp(slots[i].mac, mac, FRAME_MAC_BYTES) == 0) {
            slot = &slots[i];
            break;
        }
        if (slots[i].reported_ns < slot->reported_ns)
            slot = &slots[i];
    }
    if (is_limited(keeper, vip, slot->reported_ns)) {
        const bool is_second = memcmp(slot->mac, mac, FRAME_MAC_BYTES) == 0 &&
                               slot->index != index && !slot->has_second;

        slot->has_second |= is_second;
        return is_second;
    }
    *slot = (struct conflict_report){.reported_ns = clock_now_ns(), .index = index};
    memcpy(slot->mac, mac, FRAME_MAC_BYTES);
    return true;
}

/* Does the frame contain only the virtual MAC address, which identifies no host? A holder sends its
 * announcements, and its replies to anonymous probes, from the interface's own address. If such a
 * frame comes from the virtual address, keepalived has sent it. */
static bool is_virtual(const struct conf_vip *section, const struct frame_binding *binding)
{
    return section->has_mac && memcmp(binding->mac, section->mac, FRAME_MAC_BYTES) == 0 &&
           memcmp(binding->source, section->mac, FRAME_MAC_BYTES) == 0 &&
           !binding->may_answer_probe;
}

/* Returns the MAC address of the host that uses the VIP, or nullptr to ignore the frame. A frame
 * that identifies no host counts only as the reply to a standby's probe. */
static const uint8_t *find_host(struct keeper *keeper, const struct lookup_entry *entry,
                                const struct frame_binding *binding)
{
    const struct conf_vip *section = &keeper->conf.vips[entry->vip];
    const bool is_awaited = binding->is_solicited && probe_is_pending(keeper, entry->vip) &&
                            keeper->vips[entry->vip].phase == VIP_ABSENT;

    if ((is_virtual(section, binding) && !is_awaited) || probe_confirm(keeper, entry, binding))
        return nullptr;
    if (section->has_mac && memcmp(binding->mac, section->mac, FRAME_MAC_BYTES) == 0)
        return binding->source;
    return binding->mac;
}

static enum ipc_frame classify(struct keeper *keeper, unsigned vip,
                               const struct frame_binding *binding, const uint8_t *mac)
{
    if (is_virtual(&keeper->conf.vips[vip], binding))
        return IPC_FRAME_VIRTUAL;
    const enum ipc_frame kind = proxy_arp_classify(keeper, vip, binding, mac);

    return kind == IPC_FRAME_HOST && !frame_may_be_reply(binding) ? IPC_FRAME_UNASKED : kind;
}

static void handle_binding(struct keeper *keeper, struct interface *interface,
                           const struct frame_binding *binding)
{
    const struct lookup_entry *entry =
        interfaces_find_address(keeper, interface->ifindex, &binding->address);
    struct ipc_message message = {.type = IPC_FRAME};

    if (entry == nullptr || keeper->addresses[entry->index].other_interface != 0 ||
        interfaces_of_vip(keeper, entry->vip) != interface)
        return;
    const uint8_t *mac = find_host(keeper, entry, binding);
    if (mac == nullptr || is_ignored_mac(keeper, mac))
        return;
    if (!proxy_arp_is_proxied(keeper, entry->vip, binding))
        keeper->vips[entry->vip].is_contradicted = true;
    if (frame_may_be_reply(binding))
        probe_note_reply(keeper, entry->vip);
    if (!may_report(keeper, entry->vip, mac, entry->index))
        return;
    message.vip = entry->vip;
    message.address = entry->index;
    if (entry->index == keeper->conf.vips[entry->vip].address_first &&
        keeper->probes.verified_address[entry->vip] != 0)
        message.address = keeper->probes.verified_address[entry->vip];
    message.reason = (uint16_t)classify(keeper, entry->vip, binding, mac);
    memcpy(message.mac, mac, sizeof(message.mac));
    if (message.reason != IPC_FRAME_GATEWAY && message.reason != IPC_FRAME_PROXY)
        vip_note_conflict(&keeper->vips[entry->vip]);
    engine_link_try_send(&keeper->engine, &message);
}

static void read_frames(struct keeper *keeper, struct interface *interface, unsigned family,
                        int reads_max)
{
    uint8_t bytes[256];

    for (int reads = 0; reads < reads_max; reads++) {
        const long length = packet_receive(interface->listen_fds[family], interface->listen_ifindex,
                                           bytes, sizeof(bytes));
        struct frame_binding binding;
        struct frame_link link;

        if (length == -EAGAIN)
            return;
        if (length < 0 && length != -EINTR) {
            close_socket(interface, family); /* link lost; listen_open_sockets() will retry */
            return;
        }
        if (length > 0 && frame_parse_link(bytes, (size_t)length, &link)) {
            if (!is_ignored_mac(keeper, link.mac))
                link_frames_handle(keeper, interface, &link);
            listen_report_macs(keeper); /* the frame may have ended the test of the port */
        } else if (length > 0 && frame_parse(bytes, (size_t)length, &binding)) {
            handle_binding(keeper, interface, &binding);
        }
    }
    interface->paused_until_ns[family] = clock_now_ns() + FLOOD_PAUSE_NS;
}

void listen_watch(const struct keeper *keeper, struct loop *loop)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        for (unsigned family = 0; family < KEEPER_FAMILIES; family++)
            loop_watch_from(loop, keeper->interfaces[i].listen_fds[family],
                            keeper->interfaces[i].paused_until_ns[family]);
}

void listen_read(struct keeper *keeper, const struct loop *loop)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        for (unsigned family = 0; family < KEEPER_FAMILIES; family++)
            if (loop_events(loop, keeper->interfaces[i].listen_fds[family]) != 0)
                read_frames(keeper, &keeper->interfaces[i], family, READS_MAX);
}

void listen_drain(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        for (unsigned family = 0; family < KEEPER_FAMILIES; family++)
            if (keeper->interfaces[i].listen_fds[family] >= 0)
                read_frames(keeper, &keeper->interfaces[i], family, DRAIN_READS_MAX);
}

/* Do heartbeats have a path that avoids the interface? They then do not show that it works. */
static bool is_bypassed(const struct keeper *keeper, const struct interface *interface)
{
    for (unsigned i = 0; i < keeper->conf.nodes[keeper->self].address_count; i++)
        if (keeper->conf.own_links[i] != interface->ifindex)
            return true;
    return false;
}

void listen_report_macs(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct interface *interface = interfaces_of_vip(keeper, vip);
        struct ipc_message message = {.type = IPC_MAC, .vip = (uint16_t)vip};

        if (interface->ifindex != 0 && interface->ethernet && (interface->mac[0] & 1) == 0) {
            memcpy(message.mac, interface->mac, FRAME_MAC_BYTES);
            message.bypassed_link = is_bypassed(keeper, interface) ? interface->ifindex : 0;
            message.reason =
                interface->port.test.result == SENDER_PORT_UNTESTED ? IPC_PORT_UNTESTED : 0;
        }
        if (keeper->conf.vips[vip].address_count == 0 ||
            (memcmp(message.mac, keeper->listen.reported_macs[vip], sizeof(message.mac)) == 0 &&
             message.bypassed_link == keeper->listen.reported_links[vip] &&
             message.reason == keeper->listen.reported_ports[vip]))
            continue;
        keeper->listen.reported_links[vip] = message.bypassed_link;
        keeper->listen.reported_ports[vip] = message.reason;
        memcpy(keeper->listen.reported_macs[vip], message.mac, sizeof(message.mac));
        engine_link_send(&keeper->engine, &message);
    }
}

void listen_reconfigure(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->interface_count; i++) {
        struct interface *interface = &keeper->interfaces[i];

        if (interface->listen_fingerprint != hash_filters(keeper, interface))
            listen_close_interface(interface);
    }
    switch_port_forget_addresses(keeper); /* an own address may have become a VIP */
    memset(keeper->listen.conflicts, 0, sizeof(keeper->listen.conflicts));
    memset(keeper->listen.reported_macs, 0xff,
           sizeof(keeper->listen.reported_macs)); /* forces a new report */
}
