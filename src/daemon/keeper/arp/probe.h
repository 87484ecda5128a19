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
    uint64_t sent_ns[VIPS_MAX];             /* time of the newest probe; 0: none */
    uint64_t proxy_end_ns[VIPS_MAX];        /* until then, a reply may be an unknown proxy's */
    bool is_unanswered[VIPS_MAX];           /* the last verification has had no reply */
    uint8_t attempt[VIPS_MAX];              /* of the last duplicate test or verification */
    bool needs_unicast[CONF_ADDRESSES_MAX]; /* see probe_confirm() */
};

/* Starts probing all addresses of the VIP. */
void probe_start(struct keeper *keeper, unsigned vip);
/* Verifies that the VIP's address `index` is reachable, by sending a single probe for it. */
void probe_start_one(struct keeper *keeper, unsigned vip, uint16_t index);
/* Sends the next batch of probes. */
void probe_step(struct keeper *keeper, unsigned vip);

/* Probes a silent holder at `mac`, or all hosts if that is zero. The holder's kernel answers, and
 * in mode available so does its daemon [SPEC R49, R74]. */
void probe_link(struct keeper *keeper, unsigned vip, uint8_t rank, const uint8_t *mac);

/* True while a frame can be the reply to a probe for the VIP. */
bool probe_is_pending(const struct keeper *keeper, unsigned vip);
/*
 * Returns true if the reply proves too little to count, and then repeats the probe by unicast. A
 * network may pass the reply from a virtual MAC address, yet drop frames to it. And a switch's
 * cache or a proxy may answer an ordinary duplicate test, which would keep a free address from
 * being claimed.
 */
bool probe_confirm(struct keeper *keeper, const struct lookup_entry *entry,
                   const struct frame_binding *reply);
/* Notes that some host has answered for the VIP. */
void probe_note_reply(struct keeper *keeper, unsigned vip);
