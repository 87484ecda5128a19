// SPDX-License-Identifier: MIT
#include "engine/vrrp_state.h"

/* While keepalived serves, it calls the scripts. Its last call must end before our first one. */
static bool is_quiet(struct vrrp_state *state, const struct vrrp_facts *facts, struct mono now)
{
    if (facts->is_foreign && !facts->holds && state->told != CONF_NOTIFY_MASTER) {
        *state = (struct vrrp_state){.vip = state->vip, .was_foreign = true};
        return true;
    }
    if (state->was_foreign && facts->has_stop)
        state->quiet_until = mono_add(now, VRRP_STATE_QUIET_NS);
    state->was_foreign = false;
    if (!mono_reached(now, state->quiet_until))
        return true;
    state->quiet_until = (struct mono){0};
    return false;
}

enum conf_notify_when vrrp_state_next(struct vrrp_state *state, const struct vrrp_facts *facts,
                                      struct mono now)
{
    enum conf_notify_when next = facts->holds       ? CONF_NOTIFY_MASTER
                                 : facts->is_faulty ? CONF_NOTIFY_FAULT
                                                    : CONF_NOTIFY_BACKUP;

    if (is_quiet(state, facts, now) || (facts->is_undecided && !facts->holds) ||
        next == state->told)
        return CONF_NOTIFY_NONE;
    if (next == CONF_NOTIFY_MASTER && state->told == CONF_NOTIFY_FAULT)
        next = CONF_NOTIFY_BACKUP; /* VRRP has no direct way */
    state->told = next;
    return next;
}
