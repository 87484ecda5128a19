// SPDX-License-Identifier: MIT
#include "place.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <string.h>

static int note_link(const struct nlmsghdr *answer, void *arg)
{
    (void)kernel_link_parse((struct nlmsghdr *)(uintptr_t)answer, arg);
    return MNL_CB_OK;
}

int place_find_link(struct channel *route, const char *name, struct kernel_link *ret)
{
    const struct ifinfomsg header = {.ifi_family = AF_UNSPEC};
    _Alignas(struct nlmsghdr) char buffer[256];
    struct nlmsghdr *request = channel_request(buffer, RTM_GETLINK, 0, &header, sizeof(header));
    int result;

    *ret = (struct kernel_link){0};
    mnl_attr_put_strz(request, IFLA_IFNAME, name);
    result = channel_ask(route, request, note_link, ret);
    return result == 0 && ret->ifindex == 0 ? -ENODEV : result;
}

struct visitor {
    void (*visit)(void *, const struct kernel_address *);
    void *arg;
};

static int parse_address(const struct nlmsghdr *answer, void *arg)
{
    const struct visitor *visitor = arg;
    struct kernel_address found;

    if (kernel_address_parse((struct nlmsghdr *)(uintptr_t)answer, &found))
        visitor->visit(visitor->arg, &found);
    return MNL_CB_OK;
}

int place_visit_addresses(struct channel *route,
                          void (*visit)(void *, const struct kernel_address *), void *arg)
{
    const struct ifaddrmsg header = {.ifa_family = AF_UNSPEC};
    _Alignas(struct nlmsghdr) char buffer[256];
    struct visitor visitor = {visit, arg};

    return channel_ask(route,
                       channel_request(buffer, RTM_GETADDR, NLM_F_DUMP, &header, sizeof(header)),
                       parse_address, &visitor);
}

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

static void note_address(void *arg, const struct kernel_address *found)
{
    static const uint8_t none[4];
    const struct search *search = arg;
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

int place_find(struct channel *route, struct vip_ref vip, const char *name, struct place *ret)
{
    struct search search = {vip, ret};
    int result;

    memset(ret, 0, sizeof(*ret));
    result = place_find_link(route, name, &ret->link);
    if (result < 0)
        return result;
    memcpy(ret->host.mac, ret->link.mac, sizeof(ret->host.mac));
    return place_visit_addresses(route, note_address, &search);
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
static int note_route(const struct nlmsghdr *answer, void *arg)
{
    const struct rtmsg *route = mnl_nlmsg_get_payload(answer);
    const struct channel_nest all = channel_attributes(answer, sizeof(*route));
    uint32_t *ifindex = arg;

    if (route->rtm_type == RTN_UNICAST && all.items[RTA_OIF] != NULL &&
        all.items[RTA_GATEWAY] == NULL && all.items[RTA_VIA] == NULL)
        *ifindex = mnl_attr_get_u32(all.items[RTA_OIF]);
    return MNL_CB_OK;
}

bool place_reaches(struct channel *route, const struct place *place, struct vip_ref vip,
                   const struct flow *flow)
{
    const size_t bytes = flow_bytes(flow->family);
    const struct rtmsg header = {.rtm_family = flow->family, .rtm_dst_len = (uint8_t)(8 * bytes)};
    _Alignas(struct nlmsghdr) char buffer[256];
    struct nlmsghdr *request;
    uint32_t ifindex = 0;

    if (!depends_on_vip(vip, flow))
        return true;
    request = channel_request(buffer, RTM_GETROUTE, 0, &header, sizeof(header));
    mnl_attr_put(request, RTA_DST, bytes, flow->client);
    return channel_ask(route, request, note_route, &ifindex) == 0 && ifindex == place->link.ifindex;
}
