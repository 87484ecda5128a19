// SPDX-License-Identifier: MIT
/*
 * Who may hold a VIP, and who is preferred. A priority is in the file of its own node only: what no
 * file says is guessed from `state`.
 */
#include "plan.h"

#include "member.h"

#include <string.h>

#define PRIORITY_DEFAULT 100
#define PRIORITY_MAX     255
#define PRIORITY_STEP    10

static int within(int priority)
{
    return priority < 1 ? 1 : priority > PRIORITY_MAX ? PRIORITY_MAX : priority;
}

static int read_priority(struct plan *plan, const struct plan_vip *vip, unsigned node)
{
    const struct statement *found = value_find(vip->instances[node], "priority");

    if (found == NULL)
        return PRIORITY_DEFAULT;
    const char *text = tree_word(found, 1);
    const int ret = value_number(plan->pool, text, 0);
    if (ret > PRIORITY_MAX) {
        note_add(plan->notes,
                 &(struct note){
                     .weight = NOTE_LOOK, .place = found->place, .subject = &plan->nodes[node]},
                 "priority %.64s: is more than 255, and keepalived takes 100 for it", text);
        return PRIORITY_DEFAULT;
    }
    if (ret <= 0 || value_is_template(text))
        note_add(
            plan->notes,
            &(struct note){
                .weight = NOTE_LOOK, .place = found->place, .subject = &plan->nodes[node]},
            "priority %.64s: is the one of each node for itself; write those of all nodes here",
            text);
    return within(ret > 0 ? ret : PRIORITY_DEFAULT);
}

static bool is_peer(struct plan *plan, const struct statement *instance,
                    const struct plan_node *node)
{
    struct member_cursor cursor = {0};
    struct value_address peer;
    struct member member;
    bool names_peers = false;

    while (member_next(&cursor, instance, "unicast_peer", &member)) {
        const bool is_address = value_address(plan->pool, member.text, &peer);
        names_peers |= is_address;
        for (unsigned i = 0; is_address && i < node->address_count; i++) {
            if (strcmp(peer.text, node->addresses[i]) == 0)
                return true;
        }
    }
    return !names_peers;
}

/* Nodes whose file has the instance, and those without a file whom it names as a peer. */
static void find_candidates(struct plan *plan, struct plan_vip *vip)
{
    for (unsigned i = 0; i < plan->node_count; i++) {
        bool may_hold = vip->instances[i] != NULL;
        for (unsigned n = 0; n < plan->node_count && !plan->nodes[i].has_file; n++)
            may_hold |=
                vip->instances[n] != NULL && is_peer(plan, vip->instances[n], &plan->nodes[i]);
        vip->candidates |= may_hold ? UINT64_C(1) << i : 0;
    }
    if ((vip->candidates & (vip->candidates - 1)) == 0)
        note_add(plan->notes, &(struct note){.weight = NOTE_LOOK, .subject = vip},
                 "vip %s: is in the file of one node only; nobody takes it over", vip->name);
}

static bool is_in_group(const struct plan_vip *vip, const char *group)
{
    return vip->group != NULL && strcmp(vip->group, group) == 0;
}

/* All VIPs of a group have the same candidates: the nodes that may hold each of them. */
static void agree_on_candidates(struct plan *plan, const char *group)
{
    uint64_t common = UINT64_MAX;

    for (unsigned i = 0; i < plan->vip_count; i++)
        common &= is_in_group(&plan->vips[i], group) ? plan->vips[i].candidates : UINT64_MAX;
    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];
        if (!is_in_group(vip, group))
            continue;
        if (common != 0) {
            vip->candidates = common;
            continue;
        }
        note_add(plan->notes, &(struct note){.weight = NOTE_LOOK, .subject = vip},
                 "group %s: no node has all of its VIPs, and so they do not move together", group);
        vip->group = NULL;
    }
}

/* Positive weights of the checks, less what all nodes have of them; at most 255 for the highest.
 * Returns what all have. */
