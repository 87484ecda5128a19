// SPDX-License-Identifier: MIT
/*
 * followers: kernel objects that move with a VIP, such as its routes. They are added after the
 * addresses, and removed before them in reverse order. A follower never fails the VIP: it logs the
 * error and retries.
 */
#include "addresses/followers.h"

#include "routes/network_route.h"
#include "routes/route_metric.h"
#include "routes/routes.h"
#include "virtual_mac/virtual_mac.h"

#include "common/clock.h"
#include "common/span.h"

void followers_remove_leftovers(struct keeper *keeper)
{
    route_metric_remove_leftovers(keeper);
    routes_remove_leftovers(keeper);
}

void followers_add(struct keeper *keeper, unsigned vip)
{
    virtual_mac_add(keeper, vip);
    network_route_add(keeper, vip);
    routes_add(keeper, vip);
    route_metric_add(keeper, vip);
}

void followers_remove(struct keeper *keeper, unsigned vip)
{
    route_metric_remove(keeper, vip);
    routes_remove(keeper, vip);
    virtual_mac_remove(keeper, vip);
}

void followers_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced)
{
    route_metric_before_reload(keeper, after, replaced);
    routes_before_reload(keeper, after, replaced);
}

void followers_after_reload(struct keeper *keeper)
{
    virtual_mac_after_reload(keeper);
    routes_after_reload(keeper);
}

uint64_t followers_next_ns(const struct keeper *keeper)
{
    return span_min(virtual_mac_next_ns(keeper),
                    span_min(routes_next_ns(keeper), route_metric_next_ns(keeper)));
}

void followers_step(struct keeper *keeper)
{
    virtual_mac_step(keeper);
    routes_step(keeper);
    route_metric_step(keeper);
}
