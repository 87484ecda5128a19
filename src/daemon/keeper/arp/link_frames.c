// SPDX-License-Identifier: MIT
/*
 * link_frames: the messages that daemons exchange on a VIP's link, in the padding of ARP requests
 * [SPEC R74]. A link probe is answered only while the holder's engine runs. Any keeper answers an
 * echo request.
 */
#include "arp/link_frames.h"

#include "arp/neighbours.h"
#include "base/interfaces.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "state.h"
#include "switch_port/port_security.h"
#include "switch_port/switch_port.h"

#include "common/bytes.h"
#include "common/clock.h"
#include "common/name.h"
#include "log/log.h"

#include <string.h>
#include <sys/socket.h>

/* Rate limit per VIP for link probes and replies passed to the engine. */
#define BUDGET_FRAMES 64U
#define BUDGET_NS     (50 * NS_PER_MS)

/* A port test is postponed by this long if the ARP budget has no room for it. */
#define TEST_RETRY_NS (100 * NS_PER_MS)

/* Returns the id that a frame carries. An echo carries the cluster's id, because it tests the link,
 * on which two nodes may have different VIPs. */
static uint32_t subject_of(const struct keeper *keeper, unsigned vip, enum frame_link_kind kind)
{
    const bool is_echo = kind == FRAME_LINK_ECHO_REQUEST || kind == FRAME_LINK_ECHO_REPLY;

    return name_id(is_echo ? keeper->conf.cluster : keeper->conf.vips[vip].name);
}

struct envelope {
    enum sender_purpose purpose;
    const uint8_t *to; /* nullptr: all hosts */
};

/* Errors are ignored, since requests repeat. */
static void send_in(struct keeper *keeper, unsigned vip, struct frame_link link,
                    struct envelope envelope)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    struct frame frame;

    if (!interface->ethernet || interface->ifindex == 0)
        return;
    link.vip = subject_of(keeper, vip, link.kind);
    sender_build_link(switch_port_sender(keeper, interface), envelope.purpose, link, &frame);
    if (envelope.to != nullptr)
        frame_set_destination(&frame, envelope.to);
    (void)switch_port_send(keeper, interface, &frame, 1);
}

void link_frames_send(struct keeper *keeper, unsigned vip, struct frame_link link,
                      const uint8_t *to)
{
    send_in(keeper, vip, link, (struct envelope){SENDER_FOR_VIP, to});
}

void link_frames_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac)
{
    if (vip_may_announce(&keeper->vips[vip], clock_now_ns()))
        link_frames_send(keeper, vip, (struct frame_link){.kind = FRAME_LINK_REPLY}, mac);
}

/* Reads the neighbours' frames too, which echoes would otherwise crowd out. */
void link_frames_echo(struct keeper *keeper, unsigned vip)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);

    neighbours_read(keeper, interface);
    link_frames_send(keeper, vip, (struct frame_link){.kind = FRAME_LINK_ECHO_REQUEST}, nullptr);
    port_security_prompt(&interface->port.test, clock_now_ns() + PROBE_REPLY_NS);
}

static uint64_t next_test_ns(const struct keeper *keeper, unsigned vip)
{
    const struct interface *interface = &keeper->interfaces[keeper->interface_of[vip]];
    const bool can_test = switch_port_may_have_peer(keeper) &&
                          keeper->conf.vips[vip].address_count > 0 && interface->up &&
                          interface->listen_fds[0] >= 0;

    return can_test ? interface->port.test.next_ns : CLOCK_NEVER_NS;
}

