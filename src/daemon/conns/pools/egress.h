// SPDX-License-Identifier: MIT
/*
 * egress: decides which containers connect out from their pool address: the senders of its mapping,
 * while the address is on this host. That covers new connections; outgoing.h has the open ones.
 */
#pragma once

#include "pools/egress_rules.h"

struct egress {
    uint32_t wanted; /* a bit for each VIP with a sender, held or not */
    uint32_t failed; /* the wanted VIPs whose rules the kernel has refused */
    struct egress_rules rules;
};

/* Each field has a bit for each VIP. */
struct egress_change {
    uint32_t rules;       /* its rules have changed */
    uint32_t freed_ports; /* a sender has gone or has been replaced */
};

/* Brings the rules in line with the mappings and with this host's addresses. Refused rules are
 * tried again at the next change. */
struct egress_change egress_update(struct egress *egress, const struct port_rules *ports,
                                   struct netlink *route);

/* Returns the sender that has this address, or nullptr. */
const struct mapping_sender *egress_find_sender(const struct egress_source *source,
                                                const struct conf_address *address);

/* Finds a sender's connection that is older than the sender's rule, and so has another source
 * address. Returns the VIP that should be its source, or VIPS_MAX for any other connection. */
unsigned egress_find_bypassed(const struct egress *egress, struct netlink *route,
                              const struct conntrack_entry *entry);
