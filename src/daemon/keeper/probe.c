// SPDX-License-Identifier: MIT
/*
 * probe: finds out which host has a VIP's addresses; listen.c reads the replies. A link probe is an
 * ARP probe that the holder's daemon answers too, but only while its engine runs [SPEC R74].
 */
#include "state.h"

#include "common/bytes.h"
#include "common/clock.h"
#include "common/name.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#define BATCH_ADDRESSES PACKET_FRAMES_MAX

/* Rate limit per VIP for link probes and replies passed to the engine. */
#define BUDGET_FRAMES 64U
#define BUDGET_NS     (50 * NS_PER_MS)

static bool can_probe(struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);

    if (interface->ethernet && interface->ifindex != 0)
        return true;
    log_debug("vip %s: %s has no MAC address, nothing to probe", keeper->conf.vips[vip].name,
              interface->name);
    return false;
}

void probe_start(struct keeper *keeper, unsigned vip)
{
    keeper->probes.verify_end_ns[vip] = 0;
    if (can_probe(keeper, vip))
        sweep_start(&keeper->vips[vip].probe);
}

/* Returns the id that a frame carries. An echo names the cluster, because it tests the link, on
 * which two nodes may have different VIPs. */
static uint32_t subject_of(const struct keeper *keeper, unsigned vip, enum frame_link_kind kind)
{
    const bool is_echo = kind == FRAME_LINK_ECHO_REQUEST || kind == FRAME_LINK_ECHO_REPLY;

    return name_id(is_echo ? keeper->conf.cluster : keeper->conf.vips[vip].name);
}

/* Sends `link` to `to`, or broadcasts it if `to` is NULL. Errors are ignored, since probes
 * repeat. */
static void send_link(struct keeper *keeper, unsigned vip, struct frame_link link,
                      const uint8_t *to)
{
    const struct interface *interface = interfaces_of_vip(keeper, vip);
    struct frame frame;

    link.vip = subject_of(keeper, vip, link.kind);
    memcpy(link.mac, interface->mac, FRAME_MAC_BYTES);
    frame_link(&link, &frame);
    if (to != NULL)
        frame_set_destination(&frame, to);
    (void)packet_send(keeper->packet_fd, interface->ifindex, &frame, 1);
}

/* The holder's kernel replies even if its daemon is dead, which proves that this host can
 * receive. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct conf_address *address = &keeper->conf.addresses[section->address_first];
    struct frame_link link = {.kind = FRAME_LINK_PROBE, .rank = rank};

    keeper->probes.verify_end_ns[vip] = 0;
    if (section->address_count == 0 || !can_probe(keeper, vip))
        return;
    if (address->family == AF_INET) {
        memcpy(link.target, address->bytes, sizeof(link.target));
    } else {
        const struct interface *interface = interfaces_of_vip(keeper, vip);
        struct frame frame;

        frame_probe(interface->mac, address, &frame);
        (void)packet_send(keeper->packet_fd, interface->ifindex, &frame, 1);
    }
    send_link(keeper, vip, link, NULL);
}

void probe_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac)
{
    if (vip_may_announce(&keeper->vips[vip], clock_now_ns()) && can_probe(keeper, vip))
        send_link(keeper, vip, (struct frame_link){.kind = FRAME_LINK_REPLY}, mac);
}

/* Both sides of an echo read the neighbours' frames, which echoes would otherwise crowd out. */
void probe_echo(struct keeper *keeper, unsigned vip)
{
    neighbours_read(keeper, interfaces_of_vip(keeper, vip));
    if (can_probe(keeper, vip))
        send_link(keeper, vip, (struct frame_link){.kind = FRAME_LINK_ECHO_REQUEST}, NULL);
}

static void reply_to_echo(struct keeper *keeper, unsigned vip, const uint8_t *to)
{
    struct frame_link link = {.kind = FRAME_LINK_ECHO_REPLY};

    neighbours_read(keeper, interfaces_of_vip(keeper, vip));
    bytes_put(link.neighbour, sizeof(link.neighbour),
              name_id(keeper->conf.nodes[keeper->self].name));
    send_link(keeper, vip, link, to);
}

static void report_echo(struct keeper *keeper, unsigned vip, const struct frame_link *link)
{
    engine_link_try_send(keeper, &(struct ipc_message){.type = IPC_ECHOED,
                                                       .vip = (uint16_t)vip,
                                                       .peer = bytes_get32(link->neighbour)});
}

static bool has_budget(struct link_budget *budget)
{
    const uint64_t now_ns = clock_now_ns();

    if (now_ns - budget->since_ns >= BUDGET_NS)
        *budget = (struct link_budget){.since_ns = now_ns};
    return budget->used++ < BUDGET_FRAMES;
}

static void report_link_frame(struct keeper *keeper, unsigned vip, const struct frame_link *link)
{
    const bool is_probe = link->kind == FRAME_LINK_PROBE;
    struct ipc_message message = {.type = is_probe ? IPC_LINK_PROBED : IPC_LINK_REPLIED,
                                  .vip = (uint16_t)vip,
                                  .address = is_probe ? link->rank : 0};

    memcpy(message.mac, link->mac, sizeof(message.mac));
    engine_link_try_send(keeper, &message);
}

