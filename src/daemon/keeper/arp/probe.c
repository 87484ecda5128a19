// SPDX-License-Identifier: MIT
/* probe: finds out which host has a VIP's addresses; listen.c reads the replies. */
#include "arp/probe.h"

#include "arp/link_frames.h"
#include "arp/neighbours.h"
#include "base/interfaces.h"
#include "base/vip.h"
#include "state.h"
#include "switch_port/port_security.h"
#include "switch_port/switch_port.h"

#include "common/clock.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define BATCH_ADDRESSES PACKET_FRAMES_MAX

static bool can_probe(struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);

    if (interface->ethernet && interface->ifindex != 0)
        return true;
    log_debug("vip %s: %s has no MAC address, nothing to probe", keeper->conf.vips[vip].name,
              interface->name);
    return false;
}

/* Might the anonymous form fail for a reason that the test of this node's port cannot show? */
static bool has_second_form(const struct conf_vip *section, const struct conf_address *address)
{
    return section->has_mac || address->family == AF_INET6;
}

/* Returns how to ask for the holder. Where there are two forms, a standby retries an unanswered
 * verification in the other. For IPv6 it begins with the one that is safe on OVN, unless the
 * port is known to be open. */
static enum sender_purpose holder_purpose(struct keeper *keeper, unsigned vip,
                                          const struct conf_address *address)
{
    const bool begins_ordinary =
        address->family == AF_INET6 &&
        interfaces_of_vip(keeper, vip)->port.test.result != SENDER_PORT_OPEN;

    if (keeper->vips[vip].phase != VIP_ABSENT || !has_second_form(&keeper->conf.vips[vip], address))
        return SENDER_FOR_VIP;
    return begins_ordinary != keeper->probes.tries_second_form[vip] ? SENDER_FOR_HOLDER
                                                                    : SENDER_FOR_VIP;
}

void probe_start(struct keeper *keeper, unsigned vip)
{
    if (can_probe(keeper, vip))
        sweep_start(&keeper->vips[vip].probe);
}

/* The holder's kernel replies even if its daemon is dead, which proves that this host can receive.
 * With a virtual MAC address, a filter on the holder's port drops the reply to the anonymous form.
 * Mode quorum cannot risk that, and needs no reply from a daemon. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank, const uint8_t *mac)
{
    static const uint8_t all[FRAME_MAC_BYTES];
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct conf_address *address = &keeper->conf.addresses[section->address_first];
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const uint8_t *to = memcmp(mac, all, sizeof(all)) != 0 ? mac : NULL;
    struct frame_link link = {.kind = FRAME_LINK_PROBE, .rank = rank};

    if (section->address_count == 0 || !can_probe(keeper, vip))
        return;
    keeper->probes.needs_unicast[section->address_first] = false;
    keeper->probes.reply_end_ns[vip] = clock_now_ns() + PROBE_REPLY_NS;
    if (section->mode == CONF_QUORUM && has_second_form(section, address)) {
        switch_port_probe(keeper, interface, (struct sender_probe){SENDER_FOR_HOLDER, address, to});
        if (address->family == AF_INET6)
            switch_port_probe(keeper, interface,
                              (struct sender_probe){SENDER_FOR_VIP, address, to});
        return;
    }
    if (address->family == AF_INET)
        memcpy(link.target, address->bytes, sizeof(link.target));
    else
        switch_port_probe(keeper, interface,
                          (struct sender_probe){holder_purpose(keeper, vip, address), address, to});
    link_frames_send(keeper, vip, link, to);
}

/* Prepares a standby's probe, which the holder should answer. */
static void expect_reply(struct keeper *keeper, unsigned vip)
{
    struct probes *probes = &keeper->probes;

    probes->tries_second_form[vip] = probes->is_unanswered[vip] && !probes->tries_second_form[vip];
    probes->is_unanswered[vip] = true;
    port_security_prompt(&interfaces_of_vip(keeper, vip)->port.test,
                         clock_now_ns() + PROBE_REPLY_NS);
}

/* If the address is on another interface than the VIP's first address, the first is probed instead,
 * because peers do not know the MAC address of that other interface. */
