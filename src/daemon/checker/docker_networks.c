// SPDX-License-Identifier: MIT
/*
 * Docker publishes a container's ports on the network that has its default route. Overlay networks
 * have no gateway, so their containers get a further endpoint on docker_gwbridge, which their entry
 * does not show.
 */
#include "docker_networks.h"

#include "docker.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

static bool has_gateway(const json_t *endpoint)
{
    return docker_string(endpoint, "Gateway")[0] != '\0' ||
           docker_string(endpoint, "IPv6Gateway")[0] != '\0';
}

unsigned networks_facts(const struct container *container)
{
    json_t *all = container_networks(container);
    const json_t *labels = json_object_get(container->facts[CONTAINER_ENTRY], "Labels");
    const bool is_task = json_object_get(labels, LABEL_SWARM_SERVICE) != NULL;
    size_t routed = 0;

    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at))
        routed += has_gateway(json_object_iter_value(at)) ? 1 : 0;
    const bool may_be_overlaid = routed == 0 || routed < json_object_size(all) ||
                                 (is_task && json_object_get(all, "bridge") == NULL);

    return (may_be_overlaid ? 1U << CONTAINER_GATEWAY : 0) |
           (routed > 1 ? 1U << CONTAINER_NETWORKS : 0);
}

bool networks_are_gone(const struct container *container)
{
    json_t *all = container_networks(container);

    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at))
        if (json_object_get(container->left, json_object_iter_key(at)) == NULL)
            return false;
    return json_object_size(container->left) > 0;
}

/* Returns the network's entry in the list of all networks, or NULL. */
static const json_t *find_network(const struct container *container, const char *name)
{
    const json_t *all = container->facts[CONTAINER_NETWORKS];

    for (size_t i = 0; i < json_array_size(all); i++)
        if (docker_string_is(json_array_get(all, i), "Name", name))
            return json_array_get(all, i);
    return NULL;
}

static bool publishes_any(const json_t *entry)
{
    const json_t *all = json_object_get(entry, "Ports");

    for (size_t i = 0; i < json_array_size(all); i++)
        if (json_integer_value(json_object_get(json_array_get(all, i), "PublicPort")) > 0)
            return true;
    return false;
}

const char *networks_obstacle(const struct container *container)
{
    const json_t *entry = container->facts[CONTAINER_ENTRY];
    const char *mode = docker_string(json_object_get(entry, "HostConfig"), "NetworkMode");
    json_t *all = container_networks(container);

    if (strcmp(mode, "host") == 0 || json_object_get(all, "host") != NULL)
        return "host";
    if (strcmp(mode, "none") == 0)
        return "none";
    if (strncmp(mode, "container:", strlen("container:")) == 0)
        return "container";
    if (publishes_any(entry))
        return NULL;
    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at)) {
        const char *driver =
            docker_string(find_network(container, json_object_iter_key(at)), "Driver");

        if (strcmp(driver, "macvlan") == 0 || strcmp(driver, "ipvlan") == 0)
            return driver;
    }
    return NULL;
}

/* Returns false for a network that cannot carry published ports. Older engines list a gateway even
 * for an internal network. */
static bool can_publish(const struct container *container, const char *name, const json_t *endpoint)
{
    return !json_is_true(json_object_get(find_network(container, name), "Internal")) &&
           json_object_get(container->left, name) == NULL &&
           (has_gateway(endpoint) || json_object_get(endpoint, "Gateway") == NULL ||
            strcmp(name, "bridge") == 0);
}

/* Compares endpoints as Docker does when it chooses the gateway; greater is better. */
static int compare(const json_t *a, const json_t *b)
{
    const json_int_t of_a = json_integer_value(json_object_get(a, "GwPriority"));
    const json_int_t of_b = json_integer_value(json_object_get(b, "GwPriority"));

    if (of_a != of_b)
        return of_a > of_b ? 1 : -1;
    return (docker_string(a, "GlobalIPv6Address")[0] != '\0') -
           (docker_string(b, "GlobalIPv6Address")[0] != '\0');
}

/* Parses the address under `key`, which may have a prefix length. */
static bool read_address(const json_t *endpoint, const char *key, struct conf_address *ret)
{
    char text[CONF_ADDRESS_TEXT];

    (void)snprintf(text, sizeof(text), "%s", docker_string(endpoint, key));
    text[strcspn(text, "/")] = '\0';
    return conf_address_parse(text, ret);
}

static const json_t *find_address(const struct container *container, int family,
                                  struct conf_address *ret)
{
    json_t *all = container_networks(container);
    const json_t *best = NULL;
    const char *best_name = "";

    if (read_address(container->facts[CONTAINER_GATEWAY],
                     family == AF_INET ? "IPv4Address" : "IPv6Address", ret))
        return container->facts[CONTAINER_GATEWAY];
    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at)) {
        const json_t *endpoint = json_object_iter_value(at);
        const char *name = json_object_iter_key(at);
        const int order = best != NULL ? compare(endpoint, best) : 1;
        struct conf_address address;

        if ((order > 0 || (order == 0 && strcmp(name, best_name) < 0)) &&
            can_publish(container, name, endpoint) &&
            read_address(endpoint, family == AF_INET ? "IPAddress" : "GlobalIPv6Address",
                         &address)) {
            *ret = address;
            best = endpoint;
            best_name = name;
        }
    }
    return best;
}

const char *networks_address(const struct container *container, int family,
                             struct conf_address *ret)
{
    const json_t *endpoint = find_address(container, family, ret);

    if (endpoint == NULL)
        endpoint = find_address(container, family == AF_INET ? AF_INET6 : AF_INET, ret);
    return endpoint != NULL ? docker_string(endpoint, "EndpointID") : NULL;
}

/* Returns the lowest port, because the order of the list varies. Podman leaves "IP" empty. */
uint16_t networks_host_port(const struct container *container, const struct ipc_port *port,
                            int family)
{
    const json_t *all = json_object_get(container->facts[CONTAINER_ENTRY], "Ports");
    json_int_t lowest = UINT16_MAX + 1;

    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *each = json_array_get(all, i);
        const json_int_t public = json_integer_value(json_object_get(each, "PublicPort"));
        const char *host = docker_string(each, "IP");

        if (json_integer_value(json_object_get(each, "PrivatePort")) == port->target &&
            docker_string_is(each, "Type", port->protocol == IPPROTO_UDP ? "udp" : "tcp") &&
            (host[0] == '\0' || strcmp(host, family == AF_INET ? "0.0.0.0" : "::") == 0) &&
            public > 0 && public < lowest)
            lowest = public;
    }
    return lowest <= UINT16_MAX ? (uint16_t)lowest : 0;
}
