// SPDX-License-Identifier: MIT
/*
 * Docker publishes a container's ports on the network that has its default route. Overlay networks
 * have no gateway, so their containers get a further endpoint on docker_gwbridge, which their entry
 * does not show.
 */
#include "docker/docker_networks.h"

#include "docker/docker.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#define DYNAMIC_PORT_MIN 32768 /* Docker picks host ports from here on */

static bool has_gateway(const json_t *endpoint)
{
    return docker_string(endpoint, "Gateway")[0] != '\0' ||
           docker_string(endpoint, "IPv6Gateway")[0] != '\0';
}

unsigned networks_needed_facts(const struct container *container)
{
    json_t *all = container_networks(container);
    const json_t *labels = json_object_get(container->facts[CONTAINER_ENTRY], "Labels");
    const bool is_task = json_object_get(labels, LABEL_SWARM_SERVICE) != nullptr;
    size_t routed = 0;
    const char *name;
    const json_t *endpoint;

    json_object_foreach (all, name, endpoint)
        routed += has_gateway(endpoint) ? 1 : 0;
    const bool may_be_overlaid = routed == 0 || routed < json_object_size(all) ||
                                 (is_task && json_object_get(all, "bridge") == nullptr);

    return (may_be_overlaid ? 1U << CONTAINER_GATEWAY : 0) |
           (routed > 0 && json_object_size(all) > 1 ? 1U << CONTAINER_NETWORKS : 0);
}

bool networks_are_gone(const struct container *container)
{
    json_t *all = container_networks(container);
    const char *name;
    const json_t *endpoint;

    json_object_foreach (all, name, endpoint)
        if (json_object_get(container->left_networks, name) == nullptr)
            return false;
    return json_object_size(container->left_networks) > 0;
}

/* Returns the network's entry in the list of all networks, or nullptr. */
static const json_t *find_network(const struct container *container, const char *name)
{
    const json_t *all = container->facts[CONTAINER_NETWORKS];
    const json_t *network;
    size_t i;

    json_array_foreach (all, i, network)
        if (docker_string_is(network, "Name", name))
            return network;
    return nullptr;
}

/* A network with gateway_mode=routed opens a port without a host port. */
static bool is_published(const json_t *port)
{
    return json_integer_value(json_object_get(port, "PublicPort")) > 0 ||
           docker_string(port, "IP")[0] != '\0';
}

static bool matches_port(const json_t *each, const char *key, const struct ipc_port *port)
{
    return json_integer_value(json_object_get(each, key)) == port->target &&
           docker_string_is(each, "Type", port->protocol == IPPROTO_UDP ? "udp" : "tcp");
}

static const json_t *ports_of(const struct container *container)
{
    return json_object_get(container->facts[CONTAINER_ENTRY], "Ports");
}

static uint16_t port_number(const json_t *port, const char *key)
{
    const json_int_t number = json_integer_value(json_object_get(port, key));

    return number > 0 && number <= UINT16_MAX ? (uint16_t)number : 0;
}

uint16_t networks_find_port(const struct container *container, const struct ipc_port *port,
                            bool is_of_host)
{
    const json_t *all = ports_of(container);
    const json_t *each;
    size_t i;

    json_array_foreach (all, i, each)
        if (is_published(each) &&
            matches_port(each, is_of_host ? "PublicPort" : "PrivatePort", port))
            return port_number(each, "PrivatePort");
    return 0;
}

unsigned networks_list_ports(const struct container *container, bool with_exposed,
                             struct ipc_port ret[static IPC_PORTS_MAX])
{
    const json_t *all = ports_of(container);
    unsigned count = 0;
    const json_t *each;
    size_t i;

    json_array_foreach (all, i, each) {
        const uint16_t number = port_number(each, "PrivatePort");
        const struct ipc_port port = {
            number, number, docker_string_is(each, "Type", "udp") ? IPPROTO_UDP : IPPROTO_TCP};
        unsigned at = 0;

        /* Sorted, because the order of the list varies. */
        while (at < count &&
               (ret[at].port != number ? ret[at].port < number : ret[at].protocol < port.protocol))
            at++;
        if (number == 0 || !(with_exposed || is_published(each)) ||
            (at < count && memcmp(&ret[at], &port, sizeof(port)) == 0))
            continue;
        memmove(&ret[at + 1], &ret[at], (count++ - at) * sizeof(port));
        ret[at] = port;
        if (count == IPC_PORTS_MAX)
            break;
    }
    return count;
}

/* Returns the driver of a network that puts the container directly on a link, or nullptr. */
static const char *direct_driver(const struct container *container, const char *name)
{
    const char *driver = docker_string(find_network(container, name), "Driver");

    return strcmp(driver, "macvlan") == 0 || strcmp(driver, "ipvlan") == 0 ? driver : nullptr;
}

