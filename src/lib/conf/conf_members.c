// SPDX-License-Identifier: MIT
#include "conf/members.h"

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
