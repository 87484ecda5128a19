// SPDX-License-Identifier: MIT
/*
 * A silent copy is a VIP's address on another interface, for which the host replies to no ARP
 * request or neighbour solicitation. kube-proxy puts such copies on kube-ipvs0, and direct-routing
 * real servers on lo. They attract no traffic and so are not a conflict. Neither is the copy that a
 * cloud image makes of an address that the provider has assigned to the host.
 */
#ifndef HOST_SILENT_H
#define HOST_SILENT_H

#include <stdbool.h>
#include <stdint.h>

struct silent_facts {
    /* The copy, and the interface that has it. */
    uint8_t family;
    uint8_t scope; /* RT_SCOPE_... */
    const char *interface;
    const char *kind; /* "macvlan", "bridge"...; empty for hardware */
    bool set_up;
    bool isolated; /* see struct kernel_link */
    /* The VIP's interface. */
    bool is_routed;   /* not Ethernet, so ARP does not attract the traffic */
    bool is_assigned; /* lo, with vipgossip-cloud directing the traffic */
    long arp_ignore;  /* the maximum of its own sysctl and that of `all` */
};

/* True if this copy attracts no traffic. */
bool silent_is(const struct silent_facts *facts);

#endif
