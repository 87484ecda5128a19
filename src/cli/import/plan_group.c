// SPDX-License-Identifier: MIT
/* What moves together: the instances of a sync group, and the interfaces of one instance. */
#include "plan.h"

#include <string.h>

/* Returns the VIP's sync group on that node, or else its instance. */
static const struct statement *unit_of(const struct plan *plan, const struct plan_vip *vip,
                                       unsigned node)
{
    const struct statement *group = plan_group_of(plan, node, vip->instances[node]);

    return group != NULL ? group : vip->instances[node];
}

/* Returns true if they move together on every node that has both. */
static bool are_together(struct plan *plan, const struct plan_vip *a, const struct plan_vip *b)
{
    bool on_some = false;
    bool on_all = a->candidates == b->candidates;

    for (unsigned node = 0; node < plan->node_count; node++) {
        if (a->instances[node] == NULL || b->instances[node] == NULL)
            continue;
        const bool is_same = unit_of(plan, a, node) == unit_of(plan, b, node);
        on_some |= is_same;
        on_all &= is_same;
    }
    if (on_some && !on_all)
        note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .subject = a},
                 "%s and %s move together in some of the files only. In the result they move "
                 "separately.",
                 a->name, b->name);
    return on_some && on_all;
}

/* A group is named after the first of its VIPs in the alphabet, which every host agrees on. */
void plan_groups(struct plan *plan)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];

        for (unsigned j = 0; j < plan->vip_count; j++) {
            const struct plan_vip *other = &plan->vips[j];

            if (j == i || !are_together(plan, i < j ? vip : other, i < j ? other : vip))
                continue;
            if (vip->group == NULL)
                vip->group = vip->name;
            if (strcmp(other->name, vip->group) < 0)
                vip->group = other->name;
        }
    }
}
