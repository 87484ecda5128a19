// SPDX-License-Identifier: MIT
#include "host/rtnetlink.h"

#include "common/clock.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/neighbour.h>
#include <linux/netconf.h>
#include <linux/rtnetlink.h>

/* Room for one item: header, ifaddrmsg and five attributes take 100 bytes with IPv6. */
#define ITEM_BYTES 128
/* Room for the removal of an item's prefix route, which takes 64 bytes. */
#define ROUTE_BYTES 64

static void put_address(struct nl_msg *request, int type, const struct conf_address *address)
{
    if (address->family != 0)
        netlink_put(request, type, address->bytes, conf_family_bytes(address->family));
}

/* Puts a 32-bit attribute, unless it is 0. */
static void put_number(struct nl_msg *request, int type, uint32_t value)
{
    if (value != 0)
        netlink_put_u32(request, type, value);
}

/* --- addresses --- */

/* True for a routed VIP's address. It must not have IFA_F_NOPREFIXROUTE, or FRR 10 ignores it. */
static bool is_routed_vip(const struct rtnetlink_item *item)
{
    return item->verb != RTNETLINK_REMOVE && item->ifindex == KERNEL_LOOPBACK &&
           item->metric != 0 && item->prefix == conf_address_bits(item->address);
}

/*
 * Without IFA_F_NOPREFIXROUTE, the kernel adds a route for an IPv6 /128, again at each renewal. On
 * lo that route rejects packets and outlives the address, cutting a former holder off from the VIP.
 */
static struct nl_msg *prefix_route_removal(const struct rtnetlink_item *item)
{
    const struct rtmsg header = {.rtm_family = AF_INET6,
                                 .rtm_dst_len = item->prefix,
                                 .rtm_table = RT_TABLE_MAIN,
                                 .rtm_protocol = RTPROT_KERNEL};
    struct nl_msg *request = netlink_request(RTM_DELROUTE, 0, &header, sizeof(header));

    put_address(request, RTA_DST, item->address);
    put_number(request, RTA_OIF, item->ifindex);
    put_number(request, RTA_PRIORITY, item->metric);
    return request;
}

struct nl_msg *rtnetlink_address_request(const struct rtnetlink_item *item)
{
    static const int flags[] = {[RTNETLINK_ADD] = NLM_F_CREATE | NLM_F_EXCL,
                                [RTNETLINK_RENEW] = NLM_F_CREATE | NLM_F_REPLACE,
                                [RTNETLINK_REMOVE] = 0};
    const bool ipv4 = item->address->family == AF_INET;
    const struct ifaddrmsg header = {.ifa_family = item->address->family,
                                     .ifa_prefixlen = item->prefix,
                                     .ifa_scope = ipv4 ? item->scope : RT_SCOPE_UNIVERSE,
                                     .ifa_index = item->ifindex};
    /* A preferred lifetime of 0 deprecates the address, so that it is not chosen as a source. */
    const struct ifa_cacheinfo info = {.ifa_prefered = item->source ? item->valid_s : 0,
                                       .ifa_valid = item->valid_s};
    struct nl_msg *request =
        netlink_request(item->verb == RTNETLINK_REMOVE ? RTM_DELADDR : RTM_NEWADDR,
                        flags[item->verb], &header, sizeof(header));

    put_address(request, IFA_LOCAL, item->address);
    put_address(request, IFA_ADDRESS, item->peer != nullptr ? item->peer : item->address);
    if (item->verb == RTNETLINK_REMOVE)
        return request;
    netlink_put_u32(request, IFA_FLAGS,
                    (is_routed_vip(item) ? 0U : IFA_F_NOPREFIXROUTE) | (ipv4 ? 0U : IFA_F_NODAD));
    put_number(request, IFA_RT_PRIORITY, item->metric);
    netlink_put(request, IFA_CACHEINFO, &info, sizeof(info));
    netlink_put_u8(request, KERNEL_IFA_PROTO, KERNEL_MARK);
    return request;
}

static bool is_gone(int error)
{
    return error == -EADDRNOTAVAIL || error == -ENODEV || error == -ENXIO;
}

