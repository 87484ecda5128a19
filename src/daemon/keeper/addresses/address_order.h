// SPDX-License-Identifier: MIT
/* address_order: the position and scope of a VIP among the IPv4 addresses of its interface. */
#pragma once

#include "conf/conf.h"
#include "host/kernel.h"

struct keeper;

struct order {
    /* Indexed like conf.addresses: the address has the wrong scope or precedes the host's own. */
    bool misplaced[CONF_ADDRESSES_MAX];
};

/* Dumps the IPv4 addresses and records each interface's widest scope. Returns 0, or -errno if the
 * dump was incomplete; the recorded scopes are then still safe to use. */
[[nodiscard]] int order_survey(struct keeper *keeper, struct order *ret);
/* True if the recorded scopes may be stale. The event loop refreshes them in advance, so that a
 * failover does not wait for a dump. */
bool order_is_stale(const struct keeper *keeper);

/* Makes order_scope() valid before a VIP is added. */
void order_prepare(struct keeper *keeper, unsigned vip);
/* Returns the scope (RT_SCOPE_*) that conf.addresses[index] should have. */
uint8_t order_scope(struct keeper *keeper, unsigned vip, unsigned index);

/* Records that a non-VIP address was added, changed or removed. */
void order_note_address(struct keeper *keeper, const struct kernel_address *address);

/* Records that any address may have changed. */
void order_invalidate(struct keeper *keeper);
