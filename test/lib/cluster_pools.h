// SPDX-License-Identifier: MIT
/*
 * cluster_pools: the containers that request pool addresses (cluster_config.pooled), and the
 * checker that reports them to the core [SPEC R130]. Containers outlive the daemon of their host.
 */
#ifndef TEST_CLUSTER_POOLS_H
#define TEST_CLUSTER_POOLS_H

#include "cluster.h"

/* Services have the ids 1 to CLUSTER_SERVICES. */
#define CLUSTER_SERVICES 3U

enum container {
    CONTAINER_GONE,
    CONTAINER_UNHEALTHY,
    CONTAINER_REFUSING, /* running, but every port refuses connections */
    CONTAINER_DEGRADED, /* starting or unhealthy, but it accepts connections */
    CONTAINER_PARTIAL,  /* healthy, but one of its ports refuses connections */
    CONTAINER_HEALTHY,
};

bool cluster_is_pooled(const struct cluster *cluster, uint8_t vip);
/* Sets the state of the service's container for that address on the node. */
void cluster_set_container(struct cluster *cluster, uint8_t node, uint8_t vip, uint32_t service,
                           enum container state);
enum container cluster_container(const struct cluster *cluster, uint8_t node, uint8_t vip,
                                 uint32_t service);
/* Returns the service to which the node maps the address, or ID_NONE. */
uint32_t cluster_first_tenant(const struct cluster *cluster, uint8_t node, uint8_t vip);

#endif
