// SPDX-License-Identifier: MIT
/*
 * former: the role of the node that releases a VIP [SPEC C4, C7]. It keeps the addresses usable for
 * existing connections ("parking", see parking.h), asks the next holder to forward those
 * connections (the "offer"), sends their list once the VIP is removed, and serves them until the
 * last one ends. If no connections are preserved, it only relays the packets in flight [SPEC C8].
 */
#pragma once

#include "preserve/preserve_vip.h"

/* Acts on a new command from the engine, in `state->order`. */
void former_on_order(struct preserve_vip *state);
/* Handles MESSAGE_READY and MESSAGE_FORWARDING. */
void former_on_message(struct preserve_vip *state, uint8_t node, const struct message *message);
/* Handles a sorted list of this host's connections. In FORMER_OFFERING, the list has only the NAT
 * connections. */
void former_on_listed(struct preserve_vip *state, const struct flows *found);
/* Handles the outcome of sending the connection list to the next holder. */
void former_on_sent(struct preserve_vip *state, bool has_arrived);
void former_step(struct preserve_vip *state);

/* Stops serving the remaining connections, and removes the parked addresses (parking.h). */
void former_end(struct preserve_vip *state);
/* Returns true if the parked addresses (parking.h) must remain after the daemon exits. */
bool former_outlives_daemon(const struct preserve_vip *state);
/* Returns true while a shutdown must wait for this VIP. */
bool former_is_busy(struct preserve_vip *state);
