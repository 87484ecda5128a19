// SPDX-License-Identifier: MIT
/*
 * order: the position and scope of a VIP among the IPv4 addresses of its interface.
 *
 * Linux sorts these by scope, the narrowest (host) first, and then by age. SIOCGIFADDR, REDIRECT
 * and many programs take the first one for the host's address. Source selection takes the first one
 * whose scope is wide enough (inet_select_addr). So a VIP has the widest scope of the host's own
 * addresses on the interface and stands behind them. Where the host has none, scope host keeps the
 * VIP from becoming a source address. When the host's addresses change, the VIP is added again.
 *
 * IPv6 needs none of this: a deprecated address is not chosen as source.
 */
#ifndef KEEPER_ORDER_H
#define KEEPER_ORDER_H

#include "conf/conf.h"
#include "host/kernel.h"

struct keeper;

struct order {
    /* By the index of conf.addresses: it has another scope, or precedes the host's address. */
    bool misplaced[CONF_ADDRESSES_MAX];
};

/* Lists the IPv4 addresses, and notes the scopes with each interface. 0, or -errno: the list was
 * incomplete, and the scopes are safe ones. */
int order_survey(struct keeper *keeper, struct order *ret);
/* True if the noted scopes may be out of date. The loop renews them, so a failover need not. */
bool order_is_stale(const struct keeper *keeper);

/* Makes order_scope() valid before a VIP is added. */
void order_prepare(struct keeper *keeper, unsigned vip);
/* Returns the scope (RT_SCOPE_...) that an address, an index of conf.addresses, should have. */
uint8_t order_scope(struct keeper *keeper, unsigned vip, unsigned index);

/* Notes that an address which belongs to no VIP was added, changed or removed. */
void order_note_address(struct keeper *keeper, const struct kernel_address *address);

/* Notes that any address may have changed. */
void order_note_all(struct keeper *keeper);

#endif
