// SPDX-License-Identifier: MIT
/*
 * holder: the node that takes a VIP [SPEC C4, C5, C6]. It forwards the listed connections to their
 * owners for as long as those reply to probes, and resets the clients of all others.
 */
#ifndef CONNECTIONS_HOLDER_H
#define CONNECTIONS_HOLDER_H

#include "state.h"

/* Takes MESSAGE_OFFER, MESSAGE_CHUNK or MESSAGE_DONE. */
void holder_message(struct keep *keep, uint8_t node, const struct message *message);
/* Takes the reply to a probe. */
void holder_replied(struct keep *keep, const uint8_t *mac, enum probe_kind kind);
/* Sends the standby the connections that the host has now, if they have changed. */
void holder_listed(struct keep *keep, const struct flows *found);
void holder_step(struct keep *keep);

/* Stops forwarding to these nodes, a bit each, and resets their clients. */
void holder_drop(struct keep *keep, uint64_t nodes);

#endif
