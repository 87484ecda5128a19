// SPDX-License-Identifier: MIT
/*
 * gateway: the MAC address of the default gateway on an interface. Most traffic to a VIP comes from
 * it, so it gets announcements of its own. It may answer for addresses of others (proxy ARP), and
 * that is no conflict.
 */
#ifndef KEEPER_GATEWAY_H
#define KEEPER_GATEWAY_H

#include "host/frame.h"
#include "host/rtnetlink.h"

struct gateway {
    bool exists;
    bool known; /* its MAC address */
    struct conf_address address;
    uint64_t asked_ns; /* when the kernel was asked last; 0: never */
    uint8_t mac[FRAME_MAC_BYTES];
};

/* Looks the gateway of `family` on `ifindex` up, unless that was done within the last second. */
void gateway_refresh(struct gateway *gateway, struct netlink *netlink, uint8_t family,
                     unsigned ifindex);

#endif
