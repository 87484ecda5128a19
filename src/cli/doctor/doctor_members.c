// SPDX-License-Identifier: MIT
/* The nodes that an open cluster has found, and the hosts that cannot join a cluster. */
#include "doctor.h"

#include "conf/members.h"
#include "host/identity.h"

#include <string.h>

static void read_node(const struct snapshot_node *facts, struct conf_node *ret)
{
    const struct snapshot_list *addresses = &facts->addresses;

    *ret = (struct conf_node){.priority = CONF_PRIORITY_DEFAULT, .joined = true};
    (void)snprintf(ret->name, sizeof(ret->name), "%s", facts->name);
    for (size_t i = 0; i < CONF_PATHS_MAX; i++) {
        const char *text = addresses->items[i];

        if (text != NULL && conf_address_parse(text, &ret->addresses[ret->address_count]))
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
    if (doctor->status->node == NULL)
        doctor->has_conf = identity_find(conf, NULL, &doctor->conf_error) >= 0;
}

void doctor_members(const struct doctor *doctor, struct doctor_line *line)
{
    const struct snapshot *status = doctor->status;

    if (!status->open)
        doctor_say(line, DOCTOR_OK,
                   "the cluster is closed, and no unlisted host has tried to join");
    else if (status->nodes_count > 1)
        doctor_say(line, DOCTOR_OK, "the cluster is open, and has %zu nodes", status->nodes_count);
    else
        doctor_say(line, status->min_nodes == 1 ? DOCTOR_OK : DOCTOR_SKIP,
                   "the cluster is open, and no other node has been found%s",
                   status->counters.beacons_dropped > 0
                       ? "; hosts with a different key or cluster name were heard"
                       : "");
}
