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
    return nullptr;
}

/* Returns the address that a filter most likely allows, or nullptr. The kernel lists self-assigned
 * addresses in 169.254.0.0/16 first, and a /32 may be another program's VIP. */
static const struct conf_address *find_main(const struct sender *sender)
{
    for (unsigned i = 0; i < sender->ipv4_count; i++) {
        const struct conf_address *own = &sender->ipv4[i];

        if (own->prefix < 32 && !(own->bytes[0] == 169 && own->bytes[1] == 254))
            return own;
    }
    return sender->ipv4_count > 0 ? &sender->ipv4[0] : nullptr;
}

const struct conf_address *sender_choose(const struct sender *sender, enum sender_purpose purpose,
                                         const struct conf_address *target)
{
    if (purpose == SENDER_ANONYMOUS)
        return nullptr;
    if (target->family == AF_INET6)
        return sender->ipv6.family != 0 ? &sender->ipv6 : nullptr;
    const struct conf_address *near = find_in_network(sender, target);

    if (purpose == SENDER_PAST_FILTER || sender->port == SENDER_PORT_FILTERED)
        return near != nullptr ? near : find_main(sender);
    /* With rp_filter or arp_ignore=2, a host ignores a request from another network. */
    return purpose == SENDER_FOR_HOST ? near : nullptr;
}

unsigned sender_build(const struct sender *sender, struct sender_probe probe, struct frame *ret)
{
    const struct frame_request request = {.mac = sender->mac,
                                          .sender =
                                              sender_choose(sender, probe.purpose, probe.target),
                                          .target = probe.target,
                                          .to = probe.to};

    if (request.sender == nullptr && probe.target->family == AF_INET6)
        return 0; /* a router that is booting would lose its address [RFC 4862 5.4.3] */
    frame_request(&request, ret);
    return 1;
}

/* The sender addresses of one probe. nullptr stands for the anonymous form. */
struct forms {
    const struct conf_address *first;
    const struct conf_address *second; /* the same as `first` if one frame is enough */
};

static struct forms only(const struct conf_address *own)
{
    return (struct forms){own, own};
}

static struct sender_frames build_frames(struct frame_request request, struct forms forms)
{
    struct sender_frames ret = {.has_ordinary = forms.first != nullptr || forms.second != nullptr};

    request.sender = forms.first;
    frame_request(&request, &ret.frames[ret.count++]);
    request.sender = forms.second;
    if (forms.second != forms.first)
        frame_request(&request, &ret.frames[ret.count++]);
    return ret;
}

struct sender_frames sender_build_for_gateway(const struct sender *sender,
                                              const struct conf_address *gateway, const uint8_t *to)
{
    const struct forms forms = {sender_choose(sender, SENDER_FOR_HOST, gateway),
                                sender_choose(sender, SENDER_PAST_FILTER, gateway)};

    if (forms.first == nullptr && gateway->family == AF_INET6)
        return (struct sender_frames){};
    return build_frames((struct frame_request){.mac = sender->mac, .target = gateway, .to = to},
                        forms);
}

/* An untested port gets both forms. Only the ordinary one passes a filter, and only the anonymous
 * one reveals a second address of the gateway, or a host that ignores this node's network. */
static struct forms choose_ipv4_forms(const struct sender *sender,
                                      const struct sender_vip_probe *probe)
{
    const struct conf_address *usual = sender_choose(sender, SENDER_FOR_VIP, probe->target);
    const struct conf_address *near = sender_choose(sender, SENDER_FOR_HOST, probe->target);
    const struct conf_address *own = sender_choose(sender, SENDER_PAST_FILTER, probe->target);
    const bool is_untested = sender->port == SENDER_PORT_UNTESTED;
    const struct forms both = {usual, is_untested ? own : usual};

    if (probe->follows_ordinary_reply)
        return only(own);
    if (probe->is_held)
        return only(usual);
    /* A filter on the holder's port drops a virtual MAC address's reply to the anonymous form. */
    switch (probe->occasion) {
    case SENDER_DUPLICATE_TEST:
        /* A sixth packet would take a first start too close to a switch's limit [SPEC R162]. */
        return probe->attempt % 3 == 2 ? only(usual) : both;
    case SENDER_VERIFICATION:
        if (probe->has_virtual_mac)
            return only((probe->attempt % 2 == 0) == is_untested ? near : usual);
        return both;
    case SENDER_SILENT_HOLDER:
        return probe->has_virtual_mac && near != nullptr ? only(near) : both;
    case SENDER_CONFIRMATION:
    case SENDER_SAMPLE:
        break;
    }
    return only(usual);
}

/* Returns the link-local address that follows from a MAC address [RFC 4291 appendix A]. */
static struct conf_address derive_link_local(const uint8_t mac[static FRAME_MAC_BYTES])
{
    return (struct conf_address){.family = AF_INET6,
                                 .prefix = 64,
                                 .bytes = {0xfe, 0x80, [8] = mac[0] ^ 2U, mac[1], mac[2], 0xff,
                                           0xfe, mac[3], mac[4], mac[5]}};
}

/*
 * OVN sends a VIP's traffic to the port that last solicited it in the usual way, which includes the
 * anonymous form. So only the holder may use that form. The holder needs it, because the reply
 * identifies a second holder even if both use the virtual MAC address.
 *
 * Port security passes no link-local address but the `derived` one. That address works even if this
 * host does not have it, because the reply goes to the MAC address in the solicitation.
 */
static struct forms choose_ipv6_forms(const struct sender *sender,
                                      const struct sender_vip_probe *probe,
                                      const struct conf_address *derived)
{
    const bool has_other = sender->ipv6.family != 0 && !conf_address_equal(&sender->ipv6, derived);
    const struct conf_address *own = has_other ? &sender->ipv6 : derived;

    if (probe->is_held && !probe->follows_ordinary_reply && probe->occasion != SENDER_SAMPLE)
        return only(nullptr);
    /* A cache would answer two broadcasts twice, and its second reply would seem a confirmation. */
    if (probe->occasion == SENDER_DUPLICATE_TEST || probe->occasion == SENDER_VERIFICATION)
        return only(probe->attempt % 2 == 0 ? own : derived);
    return (struct forms){own, derived};
}

struct sender_frames sender_build_for_vip(const struct sender *sender,
                                          const struct sender_vip_probe *probe)
{
    const struct conf_address derived = derive_link_local(sender->mac);
    /* OVN ignores a solicitation to all nodes. The owner's reply to it has the override flag. */
    const struct frame_request request = {.mac = sender->mac,
                                          .target = probe->target,
                                          .to = probe->to,
                                          .is_for_all_nodes = probe->occasion != SENDER_SAMPLE ||
                                                              probe->to != nullptr};

    return build_frames(request, probe->target->family == AF_INET
                                     ? choose_ipv4_forms(sender, probe)
                                     : choose_ipv6_forms(sender, probe, &derived));
}

void sender_build_link(const struct sender *sender, enum sender_purpose purpose,
                       struct frame_link link, struct frame *ret)
{
    struct conf_address target = {.family = AF_INET, .prefix = 32};

    memcpy(target.bytes, link.target, sizeof(link.target));
    const struct conf_address *own = sender_choose(sender, purpose, &target);

    if (own != nullptr)
        memcpy(link.sender, own->bytes, sizeof(link.sender));
    memcpy(link.mac, sender->mac, sizeof(link.mac));
    frame_link(&link, ret);
}
