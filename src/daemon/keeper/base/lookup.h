// SPDX-License-Identifier: MIT
/*
 * lookup: maps an address to its VIP. Runs for every host address and after each renewal, so it has
 * to be fast.
 */
#pragma once

#include "conf/conf.h"

struct lookup_entry {
    struct conf_address address;
    uint16_t index; /* index into conf.addresses */
    uint8_t vip;
};

struct lookup {
    unsigned count;
    struct lookup_entry entries[CONF_ADDRESSES_MAX]; /* sorted by family and bytes */
};

void lookup_build(const struct conf *conf, struct lookup *ret);

/* Returns the first entry with this address, ignoring the prefix, or nullptr. */
const struct lookup_entry *lookup_find(const struct lookup *lookup,
                                       const struct conf_address *address);

/* Returns the next entry with the same address, or nullptr. Link-local addresses can repeat. */
const struct lookup_entry *lookup_next(const struct lookup *lookup,
                                       const struct lookup_entry *entry);

/* Returns the index of the VIP's address in conf->addresses, or -1. Works on any configuration. */
int lookup_in_vip(const struct conf *conf, unsigned vip, const struct conf_address *address);
/* Returns the node's first address of that family, or nullptr. */
const struct conf_address *lookup_node_address(const struct conf_node *node, uint8_t family);
