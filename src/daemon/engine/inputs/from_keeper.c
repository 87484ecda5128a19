// SPDX-License-Identifier: MIT
/* from_keeper: the keeper's reports on addresses, interfaces, routes and frames. */
#include "state.h"

#include <string.h>

/* How long a holder waits for the VIP's network to return. */
#define NETWORK_WAIT_NS (2 * NS_PER_S)

void from_keeper_start(struct engine *engine)
{
    for (uint8_t vip = 0; vip < engine->core_config.vip_count; vip++) {
        struct event event = {.type = EVENT_LINK, .link = {.vip = vip, .up = false}};
        struct ipc_message *link = &engine->inputs.interfaces[vip];

        if (link->reason == 0 && link->interface[0] == '\0') {
            /* prevents a claim before the keeper has found an interface */
            link->reason = IPC_LINK_NOWHERE;
        }
        if (!engine_has_link(engine, vip))
            step_feed(engine, &event); /* the link went down before the core started */
        event = (struct event){
            .type = EVENT_MAC,
            .frame = {.vip = vip, .bypassed_link = engine->inputs.bypassed_links[vip]}};
        memcpy(event.frame.mac, engine->inputs.macs[vip], sizeof event.frame.mac);
        step_feed(engine, &event);
        if ((engine->inputs.foreign_vips >> vip & 1) != 0) {
            event = (struct event){.type = EVENT_FRAME, .frame = {.vip = vip, .here = FRAME_HERE}};
            step_feed(engine, &event);
        }
    }
    for (uint8_t i = 0; i < engine->inputs.other_mac_count; i++) {
        struct event event = {.type = EVENT_OTHER_MAC};

        memcpy(event.frame.mac, engine->inputs.other_macs[i], sizeof event.frame.mac);
        step_feed(engine, &event);
    }
}

static void note_route(struct engine *engine, const struct ipc_message *message)
{
    const struct conf_vip *vip = &engine->conf.vips[message->vip];

    if (message->address < vip->route_count)
        engine->inputs.routes[vip->route_first + message->address] = message->error;
}

/* Returns true if this node keeps a VIP whose network it has lost. A DHCP client may bring the
 * network back soon. And without a standby, another route may still reach some clients. */
static bool holds_without_network(const struct engine *engine, uint8_t vip, struct mono since)
{
    return engine->inputs.interfaces[vip].reason == IPC_LINK_NOWHERE && engine->running &&
           engine_vip(engine, vip).state == VIP_HOLDING &&
           (mono_elapsed(clock_now(), since) < NETWORK_WAIT_NS ||
            core_view_standbys(engine->core, vip).ready == 0);
}

/* Stores the state of a VIP's interface, and tells the core if it has gone up or down. */
static void update_link(struct engine *engine, uint8_t vip, struct ipc_message link)
{
    struct mono *stranded = &engine->inputs.no_network_since[vip];
    const bool was_up = engine_has_link(engine, vip) || stranded->ns != 0;
    const struct mono since = stranded->ns != 0 ? *stranded : clock_now();
    struct event event = {.type = EVENT_LINK, .link = {.vip = vip}};

    engine->inputs.interfaces[vip] = link;
    engine->has_changed = true;
    *stranded = was_up && holds_without_network(engine, vip, since) ? since : (struct mono){};
    event.link.up = engine_has_link(engine, vip) || stranded->ns != 0;
    if (event.link.up == was_up)
        return;
    engine->inputs.link_changed[vip] = clock_now();
    if (event.link.up) {
        peering_on_link(engine);
    } else {
        /* The kernel may report a lost carrier a second late, after the holder seemed dead. */
        engine->diagnosis.symptoms.dropouts[vip].is_open = false;
    }
    step_feed(engine, &event);
}

void from_keeper_every_second(struct engine *engine)
{
    if (engine->running)
        host_faults_sample_routes(&engine->diagnosis.host_faults);
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        if (engine->inputs.no_network_since[vip].ns != 0)
            update_link(engine, vip, engine->inputs.interfaces[vip]);
}

void from_keeper_message(void *arg, const struct ipc_message *message)
{
    struct engine *engine = arg;
    struct event event;

    if (message->type == IPC_LOST && message->reason == IPC_LOST_DEADLINE)
        keeper_link_awake(&engine->links.keeper);
    if (!engine->running && message->type == IPC_STOP) {
        /* no address was held, so the peers need no notice */
        keeper_link_stopped(&engine->links.keeper);
        step_end(engine, 0);
        return;
    }
    if (host_faults_on_keeper(&engine->diagnosis.host_faults, message))
        return;
    if (message->type == IPC_SWITCHED) {
        memset(engine->inputs.routes, 0, sizeof engine->inputs.routes);
        memset(engine->inputs.mac_status, 0, sizeof engine->inputs.mac_status);
        reload_on_switched(engine);
        return;
    }
    if (message->type == IPC_VIRTUAL_MAC) {
        engine->inputs.mac_status[message->vip] =
            (struct mac_status){message->reason, message->error};
        return;
    }
    if (message->type == IPC_ROUTE) {
        note_route(engine, message);
        return;
    }
    if (!keeper_link_to_event(&engine->links.keeper, message, &event))
        return;
    if (event.type == EVENT_LINK) {
        connections_link_set_interface(&engine->links.connections, event.link.vip,
                                       message->interface);
        update_link(engine, event.link.vip, *message);
        return;
    }
    if (event.type == EVENT_FRAME && event.frame.here != FRAME_ELSEWHERE) {
        engine->inputs.foreign_vips &= ~(UINT32_C(1) << event.frame.vip);
        engine->inputs.foreign_vips |= (uint32_t)(event.frame.here == FRAME_HERE)
                                       << event.frame.vip;
    } else if (event.type == EVENT_FRAME) {
        event.frame.address =
            (uint16_t)(message->address - engine->conf.vips[message->vip].address_first);
    }
    if (event.type == EVENT_MAC && !engine->running) {
        memcpy(engine->inputs.macs[event.frame.vip], event.frame.mac, sizeof event.frame.mac);
        engine->inputs.bypassed_links[event.frame.vip] = event.frame.bypassed_link;
    }
    if (event.type == EVENT_OTHER_MAC && !engine->running &&
        engine->inputs.other_mac_count < OTHER_MACS) {
        memcpy(engine->inputs.other_macs[engine->inputs.other_mac_count++], event.frame.mac,
               sizeof event.frame.mac);
    }
    step_feed(engine, &event);
}
