// SPDX-License-Identifier: MIT
/*
 * pinger: verifies routed VIPs through the router [SPEC E2]. A standby pings the VIP and the
 * holder, and reports the replies to its engine. The holder confirms each ping to its VIP, but only
 * to a configured node address.
 */
#include "watch/pinger.h"

#include "links/engine_link.h"
#include "state.h"

#include "common/clock.h"
#include "common/name.h"
#include "conf/routed.h"
#include "host/ping.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

/* Reading pauses after each batch, so that a flood cannot delay a deadline. */
#define READS_MAX      32
#define FLOOD_PAUSE_NS (20 * NS_PER_MS)

void pinger_open(struct pinger *pinger)
{
    for (unsigned i = 0; i < KEEPER_FAMILIES; i++) {
        pinger->fds[i] = ping_open(KEEPER_FAMILY(i));
        if (pinger->fds[i] < 0 && pinger->fds[i] != -EAFNOSUPPORT)
            log_info("cannot verify routed VIPs: no ICMP socket: %s", strerror(-pinger->fds[i]));
    }
    pinger->is_open = true;
}

[[nodiscard]] static int send_to(const struct keeper *keeper, const struct conf_address *to,
                                 const struct ping *ping)
{
    return ping_send(keeper->pinger.fds[to->family == AF_INET ? 0 : 1], to, ping);
}

void pinger_send(struct keeper *keeper, const struct ipc_message *request)
{
    const struct conf *conf = &keeper->conf;
    const struct conf_vip *vip = &conf->vips[request->vip];
    struct ping ping = {.kind = PING_TO_VIP, .address = request->address};

    if (!keeper->pinger.is_open || request->address >= vip->address_count ||
        request->node >= conf->node_count)
        return;
    if (keeper->addresses[vip->address_first + request->address].has_copy)
        return; /* this host would reply itself */
    ping.vip = name_id(vip->name);
    ping.standby = name_id(conf->nodes[keeper->self].name);
    ping.holder = name_id(conf->nodes[request->node].name);
    const struct conf_address *address = &conf->addresses[vip->address_first + request->address];
    /* A local send error is not the holder's fault. */
    if (send_to(keeper, address, &ping) < 0)
        return;
    ping.kind = PING_TO_HOLDER;
    address = lookup_node_address(&conf->nodes[request->node], address->family);
    if (address != nullptr)
        (void)send_to(keeper, address, &ping);
}

/* find_node() and find_vip() return the index for a name_id(), or -1. */
static int find_node(const struct conf *conf, uint32_t id)
{
    for (int i = 0; i < conf->node_count; i++)
        if (conf->nodes[i].address_count > 0 && name_id(conf->nodes[i].name) == id)
            return i;
    return -1;
}

static int find_vip(const struct conf *conf, uint32_t id)
{
    for (int i = 0; i < conf->vip_count; i++)
        if (conf_is_routed(conf->vips[i].interface) && name_id(conf->vips[i].name) == id)
            return i;
    return -1;
}

/* Sends the confirmation as an echo request: a stateful firewall would drop an unsolicited
 * reply. */
static void send_confirmation(const struct keeper *keeper, const struct conf_node *standby,
                              uint8_t family, struct ping ping)
{
    const struct conf_address *address = lookup_node_address(standby, family);

    ping.kind = PING_CONFIRMATION;
    (void)send_to(keeper, address != nullptr ? address : &standby->addresses[0], &ping);
}

/* Returns the enum ping_result to report, or 0 if the message is irrelevant to a standby. */
static uint16_t result_of(const struct ping *ping)
{
    if (ping->kind == PING_CONFIRMATION)
        return ping->is_reply ? 0 : PING_CONFIRMED;
    if (!ping->is_reply)
        return 0;
    return ping->kind == PING_TO_VIP ? PING_VIP_REPLIED : PING_NODE_REPLIED;
}

static void handle_ping(struct keeper *keeper, const struct ping *ping, uint8_t family)
{
    const int vip = find_vip(&keeper->conf, ping->vip);
    const int standby = find_node(&keeper->conf, ping->standby);
    const int holder = find_node(&keeper->conf, ping->holder);
    const struct ipc_message message = {.type = IPC_PINGED,
                                        .vip = (uint16_t)vip,
                                        .address = ping->address,
                                        .reason = result_of(ping),
                                        .node = (uint32_t)holder};

    if (vip < 0 || standby < 0 || holder < 0)
        return;
    if (holder == keeper->self && ping->kind == PING_TO_VIP && !ping->is_reply &&
        keeper->vips[vip].phase == VIP_HELD)
        send_confirmation(keeper, &keeper->conf.nodes[standby], family, *ping);
    else if (standby == keeper->self && message.reason != 0)
        engine_link_try_send(&keeper->engine, &message);
}

void pinger_watch(const struct pinger *pinger, struct loop *loop)
{
    for (unsigned i = 0; pinger->is_open && i < KEEPER_FAMILIES; i++)
        loop_watch_from(loop, pinger->fds[i], pinger->paused_until_ns);
}

static void read_pings(struct keeper *keeper, unsigned family)
{
    uint8_t bytes[128]; /* fits the longest IPv4 header plus PING_BYTES */
    struct ping ping;

    for (int reads = 0; reads < READS_MAX; reads++) {
        const ssize_t length = recv(keeper->pinger.fds[family], bytes, sizeof(bytes), 0);

        if (length < 0)
            return;
        if (ping_parse(bytes, (size_t)length, KEEPER_FAMILY(family), &ping))
            handle_ping(keeper, &ping, KEEPER_FAMILY(family));
    }
}

void pinger_read(struct keeper *keeper, const struct loop *loop)
{
    for (unsigned i = 0; keeper->pinger.is_open && i < KEEPER_FAMILIES; i++) {
        if (loop_events(loop, keeper->pinger.fds[i]) == 0)
            continue;
        read_pings(keeper, i);
        keeper->pinger.paused_until_ns = clock_now_ns() + FLOOD_PAUSE_NS;
    }
}

void pinger_drain(struct keeper *keeper)
{
    for (unsigned i = 0; keeper->pinger.is_open && i < KEEPER_FAMILIES; i++)
        if (keeper->pinger.fds[i] >= 0)
            read_pings(keeper, i);
}
