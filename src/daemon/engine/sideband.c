// SPDX-License-Identifier: MIT
#include "internal.h"

#include <string.h>

#include "log/log.h"
#include "wire/parcel.h"

_Static_assert(IPC_PARCEL_MAX <= WIRE_PARCEL_MAX, "a parcel fits into a datagram");

static void on_report(void *arg, struct event *event)
{
    struct engine *engine = arg;
    const uint8_t vip = event->preserved.vip;

    /* A reload may have removed the VIP that the report is about. */
    if (vip < engine->core_config.vip_count &&
        engine->core_config.vips[vip].id == engine->connections.orders[vip].vip_id)
        step_feed(engine, event);
}

void parcels_send(void *arg, const struct ipc_preserve_parcel *parcel)
{
    struct engine *engine = arg;
    const struct wire_parcel contents = {parcel->node, {parcel->bytes, parcel->length}};
    struct datagram datagram;

    if (engine->running && wire_seal_parcel(&engine->wire, engine->core, &contents, &datagram))
        (void)udp_send(&engine->udp, parcel->node, &datagram);
}

static void on_invalid(void *arg)
{
    const struct engine *engine = arg;

    log_error(
        "invalid message from the conns process; exiting so that the daemon can be restarted");
    parent_link_request(&engine->parent, IPC_PARENT_RESTART);
}

int parcels_open(struct engine *engine, int fd)
{
    const struct connections_link_handlers handlers = {on_report, parcels_send,
                                                       egress_link_on_counts, on_invalid, engine};

    return connections_link_open(&engine->connections, &engine->loop, fd, &handlers);
}

bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length)
{
    const struct keyring_span datagram = {bytes, length};
    struct wire_parcel opened;
    struct ipc_preserve_parcel parcel;

    if (!wire_is_parcel(bytes, length))
        return false;
    if (engine->running &&
        wire_open_parcel(&engine->wire, engine->core, datagram, &opened) == DROP_NONE &&
        opened.contents.length <= sizeof parcel.bytes) {
        parcel.type = IPC_PRESERVE_PARCEL;
        parcel.node = opened.peer;
        parcel.unused = 0;
        parcel.length = (uint16_t)opened.contents.length;
        memcpy(parcel.bytes, opened.contents.bytes, opened.contents.length);
        if (!inventories_receive(&engine->pools.inventories, &parcel))
            connections_link_parcel(&engine->connections, &parcel);
    }
    return true;
}

void parcels_step(struct engine *engine)
{
    struct connections_link *link = &engine->connections;

    if ((link->deferred | link->unsent) == 0)
        return;
    EACH_BIT (vip, connections_link_due(link, clock_now()))
        keeper_link_remove(&engine->keeper, vip);
}

/* Returns the id for this round of key probes. The core uses timestamps as ids for its own probes,
 * so it ignores replies with these huge values. */
static uint64_t probe_id(const struct keyprobe *keyprobe)
{
    return UINT64_MAX - keyprobe->round;
}

static uint64_t peer_mask(const struct engine *engine)
{
    return conf_nodes(&engine->conf) & ~(UINT64_C(1) << engine->core_config.self);
}

static void begin_round(struct engine *engine, bool with_second)
{
    engine->keyprobe = (struct keyprobe){.round = engine->keyprobe.round + 1};
    if (!engine->running || engine->ending || (with_second && engine->wire.keyring.generations < 2))
        return;
    EACH_BIT (node, peer_mask(engine)) {
        const struct wire_key_probe probe = {
            .peer = node, .with_second = with_second, .id = probe_id(&engine->keyprobe)};
        struct datagram datagram = {0};

        wire_seal_key_probe(&engine->wire, &probe, &datagram);
        (void)udp_send(&engine->udp, probe.peer, &datagram);
    }
}

void keyprobe_request(void *arg, const char *which, struct pack *pack)
{
    struct engine *engine = arg;
    const struct keyring *keyring = &engine->wire.keyring;
    const bool with_second = strcmp(which, CONTROL_KEY_SECOND) == 0;

    if (with_second || strcmp(which, CONTROL_KEY_FIRST) == 0)
        begin_round(engine, with_second);
    pack_map(pack);
    pack_key_map(pack, "ids");
    for (unsigned i = 0; i < keyring->generations; i++)
        pack_key_uint(pack, i == 0 ? CONTROL_KEY_FIRST : CONTROL_KEY_SECOND, keyring->key_id[i]);
    pack_end(pack);
    pack_key_map(pack, "replies");
    EACH_BIT (node, engine->keyprobe.replied & peer_mask(engine)) {
        const bool uses_first = (engine->keyprobe.use_first >> node & 1) != 0;

        pack_key_text(pack, engine->conf.nodes[node].name,
                      uses_first ? CONTROL_KEY_FIRST : CONTROL_KEY_SECOND);
    }
    pack_end(pack);
    pack_end(pack);
}

void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length)
{
    struct keyprobe *keyprobe = &engine->keyprobe;
    const uint8_t peer = engine->message.peer;

    if (engine->message.reply != probe_id(keyprobe))
        return;
    keyprobe->replied |= UINT64_C(1) << peer;
    if (wire_used_first_key(&engine->wire, peer, (struct keyring_span){bytes, length}))
        keyprobe->use_first |= UINT64_C(1) << peer;
}

_Static_assert(WIRE_WILL_MAX <= IPC_WILL_BYTES_MAX, "a last will fits into its message");

void will_compose(void *arg, uint8_t node, struct ipc_will *ret)
{
    const struct engine *engine = arg;
    struct record record;
    struct datagram datagram;

    core_will(engine->core, &record);
    wire_will(&engine->wire, &record, node, &datagram);
    ret->length = datagram.length;
    memcpy(ret->bytes, datagram.bytes, datagram.length);
}

void will_refresh(struct engine *engine, uint64_t nodes)
{
    keeper_link_send_wills(&engine->keeper, nodes & peer_mask(engine));
}
