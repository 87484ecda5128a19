// SPDX-License-Identifier: MIT
/* Works out from a container's facts how the host reaches it. */
#ifndef CHECKER_DOCKER_NETWORKS_H
#define CHECKER_DOCKER_NETWORKS_H

#include "docker_containers.h"

/* Returns one bit for each fact that networks_address() needs beyond the container's entry. */
unsigned networks_facts(const struct container *container);

/* Returns true if the container has been disconnected from all its networks. */
bool networks_are_gone(const struct container *container);

/* Returns the kind of network that keeps Docker from publishing the container's ports: "host",
 * "container", "none", "macvlan" or "ipvlan", or else NULL. The last two need CONTAINER_NETWORKS.
 */
const char *networks_obstacle(const struct container *container);

/* Gets the container's address on the network through which Docker publishes its ports: of `family`
 * if it has one, and otherwise of the other. Returns the ID of that endpoint, which changes
 * with every start, or NULL if there is none. */
const char *networks_address(const struct container *container, int family,
                             struct conf_address *ret);

/* Returns the host port on which the target of `port` is published for all addresses of `family`,
 * or 0. A port that is bound to one address, such as 127.0.0.1, was not meant to be exposed. */
uint16_t networks_host_port(const struct container *container, const struct ipc_port *port,
                            int family);

#endif
