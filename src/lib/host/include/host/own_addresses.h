// SPDX-License-Identifier: MIT
/* own_addresses: chooses this host's node addresses in an open cluster. Does no I/O. */
#pragma once

#include "conf/conf.h"
#include "host/host.h"

/* The addresses resolved from `join` so far. */
struct own_seeds {
    const struct conf_address *addresses;
    unsigned count;
    bool is_complete; /* all names have been resolved */
};

struct own_view {
    const struct conf *conf;
    const struct host *host;
    struct own_seeds seeds;
    /* endpoint_find_source(), or a substitute in tests. */
    bool (*find_source)(const struct conf_address *peer, struct conf_address *ret);
};

/*
 * Gives `self` an address on each VIP's link, then one on each other interface that reaches a host
 * in `join` or another node. Leaves `self` unchanged if there is no usable address. Returns false
 * if a better address may still appear.
 */
bool own_addresses_choose(const struct own_view *view, struct conf_node *self);
