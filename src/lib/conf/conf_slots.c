// SPDX-License-Identifier: MIT
#include "conf/slots.h"

#include "conf/members.h"

#include <string.h>

/* --- where everything goes --- */

/* Slots of what stands in a file, by its index there. */
struct choice {
    uint8_t slots[CONF_NODES_MAX];
    uint8_t count; /* of slots, the empty ones among them */
};

_Static_assert(CONF_VIPS_MAX <= CONF_NODES_MAX && CONF_CHECKS_MAX <= CONF_NODES_MAX,
               "a choice has room for VIPs and checks");

/* Index in reload->before of what has that index in reload->after, or -1: it is new. */
typedef int find_before(const struct conf_reload *reload, unsigned after);

static int find_node(const struct conf_reload *reload, unsigned after)
{
    return conf_node_index(reload->before, reload->after->nodes[after].name);
}

static int find_vip(const struct conf_reload *reload, unsigned after)
{
    for (unsigned was = 0; was < reload->before->vip_count; was++)
        if (conf_change_is_same_vip(reload, was, after))
            return (int)was;
    return -1;
}

static int find_check(const struct conf_reload *reload, unsigned after)
{
    for (unsigned was = 0; was < reload->before->check_count; was++)
        if (conf_change_is_same_check(reload, was, after))
            return (int)was;
    return -1;
}

/* New entries take the first free slots, once those that stay have theirs. */
static struct choice choose(const struct conf_reload *reload, unsigned count, find_before *find)
{
    struct choice choice = {.count = 0};
    uint64_t taken = 0;

    for (unsigned i = 0; i < count; i++)
        taken |= find(reload, i) < 0 ? 0 : UINT64_C(1) << find(reload, i);
    for (unsigned i = 0; i < count; i++) {
        const int was = find(reload, i);
        const int slot = was < 0 ? __builtin_ctzll(~taken) : was;

        taken |= UINT64_C(1) << slot;
        choice.slots[i] = (uint8_t)slot;
        choice.count = slot < choice.count ? choice.count : (uint8_t)(slot + 1);
    }
    return choice;
}

/* --- the move, from `read` into empty slots --- */

static uint64_t move_set(const struct choice *choice, unsigned count, uint64_t set)
{
    uint64_t ret = 0;

    for (unsigned i = 0; i < count; i++)
        ret |= (set >> i & 1) << choice->slots[i];
    return ret;
}

static void move_nodes(const struct conf *read, const struct choice *nodes, struct conf *ret)
{
    memset(ret->nodes, 0, sizeof(ret->nodes));
    for (unsigned i = 0; i < read->node_count; i++) {
        ret->nodes[nodes->slots[i]] = read->nodes[i];
        ret->nodes[nodes->slots[i]].rank = (uint8_t)i;
    }
    ret->node_count = nodes->count;
}

static void move_vips(const struct conf *read, const struct choice *nodes,
                      const struct choice *vips, struct conf *ret)
{
    memset(ret->vips, 0, sizeof(ret->vips));
    for (unsigned i = 0; i < read->vip_count; i++) {
        struct conf_vip *vip = &ret->vips[vips->slots[i]];

        *vip = read->vips[i];
        vip->rank = (uint8_t)i;
        vip->candidates = move_set(nodes, read->node_count, vip->candidates);
        memset(vip->priority, 0, sizeof(vip->priority));
        for (unsigned node = 0; node < read->node_count; node++)
            vip->priority[nodes->slots[node]] = read->vips[i].priority[node];
    }
    ret->vip_count = vips->count;
}

static void move_checks(const struct conf *read, const struct choice *vips,
                        const struct choice *checks, struct conf *ret)
{
    memset(ret->checks, 0, sizeof(ret->checks));
    for (unsigned i = 0; i < read->check_count; i++) {
        struct conf_check *check = &ret->checks[checks->slots[i]];

        *check = read->checks[i];
        check->rank = (uint8_t)i;
        check->vips = (uint32_t)move_set(vips, read->vip_count, check->vips);
    }
    ret->check_count = checks->count;
}

void conf_slots_preserve(const struct conf_reload *reload, struct conf *conf,
                         char (*interfaces)[16])
{
    const struct choice nodes = choose(reload, conf->node_count, find_node);
    const struct choice vips = choose(reload, conf->vip_count, find_vip);
    const struct choice checks = choose(reload, conf->check_count, find_check);
    const struct conf read = *conf;
    char names[CONF_VIPS_MAX][16];

    move_nodes(&read, &nodes, conf);
    move_vips(&read, &nodes, &vips, conf);
    move_checks(&read, &vips, &checks, conf);
    if (conf->is_open)
        conf_members_sort(conf);
    memcpy(names, interfaces, sizeof(names));
    memset(interfaces, 0, sizeof(names));
    for (unsigned i = 0; i < read.vip_count; i++)
        memcpy(interfaces[vips.slots[i]], names[i], sizeof(names[i]));
}

/* --- the order of the file --- */

/* Puts the slot behind those that do not come after it in the file. */
static void insert(uint8_t *slots, unsigned count, const uint8_t *ranks, uint8_t slot)
{
    unsigned at = count;

    for (; at > 0 && ranks[slots[at - 1]] > ranks[slot]; at--)
        slots[at] = slots[at - 1];
    slots[at] = slot;
}

#define DEFINE_SLOTS_OF(things, counter, most)                                          \
    unsigned conf_slots_of_##things(const struct conf *conf, uint8_t ret[static(most)]) \
    {                                                                                   \
        uint8_t ranks[most];                                                            \
        unsigned count = 0;                                                             \
                                                                                        \
        for (uint8_t slot = 0; slot < conf->counter; slot++) {                          \
            ranks[slot] = conf->things[slot].rank;                                      \
            if (conf->things[slot].name[0] != '\0')                                     \
                insert(ret, count++, ranks, slot);                                      \
        }                                                                               \
        return count;                                                                   \
    }

DEFINE_SLOTS_OF(nodes, node_count, CONF_NODES_MAX)
DEFINE_SLOTS_OF(vips, vip_count, CONF_VIPS_MAX)
DEFINE_SLOTS_OF(checks, check_count, CONF_CHECKS_MAX)
