// SPDX-License-Identifier: MIT
/*
 * neighbour_probe: finds out whether a host itself replies. A switch may answer a broadcast from
 * its cache although the host is unreachable, so the probes are unicasts, and a broadcast only
 * looks for a new MAC address [SPEC R160, RFC 1122 2.3.2.1]. Does no I/O; the time is a parameter.
 */
#pragma once

#include "common/span.h"
#include "host/frame.h"

/* A frame counts as the reply to a unicast for this long. */
#define NEIGHBOUR_PROBE_REPLY_NS (100 * NS_PER_MS)

struct neighbour_probe {
    struct conf_address address;
    uint8_t mac[FRAME_MAC_BYTES];
    bool has_mac;
    bool was_broadcast;          /* the last probe was a broadcast */
    bool answers_only_broadcast; /* unicasts went unanswered, but the last broadcast did not */
    unsigned misses;             /* consecutive unanswered probes */
    unsigned confirmations;      /* consecutive replies to neighbour_probe_confirm() */
    uint64_t confirming_ns;      /* when that probe was last sent; 0 once it is answered */
};

/* Sets the host to probe. If it is a new one, `mac` is its MAC address, or nullptr if unknown. */
void neighbour_probe_aim(struct neighbour_probe *probe, const struct conf_address *address,
                         const uint8_t *mac);

/* Counts a probe, and returns its destination, or nullptr for a broadcast. */
const uint8_t *neighbour_probe_next(struct neighbour_probe *probe);

/* Does the same for a caller that cannot afford an unanswered probe. Some hosts ignore unicasts, so
 * the probe is a broadcast until the host has answered several, and again after a miss. */
const uint8_t *neighbour_probe_next_cautiously(struct neighbour_probe *probe);

/* Counts the probe that confirms a reply to a broadcast, and returns its destination. */
const uint8_t *neighbour_probe_confirm(struct neighbour_probe *probe, uint64_t now_ns);

/* Notes that the caller broadcasts a probe out of turn. */
void neighbour_probe_note_broadcast(struct neighbour_probe *probe);

/* Notes any received frame, and returns true if it shows that the host is there. After a broadcast,
 * only a frame with a new MAC address does. */
bool neighbour_probe_note(struct neighbour_probe *probe, const struct frame_binding *binding,
                          uint64_t now_ns);
