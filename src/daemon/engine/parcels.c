// SPDX-License-Identifier: MIT
#include "parcels.h"

#include <string.h>

#include "log/log.h"
#include "step.h"
#include "wire/parcel.h"

_Static_assert(IPC_PARCEL_MAX <= WIRE_PARCEL_MAX, "a parcel fits into a datagram");

static void on_report(void *arg, struct event *event)
{
    struct engine *engine = arg;
    const uint8_t vip = event->kept.vip;

    /* A reload may have removed the VIP since its last order. */
    if (vip < engine->core_config.vip_count &&
        engine->core_config.vips[vip].id == engine->connections.orders[vip].vip_id) {
        step_feed(engine, event);
    }
}

static void on_parcel(void *arg, const struct ipc_keep_parcel *parcel)
{
    struct engine *engine = arg;
    const struct wire_parcel contents = {parcel->node, {parcel->bytes, parcel->length}};
    struct datagram datagram;

    if (engine->running && wire_seal_parcel(&engine->wire, engine->core, &contents, &datagram)) {
        (void)udp_send(&engine->udp, parcel->node, &datagram);
    }
}

static void on_invalid(void *arg)
{
    const struct engine *engine = arg;

    log_error(
        "invalid message from the conns process; exiting so that the daemon can be restarted");
    parent_link_ask_for_restart(&engine->parent);
}

int parcels_open(struct engine *engine, int fd)
{
    const struct connections_link_handlers handlers = {on_report, on_parcel, on_invalid, engine};

    return connections_link_open(&engine->connections, &engine->loop, fd, &handlers);
}

bool parcels_receive(struct engine *engine, const uint8_t *bytes, size_t length)
{
    const struct keyring_span datagram = {bytes, length};
    struct wire_parcel opened;
    struct ipc_keep_parcel parcel;

    if (!wire_is_parcel(bytes, length)) {
        return false;
    }
    if (engine->running &&
        wire_open_parcel(&engine->wire, engine->core, datagram, &opened) == DROP_NONE &&
        opened.contents.length <= sizeof parcel.bytes) {
        parcel.type = IPC_KEEP_PARCEL;
        parcel.node = opened.peer;
        parcel.length = (uint16_t)opened.contents.length;
        memcpy(parcel.bytes, opened.contents.bytes, opened.contents.length);
        connections_link_parcel(&engine->connections, &parcel);
    }
    return true;
}

void parcels_step(struct engine *engine)
{
    struct connections_link *link = &engine->connections;

    if ((link->deferred | link->unsent) == 0) {
        return;
    }
    for (uint32_t due = connections_link_due(link, clock_now()); due != 0; due &= due - 1) {
        keeper_link_remove(&engine->keeper, (uint8_t)__builtin_ctz(due));
    }
}
