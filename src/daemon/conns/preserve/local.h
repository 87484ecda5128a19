// SPDX-License-Identifier: MIT
/*
 * local: ends the connections that a former holder's own programs and containers have to the VIP
 * [SPEC C9]. A socket or a NAT entry keeps leading their packets to this host's service, so the new
 * holder never sees them. Such a client would go on writing to the old database.
 */
#pragma once

#include "preserve/preserve_vip.h"

/* Returns those of `found` that this host serves for a local client, and does not preserve. The
 * list is sorted, and the caller passes it to local_end(). */
struct flows local_select(const struct preserve_vip *state, const struct flows *found);

/* Ends the connections, wakes their clients, and frees the list. */
void local_end(const struct preserve_vip *state, struct flows *flows);
