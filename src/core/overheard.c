// SPDX-License-Identifier: MIT
/*
 * overheard: beacons that reached the host, but maybe not its sockets [SPEC J14]. A stateful
 * firewall lets a peer in once this node has sent to it, which listed nodes do unasked. An
 * overheard beacon tells an open node where to send, and has no other effect: whether the two meet
 * is still up to the firewall.
 */
#include "overheard.h"

#include "admission.h"
#include "contact.h"
#include "roster.h"
#include "state.h"

/* Between two calls to one host. Two hosts that drop each other's calls overhear them too, and
 * would call each other for ever without this pause. */
#define PAUSE_NS (250 * NS_PER_MS)

static bool was_received(const struct discovery *discovery, const struct beacon *beacon)
{
    for (unsigned i = 0; i < DISCOVERY_COUNTERS_MAX; i++) {
        const struct discovery_counter *counter = &discovery->counters[i];
        if (counter->incarnation == beacon->incarnation) {
            return beacon->counter <= counter->counter;
        }
    }
    return false;
}

/* Heartbeats keep the firewall open for such a sender. */
static bool is_live_peer(const struct discovery *discovery, const struct beacon *beacon)
{
    int at = roster_find(discovery, beacon->sender.id);
    return at >= 0 && roster_runs(discovery, beacon->sender.id, beacon->incarnation) &&
           (discovery->peers[at].is_listed ||
            contact_has_same_addresses(&discovery->peers[at].contact, &beacon->sender));
}

/* Returns the entry of that place, or else the one that was called longest ago. */
static struct discovery_overheard *find_slot(struct discovery *discovery, uint64_t place)
{
    struct discovery_overheard *oldest = &discovery->overheard[0];
    for (unsigned i = 0; i < NODES_MAX; i++) {
        struct discovery_overheard *slot = &discovery->overheard[i];
        if (slot->place == place) {
            return slot;
        }
        oldest = mono_before(slot->next, oldest->next) ? slot : oldest;
    }
    return oldest;
}

void overheard_take(struct discovery *discovery, const struct beacon *beacon)
{
    if (!discovery->is_open || beacon->incarnation == discovery->core->config.incarnation ||
        was_received(discovery, beacon) || is_live_peer(discovery, beacon)) {
        return;
    }
    const uint64_t place = contact_place_hash(&beacon->sender);
    struct discovery_overheard *slot = find_slot(discovery, place);
    const bool is_replay =
        slot->incarnation == beacon->incarnation && beacon->counter <= slot->counter;
    if (is_replay || !mono_reached(discovery->now, slot->next)) {
        return;
    }
    *slot = (struct discovery_overheard){place, beacon->incarnation, beacon->counter,
                                         mono_add(discovery->now, PAUSE_NS)};
    admission_send(discovery, &beacon->sender)->asks = true;
}
