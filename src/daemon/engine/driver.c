// SPDX-License-Identifier: MIT
#include "internal.h"

#include <string.h>

#include "common/name.h"

/* Limit on datagrams read before timeouts are processed; more than a receive buffer holds. */
#define READ_MAX 4096U
/* Limit on timer events per loop iteration. */
#define TIMERS_MAX 64U
/* How long a holder waits for the VIP's network to return. */
#define NETWORK_WAIT_NS (2 * NS_PER_S)

/* An interface counts as up until the keeper reports otherwise. */
static bool is_up(const struct ipc_message *link)
{
    return link->reason == 0 || link->reason == IPC_LINK_UP;
}

void driver_start(struct engine *engine)
{
    engine->now = clock_now();
    core_init(engine->core, &engine->core_config, engine->now);
    engine->running = true;
    impairments_sample_routes(&engine->impairments);
    peering_start(engine);
    for (uint8_t vip = 0; vip < engine->core_config.vip_count; vip++) {
        struct event event = {.type = EVENT_LINK, .link = {.vip = vip, .up = false}};
        struct ipc_message *link = &engine->links[vip];

        if (link->reason == 0 && link->interface[0] == '\0') {
            /* prevents a claim before the keeper has found an interface */
            link->reason = IPC_LINK_NOWHERE;
        }
        if (!is_up(link))
            step_feed(engine, &event); /* the link went down before the core started */
        event = (struct event){.type = EVENT_MAC,
                               .frame = {.vip = vip, .bypassed_link = engine->bypassed_links[vip]}};
        memcpy(event.frame.mac, engine->macs[vip], sizeof event.frame.mac);
        step_feed(engine, &event);
        if ((engine->foreign_vips >> vip & 1) != 0) {
            event = (struct event){.type = EVENT_FRAME, .frame = {.vip = vip, .here = FRAME_HERE}};
            step_feed(engine, &event);
        }
    }
    for (uint8_t i = 0; i < engine->other_mac_count; i++) {
        struct event event = {.type = EVENT_OTHER_MAC};

        memcpy(event.frame.mac, engine->other_macs[i], sizeof event.frame.mac);
        step_feed(engine, &event);
    }
    drain_start(engine);
}

struct mono driver_deadline(const struct engine *engine)
{
    if (!engine->running || engine->ending)
        return MONO_NEVER;
    return mono_min(core_deadline(engine->core),
                    mono_min(engine->orphan_until, notifier_deadline(engine)));
}

/* Sends a due heartbeat before the next datagram is processed, so that a flood cannot delay it
 * [SPEC R10]. */
static void send_due_heartbeat(struct engine *engine)
{
    struct event event = {.type = EVENT_BEAT};

    if (engine->running && mono_reached(clock_now(), core_beat_deadline(engine->core)))
        step_feed(engine, &event);
}

/* Reads all queued datagrams before any peer can time out, and processes only the deadlines that
 * had passed before reading [SPEC R31]. A heartbeat that is due is sent first. */
void driver_on_timer(void *arg)
{
    struct engine *engine = arg;
    struct mono reached = clock_now();

    send_due_heartbeat(engine);
    if (!mono_reached(reached, driver_deadline(engine)))
        return; /* woken only for the heartbeat or the periodic work */
    keeper_link_read_all(&engine->keeper);
    udp_read_all(&engine->udp, READ_MAX);
    orphan_step(engine, reached);
    engine->now = mono_max(engine->now, reached);
    notifier_step(engine);
    for (unsigned n = 0; n < TIMERS_MAX && engine->running && !engine->ending &&
                         mono_reached(reached, core_deadline(engine->core));
         n++) {
        struct event event = {.type = EVENT_TIMER};

        step_feed(engine, &event);
    }
}

void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length)
{
    struct engine *engine = arg;
    struct event event = {.type = EVENT_MESSAGE, .message = &engine->message};

    send_due_heartbeat(engine);
    if (!peering_receive(engine, bytes, length) && !parcels_receive(engine, bytes, length) &&
        engine->running && !engine->ending &&
        wire_ingress(&engine->wire, engine->core, bytes, length, &engine->message) == DROP_NONE) {
        keyprobe_receive(engine, bytes, length);
        step_feed(engine, &event);
    }
}

