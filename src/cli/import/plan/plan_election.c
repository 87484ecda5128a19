// SPDX-License-Identifier: MIT
/*
 * The settings that decide an election: which VIPs move together, which node is preferred, and
 * whether it takes a VIP from a live holder.
 */
#include "plan/steps.h"

#include "plan/advice.h"

#include <string.h>

/* Returns the VIP's sync group on that node, or else its instance. */
static const struct unit *unit_of(const struct plan *plan, const struct plan_vip *vip,
                                  unsigned node)
{
    const struct sync_group *group = plan_group_of(plan, node, vip->instances[node]);

    return group != nullptr ? &group->unit : &vip->instances[node]->unit;
}

/* Returns true if both VIPs have the same candidates, and move together on all of them. */
static bool move_together(struct plan *plan, const struct plan_vip *a, const struct plan_vip *b)
{
    bool on_some = false;
    bool on_all = a->candidates == b->candidates;

    EACH_BIT (node, a->candidates & b->candidates) {
        const bool is_same = unit_of(plan, a, node) == unit_of(plan, b, node);
        on_some |= is_same;
        on_all &= is_same;
    }
    if (on_some && !on_all)
        note_add(plan->notes, REVIEW_OF(a),
                 "%s and %s move together in some of the files only. In the result they move "
                 "separately.",
                 a->name, b->name);
    return on_some && on_all;
}

/* A group is named after its alphabetically first VIP, so that all hosts agree on the name. */
void plan_groups(struct plan *plan)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];

        for (unsigned j = 0; j < plan->vip_count; j++) {
            const struct plan_vip *other = &plan->vips[j];

            if (j == i || !move_together(plan, i < j ? vip : other, i < j ? other : vip))
                continue;
            if (vip->group == nullptr)
                vip->group = vip->name;
            if (strcmp(other->name, vip->group) < 0)
                vip->group = other->name;
        }
    }
}

/* The lowest and highest priority that a node can have, depending on its check results. */
struct range {
    int low;
    int high;
};

static bool applies(const struct plan *plan, const struct plan_check *check,
                    const struct plan_vip *vip, unsigned node)
{
    const unsigned index = (unsigned)(vip - plan->vips);

    return (check->vips >> index & 1) != 0 && (check->nodes >> node & 1) != 0;
}

static struct range range_of(const struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    const int passing = vip->instances[node]->priority + vip->bonus[node];
    struct range ret = {passing, passing};

    for (unsigned i = 0; i < plan->check_count; i++) {
        const struct plan_check *check = &plan->checks[i];

        if (applies(plan, check, vip, node))
            *(check->weight < 0 ? &ret.low : &ret.high) += check->weight;
    }
    return ret;
}

static void convert_priority(struct plan *plan, struct plan_vip *vip, unsigned node)
{
    const struct instance *instance = vip->instances[node];
    const char *text = instance->priority_text;
    const struct note what = {.severity = NOTE_REVIEW, .place = instance->place, .subject = vip};
    const int base = instance->priority;
    const int passing = base + vip->bonus[node];
    const int limit = base == PRIORITY_OWNER ? PRIORITY_OWNER : PRIORITY_OWNER - 1;

    vip->priorities[node] = (int)value_clamp(passing, 1, limit);
    if (text != nullptr && (value_is_template(text) || value_number(plan->arena, text, 0) != base))
        note_add(plan->notes, &what,
                 "priority %.64s is not a fixed number from 1 to 255. The result uses %d.", text,
                 base);
    if (passing < 1 || range_of(plan, vip, node).high > limit)
        note_add(plan->notes, &what,
                 "%s: the weights take priority %d beyond the range of 1 to 254, where the result "
                 "rounds differently. Use smaller priorities or weights on every host.",
                 vip->name, base);
}

/* When a node takes a VIP back. Both members are DELAY_NEVER if it does not. */
struct delay {
    int64_t configured_ms; /* from keepalived's preempt_delay alone */
    int64_t total_ms;      /* with the wait that keepalived adds to it */
};

