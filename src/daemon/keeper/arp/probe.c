// SPDX-License-Identifier: MIT
/* probe: finds out which host has a VIP's addresses; listen.c reads the replies. */
#include "arp/probe.h"

#include "arp/link_frames.h"
#include "arp/neighbours.h"
#include "arp/proxy_arp.h"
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

/* Linux delays a proxy's reply by up to 0.8 s. */
#define PROXY_REPLY_NS NS_PER_S

/* A batch that a full queue refuses is retried each millisecond. After that the sweep counts as
 * lost, because the engine waits for it on behalf of all VIPs [SPEC R163]. */
#define SEND_RETRIES 10

static bool can_probe(struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);

    if (interface->ethernet && interface->ifindex != 0)
        return true;
    log_debug("vip %s: %s has no MAC address, nothing to probe", keeper->conf.vips[vip].name,
              interface->name);
    return false;
}

/* Describes a broadcast probe for one of the VIP's addresses. sender.c chooses its form. */
static struct sender_vip_probe describe(const struct keeper *keeper, unsigned vip,
                                        enum sender_occasion occasion,
                                        const struct conf_address *address)
{
    return (struct sender_vip_probe){.occasion = occasion,
                                     .target = address,
                                     .attempt = keeper->probes.attempt[vip],
                                     .is_held = keeper->vips[vip].phase == VIP_HELD,
                                     .has_virtual_mac = keeper->conf.vips[vip].has_mac};
}

static void count_attempt(struct probes *probes, unsigned vip, bool is_retry)
{
    probes->attempt[vip] = is_retry ? (uint8_t)(probes->attempt[vip] + 1) : 0;
}

void probe_start(struct keeper *keeper, unsigned vip)
{
    count_attempt(&keeper->probes, vip, probe_is_pending(keeper, vip));
    if (can_probe(keeper, vip))
        sweep_start(&keeper->vips[vip].probe);
}

/* The holder's kernel replies even if its daemon is dead, which proves that this host can receive.
 * Mode quorum needs only that reply. Mode available needs the daemon's too, and for IPv4 one link
 * frame asks for both. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank, const uint8_t *mac)
{
    static const uint8_t all[FRAME_MAC_BYTES];
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct conf_address *address = &keeper->conf.addresses[section->address_first];
    struct sender_vip_probe probe = describe(keeper, vip, SENDER_SILENT_HOLDER, address);
    struct frame_link link = {.kind = FRAME_LINK_PROBE, .rank = rank};

    if (section->address_count == 0 || !can_probe(keeper, vip))
        return;
    probe.to = memcmp(mac, all, sizeof(all)) != 0 ? mac : nullptr;
    keeper->probes.needs_unicast[section->address_first] = false;
    if (section->mode == CONF_QUORUM)
        keeper->probes.proxy_end_ns[vip] = 0; /* every reply of that kernel must count */
    keeper->probes.sent_ns[vip] = clock_now_ns();
    if (section->mode == CONF_QUORUM || address->family == AF_INET6)
        switch_port_probe_vip(keeper, interfaces_of_vip(keeper, vip), &probe);
    else
        memcpy(link.target, address->bytes, sizeof(link.target));
    if (section->mode != CONF_QUORUM)
        link_frames_send(keeper, vip, link, probe.to);
}

/* Prepares a standby's probe, which the holder should answer. */
static void expect_reply(struct keeper *keeper, unsigned vip)
{
    struct probes *probes = &keeper->probes;

    count_attempt(probes, vip, probes->is_unanswered[vip]);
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
                         nullptr);
    if (keeper->vips[vip].phase == VIP_ABSENT)
        expect_reply(keeper, vip);
    keeper->probes.verified_address[vip] =
        keeper->addresses[wanted].other_interface != 0 ? (uint16_t)wanted : 0;
    sweep_start_one(&keeper->vips[vip].probe,
                    keeper->probes.verified_address[vip] != 0 ? 0 : index);
}

bool probe_is_pending(const struct keeper *keeper, unsigned vip)
{
    const uint64_t sent_ns = keeper->probes.sent_ns[vip];

    return sent_ns != 0 && clock_now_ns() - sent_ns < PROBE_REPLY_NS;
}

