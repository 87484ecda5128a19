// SPDX-License-Identifier: MIT
/* ARP and neighbour discovery for the addresses of VIPs. */
#pragma once

#include "interfaces.h"

#include "host/frame.h"
#include "host/kernel.h"
#include "ipc/loop.h"
#include "keeper/lookup.h"

/* --- announce.c --- */

/* Sends the next batch of announcements. */
void announce_step(struct keeper *keeper, unsigned vip);

/* --- listen.c --- */

/* The last conflict reported to the engine for one MAC address. */
struct conflict_report {
    uint8_t mac[FRAME_MAC_BYTES];
    bool has_second; /* a second IP address has been reported since then */
    uint16_t index;
    uint64_t reported_ns; /* 0: never */
};

#define LISTEN_SLOTS 4

struct listen {
    struct conflict_report conflicts[VIPS_MAX][LISTEN_SLOTS];
    uint8_t reported_macs[VIPS_MAX][FRAME_MAC_BYTES]; /* interface MACs as last reported */
    uint32_t reported_links[VIPS_MAX];
};

/* Opens any missing sockets on interfaces that are up. */
void listen_open_sockets(struct keeper *keeper);
/* Closes all sockets. Each close() of a packet socket blocks for 10 ms or more. */
void listen_close(struct keeper *keeper);
void listen_close_interface(struct interface *interface);
/* After a reload, closes the sockets whose filter is out of date and resets the rate limits. */
void listen_reconfigure(struct keeper *keeper);
void listen_watch(const struct keeper *keeper, struct loop *loop);
/* Reads received frames, and tells the engine which other hosts use a VIP. */
void listen_read(struct keeper *keeper, const struct loop *loop);
/* Reports changed MAC addresses of the VIPs' interfaces to the engine. */
void listen_report_macs(struct keeper *keeper);

/* --- probe.c --- */

/* How long after a probe a frame can still be its reply. */
#define PROBE_REPLY_NS (500 * NS_PER_MS)

/* Rate limit: counts the frames from other daemons that were accepted since `since_ns`. */
struct link_budget {
    uint64_t since_ns;
    unsigned used;
};

struct probes {
    struct link_budget budgets[VIPS_MAX];
    /* Index of the address that the engine asked to verify, if the VIP's first address was probed
     * in its place; otherwise 0. */
    uint16_t verified_address[VIPS_MAX];
    uint64_t began_ns[VIPS_MAX];      /* time of the oldest outstanding probe */
    uint64_t verify_end_ns[VIPS_MAX]; /* when the pending verification times out */
};

/* Starts probing all addresses of the VIP. */
void probe_start(struct keeper *keeper, unsigned vip);
/* Verifies that the VIP's address `index` is reachable, by sending a single probe for it. */
void probe_start_one(struct keeper *keeper, unsigned vip, uint16_t index);
/* Sends the next batch of probes. */
void probe_step(struct keeper *keeper, unsigned vip);

/* Repeats a verification probe by unicast to the virtual MAC address that replied, because a
 * network may pass the reply yet drop frames to that address. Returns false if no verification was
 * pending. */
bool probe_virtual_mac(struct keeper *keeper, const struct lookup_entry *entry);

/* Broadcasts a link probe, an ARP frame that the daemon of the VIP's holder answers [SPEC R74]. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank);
/* Replies to the link probe of `mac`, if this node may hold the VIP. */
void probe_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac);
/* Broadcasts an echo request, which every node that has a VIP on this link answers. */
void probe_echo(struct keeper *keeper, unsigned vip);

/* Handles an ARP frame that another node's daemon has sent to this one. */
void probe_handle_frame(struct keeper *keeper, struct interface *interface,
                        const struct frame_link *link);

/* --- sibling.c --- */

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
