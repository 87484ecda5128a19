// SPDX-License-Identifier: MIT
#include "base/topology.h"

#include "common/clock.h"
#include "common/fnv.h"

#include <linux/if_addr.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <string.h>

struct search {
    struct vip_ref vip;
    struct vip_link *link;
};

static void note_address(void *arg, struct nlmsghdr *answer)
{
    static const uint8_t none[4];
    const struct search *search = arg;
    struct vip_link *link = search->link;
    struct kernel_address found;

    if (!kernel_address_parse(answer, &found))
        return;
    const struct conf_address *address = &found.address;
    const bool is_here = found.ifindex == link->device.ifindex;
    const int index = vip_ref_find(search->vip, address->family, address->bytes);

    if (index >= 0) {
        link->has_address[index] |= is_here;
        link->has_duplicate |= !is_here && found.mark != KERNEL_MARK &&
                               found.valid_s == UINT32_MAX &&
                               !conf_address_is_link_local_v6(address);
        return;
    }
    if (link->host_address_count < HOST_ADDRESSES_MAX && !found.is_parked)
        link->host_addresses[link->host_address_count++] = *address;
    if (!is_here || (found.flags & IFA_F_TENTATIVE) != 0 ||
        conf_has_vip_address(search->vip.conf, address))
        return;
    sender_add(&link->sender, search->vip.conf, &found);
    if (address->family == AF_INET && memcmp(link->host.ipv4, none, sizeof(none)) == 0)
        memcpy(link->host.ipv4, address->bytes, sizeof(link->host.ipv4));
    if (link->source.family == 0 && address->family == vip_ref_address(search->vip, 0)->family)
        link->source = *address;
}

static void forget_addresses(void *arg)
{
    ((struct search *)arg)->link->host_address_count = 0;
}

int vip_link_read(struct netlink *route, struct vip_ref vip, const char *name, struct vip_link *ret)
{
    struct search search = {vip, ret};

    memset(ret, 0, sizeof(*ret));
    const int result = rtnetlink_get_link_named(route, name, &ret->device);
    if (result < 0)
        return result;
    memcpy(ret->host.mac, ret->device.mac, sizeof(ret->host.mac));
    memcpy(ret->sender.mac, ret->device.mac, sizeof(ret->sender.mac));
    return rtnetlink_dump_addresses(
        route, AF_UNSPEC, (struct netlink_visitor){note_address, &search, forget_addresses});
}

bool vip_link_has_client(const struct vip_link *link, struct vip_ref vip, const struct flow *flow)
{
    const struct conf_address client = flow_address(flow, flow->client);

    for (unsigned i = 0; i < link->host_address_count; i++)
        if (conf_address_equal(&client, &link->host_addresses[i]))
            return true;
    return vip_ref_find(vip, flow->family, flow->client) >= 0;
}

static bool is_vip_link(const struct routing_targets *targets, uint32_t ifindex)
{
    for (unsigned i = 0; i < targets->link_count; i++)
        if (targets->links[i] == ifindex)
            return true;
    return false;
}

/* Finds the interfaces of all VIPs. RTM_F_FIB_MATCH yields the interface whether or not this host
 * holds the VIP. */
static void find_links(struct routing_targets *targets)
{
    const struct conf *conf = targets->conf;

    targets->has_links = true;
    for (unsigned i = 0; i < conf->address_count && targets->link_count < ROUTING_LINKS_MAX; i++) {
        const struct rtnetlink_path found =
            RTNETLINK_PATH(targets->route, .to = conf->addresses[i], .flags = RTM_F_FIB_MATCH);

        if (found.ifindex != 0 && !is_vip_link(targets, found.ifindex))
            targets->links[targets->link_count++] = found.ifindex;
    }
}

static struct routing_place look_up(struct routing_targets *targets,
                                    const struct conf_address *address)
{
    const struct rtnetlink_path found = RTNETLINK_PATH(targets->route, .to = *address);

    if (found.type != RTN_UNICAST)
        return (struct routing_place){
            *address, found.type == RTN_LOCAL ? ROUTING_HERE : ROUTING_UNREACHABLE, 0};
    if (!targets->has_links)
        find_links(targets);
    if (is_vip_link(targets, found.ifindex))
        return (struct routing_place){*address, ROUTING_VIP_LINK, 0};
    return (struct routing_place){*address, ROUTING_HERE, found.has_gateway ? 0 : found.ifindex};
}

static const struct routing_place *find_place(struct routing_targets *targets,
                                              const struct conf_address *address)
{
    const uint32_t slot = fnv_add(FNV_START, address->bytes, conf_family_bytes(address->family)) %
                          ROUTING_TARGETS_MAX;

    if (!conf_address_equal(&targets->known[slot].address, address))
        targets->known[slot] = look_up(targets, address);
    return &targets->known[slot];
}

enum routing_target routing_find_target(struct routing_targets *targets,
                                        const struct conf_address *address)
{
    return find_place(targets, address)->target;
}

uint32_t routing_find_container_link(struct routing_targets *targets,
                                     const struct conf_address *address)
{
    return find_place(targets, address)->container_link;
}

struct conf_address routing_local_source(struct netlink *route, const struct conf_address *vip)
{
    struct conf_address neighbour = *vip;

