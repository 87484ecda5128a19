// SPDX-License-Identifier: MIT
/*
 * own_addresses: chooses the addresses with which this host takes part in an open cluster. Pure:
 * the host and its routing decisions come from outside.
 */
#ifndef HOST_OWN_ADDRESSES_H
#define HOST_OWN_ADDRESSES_H

#include "conf/conf.h"
#include "host/host.h"

/* The addresses that `join` has led to so far. */
struct own_seeds {
    const struct conf_address *addresses;
    unsigned count;
    bool is_complete; /* no name is still to be resolved */
};

struct own_view {
    const struct conf *conf;
    const struct host *host;
    struct own_seeds seeds;
    /* As source_find(). */
    bool (*find_source)(const struct conf_address *peer, struct conf_address *ret);
};

/*
 * Gives `self` an address on each link of a VIP, and after those one on each other interface that
 * leads to a seed or a member. Without a usable address `self` keeps what it has. Returns false if
 * a better address is still to be expected.
 */
bool own_addresses_choose(const struct own_view *view, struct conf_node *self);

#endif