/* A VRRPv3 backup adopts the master's advert_int, so the longest of all nodes counts. */
static struct timers timers_of(const struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    struct instance slowest = *vip->instances[node];

    EACH_BIT (i, vip->candidates)
        if (vip->instances[i]->advert_ms > slowest.advert_ms)
            slowest.advert_ms = vip->instances[i]->advert_ms;
    return plan_timers(plan, node, &slowest);
}

static struct delay delay_of_instance(struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    const struct instance *instance = vip->instances[node];
    const struct timers timers = timers_of(plan, vip, node);

    if (!timers.preempts)
        return (struct delay){DELAY_NEVER, DELAY_NEVER};
    if (instance->nopreempt || timers.preempt_delay_ms < instance->preempt_delay_ms)
        note_add(plan->notes, INFO_AT(instance->place),
                 "keepalived ignores %s with %s, and so does the result.",
                 instance->nopreempt ? "nopreempt" : "preempt_delay",
                 instance->starts_as_master ? "state MASTER" : "priority 255");
    return (struct delay){timers.preempt_delay_ms, timers.return_ms};
}

/* Returns the node's delay for a VIP. A sync group preempts only when all of its instances do. */
static struct delay delay_of(struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    struct delay ret = {0, 0};

    EACH_BIT (i, plan_find_companions(plan, vip)) {
        const struct delay own = delay_of_instance(plan, &plan->vips[i], node);
        if (own.total_ms == DELAY_NEVER)
            return own;
        ret.configured_ms = value_clamp(own.configured_ms, ret.configured_ms, DELAY_MAX_MS);
        ret.total_ms = value_clamp(own.total_ms, ret.total_ms, DELAY_MAX_MS);
    }
    return ret;
}

/* Returns true if the node's priority can exceed another node's; if not, it never preempts. */
static bool can_outrank(const struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    EACH_BIT (i, vip->candidates)
        if (i != node && range_of(plan, vip, node).high > range_of(plan, vip, i).low)
            return true;
    return false;
}

/* Returns true if the node outranks another while all checks pass. */
static bool is_preferred(const struct plan_vip *vip, unsigned node)
{
    EACH_BIT (i, vip->candidates)
        if (vip->priorities[node] > vip->priorities[i])
            return true;
    return false;
}

/* The delay of a VIP in a shared file. */
struct agreement {
    int64_t delay_ms; /* DELAY_NEVER if no node preempts */
    bool differs;     /* between the nodes' files */
};

/* Chooses one delay for all nodes: the longest, so that no node returns sooner than before. The
 * preferred nodes decide if any of them preempts. The others preempt only by a weight, which
 * vipgossip does not delay. */
static struct agreement agree_on_delay(struct plan *plan, const struct plan_vip *vip)
{
    int64_t preferred_ms = DELAY_NEVER;
    int64_t other_ms = DELAY_NEVER;
    int64_t configured_ms = 0;
    bool is_first = true;
    bool differs = false;

    EACH_BIT (node, vip->candidates) {
        if (!can_outrank(plan, vip, node))
            continue;
        const struct delay own = delay_of(plan, vip, node);
        int64_t *longest_ms = is_preferred(vip, node) ? &preferred_ms : &other_ms;

        *longest_ms = value_clamp(own.total_ms, *longest_ms, DELAY_MAX_MS);
        differs |= !is_first && own.configured_ms != configured_ms;
        configured_ms = own.configured_ms;
        is_first = false;
    }
    return (struct agreement){preferred_ms != DELAY_NEVER ? preferred_ms : other_ms, differs};
}

static void convert_shared_preemption(struct plan *plan, struct plan_vip *vip)
{
    const struct agreement agreed = agree_on_delay(plan, vip);

    /* Under both daemons, a group preempts only if all of its VIPs do. */
    vip->preempt = true;
    EACH_BIT (i, plan_find_companions(plan, vip))
        vip->preempt &= agree_on_delay(plan, &plan->vips[i]).delay_ms != DELAY_NEVER;
    vip->preempt_delay_ms = vip->preempt ? agreed.delay_ms : 0;
    if (vip->preempt && agreed.differs)
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s: nopreempt or preempt_delay differs between the nodes. In the result every "
                 "node preempts, after %s. To keep the difference, run 'vipgossip import' on each "
                 "host.",
                 vip->name, value_duration(plan->arena, agreed.delay_ms));
}

