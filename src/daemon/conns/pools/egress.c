// SPDX-License-Identifier: MIT
#include "pools/egress.h"

#include "host/rtnetlink.h"
#include "log/log.h"

#include <linux/rtnetlink.h>
#include <string.h>

static uint32_t find_wanted(const struct port_rules *ports)
{
    uint32_t vips = 0;

    EACH_BIT (vip, ports->closed)
        if (ports->mappings[vip].sender_count > 0)
            vips |= BIT(vip);
    return vips;
}

/* Fills in the zeroed `ret` if the address is on this host. A parked address is not. */
static void find_source(const struct mapping *mapping, struct netlink *route,
                        struct egress_source *ret)
{
    const struct rtnetlink_path path =
        RTNETLINK_PATH(route, .to = mapping->address, .flags = RTM_F_FIB_MATCH);
    struct kernel_link link;

    if (path.type != RTN_LOCAL || rtnetlink_get_link(route, path.ifindex, &link) < 0)
        return;
    ret->address = mapping->address;
    ret->ifindex = path.ifindex;
    memcpy(ret->interface, link.name, sizeof(ret->interface));
    ret->sender_count = mapping->sender_count;
    memcpy(ret->senders, mapping->senders, sizeof(ret->senders));
}

const struct mapping_sender *egress_find_sender(const struct egress_source *source,
                                                const struct conf_address *address)
{
    for (unsigned i = 0; i < source->sender_count; i++)
        if (conf_address_equal(&source->senders[i].address, address))
            return &source->senders[i];
    return nullptr;
}

/* Returns true if each sender of `before` has the same rules in `after`. */
static bool keeps_senders(const struct egress_source *before, const struct egress_source *after)
{
    for (unsigned i = 0; i < before->sender_count; i++) {
        const struct mapping_sender *was = &before->senders[i];
        const struct mapping_sender *is = egress_find_sender(after, &was->address);

        if (is == nullptr || strcmp(is->veth, was->veth) != 0 ||
            (is->state == IPC_SENDER_REPLACED) != (was->state == IPC_SENDER_REPLACED))
            return false;
    }
    return true;
}

static bool is_same_source(const struct egress_source *a, const struct egress_source *b)
{
    return conf_address_equal(&a->address, &b->address) && a->ifindex == b->ifindex &&
           strcmp(a->interface, b->interface) == 0 && a->sender_count == b->sender_count &&
           keeps_senders(a, b);
}

/* A standby has the tables too, with nothing to translate. It thus learns before a failover whether
 * its kernel accepts them. A failure leaves no stale rule. */
static void write_rules(struct egress *egress)
{
    const int result = egress->wanted != 0 ? egress_rules_write(&egress->rules) : 0;

    if (result < 0 && egress->failed == 0)
        log_warning("cannot add the nftables rules for vipgossip.egress: %s; they need "
                    "NF_TABLES_BRIDGE, NF_CONNTRACK_LABELS and NF_CONNTRACK_ZONES in the kernel",
                    strerror(-result));
    if (result < 0 || egress->wanted == 0)
        egress_rules_remove(&egress->rules);
    egress->failed = result < 0 ? egress->wanted : 0;
}

struct egress_change egress_update(struct egress *egress, const struct port_rules *ports,
                                   struct netlink *route)
{
    const uint32_t before = egress->wanted;

    egress->wanted = find_wanted(ports);
    struct egress_change change = {.rules = before ^ egress->wanted};

    EACH_BIT (vip, before | egress->wanted) {
        struct egress_source source = {.sender_count = 0};

        if ((egress->wanted & BIT(vip)) != 0)
            find_source(&ports->mappings[vip], route, &source);
        if (!is_same_source(&source, &egress->rules.sources[vip]))
            change.rules |= BIT(vip);
        if (source.sender_count > 0 && !keeps_senders(&egress->rules.sources[vip], &source))
            change.freed_ports |= BIT(vip);
        egress->rules.sources[vip] = source;
    }
    if (change.rules != 0)
        write_rules(egress);
    return change;
}

static unsigned find_outgoing_link(struct netlink *route, const struct conntrack_entry *entry)
{
    const unsigned bridge = RTNETLINK_PATH(route, .to = entry->client).ifindex;
    const struct rtnetlink_path path =
        RTNETLINK_PATH(route, .to = entry->target, .from = entry->client, .in_ifindex = bridge);

    return path.type == RTN_UNICAST ? path.ifindex : 0;
}

unsigned egress_find_bypassed(const struct egress *egress, struct netlink *route,
                              const struct conntrack_entry *entry)
{
    EACH_BIT (vip, egress->wanted & ~egress->failed) {
        const struct egress_source *source = &egress->rules.sources[vip];

        if (egress_find_sender(source, &entry->client) != nullptr &&
            !conf_address_equal(&entry->source, &source->address) &&
            find_outgoing_link(route, entry) == source->ifindex)
            return vip;
    }
    return VIPS_MAX;
}
