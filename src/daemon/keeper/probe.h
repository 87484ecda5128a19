// SPDX-License-Identifier: MIT
/*
 * probe: asks which host has each address of the VIP, or one of them; the replies are read like any
 * other frame (listen.c). A link probe also asks the holder's daemon, which only replies while its
 * engine runs [SPEC R74].
 */
#ifndef KEEPER_PROBE_H
#define KEEPER_PROBE_H

#include "interfaces.h"
#include "keeper/lookup.h"

struct keeper;

/* A frame that comes later is not the reply to a probe. */
#define PROBE_REPLY_NS (500 * NS_PER_MS)

/* Link probes and replies that the engine was told of since `since_ns`. */
struct link_budget {
    uint64_t since_ns;
    unsigned used;
};

struct probes {
    struct link_budget budgets[CONF_VIPS_MAX];
    /* The address that the engine asked about, where the VIP's first one was probed in its place;
     * 0: none. */
    uint16_t asked_for[CONF_VIPS_MAX];
    uint64_t began_ns[CONF_VIPS_MAX];      /* the oldest probe that a reply may still belong to */
    uint64_t verify_end_ns[CONF_VIPS_MAX]; /* a verification waits for its reply until then */
};

/* Builds a probe for an address. It has no sender address, so it changes no neighbour's table. */
void probe_fill(const struct interface *interface, const struct conf_address *address,
                struct frame *ret);
/* Starts a round of probes for all addresses of the VIP. */
void probe_start(struct keeper *keeper, unsigned vip);
/* Starts a verification: one probe for the VIP's `index`-th address, if it has so many. */
void probe_start_of(struct keeper *keeper, unsigned vip, uint16_t index);
/* Sends a piece of the round. */
void probe_step(struct keeper *keeper, unsigned vip);

/* Repeats a verification that was answered with the virtual MAC address, to that address alone: a
 * network may pass the reply and drop frames to it. False: no verification was waiting. */
bool probe_virtual_mac(struct keeper *keeper, const struct lookup_entry *entry);

/* Sends a link probe for the VIP [SPEC R74]. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank);
/* Replies to the link probe of `mac`, if this node may hold the VIP. */
void probe_reply(struct keeper *keeper, unsigned vip, const uint8_t *mac);
/* Handles a frame of another node's daemon. */
void probe_take(struct keeper *keeper, struct interface *interface, const struct frame_link *link);

#endif
