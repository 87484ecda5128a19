// SPDX-License-Identifier: MIT
/*
 * drain: handles an operator's drain and undrain requests. A request takes effect at once, and the
 * state process saves it for the next start.
 */
#include "state.h"

static void feed_core(struct engine *engine, uint64_t undrained)
{
    struct event event = {.type = EVENT_DRAIN,
                          .drain = {.all = engine->requests.drain.node,
                                    .vips = engine->requests.drain.vips,
                                    .undrained = undrained}};

    step_feed(engine, &event);
}

void drain_begin(struct engine *engine, const struct ipc_setup *setup)
{
    engine->requests.drain.node = setup->drained != 0;
    engine->requests.drain.vips = setup->drained_vips;
    engine->requests.drain.since = setup->drained_since_ms;
    engine->requests.drain.by = -1;
}

void drain_start(struct engine *engine)
{
    if (engine->requests.drain.node || engine->requests.drain.vips != 0)
        feed_core(engine, 0);
}

void drain_reconfigure(struct engine *engine, uint32_t replaced)
{
    if (!engine->requests.drain.node && engine->requests.drain.vips == 0)
        return;
    engine->requests.drain.vips &= ~replaced;
    state_link_store_drained(&engine->links.state, &engine->conf, engine->requests.drain.node,
                             engine->requests.drain.vips);
}

/* Returns why the request is refused, or nullptr. `vip` is -1 if `name` is empty or unknown. */
static const char *find_refusal(const struct engine *engine, bool drained, const char *name,
                                int vip)
{
    if (engine->status_only && engine->retry.ns != 0) {
        return "nothing to drain: this node is inactive because another host uses its name; see "
               "'vipgossip status'";
    }
    if (engine->status_only)
        return "nothing to drain: this host has no node address yet; see 'vipgossip status'";
    if (name[0] != '\0' && vip < 0)
        return CONTROL_NO_SUCH_VIP;
    if (name[0] != '\0' && !drained && engine->requests.drain.node)
        return "the whole node is drained: undrain it without naming a VIP";
    return nullptr;
}

static void set_drained(struct engine *engine, bool drained, int vip)
{
    if (vip < 0) {
        engine->requests.drain.node = drained;
        engine->requests.drain.vips = drained ? engine->requests.drain.vips : 0;
    } else if (drained) {
        engine->requests.drain.vips |= UINT32_C(1) << vip;
    } else {
        engine->requests.drain.vips &= ~(UINT32_C(1) << vip);
    }
}

const char *drain_set(struct engine *engine, const struct control_request *request)
{
    const bool drained = request->type == REQUEST_DRAIN;
    const char *name = request->name;
    int vip = name[0] != '\0' ? conf_vip_index(&engine->conf, name) : -1;
    const char *refusal = find_refusal(engine, drained, name, vip);

    if (refusal != nullptr)
        return refusal;
    if (drained && !engine->requests.drain.node &&
        (vip < 0 || (engine->requests.drain.vips >> vip & 1) == 0)) {
        engine->requests.drain.since = clock_wall_ms();
        engine->requests.drain.by = request->uid;
        connections_link_reset_left_behind(&engine->links.connections);
    }
    set_drained(engine, drained, vip);
    event_log_drain(engine, drained, vip >= 0 ? name : nullptr, request->uid);
    state_link_store_drained(&engine->links.state, &engine->conf, engine->requests.drain.node,
                             engine->requests.drain.vips);
    if (engine->running) {
        const uint64_t named = vip < 0 ? UINT64_MAX : UINT64_C(1) << vip;

        feed_core(engine, drained ? 0 : named);
    }
    return nullptr;
}
