// SPDX-License-Identifier: MIT
#include "facts/cluster.h"

#include "conf/members.h"
#include "facts/files.h"
#include "host/identity.h"

#include <errno.h>
#include <stdio.h>

/* The socket's path is in the configuration, so a user who cannot read that may not find the
 * daemon. */
bool doctor_is_locked_out(const struct doctor *doctor)
{
    return !doctor->status->is_known &&
           (doctor->socket_error == EACCES || doctor->socket_error == EPERM ||
            doctor_needs_root_for(doctor, doctor->file));
}

bool doctor_is_witness(const struct doctor *doctor)
{
    return doctor->self >= 0 && doctor->conf.nodes[doctor->self].witness;
}

bool doctor_is_candidate(const struct doctor *doctor, const struct conf_vip *vip)
{
    return doctor->self < 0 || (vip->candidates >> doctor->self & 1) != 0;
}

bool doctor_is_heard(const struct doctor *doctor, const char *name)
{
    const struct snapshot_node *node = snapshot_node(doctor->status, name);

    return node->state == NODE_IS_ALIVE && snapshot_equals(node->path, "direct");
}

static void read_node(const struct snapshot_node *facts, struct conf_node *ret)
{
    const struct snapshot_list *addresses = &facts->addresses;

    *ret = (struct conf_node){.priority = CONF_PRIORITY_DEFAULT, .joined = true};
    (void)snprintf(ret->name, sizeof(ret->name), "%s", facts->name);
    for (size_t i = 0; i < CONF_PATHS_MAX; i++) {
        const char *text = addresses->items[i];

        if (text != nullptr && conf_address_parse(text, &ret->addresses[ret->address_count]))
            ret->address_count++;
    }
}

void doctor_add_members(struct doctor *doctor)
{
    struct conf *conf = &doctor->conf;

    EACH_NODE (facts, doctor->status) {
        struct conf_node node;

        read_node(facts, &node);
        if (conf_node_index(conf, node.name) < 0)
            (void)conf_members_add(conf, &node);
    }
    if (doctor->status->node == nullptr)
        doctor->has_conf = identity_find(conf, nullptr, &doctor->conf_error) >= 0;
}
