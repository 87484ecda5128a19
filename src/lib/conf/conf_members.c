// SPDX-License-Identifier: MIT
#include "conf/members.h"

#include "common/name.h"
#include "conf/environment.h"

#include <stdio.h>
#include <string.h>

int conf_settings_index(const struct conf *conf, const char *name)
{
    for (int i = 0; i < conf->settings_count; i++) {
        if (strcmp(conf->settings[i].name, name) == 0)
            return i;
    }
    return -1;
}

int conf_members_add(struct conf *conf, const struct conf_node *node)
{
    const int named = conf_settings_index(conf, node->name);
    const uint64_t taken = conf_nodes(conf);
    if (taken == UINT64_MAX)
        return -1;
    const int slot = __builtin_ctzll(~taken);
    struct conf_node *added = &conf->nodes[slot];
    uint8_t priority = node->priority;

    *added = *node;
    added->witness = named >= 0 && conf->settings[named].witness;
    if (named >= 0 && conf->settings[named].priority != 0)
        priority = conf->settings[named].priority;
    for (unsigned i = 0; i < conf->vip_count; i++) {
        struct conf_vip *vip = &conf->vips[i];
        const bool is_candidate =
            named >= 0 ? (vip->named_candidates >> named & 1) != 0 : !vip->is_restricted;
        if (vip->name[0] == '\0')
            continue;
        vip->candidates |= (uint64_t)is_candidate << slot;
        vip->priority[slot] =
            named >= 0 && vip->named_priority[named] != 0 ? vip->named_priority[named] : priority;
    }
    if (slot >= conf->node_count)
        conf->node_count = (uint8_t)(slot + 1);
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

/* The first of the two that is given. */
static uint8_t either(uint8_t priority, uint8_t other)
{
    return priority != 0 ? priority : other;
}

void conf_set_self(struct conf *conf, int index)
{
    struct conf_node *self = &conf->nodes[index];
    const int named = conf_settings_index(conf, self->name);
    const uint8_t general =
        either(named >= 0 ? conf->settings[named].priority : 0, conf->own_priority);

    memcpy(conf->self_name, self->name, sizeof(conf->self_name));
    self->priority = either(conf->self_priority, either(general, self->priority));
    for (int i = 0; i < conf->vip_count; i++) {
        struct conf_vip *vip = &conf->vips[i];
        const uint8_t specific =
            either(named >= 0 ? vip->named_priority[named] : 0, vip->own_priority);

        vip->priority[index] =
            either(either(conf->self_priority, specific), either(general, vip->priority[index]));
    }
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

static bool has_id(const struct conf *conf, uint32_t id)
{
    for (unsigned i = 0; i < conf->node_count; i++) {
        if (conf->nodes[i].name[0] != '\0' && name_id(conf->nodes[i].name) == id)
            return true;
    }
    return false;
}

static void describe(const struct conf_member *member, struct conf_node *ret)
{
    *ret = (struct conf_node){.address_count = member->address_count,
                              .priority = member->priority,
                              .witness = ret->witness,
                              .joined = true,
                              .swarm_key = member->swarm_key};
    memcpy(ret->name, member->name, strlen(member->name));
    memcpy(ret->addresses, member->addresses, member->address_count * sizeof(ret->addresses[0]));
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
        } else if (slot < 0 && !has_id(conf, name_id(member->name))) {
            describe(member, &node);
            (void)conf_members_add(conf, &node);
        }
    }
    conf_members_sort(conf);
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
