// SPDX-License-Identifier: MIT
/*
 * handover: decides which connections a former holder keeps, and makes the list for its successor
 * [SPEC C4, C7].
 */
#ifndef CONNECTIONS_HANDOVER_H
#define CONNECTIONS_HANDOVER_H

#include "state.h"

/* Notes in `former.flows` those of the connections that this host can go on serving, and in
 * `former.openings` the sockets that wait on the VIP. `found` is sorted. */
void handover_select(struct keep *keep, const struct flows *found);

/* Fills the list with the selected connections, those to reset, and those of earlier holders.
 * Aborts connections between two programs of this host. */
void handover_list(struct keep *keep, const struct flows *found, struct list *ret);

/* True if a service has begun to connect from the VIP, or to listen on it, since the selection.
 * That cannot work here any more, so the clients of the service would only get errors. */
bool handover_needs_vip(const struct keep *keep, const struct flows *found);

#endif
