// SPDX-License-Identifier: MIT
/*
 * listen: finds other hosts that use an address of a VIP. There is a socket per interface and
 * family, whose filter in the kernel passes only ARP packets and neighbour advertisements about
 * addresses of VIPs there. The engine is told which host it was, not what the frame contained, and
 * not too often. The ARP socket also passes link probes, whatever the family of the VIP (probe.c).
 */
#ifndef KEEPER_LISTEN_H
#define KEEPER_LISTEN_H

#include "host/frame.h"

#include <poll.h>

struct interface;
struct keeper;

/* A MAC address of which the engine was told, and when, and of which address. */
struct heard {
    uint8_t mac[FRAME_MAC_BYTES];
    bool of_others; /* of a second address too, since then */
    uint16_t index;
    uint64_t told_ns; /* 0: never */
};

#define LISTEN_SLOTS 4

struct listen {
    struct heard heard[CONF_VIPS_MAX][LISTEN_SLOTS];
    uint8_t macs_told[CONF_VIPS_MAX][FRAME_MAC_BYTES]; /* of the VIPs' interfaces, to the engine */
};

/* Opens the sockets that are missing and can be opened. */
void listen_open(struct keeper *keeper);
/* Closing a packet socket blocks for 10 ms or more. */
void listen_close(struct keeper *keeper);
void listen_close_interface(struct interface *interface);
/* After a reload: closes the sockets whose filter is out of date, and forgets what the engine was
 * told. */
void listen_reconfigure(struct keeper *keeper);
/* For poll(); KEEPER_FAMILIES per interface. Returns how many. */
unsigned listen_sources(const struct keeper *keeper, struct pollfd *ret);
/* When a socket that was left alone is read again. */
uint64_t listen_next_ns(const struct keeper *keeper);
/* Reads received frames, and tells the engine which other hosts use a VIP. */
void listen_read(struct keeper *keeper, const struct pollfd *sources, unsigned count);
/* Tells the engine the MAC addresses of the VIPs' interfaces that it does not know. */
void listen_tell_macs(struct keeper *keeper);

#endif
