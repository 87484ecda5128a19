// SPDX-License-Identifier: MIT
/*
 * rules: the nftables rules of one VIP, in a netdev table that sees packets before conntrack and
 * the firewall do. With T for "ip saddr . ip daddr . tcp sport . tcp dport", and likewise for IPv6:
 *
 *   chain ingress  pkttype host, ip daddr @vip4:  RELAY                  only in a plain move
 *                                                 tcp goto tcp4;  "too big" goto icmp
 *                  drop the replies to the holder's pings, which have a local source address
 *   chain tcp4     syn goto open4
 *                  T @relayed4  RELAY                                    only while parked
 *                  T @mine4 accept
 *                  ether daddr set T map @kept4  goto watch4
 *                  ether daddr set FORMER  goto forward                  only in the window
 *   chain open4    syn without ack, not local:  add @relayed4 { T }  RELAY    if parked, else drop
 *                  add @mine4 { T }                                 in the window, or if T is
 * listed chain watch4   no data  goto forward T is sampled, and T . seq keeps coming:  add @mine4 {
 * T }  accept goto forward chain forward  not local  drop ether daddr OWNER  ether saddr != OWNER
 * ether saddr set OWN  fwd to "eth0"
 *
 * "Not local" is `fib daddr type != local`: this host does not hold the VIP. RELAY is "not local,
 * fwd ip to ip daddr": as on a router, the kernel queues the packet until a holder has announced
 * itself, and sends it there [SPEC C8].
 *
 * A client that keeps retransmitting does not hear the former holder, whatever the cause. Its
 * connection becomes the holder's, whose stack resets it [SPEC C7].
 *
 * Only a node that has the address forwards, never back to the sender, and a former holder relays
 * only to a node that has the address: no loop can form.
 */
#ifndef CONNECTIONS_RULES_H
#define CONNECTIONS_RULES_H

#include "list.h"

#include "nftables/transaction.h"

#define RULES_CHAIN_INGRESS "ingress"
#define RULES_CHAIN_FORWARD "forward"
#define RULES_CHAIN_ICMP    "icmp"

/* The sets of connections in each family. */
enum rules_set {
    RULES_MINE,    /* this host's stack gets them */
    RULES_KEPT,    /* a map to the MAC address of the former holder that serves them */
    RULES_RELAYED, /* a former holder sends them to the holder */
    RULES_SAMPLED, /* limits how many segments of each one are watched */
    RULES_SEEN,    /* counts the watched segments, by connection and sequence number */
    RULES_SETS,
};

/* What differs between IPv4 and IPv6. */
struct rules_family {
    uint8_t af;
    uint16_t ethertype;
    uint8_t source; /* offsets in the header */
    uint8_t destination;
    uint8_t icmp;         /* protocol */
    uint8_t icmp_too_big; /* type */
    uint32_t set_type;    /* of an address, as nft shows it */
    const char *set_vip;
    const char *sets[RULES_SETS];
    const char *chain_tcp;
    const char *chain_open;
    const char *chain_watch;
};

#define RULES_FAMILIES 2
extern const struct rules_family rules_families[RULES_FAMILIES];

struct rules {
    uint32_t ifindex;
    const uint8_t *own;    /* MAC addresses */
    const uint8_t *window; /* gets all that is not this host's; NULL: the window is closed */
    bool is_parked;
    bool relays; /* everything that arrives for the VIP after its release */
    unsigned owner_count;
    const uint8_t *owners[CONF_NODES_MAX];
    struct transaction *work;
};

/* Writes the rules of the chains that both families share, and those of one family. */
void rules_write_shared(const struct rules *rules);
void rules_write_family(const struct rules *rules, const struct rules_family *family);

#endif
