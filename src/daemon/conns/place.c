// SPDX-License-Identifier: MIT
#include "place.h"

#include <linux/if_addr.h>
#include <string.h>

struct search {
    struct vip_ref vip;
    struct place *place;
};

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
        place->has_copy |= !is_here && found->mark != KERNEL_MARK && found->valid_s == UINT32_MAX &&
                           !conf_address_is_link_local_v6(address);
        return;
    }
    if (place->own_count < PLACE_OWN_MAX && !found->is_parked)
        place->own[place->own_count++] = *address;
    if (!is_here || (found->flags & IFA_F_TENTATIVE) != 0 ||
        conf_has_vip_address(search->vip.conf, address))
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

bool place_is_local(const struct place *place, struct vip_ref vip, const struct flow *flow)
{
    for (unsigned i = 0; i < place->own_count; i++)
        if (flow_client_is_in(flow, &place->own[i], 8 * (unsigned)flow_bytes(flow->family)))
            return true;
    return flow_find_address(vip.conf, vip.index, flow->family, flow->client) >= 0;
}
