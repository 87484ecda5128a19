// SPDX-License-Identifier: MIT
#include "conf/slots.h"

#include <string.h>

/* Maps an index in reload->after to that in reload->before. Returns -1 for a new entry. */
typedef int find_before(const struct conf_reload *reload, unsigned after);

/* The slot of each entry, indexed by its position in the file. */
struct slot_map {
    uint8_t slots[NODES_MAX];
    uint8_t count; /* number of slots, including empty ones */
};

static_assert(VIPS_MAX <= NODES_MAX && CHECKS_MAX <= NODES_MAX,
              "a map has room for VIPs and checks");

static int find_node(const struct conf_reload *reload, unsigned after)
{
    return conf_node_index(reload->before, reload->after->nodes[after].name);
}

static int find_check(const struct conf_reload *reload, unsigned after)
{
    const int was = conf_check_index(reload->before, reload->after->checks[after].name);

    return was >= 0 && conf_change_keeps_result(reload, (unsigned)was, after) ? was : -1;
}

/* Assigns slots: existing entries keep theirs, and new ones take the first free slots. */
static struct slot_map assign_slots(const struct conf_reload *reload, unsigned count,
                                    find_before *find)
{
    struct slot_map map = {.count = 0};
    uint64_t occupied = 0;

    for (unsigned i = 0; i < count; i++) {
        const int was = find(reload, i);

        occupied |= was < 0 ? 0 : UINT64_C(1) << was;
    }
    for (unsigned i = 0; i < count; i++) {
        const int was = find(reload, i);
        const int slot = was < 0 ? __builtin_ctzll(~occupied) : was;

        occupied |= UINT64_C(1) << slot;
        map.slots[i] = (uint8_t)slot;
        map.count = slot < map.count ? map.count : (uint8_t)(slot + 1);
    }
    return map;
}

static uint64_t renumber_set(const struct slot_map *map, unsigned count, uint64_t set)
{
    uint64_t ret = 0;

    for (unsigned i = 0; i < count; i++)
        ret |= (set >> i & 1) << map->slots[i];
    return ret;
}

static void renumber_nodes(const struct conf *read, const struct slot_map *nodes, struct conf *ret)
{
    memset(ret->nodes, 0, sizeof(ret->nodes));
    for (unsigned i = 0; i < read->node_count; i++) {
        ret->nodes[nodes->slots[i]] = read->nodes[i];
        ret->nodes[nodes->slots[i]].rank = (uint8_t)i;
    }
    ret->node_count = nodes->count;
}

static void renumber_vips(const struct conf *read, const struct slot_map *nodes,
                          const struct slot_map *vips, struct conf *ret)
{
    memset(ret->vips, 0, sizeof(ret->vips));
    for (unsigned i = 0; i < read->vip_count; i++) {
        struct conf_vip *vip = &ret->vips[vips->slots[i]];

        *vip = read->vips[i];
        vip->rank = (uint8_t)i;
        vip->candidates = renumber_set(nodes, read->node_count, vip->candidates);
        memset(vip->priority, 0, sizeof(vip->priority));
        for (unsigned node = 0; node < read->node_count; node++)
            vip->priority[nodes->slots[node]] = read->vips[i].priority[node];
    }
    ret->vip_count = vips->count;
}

static void renumber_checks(const struct conf *read, const struct slot_map *vips,
                            const struct slot_map *checks, struct conf *ret)
{
    memset(ret->checks, 0, sizeof(ret->checks));
    for (unsigned i = 0; i < read->check_count; i++) {
        struct conf_check *check = &ret->checks[checks->slots[i]];

        *check = read->checks[i];
        check->rank = (uint8_t)i;
        check->vips = (uint32_t)renumber_set(vips, read->vip_count, check->vips);
    }
    ret->check_count = checks->count;
}

void conf_slots_preserve(const struct conf_reload *reload, struct conf *conf,
                         char (*interfaces)[16])
{
    const struct slot_map nodes = assign_slots(reload, conf->node_count, find_node);
    const struct slot_map vips = assign_slots(reload, conf->vip_count, conf_change_find_vip);
    const struct slot_map checks = assign_slots(reload, conf->check_count, find_check);
    const struct conf read = *conf;
    char names[VIPS_MAX][16];

    renumber_nodes(&read, &nodes, conf);
    renumber_vips(&read, &nodes, &vips, conf);
    renumber_checks(&read, &vips, &checks, conf);
    if (conf->is_open)
        conf_members_sort(conf);
    memcpy(names, interfaces, sizeof(names));
    memset(interfaces, 0, sizeof(names));
    for (unsigned i = 0; i < read.vip_count; i++)
        memcpy(interfaces[vips.slots[i]], names[i], sizeof(names[i]));
}

/* Inserts `slot` into a list that is sorted by rank, after any slots of equal rank. */
static void insert_by_rank(uint8_t *slots, unsigned count, const uint8_t *ranks, uint8_t slot)
{
    unsigned at = count;

    for (; at > 0 && ranks[slots[at - 1]] > ranks[slot]; at--)
        slots[at] = slots[at - 1];
    slots[at] = slot;
}

#define DEFINE_SLOTS_OF(entries, counter, limit)                                          \
    unsigned conf_slots_of_##entries(const struct conf *conf, uint8_t ret[static(limit)]) \
    {                                                                                     \
        uint8_t ranks[limit];                                                             \
        unsigned count = 0;                                                               \
                                                                                          \
        for (uint8_t slot = 0; slot < conf->counter; slot++) {                            \
            ranks[slot] = conf->entries[slot].rank;                                       \
            if (conf->entries[slot].name[0] != '\0')                                      \
                insert_by_rank(ret, count++, ranks, slot);                                \
        }                                                                                 \
        return count;                                                                     \
    }

DEFINE_SLOTS_OF(nodes, node_count, NODES_MAX)
DEFINE_SLOTS_OF(vips, vip_count, VIPS_MAX)
DEFINE_SLOTS_OF(checks, check_count, CHECKS_MAX)
