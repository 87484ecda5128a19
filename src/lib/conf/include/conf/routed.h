// SPDX-License-Identifier: MIT
/*
 * routed: a VIP on the loopback interface has no link. A routing daemon or a cloud's API brings its
 * traffic to the holder.
 */
#ifndef CONF_ROUTED_H
#define CONF_ROUTED_H

#include "conf/conf.h"

#include <stdbool.h>
#include <string.h>

/* Is a VIP on the interface of this name routed? */
static inline bool conf_is_routed(const char *interface)
{
    return strcmp(interface, "lo") == 0;
}

/* Is the hook vipgossip-cloud, and do its --vip options, if any, name this VIP? */
bool conf_is_in_cloud(const struct conf *conf, const struct conf_vip *vip);

/* Is the VIP routed, while nothing says where other nodes are? Its network rarely has broadcasts.
 */
static inline bool conf_needs_join(const struct conf *conf, const struct conf_vip *vip)
{
    bool has_way = !conf->is_open || conf->join.count > 0 || conf->heartbeat_interfaces.count > 0;

    for (unsigned i = 0; i < conf->node_count; i++)
        has_way |= !conf->nodes[i].joined && conf->nodes[i].address_count > 0;
    for (unsigned i = 0; i < conf->check_count; i++)
        has_way |= conf->checks[i].kind == CONF_CHECK_DOCKER; /* the managers are seeds */
    return !has_way && conf_is_routed(vip->interface);
}

#endif
