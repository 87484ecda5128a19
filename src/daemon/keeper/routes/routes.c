// SPDX-License-Identifier: MIT
/*
 * routes: adds and removes the configured routes of a VIP.
 *
 * Only routes with vipgossip's mark are ever removed. Another program's route to the same network
 * stays and is logged as a conflict; the VIP is then held without its route.
 *
 * Each configured route is added again at least twice per address lifetime. That restores a deleted
 * route, retries a failed one, and renews an IPv6 route. If the daemon is killed, an IPv6 route
 * expires, and an IPv4 route with the VIP as source disappears with the address. Other IPv4 routes
 * stay until the next start.
 */
#include "routes/routes.h"

#include "base/interfaces.h"
#include "links/engine_link.h"
#include "state.h"

#include "common/clock.h"
#include "common/sole.h"
#include "ipc/route_error.h"
#include "log/log.h"

#include <errno.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

/* Interval between checks of the routes. */
#define CHECK_NS NS_PER_S

/* Maximum number of IPv6 routes that differ only in their gateway. */
#define GATEWAYS_MAX 8

/* Returns the route's ifindex, or 0 if the gateway determines it or the interface does not
 * exist. */
static unsigned interface_of(struct keeper *keeper, unsigned vip, const struct conf_route *route)
{
    if (route->interface[0] != '\0')
        return if_nametoindex(route->interface);
    if (route->gateway.family != 0 && !route->onlink &&
        !conf_address_is_link_local_v6(&route->gateway))
        return 0;
    return interfaces_of_vip(keeper, vip)->ifindex;
}

/* Returns the lifetime of the VIP's addresses; 0: unlimited. */
static uint32_t lifetime_s(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    return keeper->vips[vip].is_sole && !section->has_kernel_lease ? SOLE_S
                                                                   : section->kernel_lease_s;
}

[[nodiscard]] static int add_route(struct keeper *keeper, unsigned vip, unsigned index, bool renew)
{
    const struct conf_route *route = &keeper->conf.routes[index];
    const struct rtnetlink_route wanted = {
        .route = route,
        .ifindex = interface_of(keeper, vip, route),
        .valid_s = route->network.family == AF_INET6 ? lifetime_s(keeper, vip) : 0,
        .renew = renew};

    if (route->interface[0] != '\0' && wanted.ifindex == 0)
        return -ENODEV;
    return rtnetlink_add_route(&keeper->netlink, &wanted);
}

/* Reports the route's state to the engine, for the status. */
static void report_route(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct ipc_message message = {.type = IPC_ROUTE,
                                        .vip = (uint16_t)vip,
                                        .address =
                                            (uint16_t)(index - keeper->conf.vips[vip].route_first),
                                        .error = keeper->routes.all[index].error};

    engine_link_send(&keeper->engine, &message);
}

/* Records the result, and logs and reports it if it changed. */
static void note_result(struct keeper *keeper, unsigned vip, unsigned index, int result)
{
    struct route *state = &keeper->routes.all[index];
    const bool has_changed = result != state->error;
    const char *name = keeper->conf.vips[vip].name;
    const char *text = CONF_ROUTE_STRING(&keeper->conf.routes[index]);

    if (result < 0 && has_changed)
        log_warning("vip %s: cannot add route %s: %s; retrying", name, text,
                    ipc_route_error(result));
    else if (result == 0 && state->error != 0)
        log_notice("vip %s: added route %s", name, text);
    else if (result == 0 && state->ours)
        log_notice("vip %s: another program removed route %s; restored it", name, text);
    state->error = result;
    state->ours = result == 0;
    if (has_changed)
        report_route(keeper, vip, index);
}

static void ensure_route(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct route *state = &keeper->routes.all[index];
    const int result = add_route(keeper, vip, index, false);

    if (result != -EEXIST || !state->ours) {
        note_result(keeper, vip, index, result);
        return;
    }
    if (keeper->conf.routes[index].network.family == AF_INET6)
        (void)add_route(keeper, vip, index, true);
}

void routes_add(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->route_count; i++)
        ensure_route(keeper, vip, section->route_first + i);
}

