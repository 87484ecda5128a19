// SPDX-License-Identifier: MIT
#include "host/silent.h"

#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/* Name prefix of the devices on which a former holder parks a VIP, without a local route. */
#define OWN_PREFIX "vipgossip"

/* As arp_ignore() in net/ipv4/arp.c, for an address of another interface. */
static bool is_ignored(long arp_ignore, uint8_t scope)
{
    return arp_ignore == 1 || arp_ignore == 2 || arp_ignore == 8 ||
           (arp_ignore == 3 && scope >= RT_SCOPE_HOST);
}

bool silent_is(const struct silent_facts *facts)
{
    if (!facts->set_up && strncmp(facts->interface, OWN_PREFIX, strlen(OWN_PREFIX)) == 0)
        return true;
    /* A link-local address is another address on another link, such as fe80::1 on docker0. */
    if (facts->family == AF_INET6 && facts->scope == RT_SCOPE_LINK &&
        strcmp(facts->kind, "macvlan") != 0 && strcmp(facts->kind, "ipvlan") != 0)
        return true;
    /* An image puts its copy on the uplink. One on a dummy interface is for a routing daemon. */
    if (facts->is_assigned)
        return !facts->isolated;
    /* An interface with neighbours may be on the VIP's link, as that of keepalived's use_vmac is.
     */
    if (!facts->isolated || facts->is_routed)
        return false;
    /* IPv6 answers only on the interface that has the address. IPv4 by default answers on every
     * interface, even for an address of one that is down. */
    return facts->family == AF_INET6 || is_ignored(facts->arp_ignore, facts->scope);
}
