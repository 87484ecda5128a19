// SPDX-License-Identifier: MIT
/*
 * The hook: keepalived has a program for each state of each instance, vipgossip one that is called
 * for every change. So the hook is a line for the shell that calls the former programs.
 */
#include "plan.h"

#include "program.h"

#include "conf/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ARMS_MAX 128

/* What is called for an event, for the VIPs of which that is the same. */
struct arm {
    const char *event;
    const char *commands; /* NULL: it is written */
    uint32_t vips;
};

struct arms {
    unsigned count;
    struct arm all[ARMS_MAX];
};

/* Events of vipgossip, and what keepalived calls them. */
static const struct {
    const char *event;
    const char *keyword;
    const char *state; /* as notify is told; NULL: it is not called */
} events[] = {
    {"holding", "notify_master", "MASTER"},
    {"standby", "notify_backup", "BACKUP"},
    {"fault", "notify_fault", "FAULT"},
    {"reassert", "notify_master_rx_lower_pri", NULL},
};

/* Does it need no rights? What else a program does cannot be seen from here. */
static bool is_harmless(const char *line)
{
    static const char *const programs[] = {"logger", "echo", "curl", "wget", "printf", "true"};
    const size_t length = strcspn(line, " \t\r");

    for (size_t i = 0; i < sizeof(programs) / sizeof(programs[0]); i++) {
        const size_t size = strlen(programs[i]);
        if (length >= size && memcmp(line + length - size, programs[i], size) == 0 &&
            (length == size || line[length - size - 1] == '/'))
            return strpbrk(line, "|;&<>`$") == NULL;
    }
    return false;
}

/* Behind a path without quotes stands a user, or what people take for an argument. */
static bool is_argument(const char *word)
{
    static const char *const words[] = {"master", "backup", "fault", "stop", "up", "down"};

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcasecmp(word, words[i]) == 0)
            return true;
    }
    return false;
}

/* The command line of a keyword, "" if it is not there. */
static const char *command_of(struct plan *plan, const struct statement *section,
                              const char *keyword)
{
    const struct statement *found = value_find(section, keyword);
    const char *line = found != NULL ? tree_word(found, 1) : "";
    struct units units;

    if (line[0] == '\0')
        return "";
    if (is_argument(tree_word(found, 2)))
        line = pool_format(plan->pool, "%s %s", line, found->words[2]);
    unit_find(plan->pool, section, &units);
    if (unit_is_order(plan->pool, line, &units))
        return ""; /* `service` does it */
    if (!is_harmless(line))
        note_add(
            plan->notes,
            &(struct note){.weight = NOTE_LOOK, .place = found->place, .subject = &plan->hook},
            "notify %.*s: the hook runs as user vipgossip, without privileges: what needs root "
            "goes into /etc/vipgossip/follow (docs/FOLLOW.md)",
            (int)strcspn(line, " \t\r"), line);
    return program_for_shell(plan->pool, line);
}

static const char *join(struct plan *plan, const char *before, const char *command)
{
    if (command[0] == '\0')
        return before;
    return before[0] == '\0' ? command : pool_format(plan->pool, "%s; %s", before, command);
}

/* What a section, an instance or a group, has called for an event. */
static const char *commands_of(struct plan *plan, const struct statement *section, size_t event,
                               const char *vip)
{
    const char *ret = command_of(plan, section, events[event].keyword);
    const char *notify = events[event].state != NULL ? command_of(plan, section, "notify") : "";
    const bool is_group = strcmp(section->words[0], "vrrp_sync_group") == 0;
    const char *name = tree_word(section, 1);

    if (notify[0] == '\0')
        return ret;
    return join(plan, ret,
                pool_format(plan->pool, "%s %s %s %s", notify, is_group ? "GROUP" : "INSTANCE",
                            strcmp(name, vip) == 0 ? "$VIPGOSSIP_VIP" : name, events[event].state));
}

