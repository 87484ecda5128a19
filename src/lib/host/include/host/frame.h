// SPDX-License-Identifier: MIT
/* frame: builds and parses ARP and neighbour discovery frames. Does no I/O; see packet.h. */
#pragma once

#include "conf/conf.h"

#include <stddef.h>
#include <stdint.h>

#define FRAME_MAC_BYTES 6
#define FRAME_BYTES_MAX 86

struct frame {
    size_t length;
    uint8_t bytes[FRAME_BYTES_MAX];
};

/* Builds a gratuitous ARP request, which Linux neighbours accept at once [RFC 5227 2.3, 3]. */
void frame_arp_request(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                       struct frame *ret);

/* Builds a gratuitous ARP reply. Its target MAC address equals the sender's, because Linux ignores
 * other unsolicited replies for a second after an entry has changed. */
void frame_arp_reply(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                     struct frame *ret);

/* Builds an unsolicited neighbour advertisement to all nodes, with the override flag. Set `router`
 * if the interface forwards packets [RFC 4861 4.4, 7.2.6]. */
void frame_advertisement(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 16],
                         bool router, struct frame *ret);

/* An ARP request or neighbour solicitation, as the kernel sends it. Without a sender, it is an ARP
 * probe, which updates no ARP cache [RFC 5227 2.1.1], or a solicitation for duplicate address
 * detection, to which the owner replies to all nodes [RFC 4862 5.4.2]. */
struct frame_request {
    const uint8_t *mac;
    const struct conf_address *sender; /* may be nullptr */
    const struct conf_address *target;
    const uint8_t *to;     /* the target's MAC address, or nullptr to ask all hosts */
    bool is_for_all_nodes; /* IPv6 with a sender: the IP destination is ff02::1 */
};

void frame_request(const struct frame_request *request, struct frame *ret);

bool frame_is_arp(const struct frame *frame);

/* Makes the frame unicast. RFC 6085 allows that for multicast IPv6 packets too. */
void frame_set_destination(struct frame *frame, const uint8_t mac[static FRAME_MAC_BYTES]);
void frame_set_source(struct frame *frame, const uint8_t mac[static FRAME_MAC_BYTES]);

/* Builds a broadcast RARP request, as hypervisors do: hosts ignore it, but switches learn the port
 * of `mac`. The padding carries `tag` and the interface's `own` MAC address, at these offsets from
 * the end of the Ethernet header. */
#define FRAME_RARP_TAG_AT     28
#define FRAME_RARP_OWN_MAC_AT 32
void frame_rarp(const uint8_t mac[static FRAME_MAC_BYTES], uint32_t tag,
                const uint8_t own[static FRAME_MAC_BYTES], struct frame *ret);

/* Messages between daemons on a VIP's link [SPEC R74]. The values are part of the protocol. */
enum frame_link_kind {
    FRAME_LINK_PROBE = 1,
    FRAME_LINK_REPLY,
    FRAME_LINK_NEIGHBOUR_REQUEST,
    FRAME_LINK_NEIGHBOUR_REPLY,
    FRAME_LINK_ECHO_REQUEST,
    FRAME_LINK_ECHO_REPLY,
};

struct frame_link {
    enum frame_link_kind kind;
    uint8_t rank;                 /* a probe's rank; echo reply: 1 if the request was ordinary */
    uint8_t sender[4];            /* the node's own IPv4 address, or zero */
    uint32_t vip;                 /* name_id() of the VIP; in an echo, of the cluster */
    uint8_t mac[FRAME_MAC_BYTES]; /* the sender's MAC address */
    uint8_t target[4];            /* an IPv4 address of the VIP, or zero */
    uint8_t neighbour[4];         /* its IPv4 address; in an echo reply, the sender's node id */
    uint8_t neighbour_mac[FRAME_MAC_BYTES];
};

/* The two bytes that mark such a message, and their offset in the frame. */
#define FRAME_LINK_MAGIC    0x7667 /* "vg" */
#define FRAME_LINK_MAGIC_AT 42

/* Builds a broadcast ARP request whose padding carries `link`. Other hosts ignore the padding. */
void frame_link(const struct frame_link *link, struct frame *ret);

/* Parses a frame built by frame_link(). Returns false for other frames and unknown kinds. */
bool frame_parse_link(const uint8_t *bytes, size_t length, struct frame_link *ret);

/* The binding of an IP address to a MAC address. */
struct frame_binding {
    struct conf_address address;
    uint8_t mac[FRAME_MAC_BYTES];
    uint8_t source[FRAME_MAC_BYTES]; /* Ethernet source address */
    bool may_answer_probe;           /* addressed like a reply to a probe */
    bool is_solicited;               /* a reply that was sent to this host alone */
    bool is_by_proxy;                /* IPv6: the override flag is clear [RFC 4861 7.2.8] */
};

static inline bool frame_may_be_reply(const struct frame_binding *binding)
{
    return binding->is_solicited || binding->may_answer_probe;
}

/* True for the reply to an ordinary request, which caches and proxies answer too. */
static inline bool frame_is_ordinary_reply(const struct frame_binding *binding)
{
    return binding->is_solicited && !binding->may_answer_probe;
}

/* Extracts the sender of an ARP packet [RFC 5227 2.1.1] or the target of a neighbour advertisement.
 * Returns false for other or malformed frames. */
bool frame_parse(const uint8_t *bytes, size_t length, struct frame_binding *ret);
