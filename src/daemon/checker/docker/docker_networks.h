// SPDX-License-Identifier: MIT
/* Works out from a container's facts how the host reaches it. */
#pragma once

#include "docker/docker_containers.h"

/* Returns one bit for each fact that networks_address() needs beyond the container's entry. */
unsigned networks_needed_facts(const struct container *container);

/* Returns true if the container has been disconnected from all its networks. */
bool networks_are_gone(const struct container *container);

/* Returns the kind of network that keeps Docker from publishing the container's ports: "host",
 * "container", "none", "macvlan" or "ipvlan", or else nullptr. The last two need
 * CONTAINER_NETWORKS.
 */
const char *networks_unsupported_kind(const struct container *container);

/* Gets the container's address on the network through which Docker publishes its ports: of `family`
 * if it has one, and otherwise of the other. Returns the ID of that endpoint, which changes
 * with every start, or nullptr if there is none. */
const char *networks_address(const struct container *container, int family,
                             struct conf_address *ret);

/* Returns the driver of a second network through which the container would reply to the neighbours
 * of `address` directly, past the host's address translation, or nullptr. */
const char *networks_bypass_driver(const struct container *container,
                                   const struct conf_address *address);

/* Returns true if the container is behind the routing mesh, whose ports its entry does not list. */
bool networks_has_mesh(const struct container *container);

/* Returns true if clients may reach the container on `address` without a mapping: in the host's
 * network, through the routing mesh, or on a fixed host port. */
bool networks_reachable_unmapped(const struct container *container,
                                 const struct conf_address *address);

/* Lists the container's published ports, optionally with those that it only exposes. Returns their
 * number. */
unsigned networks_list_ports(const struct container *container, bool with_exposed,
                             struct ipc_port ret[static IPC_PORTS_MAX]);

/* Looks for the target of `port` among the published ports, on any host address: on the container's
 * side or, with `is_of_host`, on the host's. Returns the container's port, or 0. */
uint16_t networks_find_port(const struct container *container, const struct ipc_port *port,
                            bool is_of_host);

/* Returns the host port on which the target of `port` is published for all addresses of `family`,
 * or 0. */
uint16_t networks_host_port(const struct container *container, const struct ipc_port *port,
                            int family);
