// SPDX-License-Identifier: MIT
#include "pools/mapping.h"

#include "base/topology.h"

#include <errno.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <string.h>

#define BRIDGE_PORTS_MAX 1024 /* the kernel's limit */

/* A port of a bridge whose other end is in another network namespace. */
struct veth {
    char name[16];
    uint32_t namespace;
    uint32_t peer;
    bool is_hairpin;
};

struct veths {
    uint32_t bridge;
    unsigned count;
    struct veth items[BRIDGE_PORTS_MAX];
};

static void note_veth(void *arg, struct nlmsghdr *answer)
{
    struct veths *veths = arg;
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct ifinfomsg));
    const struct netlink_attributes info = netlink_parse_nested(all.by_type[IFLA_LINKINFO]);
    const struct netlink_attributes port = netlink_parse_nested(info.by_type[IFLA_INFO_SLAVE_DATA]);
    struct veth *veth = &veths->items[veths->count];
    struct kernel_link link;
    uint8_t hairpin;

    if (veths->count == BRIDGE_PORTS_MAX || !kernel_link_parse(answer, &link) ||
        link.port_of != veths->bridge || link.in_bond || strcmp(link.kind, "veth") != 0 ||
        !netlink_get(port.by_type[IFLA_BRPORT_MODE], &hairpin, sizeof(hairpin)) ||
        !netlink_get(nlmsg_find_attr(answer, sizeof(struct ifinfomsg), IFLA_LINK_NETNSID),
                     &veth->namespace, sizeof(veth->namespace)))
        return;
    memcpy(veth->name, link.name, sizeof(veth->name));
    veth->peer = netlink_get_u32(all.by_type[IFLA_LINK]);
    veth->is_hairpin = hairpin != 0;
    veths->count++;
}

static void forget_veths(void *arg)
{
    ((struct veths *)arg)->count = 0;
}

struct search {
    const struct veth *veth;
    struct replica *replica;
};

static void note_address(void *arg, struct nlmsghdr *answer)
{
    const struct search *search = arg;
    struct replica *replica = search->replica;
    struct kernel_address found;

    if (!kernel_address_parse(answer, &found) || found.ifindex != search->veth->peer ||
        found.scope != RT_SCOPE_UNIVERSE || !conf_address_equal(&found.address, &replica->address))
        return;
    replica->address = found.address;
    memcpy(replica->veth, search->veth->name, sizeof(replica->veth));
    /* Docker turns on hairpin mode exactly if it runs without docker-proxy. */
    replica->has_proxy = !search->veth->is_hairpin;
}

/* Finds the container that has `replica->address`. Only an address in a network namespace directly
 * behind a bridge of this host qualifies, which rules out the host itself and its neighbours. */
static bool find_container(struct routing_targets *targets, struct replica *replica)
{
    struct veths veths = {.bridge = routing_find_container_link(targets, &replica->address)};

    if (veths.bridge == 0 || conf_has_vip_address(targets->conf, &replica->address))
        return false;
    (void)rtnetlink_dump_links(targets->route,
                               (struct netlink_visitor){note_veth, &veths, forget_veths});
    /* The newest container is the most likely one. */
    while (veths.count > 0 && replica->veth[0] == '\0') {
        struct search search = {&veths.items[--veths.count], replica};
        const struct ifaddrmsg header = {.ifa_family = replica->address.family};
        struct nl_msg *request = netlink_request(RTM_GETADDR, NLM_F_DUMP, &header, sizeof(header));

        netlink_put_u32(request, IFA_TARGET_NETNSID, search.veth->namespace);
        (void)netlink_query(targets->route, request, NETLINK_VISITOR(note_address, &search));
    }
    return replica->veth[0] != '\0';
}

/* A known replica keeps its veth, because a new search could find the next owner of its address. */
static bool find_replica(const struct mapping *mapping, struct routing_targets *targets,
                         struct replica *replica)
{
    struct kernel_link link;

    for (unsigned i = 0; i < mapping->replica_count; i++) {
        const struct replica *known = &mapping->replicas[i];

        if (known->id == replica->id && conf_address_equal(&known->address, &replica->address)) {
            *replica = *known;
            return rtnetlink_get_link_named(targets->route, known->veth, &link) != -ENODEV;
        }
    }
    return find_container(targets, replica);
}

/* Fills in the sender's veth, and returns false if there is none. The kernel is asked only about a
 * new sender, as for replicas. */
static bool find_sender(const struct mapping *mapping, struct routing_targets *targets,
                        struct mapping_sender *sender)
{
    struct replica found = {.address = sender->address};

