// SPDX-License-Identifier: MIT
/* The host's interfaces and addresses, as far as they concern the VIPs. */
#pragma once

#include "facts/model.h"

/* These two functions return the interface for a VIP's address at `index`, or for its first
 * address. The interface is the configured one, or is found by route. The name is "" if no route
 * matches or this node cannot hold the VIP. */
const char *doctor_address_interface(const struct doctor *doctor, const struct conf_vip *vip,
                                     unsigned index);
const char *doctor_vip_interface(const struct doctor *doctor, const struct conf_vip *vip);
/* Lists each interface that has a VIP of this family (0: any) once. */
struct snapshot_list doctor_list_interfaces(const struct doctor *doctor, int family);
bool doctor_has_family(const struct doctor *doctor, uint8_t family);
/* Returns whether the interface has an IPv4 address that is not a VIP. If not, a VIP gets scope
 * host. */
bool doctor_has_own_ipv4(const struct doctor *doctor, const char *interface);
/* Returns the interface of this host that has the MAC address, or nullptr. */
const char *doctor_find_mac(const struct doctor *doctor, const uint8_t *mac);
/* Returns the VIP that has the address, or nullptr. */
const struct conf_vip *doctor_find_vip(const struct doctor *doctor,
                                       const struct conf_address *address);
/* Returns whether this VIP address is on an interface other than the VIP's, such that the host does
 * not answer ARP requests for it (host/kernel.h). */
bool doctor_is_silent_copy(const struct doctor *doctor, const struct kernel_address *address);
/* Returns an IPv4 setting: the larger of the interface's and that of "all"; -1 if unreadable. */
long doctor_read_sysctl(const struct doctor *doctor, const char *interface, const char *name);
