// SPDX-License-Identifier: MIT
#include "naming.h"

#include "conf/members.h"
#include "core/view.h"

static bool has_live_peer(const struct engine *engine)
{
    struct node_view view = {.state = MEMBER_UNKNOWN};

    for (uint8_t n = 0; n < engine->conf.node_count && view.state != MEMBER_ALIVE; n++) {
        if (n != engine->core_config.self) {
            core_view_node(engine->core, n, engine->now, &view);
        }
    }
    return view.state == MEMBER_ALIVE;
}

static void tell_activity(struct engine *engine)
{
    enum conf_activity activity = CONF_HOLDS;

    if (core_is_idle(engine->core)) {
        activity = engine->members.discovery.barred ? CONF_REFUSED : CONF_IDLE;
    }
    if (engine->told_activity != activity + 1U && parent_link_activity(&engine->parent, activity)) {
        engine->told_activity = activity + 1U;
    }
}

void naming_step(struct engine *engine)
{
    const bool yields = engine->members.discovery.yields;
    struct conf_identity identity = engine->conf.identity;

    if (!engine->running || identity.name[0] == '\0') {
        return;
    }
    tell_activity(engine);
    if (yields && engine->reload.phase == RELOAD_IDLE &&
        mono_reached(engine->now, engine->yield_next)) {
        engine->yield_next = mono_add(engine->now, NS_PER_S);
        parent_link_yield(&engine->parent);
    }
    if (yields && !conf_may_take_alias(&engine->conf, engine->core_config.self)) {
        identity.standing = CONF_NAME_REFUSED;
    } else if (identity.standing == CONF_NAME_REFUSED) {
        identity.standing = CONF_NAME_OWN;
    }
    /* The file names the other machine until the cluster has taken this one in its place. */
    if (!identity.is_copy || yields || has_live_peer(engine)) {
        state_link_store_identity(&engine->state, &identity);
    }
}
