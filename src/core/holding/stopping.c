// SPDX-License-Identifier: MIT
/*
 * stopping: a container that has had its stop signal makes its node not ready, so it never takes a
 * VIP. It may well still serve, though, so a holder keeps the VIP until another node is elected or
 * the container exits. That is the same for a pool address and for a role check [SPEC R133].
 */
#include "holding/stopping.h"

#include "election/group.h"
#include "health/health.h"
#include "health/tenancy.h"

/* Returns the worst state among the containers and roles that this node lacks for the group. */
static enum stopping find_worst(const struct core *core, uint8_t vip)
{
    enum stopping worst = STOPPING_SERVES;
    EACH_BIT (other, group_remaining_vips(core, vip)) {
        const enum stopping role = health_role_stopping(core, other);
        const enum stopping tenant = tenancy_lacks_container(core, other)
                                         ? core->tenancies[other].here.stopping
                                         : STOPPING_SERVES;
        worst = role < worst ? role : worst;
        worst = tenant < worst ? tenant : worst;
    }
    return worst;
}

bool stopping_keeps_vip(const struct core *core, uint8_t vip)
{
    const struct core_vip *config = &core->config.vips[vip];
    const struct arbiter *arbiter = &core->arbiters[vip];
    const enum reason reason = arbiter->readiness.reason;
    const bool preserves = config->keep_connections_ns != 0 && !config->keep_connections_unset;
    return arbiter->state == VIP_HOLDING && arbiter->elected == NODE_NONE &&
           (reason == REASON_NO_CONTAINER || reason == REASON_ROLE_LOST) &&
           (health_fails_open(core, vip) || preserves) && find_worst(core, vip) != STOPPING_NONE;
}

bool stopping_is_outage(const struct core *core, uint8_t vip)
{
    return stopping_keeps_vip(core, vip) && find_worst(core, vip) == STOPPING_UNSERVED;
}
