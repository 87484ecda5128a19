// SPDX-License-Identifier: MIT
#include "host/local.h"

#include "text/buffer.h"

#include <stdio.h>

bool local_network_contains(const struct conf_address *network, const struct conf_address *address)
{
    return network->prefix != 0 && !conf_address_is_link_local_v6(network) &&
           conf_same_network(address, network, network->prefix);
}

static bool route_is_better(const struct local_route *route, const struct local_route *than)
{
    if (route->network.prefix != than->network.prefix)
        return route->network.prefix > than->network.prefix;
    return route->metric < than->metric;
}

const struct local_route *local_find_route(const struct conf_address *address,
                                           const struct local_route *routes, size_t count)
{
    const struct local_route *best = nullptr;

    for (size_t i = 0; i < count; i++)
        if (local_network_contains(&routes[i].network, address) &&
            (best == nullptr || route_is_better(&routes[i], best)))
            best = &routes[i];
    return best;
}

unsigned local_find_interface(const struct conf_address *address, const struct local_route *routes,
                              size_t count)
{
    const struct local_route *best = local_find_route(address, routes, count);

    return best == nullptr ? 0 : best->ifindex;
}

void local_list_nodes(const struct conf *conf, char *text, size_t size)
{
    struct conf_address all[NODES_MAX * CONF_PATHS_MAX] = {};
    size_t count = 0;

    for (unsigned node = 0; node < conf->node_count; node++)
        for (unsigned path = 0; path < conf->nodes[node].address_count; path++)
            all[count++] = conf->nodes[node].addresses[path];
    local_list_addresses(all, count, text, size);
}

void local_list_addresses(const struct conf_address *addresses, size_t count, char *text,
                          size_t size)
{
    (void)snprintf(text, size, "%s", count == 0 ? "none" : "");
    for (size_t i = 0; i < count; i++)
        if (!buffer_append_or_mark(text, size, "%s%s", buffer_separator(text, ", "),
                                   CONF_ADDRESS_STRING(&addresses[i])))
            return;
}
