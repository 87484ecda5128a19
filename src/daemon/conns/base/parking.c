// SPDX-License-Identifier: MIT
#include "base/parking.h"

#include "common/fnv.h"
#include "common/number.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/if.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#define RULE_PRIORITY 7112
#define TAG_MASK      0xffffffU
#define TABLE_BASE    ((uint32_t)KERNEL_MARK << 24)
#define TAGS_MAX      (2 * VIPS_MAX)
#define TICKS_PER_S   100 /* USER_HZ */

/* Addresses per batch, limited so that the kernel's error replies fit into the socket buffer. */
#define BATCH_ADDRESSES 32

uint32_t parking_tag(struct vip_ref vip)
{
    const struct conf_address *first = vip_ref_address(vip, 0);
    const char *zone = conf_vip_zone(vip.conf, vip_ref_section(vip));
    const uint32_t hash = fnv_add(FNV_START, first->bytes, conf_family_bytes(first->family));

    return fnv_add(hash, zone, strlen(zone)) & TAG_MASK;
}

static const char *device_name(uint32_t tag, char ret[static IFNAMSIZ])
{
    (void)snprintf(ret, IFNAMSIZ, KERNEL_PARKING_PREFIX "%06x", tag & TAG_MASK);
    return ret;
}

/* Creates the device for the parked addresses, or sets it down. It is a bridge, because the kernel
 * modules of other device types create extra devices when loaded, and network managers configure
 * Ethernet devices. */
[[nodiscard]] static int make_device(struct netlink *route, uint32_t tag, uint32_t *ret_ifindex)
{
    const struct ifinfomsg header = {.ifi_change = IFF_UP};
    struct kernel_link link;
    char name[IFNAMSIZ];
    int result = rtnetlink_get_link_named(route, device_name(tag, name), &link);

    if (result < 0 || link.up) {
        struct nl_msg *request =
            netlink_request(RTM_NEWLINK, NLM_F_CREATE, &header, sizeof(header));

        netlink_put_string(request, IFLA_IFNAME, name);
        netlink_put_nested_string(request, IFLA_LINKINFO, IFLA_INFO_KIND, "bridge");
        result = netlink_command(route, request);
        if (result == 0)
            result = rtnetlink_get_link_named(route, name, &link);
    }
    *ret_ifindex = link.ifindex;
    return result;
}

static struct nl_msg *rule_request(int type, uint8_t family, uint32_t tag)
{
    const struct fib_rule_hdr header = {.family = family, .action = FR_ACT_TO_TBL};
    struct nl_msg *request = netlink_request(
        type, type == RTM_NEWRULE ? NLM_F_CREATE | NLM_F_EXCL : 0, &header, sizeof(header));

    netlink_put_u32(request, FRA_PRIORITY, RULE_PRIORITY);
    netlink_put_u32(request, FRA_TABLE, TABLE_BASE | tag);
    return request;
}

[[nodiscard]] static int add_rules(struct netlink *route, uint32_t tag, uint8_t family,
                                   const char *interface)
{
    const uint8_t protocols[] = {IPPROTO_TCP, IPPROTO_UDP,
                                 family == AF_INET ? IPPROTO_ICMP : IPPROTO_ICMPV6};

    for (size_t i = 0; i < sizeof(protocols) && interface[0] != '\0'; i++) {
        struct nl_msg *request = rule_request(RTM_NEWRULE, family, tag);
        int result;

        netlink_put_string(request, FRA_IIFNAME, interface);
        netlink_put_u8(request, FRA_IP_PROTO, protocols[i]);
        /* systemd-networkd removes unknown rules unless they are marked as the kernel's. */
        netlink_put_u8(request, FRA_PROTOCOL, RTPROT_KERNEL);
        result = netlink_command(route, request);
        if (result < 0 && result != -EEXIST)
            return result;
    }
    return 0;
}

/* The context for parking the addresses of one family. */
struct job {
    struct channels *kernel;
    struct vip_ref vip;
    const struct parking *parking;
    uint32_t life_s;
    uint8_t family;
    uint32_t table;
    uint32_t ifindex; /* the device that the routes point to */
};

static struct nl_msg *route_request(const struct job *job, int type,
                                    const struct conf_address *address, uint32_t table)
{
    const size_t bytes = conf_family_bytes(address->family);
    const struct rtmsg header = {.rtm_family = address->family,
                                 .rtm_dst_len = (uint8_t)(8 * bytes),
                                 .rtm_protocol = RTPROT_KERNEL,
                                 .rtm_scope = RT_SCOPE_HOST,
                                 .rtm_type = RTN_LOCAL};
    struct nl_msg *message = netlink_request(
        type, type == RTM_NEWROUTE ? NLM_F_CREATE | NLM_F_REPLACE : 0, &header, sizeof(header));

    netlink_put(message, RTA_DST, address->bytes, bytes);
    netlink_put_u32(message, RTA_OIF, job->ifindex);
    netlink_put_u32(message, RTA_TABLE, table);
    return message;
}

