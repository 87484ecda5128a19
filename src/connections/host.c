// SPDX-License-Identifier: MIT
#include "host.h"

#include "host/kernel.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* --- where the other nodes are --- */

struct way {
    uint32_t ifindex;
    bool has_gateway;
    uint8_t own[4]; /* the host's own address on that way */
};

static int visit_route(const struct nlmsghdr *answer, void *arg)
{
    const struct rtmsg *route = mnl_nlmsg_get_payload(answer);
    const struct channel_nest all = channel_attributes(answer, sizeof(*route));
    const struct nlattr *interface = all.items[RTA_OIF];
    const struct nlattr *own = all.items[RTA_PREFSRC];
    struct way *way = arg;

    if (route->rtm_type != RTN_UNICAST || interface == NULL)
        return MNL_CB_OK;
    way->ifindex = mnl_attr_get_u32(interface);
    way->has_gateway = all.items[RTA_GATEWAY] != NULL || all.items[RTA_VIA] != NULL;
    if (own != NULL && mnl_attr_get_payload_len(own) == sizeof(way->own))
        memcpy(way->own, mnl_attr_get_payload(own), sizeof(way->own));
    return MNL_CB_OK;
}

static bool is_on_link(struct channel *route, const struct conf_address *address, uint32_t ifindex,
                       struct way *ret)
{
    const uint8_t bytes = address->family == AF_INET ? 4 : 16;
    const struct rtmsg header = {.rtm_family = address->family, .rtm_dst_len = bytes * 8};
    _Alignas(struct nlmsghdr) char buffer[256];
    struct nlmsghdr *request = channel_request(buffer, RTM_GETROUTE, 0, &header, sizeof(header));

    *ret = (struct way){0};
    mnl_attr_put(request, RTA_DST, bytes, address->bytes);
    return channel_ask(route, request, visit_route, ret) == 0 && ret->ifindex == ifindex &&
           !ret->has_gateway;
}

#define MAC_BYTES 6

static int visit_neighbour(const struct nlmsghdr *answer, void *arg)
{
    const struct ndmsg *neighbour = mnl_nlmsg_get_payload(answer);
    const struct channel_nest all = channel_attributes(answer, sizeof(*neighbour));
    const struct nlattr *mac = all.items[NDA_LLADDR];
    uint8_t *ret = arg;

    if (mac != NULL && mnl_attr_get_payload_len(mac) == MAC_BYTES &&
        (neighbour->ndm_state & (NUD_INCOMPLETE | NUD_FAILED)) == 0)
        memcpy(ret, mnl_attr_get_payload(mac), MAC_BYTES);
    return MNL_CB_OK;
}

/* All zero: the kernel does not know it. Heartbeats see to it that it does. */
static void find_mac(struct channel *route, const struct conf_address *ipv4, uint32_t ifindex,
                     uint8_t ret[static MAC_BYTES])
{
    const struct ndmsg header = {.ndm_family = AF_INET, .ndm_ifindex = (int)ifindex};
    _Alignas(struct nlmsghdr) char buffer[256];
    struct nlmsghdr *request = channel_request(buffer, RTM_GETNEIGH, 0, &header, sizeof(header));

    memset(ret, 0, MAC_BYTES);
    mnl_attr_put(request, NDA_DST, 4, ipv4->bytes);
    (void)channel_ask(route, request, visit_neighbour, ret);
}

/*
 * The configuration has no IPv6 address of this node on the link, but the kernel knows its MAC
 * address. A neighbour of that MAC address is made up for it, under a link-local address that
 * nobody has: packets that are passed on to it arrive. The kernel forgets it when it is not
 * renewed.
 */
static void make_up_neighbour(struct channel *route, uint32_t ifindex, unsigned node,
                              struct table_node *place)
{
    const struct ndmsg header = {
        .ndm_family = AF_INET6, .ndm_ifindex = (int)ifindex, .ndm_state = NUD_REACHABLE};
    static const uint8_t unknown[MAC_BYTES];
    struct conf_address made_up = {
        .family = AF_INET6,
        .prefix = 128,
        .bytes = {0xfe, 0x80, [8] = 'v', 'i', 'p', 'g', 'o', 's', 's', (uint8_t)node}};
    _Alignas(struct nlmsghdr) char buffer[256];
    uint8_t mac[MAC_BYTES];
    struct nlmsghdr *request = channel_request(
        buffer, RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE | NLM_F_ACK, &header, sizeof(header));

    find_mac(route, &place->address[0], ifindex, mac);
    if (memcmp(mac, unknown, sizeof(mac)) == 0)
        return;
    mnl_attr_put(request, NDA_DST, sizeof(made_up.bytes), made_up.bytes);
    mnl_attr_put(request, NDA_LLADDR, sizeof(mac), mac);
    if (channel_ask(route, request, visit_neighbour, mac) == 0)
        place->address[1] = made_up;
}

