// SPDX-License-Identifier: MIT
#include "engine/contacts.h"

#include "common/name.h"

#include <string.h>
#include <sys/socket.h>

_Static_assert(CONF_NAME_MAX == CONTACT_NAME_MAX, "conf and core have the same bound of names");
_Static_assert(CONF_PATHS_MAX == CONTACT_ADDRESSES_MAX, "and of the addresses of a node");

struct ip_address contacts_ip(const struct conf_address *address)
{
    struct ip_address ret = {.length = address->family == AF_INET ? 4 : 16};

    memcpy(ret.bytes, address->bytes, ret.length);
    return ret;
}

struct conf_address contacts_address(const struct ip_address *address)
{
    struct conf_address ret = {.family = address->length == 4 ? AF_INET : AF_INET6,
                               .prefix = (uint8_t)(8 * address->length)};

    memcpy(ret.bytes, address->bytes, address->length);
    return ret;
}

static void describe(const struct conf_node *node, struct contact *ret)
{
    ret->swarm_key = node->swarm_key;
    ret->id = name_id(node->name);
    memcpy(ret->name, node->name, strlen(node->name));
    ret->priority = node->priority;
    ret->address_count = node->address_count;
    for (unsigned i = 0; i < node->address_count; i++) {
        ret->addresses[i] = contacts_ip(&node->addresses[i]);
    }
}

void contacts_configure(const struct conf *conf, uint8_t self, struct discovery_config *ret)
{
    memset(ret, 0, sizeof *ret);
    ret->is_open = conf->is_open;
    ret->awaits_seeds = conf->join.count > 0;
    ret->forget_after_ns = conf->forget_after_ns;
    ret->may_yield = conf->nodes[self].joined && conf->identity.name[0] != '\0';
    ret->has_yielded = conf->identity.standing == CONF_NAME_REFUSED;
    ret->is_copy = conf->identity.is_copy;
    describe(&conf->nodes[self], &ret->self);
    for (uint8_t vip = 0; vip < conf->vip_count; vip++) {
        ret->vips[vip] = contacts_ip(&conf->addresses[conf->vips[vip].address_first]);
    }
    for (uint8_t n = 0; n < conf->node_count; n++) {
        if (n != self && conf->nodes[n].name[0] != '\0') {
            ret->listed |= (uint64_t)!conf->nodes[n].joined << ret->peer_count;
            describe(&conf->nodes[n], &ret->peers[ret->peer_count++]);
        }
    }
}

void contacts_members(const struct discovery *discovery, struct conf_members *ret)
{
    struct contact contacts[NODES_MAX - 1];

    memset(ret, 0, sizeof *ret);
    ret->count = discovery_members(discovery, contacts);
    for (unsigned n = 0; n < ret->count; n++) {
        const struct contact *contact = &contacts[n];
        struct conf_member *member = &ret->items[n];

        member->swarm_key = contact->swarm_key;
        memcpy(member->name, contact->name, sizeof member->name);
        member->priority = contact->priority;
        member->address_count = contact->address_count;
        for (unsigned i = 0; i < contact->address_count; i++) {
            member->addresses[i] = contacts_address(&contact->addresses[i]);
        }
    }
}
