// SPDX-License-Identifier: MIT
/* Converts notify scripts. Each is attached to the first VIP of its instance or sync group. */
#include "plan/steps.h"

#include "plan/advice.h"
#include "plan/program.h"

#include <string.h>

/* The state for each of model_notify_keywords; nullptr: every state. */
static const char *const states[NOTIFY_KINDS] = {"master", "backup", "fault", "stop", nullptr};

/* One notify keyword of a VIP's instance or sync group. */
struct slot {
    unsigned vip;
    size_t kind;
    bool is_of_group;
};

static const struct unit *section_of(const struct plan *plan, const struct slot *slot, unsigned vip,
                                     unsigned node)
{
    const struct instance *instance = plan->vips[vip].instances[node];

    if (instance == nullptr)
        return nullptr;
    if (!slot->is_of_group)
        return &instance->unit;
    const struct sync_group *group = plan_group_of(plan, node, instance);
    return group != nullptr ? &group->unit : nullptr;
}

/* Returns the node's script for this notify keyword; `exec` is nullptr if there is none. */
static struct plan_notify read_slot(struct plan *plan, const struct slot *slot, unsigned node)
{
    const struct unit *section = section_of(plan, slot, slot->vip, node);
    struct plan_notify ret = {.vip = slot->vip, .when = states[slot->kind]};
    const bool gets_backup = slot->kind == NOTIFY_BACKUP || slot->kind == NOTIFY_ANY;
    struct program_site site = {.node = node};
    struct program program;

    for (unsigned vip = 0; vip < slot->vip; vip++)
        if (section_of(plan, slot, vip, node) == section)
            return ret;
    site.statement = section != nullptr ? section->notifies[slot->kind] : nullptr;
    if (site.statement == nullptr || !program_read(plan, &site, &program))
        return ret;
    program_note_user(plan, &program, &site.statement->place);
    advice_record(plan, &program,
                  &(struct script_use){.role = SCRIPT_NOTIFY,
                                       .statement = site.statement,
                                       .backup_vips = (uint32_t)gets_backup << slot->vip});
    ret.user = program.user;
    ret.exec = program.exec;
    if (ret.when == nullptr) {
        ret.when = slot->is_of_group ? "group" : "any";
        ret.exec = plan_concat(plan, program.exec,
                               (const char *const[]){slot->is_of_group ? "GROUP" : "INSTANCE",
                                                     section->notify_name, nullptr});
    }
    return ret;
}

static bool is_same(const struct plan_notify *a, const struct plan_notify *b)
{
    if (a->exec == nullptr || b->exec == nullptr)
        return a->exec == b->exec;
    return plan_lists_equal(a->exec, b->exec) &&
           strcmp(a->user != nullptr ? a->user : "", b->user != nullptr ? b->user : "") == 0;
}

static void convert_slot(struct plan *plan, const struct slot *slot)
{
    const struct plan_vip *vip = &plan->vips[slot->vip];
    const struct note what = {.severity = NOTE_REVIEW, .subject = vip};
    const unsigned first = (unsigned)__builtin_ctzll(vip->candidates);
    const struct plan_notify chosen = read_slot(plan, slot, first);

    for (unsigned node = first + 1; node < plan->node_count; node++) {
        const struct plan_notify other = read_slot(plan, slot, node);

        if (vip->instances[node] != nullptr && !is_same(&chosen, &other))
            note_add(
                plan->notes, &what,
                "%s: %s differs between %s and %s. The result follows %s on every node. To keep "
                "the difference, run 'vipgossip import' on each host.",
                vip->name, model_notify_keywords[slot->kind], plan->nodes[first].name,
                plan->nodes[node].name, plan->nodes[first].name);
    }
    if (chosen.exec == nullptr)
        return;
    if (plan->notify_count < CONF_NOTIFIES_MAX)
        plan->notifies[plan->notify_count++] = chosen;
    else
        note_refuse(plan->notes, nullptr, "%s: %s exceeds the limit of %d scripts", vip->name,
                    model_notify_keywords[slot->kind], CONF_NOTIFIES_MAX);
}

void plan_notifies(struct plan *plan)
{
    for (unsigned vip = 0; vip < plan->vip_count; vip++)
        for (size_t i = 0; i < 2 * NOTIFY_KINDS; i++)
            convert_slot(plan, &(struct slot){vip, i % NOTIFY_KINDS, i >= NOTIFY_KINDS});
}
