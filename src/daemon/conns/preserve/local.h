// SPDX-License-Identifier: MIT
/*
 * local: ends the connections that a former holder's own programs and containers have to the VIP
 * [SPEC C9]. A socket or a NAT entry keeps leading their packets to this host's service, so the new
 * holder never sees them. Such a client would go on writing to the old database.
 *
 * There are three steps, in this order: a socket would keep the client's packets from being
 * forwarded, a conntrack entry would keep them from being masqueraded, and an idle client has to
 * send one. Preserved connections are spared.
 */
#pragma once

#include "base/listing.h"
#include "preserve/preserve_vip.h"

/* Returns true if the client is this host, or one of its containers. */
bool local_has_client(const struct preserve_vip *state, struct routing_targets *targets,
                      const struct flow *flow);

/* Aborts the sockets among `found` that serve a local client, if they still exist, and adds them to
 * `former.aborted_local`. */
void local_abort_sockets(struct preserve_vip *state, const struct flows *found);

/* Returns true if the entry, whose destination is the VIP, keeps a local client from reaching the
 * holder. Adds a TCP connection that has no socket here to `ended`. */
bool local_is_outdated(const struct preserve_vip *state, struct routing_targets *targets,
                       const struct conntrack_entry *entry, struct flows *ended);

/* Makes the clients send a segment, which the new holder answers with a reset. Frees the list. */
void local_wake_clients(const struct preserve_vip *state, struct flows *ended);
