// SPDX-License-Identifier: MIT
#include "docker/docker_ports.h"

#include "docker/docker_networks.h"

#include "common/name.h"

#include <netinet/in.h>

bool ports_contain(const struct probe_target *target, int port)
{
    for (unsigned i = 0; i < target->port_count; i++)
        if (target->ports[i] == port)
            return true;
    return false;
}

struct service_ports ports_of_service(const struct container *container)
{
    const struct labels *labels = &container->labels;
    const int family = labels->address_count == 1 ? labels->addresses[0].family : AF_INET;
    struct ipc_port published[IPC_PORTS_MAX];
    const bool is_mapped = labels->port_count > 0;
    const struct ipc_port *ports = is_mapped ? labels->ports : published;
    const unsigned count =
        is_mapped ? labels->port_count : networks_list_ports(container, false, published);
    struct service_ports ret = {.has_untested = !is_mapped && networks_has_mesh(container)};

    ret.tcp.id =
        ((uint64_t)name_id(container->id) << 32 ^ container->seen_ns) + container_state(container);
    ret.tcp.is_new = container->started_ns != 0;
    ret.tcp.is_stopping = container->state == CONTAINER_STOPPING;
    if (networks_address(container, family, &ret.tcp.address) == nullptr)
        return ret;
    for (unsigned i = 0; i < count; i++)
        if (ports[i].protocol == IPPROTO_TCP)
            ret.tcp.ports[ret.tcp.port_count++] = ports[i].target;
    for (unsigned i = 0; i < count; i++) {
        if (ports[i].protocol != IPPROTO_TCP) {
            ret.has_untested = true;
            ret.shares_number |= ports_contain(&ret.tcp, ports[i].target);
        }
    }
    return ret;
}

enum stopping ports_judge_stopping(struct probe_result result)
{
    return result.outcome == PROBE_ACCEPTED || result.outcome == PROBE_PENDING ? STOPPING_SERVES
                                                                               : STOPPING_UNSERVED;
}
