// SPDX-License-Identifier: MIT
/* probe: finds out which host has the addresses of a VIP. */
#pragma once

#include "base/lookup.h"

#include "common/span.h"
#include "host/frame.h"

struct keeper;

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