void link_frames_test_ports(struct keeper *keeper)
{
    const struct frame_link echo = {.kind = FRAME_LINK_ECHO_REQUEST};
    const uint64_t now_ns = clock_now_ns();

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        struct interface *interface = interfaces_of_vip(keeper, vip);

        if (now_ns < next_test_ns(keeper, vip))
            continue;
        if (!switch_port_has_room(keeper, interface, SWITCH_PORT_ROUTINE_ROOM)) {
            interface->port.test.next_ns = now_ns + TEST_RETRY_NS;
            continue;
        }
        send_in(keeper, vip, echo, (struct envelope){SENDER_ANONYMOUS, nullptr});
        if (port_security_attempt(&interface->port.test, now_ns) &&
            switch_port_sender(keeper, interface)->ipv4_count > 0)
            send_in(keeper, vip, echo, (struct envelope){SENDER_PAST_FILTER, nullptr});
    }
}

uint64_t link_frames_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = CLOCK_NEVER_NS;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        next_ns = span_min(next_ns, next_test_ns(keeper, vip));
    return next_ns;
}

static bool holds_any(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase == VIP_HELD)
            return true;
    return false;
}

/* A request shows that a peer could answer this node's test. An ordinary one also shows that the
 * peer suspects a filter, which this port may have too. Only a holder needs that hint, because a
 * standby would notice the filter when it verifies the VIP. If all nodes took the hint, each would
 * have to answer all others at once. */
static void reply_to_echo(struct keeper *keeper, unsigned vip, const struct frame_link *request)
{
    struct port_security *test = &interfaces_of_vip(keeper, vip)->port.test;
    const bool is_ordinary = bytes_get32(request->sender) != 0;
    struct frame_link link = {.kind = FRAME_LINK_ECHO_REPLY, .rank = is_ordinary};

    bytes_put(link.neighbour, sizeof(link.neighbour),
              name_id(keeper->conf.nodes[keeper->self].name));
    if (is_ordinary)
        send_in(keeper, vip, link, (struct envelope){SENDER_PAST_FILTER, request->mac});
    else
        link_frames_send(keeper, vip, link, request->mac);
    if ((is_ordinary && holds_any(keeper)) || test->result == SENDER_PORT_UNTESTED)
        port_security_prompt(test, clock_now_ns());
}

static void handle_echo_reply(struct keeper *keeper, unsigned vip, const struct frame_link *link)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const bool was_filtered = interface->port.test.result == SENDER_PORT_FILTERED;

    port_security_note_reply(&interface->port.test, link->rank != 0, clock_now_ns());
    if (was_filtered != (interface->port.test.result == SENDER_PORT_FILTERED))
        log_info("%s: the network %s ARP probes from 0.0.0.0%s", interface->name,
                 was_filtered ? "passes" : "drops",
                 was_filtered ? " again" : "; probing from this host's address");
    engine_link_try_send(&keeper->engine,
                         &(struct ipc_message){.type = IPC_ECHOED,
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
                                  .rank = is_probe ? link->rank : 0};

    memcpy(message.mac, link->mac, sizeof(message.mac));
    engine_link_try_send(&keeper->engine, &message);
}

/* Sends a standby one host on the link that it can probe. The holder has seen the VIP's
 * clients, while a recently started standby may know no hosts. */
static void share_neighbour(struct keeper *keeper, unsigned vip, const uint8_t *to)
{
    struct interface *interface = interfaces_of_vip(keeper, vip);
    const struct neighbour *host = &interface->neighbours.hosts[0];
    struct frame_link link = {.kind = FRAME_LINK_NEIGHBOUR_REPLY};

    if (interface->neighbours.count > 0 && host->misses == 0) {
        memcpy(link.neighbour, host->binding.address.bytes, sizeof(link.neighbour));
        memcpy(link.neighbour_mac, host->binding.mac, FRAME_MAC_BYTES);
        link_frames_send(keeper, vip, link, to);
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

void link_frames_handle(struct keeper *keeper, struct interface *interface,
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
    if (!has_budget(&keeper->link_budgets[vip]))
        return;
    neighbours_read(keeper, interface);
    neighbours_forget(interface, link->mac); /* a peer may have an address that is in no record */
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
        reply_to_echo(keeper, vip, link);
        break;
    case FRAME_LINK_ECHO_REPLY:
        handle_echo_reply(keeper, vip, link);
        break;
    }
}
