// SPDX-License-Identifier: MIT
/*
 * fitness: what the checks and the Docker Swarm make of this node: healthy, drained, of which
 * priority [SPEC R55..R59].
 */
#include "fitness.h"

#define PRIORITY_MIN 1
#define PRIORITY_MAX 255

/* A check that a reload adds to a node that holds a VIP counts as passed until it fails: the node
 * must not give up an address before the check has run [SPEC R58]. */
bool fitness_is_trusted(const struct health *health)
{
    return health->state == CHECK_UNKNOWN && health->trusted;
}

enum check_state fitness_believed(const struct health *health)
{
    return fitness_is_trusted(health) ? CHECK_OK : health->state;
}

static bool passes(const struct core *core, uint8_t check)
{
    return fitness_believed(&core->health[check]) == CHECK_OK;
}

static bool concerns(const struct core_check *check, uint8_t vip)
{
    return check->is_general || (check->vips & BIT(vip)) != 0;
}

static bool is_role(const struct core *core, uint8_t check)
{
    return (core->config.roles & BIT(check)) != 0;
}

static bool decides_health(const struct core *core, uint8_t check)
{
    return core->config.checks[check].weight == 0 && !is_role(core, check);
}

bool fitness_swarm_is(const struct core *core, uint8_t vip, enum availability availability)
{
    const struct swarm *swarm = &core->swarm;
    return swarm->check != CHECK_NONE && swarm->availability == availability &&
           concerns(&core->config.checks[swarm->check], vip);
}

bool fitness_swarm_drains(const struct core *core)
{
    const struct swarm *swarm = &core->swarm;
    return swarm->check != CHECK_NONE && swarm->availability == AVAILABILITY_DRAINED &&
           core->config.checks[swarm->check].is_general;
}

bool fitness_is_pending(const struct core *core, uint8_t vip)
{
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        if (core->health[check].state == CHECK_UNKNOWN && !core->health[check].trusted &&
            concerns(&core->config.checks[check], vip)) {
            return true;
        }
    }
    return false;
}

uint64_t fitness_checks(const struct core *core, uint8_t vip)
{
    uint64_t ret = 0;
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        ret |= concerns(&core->config.checks[check], vip) ? BIT(check) : 0;
    }
    return ret;
}

struct fitness_trend fitness_trend(const struct core *core, uint64_t checks)
{
    struct fitness_trend ret = {0};
    for (; checks != 0; checks &= checks - 1) {
        uint8_t check = (uint8_t)__builtin_ctzll(checks);
        const struct health *health = &core->health[check];
        if (fitness_believed(health) == CHECK_OK) {
            *(health->streak > 0 ? &ret.falling : &ret.passing) |= BIT(check);
        } else if (health->state == CHECK_FAILED) {
            *(health->streak > 0 ? &ret.rising : &ret.failing) |= BIT(check);
        }
    }
    return ret;
}

bool fitness_of_node(const struct core *core)
{
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct core_check *config = &core->config.checks[check];
        if (decides_health(core, check) && config->is_general && !passes(core, check)) {
            return false;
        }
    }
    return true;
}

bool fitness_of_vip(const struct core *core, uint8_t vip)
{
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct core_check *config = &core->config.checks[check];
        if (decides_health(core, check) && !config->is_general && concerns(config, vip) &&
            !passes(core, check)) {
            return false;
        }
    }
    return true;
}

/* Trust in a new check lets a node keep a VIP, but not take one. */
bool fitness_lacks_role(const struct core *core, uint8_t vip)
{
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct health *health = &core->health[check];
        bool keeps = fitness_is_trusted(health) && core->arbiters[vip].state == VIP_HOLDING;
        if (is_role(core, check) && concerns(&core->config.checks[check], vip) &&
            health->state != CHECK_OK && !keeps) {
            return true;
        }
    }
    return false;
}

uint8_t fitness_priority(const struct core *core, uint8_t vip, uint64_t failed)
{
    int priority = core->config.vips[vip].priority;
    if (fitness_swarm_is(core, vip, AVAILABILITY_PAUSED)) {
        return PRIORITY_MIN;
    }
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct core_check *config = &core->config.checks[check];
        if ((failed & BIT(check)) != 0 && concerns(config, vip)) {
            priority += config->weight;
        }
    }
    priority = priority < PRIORITY_MIN ? PRIORITY_MIN : priority;
    return (uint8_t)(priority > PRIORITY_MAX ? PRIORITY_MAX : priority);
}
