// SPDX-License-Identifier: MIT
/*
 * The nftables rules of one VIP. They are in a netdev table, which sees packets before conntrack
 * and the firewall do. The table belongs to this process: `nft flush ruleset` leaves it alone, and
 * it disappears when the process exits. All functions return 0 or -errno.
 *
 * The IPv4 chains, with T for "ip saddr . ip daddr . tcp sport . tcp dport":
 *
 *   ingress  to the VIP:  drop the next holder's UDP probe
 *            to the VIP:  RELAY                         (after a move that keeps nothing)
 *            to the VIP:  tcp goto tcp4;  "too big" goto icmp
 *            drop the replies to the holder's pings, whose source is a local address
 *   tcp4     syn  goto open4
 *            T @relayed4  RELAY                         (while parked)
 *            T @mine4  accept
 *            ether daddr set T map @kept4  goto watch4
 *            ether daddr set FORMER  goto forward       (in the window, see holder.c)
 *   open4    syn, no ack, not local:  add @relayed4 { T }  RELAY if parked, else drop
 *            add @mine4 { T }                           (in the window, or if T is kept)
 *   watch4   no data  goto forward
 *            T is sampled and repeats a sequence number:  add @mine4 { T }  accept
 *            goto forward
 *   forward  not local  drop
 *            ether daddr OWNER  ether saddr != OWNER  ether saddr set OWN  fwd to "eth0"
 *
 * "Not local" is `fib daddr type != local`: this host does not hold the VIP. RELAY is "not local,
 * fwd ip to ip daddr": like a router, the kernel queues the packet until a holder has announced
 * itself, and sends it there [SPEC C8].
 *
 * A client that keeps retransmitting is not getting the former holder's replies, whatever the
 * cause. Its connection is passed to the holder's stack, which resets it [SPEC C7].
 *
 * No loop can form: only a node that has the address forwards, never back to the sender, and a
 * former holder relays only to a node that has the address.
 */
#pragma once

#include "base/topology.h"
#include "preserve/transfer.h"

#include "nftables/transaction.h"

/* The sets of connections in each family. */
enum rules_set {
    RULES_LOCAL,     /* delivered to this host's stack */
    RULES_FORWARDED, /* forwarded; a map to the MAC address of their former holder */
    RULES_RELAYED,   /* sent on to the holder by a former holder */
    RULES_SAMPLED,   /* limits how many segments are checked for retransmission */
    RULES_SEEN,      /* counts those segments, by connection and sequence number */
    RULES_SETS,
};

struct rules {
    uint32_t ifindex;
    const uint8_t *own_mac;     /* this host's MAC address */
    const uint8_t *default_mac; /* MAC address that gets all unknown connections, or nullptr */
    bool is_parked;
    bool relays; /* relay everything that arrives for the VIP after its release */
    unsigned owner_count;
    const uint8_t *owners[NODES_MAX];
    struct transaction *work;
};

#define TABLE_PREFIX   "vipgossip-"
#define TABLE_NAME_MAX (sizeof(TABLE_PREFIX) + sizeof(struct transaction_suffix))

struct table {
    char name[TABLE_NAME_MAX]; /* empty if there is no table */
    uint32_t ifindex;
};

/* Creates the table on the interface, with empty chains. */
[[nodiscard]] int forward_rules_create(struct channels *kernel, struct vip_ref vip,
                                       const char *interface, struct table *ret);
/* Replaces all rules atomically. `rules->work` need not be set. */
[[nodiscard]] int forward_rules_write(struct channels *kernel, const struct table *table,
                                      const struct rules *rules);

struct table_set {
    enum rules_set set;
    const struct link_host *hosts; /* for RULES_FORWARDED; indexed by a connection's owner */
};

[[nodiscard]] int forward_rules_insert(struct channels *kernel, const struct table *table,
                                       const struct flows *flows, struct table_set to);
[[nodiscard]] int forward_rules_empty(struct channels *kernel, const struct table *table,
                                      enum rules_set set);

/* Has the kernel validate a table with every kind of rule, without installing it. */
[[nodiscard]] int forward_rules_try(struct channels *kernel, struct vip_ref vip);
