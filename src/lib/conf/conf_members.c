// SPDX-License-Identifier: MIT
#include "conf/members.h"

#include "conf_internal.h"

#include "common/name.h"
#include "conf/environment.h"

#include <stdio.h>
#include <string.h>

static int put_node(struct conf *conf, const struct conf_node *node)
{
    const uint64_t taken = conf_nodes(conf);
    if (taken == UINT64_MAX)
        return -1;
    const int slot = __builtin_ctzll(~taken);

    conf->nodes[slot] = *node;
    if (slot >= conf->node_count)
        conf->node_count = (uint8_t)(slot + 1);
    return slot;
}

int conf_members_add(struct conf *conf, const struct conf_node *node)
{
    const int slot = put_node(conf, node);

    if (slot >= 0)
        conf_names_apply(conf, (unsigned)slot);
    return slot;
}

int conf_add_self(struct conf *conf, const struct conf_address *address)
{
    struct conf_node self = {
        .addresses = {*address}, .address_count = 1, .priority = CONF_PRIORITY_DEFAULT};
    char name[CONF_ADDRESS_TEXT];

    (void)snprintf(self.name, sizeof(self.name), "%s", conf_address_text(address, false, name));
    return conf_members_add(conf, &self);
}

void conf_members_get(const struct conf *conf, uint64_t slots, struct conf_members *ret)
{
    memset(ret, 0, sizeof(*ret));
    for (; slots != 0; slots &= slots - 1) {
        const struct conf_node *node = &conf->nodes[__builtin_ctzll(slots)];
        struct conf_member *member = &ret->items[ret->count++];

        member->swarm_key = node->swarm_key;
        memcpy(member->name, node->name, sizeof(member->name));
        memcpy(member->addresses, node->addresses, sizeof(member->addresses));
        member->address_count = node->address_count;
        member->priority = node->priority;
    }
}

uint64_t conf_members_joined(const struct conf *conf, unsigned self)
{
    uint64_t slots = 0;
    for (unsigned i = 0; i < conf->node_count; i++)
        slots |= (uint64_t)(conf->nodes[i].joined && i != self) << i;
    return slots;
}

static void remove_node(struct conf *conf, unsigned slot)
{
    memset(&conf->nodes[slot], 0, sizeof(conf->nodes[slot]));
    for (unsigned i = 0; i < conf->vip_count; i++) {
        conf->vips[i].candidates &= ~(UINT64_C(1) << slot);
        conf->vips[i].priority[slot] = 0;
    }
    while (conf->nodes[conf->node_count - 1].name[0] == '\0')
        conf->node_count--;
}

static bool has_name(const struct conf_members *members, const char *name)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (strcmp(members->items[i].name, name) == 0)
            return true;
    }
    return false;
}

static int find_id(const struct conf *conf, uint32_t id)
{
    for (unsigned i = 0; i < conf->node_count; i++) {
        if (conf->nodes[i].name[0] != '\0' && name_id(conf->nodes[i].name) == id)
            return (int)i;
    }
    return -1;
}

static void describe(const struct conf_member *member, struct conf_node *ret)
{
    *ret = (struct conf_node){.address_count = member->address_count,
                              .priority = member->priority,
                              .joined = true,
                              .swarm_key = member->swarm_key};
    memcpy(ret->name, member->name, strlen(member->name));
    memcpy(ret->addresses, member->addresses, member->address_count * sizeof(ret->addresses[0]));
}

/* Which node a name stands for depends on all members. */
static void apply_names(struct conf *conf, unsigned self)
{
    const bool is_set = conf->self_name[0] != '\0' && conf->nodes[self].joined;

    if (is_set)
        conf->nodes[self].priority = CONF_PRIORITY_DEFAULT;
    for (unsigned i = 0; i < conf->node_count; i++) {
        if (conf->nodes[i].joined)
            conf_names_apply(conf, i);
    }
    if (is_set)
        conf_set_self(conf, (int)self);
    conf_members_sort(conf);
}

void conf_members_set(struct conf *conf, unsigned self, const struct conf_members *members)
{
    for (unsigned i = 0; i < conf->node_count; i++) {
        if (conf->nodes[i].joined && i != self && !has_name(members, conf->nodes[i].name))
            remove_node(conf, i);
    }
    for (unsigned i = 0; i < members->count; i++) {
        const struct conf_member *member = &members->items[i];
        const int slot = conf_node_index(conf, member->name);
        struct conf_node node = {.witness = false};

        if (slot >= 0 && conf->nodes[slot].joined && (unsigned)slot != self) {
            describe(member, &conf->nodes[slot]);
        } else if (slot < 0 && find_id(conf, name_id(member->name)) < 0) {
            describe(member, &node);
            (void)put_node(conf, &node);
        }
    }
    apply_names(conf, self);
}

bool conf_members_rename(struct conf *conf, unsigned self, const char *name)
{
    const int other = find_id(conf, name_id(name));

    if (other >= 0 && !conf->nodes[other].joined)
        return false;
    if (other >= 0 && (unsigned)other != self)
        remove_node(conf, (unsigned)other);
    memset(conf->self_name, 0, sizeof(conf->self_name));
    (void)snprintf(conf->self_name, sizeof(conf->self_name), "%s", name);
    memcpy(conf->nodes[self].name, conf->self_name, sizeof(conf->self_name));
    apply_names(conf, self);
    return true;
}

bool conf_may_take_alias(const struct conf *conf, unsigned self)
{
    const struct conf_identity *identity = &conf->identity;

    return identity->is_host_name && identity->standing != CONF_NAME_ALIAS &&
           !conf->nodes[self].witness;
}

void conf_members_sort(struct conf *conf)
{
    for (unsigned i = 0; i < conf->node_count; i++) {
        conf->nodes[i].rank = 0;
        for (unsigned other = 0; other < conf->node_count; other++) {
            if (strcmp(conf->nodes[other].name, conf->nodes[i].name) < 0)
                conf->nodes[i].rank++;
        }
    }
}
