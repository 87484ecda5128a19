// SPDX-License-Identifier: MIT
/*
 * leftovers: ends the connections that are left on this host once another node holds the VIP: those
 * of local clients [SPEC C9], and with `tickle` all sockets [SPEC C6]. Preserved ones are spared.
 */
#pragma once

#include "base/listing.h"
#include "preserve/preserve_vip.h"

/* Acts on the engine's order. */
void leftovers_step(struct preserve_vip *state);

/* Returns true if local clients may be left that are due to be ended: the VIP has been handed over,
 * an earlier daemon had it, or their connections were preserved until now. */
bool leftovers_has_local(const struct preserve_vip *state);

/* The work that shares one sweep of the conntrack table. Each mask has a bit for each VIP. */
struct leftovers_sweep {
    uint32_t ending;         /* their local clients are to be ended */
    struct listing *listing; /* is filled as by listing_run() */
    uint32_t visited;        /* `visitor` gets at least their entries; 0 if there is none */
    struct conntrack_visitor visitor;
};

/* Does that work. Returns 0, or -errno if the sockets cannot be listed; the rest is still done. */
[[nodiscard]] int leftovers_sweep(struct preserve_context *context, struct leftovers_sweep work);

/* Aborts the sockets whose clients the holder resets. If the VIP returned, such a socket would
 * silently discard the segments of a client that has reconnected from the same port. */
void leftovers_abort_sockets(struct preserve_vip *state);
