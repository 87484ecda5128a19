// SPDX-License-Identifier: MIT
#include "host/neighbour_probe.h"

#include <string.h>

/* Of the probes for a silent host, one in this many is a broadcast. */
#define BROADCAST_EVERY 3U

/* One confirmation proves nothing, because the frame may answer a broadcast of the kernel. */
#define CONFIRMATIONS_NEEDED 4U

void neighbour_probe_aim(struct neighbour_probe *probe, const struct conf_address *address,
                         const uint8_t *mac)
{
    if (conf_address_equal(&probe->address, address))
        return;
    *probe = (struct neighbour_probe){.address = *address, .has_mac = mac != nullptr};
    if (mac != nullptr)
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
    return probe->was_broadcast ? nullptr : probe->mac;
}

static bool answers_unicast(const struct neighbour_probe *probe)
{
    return probe->confirmations >= CONFIRMATIONS_NEEDED;
}

const uint8_t *neighbour_probe_next_cautiously(struct neighbour_probe *probe)
{
    probe->has_mac &= answers_unicast(probe); /* so that the reply to the broadcast counts */
    if (probe->has_mac && probe->misses == 0)
        return neighbour_probe_next(probe);
    neighbour_probe_note_broadcast(probe);
    return nullptr;
}

const uint8_t *neighbour_probe_confirm(struct neighbour_probe *probe, uint64_t now_ns)
{
    probe->confirming_ns = now_ns;
    return neighbour_probe_next(probe);
}

/* The count starts again for a new host, and if a confirmation is missed before it is complete. */
static void count_confirmation(struct neighbour_probe *probe, const struct frame_binding *binding,
                               bool is_new, uint64_t now_ns)
{
    const bool is_confirming = probe->confirming_ns != 0;

    if (probe->was_broadcast) {
        if (answers_unicast(probe) ? is_new : is_confirming)
            probe->confirmations = 0;
    } else if (is_confirming && binding->is_solicited &&
               now_ns - probe->confirming_ns < NEIGHBOUR_PROBE_REPLY_NS) {
        probe->confirming_ns = 0;
        probe->confirmations++;
    }
}

bool neighbour_probe_note(struct neighbour_probe *probe, const struct frame_binding *binding,
                          uint64_t now_ns)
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
    count_confirmation(probe, binding, is_new, now_ns);
    return is_new || !probe->was_broadcast;
}