static void arm_add(struct arms *arms, const struct arm *arm)
{
    for (unsigned i = 0; i < arms->count; i++) {
        if (strcmp(arms->all[i].event, arm->event) == 0 &&
            strcmp(arms->all[i].commands, arm->commands) == 0) {
            arms->all[i].vips |= arm->vips;
            return;
        }
    }
    if (arms->count < ARMS_MAX)
        arms->all[arms->count++] = *arm;
}

/* The programs of a group are called once, with its first VIP. */
static bool is_first_of_group(const struct plan *plan, unsigned vip)
{
    for (unsigned i = 0; i < vip; i++) {
        if (plan->vips[i].group != NULL && plan->vips[vip].group != NULL &&
            strcmp(plan->vips[i].group, plan->vips[vip].group) == 0)
            return false;
    }
    return true;
}

/* A check that fails is a fault to keepalived; here the node is a standby then. */
static void note_fault(struct plan *plan, const struct statement *section)
{
    const struct statement *fault = value_find(section, "notify_fault");
    const char *backup = value_text(section, "notify_backup");

    if (fault == NULL || (backup != NULL && strcmp(backup, tree_word(fault, 1)) == 0))
        return;
    note_add(plan->notes,
             &(struct note){.weight = NOTE_LOOK, .place = fault->place, .subject = &plan->hook},
             "notify_fault: is called if the address cannot be had; after a failed check it is %s",
             backup != NULL ? "notify_backup" : "nothing, because there is no notify_backup");
}

/* Both instances of a VIP with two families may have the same program: it is called once. */
static const char *join_other(struct plan *plan, const char *before, const char *command)
{
    return strcmp(before, command) == 0 ? before : join(plan, before, command);
}

static void note_checks_of(struct plan *plan, unsigned vip, const char *unit)
{
    for (unsigned i = 0; i < plan->check_count; i++) {
        const struct plan_check *check = &plan->checks[i];
        for (unsigned j = 0; (check->vips >> vip & 1) != 0 && check->values[j] != NULL; j++) {
            if (conf_unit_is_asked(check->values[j], unit))
                note_add(plan->notes, &(struct note){.weight = NOTE_LOOK, .subject = check},
                         "%s: " CONF_UNIT_ADVICE, check->name, unit, unit);
        }
    }
}

/* The units that are where the VIP is: those of its instances, and of its group with the first VIP.
 */
static void take_units(struct plan *plan, unsigned vip, unsigned node)
{
    struct plan_vip *one = &plan->vips[vip];
    const struct statement *sections[] = {
        plan_instance(one, node, 0), plan_instance(one, node, 1),
        is_first_of_group(plan, vip) ? plan_group_of(plan, (int)node, one->instances[node]) : NULL};
    struct units units;

    for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++) {
        if (sections[i] == NULL)
            continue;
        unit_find(plan->pool, sections[i], &units);
        for (unsigned u = 0; u < units.count && one->services.count < UNITS_MAX; u++) {
            one->services.names[one->services.count++] = units.names[u];
            note_checks_of(plan, vip, units.names[u]);
            plan->words_length += strlen(units.names[u]) + 1;
        }
    }
    if (one->services.count > 0)
        note_add(plan->notes, &(struct note){.weight = NOTE_LOOK, .subject = one},
                 "service: systemd has to allow vipgossipd to start units; 'vipgossip doctor' "
                 "prints the rule for that");
}

/* What is called for an event of a VIP, as the file of that node has it. */
static const char *commands_for(struct plan *plan, unsigned vip, unsigned node, size_t event)
{
    const struct plan_vip *one = &plan->vips[vip];
    const struct statement *group = plan_group_of(plan, (int)node, one->instances[node]);
    const char *ret = "";

    for (unsigned i = 0; plan_instance(one, node, i) != NULL; i++)
        ret =
            join_other(plan, ret, commands_of(plan, plan_instance(one, node, i), event, one->name));
    return group != NULL && is_first_of_group(plan, vip)
               ? join(plan, ret, commands_of(plan, group, event, one->name))
               : ret;
}

