// SPDX-License-Identifier: MIT
#include "place.h"

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <string.h>

struct search {
    struct vip_ref vip;
    struct place *place;
};

static bool is_any_vip(const struct conf *conf, const struct conf_address *address)
{
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (flow_find_address(conf, vip, address->family, address->bytes) >= 0)
            return true;
    return false;
}

static void note_address(const struct search *search, const struct kernel_address *found)
{
    static const uint8_t none[4];
    const struct conf_address *address = &found->address;
    struct place *place = search->place;
    const bool is_here = found->ifindex == place->link.ifindex;
    const int index =
        flow_find_address(search->vip.conf, search->vip.index, address->family, address->bytes);

    if (index >= 0) {
        place->has[index] |= is_here;
        place->has_copy |= !is_here && found->mark != KERNEL_MARK && found->valid_s == UINT32_MAX;
        return;
    }
    if (place->own_count < PLACE_OWN_MAX && !found->is_parked)
        place->own[place->own_count++] = *address;
    if (!is_here || (found->flags & IFA_F_TENTATIVE) != 0 || is_any_vip(search->vip.conf, address))
        return;
    if (address->family == AF_INET && memcmp(place->host.ipv4, none, sizeof(none)) == 0)
        memcpy(place->host.ipv4, address->bytes, sizeof(place->host.ipv4));
    if (place->source.family == 0 && address->family == vip_ref_address(search->vip, 0)->family)
        place->source = *address;
}

static void visit_address(void *arg, struct nlmsghdr *answer)
{
    struct kernel_address found;

    if (kernel_address_parse(answer, &found))
        note_address(arg, &found);
}

static void forget_addresses(void *arg)
{
    ((struct search *)arg)->place->own_count = 0;
}

int place_find(struct netlink *route, struct vip_ref vip, const char *name, struct place *ret)
{
    struct search search = {vip, ret};
    int result;

    memset(ret, 0, sizeof(*ret));
    result = rtnetlink_get_link_named(route, name, &ret->link);
    if (result < 0)
        return result;
    memcpy(ret->host.mac, ret->link.mac, sizeof(ret->host.mac));
    return rtnetlink_dump_addresses(
        route, AF_UNSPEC, (struct netlink_visitor){visit_address, &search, forget_addresses});
}

static bool contains(const struct conf_address *network, const struct flow *flow, unsigned prefix)
{
    const unsigned whole = prefix / 8;

    if (network->family != flow->family || memcmp(network->bytes, flow->client, whole) != 0)
        return false;
    return prefix % 8 == 0 ||
           (network->bytes[whole] ^ flow->client[whole]) >> (8 - prefix % 8) == 0;
}

bool place_is_local(const struct place *place, struct vip_ref vip, const struct flow *flow)
{
    for (unsigned i = 0; i < place->own_count; i++)
        if (contains(&place->own[i], flow, 8 * (unsigned)flow_bytes(flow->family)))
            return true;
    return flow_find_address(vip.conf, vip.index, flow->family, flow->client) >= 0;
}

static bool depends_on_vip(struct vip_ref vip, const struct flow *flow)
{
    const struct conf_vip *section = &vip.conf->vips[vip.index];

    for (unsigned i = 0; i < section->route_count; i++) {
        const struct conf_address *network = &vip.conf->routes[section->route_first + i].network;

        if (contains(network, flow, network->prefix))
            return true;
    }
    for (unsigned i = 0; i < section->address_count; i++)
        if (contains(vip_ref_address(vip, i), flow, vip_ref_address(vip, i)->prefix))
            return true;
    return false;
}

/* Notes the interface of a route without a gateway. */
static void note_route(void *arg, struct nlmsghdr *answer)
{
    const struct rtmsg *route = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*route));
    uint32_t *ifindex = arg;

    if (route->rtm_type == RTN_UNICAST && all.of[RTA_OIF] != NULL && all.of[RTA_GATEWAY] == NULL &&
        all.of[RTA_VIA] == NULL)
        *ifindex = netlink_get_u32(all.of[RTA_OIF]);
}

bool place_reaches(struct netlink *route, const struct place *place, struct vip_ref vip,
                   const struct flow *flow)
{
    const size_t bytes = flow_bytes(flow->family);
    const struct rtmsg header = {.rtm_family = flow->family, .rtm_dst_len = (uint8_t)(8 * bytes)};
    struct nl_msg *request;
    uint32_t ifindex = 0;

    if (!depends_on_vip(vip, flow))
        return true;
    request = netlink_request(RTM_GETROUTE, 0, &header, sizeof(header));
    netlink_put(request, RTA_DST, flow->client, bytes);
    return netlink_query(route, request, NETLINK_VISITOR(note_route, &ifindex)) == 0 &&
           ifindex == place->link.ifindex;
}