int rtnetlink_change_addresses(struct netlink *netlink, struct rtnetlink_item *items, size_t count,
                               uint64_t before_ns)
{
    alignas(struct nlmsghdr) char bytes[RTNETLINK_BATCH_IPV4 * (ITEM_BYTES + ROUTE_BYTES)];
    struct netlink_batch batch = {.bytes = bytes,
                                  .size = sizeof(bytes),
                                  .error = count > RTNETLINK_BATCH_IPV4 ? -EMSGSIZE : 0};
    int errors[2 * RTNETLINK_BATCH_IPV4] = {}; /* addresses first, then routes */
    int first = 0;

    for (size_t i = 0; i < count && batch.error == 0; i++)
        netlink_batch_add(&batch, rtnetlink_address_request(&items[i]));
    /* Remove the prefix routes in the same system call, so that none remains if we are killed. */
    for (size_t i = 0; i < count && batch.error == 0; i++)
        if (items[i].address->family == AF_INET6 && is_routed_vip(&items[i]))
            netlink_batch_add(&batch, prefix_route_removal(&items[i]));
    const int failure = batch.error == 0 && clock_now_ns() >= before_ns ? -ETIME : batch.error;
    if (failure == 0)
        (void)netlink_batch_run(netlink, &batch, errors);
    for (size_t i = 0; i < count; i++) {
        const int error = failure < 0 ? failure : errors[i];

        items[i].error = items[i].verb == RTNETLINK_REMOVE && is_gone(error) ? 0 : error;
        first = first < 0 ? first : items[i].error;
    }
    return first;
}

int rtnetlink_dump_addresses(struct netlink *netlink, uint8_t family,
                             struct netlink_visitor visitor)
{
    const struct ifaddrmsg header = {.ifa_family = family};

    return netlink_query(netlink, netlink_request(RTM_GETADDR, NLM_F_DUMP, &header, sizeof(header)),
                         visitor);
}

/* --- links and neighbours --- */

int rtnetlink_dump_links(struct netlink *netlink, struct netlink_visitor visitor)
{
    const struct ifinfomsg header = {.ifi_family = AF_UNSPEC};

    return netlink_query(netlink, netlink_request(RTM_GETLINK, NLM_F_DUMP, &header, sizeof(header)),
                         visitor);
}

static void visit_link(void *arg, struct nlmsghdr *message)
{
    (void)kernel_link_parse(message, arg);
}

[[nodiscard]] static int get_link(struct netlink *netlink, unsigned ifindex, const char *name,
                                  struct kernel_link *ret)
{
    const struct ifinfomsg header = {.ifi_index = (int)ifindex};
    struct nl_msg *request = netlink_request(RTM_GETLINK, 0, &header, sizeof(header));

    *ret = (struct kernel_link){};
    if (name != nullptr)
        netlink_put_string(request, IFLA_IFNAME, name);
    const int result = netlink_query(netlink, request, NETLINK_VISITOR(visit_link, ret));
    return result == 0 && ret->ifindex == 0 ? -EIO : result;
}

int rtnetlink_get_link(struct netlink *netlink, unsigned ifindex, struct kernel_link *ret)
{
    return get_link(netlink, ifindex, nullptr, ret);
}

int rtnetlink_get_link_named(struct netlink *netlink, const char *name, struct kernel_link *ret)
{
    return get_link(netlink, 0, name, ret);
}

struct neighbour_search {
    const struct conf_address *address;
    struct kernel_neighbour *found;
};

static void visit_neighbour(void *arg, struct nlmsghdr *message)
{
    const struct neighbour_search *search = arg;
    struct kernel_neighbour next;

    if (!search->found->has_mac && kernel_neighbour_parse(message, &next) &&
        conf_address_equal(&next.address, search->address))
        *search->found = next;
}

int rtnetlink_get_neighbour(struct netlink *netlink, const struct conf_address *address,
                            unsigned ifindex, struct kernel_neighbour *ret)
{
    const struct ndmsg header = {.ndm_family = address->family, .ndm_ifindex = (int)ifindex};
    struct nl_msg *request =
        netlink_request(RTM_GETNEIGH, ifindex == 0 ? NLM_F_DUMP : 0, &header, sizeof(header));
    struct neighbour_search search = {address, ret};

    *ret = (struct kernel_neighbour){};
    if (ifindex != 0)
        put_address(request, NDA_DST, address);
    const int result = netlink_query(netlink, request, NETLINK_VISITOR(visit_neighbour, &search));
    return result == 0 && ret->address.family == 0 ? -ENOENT : result;
}

static void visit_settings(void *arg, struct nlmsghdr *message)
{
    const struct netlink_attributes all = netlink_parse(message, sizeof(struct netconfmsg));
    bool *forwarding = arg;

    *forwarding = message->nlmsg_type == RTM_NEWNETCONF &&
                  netlink_get_u32(all.by_type[NETCONFA_FORWARDING]) != 0;
}

bool rtnetlink_forwards_ipv6(struct netlink *netlink, unsigned ifindex)
{
    const struct netconfmsg header = {.ncm_family = AF_INET6};
    struct nl_msg *request = netlink_request(RTM_GETNETCONF, 0, &header, sizeof(header));
    bool forwarding = false;

    netlink_put_u32(request, NETCONFA_IFINDEX, ifindex);
    (void)netlink_query(netlink, request, NETLINK_VISITOR(visit_settings, &forwarding));
    return forwarding;
}

/* --- routes --- */

