// SPDX-License-Identifier: MIT
/*
 * tickle: sends TCP segments that make clients notice that their connection is gone [SPEC C6].
 *
 * A client answers a segment with wrong sequence numbers with an ACK that has the right ones (RFC
 * 5961), and this host's stack replies to that with a reset. Many NAT gateways drop a bare ACK and
 * strict firewalls drop a SYN+ACK, so each client gets both.
 */
#pragma once

#include "base/conntrack.h"
#include "base/topology.h"

struct tickle {
    struct flows flows;
    size_t next; /* index of the next flow in this round */
    unsigned round;
    uint64_t due_ns;
};

/* Starts again with the first round. */
void tickle_restart(struct tickle *tickle);

/* Sends the next batch, and clears the list after the last round. This host must hold the VIP. */
void tickle_step(struct tickle *tickle, const struct vip_link *link, struct vip_ref vip,
                 uint64_t now_ns);

/* Makes the container that has opened this TCP connection send an ACK to its partner. Linux does so
 * at most twice a second, unless `is_final`, which is for a connection that is being reset. Returns
 * false if this host's firewall has dropped the segment. */
bool tickle_container(const struct conntrack_entry *entry, bool is_final);
