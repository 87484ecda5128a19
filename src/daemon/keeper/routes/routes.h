// SPDX-License-Identifier: MIT
/* routes: the configured routes of a VIP. */
#pragma once

#include "conf/conf.h"

struct keeper;

struct route {
    bool ours; /* present at the last check */
    int error; /* -errno of the last attempt to add it */
};

struct routes {
    struct route all[CONF_ROUTES_MAX];
    uint64_t due_ns; /* next check of the routes of held VIPs */
};

/* Follower hooks; see followers.c. */
void routes_remove_leftovers(struct keeper *keeper);
void routes_add(struct keeper *keeper, unsigned vip);
void routes_remove(struct keeper *keeper, unsigned vip);
void routes_before_reload(struct keeper *keeper, const struct conf *after, uint32_t replaced);
void routes_after_reload(struct keeper *keeper);
uint64_t routes_next_ns(const struct keeper *keeper);
void routes_step(struct keeper *keeper);
