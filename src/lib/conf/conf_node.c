// SPDX-License-Identifier: MIT
/* Finding nodes, VIPs and checks. */
#include "conf/conf.h"

#include <string.h>
#include <sys/socket.h>

uint64_t conf_nodes(const struct conf *conf)
{
    uint64_t nodes = 0;

    for (unsigned i = 0; i < conf->node_count; i++)
        nodes |= (uint64_t)(conf->nodes[i].name[0] != '\0') << i;
    return nodes;
}

uint32_t conf_vips(const struct conf *conf)
{
    uint32_t vips = 0;

    for (unsigned i = 0; i < conf->vip_count; i++)
        vips |= (uint32_t)(conf->vips[i].name[0] != '\0') << i;
    return vips;
}

uint32_t conf_checks(const struct conf *conf)
{
    uint32_t checks = 0;

    for (unsigned i = 0; i < conf->check_count; i++)
        checks |= (uint32_t)(conf->checks[i].name[0] != '\0') << i;
    return checks;
}

int conf_node_index(const struct conf *conf, const char *name)
{
    for (int i = 0; i < conf->node_count; i++) {
        if (strcmp(conf->nodes[i].name, name) == 0)
            return i;
    }
    return -1;
}

/* Addresses of the family among the first `count`. */
static unsigned count_family(const struct conf_node *node, uint8_t family, unsigned count)
{
    unsigned found = 0;

    for (unsigned i = 0; i < count; i++)
        found += node->addresses[i].family == family ? 1 : 0;
    return found;
}

/* The length of the prefix that two addresses of one family have in common. */
static unsigned common_bits(const struct conf_address *a, const struct conf_address *b)
{
    const unsigned bits = a->family == AF_INET ? 32 : 128;
    unsigned count = 0;

    while (count < bits &&
           ((a->bytes[count / 8] ^ b->bytes[count / 8]) & (0x80U >> count % 8)) == 0)
        count++;
    return count;
}

/* Has address `index` of the node a longer prefix in common with `target` than its others? */
static bool is_nearest(const struct conf_node *node, unsigned index,
                       const struct conf_address *target)
{
    const unsigned bits = common_bits(&node->addresses[index], target);

    for (unsigned i = 0; i < node->address_count; i++) {
        if (i != index && node->addresses[i].family == target->family &&
            common_bits(&node->addresses[i], target) >= bits)
            return false;
    }
    return true;
}

bool conf_is_path(const struct conf_node *own, unsigned from, const struct conf_node *peer,
                  unsigned to)
{
    const uint8_t family = own->addresses[from].family;

    if (peer->addresses[to].family != family)
        return false;
    if (count_family(own, family, own->address_count) !=
        count_family(peer, family, peer->address_count))
        return true;
    if (count_family(own, family, from) == count_family(peer, family, to))
        return true;
    /* Nobody has lined up the addresses of a discovered node with ours. Two addresses in one subnet
     * are nearest to each other, so this gives every shared network a path. */
    return peer->joined && is_nearest(own, from, &peer->addresses[to]) &&
           is_nearest(peer, to, &own->addresses[from]);
}