static bool find_node(struct channel *route, struct host_link *link, unsigned node)
{
    const struct conf_node *section = &link->conf->nodes[node];
    struct table_node *place = &link->places[node];

    for (unsigned i = 0; i < section->address_count; i++) {
        const struct conf_address *address = &section->addresses[i];
        struct conf_address *found = &place->address[address->family == AF_INET6];
        struct way way;

        if (found->family != 0 || !is_on_link(route, address, link->ifindex, &way))
            continue;
        *found = *address;
        if (address->family == AF_INET)
            memcpy(link->own, way.own, sizeof(link->own));
    }
    return place->address[0].family != 0 || place->address[1].family != 0;
}

uint64_t host_find_nodes(struct channel *route, struct host_link *link)
{
    uint64_t found = 0;

    for (unsigned node = 0; node < link->conf->node_count; node++) {
        const bool is_wanted = (link->wanted >> node & 1) != 0;

        if (!find_node(route, link, node))
            continue;
        found |= UINT64_C(1) << node;
        if (is_wanted && link->places[node].address[1].family == 0)
            make_up_neighbour(route, link->ifindex, node, &link->places[node]);
    }
    return found;
}

/* --- the VIP on the loopback interface --- */

static void put_address(struct batch *batch, int type, const struct conf_address *address,
                        uint32_t left_s)
{
    const bool ipv4 = address->family == AF_INET;
    const size_t bytes = ipv4 ? 4 : 16;
    const struct ifaddrmsg header = {.ifa_family = address->family,
                                     .ifa_prefixlen = ipv4 ? 32 : 128,
                                     .ifa_scope = ipv4 ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                                     .ifa_index = KERNEL_LOOPBACK};
    /* Preferred lifetime 0: no source address of connections that the host opens. */
    const struct ifa_cacheinfo info = {.ifa_valid = left_s};
    struct nlmsghdr *message =
        batch_add(batch, type, type == RTM_NEWADDR ? NLM_F_CREATE | NLM_F_REPLACE : 0, &header,
                  sizeof(header));

    mnl_attr_put(message, IFA_LOCAL, bytes, address->bytes);
    mnl_attr_put(message, IFA_ADDRESS, bytes, address->bytes);
    if (type == RTM_NEWADDR) {
        /* A route to it would outlive it, and lead the VIP to this interface. */
        mnl_attr_put_u32(message, IFA_FLAGS, IFA_F_NOPREFIXROUTE | (ipv4 ? 0U : IFA_F_NODAD));
        mnl_attr_put(message, IFA_CACHEINFO, sizeof(info), &info);
    }
}

struct search {
    const struct host_served *served;
    unsigned count;
    bool is_there[CONF_ADDRESSES_MAX];
    bool has_foreign_copy; /* an administrator or another program has put one of them there */
};

static int visit_address(const struct nlmsghdr *answer, void *arg)
{
    struct search *search = arg;
    const struct host_served *served = search->served;
    struct kernel_address found;

    if (!kernel_address_parse((struct nlmsghdr *)(uintptr_t)answer, &found) ||
        found.ifindex != KERNEL_LOOPBACK || found.mark == KERNEL_MARK)
        return MNL_CB_OK;
    for (unsigned i = 0; i < served->count; i++) {
        if (!conf_address_equal(&served->addresses[i], &found.address))
            continue;
        if (!kernel_address_is_served(&found)) {
            search->has_foreign_copy = true;
            continue;
        }
        search->is_there[i] = true;
        search->count++;
    }
    return MNL_CB_OK;
}

static int search_served(const struct host_served *served, struct search *ret)
{
    const struct ifaddrmsg header = {.ifa_family = AF_UNSPEC, .ifa_index = KERNEL_LOOPBACK};
    _Alignas(struct nlmsghdr) char buffer[256];

    *ret = (struct search){.served = served};
    return channel_ask(served->route,
                       channel_request(buffer, RTM_GETADDR, NLM_F_DUMP, &header, sizeof(header)),
                       visit_address, ret);
}

int host_serve(const struct host_served *served, uint32_t left_s)
{
    struct search search;

    /* Adding would give that copy a lifetime, and so remove it in the end. */
    (void)search_served(served, &search);
    if (search.has_foreign_copy)
        return -EEXIST;
    batch_begin(served->batch, served->route);
    for (unsigned i = 0; i < served->count; i++)
        put_address(served->batch, RTM_NEWADDR, &served->addresses[i], left_s);
    return batch_run(served->batch, served->route);
}

bool host_serves(const struct host_served *served)
{
    struct search search;

    return search_served(served, &search) == 0 && search.count > 0;
}

int host_serve_no_more(const struct host_served *served, uint32_t left_s)
{
    struct search search;
    const int result = search_served(served, &search);

    if (result < 0)
        return result;
    batch_begin(served->batch, served->route);
    for (unsigned i = 0; i < served->count; i++)
        if (search.is_there[i])
            put_address(served->batch, left_s == 0 ? RTM_DELADDR : RTM_NEWADDR,
                        &served->addresses[i], left_s);
    return batch_run(served->batch, served->route);
}