    if (vip->family != AF_INET6)
        return *vip;
    neighbour.bytes[8] ^= 0x80; /* in the same /64, and far from the pool */
    struct rtnetlink_path found = RTNETLINK_PATH(route, .to = neighbour);
    return found.source.family == 0 || conf_address_is_link_local_v6(&found.source) ? *vip
                                                                                    : found.source;
}

/* Stands for a client behind the default route. It is for documentation, and only looked up. */
static struct conf_address remote_example(uint8_t family)
{
    static const struct conf_address v4 = {AF_INET, 32, {203, 0, 113, 255}};
    static const struct conf_address v6 = {
        AF_INET6, 128, {0x20, 0x01, 0x0d, 0xb8, 0xff, 0xff, [15] = 1}};

    return family == AF_INET ? v4 : v6;
}

struct conf_address routing_gateway(struct netlink *route, uint8_t family)
{
    return RTNETLINK_PATH(route, .to = remote_example(family)).gateway;
}

bool routing_replies_miss_rule(struct netlink *route, const struct conf_address *vip,
                               const struct conf_address *container)
{
    const struct conf_address client = remote_example(vip->family);
    const struct rtnetlink_path usual = RTNETLINK_PATH(route, .to = client);
    const struct rtnetlink_path meant = RTNETLINK_PATH(route, .to = client, .from = *vip);

    if (container->family != vip->family || meant.type != RTN_UNICAST ||
        meant.ifindex == usual.ifindex)
        return false;
    const unsigned bridge = RTNETLINK_PATH(route, .to = *container).ifindex;

    return RTNETLINK_PATH(route, .to = client, .from = *container, .in_ifindex = bridge).ifindex !=
           meant.ifindex;
}

/* Returns true if the client is in a network, or behind a route, that moves with the VIP. */
static bool depends_on(struct vip_ref vip, const struct flow *flow)
{
    const struct conf_vip *section = vip_ref_section(vip);
    const struct conf_address client = flow_address(flow, flow->client);

    for (unsigned i = 0; i < section->route_count; i++) {
        const struct conf_address *network = &vip.conf->routes[section->route_first + i].network;

        if (conf_same_network(&client, network, network->prefix))
            return true;
    }
    for (unsigned i = 0; i < section->address_count; i++)
        if (conf_same_network(&client, vip_ref_address(vip, i), vip_ref_address(vip, i)->prefix))
            return true;
    return false;
}

static bool depends_on_any_vip(const struct conf *conf, const struct flow *flow)
{
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (depends_on((struct vip_ref){conf, vip}, flow))
            return true;
    return false;
}

/* Returns true if replies still reach the client. Once a route has moved away with its VIP, a less
 * specific route may match and send them the wrong way. */
static bool can_reply(const struct routing_check *check, const struct flow *flow)
{
    const struct rtnetlink_path found =
        RTNETLINK_PATH(check->route, .to = flow_address(flow, flow->client),
                       .from = flow_address(flow, flow->vip));
    const bool is_on_link = found.ifindex == check->link->device.ifindex;

    if (found.type != RTN_UNICAST)
        return false;
    if (depends_on(check->vip, flow))
        return is_on_link && !found.has_gateway;
    return is_on_link || !depends_on_any_vip(check->vip.conf, flow);
}

/* Returns true if the client's packets are delivered locally. A routing rule that precedes ours may
 * divert them. */
static bool can_receive(const struct routing_check *check, const struct flow *flow)
{
    return RTNETLINK_PATH(check->route, .to = flow_address(flow, flow->vip),
                          .from = flow_address(flow, flow->client),
                          .in_ifindex = check->link->device.ifindex, .protocol = IPPROTO_TCP)
               .type == RTN_LOCAL;
}

/* A DNAT connection does not need the parked address. Its replies are routed by the server's
 * address or by a firewall mark, so the route from the VIP is checked only if the route to the
 * client moves with a VIP. */
static bool has_path(const struct routing_check *check, const struct flow *flow)
{
    if (flow->kind == FLOW_TRANSLATED)
        return !depends_on_any_vip(check->vip.conf, flow) || can_reply(check, flow);
    return can_reply(check, flow) && can_receive(check, flow);
}

static bool has_same_path(const struct flow *a, const struct flow *b)
{
    return a->family == b->family && a->kind == b->kind &&
           memcmp(a->vip, b->vip, sizeof(a->vip)) == 0 &&
           memcmp(a->client, b->client, sizeof(a->client)) == 0;
}

bool routing_has_path(struct routing_check *check, const struct flow *flow)
{
    if (has_same_path(&check->last, flow))
        return check->last_works;
    if (clock_now_ns() >= check->end_ns)
        return !depends_on(check->vip, flow) || can_reply(check, flow);
    check->last = *flow;
    check->last_works = has_path(check, flow);
    return check->last_works;
}

void routing_flush_neighbours(struct channels *kernel, const struct vip_link *link,
                              struct vip_ref vip)
{
    for (unsigned i = 0; i < vip_ref_count(vip); i++) {
        const struct conf_address *address = vip_ref_address(vip, i);
        const struct ndmsg header = {.ndm_family = address->family,
                                     .ndm_ifindex = (int)link->device.ifindex};
        struct nl_msg *request = netlink_request(RTM_DELNEIGH, 0, &header, sizeof(header));

        netlink_put(request, NDA_DST, address->bytes, conf_family_bytes(address->family));
        (void)netlink_command(&kernel->route, request);
    }
}
