// SPDX-License-Identifier: MIT
/*
 * route_metric: the metric tells a routing daemon which holder of a routed VIP is the newest [SPEC
 * E1]. FRR reads it from the address. BIRD cannot, so each address also gets a route.
 *
 * The route has the address as its source, so that it shows whether the address still exists after
 * the daemon was killed. The kernel removes an IPv4 route together with its source, but only in the
 * main table. An IPv6 route merely loses its source and cannot expire on lo, so it goes into a
 * table that no rule uses.
 */
#include "routes/route_metric.h"

#include "base/lookup.h"
#include "state.h"

#include "common/clock.h"
#include "conf/routed.h"
#include "log/log.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* FRR reads the highest byte of a route's metric as its administrative distance. */
#define METRIC_MAX UINT32_C(0xffffff)

#define TABLE_IPV6 7112U /* documented in docs/howto/routed.md */

/* Interval for restoring routes that another program has removed. */
#define METRIC_CHECK_NS NS_PER_S

/* Maximum number of routes to one address, with different metrics, left by earlier runs. */
#define LEFTOVERS_MAX 8

void route_metric_set(struct keeper *keeper, unsigned vip, uint32_t epoch)
{
    const bool is_routed = conf_is_routed(keeper->conf.vips[vip].interface);

    keeper->metrics.values[vip] = is_routed ? METRIC_MAX - epoch % METRIC_MAX : 0;
}

static struct nl_msg *metric_request(int type, int flags, const struct conf_address *address)
{
    const bool is_ipv4 = address->family == AF_INET;
    const struct rtmsg header = {.rtm_family = address->family,
                                 .rtm_dst_len = conf_address_bits(address),
                                 .rtm_protocol = KERNEL_MARK,
                                 .rtm_scope = is_ipv4 ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
                                 .rtm_type = RTN_UNICAST};
    struct nl_msg *request = netlink_request(type, flags, &header, sizeof(header));

    netlink_put(request, RTA_DST, address->bytes, conf_family_bytes(address->family));
    netlink_put_u32(request, RTA_TABLE, is_ipv4 ? RT_TABLE_MAIN : TABLE_IPV6);
    netlink_put_u32(request, RTA_OIF, KERNEL_LOOPBACK);
    return request;
}

/* Adds the VIP's metric routes. With NLM_F_EXCL, existing ones cause no notification. */
static void put_metric_routes(struct keeper *keeper, unsigned vip, int flags)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    int error = 0;

    for (unsigned i = 0; i < section->address_count; i++) {
        const struct conf_address *address = &keeper->conf.addresses[section->address_first + i];
        struct nl_msg *request = metric_request(RTM_NEWROUTE, NLM_F_CREATE | flags, address);
        int result;

        netlink_put(request, RTA_PREFSRC, address->bytes, conf_family_bytes(address->family));
        netlink_put_u32(request, RTA_PRIORITY, keeper->metrics.values[vip]);
        result = netlink_command(&keeper->netlink, request);
        if (result < 0 && result != -EEXIST)
            error = result;
    }
    if (error != 0 && error != keeper->metrics.errors[vip])
        log_warning("vip %s: cannot add the route that gives BIRD its metric: %s; retrying",
                    section->name, strerror(-error));
    keeper->metrics.errors[vip] = error;
}

/* Removes our routes to the address, whatever their metric. */
static void remove_metric_routes(struct keeper *keeper, const struct conf_address *address)
{
    for (int i = 0; i < LEFTOVERS_MAX; i++)
        if (netlink_command(&keeper->netlink, metric_request(RTM_DELROUTE, 0, address)) < 0)
            return;
}

static void remove_all_metric_routes(struct keeper *keeper, const struct conf_vip *section)
{
    for (unsigned i = 0; i < section->address_count; i++)
        remove_metric_routes(keeper, &keeper->conf.addresses[section->address_first + i]);
}

static bool is_added(const struct keeper *keeper, unsigned vip)
{
    return (keeper->metrics.added >> vip & 1) != 0;
}

void route_metric_remove_leftovers(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (conf_is_routed(keeper->conf.vips[vip].interface))
            remove_all_metric_routes(keeper, &keeper->conf.vips[vip]);
}

void route_metric_add(struct keeper *keeper, unsigned vip)
{
    if (keeper->metrics.values[vip] == 0)
        return;
    keeper->metrics.added |= UINT32_C(1) << vip;
    put_metric_routes(keeper, vip, NLM_F_REPLACE); /* restores a lost source address */
}

void route_metric_remove(struct keeper *keeper, unsigned vip)
{
    if (is_added(keeper, vip))
        remove_all_metric_routes(keeper, &keeper->conf.vips[vip]);
    keeper->metrics.added &= ~(UINT32_C(1) << vip);
}

void route_metric_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        if ((replaced >> vip & 1) != 0 || !conf_is_routed(after->vips[vip].interface)) {
            route_metric_remove(keeper, vip);
            keeper->metrics.values[vip] = 0;
        }
        for (unsigned i = 0; is_added(keeper, vip) && i < section->address_count; i++) {
            const struct conf_address *address =
                &keeper->conf.addresses[section->address_first + i];

            if (lookup_in_vip(after, vip, address) < 0)
                remove_metric_routes(keeper, address);
        }
    }
}

uint64_t route_metric_next_ns(const struct keeper *keeper)
{
    return keeper->metrics.added != 0 ? keeper->metrics.next_ns : CLOCK_NEVER_NS;
}

void route_metric_step(struct keeper *keeper)
{
    if (keeper->metrics.added == 0 || clock_now_ns() < keeper->metrics.next_ns)
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_added(keeper, vip))
            put_metric_routes(keeper, vip, NLM_F_EXCL);
    keeper->metrics.next_ns = clock_now_ns() + METRIC_CHECK_NS;
}