/* Returns the number of routes removed, or -errno. */
[[nodiscard]] static int remove_route(struct keeper *keeper, const struct conf_route *route)
{
    for (int count = 0; count < GATEWAYS_MAX; count++) {
        const int result = rtnetlink_remove_route(&keeper->netlink, route);

        if (result == -ESRCH || result == -ENODEV)
            return count;
        if (result < 0)
            return result;
    }
    return GATEWAYS_MAX;
}

static void withdraw_route(struct keeper *keeper, unsigned vip, unsigned index)
{
    const int result = remove_route(keeper, &keeper->conf.routes[index]);
    const bool was_missing = keeper->routes.all[index].error != 0;

    if (result < 0)
        log_error("vip %s: cannot remove route %s: %s; remove it manually",
                  keeper->conf.vips[vip].name, CONF_ROUTE_STRING(&keeper->conf.routes[index]),
                  strerror(-result));
    keeper->routes.all[index] = (struct route){};
    if (was_missing)
        report_route(keeper, vip, index);
}

void routes_remove(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->route_count; i++)
        withdraw_route(keeper, vip, section->route_first + i);
}

void routes_remove_leftovers(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->conf.route_count; i++) {
        const int result = remove_route(keeper, &keeper->conf.routes[i]);
        const char *text = CONF_ROUTE_STRING(&keeper->conf.routes[i]);

        if (result < 0 && result != -EPERM) /* EPERM: a witness, which adds no routes */
            log_warning("cannot remove route %s, possibly left by an earlier run: %s", text,
                        strerror(-result));
        else if (result > 0)
            log_notice("removed route %s, left by an earlier run", text);
    }
}

static bool is_equal(const struct conf_route *a, const struct conf_route *b)
{
    return conf_route_is_same(a, b) && conf_address_equal(&a->gateway, &b->gateway) &&
           conf_address_equal(&a->source, &b->source) && a->onlink == b->onlink &&
           strcmp(a->interface, b->interface) == 0;
}

/* Returns the index of the same route of the same VIP in `after`, or -1. */
static int find_in_new_conf(const struct conf *after, unsigned vip, const struct conf_route *route)
{
    const struct conf_vip *section = &after->vips[vip];

    for (unsigned i = 0; i < section->route_count; i++)
        if (is_equal(&after->routes[section->route_first + i], route))
            return section->route_first + (int)i;
    return -1;
}

void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced)
{
    struct route routes[CONF_ROUTES_MAX] = {};

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        for (unsigned i = 0; i < section->route_count; i++) {
            const unsigned index = section->route_first + i;
            const int now = (replaced >> vip & 1) != 0
                                ? -1
                                : find_in_new_conf(after, vip, &keeper->conf.routes[index]);

            if (now < 0)
                withdraw_route(keeper, vip, index);
            else
                routes[now] = keeper->routes.all[index];
        }
    }
    memcpy(keeper->routes.all, routes, sizeof(routes));
}

void routes_after_reload(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        for (unsigned i = 0; i < keeper->conf.vips[vip].route_count; i++)
            if (keeper->routes.all[keeper->conf.vips[vip].route_first + i].error != 0)
                report_route(keeper, vip, keeper->conf.vips[vip].route_first + i);
}

static bool is_held(const struct keeper *keeper, unsigned vip)
{
    return keeper->conf.vips[vip].route_count > 0 && keeper->vips[vip].phase == VIP_HELD;
}

uint64_t routes_next_ns(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_held(keeper, vip))
            return keeper->routes.due_ns;
    return CLOCK_NEVER_NS;
}

/* Returns the check interval, at most half the shortest route lifetime. */
static uint64_t check_interval_ns(const struct keeper *keeper)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_held(keeper, vip) && keeper->conf.vips[vip].kernel_lease_s == 1)
            return NS_PER_S / 2;
    return CHECK_NS;
}

void routes_step(struct keeper *keeper)
{
    if (clock_now_ns() < routes_next_ns(keeper))
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_held(keeper, vip))
            routes_add(keeper, vip);
    keeper->routes.due_ns = clock_now_ns() + check_interval_ns(keeper);
}
