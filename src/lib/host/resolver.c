// SPDX-License-Identifier: MIT
#include "host/resolver.h"

#include <string.h>

/* Of the probes for a silent host, one in this many is a broadcast. */
#define BROADCAST_EVERY 3U

void resolver_aim(struct resolver *resolver, const struct conf_address *address, const uint8_t *mac)
{
    if (conf_address_equal(&resolver->address, address))
        return;
    *resolver = (struct resolver){.address = *address, .has_mac = mac != NULL};
    if (mac != NULL)
        memcpy(resolver->mac, mac, FRAME_MAC_BYTES);
}

void resolver_note_broadcast(struct resolver *resolver)
{
    resolver->was_broadcast = true;
    resolver->answers_only_broadcast = false;
}

const uint8_t *resolver_next(struct resolver *resolver)
{
    resolver->misses++;
    resolver->was_broadcast = false;
    if (!resolver->has_mac || resolver->misses % BROADCAST_EVERY == 0)
        resolver_note_broadcast(resolver);
    return resolver->was_broadcast ? NULL : resolver->mac;
}

bool resolver_note(struct resolver *resolver, const struct frame_binding *binding)
{
    if (!conf_address_equal(&resolver->address, &binding->address))
        return false;
    const bool is_new =
        !resolver->has_mac || memcmp(resolver->mac, binding->mac, FRAME_MAC_BYTES) != 0;

    memcpy(resolver->mac, binding->mac, FRAME_MAC_BYTES);
    resolver->has_mac = true;
    if (is_new || frame_may_be_reply(binding)) {
        resolver->misses = 0;
        resolver->answers_only_broadcast = resolver->was_broadcast && !is_new;
    }
    return is_new || !resolver->was_broadcast;
}