void probe_start_one(struct keeper *keeper, unsigned vip, uint16_t index)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const unsigned wanted = section->address_first + index;
    struct interface *interface = interfaces_of_vip(keeper, vip);

    if (index >= section->address_count || !can_probe(keeper, vip))
        return;
    neighbours_check(keeper, interface);
    if (!neighbours_exist(keeper, interface))
        link_frames_send(keeper, vip, (struct frame_link){.kind = FRAME_LINK_NEIGHBOUR_REQUEST},
                         NULL);
    if (keeper->vips[vip].phase == VIP_ABSENT)
        expect_reply(keeper, vip);
    keeper->probes.verified_address[vip] =
        keeper->addresses[wanted].other_interface != 0 ? (uint16_t)wanted : 0;
    sweep_start_one(&keeper->vips[vip].probe,
                    keeper->probes.verified_address[vip] != 0 ? 0 : index);
}

bool probe_is_pending(const struct keeper *keeper, unsigned vip)
{
    return clock_now_ns() < keeper->probes.reply_end_ns[vip];
}

bool probe_confirm(struct keeper *keeper, const struct lookup_entry *entry,
                   const struct frame_binding *reply)
{
    const enum sender_purpose purpose =
        reply->may_answer_probe ? SENDER_FOR_VIP : SENDER_FOR_HOLDER;
    const bool is_virtual =
        memcmp(reply->mac, keeper->conf.vips[entry->vip].mac, FRAME_MAC_BYTES) == 0;
    const bool may_be_cached = reply->is_solicited && !reply->may_answer_probe;

    if (!probe_is_pending(keeper, entry->vip) || !keeper->probes.needs_unicast[entry->index] ||
        !(is_virtual || may_be_cached))
        return false;
    keeper->probes.needs_unicast[entry->index] = false;
    switch_port_probe(keeper, interfaces_of_vip(keeper, entry->vip),
                      (struct sender_probe){purpose, &entry->address, reply->mac});
    return true;
}

void probe_note_reply(struct keeper *keeper, unsigned vip)
{
    if (keeper->probes.is_unanswered[vip])
        port_security_reassure(&interfaces_of_vip(keeper, vip)->port.test);
    keeper->probes.is_unanswered[vip] = false;
}

/* Builds the sweep's probe for conf.addresses[index]. Returns the number of frames. */
static unsigned build_probe(struct keeper *keeper, unsigned vip, unsigned index, struct frame *ret)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct sender *sender = switch_port_sender(keeper, interfaces_of_vip(keeper, vip));
    const bool is_verification = keeper->vips[vip].probe.end != 0;
    struct sender_probe probe = {SENDER_FOR_VIP, &keeper->conf.addresses[index], NULL};

    if (is_verification)
        probe.purpose = holder_purpose(keeper, vip, probe.target);
    const bool is_ordinary = sender_choose(sender, probe.purpose, probe.target) != NULL;

    /* A gateway with proxy ARP answers the ordinary form, and must not seem a foreign host. */
    if (is_ordinary && probe.target->family == AF_INET)
        neighbours_resolve_gateway(keeper, interfaces_of_vip(keeper, vip));
    keeper->probes.needs_unicast[index] = is_verification ? section->has_mac : is_ordinary;
    return sender_build(sender, probe, ret);
}

void probe_step(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct sweep *sweep = &keeper->vips[vip].probe;
    struct frame frames[BATCH_ADDRESSES];
    const unsigned end = sweep_end(sweep, section->address_count);
    unsigned next = sweep->next;
    unsigned count = 0;

    for (; count < BATCH_ADDRESSES && next < end; next++)
        if (keeper->addresses[section->address_first + next].other_interface == 0)
            count += build_probe(keeper, vip, section->address_first + next, &frames[count]);
    keeper->probes.reply_end_ns[vip] = clock_now_ns() + PROBE_REPLY_NS;
    if (clock_now_ns() - keeper->probes.began_ns[vip] >= PROBE_REPLY_NS)
        keeper->probes.began_ns[vip] = clock_now_ns();
    const int result = switch_port_send(keeper, interface, frames, count);
    if (result == -EAGAIN) {
        sweep->not_before_ns = clock_now_ns() + NS_PER_MS;
        return;
    }
    if (result < 0)
        log_debug("vip %s: cannot send a probe on %s: %s", section->name, interface->name,
                  strerror(-result));
    sweep->next = (uint16_t)next;
    if (sweep->next >= end)
        sweep_stop(sweep);
}
