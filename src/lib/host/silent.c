// SPDX-License-Identifier: MIT
#include "host/silent.h"

#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#define OWN_PREFIX "vipgossip"

/* Mirrors arp_ignore() in net/ipv4/arp.c for an address on another interface. */
static bool is_ignored(long arp_ignore, uint8_t scope)
{
    return arp_ignore == 1 || arp_ignore == 2 || arp_ignore == 8 ||
           (arp_ignore == 3 && scope >= RT_SCOPE_HOST);
}

bool silent_is(const struct silent_facts *facts)
{
    if (!facts->set_up && strncmp(facts->interface, OWN_PREFIX, strlen(OWN_PREFIX)) == 0)
        return true;
    /* A link-local address on another link, such as fe80::1 on docker0, is unrelated. */
    if (facts->family == AF_INET6 && facts->scope == RT_SCOPE_LINK &&
        strcmp(facts->kind, "macvlan") != 0 && strcmp(facts->kind, "ipvlan") != 0)
        return true;
    /* Cloud images put their copy on the uplink; a copy on a dummy is for a routing daemon. */
    if (facts->is_assigned)
        return !facts->isolated;
    /* An interface with neighbours may share the VIP's link, as with keepalived's use_vmac. */
    if (!facts->isolated || facts->is_routed)
        return false;
    /* IPv6 replies only on the interface that has the address. By default IPv4 replies on every
     * interface, even if the address is on one that is down. */
    return facts->family == AF_INET6 || is_ignored(facts->arp_ignore, facts->scope);
}
