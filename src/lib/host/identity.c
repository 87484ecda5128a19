// SPDX-License-Identifier: MIT
#include "host/identity.h"

#include "common/name.h"
#include "conf/endpoint.h"
#include "conf/members.h"
#include "host/host.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static unsigned count_local(const struct host *host, const struct conf_node *node)
{
    unsigned count = 0;

    for (unsigned i = 0; i < node->address_count; i++)
        count += host_link_of(host, &node->addresses[i]) != 0 ? 1 : 0;
    return count;
}

bool identity_host_name(char ret[static CONF_NAME_MAX + 1])
{
    char name[HOST_NAME_MAX + 1] = "";

    (void)gethostname(name, sizeof(name) - 1);
    if (name[0] == '\0' || strcmp(name, "(none)") == 0) /* the kernel's default */
        (void)snprintf(name, sizeof(name), IDENTITY_UNNAMED);
    if (!name_is_valid(name))
        return false;
    memset(ret, 0, CONF_NAME_MAX + 1);
    memcpy(ret, name, strlen(name));
    return true;
}

static int find_name(struct conf *conf, const struct host *host, struct conf_error *error)
{
    const uint64_t nodes = host_find_nodes(host, conf);

    if (nodes != 0)
        memcpy(conf->self_name, conf->nodes[__builtin_ctzll(nodes)].name, sizeof(conf->self_name));
    else if (!identity_host_name(conf->self_name))
        return conf_error_set(
            error,
            "the host name is not a valid node name (1 to %d letters, digits and . _ : "
            "-); change it, or use -n NODE or VIPGOSSIP_NODE",
            CONF_NAME_MAX);
    return 0;
}

static int find_node(struct conf *conf, const struct own_view *view, const struct conf_node *former,
                     struct conf_error *error)
{
    const struct host *host = view->host;
    struct conf_node added = {.priority = CONF_PRIORITY_DEFAULT, .joined = true};

    if (conf->self_name[0] == '\0' && find_name(conf, host, error) < 0)
        return -1;
    int index = conf_node_index(conf, conf->self_name);
    memcpy(added.name, conf->self_name, sizeof(added.name));
    if (index < 0)
        index = conf_members_add(conf, &added);
    if (index < 0)
        return conf_error_set(error,
                              "%s would be node number %d, but a cluster has at most %d nodes",
                              added.name, NODES_MAX + 1, NODES_MAX);
    struct conf_node *self = &conf->nodes[index];
    if (!self->joined)
        return 0;
    if (former != nullptr) {
        memcpy(self->addresses, former->addresses, sizeof(self->addresses));
        self->address_count = former->address_count;
        self->unicast_only_count = former->unicast_only_count;
    }
    if (former != nullptr && count_local(host, former) == former->address_count)
        return 0;
    return own_addresses_choose(view, self) ? 0 : IDENTITY_INCOMPLETE;
}

static int find_identity(struct conf *conf, const struct conf_node *former, struct own_seeds seeds,
                         struct conf_error *error)
{
    struct host host;
    const struct own_view view = {conf, &host, seeds, endpoint_find_source};
    int result = host_read(&host);

    if (result < 0)
        return conf_error_set(error, "cannot list this host's interfaces, addresses and routes: %s",
                              strerror(-result));
    if (conf->is_open)
        result = find_node(conf, &view, former, error);
    const int self = conf->self_name[0] != '\0' ? conf_node_index(conf, conf->self_name) : -1;
    memset(conf->own_links, 0, sizeof(conf->own_links));
    for (unsigned i = 0; self >= 0 && i < conf->nodes[self].address_count; i++)
        conf->own_links[i] = host_link_of(&host, &conf->nodes[self].addresses[i]);
    host_deinit(&host);
    return result;
}

int identity_find(struct conf *conf, const struct conf_node *former, struct conf_error *error)
{
    return find_identity(conf, former, (struct own_seeds){.is_complete = false}, error);
}

int identity_update(struct conf *conf, struct own_seeds seeds, struct conf_error *error)
{
    return find_identity(conf, nullptr, seeds, error);
}
