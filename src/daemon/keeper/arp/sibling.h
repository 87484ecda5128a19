// SPDX-License-Identifier: MIT
/* sibling: other interfaces of this host in the network of a VIP. */
#pragma once

#include "conf/conf.h"
#include "host/frame.h"
#include "host/kernel.h"

struct keeper;

/* Another interface of this host in the network of a VIP. */
struct sibling {
    unsigned ifindex;                  /* 0: none */
    uint8_t mac[FRAME_MAC_BYTES];      /* all zero: unknown or none */
    uint8_t reported[FRAME_MAC_BYTES]; /* as last reported to the engine */
};

#define SIBLINGS_MAX         (VIPS_MAX + 8) /* includes the VIPs' own interfaces */
#define SIBLINGS_VIRTUAL_MAX 2

struct sibling_socket {
    bool is_open;
    int fd;
    uint32_t fingerprint;     /* hash of the filter */
    uint64_t paused_until_ns; /* after a flood, reading pauses until then */
};

struct siblings {
    struct sibling all[SIBLINGS_MAX];
    struct sibling_socket socket;
    uint8_t virtual_reported[SIBLINGS_VIRTUAL_MAX][FRAME_MAC_BYTES];
};

/* Opens the socket for ARP requests about the IPv4 VIPs, at startup and after a reload. If that
 * fails, sibling interfaces are found only by their IP addresses. */
void sibling_open(struct keeper *keeper);

/* Notes the interfaces that have received an ARP broadcast about a VIP. */
void sibling_read(struct keeper *keeper);

/* Records the interface of a host address as a sibling, if the address's network contains a VIP. */
void sibling_note_address(struct keeper *keeper, const struct kernel_address *address);
void sibling_note_link(struct keeper *keeper, const struct kernel_link *link, bool gone);
bool sibling_has_mac(const struct keeper *keeper, const uint8_t *mac);
/* Reports new MAC addresses of sibling interfaces, and virtual MAC addresses, to the engine. */
void sibling_report_macs(struct keeper *keeper);
