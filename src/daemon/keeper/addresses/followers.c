// SPDX-License-Identifier: MIT
/*
 * followers: kernel objects that move with a VIP, such as its routes. They are added after the
 * addresses and removed before them. A follower never fails the VIP: it logs the error and retries.
 */
#include "addresses/followers.h"

#include "routes/network_route.h"
#include "routes/route_metric.h"
#include "routes/routes.h"
#include "virtual_mac/virtual_mac.h"

#include "common/array.h"
#include "common/clock.h"
#include "common/span.h"

/* The hooks behind the followers_*() functions. All but `add` may be NULL. */
struct follower {
    void (*open)(struct keeper *keeper);
    void (*close)(struct keeper *keeper);
    void (*remove_leftovers)(struct keeper *keeper);
    void (*prepare)(struct keeper *keeper, unsigned vip);
    void (*add)(struct keeper *keeper, unsigned vip);
    void (*remove)(struct keeper *keeper, unsigned vip);
    void (*before_reload)(struct keeper *keeper, const struct conf *after, uint32_t replaced);
    void (*after_reload)(struct keeper *keeper);
    uint64_t (*next_ns)(const struct keeper *keeper);
    void (*step)(struct keeper *keeper);
};

/* Followers are added in this order and removed in reverse. */
static const struct follower followers[] = {
    {.open = virtual_mac_open,
     .close = virtual_mac_close,
     .prepare = virtual_mac_prepare,
     .add = virtual_mac_add,
     .remove = virtual_mac_remove,
     .after_reload = virtual_mac_after_reload,
     .next_ns = virtual_mac_next_ns,
     .step = virtual_mac_step},
    {.add = network_route_add},
    {.remove_leftovers = routes_remove_leftovers,
     .add = routes_add,
     .remove = routes_remove,
     .before_reload = routes_before_reload,
     .after_reload = routes_after_reload,
     .next_ns = routes_next_ns,
     .step = routes_step},
    {.remove_leftovers = route_metric_remove_leftovers,
     .add = route_metric_add,
     .remove = route_metric_remove,
     .before_reload = route_metric_before_reload,
     .next_ns = route_metric_next_ns,
     .step = route_metric_step},
};

#define FOLLOWER_COUNT ARRAY_SIZE(followers)

void followers_open(struct keeper *keeper)
{
    for (size_t i = 0; i < FOLLOWER_COUNT; i++)
        if (followers[i].open != NULL)
            followers[i].open(keeper);
}

void followers_close(struct keeper *keeper)
{
    for (size_t i = FOLLOWER_COUNT; i-- > 0;)
        if (followers[i].close != NULL)
            followers[i].close(keeper);
}

void followers_remove_leftovers(struct keeper *keeper)
{
    for (size_t i = FOLLOWER_COUNT; i-- > 0;)
        if (followers[i].remove_leftovers != NULL)
            followers[i].remove_leftovers(keeper);
}

void followers_prepare(struct keeper *keeper, unsigned vip)
{
    for (size_t i = 0; i < FOLLOWER_COUNT; i++)
        if (followers[i].prepare != NULL)
            followers[i].prepare(keeper, vip);
}

void followers_add(struct keeper *keeper, unsigned vip)
{
    for (size_t i = 0; i < FOLLOWER_COUNT; i++)
        followers[i].add(keeper, vip);
}

void followers_remove(struct keeper *keeper, unsigned vip)
{
    for (size_t i = FOLLOWER_COUNT; i-- > 0;)
        if (followers[i].remove != NULL)
            followers[i].remove(keeper, vip);
}

void followers_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced)
{
    for (size_t i = FOLLOWER_COUNT; i-- > 0;)
        if (followers[i].before_reload != NULL)
            followers[i].before_reload(keeper, after, replaced);
}

void followers_after_reload(struct keeper *keeper)
{
    for (size_t i = 0; i < FOLLOWER_COUNT; i++)
        if (followers[i].after_reload != NULL)
            followers[i].after_reload(keeper);
}

uint64_t followers_next_ns(const struct keeper *keeper)
{
    uint64_t first_ns = CLOCK_NEVER_NS;

    for (size_t i = 0; i < FOLLOWER_COUNT; i++) {
        const uint64_t next_ns =
            followers[i].next_ns != NULL ? followers[i].next_ns(keeper) : CLOCK_NEVER_NS;

        first_ns = span_min(next_ns, first_ns);
    }
    return first_ns;
}

void followers_step(struct keeper *keeper)
{
    for (size_t i = 0; i < FOLLOWER_COUNT; i++)
        if (followers[i].step != NULL)
            followers[i].step(keeper);
}
