// SPDX-License-Identifier: MIT
#include "conf/members.h"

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
    struct conf_node self = {.addresses = {*address}, .address_count = 1, .priority = 100};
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
