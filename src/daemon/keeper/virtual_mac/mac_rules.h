// SPDX-License-Identifier: MIT
/*
 * mac_rules: the three nftables tables of a virtual MAC address [SPEC R89]. The keeper's own RARP
 * frames switch them on ("hold") and off ("release") as they leave the host.
 *
 * The link table makes the VIP's interfaces accept and advertise the MAC address.
 *
 *   ingress  ether daddr MAC, iif @held:  pkttype set host, ether daddr set OWN
 *   egress   oif @held:  put MAC into ARP and neighbour discovery for the VIP
 *
 * The bridge table rewrites incoming frames before a bridge forwards them. Otherwise the bridge
 * would flood them, and br_netfilter would treat the host's copy as invalid. A static forwarding
 * entry would also prevent that, but cannot expire. The table learns the ports and VLAN tags of the
 * VIP's network from the outgoing "hold" frames.
 *
 *   prerouting  ether daddr MAC, iif . vlan @held:  pkttype set host, ether daddr set OWN
 *
 * Both tables disappear with the keeper, but a killed keeper's addresses remain until they expire.
 * The guard table remains too, and stops the kernel from advertising the real MAC address for them.
 *
 *   egress   oif @held:  drop ARP and neighbour discovery that map the VIP to another MAC address
 */
#pragma once

#include "base/interfaces.h"

#include "nftables/transaction.h"

#define MAC_RULES_PREFIX       "vipgossip-mac-" /* link table and bridge table */
#define MAC_RULES_GUARD_PREFIX "vipgossip-guard-"
#define MAC_RULES_NAME_BYTES   (sizeof(MAC_RULES_GUARD_PREFIX) + sizeof(struct transaction_suffix))

#define MAC_RULES_HOLD_EVERY_MS 1000U
#define MAC_RULES_HOLD_MS       (UINT64_C(3) * MAC_RULES_HOLD_EVERY_MS)

/* How long a former holder still accepts frames. Until the switches learn the next holder's port,
 * they deliver packets of preserved connections and routed traffic here, which must not be lost. */
#define MAC_RULES_LINGER_MS 300U

/* The commands that a RARP frame can give the tables. */
enum mac_command {
    MAC_HOLD,      /* hold for mac_rules_hold_ms() */
    MAC_HOLD_LONG, /* hold for longer, while no other node could take the VIP */
    MAC_RELEASE,
};

/* Returns how long MAC_HOLD lasts: MAC_RULES_HOLD_MS, or until the standbys give up on a pause. */
uint64_t mac_rules_hold_ms(const struct conf *conf, unsigned vip);

struct mac_plan {
    const struct conf *conf;
    unsigned vip;
    const struct interface *interfaces;
    uint32_t used; /* a bit per entry of `interfaces` */
};

/* Returns the value that encodes `command` in a RARP frame. It includes `id`, the VIP's name_id(),
 * because VIPs may share a MAC address. */
uint32_t mac_rules_tag(uint32_t id, enum mac_command command);

/* These functions fill a table that the transaction has just created. */
void mac_rules_put_link(struct transaction *work, const struct mac_plan *plan);
void mac_rules_put_bridge(struct transaction *work, const struct mac_plan *plan);
void mac_rules_put_guard(struct transaction *work, const struct mac_plan *plan);

/* Implements keeper_remove_guards(). Returns 0 or -errno. */
[[nodiscard]] int mac_rules_remove_guards(void);
