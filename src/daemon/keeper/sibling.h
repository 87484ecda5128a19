// SPDX-License-Identifier: MIT
/*
 * sibling: other interfaces of this host in the network of a VIP, a wireless one beside a cable
 * say. Linux answers for every address of the host on each of them (arp_ignore 0), so the engine
 * tells the other nodes their MAC addresses too. A host of containers has hundreds of interfaces,
 * so only three kinds count: those with an address in such a network, those that receive an ARP
 * broadcast about a VIP, whatever addresses they have, and ports of a bond in mode balance-alb,
 * which replies to ARP with their MAC addresses.
 */
#ifndef KEEPER_SIBLING_H
#define KEEPER_SIBLING_H

#include "host/frame.h"
#include "host/kernel.h"

#include <poll.h>

struct keeper;

/* Another interface of this host in the network of a VIP. */
struct sibling {
    unsigned ifindex;              /* 0: none */
    uint8_t mac[FRAME_MAC_BYTES];  /* all zero: not known, or it has none */
    uint8_t told[FRAME_MAC_BYTES]; /* to the engine */
};

#define SIBLINGS_MAX         (CONF_VIPS_MAX + 8) /* the interfaces of the VIPs are among them */
#define SIBLINGS_VIRTUAL_MAX 2

struct sibling_socket {
    bool is_open;
    int fd;
    uint32_t fingerprint; /* of its filter */
    uint64_t quiet_ns;    /* too many frames came: none is read before */
};

struct siblings {
    struct sibling all[SIBLINGS_MAX];
    struct sibling_socket socket;
    uint8_t virtual_told[SIBLINGS_VIRTUAL_MAX][FRAME_MAC_BYTES];
};

/* Opens the socket for the configured IPv4 addresses, at start and after a reload. If that fails,
 * siblings are found by their addresses only. */
void sibling_open(struct keeper *keeper);

/* For poll(). */
struct pollfd sibling_source(const struct sibling_socket *socket);
uint64_t sibling_next_ns(const struct sibling_socket *socket);

/* Notes the interfaces that have received an ARP broadcast about a VIP. */
void sibling_read(struct keeper *keeper);

/* Notes an address that belongs to no VIP. */
void sibling_note_address(struct keeper *keeper, const struct kernel_address *address);
void sibling_note_link(struct keeper *keeper, const struct kernel_link *link, bool gone);
bool sibling_has_mac(const struct keeper *keeper, const uint8_t *mac);
/* Tells the engine the MAC addresses that it does not know. */
void sibling_tell(struct keeper *keeper);

#endif
