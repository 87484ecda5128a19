// SPDX-License-Identifier: MIT
/*
 * mac_rules: the three nftables tables of a virtual MAC address [SPEC R89]. The keeper's own RARP
 * frames switch them on ("hold") and off ("release") as they leave the host.
 *
 * The link table lends the MAC address to the VIP's interfaces.
 *
 *   ingress  ether daddr MAC, iif @held:  pkttype set host, ether daddr set OWN
 *   egress   oif @held:  ARP and neighbour discovery name MAC for the VIP's addresses
 *
 * The bridge table does the same before a bridge decides where a frame goes. A bridge floods frames
 * for a MAC address that it does not know, and br_netfilter takes the host's copy for invalid. A
 * forwarding entry would prevent that too, but it cannot expire. The ports and VLAN tags with which
 * "hold" leaves are exactly those of the VIP's network, so the table learns them from that frame.
 *
 *   prerouting  ether daddr MAC, iif . vlan @held:  pkttype set host, ether daddr set OWN
 *
 * Both go when the keeper ends, but the addresses of a killed keeper stay until they expire. The
 * guard table stays too, and keeps the kernel from naming the interface's own MAC address for them.
 *
 *   egress   oif @held:  drop ARP and neighbour discovery that name another MAC address for the VIP
 */
#ifndef KEEPER_MAC_RULES_H
#define KEEPER_MAC_RULES_H

#include "interfaces.h"

#include "nftables/transaction.h"

#define MAC_RULES_PREFIX       "vipgossip-mac-" /* of the link table and the bridge table */
#define MAC_RULES_GUARD_PREFIX "vipgossip-guard-"
#define MAC_RULES_NAME_BYTES   (sizeof(MAC_RULES_GUARD_PREFIX) + sizeof(struct transaction_suffix))

#define MAC_RULES_HOLD_EVERY_MS 1000U

/* Until the switches have heard the next holder, they deliver here what a planned move must not
 * lose: packets of kept connections, and those that this host routes. */
#define MAC_RULES_LINGER_MS 300U

/* What a RARP frame tells the tables. */
enum mac_order {
    MAC_HOLD,      /* for three seconds */
    MAC_HOLD_LONG, /* for as long as the addresses live on a node that nobody can replace */
    MAC_RELEASE,
};

struct mac_plan {
    const struct conf *conf;
    unsigned vip;
    const struct interface *interfaces;
    uint32_t used; /* a bit per entry of `interfaces` */
};

/* Returns the tag of a frame. `id` is of the VIP's name: a group may share the MAC address. */
uint32_t mac_rules_tag(uint32_t id, enum mac_order order);

/* Each fills a table that the transaction has just created. */
void mac_rules_put_link(struct transaction *work, const struct mac_plan *plan);
void mac_rules_put_bridge(struct transaction *work, const struct mac_plan *plan);
void mac_rules_put_guard(struct transaction *work, const struct mac_plan *plan);

#endif
