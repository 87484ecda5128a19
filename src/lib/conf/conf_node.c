// SPDX-License-Identifier: MIT
/* Finding nodes. A file of its own, so that the engine does not link the parser. */
#include "conf/environment.h"
#include "conf/members.h"

#include <stdio.h>
#include <string.h>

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

int conf_add_self(struct conf *conf, const struct conf_address *address)
{
    struct conf_node self = {.addresses = {*address}, .address_count = 1, .priority = 100};
    char name[CONF_ADDRESS_TEXT];

    (void)snprintf(self.name, sizeof(self.name), "%s", conf_address_text(address, false, name));
    return conf_members_add(conf, &self);
}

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

bool conf_is_path(const struct conf_node *own, unsigned from, const struct conf_node *peer,
                  unsigned to)
{
    const uint8_t family = own->addresses[from].family;

    if (peer->addresses[to].family != family)
        return false;
    if (count_family(own, family, own->address_count) !=
        count_family(peer, family, peer->address_count))
        return true;
    return count_family(own, family, from) == count_family(peer, family, to);
}