static void convert_preemption(struct plan *plan, struct plan_vip *vip)
{
    if (plan_is_per_host(plan)) {
        vip->preempt = true; /* must match on all nodes; others may lack nopreempt */
        vip->preempt_delay_ms = delay_of(plan, vip, 0).total_ms;
    } else {
        convert_shared_preemption(plan, vip);
    }
}

static bool are_ranked_alike(const struct plan *plan, const struct plan_vip *a,
                             const struct plan_vip *b, unsigned node)
{
    for (unsigned i = 0; i < plan->check_count; i++) {
        const struct plan_check *check = &plan->checks[i];

        if (check->weight != 0 && applies(plan, check, a, node) != applies(plan, check, b, node))
            return false;
    }
    return a->priorities[node] == b->priorities[node];
}

static void note_group(struct plan *plan, const struct plan_vip *vip)
{
    EACH_BIT (i, plan_find_companions(plan, vip)) {
        const struct plan_vip *other = &plan->vips[i];

        EACH_BIT (node, vip->candidates)
            if (other < vip && !are_ranked_alike(plan, vip, other, node))
                note_add(plan->notes, REVIEW_OF(vip),
                         "%s and %s are in one sync group, with different priorities or weights. "
                         "In the result the lowest priority counts for the group.",
                         other->name, vip->name);
    }
}

/* Returns the node's priority if it is the same on all of its VIPs, or 0. */
static int common_priority(const struct plan *plan, unsigned node)
{
    int ret = 0;

    for (unsigned i = 0; i < plan->vip_count; i++) {
        const struct plan_vip *vip = &plan->vips[i];

        if (vip->instances[node] == nullptr)
            continue;
        if (ret > 0 && ret != vip->priorities[node])
            return 0;
        ret = vip->priorities[node];
    }
    return ret;
}

void plan_priorities(struct plan *plan)
{
    for (struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        EACH_BIT (node, vip->candidates)
            convert_priority(plan, vip, node);
        convert_preemption(plan, vip);
        note_group(plan, vip);
    }
    for (unsigned i = 0; i < plan->node_count; i++)
        plan->nodes[i].priority = common_priority(plan, i);
}

/* Beside a weight, `never` would keep that weight from moving the VIP. The daemon's own rule does
 * not, but it covers only a VIP with a script and without a positive weight. */
static enum plan_failback choose_failback(const struct plan *plan, uint32_t group)
{
    bool has_weight = false;
    bool has_script = false;

    for (unsigned i = 0; i < plan->check_count; i++) {
        const int weight = (plan->checks[i].vips & group) != 0 ? plan->checks[i].weight : 0;

        if (weight > 0)
            return FAILBACK_AS_CONFIGURED;
        has_weight |= weight != 0;
    }
    for (unsigned i = 0; i < plan->notify_count; i++)
        has_script |= (group >> plan->notifies[i].vip & 1) != 0;
    if (!has_weight)
        return FAILBACK_NEVER;
    return has_script ? FAILBACK_BY_WEIGHT : FAILBACK_AS_CONFIGURED;
}

void plan_failback(struct plan *plan)
{
    if (!advice_has_lasting_stop(plan))
        return;
    for (struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        if (plan_preempts(vip))
            vip->failback = choose_failback(plan, plan_find_companions(plan, vip));
        if (vip->failback != FAILBACK_AS_CONFIGURED)
            note_add(plan->notes, REVIEW_OF(vip),
                     "%s: a script stops keepalived, and a stopped keepalived takes no VIP back. "
                     "%s If the service keeps no data, you can set preempt_delay to %s.",
                     vip->name,
                     vip->failback == FAILBACK_NEVER
                         ? "The result therefore sets preempt_delay = never for this VIP."
                         : "The result therefore has no preempt_delay, so this VIP with a notify "
                           "script stays on its holder until a check fails there.",
                     value_duration(plan->arena, vip->preempt_delay_ms));
    }
}
