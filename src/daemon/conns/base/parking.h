// SPDX-License-Identifier: MIT
/*
 * Parking lets a former holder serve the connections of a VIP without owning the address.
 *
 *   ip rule add pref 7112 iif eth0 ipproto tcp lookup TABLE      also UDP and ICMP, but not ARP
 *   ip route add local 192.168.4.3 dev vipgossipXXXXXX table TABLE
 *   ip addr add 192.168.4.3/32 dev vipgossipXXXXXX valid_lft 10  without its route in table local
 *
 * An IPv4 socket can send only while its address is on some device. That device stays down, which
 * hides it from routing daemons. IPv6 needs only the rule and the route. Addresses and routes
 * expire, and the rules and the device have no effect without them. XXXXXX and TABLE are derived
 * from the VIP's first address.
 */
#pragma once

#include "base/topology.h"

struct parking {
    bool has[CONF_ADDRESSES_MAX]; /* which of the VIP's addresses to park */
    char interface[16];           /* where packets arrive; empty if not known yet */
    uint32_t ifindex;
};

/* Returns the hash that determines the name of a VIP's parking device and the number of its routing
 * table. */
uint32_t parking_tag(struct vip_ref vip);

/* Parks the addresses for `life_s`, or renews and repairs them. Returns 0 or -errno. */
[[nodiscard]] int parking_set(struct channels *kernel, struct vip_ref vip,
                              const struct parking *parking, uint32_t life_s);

/* Finds what an earlier daemon has parked. Returns the remaining lifetime in seconds, or 0. */
uint32_t parking_find(struct channels *kernel, struct vip_ref vip, struct parking *ret);

void parking_remove(struct channels *kernel, uint32_t tag);

/* Removes the devices and rules of every VIP, configured or not, whose parked addresses have
 * expired, or of all VIPs if `all` is set. Returns how many remain, or -errno. */
[[nodiscard]] int parking_sweep(struct channels *kernel, bool all);
