// SPDX-License-Identifier: MIT
/*
 * virtual_mac: the MAC address that moves with a VIP (the key `mac`). The addresses stay on their
 * interface, and an nftables table lends it the MAC address [SPEC R89]:
 *
 *   ingress  ether daddr MAC, iif @held:  pkttype set host, ether daddr set OWN
 *   egress   our RARP frame "hold":       update @held { oif timeout 3s }
 *            our RARP frame "release":    update @held { oif timeout 300ms }, drop
 *            oif @held:  ARP and neighbour discovery name MAC for the VIP's addresses
 *
 * Every candidate has the table all the time, and frames switch it on and off. So a failover never
 * waits for the lock of nftables, which another program may hold for seconds. The MAC address
 * expires if the keeper stalls, and the table goes when the keeper ends. The frame "hold" also
 * tells the switches where the MAC address is.
 */
#ifndef KEEPER_VIRTUAL_MAC_H
#define KEEPER_VIRTUAL_MAC_H

#include "host/netlink.h"

#include "conf/conf.h"

struct keeper;

#define VIRTUAL_MAC_PREFIX "vipgossip-mac-"

enum virtual_mac_phase {
    VIRTUAL_MAC_OFF,
    VIRTUAL_MAC_HELD,
    VIRTUAL_MAC_LINGERS, /* released a moment ago; frames are still accepted */
};

/* What the kernel has for one VIP. It outlives the configuration that it was made from. */
struct virtual_mac {
    uint32_t fingerprint; /* of what the table was made from, or failed to be; 0: none is wanted */
    char table[sizeof(VIRTUAL_MAC_PREFIX) + CONF_ADDRESS_TEXT]; /* empty: there is none */
    uint32_t id;                                                /* of the VIP's name */
    int error;                                                  /* -errno: why there is no table */
    uint8_t mac[CONF_MAC_BYTES];
    unsigned interface_count;
    unsigned ifindexes[CONF_VIPS_MAX];
    enum virtual_mac_phase phase;
    uint64_t due_ns; /* of the next frame "hold", or the end of the lingering */
};

struct virtual_macs {
    struct netlink netfilter;
    int error; /* -errno: `netfilter` could not be opened */
    struct virtual_mac vips[CONF_VIPS_MAX];
    int told[CONF_VIPS_MAX]; /* the error of each VIP, as the engine knows it */
};

/* A follower, see followers.h. */
void virtual_mac_open(struct keeper *keeper);
void virtual_mac_add(struct keeper *keeper, unsigned vip);
void virtual_mac_remove(struct keeper *keeper, unsigned vip);
void virtual_mac_after_reload(struct keeper *keeper);
uint64_t virtual_mac_next_ns(const struct keeper *keeper);
void virtual_mac_due(struct keeper *keeper);

/* Returns the MAC address with which this node answers for the VIP, or NULL: the interface's. */
const uint8_t *virtual_mac_in_use(const struct keeper *keeper, unsigned vip);

#endif