    for (unsigned i = 0; i < mapping->sender_count; i++) {
        const struct mapping_sender *known = &mapping->senders[i];

        if (known->id == sender->id && conf_address_equal(&known->address, &sender->address)) {
            memcpy(sender->veth, known->veth, sizeof(sender->veth));
            return true;
        }
    }
    if (!find_container(targets, &found))
        return false;
    memcpy(sender->veth, found.veth, sizeof(sender->veth));
    return true;
}

/* Takes over the host ports that are safe to use, and returns true if all are. Nothing proves that
 * docker-proxy is what listens on one, so no other port may lead to a privileged one such as 22. */
static bool copy_host_ports(struct replica *replica, const struct ipc_mapping *wanted,
                            const uint16_t *host_ports)
{
    bool has_all = true;

    for (unsigned i = 0; i < wanted->port_count; i++) {
        const bool is_safe =
            host_ports[i] >= IPPORT_RESERVED || host_ports[i] == wanted->ports[i].port;

        replica->host_ports[i] = replica->has_proxy && is_safe ? host_ports[i] : 0;
        has_all &= replica->host_ports[i] != 0;
    }
    return has_all;
}

const char *mapping_update(struct mapping *mapping, const struct ipc_mapping *wanted,
                           struct netlink *route, const struct conf *conf)
{
    struct routing_targets targets = {.route = route, .conf = conf};
    struct mapping next = {.address = mapping->address, .port_count = wanted->port_count};
    const char *reason = nullptr;
    bool serves = false;

    memcpy(next.ports, wanted->ports, sizeof(next.ports));
    for (unsigned i = 0; i < wanted->replica_count; i++) {
        const struct ipc_replica *one = &wanted->replicas[i];
        const bool is_proxied = one->address.family != next.address.family;
        struct replica replica = {.id = one->id, .address = one->address};
        const char *fault = nullptr;

        if (!find_replica(mapping, &targets, &replica))
            fault = "the container is not on a bridge network of this host";
        else if (!copy_host_ports(&replica, wanted, one->host_ports) && is_proxied)
            fault = "the container has no address of this family, and docker-proxy cannot be used";
        replica.is_stopping = one->is_stopping != 0;
        if (fault != nullptr) {
            reason = replica.is_stopping ? reason : fault;
            continue;
        }
        if (is_proxied)
            next.host = routing_local_source(route, &next.address);
        serves |= !replica.is_stopping;
        next.replicas[next.replica_count++] = replica;
    }
    for (unsigned i = 0; i < wanted->sender_count; i++) {
        const struct ipc_sender *one = &wanted->senders[i];
        struct mapping_sender sender = {
            .id = one->id, .address = one->address, .state = one->state};

        if (find_sender(mapping, &targets, &sender))
            next.senders[next.sender_count++] = sender;
    }
    *mapping = next;
    return serves ? nullptr : reason;
}

void mapping_remove_containers(struct mapping *mapping)
{
    mapping->replica_count = 0;
    mapping->sender_count = 0;
}

bool mapping_has_udp(const struct mapping *mapping)
{
    for (unsigned i = 0; i < mapping->port_count; i++)
        if (mapping->ports[i].protocol == IPPROTO_UDP)
            return true;
    return false;
}

/* A UDP flow never ends by itself, so it may not stay with a stopping replica or a former holder.
 */
enum mapping_fate mapping_judge(const struct mapping *mapping, const struct conntrack_entry *entry,
                                bool is_local)
{
    const bool is_udp = entry->protocol == IPPROTO_UDP;
    enum mapping_fate fate = MAPPING_OUTDATED;
    unsigned index = 0;

    /* Only its entry lets a tickle reach a container that is connected to a former holder. */
    if (entry->is_masqueraded && entry->is_established && entry->is_open)
        return MAPPING_VALID;
    if (!entry->is_translated)
        return is_local ? MAPPING_OUTDATED : MAPPING_VALID;
    /* The rules reset the client if need be. Until then, the container's FIN still reaches it. */
    if (entry->is_established)
        return MAPPING_VALID;
    while (index < mapping->port_count && (mapping->ports[index].protocol != entry->protocol ||
                                           mapping->ports[index].port != entry->port))
        index++;
    if (index == mapping->port_count || (is_udp && !is_local))
        return MAPPING_OUTDATED;
    for (unsigned i = 0; i < mapping->replica_count; i++) {
        const struct replica *replica = &mapping->replicas[i];

        if (is_udp && replica->is_stopping)
            continue;
        if (conf_address_equal(&entry->target, &replica->address) &&
            entry->target_port == mapping->ports[index].target)
            return MAPPING_VALID;
        if (entry->target_port == replica->host_ports[index])
            fate = MAPPING_VALID_IF_HOST;
    }
    return fate;
}
