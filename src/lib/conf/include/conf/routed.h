// SPDX-License-Identifier: MIT
/*
 * A routed VIP is one on the loopback interface. It has no link: a routing daemon or a cloud API
 * directs its traffic to the holder.
 */
#pragma once

#include "conf/conf.h"

#include <string.h>

static inline bool conf_is_routed(const char *interface)
{
    return strcmp(interface, "lo") == 0;
}

/* Returns true if the VIP is routed and the nodes can find each other only by broadcast, which
 * routed networks rarely forward. */
static inline bool conf_needs_join(const struct conf *conf, const struct conf_vip *vip)
{
    bool has_peers = !conf->is_open || conf->join.count > 0 || conf->heartbeat_interfaces.count > 0;

    for (unsigned i = 0; i < conf->node_count; i++)
        has_peers |= !conf->nodes[i].joined && conf->nodes[i].address_count > 0;
    for (unsigned i = 0; i < conf->check_count; i++)
        has_peers |= conf->checks[i].kind == CONF_CHECK_DOCKER; /* swarm managers are known peers */
    return !has_peers && conf_is_routed(vip->interface);
}