static void visit_path(void *arg, struct nlmsghdr *message)
{
    const struct rtmsg *header = nlmsg_data(message);
    const struct netlink_attributes all = netlink_parse(message, sizeof(*header));
    struct rtnetlink_path *ret = arg;

    if (!nlmsg_valid_hdr(message, sizeof(*header)))
        return;
    ret->type = header->rtm_type;
    ret->ifindex = netlink_get_u32(all.by_type[RTA_OIF]);
    ret->has_gateway = all.by_type[RTA_GATEWAY] != nullptr || all.by_type[RTA_VIA] != nullptr;
    (void)kernel_read_address(all.by_type[RTA_GATEWAY], header->rtm_family, &ret->gateway);
    (void)kernel_read_address(all.by_type[RTA_PREFSRC], header->rtm_family, &ret->source);
}

struct rtnetlink_path rtnetlink_find_path(struct netlink *netlink, struct rtnetlink_packet packet)
{
    const uint8_t bits = conf_address_bits(&packet.to);
    const struct rtmsg header = {.rtm_family = packet.to.family,
                                 .rtm_dst_len = bits,
                                 .rtm_src_len = packet.from.family != 0 ? bits : 0,
                                 .rtm_flags = packet.flags};
    struct nl_msg *request = netlink_request(RTM_GETROUTE, 0, &header, sizeof(header));
    struct rtnetlink_path ret = {};

    put_address(request, RTA_DST, &packet.to);
    put_address(request, RTA_SRC, &packet.from);
    put_number(request, RTA_IIF, packet.in_ifindex);
    if (packet.protocol != 0)
        netlink_put_u8(request, RTA_IP_PROTO, packet.protocol);
    (void)netlink_query(netlink, request, NETLINK_VISITOR(visit_path, &ret));
    return ret;
}

bool rtnetlink_is_local(struct netlink *netlink, const struct conf_address *address,
                        unsigned ifindex)
{
    return RTNETLINK_PATH(netlink, .to = *address, .in_ifindex = ifindex).type == RTN_LOCAL;
}

int rtnetlink_dump_routes(struct netlink *netlink, uint8_t family, unsigned ifindex,
                          struct netlink_visitor visitor)
{
    const struct rtmsg header = {
        .rtm_family = family, .rtm_table = RT_TABLE_MAIN, .rtm_type = RTN_UNICAST};
    struct nl_msg *request = netlink_request(RTM_GETROUTE, NLM_F_DUMP, &header, sizeof(header));

    put_number(request, RTA_OIF, ifindex);
    const int result = netlink_query(netlink, request, visitor);
    return result == -ENOENT ? 0 : result; /* ENOENT means that the table is empty */
}

/* Builds a request with the fields that identify a route. */
static struct nl_msg *route_request(int type, int flags, const struct conf_route *route)
{
    const bool is_on_link = route->network.family == AF_INET && route->gateway.family == 0;
    const uint8_t scope = is_on_link ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
    const struct rtmsg header = {.rtm_family = route->network.family,
                                 .rtm_dst_len = route->network.prefix,
                                 .rtm_table = RT_TABLE_MAIN,
                                 .rtm_protocol = KERNEL_MARK,
                                 .rtm_scope = type == RTM_NEWROUTE ? scope : RT_SCOPE_NOWHERE,
                                 .rtm_type = type == RTM_NEWROUTE ? RTN_UNICAST : RTN_UNSPEC,
                                 .rtm_flags = route->onlink ? RTNH_F_ONLINK : 0};
    struct nl_msg *request = netlink_request(type, flags, &header, sizeof(header));

    put_address(request, RTA_DST, &route->network);
    put_number(request, RTA_PRIORITY, route->metric);
    return request;
}

[[nodiscard]] static int add_route(struct netlink *netlink, const struct rtnetlink_route *route,
                                   int flags)
{
    struct nl_msg *request = route_request(RTM_NEWROUTE, NLM_F_CREATE | flags, route->route);

    put_address(request, RTA_GATEWAY, &route->route->gateway);
    put_address(request, RTA_PREFSRC, &route->route->source);
    put_number(request, RTA_OIF, route->ifindex);
    put_number(request, RTA_EXPIRES, route->valid_s);
    return netlink_command(netlink, request);
}

int rtnetlink_add_network(struct netlink *netlink, const struct conf_address *address,
                          unsigned ifindex)
{
    const struct conf_route route = {.network =
                                         conf_network_bound(*address, address->prefix, false),
                                     .source = *address,
                                     .metric = UINT32_MAX};

    return add_route(netlink, &(struct rtnetlink_route){.route = &route, .ifindex = ifindex},
                     NLM_F_APPEND);
}

int rtnetlink_add_route(struct netlink *netlink, const struct rtnetlink_route *route)
{
    return add_route(netlink, route, route->renew ? 0 : NLM_F_EXCL);
}

int rtnetlink_remove_route(struct netlink *netlink, const struct conf_route *route)
{
    return netlink_command(netlink, route_request(RTM_DELROUTE, 0, route));
}
