// SPDX-License-Identifier: MIT
/*
 * What moves together. VRRP needs an instance per family of addresses, vipgossip does not: such a
 * pair is one VIP. The instances of a sync group, and the interfaces of one instance, are VIPs of a
 * group.
 */
#include "plan.h"

#include <string.h>
#include <sys/socket.h>

#define PRIORITY_DEFAULT 100

static int priority_of(struct plan *plan, const struct statement *instance)
{
    return instance != NULL
               ? value_number(plan->pool, value_text(instance, "priority"), PRIORITY_DEFAULT)
               : 0;
}

static bool has_family(const struct plan_vip *vip, int family)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        if (vip->addresses[i].value.family == family)
            return true;
    }
    return false;
}

/* Has one of them IPv4 addresses only, the other one IPv6, and is everything else the same? */
static bool is_pair(struct plan *plan, const struct plan_vip *a, const struct plan_vip *b)
{
    if (has_family(a, AF_INET) == has_family(b, AF_INET) ||
        has_family(a, AF_INET6) == has_family(b, AF_INET6) || a->preempt != b->preempt ||
        a->preempt_delay_ms != b->preempt_delay_ms)
        return false;
    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((a->instances[i] == NULL) != (b->instances[i] == NULL) ||
            priority_of(plan, a->instances[i]) != priority_of(plan, b->instances[i]))
            return false;
        if (a->instances[i] != NULL && strcmp(a->devices[i], b->devices[i]) != 0)
            return false;
    }
    return true;
}

/* NAMES of NAMES4 and NAMES6, if no other VIP has it. */
static const char *common_name(struct plan *plan, const char *a, const char *b)
{
    size_t length = 0;

    while (a[length] != '\0' && a[length] == b[length])
        length++;
    while (length > 0 && strchr("-_.:vV", a[length - 1]) != NULL)
        length--;
    const char *ret = length > 1 ? pool_text(plan->pool, a, length) : a;
    for (unsigned i = 0; i < plan->vip_count; i++) {
        if (strcmp(plan->vips[i].name, ret) == 0)
            return a;
    }
    return ret;
}

static void vip_remove(struct plan *plan, unsigned index)
{
    plan->vip_count--;
    memmove(&plan->vips[index], &plan->vips[index + 1],
            (plan->vip_count - index) * sizeof(plan->vips[0]));
}

static void notes_move(struct notes *notes, const struct plan_vip *from, const struct plan_vip *to)
{
    for (struct note *one = notes->first; one != NULL; one = one->next) {
        if (one->subject == from)
            one->subject = to;
    }
}

static void join(struct plan *plan, unsigned into, unsigned other)
{
    struct plan_vip *vip = &plan->vips[into];

    vip->name = common_name(plan, vip->name, plan->vips[other].name);
    for (unsigned i = 0; i < plan->vips[other].address_count; i++)
        vip->addresses[vip->address_count++] = plan->vips[other].addresses[i];
    for (unsigned i = 0; i < plan->node_count; i++)
        vip->partners[i] = plan->vips[other].instances[i];
    if (vip->interface == NULL)
        vip->interface = plan->vips[other].interface;
    notes_move(plan->notes, &plan->vips[other], vip);
    for (unsigned i = other + 1; i < plan->vip_count; i++)
        notes_move(plan->notes, &plan->vips[i], &plan->vips[i - 1]);
    vip_remove(plan, other);
}

static void join_pairs(struct plan *plan)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        for (unsigned j = i + 1; j < plan->vip_count; j++) {
            if (!is_pair(plan, &plan->vips[i], &plan->vips[j]))
                continue;
            join(plan, i, j);
            break;
        }
    }
}

/* The name of what an instance belongs to: its sync group, or itself. */
static const char *group_name(struct plan *plan, int node, const struct statement *instance)
{
    const struct statement *group = plan_group_of(plan, node, instance);

    return plan_name(plan->pool, tree_word(group != NULL ? group : instance, 1));
}

static void find_group(struct plan *plan, struct plan_vip *vip)
{
    for (unsigned i = 0; i < plan->node_count && vip->group == NULL; i++) {
        if (vip->instances[i] != NULL)
            vip->group = group_name(plan, (int)i, vip->instances[i]);
    }
}

/* A group of one VIP is none. */
static bool is_alone(const struct plan *plan, const struct plan_vip *vip)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        if (&plan->vips[i] != vip && plan->vips[i].group != NULL && vip->group != NULL &&
            strcmp(plan->vips[i].group, vip->group) == 0)
            return false;
    }
    return true;
}

void plan_groups(struct plan *plan)
{
    join_pairs(plan);
    for (unsigned i = 0; i < plan->vip_count; i++)
        find_group(plan, &plan->vips[i]);
    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];
        if (is_alone(plan, vip) || vip->group[0] == '\0')
            vip->group = NULL;
    }
}
