// SPDX-License-Identifier: MIT
/*
 * leftovers: ends the connections that are left on this host once another node holds the VIP: those
 * of local clients [SPEC C9], and with `tickle` all sockets [SPEC C6]. Preserved ones are spared.
 */
#pragma once

#include "preserve/preserve_vip.h"

/* Acts on the engine's order, and requests a listing if one is needed. */
void leftovers_step(struct preserve_vip *state);

/* Ends the connections of local clients among `found`, if that is due. Call it with every listing,
 * even a failed one, which may still have the NAT connections. */
void leftovers_on_listed(struct preserve_vip *state, const struct flows *found);

/* Returns true if local clients may be left that no handover has ended: no successor was known at
 * the release, an earlier daemon had the VIP, or their connections were preserved until now. */
bool leftovers_has_local(const struct preserve_vip *state);

/* Aborts the sockets whose clients the holder resets. If the VIP returned, such a socket would
 * silently discard the segments of a client that has reconnected from the same port. */
void leftovers_abort_sockets(struct preserve_vip *state);