void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why)
{
    struct engine *engine = arg;
    struct event event = {.type = EVENT_UNREACHABLE, .unreachable = {.peer = peer}};

    evidence_refused(&engine->evidence, peer, why, clock_now());
    if (why == UDP_REFUSAL_PORT)
        step_feed(engine, &event);
}

/* Finds the check that a message refers to. Returns false if a reload has since replaced it. */
static bool find_check(const struct engine *engine, const char *name, uint32_t generation,
                       uint8_t *ret)
{
    const int check = conf_check_index(&engine->conf, name);

    *ret = (uint8_t)check;
    return check >= 0 && generation >= engine->checks[check].since;
}

void driver_on_result(void *arg, const struct ipc_result *result)
{
    struct engine *engine = arg;
    struct event event = {.type = EVENT_CHECK,
                          .check = {.passed = result->outcome == IPC_OUTCOME_OK,
                                    .is_final = result->outcome == IPC_OUTCOME_GONE}};

    if (!find_check(engine, result->check, result->generation, &event.check.check))
        return;
    struct check_status *note = &engine->checks[event.check.check];
    note->heard = true;
    note->is_error = result->outcome == IPC_OUTCOME_ERROR;
    note->heard_at = clock_now();
    memcpy(note->detail, result->detail, sizeof note->detail);
    if (result->outcome != IPC_OUTCOME_UNKNOWN)
        step_feed(engine, &event);
}

static void feed_swarm(struct engine *engine)
{
    struct event event = {.type = EVENT_SWARM,
                          .swarm = {.check = engine->swarm_check, .report = &engine->swarm}};

    step_feed(engine, &event);
}

void driver_on_swarm(void *arg, const struct ipc_swarm *swarm)
{
    struct engine *engine = arg;
    uint8_t check;

    if (!find_check(engine, swarm->check, swarm->generation, &check))
        return;
    engine->swarm_check = check;
    engine->swarm = (struct swarm_report){.own_key = swarm->own_key,
                                          .is_current = swarm->is_current != 0,
                                          .index = swarm->index,
                                          .count = (uint16_t)swarm->count};
    memcpy(engine->swarm.exceptions, swarm->exceptions, sizeof engine->swarm.exceptions);
    feed_swarm(engine);
    peering_on_swarm(engine, swarm);
    redundancy_set_stack(&engine->redundancy, &swarm->stack);
}

/* Reports a change of a VIP's service. The core does not act on such changes. */
static void report_service(struct engine *engine, uint8_t vip, enum reason reason)
{
    const struct vip_view view = engine_vip(engine, vip);

    report_change(engine, &(struct change){.type = CHANGE_VIP,
                                           .vip = vip,
                                           .node = NODE_NONE,
                                           .from = (uint8_t)view.state,
                                           .to = (uint8_t)view.state,
                                           .reason = reason});
}

void driver_on_service(void *arg, const struct ipc_service *service)
{
    struct engine *engine = arg;
    const uint32_t id = name_id(service->vip);
    const int vip = conf_vip_index(&engine->conf, service->vip);

    if (vip < 0 || !engine->running)
        return;
    struct service_status *note = &engine->services[vip];
    const bool failed = note->vip == id && note->state == IPC_SERVICE_FAILED;
    *note = (struct service_status){.vip = id, .state = service->state};
    memcpy(note->detail, service->detail, sizeof note->detail);
    if (service->state == IPC_SERVICE_FAILED && !failed)
        report_service(engine, (uint8_t)vip, REASON_SERVICE_FAILED);
    else if (service->state == IPC_SERVICE_STARTING && failed)
        note->state = IPC_SERVICE_FAILED; /* a retry counts as failed until it succeeds */
    else if (service->state == IPC_SERVICE_STARTED && failed)
        report_service(engine, (uint8_t)vip, REASON_SERVICE_STARTED);
}

void driver_lose_swarm(struct engine *engine)
{
    if (engine->swarm.is_current) {
        engine->swarm = (struct swarm_report){.own_key = engine->swarm.own_key};
        feed_swarm(engine);
    }
}

static void note_route(struct engine *engine, const struct ipc_message *message)
{
    const struct conf_vip *vip = &engine->conf.vips[message->vip];

    if (message->address < vip->route_count)
        engine->routes[vip->route_first + message->address] = message->error;
}

