// SPDX-License-Identifier: MIT
/*
 * health: what the checks say about this node. A check that is for every VIP makes the node
 * unhealthy, one that is for some makes it unhealthy for these; one with a weight changes the
 * priority instead, and one with a role says where its VIPs belong. A check begins with neither: it
 * has to pass `rise` times in a row before the node claims anything, and has failed with the first
 * result that says so [SPEC R55..R57].
 */
#include "health.h"

#include "fitness.h"
#include "outbox.h"
#include "own.h"

static void set_state(struct core *core, uint8_t check, enum check_state state, enum reason reason)
{
    struct health *health = &core->health[check];
    health->streak = 0;
    ASSERT(health->state != state);
    outbox_change(core, &(struct change){.type = CHANGE_CHECK,
                                         .check = check,
                                         .vip = VIP_NONE,
                                         .node = NODE_NONE,
                                         .from = (uint8_t)health->state,
                                         .to = (uint8_t)state,
                                         .reason = reason});
    health->state = state;
    health->since = core->now;
}

void health_begin(struct core *core, uint8_t check)
{
    bool is_empty = core->config.checks[check].rise == 0;
    core->health[check] =
        (struct health){.state = is_empty ? CHECK_OK : CHECK_UNKNOWN, .since = core->now};
}

void health_init(struct core *core)
{
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        health_begin(core, check);
    }
}

static unsigned rise_of(const struct core *core, uint8_t check)
{
    bool is_first = core->health[check].state == CHECK_UNKNOWN;
    return is_first && (core->config.rise_at_once & BIT(check)) != 0
               ? 1
               : core->config.checks[check].rise;
}

/* A check that never passed has failed with the first bad result. */
static unsigned fall_of(const struct core_check *config, const struct health *health)
{
    return fitness_believed(health) == CHECK_UNKNOWN ? 1 : config->fall;
}

void health_result(struct core *core, uint8_t check, bool passed, bool is_final)
{
    ASSERT(check < core->config.check_count);
    const struct core_check *config = &core->config.checks[check];
    struct health *health = &core->health[check];
    enum check_state said = passed ? CHECK_OK : CHECK_FAILED;
    health->has_result = true;
    health->heard = core->now;
    if (said == fitness_believed(health)) {
        health->streak = 0;
        if (fitness_is_trusted(health)) {
            set_state(core, check, CHECK_OK, REASON_CHECK_OK);
        }
        return;
    }
    health->streak++;
    if (passed ? health->streak >= rise_of(core, check)
               : is_final || health->streak >= fall_of(config, health)) {
        set_state(core, check, said, passed ? REASON_CHECK_OK : REASON_CHECK_FAILED);
    }
}

/* A check that is unknown, and has had no result, or no further one, until then has failed. */
static struct mono patience_end(const struct core *core, uint8_t check)
{
    const struct health *health = &core->health[check];
    return mono_add(health->has_result ? health->heard : health->since,
                    core->config.check_patience_ns);
}

/* A missing checker must not keep the node out for ever: after a while checks without a result
 * count as failed, and fail_open decides. */
void health_timer(struct core *core)
{
    if (!mono_reached(core->now, health_deadline(core))) {
        return;
    }
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        if (core->health[check].state == CHECK_UNKNOWN &&
            mono_reached(core->now, patience_end(core, check))) {
            set_state(core, check, CHECK_FAILED, REASON_CHECK_SILENT);
        }
    }
}

struct mono health_deadline(const struct core *core)
{
    struct mono deadline = MONO_NEVER;
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        if (core->health[check].state == CHECK_UNKNOWN) {
            deadline = mono_min(deadline, patience_end(core, check));
        }
    }
    return deadline;
}

uint32_t health_failed_check(const struct core *core)
{
    uint32_t id = ID_NONE;
    struct mono newest = {0};
    for (uint8_t check = 0; check < core->config.check_count; check++) {
        const struct health *health = &core->health[check];
        if (health->state == CHECK_FAILED && mono_reached(health->since, newest)) {
            id = core->config.checks[check].id;
            newest = health->since;
        }
    }
    return id;
}
