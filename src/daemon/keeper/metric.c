// SPDX-License-Identifier: MIT
/*
 * A route has its address as source, which shows whether the address is still there after a kill.
 * The kernel removes an IPv4 route with its source, in the main table only. An IPv6 route merely
 * loses its source, and on lo it cannot expire, so it goes into a table that no packet looks at.
 */
#include "metric.h"

#include "state.h"

#include "conf/routed.h"
#include "host/clock.h"
#include "log/log.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* FRR reads the highest byte of a route's metric as its administrative distance. */
#define METRIC_MAX UINT32_C(0xffffff)

#define TABLE_IPV6 7112U /* docs/howto/routed.md names it */

/* A route that another program has removed is put back this soon. */
#define LOOK_NS NS_PER_S

/* Routes to one address that earlier runs may have left, each with another metric. */
#define LEFTOVERS_MAX 8

void metric_set(struct keeper *keeper, unsigned vip, uint32_t epoch)
{
    const bool is_routed = conf_is_routed(keeper->conf.vips[vip].interface);

    keeper->metrics.of[vip] = is_routed ? METRIC_MAX - epoch % METRIC_MAX : 0;
}

static size_t length_of(const struct conf_address *address)
{
    return address->family == AF_INET ? 4 : 16;
}

static struct nl_msg *route_request(int type, int flags, const struct conf_address *address)
{
    const bool is_ipv4 = address->family == AF_INET;
    const struct rtmsg header = {.rtm_family = address->family,
                                 .rtm_dst_len = (uint8_t)(8 * length_of(address)),
                                 .rtm_protocol = KERNEL_MARK,
                                 .rtm_scope = is_ipv4 ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
                                 .rtm_type = RTN_UNICAST};
    struct nl_msg *request = netlink_request(type, flags, &header, sizeof(header));

    netlink_put(request, RTA_DST, address->bytes, length_of(address));
    netlink_put_u32(request, RTA_TABLE, is_ipv4 ? RT_TABLE_MAIN : TABLE_IPV6);
    netlink_put_u32(request, RTA_OIF, KERNEL_LOOPBACK);
    return request;
}

/* Adds the routes. With NLM_F_EXCL, those that are there cause no notification. */
static void put_routes(struct keeper *keeper, unsigned vip, int flags)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    int error = 0;

    for (unsigned i = 0; i < section->address_count; i++) {
        const struct conf_address *address = &keeper->conf.addresses[section->address_first + i];
        struct nl_msg *request = route_request(RTM_NEWROUTE, NLM_F_CREATE | flags, address);
        int result;

        netlink_put(request, RTA_PREFSRC, address->bytes, length_of(address));
        netlink_put_u32(request, RTA_PRIORITY, keeper->metrics.of[vip]);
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
static void remove_routes(struct keeper *keeper, const struct conf_address *address)
{
    for (int i = 0; i < LEFTOVERS_MAX; i++)
        if (netlink_command(&keeper->netlink, route_request(RTM_DELROUTE, 0, address)) < 0)
            return;
}

static void remove_all(struct keeper *keeper, const struct conf_vip *section)
{
    for (unsigned i = 0; i < section->address_count; i++)
        remove_routes(keeper, &keeper->conf.addresses[section->address_first + i]);
}

static bool is_added(const struct keeper *keeper, unsigned vip)
{
    return (keeper->metrics.added >> vip & 1) != 0;
}

void metric_remove_leftovers(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (conf_is_routed(keeper->conf.vips[vip].interface))
            remove_all(keeper, &keeper->conf.vips[vip]);
}

void metric_add(struct keeper *keeper, unsigned vip)
{
    if (keeper->metrics.of[vip] == 0)
        return;
    keeper->metrics.added |= UINT32_C(1) << vip;
    put_routes(keeper, vip, NLM_F_REPLACE); /* restores a source that was lost */
}

void metric_remove(struct keeper *keeper, unsigned vip)
{
    if (is_added(keeper, vip))
        remove_all(keeper, &keeper->conf.vips[vip]);
    keeper->metrics.added &= ~(UINT32_C(1) << vip);
}

static bool has_address(const struct conf *conf, unsigned vip, const struct conf_address *address)
{
    const struct conf_vip *section = &conf->vips[vip];

    for (unsigned i = 0; i < section->address_count; i++)
        if (conf_address_equal(&conf->addresses[section->address_first + i], address))
            return true;
    return false;
}

void metric_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        if ((replaced >> vip & 1) != 0 || !conf_is_routed(after->vips[vip].interface)) {
            metric_remove(keeper, vip);
            keeper->metrics.of[vip] = 0;
        }
        for (unsigned i = 0; is_added(keeper, vip) && i < section->address_count; i++) {
            const struct conf_address *address =
                &keeper->conf.addresses[section->address_first + i];

            if (!has_address(after, vip, address))
                remove_routes(keeper, address);
        }
    }
}

uint64_t metric_next_ns(const struct keeper *keeper)
{
    return keeper->metrics.added != 0 ? keeper->metrics.next_ns : CLOCK_NEVER_NS;
}

void metric_due(struct keeper *keeper)
{
    if (keeper->metrics.added == 0 || clock_now_ns() < keeper->metrics.next_ns)
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_added(keeper, vip))
            put_routes(keeper, vip, NLM_F_EXCL);
    keeper->metrics.next_ns = clock_now_ns() + LOOK_NS;
}