/* Returns true if this node keeps a VIP whose network it has lost. A DHCP client may bring the
 * network back soon. And without a standby, another route may still reach some clients. */
static bool holds_without_network(const struct engine *engine, uint8_t vip, struct mono since)
{
    return engine->links[vip].reason == IPC_LINK_NOWHERE && engine->running &&
           engine_vip(engine, vip).state == VIP_HOLDING &&
           (mono_elapsed(clock_now(), since) < NETWORK_WAIT_NS ||
            core_view_standbys(engine->core, vip).ready == 0);
}

/* Stores the state of a VIP's interface, and tells the core if it has gone up or down. */
static void update_link(struct engine *engine, uint8_t vip, struct ipc_message link)
{
    struct mono *stranded = &engine->no_network_since[vip];
    const bool was_up = is_up(&engine->links[vip]) || stranded->ns != 0;
    const struct mono since = stranded->ns != 0 ? *stranded : clock_now();
    struct event event = {.type = EVENT_LINK, .link = {.vip = vip}};

    engine->links[vip] = link;
    engine->has_changed = true;
    *stranded = was_up && holds_without_network(engine, vip, since) ? since : (struct mono){0};
    event.link.up = is_up(&link) || stranded->ns != 0;
    if (event.link.up == was_up)
        return;
    engine->link_changed[vip] = clock_now();
    if (event.link.up) {
        peering_on_link(engine);
    } else {
        /* The kernel may report a lost carrier a second late, after the holder seemed dead. */
        engine->evidence.dropouts[vip].is_open = false;
    }
    step_feed(engine, &event);
}

void driver_every_second(struct engine *engine)
{
    if (engine->running)
        impairments_sample_routes(&engine->impairments);
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        if (engine->no_network_since[vip].ns != 0)
            update_link(engine, vip, engine->links[vip]);
}

void driver_on_keeper(void *arg, const struct ipc_message *message)
{
    struct engine *engine = arg;
    struct event event;

    if (message->type == IPC_LOST && message->reason == IPC_LOST_DEADLINE)
        keeper_link_awake(&engine->keeper);
    if (!engine->running && message->type == IPC_STOP) {
        /* no address was held, so the peers need not be told */
        keeper_link_stopped(&engine->keeper);
        step_end(engine, 0);
        return;
    }
    if (impairments_on_keeper(&engine->impairments, message))
        return;
    if (message->type == IPC_SWITCHED) {
        memset(engine->routes, 0, sizeof engine->routes);
        memset(engine->mac_status, 0, sizeof engine->mac_status);
        reload_on_switched(engine);
        return;
    }
    if (message->type == IPC_VIRTUAL_MAC) {
        engine->mac_status[message->vip] = (struct mac_status){message->reason, message->error};
        return;
    }
    if (message->type == IPC_ROUTE) {
        note_route(engine, message);
        return;
    }
    if (!keeper_link_to_event(&engine->keeper, message, &event))
        return;
    if (event.type == EVENT_LINK) {
        connections_link_set_interface(&engine->connections, event.link.vip, message->interface);
        update_link(engine, event.link.vip, *message);
        return;
    }
    if (event.type == EVENT_FRAME && event.frame.here != FRAME_ELSEWHERE) {
        engine->foreign_vips &= ~(UINT32_C(1) << event.frame.vip);
        engine->foreign_vips |= (uint32_t)(event.frame.here == FRAME_HERE) << event.frame.vip;
    } else if (event.type == EVENT_FRAME) {
        event.frame.address =
            (uint16_t)(message->address - engine->conf.vips[message->vip].address_first);
    }
    if (event.type == EVENT_MAC && !engine->running) {
        memcpy(engine->macs[event.frame.vip], event.frame.mac, sizeof event.frame.mac);
        engine->bypassed_links[event.frame.vip] = event.frame.bypassed_link;
    }
    if (event.type == EVENT_OTHER_MAC && !engine->running && engine->other_mac_count < OTHER_MACS) {
        memcpy(engine->other_macs[engine->other_mac_count++], event.frame.mac,
               sizeof event.frame.mac);
    }
    step_feed(engine, &event);
}
