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

#define MAC_RULES_PREFIX       "vipgossip-mac-" /* link table and bridge table */
#define MAC_RULES_GUARD_PREFIX "vipgossip-guard-"
#define MAC_RULES_NAME_BYTES   (sizeof(MAC_RULES_GUARD_PREFIX) + sizeof(struct transaction_suffix))

#define MAC_RULES_HOLD_EVERY_MS 1000U

/* How long a former holder still accepts frames. Until the switches learn the next holder's port,
 * they deliver packets of kept connections and routed traffic here, which must not be lost. */
#define MAC_RULES_LINGER_MS 300U

/* The commands that a RARP frame can give the tables. */
enum mac_order {
    MAC_HOLD,      /* hold for three seconds */
    MAC_HOLD_LONG, /* hold for the extended address lifetime of a sole holder */
    MAC_RELEASE,
};

struct mac_plan {
    const struct conf *conf;
    unsigned vip;
    const struct interface *interfaces;
    uint32_t used; /* a bit per entry of `interfaces` */
};

/* Returns the tag for a RARP frame. `id` is the VIP's name_id(), as VIPs may share a MAC
 * address. */
uint32_t mac_rules_tag(uint32_t id, enum mac_order order);

/* These functions fill a table that the transaction has just created. */
void mac_rules_put_link(struct transaction *work, const struct mac_plan *plan);
void mac_rules_put_bridge(struct transaction *work, const struct mac_plan *plan);
void mac_rules_put_guard(struct transaction *work, const struct mac_plan *plan);

#endif
