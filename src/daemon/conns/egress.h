// SPDX-License-Identifier: MIT
/*
 * egress: decides which replicas connect out from their pool address: those that ask for it, while
 * the address is on this host. Rules act only on a connection's first packet, so this module also
 * says which conntrack entries have to go after a change.
 */
#pragma once

#include "egress_rules.h"

struct egress {
    uint32_t wanted; /* a bit for each VIP with a replica that asks for it, held or not */
    uint32_t failed; /* those of them whose rules the kernel has refused */
    struct egress_rules rules;
};

/* Brings the rules in line with the mappings and with this host's addresses. Returns a bit for each
 * VIP whose rules have changed. Refused rules are tried again at the next change. */
uint32_t egress_update(struct egress *egress, const struct port_rules *ports,
                       struct netlink *route);

/* Judges a connection that was translated to the VIP, which is still on this host. Returns true if
 * it may go on. */
bool egress_keeps(const struct egress *egress, unsigned vip, const struct conntrack_entry *entry);

/* Returns true for a flow that is older than its sender's rule, and has to start afresh. */
bool egress_is_bypassed(const struct egress *egress, struct netlink *route,
                        const struct conntrack_entry *entry);