bool probe_confirm(struct keeper *keeper, const struct lookup_entry *entry,
                   const struct frame_binding *reply)
{
    const unsigned vip = entry->vip;
    const bool is_virtual = memcmp(reply->mac, keeper->conf.vips[vip].mac, FRAME_MAC_BYTES) == 0;
    const bool is_doubted = probe_is_pending(keeper, vip) &&
                            keeper->probes.needs_unicast[entry->index] &&
                            (is_virtual || frame_is_ordinary_reply(reply));
    const enum proxy_arp_result test =
        !is_virtual && clock_now_ns() < keeper->probes.proxy_end_ns[vip]
            ? proxy_arp_test(keeper, vip, reply)
            : PROXY_ARP_UNPROVEN;
    struct sender_vip_probe probe = describe(keeper, vip, SENDER_CONFIRMATION, &entry->address);

    if (test == PROXY_ARP_PROVEN)
        return false;
    if (test != PROXY_ARP_BEGUN && !is_doubted)
        return test == PROXY_ARP_PENDING;
    keeper->probes.needs_unicast[entry->index] = false;
    probe.to = reply->mac;
    probe.follows_ordinary_reply = !reply->may_answer_probe;
    switch_port_probe_vip(keeper, interfaces_of_vip(keeper, vip), &probe);
    return true;
}

void probe_note_reply(struct keeper *keeper, unsigned vip)
{
    if (keeper->probes.is_unanswered[vip])
        port_security_reassure(&interfaces_of_vip(keeper, vip)->port.test);
    keeper->probes.is_unanswered[vip] = false;
}

/* Notes that caches and proxies may answer the ordinary probe for conf.addresses[index]. */
static void expect_false_replies(struct keeper *keeper, unsigned vip, unsigned index,
                                 bool is_verification)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const bool is_ipv4 = keeper->conf.addresses[index].family == AF_INET;

    /* A gateway with proxy ARP must not seem a foreign host. */
    if (is_ipv4)
        neighbours_resolve_gateway(keeper, interface);
    keeper->probes.needs_unicast[index] |= !is_verification;
    /* An IPv4 holder's reply looks like a proxy's. Behind a filter, every verification would
     * therefore cost three more ARP packets. */
    if (!is_verification || !is_ipv4 || interface->port.test.result != SENDER_PORT_FILTERED)
        keeper->probes.proxy_end_ns[vip] = clock_now_ns() + PROXY_REPLY_NS;
}

/* Builds the sweep's probe for conf.addresses[index]. Returns the number of frames. */
static unsigned build_probe(struct keeper *keeper, unsigned vip, unsigned index,
                            struct frame ret[static SENDER_FRAMES_MAX])
{
    const bool is_verification = keeper->vips[vip].probe.end != 0;
    const struct sender_vip_probe probe =
        describe(keeper, vip, is_verification ? SENDER_VERIFICATION : SENDER_DUPLICATE_TEST,
                 &keeper->conf.addresses[index]);
    const struct sender_frames built =
        sender_build_for_vip(switch_port_sender(keeper, interfaces_of_vip(keeper, vip)), &probe);

    /* A retry in the anonymous form may overtake a cache's reply to the previous attempt. */
    if (is_verification || probe.attempt == 0)
        keeper->probes.needs_unicast[index] = is_verification && probe.has_virtual_mac;
    if (built.has_ordinary)
        expect_false_replies(keeper, vip, index, is_verification);
    memcpy(ret, built.frames, built.count * sizeof(*ret));
    return built.count;
}

void probe_step(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct sweep *sweep = &keeper->vips[vip].probe;
    struct frame frames[PACKET_FRAMES_MAX];
    const unsigned end = sweep_end(sweep, section->address_count);
    unsigned next = sweep->next;
    unsigned count = 0;

    for (; count + SENDER_FRAMES_MAX <= PACKET_FRAMES_MAX && next < end; next++)
        if (keeper->addresses[section->address_first + next].other_interface == 0)
            count += build_probe(keeper, vip, section->address_first + next, &frames[count]);
    keeper->probes.sent_ns[vip] = clock_now_ns();
    if (clock_now_ns() - keeper->probes.began_ns[vip] >= PROBE_REPLY_NS)
        keeper->probes.began_ns[vip] = clock_now_ns();
    const int result = switch_port_send(keeper, interface, frames, count);
    if (result == -EAGAIN && sweep->retries++ < SEND_RETRIES) {
        sweep->not_before_ns = clock_now_ns() + NS_PER_MS;
        return;
    }
    if (result < 0)
        log_debug("vip %s: cannot send a probe on %s: %s", section->name, interface->name,
                  strerror(-result));
    sweep->next = (uint16_t)next;
    sweep->retries = 0;
    if (sweep->next >= end || result == -EAGAIN)
        sweep_stop(sweep);
}
