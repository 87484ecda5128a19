// SPDX-License-Identifier: MIT
#include "state.h"

/* Limit on datagrams read before timeouts are processed; more than a receive buffer holds. */
#define READ_MAX 4096U
/* Limit on timer events per loop iteration. */
#define TIMERS_MAX 64U

void driver_start(struct engine *engine)
{
    engine->now = clock_now();
    core_init(engine->core, &engine->core_config, engine->now);
    engine->running = true;
    host_faults_sample_routes(&engine->diagnosis.host_faults);
    peering_start(engine);
    from_keeper_start(engine);
    drain_start(engine);
}

struct mono driver_deadline(const struct engine *engine)
{
    if (!engine->running || engine->step.ending)
        return MONO_NEVER;
    return mono_min(core_deadline(engine->core),
                    mono_min(engine->inputs.orphan_until, notify_scripts_deadline(engine)));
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
    keeper_link_read_all(&engine->links.keeper);
    udp_read_all(&engine->network.udp, READ_MAX);
    orphan_step(engine, reached);
    engine->now = mono_max(engine->now, reached);
    notify_scripts_step(engine);
    for (unsigned n = 0; n < TIMERS_MAX && engine->running && !engine->step.ending &&
                         mono_reached(reached, core_deadline(engine->core));
         n++) {
        struct event event = {.type = EVENT_TIMER};

        step_feed(engine, &event);
    }
}

void driver_on_datagram(void *arg, const uint8_t *bytes, size_t length)
{
    struct engine *engine = arg;
    struct event event = {.type = EVENT_MESSAGE, .message = &engine->inputs.message};

    send_due_heartbeat(engine);
    if (!peering_receive(engine, bytes, length) && !parcels_receive(engine, bytes, length) &&
        engine->running && !engine->step.ending &&
        wire_ingress(&engine->network.wire, engine->core, bytes, length, &engine->inputs.message) ==
            DROP_NONE) {
        keyprobe_receive(engine, bytes, length);
        step_feed(engine, &event);
    }
}

void driver_on_unreachable(void *arg, uint8_t peer, enum udp_refusal why)
{
    struct engine *engine = arg;
    struct event event = {.type = EVENT_UNREACHABLE, .unreachable = {.peer = peer}};

    symptoms_refused(&engine->diagnosis.symptoms, peer, why, clock_now());
    if (why == UDP_REFUSAL_PORT)
        step_feed(engine, &event);
}
