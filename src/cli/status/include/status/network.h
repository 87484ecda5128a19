// SPDX-License-Identifier: MIT
/* network: the remedies for interfaces, addresses and hosts that status and doctor both give. */
#pragma once

#include "status/advice.h"

/* No connected network contains a VIP. `setting` says how to name the VIP's interface. */
struct advice_text advice_for_no_network(const struct snapshot *facts, const char *node,
                                         const char *setting);
struct advice_text advice_for_missing_link(const struct snapshot *facts, const char *node);
struct advice_text advice_for_down_link(const char *interface, const char *node);
#define ADVICE_NO_CARRIER "check its cable and the switch port"
struct advice_text advice_for_no_ipv6(const char *interface, const char *node);
/* Converts an interface's name for sysctl(8): eth0.10 becomes eth0/10. */
struct advice_text advice_sysctl_name(const char *interface);

/* A host does not reply to ARP or neighbour discovery, which the kernel reports as an ICMP error.
 */
struct advice_text advice_for_no_host(const char *host);
/* A host has the address or the name of another node. */
struct advice_text advice_for_clone(const struct snapshot *facts, const char *host);
/* A VIP has the address that this host needs for itself. */
struct advice_text advice_for_own_address(const struct snapshot *facts);

/* Returns the command that deletes an address from an interface of the host. */
struct advice_text advice_delete_address(const struct conf_address *address, const char *interface);
/* Precedes any advice to delete another program's copy of a VIP. */
#define ADVICE_IF_NEEDED "If this host needs the address, give the VIP an unused address; otherwise"

#define ADVICE_LOST_ROUTE \
    "has lost its default route for %s, so it may not reach clients behind a router"
#define ADVICE_RESTORE_ROUTE                                                                   \
    "apply the host's network configuration again: the kernel drops static routes when their " \
    "interface goes down"
