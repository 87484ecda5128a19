// SPDX-License-Identifier: MIT
/*
 * former: the node that releases a VIP [SPEC C4]. It parks the addresses, offers the VIP to the
 * successor, sends its list once the addresses are gone, and serves until the last connection ends.
 * In a plain move it only relays the packets that are in flight [SPEC C8].
 */
#ifndef CONNECTIONS_FORMER_H
#define CONNECTIONS_FORMER_H

#include "state.h"

/* Acts on `keep->order`, which is new. */
void former_order(struct keep *keep);
/* Takes MESSAGE_READY or MESSAGE_FORWARDING. */
void former_message(struct keep *keep, uint8_t node, const struct message *message);
/* Takes the connections that the host has now; `found` is sorted. During the offer that is only
 * a preview (listing.h). */
void former_listed(struct keep *keep, const struct flows *found);
/* Takes the outcome of sending the list. */
void former_sent(struct keep *keep, bool has_arrived);
void former_step(struct keep *keep);

/* Stops serving, and unparks the addresses. */
void former_end(struct keep *keep);
/* True if what is parked has to outlive the daemon. */
bool former_outlives(const struct keep *keep);
/* True while a daemon that stops has to wait. */
bool former_is_busy(struct keep *keep);

#endif
