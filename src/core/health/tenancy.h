// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Stores the local tenants of all VIPs, from EVENT_TENANTS. */
void tenancy_set_tenants(struct core *core, const struct event *event);
/* Updates which service has each address. Call before the election. */
void tenancy_step(struct core *core);
/* Makes the first tenant the incumbent, when this node begins to add the address for it. */
void tenancy_set_incumbent(struct core *core, uint8_t vip);
/* Returns the local tenant whose ports are to be mapped, or ID_NONE if there is no tenant. */
uint32_t tenancy_choose(const struct core *core, uint8_t vip);
/* Fills in the VIP's service in this node's record. */
void tenancy_compose(const struct core *core, uint8_t vip, struct record_vip *entry);

/* Returns the service whose nodes may hold the VIP, ignoring the nodes in `excluded`. Returns
 * ID_NONE for a VIP that is unused or in no pool. */
uint32_t tenancy_owner(const struct core *core, uint8_t vip, uint64_t excluded);
/* Does the entry name a service other than `owner`? */
bool tenancy_competes(const struct record_vip *entry, uint32_t owner);
/* Does the peer's service wait for the address, while the incumbent is a tenant of this node? The
 * peer then cannot take the address, even if this node is not ready [SPEC R132]. */
bool tenancy_blocks(const struct core *core, uint8_t vip, uint8_t node);
/* Is this a pool address for which this node has no ready container to serve? */
bool tenancy_lacks_container(const struct core *core, uint8_t vip);
/* Is this a pool address whose container here serves, but is starting or unhealthy? */
bool tenancy_is_degraded(const struct core *core, uint8_t vip);
/* Is this a pool address whose container here runs, but refuses connections on every port? */
bool tenancy_is_refusing(const struct core *core, uint8_t vip);
/* Returns the shortfall by which the node ranks. It must list the VIP [SPEC R139]. */
uint8_t tenancy_shortfall(const struct core *core, uint8_t vip, uint8_t node);
/* Has the last container had its stop signal, and is it finishing its connections? */
bool tenancy_is_stopping(const struct core *core, uint8_t vip);
/* Is this a pool address that the holder, this node, must release at once? */
bool tenancy_is_lost(const struct core *core, uint8_t vip);
/* Is this a pool address for which no live node reports a service, and which none holds? */
bool tenancy_is_unused(const struct core *core, uint8_t vip);
/* Is this a pool address that must be probed before this node adds it? */
bool tenancy_needs_probe(const struct core *core, uint8_t vip);
/* Returns the earliest time at which this node, a claimant, may add the address. */
struct mono tenancy_settled_at(const struct core *core, uint8_t vip);
void tenancy_reload(struct core *core, const struct core_reload *reload);