/* Parks an IPv4 address. Its route in the local table is deleted in the same system call, so that
 * killing this process cannot leave that route behind. */
static void put_ipv4(const struct job *job, const struct conf_address *address)
{
    const struct rtnetlink_item item = {.verb = RTNETLINK_RENEW,
                                        .address = address,
                                        .prefix = 32,
                                        .scope = RT_SCOPE_HOST,
                                        .ifindex = job->ifindex,
                                        .valid_s = job->life_s};

    netlink_batch_add(&job->kernel->batch, rtnetlink_address_request(&item));
    netlink_batch_add(&job->kernel->batch, route_request(job, RTM_NEWROUTE, address, job->table));
    netlink_batch_add(&job->kernel->batch,
                      route_request(job, RTM_DELROUTE, address, RT_TABLE_LOCAL));
}

static void put_ipv6(const struct job *job, const struct conf_address *address)
{
    struct nl_msg *request = route_request(job, RTM_NEWROUTE, address, job->table);

    netlink_put_u32(request, RTA_EXPIRES, job->life_s);
    netlink_batch_add(&job->kernel->batch, request);
}

static bool is_parked(const struct job *job, unsigned i)
{
    return job->parking->has[i] && vip_ref_address(job->vip, i)->family == job->family;
}

[[nodiscard]] static int put_addresses(const struct job *job)
{
    const unsigned count = vip_ref_count(job->vip);

    for (unsigned first = 0; first < count; first += BATCH_ADDRESSES) {
        int result;

        netlink_batch_begin(&job->kernel->batch);
        for (unsigned i = first; i < count && i < first + BATCH_ADDRESSES; i++) {
            const struct conf_address *address = vip_ref_address(job->vip, i);

            if (!is_parked(job, i))
                continue;
            if (job->family == AF_INET)
                put_ipv4(job, address);
            else
                put_ipv6(job, address);
        }
        result = netlink_batch_run(&job->kernel->route, &job->kernel->batch, nullptr);
        if (result < 0 && result != -ESRCH) /* on renewal, the local route is already gone */
            return result;
    }
    return 0;
}

[[nodiscard]] static int park_family(struct job *job, uint8_t family)
{
    const uint32_t tag = parking_tag(job->vip);
    bool any = false;

    job->family = family;
    job->table = TABLE_BASE | tag;
    job->ifindex = job->parking->ifindex != 0 ? job->parking->ifindex : KERNEL_LOOPBACK;
    for (unsigned i = 0; i < vip_ref_count(job->vip); i++)
        any |= is_parked(job, i);
    if (!any)
        return 0;
    /* Add the rules first. Without them, the kernel drops what the holder sends to clients on this
     * host, because the source is a local address. */
    int result = add_rules(&job->kernel->route, tag, family, job->parking->interface);
    if (result == 0 && family == AF_INET)
        result = make_device(&job->kernel->route, tag, &job->ifindex);
    return result < 0 ? result : put_addresses(job);
}

int parking_set(struct channels *kernel, struct vip_ref vip, const struct parking *parking,
                uint32_t life_s)
{
    struct job job = {.kernel = kernel, .vip = vip, .parking = parking, .life_s = life_s};
    const int result = park_family(&job, AF_INET);

    return result < 0 ? result : park_family(&job, AF_INET6);
}

/* Collects the parked addresses of the VIP that `tag` identifies (see parking_tag()). */
struct survey {
    uint32_t tag;
    uint32_t ifindex; /* the parking device */
    uint32_t left_s;
    const struct vip_ref *vip; /* if nullptr, `parking` is not filled in */
    struct parking *parking;
};

static void note_parked(struct survey *survey, const struct conf_address *address, uint32_t left_s)
{
    if (survey->vip != nullptr) {
        const int index = vip_ref_find(*survey->vip, address->family, address->bytes);

        if (index < 0 || left_s == 0)
            return;
        survey->parking->has[index] = true;
    }
    survey->left_s = left_s > survey->left_s ? left_s : survey->left_s;
}

static void note_address(void *arg, struct nlmsghdr *answer)
{
    struct survey *survey = arg;
    struct kernel_address found;

    if (kernel_address_parse(answer, &found) && found.is_parked && found.ifindex == survey->ifindex)
        note_parked(survey, &found.address, found.valid_s);
}

static void note_route(void *arg, struct nlmsghdr *answer)
{
    struct survey *survey = arg;
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct rtmsg));
    struct conf_address address = {.family = AF_INET6};
    struct rta_cacheinfo info;

    if (!netlink_get(all.by_type[RTA_DST], address.bytes, sizeof(address.bytes)) ||
        !netlink_get(all.by_type[RTA_CACHEINFO], &info, sizeof(info)) ||
        netlink_get_u32(all.by_type[RTA_TABLE]) != (TABLE_BASE | survey->tag))
        return;
    note_parked(survey, &address,
                info.rta_expires > 0 ? (uint32_t)info.rta_expires / TICKS_PER_S : 0);
}

