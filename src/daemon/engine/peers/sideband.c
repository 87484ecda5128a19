// SPDX-License-Identifier: MIT
#include "state.h"

#include <string.h>

#include "log/log.h"
#include "wire/parcel.h"

static_assert(IPC_PARCEL_MAX <= WIRE_PARCEL_MAX, "a parcel fits into a datagram");

static void on_report(void *arg, struct event *event)
{
    struct engine *engine = arg;
    const uint8_t vip = event->preserved.vip;

    /* A reload may have removed the VIP that the report is about. */
    if (vip < engine->core_config.vip_count &&
        engine->core_config.vips[vip].id == engine->links.connections.orders[vip].vip_id)
        step_feed(engine, event);
}

void parcels_send(void *arg, const struct ipc_preserve_parcel *parcel)
{
    struct engine *engine = arg;
    const struct wire_parcel contents = {parcel->node, {parcel->bytes, parcel->length}};
    struct datagram datagram;

    if (engine->running &&
        wire_seal_parcel(&engine->network.wire, engine->core, &contents, &datagram))
        (void)udp_send(&engine->network.udp, parcel->node, &datagram);
}

static void on_invalid(void *arg)
{
    const struct engine *engine = arg;

    log_error(
        "invalid message from the conns process; exiting so that the daemon can be restarted");
    parent_link_request(&engine->links.parent, IPC_PARENT_RESTART);
}

int parcels_open(struct engine *engine, int fd)
{
    const struct connections_link_handlers handlers = {on_report, parcels_send,
                                                       egress_link_on_counts, on_invalid, engine};

    return connections_link_open(&engine->links.connections, &engine->loop, fd, &handlers);
}

bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length)
{
    const struct keyring_span datagram = {bytes, length};
    struct wire_parcel opened;
    struct ipc_preserve_parcel parcel;

    if (!wire_is_parcel(bytes, length))
        return false;
    if (engine->running &&
        wire_open_parcel(&engine->network.wire, engine->core, datagram, &opened) == DROP_NONE &&
        opened.contents.length <= sizeof parcel.bytes) {
        parcel.type = IPC_PRESERVE_PARCEL;
        parcel.node = opened.peer;
        parcel.unused = 0;
        parcel.length = (uint16_t)opened.contents.length;
        memcpy(parcel.bytes, opened.contents.bytes, opened.contents.length);
        if (!inventories_receive(&engine->pools.inventories, &parcel))
            connections_link_parcel(&engine->links.connections, &parcel);
    }
    return true;
}

void parcels_step(struct engine *engine)
{
    struct connections_link *link = &engine->links.connections;

    if ((link->deferred | link->unsent) == 0)
        return;
    EACH_BIT (vip, connections_link_due(link, clock_now()))
        keeper_link_remove(&engine->links.keeper, vip);
}

static_assert(WIRE_WILL_MAX <= IPC_WILL_BYTES_MAX, "a last will fits into its message");

void will_compose(void *arg, uint8_t node, struct ipc_will *ret)
{
    const struct engine *engine = arg;
    struct record record;
    struct datagram datagram;

    core_will(engine->core, &record);
    wire_will(&engine->network.wire, &record, node, &datagram);
    ret->length = datagram.length;
    memcpy(ret->bytes, datagram.bytes, datagram.length);
}

void will_refresh(struct engine *engine, uint64_t nodes)
{
    keeper_link_send_wills(&engine->links.keeper, nodes & engine_peers(engine));
}
