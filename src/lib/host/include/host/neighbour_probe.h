// SPDX-License-Identifier: MIT
/*
 * neighbour_probe: finds out whether a host itself replies. A switch may answer a broadcast from
 * its cache although the host is unreachable, so the probes are unicasts, and a broadcast only
 * looks for a new MAC address [SPEC R160, RFC 1122 2.3.2.1]. Does no I/O.
 */
#pragma once

#include "host/frame.h"

struct neighbour_probe {
    struct conf_address address;
    uint8_t mac[FRAME_MAC_BYTES];
    bool has_mac;
    bool was_broadcast;          /* the last probe */
    bool answers_only_broadcast; /* unicasts went unanswered, but the last broadcast did not */
    unsigned misses;             /* consecutive unanswered probes */
};

/* Sets the host to probe. If it is a new one, `mac` is its MAC address, or NULL if unknown. */
void neighbour_probe_aim(struct neighbour_probe *probe, const struct conf_address *address,
                         const uint8_t *mac);

/* Counts a probe, and returns its destination, or NULL for a broadcast. */
const uint8_t *neighbour_probe_next(struct neighbour_probe *probe);

/* Notes that the caller broadcasts a probe out of turn. */
void neighbour_probe_note_broadcast(struct neighbour_probe *probe);

/* Notes any received frame. Returns false unless it is the host's, and no mere confirmation of the
 * known MAC address after a broadcast. */
bool neighbour_probe_note(struct neighbour_probe *probe, const struct frame_binding *binding);