const char *networks_unsupported_kind(const struct container *container)
{
    const json_t *config = json_object_get(container->facts[CONTAINER_ENTRY], "HostConfig");
    const char *mode = docker_string(config, "NetworkMode");
    json_t *all = container_networks(container);
    struct ipc_port unused[IPC_PORTS_MAX];
    const char *name;
    const json_t *endpoint;

    if (strcmp(mode, "host") == 0 || json_object_get(all, "host") != nullptr)
        return "host";
    if (strcmp(mode, "none") == 0)
        return "none";
    if (strncmp(mode, "container:", strlen("container:")) == 0)
        return "container";
    if (networks_list_ports(container, false, unused) > 0)
        return nullptr;
    json_object_foreach (all, name, endpoint)
        if (direct_driver(container, name) != nullptr)
            return direct_driver(container, name);
    return nullptr;
}

bool networks_has_mesh(const struct container *container)
{
    json_t *all = container_networks(container);
    const char *name;
    const json_t *endpoint;

    json_object_foreach (all, name, endpoint)
        if (strcmp(name, "ingress") == 0 ||
            json_is_true(json_object_get(find_network(container, name), "Ingress")))
            return true;
    return false;
}

bool networks_reachable_unmapped(const struct container *container,
                                 const struct conf_address *address)
{
    const json_t *ports = ports_of(container);
    const char *obstacle = networks_unsupported_kind(container);
    const json_t *each;
    size_t i;

    if (obstacle != nullptr)
        return strcmp(obstacle, "host") == 0 || strcmp(obstacle, "container") == 0;
    if (networks_has_mesh(container))
        return true;
    json_array_foreach (ports, i, each) {
        const uint16_t public = port_number(each, "PublicPort");
        struct conf_address host;
        const bool is_elsewhere = conf_address_parse(docker_string(each, "IP"), &host) &&
                                  memcmp(host.bytes, &in6addr_any, sizeof(host.bytes)) != 0 &&
                                  !conf_address_equal(&host, address);

        if (public != 0 && !is_elsewhere &&
            (public < DYNAMIC_PORT_MIN || public == port_number(each, "PrivatePort") ||
             container->has_fixed_port))
            return true;
    }
    return false;
}

/* Returns false for a network that cannot carry published ports. Older engines list a gateway even
 * for an internal network. */
static bool can_publish(const struct container *container, const char *name, const json_t *endpoint)
{
    return !json_is_true(json_object_get(find_network(container, name), "Internal")) &&
           json_object_get(container->left_networks, name) == nullptr &&
           direct_driver(container, name) == nullptr &&
           (has_gateway(endpoint) || json_object_get(endpoint, "Gateway") == nullptr ||
            strcmp(name, "bridge") == 0);
}

/* Compares endpoints as Docker does when it chooses the gateway; greater is better. */
static int compare_endpoints(const json_t *a, const json_t *b)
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
    const json_t *best = nullptr;
    const char *best_name = "";
    const char *name;
    const json_t *endpoint;

    if (read_address(container->facts[CONTAINER_GATEWAY],
                     family == AF_INET ? "IPv4Address" : "IPv6Address", ret))
        return container->facts[CONTAINER_GATEWAY];
    json_object_foreach (all, name, endpoint) {
        const int order = best != nullptr ? compare_endpoints(endpoint, best) : 1;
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

    if (endpoint == nullptr)
        endpoint = find_address(container, family == AF_INET ? AF_INET6 : AF_INET, ret);
    return endpoint != nullptr ? docker_string(endpoint, "EndpointID") : nullptr;
}

static bool is_in_network(const json_t *endpoint, const struct conf_address *address)
{
    const bool is_v4 = address->family == AF_INET;
    const json_int_t prefix = json_integer_value(
        json_object_get(endpoint, is_v4 ? "IPPrefixLen" : "GlobalIPv6PrefixLen"));
    struct conf_address own;

    return read_address(endpoint, is_v4 ? "IPAddress" : "GlobalIPv6Address", &own) &&
           conf_same_network(&own, address, (unsigned)prefix);
}

const char *networks_bypass_driver(const struct container *container,
                                   const struct conf_address *address)
{
    json_t *all = container_networks(container);
    const char *name;
    const json_t *endpoint;

    json_object_foreach (all, name, endpoint) {
        const char *driver = direct_driver(container, name);

        if (driver != nullptr && is_in_network(endpoint, address))
            return driver;
    }
    return nullptr;
}

/* Returns the lowest port, because the order of the list varies. Podman leaves "IP" empty. */
uint16_t networks_host_port(const struct container *container, const struct ipc_port *port,
                            int family)
{
    const json_t *all = ports_of(container);
    uint16_t lowest = 0;
    const json_t *each;
    size_t i;

    json_array_foreach (all, i, each) {
        const uint16_t public = port_number(each, "PublicPort");
        const char *host = docker_string(each, "IP");

        if (matches_port(each, "PrivatePort", port) && public != 0 &&
            (lowest == 0 || public < lowest) &&
            (host[0] == '\0' || strcmp(host, family == AF_INET ? "0.0.0.0" : "::") == 0))
            lowest = public;
    }
    return lowest;
}
