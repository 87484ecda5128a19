// SPDX-License-Identifier: MIT
#include "host/neighbour_probe.h"

#include <string.h>

/* Of the probes for a silent host, one in this many is a broadcast. */
#define BROADCAST_EVERY 3U

void neighbour_probe_aim(struct neighbour_probe *probe, const struct conf_address *address,
                         const uint8_t *mac)
{
    if (conf_address_equal(&probe->address, address))
        return;
    *probe = (struct neighbour_probe){.address = *address, .has_mac = mac != NULL};
    if (mac != NULL)
        memcpy(probe->mac, mac, FRAME_MAC_BYTES);
}

void neighbour_probe_note_broadcast(struct neighbour_probe *probe)
{
    probe->was_broadcast = true;
    probe->answers_only_broadcast = false;
}

const uint8_t *neighbour_probe_next(struct neighbour_probe *probe)
{
    probe->misses++;
    probe->was_broadcast = false;
    if (!probe->has_mac || probe->misses % BROADCAST_EVERY == 0)
        neighbour_probe_note_broadcast(probe);
    return probe->was_broadcast ? NULL : probe->mac;
}

bool neighbour_probe_note(struct neighbour_probe *probe, const struct frame_binding *binding)
{
    if (!conf_address_equal(&probe->address, &binding->address))
        return false;
    const bool is_new = !probe->has_mac || memcmp(probe->mac, binding->mac, FRAME_MAC_BYTES) != 0;

    memcpy(probe->mac, binding->mac, FRAME_MAC_BYTES);
    probe->has_mac = true;
    if (is_new || frame_may_be_reply(binding)) {
        probe->misses = 0;
        probe->answers_only_broadcast = probe->was_broadcast && !is_new;
    }
    return is_new || !probe->was_broadcast;
}
