// SPDX-License-Identifier: MIT
/*
 * gateway: the MAC address of the default gateway on an interface. Most traffic to a VIP comes from
 * it, so it gets announcements of its own. It may answer for addresses of others (proxy ARP), and
 * that is no conflict. A proxy is recognized by its replies to probes for a few sample addresses,
 * which it is unlikely to have itself [SPEC R81].
 */
#ifndef KEEPER_GATEWAY_H
#define KEEPER_GATEWAY_H

#include "host/frame.h"
#include "host/rtnetlink.h"

#define GATEWAY_SAMPLES_MAX 4

/* What is known about the proxy ARP of one MAC address. */
struct gateway_proxy {
    uint8_t mac[FRAME_MAC_BYTES];
    bool is_proven;     /* it has replied for a sample */
    uint64_t probed_ns; /* when the samples were probed last; 0: never */
    uint64_t due_ns;    /* by then a proxy has replied to the first probes */
    unsigned sample_count;
    struct conf_address samples[GATEWAY_SAMPLES_MAX];
};

struct gateway {
    bool exists;
    bool known; /* its MAC address */
    struct conf_address address;
    uint64_t asked_ns; /* when the kernel was asked last; 0: never */
    uint8_t mac[FRAME_MAC_BYTES];
    struct gateway_proxy proxy;
};

/* Looks the gateway of `family` on `ifindex` up, unless that was done within the last second. */
void gateway_refresh(struct gateway *gateway, struct netlink *netlink, uint8_t family,
                     unsigned ifindex);
/* Notes whether a received frame is the gateway's reply for a sample. */
void gateway_hear(struct gateway *gateway, const struct frame_binding *binding);

#endif