/* The first node whose file has the VIP speaks for all, if the others have the same programs. */
static void take_vip(struct plan *plan, unsigned vip, struct arms *arms)
{
    const struct plan_vip *one = &plan->vips[vip];
    unsigned first = 0;

    while (first < plan->node_count && one->instances[first] == NULL)
        first++;
    if (first < plan->node_count) {
        note_fault(plan, one->instances[first]);
        take_units(plan, vip, first);
    }
    for (size_t i = 0; first < plan->node_count && i < sizeof(events) / sizeof(events[0]); i++) {
        const char *commands = commands_for(plan, vip, first, i);
        for (unsigned node = first + 1; node < plan->node_count; node++) {
            if (one->instances[node] != NULL &&
                strcmp(commands_for(plan, vip, node, i), commands) != 0)
                note_add(plan->notes, &(struct note){.weight = NOTE_LOOK, .subject = &plan->hook},
                         "%s: is not the same on %s; the programs of %s are called on every node",
                         events[i].keyword, plan->nodes[node].name, plan->nodes[first].name);
        }
        if (commands[0] != '\0')
            arm_add(arms, &(struct arm){events[i].event, commands, UINT32_C(1) << vip});
    }
}

/* holding, or 'holding web'|'holding mail' where the VIPs differ. */
static const char *pattern_of(struct plan *plan, const struct arm *arm, bool names_vips)
{
    const char *ret = "";

    if (!names_vips)
        return arm->event;
    for (unsigned i = 0; i < plan->vip_count; i++) {
        if ((arm->vips >> i & 1) != 0)
            ret = pool_format(plan->pool, "%s%s'%s %s'", ret, ret[0] != '\0' ? "|" : "", arm->event,
                              plan->vips[i].name);
    }
    return ret;
}

/* All events for which the same is done, from arm `first` on, are one pattern: standby|fault. */
static const char *write_arm(struct plan *plan, struct arms *arms, unsigned first, bool names_vips)
{
    const char *commands = arms->all[first].commands;
    const char *pattern = "";

    for (unsigned i = first; i < arms->count; i++) {
        if (arms->all[i].commands == NULL || strcmp(arms->all[i].commands, commands) != 0)
            continue;
        pattern = pool_format(plan->pool, "%s%s%s", pattern, pattern[0] != '\0' ? "|" : "",
                              pattern_of(plan, &arms->all[i], names_vips));
        arms->all[i].commands = NULL;
    }
    return pool_format(plan->pool, "%s) %s;;", pattern, commands);
}

static const char *write_arms(struct plan *plan, struct arms *arms)
{
    const uint32_t all = (uint32_t)((UINT64_C(1) << plan->vip_count) - 1);
    bool names_vips = false;

    for (unsigned i = 0; i < arms->count; i++)
        names_vips |= arms->all[i].vips != all;
    const char *ret =
        names_vips ? "case \"$VIPGOSSIP_EVENT $VIPGOSSIP_VIP\" in" : "case $VIPGOSSIP_EVENT in";
    for (unsigned i = 0; i < arms->count; i++) {
        if (arms->all[i].commands != NULL)
            ret = pool_format(plan->pool, "%s %s", ret, write_arm(plan, arms, i, names_vips));
    }
    return pool_format(plan->pool, "%s esac", ret);
}

void plan_hook(struct plan *plan)
{
    struct arms arms = {0};

    for (unsigned i = 0; i < plan->vip_count; i++)
        take_vip(plan, i, &arms);
    if (arms.count == 0)
        return;
    const char *hook = write_arms(plan, &arms);
    plan->words_length += strlen("/bin/sh") + strlen("-c") + strlen(hook) + 3;
    if (plan->words_length <= CONF_WORDS_BYTES)
        plan->hook = hook;
    else
        note_add(plan->notes, &(struct note){.weight = NOTE_LOOK},
                 "notify: the programs of all instances are too much for one line; write a script "
                 "that calls them, and name it as hook");
}
