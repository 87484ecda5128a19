// SPDX-License-Identifier: MIT
/* ARP and neighbour discovery for the addresses of VIPs. */
#pragma once

#include "base/interfaces.h"

#include "base/lookup.h"
#include "base/vip.h"
#include "host/frame.h"
#include "host/kernel.h"
#include "ipc/loop.h"

/* --- announce.c --- */

/* Starts an announcement of one address, or of ALL_ADDRESSES. */
void announce_start(struct vip *vip, uint16_t index);
/* Starts a quick repeat of the last announcement. */
void announce_repeat(struct vip *vip);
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
    uint16_t reported_ports[VIPS_MAX];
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
/* Reports changes of the VIPs' interfaces to the engine; see IPC_MAC. */
void listen_report_macs(struct keeper *keeper);

/* --- probe.c --- */

/* How long after a probe a frame can still be its reply. */
#define PROBE_REPLY_NS (500 * NS_PER_MS)

struct probes {
    /* Index of the address that the engine asked to verify, if the VIP's first address was probed
     * in its place; otherwise 0. */
    uint16_t verified_address[VIPS_MAX];
    uint64_t began_ns[VIPS_MAX];            /* time of the oldest outstanding probe */
    uint64_t reply_end_ns[VIPS_MAX];        /* when the newest probe times out */
    bool is_unanswered[VIPS_MAX];           /* the last verification */
    bool tries_second_form[VIPS_MAX];       /* the last verification did [SPEC R160] */
    bool needs_unicast[CONF_ADDRESSES_MAX]; /* see probe_confirm() */
};

/* Starts probing all addresses of the VIP. */
void probe_start(struct keeper *keeper, unsigned vip);
/* Verifies that the VIP's address `index` is reachable, by sending a single probe for it. */
void probe_start_one(struct keeper *keeper, unsigned vip, uint16_t index);
/* Sends the next batch of probes. */
void probe_step(struct keeper *keeper, unsigned vip);

/* Sends a link probe to `mac`, or to all hosts if that is zero. The daemon of the VIP's holder
 * answers it, and so does its kernel [SPEC R74]. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank, const uint8_t *mac);

/* True while a frame can be the reply to a probe for the VIP. */
bool probe_is_pending(const struct keeper *keeper, unsigned vip);
/*
 * Repeats a probe by unicast if its first reply proves too little, and then returns true. A network
 * may pass the reply from a virtual MAC address, yet drop frames to it. And a switch may answer an
 * ordinary duplicate test from its cache, which would keep a free address from being claimed.
 */
bool probe_confirm(struct keeper *keeper, const struct lookup_entry *entry,
                   const struct frame_binding *reply);
/* Notes that some host has answered for the VIP. */
void probe_note_reply(struct keeper *keeper, unsigned vip);

/* --- link_frames.c --- */

/* Rate limit: counts the frames from other daemons that were accepted since `since_ns`. */
struct link_budget {
    uint64_t since_ns;
    unsigned used;
};

/* Sends `link` to `to`, or broadcasts it if `to` is NULL. */
void link_frames_send(struct keeper *keeper, unsigned vip, struct frame_link link,
                      const uint8_t *to);
/* Replies to the link probe of `mac`, if this node may hold the VIP. */
void link_frames_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac);
/* Broadcasts an echo request, which every node that has a VIP on this link answers. */
void link_frames_echo(struct keeper *keeper, unsigned vip);
/* Sends the echo requests that are due to test the ports [SPEC R161]. */
void link_frames_test_ports(struct keeper *keeper);
uint64_t link_frames_next_ns(const struct keeper *keeper);
/* Handles a frame from another node's daemon. */
void link_frames_handle(struct keeper *keeper, struct interface *interface,
                        const struct frame_link *link);

/* --- proxy_arp.c --- */

/* Classifies the host `mac`, which claims a VIP's address in `binding`. May send probes that help
 * classify the gateway's next frame. */
enum ipc_frame proxy_arp_classify(struct keeper *keeper, unsigned vip,
                                  const struct frame_binding *binding, const uint8_t *mac);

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
