// SPDX-License-Identifier: MIT
/*
 * egress_rules: the two nftables tables that make replicas connect out from their pool address. A
 * is such an address on this host, and R one of its replicas. The tables belong to this process.
 * They are apart from the mapping, so that a kernel that refuses them still serves the ports.
 *
 *   bridge  prerouting   from R, on R's veth:  tag
 *   inet    zones        tagged, not TCP, routed to A's interface:  use a conntrack zone
 *           prerouting   tagged:  remove the tag;  if R opened the connection, label it
 *           nat_post     labelled, from R, leaves by A's interface, A is still local:  snat to A
 *           postrouting  translated to A, which is no longer local:  drop
 *
 * The kernel checks the veth and A for each connection, so the rules do no harm while the daemon is
 * frozen, when Docker may reuse R's address and A may expire. Only the bridge sees the veth, and a
 * tag does not survive routing; hence the label.
 *
 * A conntrack entry outlives the rules, and a UDP flow keeps its entry alive for ever. Only these
 * rules lead to the zone, so the flow starts afresh, from the node's address, if the daemon is
 * killed.
 */
#pragma once

#include "port_rules.h"

struct egress_sender {
    struct conf_address address;
    char veth[16];
};

/* The rules of one pool address. All zero unless it is on this host and has senders. */
struct egress_source {
    struct conf_address address;
    char interface[16];
    unsigned ifindex;
    unsigned sender_count;
    struct egress_sender senders[IPC_REPLICAS_MAX];
};

struct egress_rules {
    struct netlink *netfilter;
    char name[PORT_RULES_NAME_MAX];
    bool has_tables;
    bool can_rewrite; /* false in a user namespace, where the rules cannot check that A is local */
    struct egress_source sources[VIPS_MAX];
};

/* Prepares a zeroed struct. The name of the tables is derived from `cluster`. */
void egress_rules_init(struct egress_rules *rules, struct netlink *netfilter, const char *cluster);

/* Replaces both tables atomically with the rules for `sources`. Returns 0 or -errno. */
int egress_rules_write(struct egress_rules *rules);
void egress_rules_remove(struct egress_rules *rules);

/* Returns true if such rules, of any daemon, have translated the connection. */
bool egress_rules_have_translated(const struct conntrack_entry *entry);
