// SPDX-License-Identifier: MIT
/* isolation: decides whether the silence of other nodes may be this node's own fault. */
#include "state.h"

bool isolation_hears_a_peer(const struct engine *engine)
{
    EACH_BIT (node, engine_peers(engine))
        if (engine_is_live(engine, node))
            return true;
    return false;
}

static bool cannot_tell(const struct verdict_state *verdict)
{
    return verdict->value == VERDICT_UNKNOWN && verdict->cause != CAUSE_STARTING &&
           verdict->cause != CAUSE_CONTAINER_STARTING && verdict->cause != CAUSE_ADDED_LOCALLY &&
           verdict->cause != CAUSE_MIGRATING;
}

bool isolation_is_possible(const struct engine *engine)
{
    if (!engine->running || isolation_hears_a_peer(engine))
        return false;
    EACH_BIT (vip, conf_vips(&engine->conf))
        if (cannot_tell(&engine->diagnosis.verdicts[vip]))
            return true;
    return !core_is_starting(engine->core) && verdict_lost_all_at_once(engine->core);
}

/* Returns true if this node's own network has been down since it last heard the VIP's holder. */
static bool was_unplugged(const struct engine *engine, uint8_t vip, uint8_t holder)
{
    const unsigned link = engine->inputs.interfaces[vip].reason;

    return engine->step.cannot_send || link == IPC_LINK_DOWN || link == IPC_LINK_NO_CARRIER ||
           mono_elapsed(engine->now, engine->inputs.link_changed[vip]) <
               engine_node(engine, holder).last_heard_ns;
}

enum own_fault isolation_explains(const struct engine *engine, const struct change *move)
{
    if (move->from == NODE_NONE || move->from == engine->core_config.self)
        return OWN_FAULT_NO;
    if (move->reason == REASON_HOLDER_DEAD && was_unplugged(engine, move->vip, move->from))
        return OWN_FAULT_CERTAIN;
    return engine_vip(engine, move->vip).heard_nobody ? OWN_FAULT_POSSIBLE : OWN_FAULT_NO;
}
