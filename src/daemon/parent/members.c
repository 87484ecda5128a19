// SPDX-License-Identifier: MIT
#include "members.h"

#include "reload.h"

#include "host/identity.h"
#include "log/log.h"
#include "state/remembered.h"

#include <stdlib.h>
#include <string.h>

void members_recall(struct ipc_setup *setup)
{
    struct conf_members members;

    if (!setup->conf.is_open)
        return;
    remembered_read(&setup->conf, &members);
    conf_members_set(&setup->conf, setup->self, &members);
}

bool members_take(struct parent *parent, const struct ipc_members *message, size_t length)
{
    if (length != sizeof(*message) || !conf_members_are_valid(&message->members))
        return false;
    parent->members.wanted = message->members;
    parent->members.is_wanted = true;
    return true;
}

/* Chooses this node's addresses again. Returns whether they have changed. */
static bool look_around(struct conf *conf, const struct conf *running, unsigned self)
{
    const struct conf_node *node = &conf->nodes[self];
    struct conf_error error;
    char text[CONF_ADDRESS_TEXT];

    if (identity_find(conf, NULL, &error) < 0)
        log_warning("%s", error.text);
    if (memcmp(node->addresses, running->nodes[self].addresses, sizeof(node->addresses)) == 0)
        return memcmp(conf->own_links, running->own_links, sizeof(conf->own_links)) != 0;
    log_notice("this node is now at %s", conf_address_text(&node->addresses[0], false, text));
    return true;
}

void members_apply(struct parent *parent)
{
    const struct ipc_setup *setup = parent->setup;
    struct members *members = &parent->members;
    bool has_changed = members->is_wanted;
    struct conf *conf;

    if ((!members->is_wanted && !members->looks_around) || reload_is_under_way(parent))
        return;
    /* The engine asks again if nothing comes of it. */
    conf = setup->conf.is_open ? malloc(sizeof(*conf)) : NULL;
    if (conf != NULL) {
        *conf = setup->conf;
        if (members->is_wanted)
            conf_members_set(conf, setup->self, &members->wanted);
        if (members->looks_around && look_around(conf, &setup->conf, setup->self))
            has_changed = true;
        if (has_changed)
            reload_members(parent, conf);
    }
    members->is_wanted = members->looks_around = false;
    free(conf);
}
