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

/* Both by the index of conf.addresses. */
struct order {
    uint8_t scopes[CONF_ADDRESSES_MAX]; /* RT_SCOPE_...: the one that the address should have */
    bool misplaced[CONF_ADDRESSES_MAX]; /* it has another scope, or precedes the host's address */
};

/* Fills `ret` before a VIP is added. If the kernel's list is incomplete, the scopes are safe ones
 * and order_settle() corrects them. */
void order_plan(struct keeper *keeper, unsigned vip, struct order *ret);

/* Notes that an address which belongs to no VIP was added, changed or removed. */
void order_note_address(struct keeper *keeper, const struct kernel_address *address);

/* Notes that any address may have changed. */
void order_note_all(struct keeper *keeper);

/* Moves the misplaced addresses of held VIPs, if a change was noted. */
void order_settle(struct keeper *keeper);

#endif