static int add_weights(struct plan *plan, struct plan_vip *vip)
{
    int least = 0, highest = 0;
    bool is_first = true;

    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->instances[i] == NULL)
            continue;
        least = is_first || vip->bonus[i] < least ? vip->bonus[i] : least;
        is_first = false;
    }
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->instances[i] == NULL)
            continue;
        vip->priorities[i] += vip->bonus[i] - least;
        highest = vip->priorities[i] > highest ? vip->priorities[i] : highest;
    }
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->instances[i] != NULL)
            vip->priorities[i] =
                within(vip->priorities[i] - (highest > PRIORITY_MAX ? highest - PRIORITY_MAX : 0));
    }
    return least;
}

/* No priority falls below 1, where all nodes are equal. If failed checks would take one there, all
 * get back the positive weights that they have in common, as far as there is room. */
static void lift(const struct plan *plan, struct plan_vip *vip, int common)
{
    int lowest = PRIORITY_MAX, highest = 1;

    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((vip->candidates >> i & 1) == 0)
            continue;
        lowest = vip->priorities[i] < lowest ? vip->priorities[i] : lowest;
        highest = vip->priorities[i] > highest ? vip->priorities[i] : highest;
    }
    for (unsigned i = 0; i < plan->check_count; i++) {
        const struct plan_check *check = &plan->checks[i];
        if ((check->vips >> (vip - plan->vips) & 1) != 0 && check->weight < 0)
            lowest += check->weight;
    }
    for (unsigned i = 0; i < plan->node_count && lowest < 1 && common > 0; i++)
        vip->priorities[i] += within(highest + common) - highest;
}

/* Below a master, above a backup. */
static int guess(struct plan *plan, const struct plan_vip *vip)
{
    int known = 0;
    bool is_master = false;

    for (unsigned i = 0; i < plan->node_count; i++) {
        const char *state =
            vip->instances[i] != NULL ? value_text(vip->instances[i], "state") : NULL;
        is_master |= state != NULL && strncmp(state, "MASTER", 6) == 0;
        known = vip->priorities[i] > known ? vip->priorities[i] : known;
    }
    if (is_master)
        return known > PRIORITY_DEFAULT ? PRIORITY_DEFAULT : within(known - PRIORITY_STEP);
    return known < PRIORITY_DEFAULT ? PRIORITY_DEFAULT : within(known + PRIORITY_STEP);
}

static void find_priorities(struct plan *plan, struct plan_vip *vip)
{
    for (unsigned i = 0; i < plan->node_count; i++)
        vip->priorities[i] = vip->instances[i] != NULL ? read_priority(plan, vip, i) : 0;
    const int common = add_weights(plan, vip);
    const int others = guess(plan, vip);
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->priorities[i] == 0)
            vip->priorities[i] = others;
    }
    lift(plan, vip, common);
}

/* One number for a node if it has the same on all VIPs that it may hold. */
static int common_priority(const struct plan *plan, unsigned node)
{
    int ret = -1;

    for (unsigned i = 0; i < plan->vip_count; i++) {
        const struct plan_vip *vip = &plan->vips[i];
        if ((vip->candidates >> node & 1) == 0)
            continue;
        if (ret > 0 && ret != vip->priorities[node])
            return 0;
        ret = vip->priorities[node];
    }
    return ret > 0 ? ret : PRIORITY_DEFAULT;
}

void plan_priorities(struct plan *plan)
{
    for (unsigned i = 0; i < plan->vip_count; i++)
        find_candidates(plan, &plan->vips[i]);
    for (unsigned i = 0; i < plan->vip_count; i++) {
        if (plan->vips[i].group != NULL)
            agree_on_candidates(plan, plan->vips[i].group);
        find_priorities(plan, &plan->vips[i]);
    }
    for (unsigned i = 0; i < plan->node_count; i++)
        plan->nodes[i].priority = common_priority(plan, i);
}
