// SPDX-License-Identifier: MIT
/*
 * silent: an address of a VIP on another interface than the VIP's, for which the host answers no
 * ARP request or neighbour solicitation. kube-proxy keeps such copies on kube-ipvs0, and the real
 * servers of direct routing have them on lo. They attract no traffic, so they are no conflict. Nor
 * does the copy that a cloud's image makes of an address that the provider has assigned to the
 * host.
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
    bool isolated; /* see kernel_link_is_isolated() */
    /* The VIP's interface. */
    bool is_routed;   /* it is no Ethernet, so something other than ARP attracts the traffic */
    bool is_assigned; /* it is lo, and vipgossip-cloud has an API direct the traffic */
    long arp_ignore;  /* the larger of its own value and that of `all` */
};

/* True if this copy attracts no traffic. */
bool silent_is(const struct silent_facts *facts);

#endif
