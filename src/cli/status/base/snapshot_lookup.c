// SPDX-License-Identifier: MIT
#include "status/snapshot_lookup.h"

#include "shared/json_field.h"
#include "status/snapshot.h"

#include <string.h>

bool snapshot_vip_is(const struct snapshot_vip *vip, const char *name)
{
    struct conf_address address;
    char text[CONF_ADDRESS_TEXT];

    if (vip->pool != NULL && name != NULL && conf_address_parse(name, &address))
        name = conf_address_text(&address, false, text);
    return snapshot_equals(vip->name, name);
}

bool snapshot_is_free(const struct snapshot_vip *vip)
{
    return vip->pool != NULL && vip->pool_service == NULL && vip->holder == NULL;
}

const struct snapshot_vip *snapshot_skip_free(const struct snapshot *snapshot,
                                              const struct snapshot_vip *from)
{
    for (; from < snapshot->vips + snapshot->vips_count; from++)
        if (!snapshot_is_free(from))
            return from;
    return NULL;
}

bool snapshot_is_migrating(const struct snapshot *snapshot, const struct snapshot_vip *vip)
{
    EACH_VIP (one, snapshot)
        if ((vip == NULL || one == vip) && snapshot_equals(one->verdict_cause, "migrating"))
            return true;
    return false;
}

size_t snapshot_count_vips(const struct snapshot *snapshot)
{
    size_t count = 0;

    EACH_VIP (vip, snapshot)
        count++;
    return count;
}

const struct snapshot_vip *snapshot_vip(const struct snapshot *snapshot, const char *name)
{
    EACH_CONFIGURED_VIP (vip, snapshot)
        if (snapshot_vip_is(vip, name))
            return vip;
    return &snapshot->no_vip;
}

const struct snapshot_node *snapshot_node(const struct snapshot *snapshot, const char *name)
{
    EACH_NODE (node, snapshot)
        if (snapshot_equals(node->name, name))
            return node;
    return &snapshot->no_node;
}

const struct snapshot_node *snapshot_self(const struct snapshot *snapshot)
{
    EACH_NODE (node, snapshot)
        if (node->self)
            return node;
    return &snapshot->no_node;
}

struct snapshot_entry snapshot_entry(const struct snapshot_map *map, const char *name)
{
    for (size_t i = 0; i < map->count; i++)
        if (snapshot_equals(map->entries[i].name, name))
            return map->entries[i];
    return (struct snapshot_entry){.name = name, .number = NUMBER_UNKNOWN};
}

bool snapshot_equals(const char *text, const char *other)
{
    return text != NULL && other != NULL && strcmp(text, other) == 0;
}

const char *snapshot_text_or(const char *text, const char *fallback)
{
    return text != NULL ? text : fallback;
}

bool snapshot_has(const struct snapshot_list *list, const char *text)
{
    for (size_t i = 0; i < list->count; i++)
        if (snapshot_equals(list->items[i], text))
            return true;
    return false;
}

const char *snapshot_first(const struct snapshot_list *list)
{
    return list->count > 0 ? list->items[0] : "?";
}

void snapshot_append(struct snapshot_list *list, const char *text)
{
    list->total++;
    if (list->count < SNAPSHOT_LIST_MAX)
        list->items[list->count++] = text;
}
