// SPDX-License-Identifier: MIT
/*
 * rules: the nftables rules of one VIP, in a netdev table that sees packets before conntrack and
 * the firewall do. With T for "ip saddr . ip daddr . tcp sport . tcp dport", and likewise for IPv6:
 *
 *   chain ingress  pkttype host, ip daddr @vip4:  tcp goto tcp4;  "too big" goto icmp
 *                  drop the replies to the holder's pings, which have a local source address
 *   chain tcp4     syn goto open4
 *                  T @mine4 accept
 *                  ether daddr set T map @kept4  goto forward
 *                  ether daddr set FORMER  goto forward                  only in the window
 *   chain open4    syn without ack, fib daddr type != local  drop        a former holder opens
 * nothing add @mine4 { T }                                      in the window, or if T is listed
 *   chain forward  fib daddr type != local  drop
 *                  ether daddr OWNER  ether saddr != OWNER  ether saddr set OWN  fwd to "eth0"
 *
 * Only a node that has the address forwards, and a former holder does not have it: no loop can
 * form.
 */
#ifndef CONNECTIONS_RULES_H
#define CONNECTIONS_RULES_H

#include "list.h"

#include "nftables/transaction.h"

#define RULES_CHAIN_INGRESS "ingress"
#define RULES_CHAIN_FORWARD "forward"
#define RULES_CHAIN_ICMP    "icmp"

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
    const char *set_mine;
    const char *map_kept;
    const char *chain_tcp;
    const char *chain_open;
};

#define RULES_FAMILIES 2
extern const struct rules_family rules_families[RULES_FAMILIES];

struct rules {
    uint32_t ifindex;
    const uint8_t *own;    /* MAC addresses */
    const uint8_t *window; /* gets all that is not this host's; NULL: the window is closed */
    unsigned owner_count;
    const uint8_t *owners[CONF_NODES_MAX];
    struct transaction *work;
};

/* Writes the rules of the chains that both families share, and those of one family. */
void rules_write_shared(const struct rules *rules);
void rules_write_family(const struct rules *rules, const struct rules_family *family);

#endif
