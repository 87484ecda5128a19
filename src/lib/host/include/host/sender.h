// SPDX-License-Identifier: MIT
/*
 * sender: decides from which address each ARP or neighbour probe is sent [SPEC R160]. Does no I/O.
 *
 * A probe has one of two forms. The *anonymous* form comes from 0.0.0.0 or ::. Most proxies ignore
 * it, and a host answers it whatever its routes. But port security drops it, and a host that is
 * testing the address for duplicates gives that address up. The *ordinary* form comes from one of
 * this host's own addresses, as the kernel's requests do.
 */
#pragma once

#include "host/frame.h"
#include "host/host.h"

#define SENDER_IPV4_MAX   8
#define SENDER_FRAMES_MAX 2

/* What is known about the switch port [SPEC R161]. */
enum sender_port {
    SENDER_PORT_UNTESTED,
    SENDER_PORT_OPEN,     /* anonymous ARP passes */
    SENDER_PORT_FILTERED, /* only ordinary ARP passes */
};

/* One interface of this host, and the addresses from which it may send. */
struct sender {
    uint8_t mac[FRAME_MAC_BYTES];
    enum sender_port port;
    unsigned ipv4_count;
    struct conf_address ipv4[SENDER_IPV4_MAX];
    struct conf_address ipv6; /* family 0: none */
};

enum sender_purpose {
    SENDER_FOR_VIP,     /* an IPv4 VIP, or the other daemons: anonymous wherever that passes */
    SENDER_FOR_HOST,    /* another host: ordinary wherever that host would answer */
    SENDER_PAST_FILTER, /* ordinary if at all possible */
    SENDER_ANONYMOUS,   /* IPv4 only: a test of whether that form passes */
};

struct sender_probe {
    enum sender_purpose purpose;
    const struct conf_address *target;
    const uint8_t *to; /* a MAC address, or nullptr to ask all hosts */
};

/* Why the keeper probes for a VIP. */
enum sender_occasion {
    SENDER_DUPLICATE_TEST, /* does any host have the address? [SPEC R66, R88] */
    SENDER_VERIFICATION,   /* does the holder reply? [SPEC R86] */
    SENDER_SILENT_HOLDER,  /* does a silent node's kernel still have the address? [SPEC R49] */
    SENDER_CONFIRMATION,   /* does the host that replied also answer a unicast? */
    SENDER_SAMPLE,         /* does that host reply for other addresses too? [SPEC R81] */
};

struct sender_vip_probe {
    enum sender_occasion occasion;
    const struct conf_address *target;
    const uint8_t *to;           /* a MAC address, or nullptr to ask all hosts */
    unsigned attempt;            /* of a duplicate test or verification; the first is 0 */
    bool follows_ordinary_reply; /* for a confirmation or sample */
    bool is_held;                /* this node holds the VIP */
    bool has_virtual_mac;
};

/* One probe, in each of the forms that it needs. */
struct sender_frames {
    unsigned count;
    bool has_ordinary;
    struct frame frames[SENDER_FRAMES_MAX];
};

/* Adds an address of the interface, unless it is unusable or may move to another host. */
void sender_add(struct sender *sender, const struct conf *conf, const struct kernel_address *own);

/* Returns the sender for one of the host's links. Its port is untested. */
struct sender sender_of_link(const struct conf *conf, const struct host *host,
                             const struct kernel_link *link);

/* Returns this host's address for the ordinary form, or nullptr for the anonymous form. */
const struct conf_address *sender_choose(const struct sender *sender, enum sender_purpose purpose,
                                         const struct conf_address *target);

/* Builds a probe, and returns the number of frames: 1, or 0 for an IPv6 host while this one has no
 * address to ask from. */
unsigned sender_build(const struct sender *sender, struct sender_probe probe, struct frame *ret);

/* Builds a probe for the gateway check, which knows nothing about the port. A gateway outside this
 * host's networks is therefore asked in both forms. */
struct sender_frames sender_build_for_gateway(const struct sender *sender,
                                              const struct conf_address *gateway,
                                              const uint8_t *to);

/* Builds a probe for an address of a VIP, or for a sample. It has at least one frame. */
struct sender_frames sender_build_for_vip(const struct sender *sender,
                                          const struct sender_vip_probe *probe);

/* Builds a link frame, in which it fills in `mac` and `sender`. */
void sender_build_link(const struct sender *sender, enum sender_purpose purpose,
                       struct frame_link link, struct frame *ret);