[[nodiscard]] static int visit_routes(struct netlink *route, uint32_t tag, netlink_visit *visit,
                                      void *arg)
{
    const struct rtmsg header = {.rtm_family = AF_INET6};
    struct nl_msg *request = netlink_request(RTM_GETROUTE, NLM_F_DUMP, &header, sizeof(header));

    netlink_put_u32(request, RTA_TABLE, TABLE_BASE | tag);
    return netlink_query(route, request, NETLINK_VISITOR(visit, arg));
}

static uint32_t run_survey(struct netlink *route, struct survey *survey)
{
    struct kernel_link link;
    char name[IFNAMSIZ];

    if (rtnetlink_get_link_named(route, device_name(survey->tag, name), &link) == 0) {
        survey->ifindex = link.ifindex;
        (void)rtnetlink_dump_addresses(route, AF_INET, NETLINK_VISITOR(note_address, survey));
    }
    (void)visit_routes(route, survey->tag, note_route, survey);
    return survey->left_s;
}

uint32_t parking_find(struct channels *kernel, struct vip_ref vip, struct parking *ret)
{
    struct survey survey = {.tag = parking_tag(vip), .vip = &vip, .parking = ret};

    *ret = (struct parking){};
    return run_survey(&kernel->route, &survey);
}

struct removal {
    struct netlink_batch *batch;
    uint32_t table;
};

static void queue_route_removal(void *arg, struct nlmsghdr *answer)
{
    const struct removal *removal = arg;
    const struct rtmsg header = {.rtm_family = AF_INET6, .rtm_dst_len = 128};
    const struct netlink_attributes all = netlink_parse(answer, sizeof(header));

    if (all.by_type[RTA_DST] == nullptr ||
        netlink_get_u32(all.by_type[RTA_TABLE]) != removal->table)
        return;
    struct nl_msg *message = netlink_request(RTM_DELROUTE, 0, &header, sizeof(header));
    netlink_put(message, RTA_DST, nla_data(all.by_type[RTA_DST]),
                (size_t)nla_len(all.by_type[RTA_DST]));
    netlink_put_u32(message, RTA_TABLE, removal->table);
    netlink_batch_add(removal->batch, message);
}

void parking_remove(struct channels *kernel, uint32_t tag)
{
    const uint8_t families[] = {AF_INET, AF_INET6};
    const struct ifinfomsg header = {.ifi_family = AF_UNSPEC};
    struct removal removal = {&kernel->batch, TABLE_BASE | tag};
    char name[IFNAMSIZ];

    netlink_batch_begin(&kernel->batch);
    (void)visit_routes(&kernel->route, tag, queue_route_removal, &removal);
    (void)netlink_batch_run(&kernel->route, &kernel->batch, nullptr);
    for (size_t i = 0; i < sizeof(families); i++)
        while (netlink_command(&kernel->route, rule_request(RTM_DELRULE, families[i], tag)) == 0)
            ;
    struct nl_msg *request = netlink_request(RTM_DELLINK, 0, &header, sizeof(header));
    netlink_put_string(request, IFLA_IFNAME, device_name(tag, name));
    (void)netlink_command(&kernel->route, request);
}

struct tags {
    unsigned count;
    uint32_t items[TAGS_MAX];
};

static void add_tag(struct tags *tags, uint32_t tag)
{
    for (unsigned i = 0; i < tags->count; i++)
        if (tags->items[i] == tag)
            return;
    if (tags->count < TAGS_MAX)
        tags->items[tags->count++] = tag;
}

static void note_rule(void *arg, struct nlmsghdr *answer)
{
    const struct netlink_attributes all = netlink_parse(answer, sizeof(struct fib_rule_hdr));

    if (netlink_get_u32(all.by_type[FRA_PRIORITY]) == RULE_PRIORITY &&
        (netlink_get_u32(all.by_type[FRA_TABLE]) & ~TAG_MASK) == TABLE_BASE)
        add_tag(arg, netlink_get_u32(all.by_type[FRA_TABLE]) & TAG_MASK);
}

static void note_device(void *arg, struct nlmsghdr *answer)
{
    struct kernel_link link;

    if (kernel_link_parse(answer, &link) && kernel_name_is_parking(link.name))
        add_tag(arg, (uint32_t)number_leading(link.name + strlen(KERNEL_PARKING_PREFIX), 16));
}

int parking_sweep(struct channels *kernel, bool all)
{
    const struct fib_rule_hdr rules = {.family = AF_UNSPEC};
    struct tags tags = {};
    int left = 0;
    const int result = rtnetlink_dump_links(&kernel->route, NETLINK_VISITOR(note_device, &tags));

    if (result < 0)
        return result;
    (void)netlink_query(&kernel->route,
                        netlink_request(RTM_GETRULE, NLM_F_DUMP, &rules, sizeof(rules)),
                        NETLINK_VISITOR(note_rule, &tags));
    for (unsigned i = 0; i < tags.count; i++) {
        struct survey survey = {.tag = tags.items[i]};

        if (all || run_survey(&kernel->route, &survey) == 0)
            parking_remove(kernel, tags.items[i]);
        else
            left++;
    }
    return left;
}
