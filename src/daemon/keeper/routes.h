// SPDX-License-Identifier: MIT
/*
 * routes: those of the configuration, which are there while their VIP is held. They come after its
 * addresses and go before them.
 *
 * They carry vipgossip's mark, and the kernel removes none but one with it: a route of another
 * program to the same network stays, and the log says that it is in the way. A VIP is held without
 * its routes rather than not at all.
 *
 * Twice in a lifetime of the addresses each is asked for again. So one that another program has
 * removed comes back, one that was impossible (its interface was down) comes when it can, and one
 * of IPv6 gets a new lifetime. If no process of vipgossip is left, the kernel removes an IPv6 route
 * when that is over, and an IPv4 route from the VIP along with the address. Another IPv4 route
 * stays until the next start.
 */
#ifndef KEEPER_ROUTES_H
#define KEEPER_ROUTES_H

#include "conf/conf.h"

struct keeper;

/* A route of the configuration. */
struct route {
    bool ours; /* it was there when it was last looked at */
    int error; /* -errno: why it is missing */
};

struct routes {
    struct route all[CONF_ROUTES_MAX];
    uint64_t due_ns; /* when those of the VIPs that are held are looked at */
};

/* A follower, see followers.h. */
void routes_remove_leftovers(struct keeper *keeper);
void routes_add(struct keeper *keeper, unsigned vip);
void routes_remove(struct keeper *keeper, unsigned vip);
void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void routes_after_reload(struct keeper *keeper);
uint64_t routes_next_ns(const struct keeper *keeper);
void routes_due(struct keeper *keeper);

#endif
