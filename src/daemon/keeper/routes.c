// SPDX-License-Identifier: MIT
#include "routes.h"

#include "state.h"

#include "common/sole.h"
#include "host/clock.h"
#include "log/log.h"

#include <errno.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

/* Without a lifetime of the addresses, routes are looked at this often. */
#define LOOK_NS NS_PER_S

/* Routes of IPv6 that differ in their gateway alone. */
#define SAME_MAX 8

static bool is_link_local(const struct conf_address *address)
{
    return address->family == AF_INET6 && address->bytes[0] == 0xfe &&
           (address->bytes[1] & 0xc0) == 0x80;
}

/* 0: the kernel finds it by the gateway, or there is none of that name. */
static unsigned interface_of(struct keeper *keeper, unsigned vip, const struct conf_route *route)
{
    if (route->interface[0] != '\0')
        return if_nametoindex(route->interface);
    if (route->gateway.family != 0 && !route->onlink && !is_link_local(&route->gateway))
        return 0;
    return interfaces_of_vip(keeper, vip)->ifindex;
}

/* As long as the addresses live without a renewal; 0: for ever. */
static uint32_t lifetime_s(const struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    return keeper->vips[vip].is_sole && !section->has_kernel_lease ? SOLE_S
                                                                   : section->kernel_lease_s;
}

static int add(struct keeper *keeper, unsigned vip, unsigned index, bool renew)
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

/* The engine has it in its status. */
static void tell(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct ipc_message message = {.type = IPC_ROUTE,
                                        .vip = (uint16_t)vip,
                                        .address =
                                            (uint16_t)(index - keeper->conf.vips[vip].route_first),
                                        .error = keeper->routes.all[index].error};

    engine_link_send(keeper, &message);
}

/* Says each change once. */
static void note(struct keeper *keeper, unsigned vip, unsigned index, int result)
{
    struct route *state = &keeper->routes.all[index];
    const bool is_news = result != state->error;
    const char *name = keeper->conf.vips[vip].name;
    char text[CONF_ROUTE_TEXT];

    (void)conf_route_text(&keeper->conf.routes[index], text);
    if (result < 0 && is_news)
        log_warning("vip %s: cannot add route %s: %s; retrying", name, text,
                    ipc_route_error(result));
    else if (result == 0 && state->error != 0)
        log_notice("vip %s: added route %s", name, text);
    else if (result == 0 && state->ours)
        log_notice("vip %s: another program removed route %s; restored it", name, text);
    state->error = result;
    state->ours = result == 0;
    if (is_news)
        tell(keeper, vip, index);
}

static void look(struct keeper *keeper, unsigned vip, unsigned index)
{
    const struct route *state = &keeper->routes.all[index];
    const int result = add(keeper, vip, index, false);

    if (result != -EEXIST || !state->ours) {
        note(keeper, vip, index, result);
        return;
    }
    if (keeper->conf.routes[index].network.family == AF_INET6)
        (void)add(keeper, vip, index, true);
}

void routes_add(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->route_count; i++)
        look(keeper, vip, section->route_first + i);
}

/* How many went, or -errno. */
static int remove_route(struct keeper *keeper, const struct conf_route *route)
{
    for (int count = 0; count < SAME_MAX; count++) {
        const int result = rtnetlink_remove_route(&keeper->netlink, route);

        if (result == -ESRCH || result == -ENODEV)
            return count;
        if (result < 0)
            return result;
    }
    return SAME_MAX;
}

static void take(struct keeper *keeper, unsigned vip, unsigned index)
{
    char text[CONF_ROUTE_TEXT];
    const int result = remove_route(keeper, &keeper->conf.routes[index]);
    const bool was_missing = keeper->routes.all[index].error != 0;

    if (result < 0)
        log_error("vip %s: cannot remove route %s: %s; remove it manually",
                  keeper->conf.vips[vip].name, conf_route_text(&keeper->conf.routes[index], text),
                  strerror(-result));
    keeper->routes.all[index] = (struct route){0};
    if (was_missing)
        tell(keeper, vip, index);
}

void routes_remove(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];

    for (unsigned i = 0; i < section->route_count; i++)
        take(keeper, vip, section->route_first + i);
}

void routes_remove_leftovers(struct keeper *keeper)
{
    char text[CONF_ROUTE_TEXT];

    for (unsigned i = 0; i < keeper->conf.route_count; i++) {
        const int result = remove_route(keeper, &keeper->conf.routes[i]);

        (void)conf_route_text(&keeper->conf.routes[i], text);
        if (result < 0 && result != -EPERM) /* a witness, which adds none */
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

/* The same route of the same VIP, or -1. */
static int find_after(const struct conf *after, unsigned vip, const struct conf_route *route)
{
    const struct conf_vip *section = &after->vips[vip];

    for (unsigned i = 0; i < section->route_count; i++)
        if (is_equal(&after->routes[section->route_first + i], route))
            return section->route_first + (int)i;
    return -1;
}

void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced)
{
    struct route routes[CONF_ROUTES_MAX] = {{0}};

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        for (unsigned i = 0; i < section->route_count; i++) {
            const unsigned index = section->route_first + i;
            const int now = (replaced >> vip & 1) != 0
                                ? -1
                                : find_after(after, vip, &keeper->conf.routes[index]);

            if (now < 0)
                take(keeper, vip, index);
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
                tell(keeper, vip, keeper->conf.vips[vip].route_first + i);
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

/* Half the shortest lifetime of a route. */
static uint64_t rest_ns(const struct keeper *keeper)
{
    uint64_t rest = LOOK_NS;

    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_held(keeper, vip) && keeper->conf.vips[vip].kernel_lease_s == 1)
            rest = NS_PER_S / 2;
    return rest;
}

void routes_due(struct keeper *keeper)
{
    if (clock_now_ns() < routes_next_ns(keeper))
        return;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (is_held(keeper, vip))
            routes_add(keeper, vip);
    keeper->routes.due_ns = clock_now_ns() + rest_ns(keeper);
}
