// SPDX-License-Identifier: MIT
/*
 * holder: the role of the node that takes over a VIP [SPEC C4, C5, C6]. It forwards each listed
 * connection to the former holder that serves it (its "owner") as long as that node replies to
 * probes, and resets all other connections. In the "window" between the former holder's offer and
 * the arrival of its connection list, it forwards every connection whose SYN it did not see.
 */
#pragma once

#include "preserve/preserve_vip.h"

/* Handles MESSAGE_OFFER, MESSAGE_CHUNK and MESSAGE_DONE. */
void holder_on_message(struct preserve_vip *state, uint8_t node, const struct message *message);
/* Handles the reply to a probe. */
void holder_on_probe_reply(struct preserve_vip *state, const uint8_t *mac, enum probe_kind kind);
/* Sends this host's connections to the standby if they have changed. */
void holder_on_listed(struct preserve_vip *state, const struct flows *found);
void holder_step(struct preserve_vip *state);

/* Stops forwarding to the nodes in the bit mask, and resets their clients. */
void holder_drop(struct preserve_vip *state, uint64_t nodes);
