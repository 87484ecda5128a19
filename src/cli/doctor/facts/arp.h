// SPDX-License-Identifier: MIT
/*
 * The doctor's ARP requests. Port security drops a probe from 0.0.0.0, so a VIP that nobody has
 * answered for also gets an ordinary request. Caches and proxies answer those too, and are ruled
 * out before a host is reported.
 */
#pragma once

#include "facts/model.h"
#include "host/sender.h"

/* Sends an ARP request through the packet socket `fd`, and returns whether it could. A request for
 * another host is sent only if this host has an address in the same network. `link` may be nullptr.
 */
bool doctor_arp_send(const struct doctor *doctor, int fd, const struct kernel_link *link,
                     struct sender_probe probe);
/* Adds to scan.answers the hosts that have a VIP, but did not reply because port security dropped
 * the probe. */
void doctor_arp_find_filtered_hosts(struct doctor *doctor, int fd);

/* Returns the MAC address of the foreign host that uses the VIP, or nullptr. */
const char *doctor_foreign_mac(const struct doctor *doctor, const struct conf_vip *vip);
/* If a foreign host uses a VIP, chooses unused addresses in its network to probe, and returns the
 * VIP's IPv4 address. Otherwise returns nullptr. */
const struct conf_address *doctor_proxy_choose(struct doctor *doctor);
void doctor_proxy_note(struct doctor_scan *scan, const struct conf_address *address,
                       const uint8_t mac[static KERNEL_MAC_BYTES]);
/* Returns whether that host has replied for several unused addresses, as proxy ARP does. */
bool doctor_is_proxy(const struct doctor_scan *scan, const char *mac);
