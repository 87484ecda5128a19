// SPDX-License-Identifier: MIT
/*
 * tickle: makes clients notice that their connection is gone [SPEC C6]. A segment with wrong
 * numbers draws an ACK with the right ones from the client (RFC 5961), and this host's stack resets
 * that. A bare ACK fails at many NAT gateways and a SYN+ACK at strict firewalls, so each client
 * gets both.
 */
#ifndef CONNECTIONS_TICKLE_H
#define CONNECTIONS_TICKLE_H

#include "place.h"

struct tickle {
    struct flows flows;
    size_t next; /* of this round */
    unsigned round;
    uint64_t due_ns;
};

/* Begins the rounds anew, for the connections that are in the list now. */
void tickle_restart(struct tickle *tickle);

/* Sends a part of what is due. The VIP must be on this host. Empties the list after the last round.
 */
void tickle_step(struct tickle *tickle, const struct place *place, struct vip_ref vip,
                 uint64_t now_ns);

#endif
