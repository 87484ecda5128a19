// SPDX-License-Identifier: MIT
/*
 * egress_rules: the nftables tables that make containers connect out from their pool address. A is
 * such an address on this host, and R one of its senders. The tables are apart from the mapping, so
 * that a kernel that refuses them still serves the ports. Two belong to this process:
 *
 *   bridge  prerouting   from R, on R's veth:  tag
 *   inet    zones        tagged, not TCP, routed to A's interface:  use a conntrack zone
 *           prerouting   tagged:  remove the tag;  if R opened the connection, label it
 *           nat_post     labelled, from R, leaves by A's interface, A is still local:  snat to A
 *
 * The kernel checks the veth and A for each connection, so the rules do no harm while the daemon is
 * frozen, when Docker may reuse R's address and A may expire. Only the bridge sees the veth, and a
 * tag does not survive routing; hence the label.
 *
 * A conntrack entry outlives the rules, and a UDP flow keeps its entry alive for ever. Only these
 * rules lead to the zone, so the flow starts again, from the node's address, if the daemon is
 * killed.
 *
 * A TCP connection cannot change its source, so a third table, the guard, outlives the process as
 * the conntrack entry does:
 *
 *   inet    forward      ended, or orphaned for too long:  reset R
 *           postrouting  translated to A, which is not local:  drop
 */
#pragma once

#include "pools/port_rules.h"

/* Conntrack labels, of which there are 128. Other programs count from 0. */
enum egress_label {
    LABEL_SENDER = 112,
    LABEL_TRANSLATED, /* some daemon's rules have changed the source to a pool address */
    LABEL_ENDED,      /* the guard resets the connection */
    LABEL_ORPHANED,   /* the daemon has shut down, and no new one has taken the connection over */
};

/* The rules of one pool address. All zero unless it is on this host and has senders. */
struct egress_source {
    struct conf_address address;
    char interface[16];
    unsigned ifindex;
    unsigned sender_count;
    struct mapping_sender senders[IPC_SENDERS_MAX];
};

struct egress_rules {
    struct netlink *netfilter;
    char name[PORT_RULES_NAME_MAX];
    char guard_name[PORT_RULES_NAME_MAX];
    bool has_tables;
    bool has_guard;
    bool can_rewrite; /* false in a user namespace, where the rules cannot check that A is local */
    struct egress_source sources[VIPS_MAX];
};

/* Prepares a zeroed struct. The name of the tables is derived from `cluster`. */
void egress_rules_init(struct egress_rules *rules, struct netlink *netfilter, const char *cluster);

/* Replaces both tables atomically with the rules for `sources`, and adds the guard. Returns 0 or
 * -errno. */
[[nodiscard]] int egress_rules_write(struct egress_rules *rules);
/* Removes all but the guard. */
void egress_rules_remove(struct egress_rules *rules);

/* Replaces the guard. It resets orphaned connections after `orphan_s`, or never if that is 0.
 * Returns 0 or -errno. */
[[nodiscard]] int egress_rules_write_guard(struct egress_rules *rules, uint32_t orphan_s);
void egress_rules_remove_guard(struct egress_rules *rules);
