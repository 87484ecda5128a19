// SPDX-License-Identifier: MIT
#include "host/sender.h"

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* A request from an address that has just moved would take the clients from its new holder. Other
 * programs' floating addresses are usually secondary. */
static bool is_usable(const struct conf *conf, const struct kernel_address *own)
{
    return own->mark != KERNEL_MARK && own->scope != RT_SCOPE_HOST &&
           (own->flags & (IFA_F_SECONDARY | IFA_F_TENTATIVE | IFA_F_DADFAILED)) == 0 &&
           !conf_has_vip_address(conf, &own->address);
}

void sender_add(struct sender *sender, const struct conf *conf, const struct kernel_address *own)
{
    if (!is_usable(conf, own))
        return;
    if (own->address.family == AF_INET) {
        if (sender->ipv4_count < SENDER_IPV4_MAX)
            sender->ipv4[sender->ipv4_count++] = own->address;
    } else if (sender->ipv6.family == 0 || conf_address_is_link_local_v6(&own->address)) {
        sender->ipv6 = own->address; /* the kernel lists the oldest last */
    }
}

struct sender sender_of_link(const struct conf *conf, const struct host *host,
                             const struct kernel_link *link)
{
    struct sender ret = {.port = SENDER_PORT_UNTESTED};

    memcpy(ret.mac, link->mac, sizeof(ret.mac));
    for (size_t i = 0; i < host->address_count; i++)
        if (host->addresses[i].ifindex == link->ifindex)
            sender_add(&ret, conf, &host->addresses[i]);
    return ret;
}

static const struct conf_address *find_in_network(const struct sender *sender,
                                                  const struct conf_address *target)
{
    for (unsigned i = 0; i < sender->ipv4_count; i++)
        if (conf_same_network(target, &sender->ipv4[i], sender->ipv4[i].prefix))
            return &sender->ipv4[i];
    return NULL;
}

/* Returns the address that a filter most likely allows, or NULL. The kernel lists self-assigned
 * addresses in 169.254.0.0/16 first, and a /32 may be another program's VIP. */
static const struct conf_address *find_main(const struct sender *sender)
{
    for (unsigned i = 0; i < sender->ipv4_count; i++) {
        const struct conf_address *own = &sender->ipv4[i];

        if (own->prefix < 32 && !(own->bytes[0] == 169 && own->bytes[1] == 254))
            return own;
    }
    return sender->ipv4_count > 0 ? &sender->ipv4[0] : NULL;
}

const struct conf_address *sender_choose(const struct sender *sender, enum sender_purpose purpose,
                                         const struct conf_address *target)
{
    if (purpose == SENDER_ANONYMOUS)
        return NULL;
    /* Port security passes ::, because every IPv6 host must test its addresses. */
    if (target->family == AF_INET6)
        return purpose != SENDER_FOR_VIP && sender->ipv6.family != 0 ? &sender->ipv6 : NULL;
    const struct conf_address *near = find_in_network(sender, target);

    if (purpose == SENDER_PAST_FILTER || sender->port == SENDER_PORT_FILTERED)
        return near != NULL ? near : find_main(sender);
    /* With rp_filter or arp_ignore=2, a host ignores a request from another network. */
    return purpose != SENDER_FOR_VIP ? near : NULL;
}

unsigned sender_build(const struct sender *sender, struct sender_probe probe, struct frame *ret)
{
    const struct conf_address *own = sender_choose(sender, probe.purpose, probe.target);

    if (own != NULL) {
        const struct frame_request request = {.mac = sender->mac,
                                              .sender = own,
                                              .target = probe.target,
                                              .to = probe.to,
                                              .is_for_all_nodes =
                                                  probe.purpose == SENDER_FOR_HOLDER};

        frame_request(&request, ret);
        return 1;
    }
    if (probe.target->family == AF_INET6 && probe.purpose != SENDER_FOR_VIP &&
        probe.purpose != SENDER_FOR_HOLDER)
        return 0; /* a router that is booting would lose its address [RFC 4862 5.4.3] */
    frame_probe(sender->mac, probe.target, ret);
    if (probe.to != NULL)
        frame_set_destination(ret, probe.to);
    return 1;
}

void sender_build_link(const struct sender *sender, enum sender_purpose purpose,
                       struct frame_link link, struct frame *ret)
{
    struct conf_address target = {.family = AF_INET, .prefix = 32};

    memcpy(target.bytes, link.target, sizeof(link.target));
    const struct conf_address *own = sender_choose(sender, purpose, &target);

    if (own != NULL)
        memcpy(link.sender, own->bytes, sizeof(link.sender));
    memcpy(link.mac, sender->mac, sizeof(link.mac));
    frame_link(&link, ret);
}