/* Tells a standby about one host on the link that it can probe. The holder has seen the VIP's
 * clients, while a recently started standby may know no hosts. */
static void share_neighbour(struct keeper *keeper, unsigned vip, const uint8_t *to)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const struct neighbour *host = &interface->neighbours.hosts[0];
    struct frame_link link = {.kind = FRAME_LINK_NEIGHBOUR_REPLY};

    neighbours_read(keeper, interface);
    if (interface->neighbours.count > 0 && host->misses == 0) {
        memcpy(link.neighbour, host->binding.address.bytes, sizeof(link.neighbour));
        memcpy(link.neighbour_mac, host->binding.mac, FRAME_MAC_BYTES);
        send_link(keeper, vip, link, to);
    }
    neighbours_check(keeper, interface);
}

static void learn_neighbour(const struct keeper *keeper, struct interface *interface,
                            const struct frame_link *link)
{
    struct frame_binding host = {.address = {.family = AF_INET, .prefix = 32}};

    memcpy(host.address.bytes, link->neighbour, sizeof(link->neighbour));
    memcpy(host.mac, link->neighbour_mac, FRAME_MAC_BYTES);
    neighbours_add(keeper, interface, &host);
}

void probe_handle_frame(struct keeper *keeper, struct interface *interface,
                        const struct frame_link *link)
{
    unsigned vip = 0;

    while (vip < keeper->conf.vip_count && (keeper->conf.vips[vip].address_count == 0 ||
                                            interfaces_of_vip(keeper, vip) != interface ||
                                            subject_of(keeper, vip, link->kind) != link->vip))
        vip++;
    if (vip == keeper->conf.vip_count)
        return;
    const bool is_here = vip_may_announce(&keeper->vips[vip], clock_now_ns());
    if (!is_here && (link->kind == FRAME_LINK_PROBE || link->kind == FRAME_LINK_NEIGHBOUR_REQUEST))
        return;
    if (!has_budget(&keeper->probes.budgets[vip]))
        return;
    switch (link->kind) {
    case FRAME_LINK_PROBE:
    case FRAME_LINK_REPLY:
        report_link_frame(keeper, vip, link);
        break;
    case FRAME_LINK_NEIGHBOUR_REQUEST:
        share_neighbour(keeper, vip, link->mac);
        break;
    case FRAME_LINK_NEIGHBOUR_REPLY:
        learn_neighbour(keeper, interface, link);
        break;
    case FRAME_LINK_ECHO_REQUEST:
        reply_to_echo(keeper, vip, link->mac);
        break;
    case FRAME_LINK_ECHO_REPLY:
        report_echo(keeper, vip, link);
        break;
    }
}

/* If the address is on another interface than the VIP's first address, the first is probed instead,
 * because peers do not know the MAC address of that other interface. */
void probe_start_one(struct keeper *keeper, unsigned vip, uint16_t index)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const unsigned wanted = section->address_first + index;

    if (index >= section->address_count || !can_probe(keeper, vip))
        return;
    if (section->mode == CONF_AVAILABLE)
        neighbours_check(keeper, interfaces_of_vip(keeper, vip));
    if (section->mode == CONF_AVAILABLE &&
        !neighbours_exist(keeper, interfaces_of_vip(keeper, vip)))
        send_link(keeper, vip, (struct frame_link){.kind = FRAME_LINK_NEIGHBOUR_REQUEST}, NULL);
    keeper->probes.verified_address[vip] =
        keeper->addresses[wanted].other_interface != 0 ? (uint16_t)wanted : 0;
    keeper->probes.verify_end_ns[vip] = clock_now_ns() + PROBE_REPLY_NS;
    sweep_start_one(&keeper->vips[vip].probe,
                    keeper->probes.verified_address[vip] != 0 ? 0 : index);
}

bool probe_virtual_mac(struct keeper *keeper, const struct lookup_entry *entry)
{
    const struct interface *interface = interfaces_of_vip(keeper, entry->vip);
    struct frame frame;

    if (clock_now_ns() >= keeper->probes.verify_end_ns[entry->vip])
        return false;
    keeper->probes.verify_end_ns[entry->vip] = 0;
    frame_probe(interface->mac, &entry->address, &frame);
    frame_set_destination(&frame, keeper->conf.vips[entry->vip].mac);
    return packet_send(keeper->packet_fd, interface->ifindex, &frame, 1) == 0;
}

void probe_step(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    const struct interface *interface = interfaces_of_vip(keeper, vip);
    struct sweep *sweep = &keeper->vips[vip].probe;
    struct frame frames[BATCH_ADDRESSES];
    const unsigned end = sweep_end(sweep, section->address_count);
    unsigned next = sweep->next;
    unsigned count = 0;

    for (; count < BATCH_ADDRESSES && next < end; next++)
        if (keeper->addresses[section->address_first + next].other_interface == 0)
            frame_probe(interface->mac, &keeper->conf.addresses[section->address_first + next],
                        &frames[count++]);
    if (clock_now_ns() - keeper->probes.began_ns[vip] >= PROBE_REPLY_NS)
        keeper->probes.began_ns[vip] = clock_now_ns();
    const int result = packet_send(keeper->packet_fd, interface->ifindex, frames, count);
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
