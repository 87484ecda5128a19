// SPDX-License-Identifier: MIT
/*
 * frame: Ethernet frames that announce or probe an address, as bytes, and the address and MAC in a
 * received one. Pure.
 */
#ifndef HOST_FRAME_H
#define HOST_FRAME_H

#include "conf/conf.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define FRAME_MAC_BYTES 6
#define FRAME_BYTES_MAX 86

struct frame {
    size_t length;
    uint8_t bytes[FRAME_BYTES_MAX];
};

/* Gratuitous ARP as a request: sender and target address are the VIP, target MAC zero, broadcast
 * [RFC 5227 2.3, 3]. Linux neighbours believe it at once. */
void frame_arp_request(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                       struct frame *ret);

/* Gratuitous ARP as a reply, broadcast. The target MAC is the sender's: Linux neighbours ignore any
 * other unasked reply for a second after a change. */
void frame_arp_reply(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                     struct frame *ret);

/* ARP probe: who has the VIP? With sender address zero it changes no neighbour's table
 * [RFC 5227 2.1.1]. */
void frame_arp_probe(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 4],
                     struct frame *ret);

/* Unsolicited neighbour advertisement to all nodes: override, not solicited, with the target's link
 * layer address; `router` as the interface forwards [RFC 4861 4.4, 7.2.6]. */
void frame_advertisement(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 16],
                         bool router, struct frame *ret);

/* Neighbour solicitation from the unspecified address, as in duplicate address detection: the
 * owner's answer goes to all nodes [RFC 4862 5.4.2]. */
void frame_solicitation(const uint8_t mac[static FRAME_MAC_BYTES], const uint8_t vip[static 16],
                        struct frame *ret);

/* Builds an ARP probe or a solicitation, depending on the family of `address`. */
void frame_probe(const uint8_t mac[static FRAME_MAC_BYTES], const struct conf_address *address,
                 struct frame *ret);

/* Sends the frame to one host. For multicast IPv6 inside a unicast frame see RFC 6085. */
void frame_set_destination(struct frame *frame, const uint8_t mac[static FRAME_MAC_BYTES]);
void frame_set_source(struct frame *frame, const uint8_t mac[static FRAME_MAC_BYTES]);

/* Turns an ARP probe into an ordinary request from `address`. */
void frame_set_arp_sender(struct frame *frame, const uint8_t address[static 4]);

/* A broadcast RARP request, which hosts ignore and from which switches learn where `mac` is, as
 * hypervisors send it. `tag` and the interface's `own` MAC address are in its padding, so many
 * bytes behind the Ethernet header. */
#define FRAME_RARP_TAG_AT 28
#define FRAME_RARP_OWN_AT 32
void frame_rarp(const uint8_t mac[static FRAME_MAC_BYTES], uint32_t tag,
                const uint8_t own[static FRAME_MAC_BYTES], struct frame *ret);

/* What daemons say to each other on the link of a VIP [SPEC R74]. The numbers are part of the
 * protocol. */
enum frame_link_kind {
    FRAME_LINK_PROBE = 1,
    FRAME_LINK_REPLY,
    FRAME_LINK_NEIGHBOUR_REQUEST,
    FRAME_LINK_NEIGHBOUR_REPLY,
};

struct frame_link {
    enum frame_link_kind kind;
    uint8_t rank;                 /* FRAME_LINK_PROBE */
    uint32_t vip;                 /* id of its name */
    uint8_t mac[FRAME_MAC_BYTES]; /* of the sender */
    uint8_t target[4];            /* an IPv4 address of the VIP, or zero */
    uint8_t neighbour[4];         /* FRAME_LINK_NEIGHBOUR_REPLY */
    uint8_t neighbour_mac[FRAME_MAC_BYTES];
};

/* Builds a broadcast ARP probe whose padding carries `link`. Other hosts ignore the padding. */
void frame_link(const struct frame_link *link, struct frame *ret);

/* Parses such a frame. False: it is none, or of an unknown kind. */
bool frame_parse_link(const uint8_t *bytes, size_t length, struct frame_link *ret);

/* The binding of an IP address to a MAC address. */
struct frame_binding {
    struct conf_address address;
    uint8_t mac[FRAME_MAC_BYTES];
    uint8_t source[FRAME_MAC_BYTES]; /* of the Ethernet frame */
    bool may_answer_probe;           /* addressed like a reply to a probe */
    bool is_by_proxy;                /* IPv6: the override flag is clear [RFC 4861 7.2.8] */
};

/* Extracts the sender of an ARP packet [RFC 5227 2.1.1] or the target of a neighbour advertisement.
 * Returns false for other or malformed frames. */
bool frame_parse(const uint8_t *bytes, size_t length, struct frame_binding *ret);

#endif
