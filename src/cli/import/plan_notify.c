// SPDX-License-Identifier: MIT
/* Converts notify scripts. Each is attached to the first VIP of its instance or sync group. */
#include "plan.h"

#include "program.h"

#include <string.h>

static const struct {
    const char *keyword;
    const char *when; /* NULL: every state */
} kinds[] = {
    {"notify_master", "master"},
    {"notify_backup", "backup"},
    {"notify_fault", "fault"},
    {"notify_stop", "stop"},
    {"notify", NULL},
};
#define KIND_COUNT (sizeof(kinds) / sizeof(kinds[0]))

/* One notify keyword of a VIP's instance or sync group. */
struct slot {
    unsigned vip;
    size_t kind;
    bool is_of_group;
};

static const struct statement *section_of(const struct plan *plan, const struct slot *slot,
                                          unsigned vip, unsigned node)
{
    const struct statement *instance = plan->vips[vip].instances[node];

    return instance != NULL && slot->is_of_group ? plan_group_of(plan, node, instance) : instance;
}

/* Returns the node's script for the slot; `exec` is NULL if there is none. */
static struct plan_notify read_slot(struct plan *plan, const struct slot *slot, unsigned node)
{
    const struct statement *section = section_of(plan, slot, slot->vip, node);
    struct plan_notify ret = {.vip = slot->vip, .when = kinds[slot->kind].when};
    struct program_site site = {.node = node};
    struct program program;

    for (unsigned vip = 0; vip < slot->vip; vip++) {
        if (section_of(plan, slot, vip, node) == section)
            return ret;
    }
    /* keepalived uses the first of several identical keywords. */
    site.statement = section != NULL ? section->child : NULL;
    while (site.statement != NULL &&
           strcmp(site.statement->words[0], kinds[slot->kind].keyword) != 0)
        site.statement = site.statement->next;
    if (site.statement == NULL || !program_read(plan, &site, &program))
        return ret;
    program_note_user(plan, &program, &site.statement->place);
    ret.user = program.user;
    ret.exec = program.exec;
    if (ret.when == NULL) {
        ret.when = slot->is_of_group ? "group" : "any";
        ret.exec = plan_list(plan, program.exec,
                             (const char *const[]){slot->is_of_group ? "GROUP" : "INSTANCE",
                                                   tree_word(section, 1), NULL});
    }
    return ret;
}

static bool is_same(const struct plan_notify *a, const struct plan_notify *b)
{
    if (a->exec == NULL || b->exec == NULL)
        return a->exec == b->exec;
    return plan_lists_equal(a->exec, b->exec) &&
           strcmp(a->user != NULL ? a->user : "", b->user != NULL ? b->user : "") == 0;
}

static void take_slot(struct plan *plan, const struct slot *slot)
{
    const struct plan_vip *vip = &plan->vips[slot->vip];
    const struct note what = {.weight = NOTE_REVIEW, .subject = vip};
    const unsigned first = (unsigned)__builtin_ctzll(vip->candidates);
    const struct plan_notify taken = read_slot(plan, slot, first);

    for (unsigned node = first + 1; node < plan->node_count; node++) {
        const struct plan_notify other = read_slot(plan, slot, node);

        if (vip->instances[node] != NULL && !is_same(&taken, &other))
            note_add(
                plan->notes, &what,
                "%s: %s differs between %s and %s. The result follows %s on every node. To keep "
                "the difference, run 'vipgossip import' on each host.",
                vip->name, kinds[slot->kind].keyword, plan->nodes[first].name,
                plan->nodes[node].name, plan->nodes[first].name);
    }
    if (taken.exec == NULL)
        return;
    if (plan->notify_count < CONF_NOTIFIES_MAX)
        plan->notifies[plan->notify_count++] = taken;
    else
        note_add(plan->notes, &what, "%s: %s is not converted, because the limit is %d scripts.",
                 vip->name, kinds[slot->kind].keyword, CONF_NOTIFIES_MAX);
}

void plan_notifies(struct plan *plan)
{
    for (unsigned vip = 0; vip < plan->vip_count; vip++) {
        for (size_t i = 0; i < 2 * KIND_COUNT; i++)
            take_slot(plan, &(struct slot){vip, i % KIND_COUNT, i >= KIND_COUNT});
    }
}
