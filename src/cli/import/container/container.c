// SPDX-License-Identifier: MIT
#include "container/container.h"

#include <string.h>

bool container_has(const struct container *container, const char *name)
{
    for (const struct container_variable *one = container->variables; one != nullptr;
         one = one->next)
        if (strcmp(one->name, name) == 0)
            return true;
    return false;
}

bool container_has_address(const struct container *container)
{
    for (const struct container_variable *one = container->variables; one != nullptr;
         one = one->next)
        if (strncmp(one->name, CONTAINER_ADDRESS_PREFIX, strlen(CONTAINER_ADDRESS_PREFIX)) == 0)
            return true;
    return false;
}

static void assign(struct containers *all, struct container *to, const char *name,
                   const char *value)
{
    struct container_variable **slot = &to->variables;

    while (*slot != nullptr && strcmp((*slot)->name, name) != 0)
        slot = &(*slot)->next;
    if (*slot == nullptr && (*slot = arena_alloc(all->notes->arena, sizeof(**slot))) == nullptr)
        return;
    if ((*slot)->value != nullptr && (value == nullptr || strcmp((*slot)->value, value) != 0))
        note_add(all->notes, REVIEW_AT(all->place),
                 "%.64s is set more than once. The result uses the last value.", name);
    (*slot)->name = name;
    (*slot)->value = value;
}

void container_set(struct containers *all, const char *name, const char *value)
{
    if (++all->variable_count <= CONTAINER_VARIABLES_MAX)
        assign(all, &all->group, name, value);
}

static bool may_join(const struct container *group, const struct container *container)
{
    if (container->is_complete)
        return false;
    if (!container_has_address(group) || !container_has_address(container))
        return true;
    for (const struct container_variable *one = group->variables; one != nullptr; one = one->next)
        if (container_has(container, one->name))
            return false;
    return true;
}

void container_end_group(struct containers *all)
{
    const struct container group = all->group;

    all->group = (struct container){};
    if (group.variables == nullptr)
        return;
    if (all->last != nullptr && may_join(&group, all->last)) {
        for (const struct container_variable *one = group.variables; one != nullptr;
             one = one->next)
            assign(all, all->last, one->name, one->value);
        return;
    }
    struct container *added = arena_alloc(all->notes->arena, sizeof(*added));
    if (added == nullptr)
        return;
    *added = group;
    *(all->last != nullptr ? &all->last->next : &all->first) = added;
    all->last = added;
}

void container_end(struct containers *all)
{
    container_end_group(all);
    if (all->last != nullptr)
        all->last->is_complete = true;
}

void container_resume(struct containers *all, const char *service)
{
    if (all->last != nullptr && all->last->service != nullptr &&
        strcmp(all->last->service, service) == 0)
        all->last->is_complete = false;
}

void container_note_unread(struct containers *all, const char *kind, const char *name)
{
    all->has_unresolved = true;
    note_add(all->notes, REVIEW_AT(all->place),
             "%s %.200s is not read, so any variables from there are missing.", kind, name);
}
