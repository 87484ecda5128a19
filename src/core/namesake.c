// SPDX-License-Identifier: MIT
/*
 * namesake: two running hosts with one name. One of them keeps it. The other yields, and does not
 * use the name again until the cluster has forgotten the first, so a reboot of the first changes
 * nothing. It serves only while it hears no other host. The caller may give a host that yields
 * another name [SPEC J7, J20].
 *
 * Only a beacon of the other host makes a node yield. A third node also refuses a host that has
 * moved to another address, until it misses the host at the old one.
 */
#include "namesake.h"

#include "contact.h"
#include "own.h"
#include "roster.h"

/* Two hosts may refuse each other while their beacons cross. */
#define SETTLED_NS (250 * NS_PER_MS)
/* Three calls in a row have had no reply. */
#define DESERTED_NS (7 * NS_PER_S)

bool namesake_is_disowned(const struct discovery *discovery)
{
    return discovery->refusal.why == REFUSAL_NAME &&
           discovery->refusal.other.id != discovery->self.id;
}

bool namesake_is_established(const struct discovery *discovery)
{
    return !discovery->yields && !namesake_is_disowned(discovery) &&
           ((own_holdings(discovery->core) != 0 && !discovery->is_copy) ||
            !roster_is_alone(discovery));
}

bool namesake_keeps_name(const struct discovery *discovery, const struct beacon *beacon)
{
    bool is_established = namesake_is_established(discovery);
    if (discovery->yields || (beacon->flags & BEACON_YIELDS) != 0) {
        return !discovery->yields;
    }
    if (is_established != ((beacon->flags & BEACON_ESTABLISHED) != 0)) {
        return is_established;
    }
    return discovery->core->config.incarnation > beacon->incarnation;
}

static bool has_lost(const struct discovery *discovery, const struct beacon *beacon)
{
    const struct discovery_refusal *refusal = &discovery->refusal;
    return beacon->sender.id == discovery->self.id && beacon->refusal == REFUSAL_NAME &&
           !contact_shares_address(&beacon->sender, &discovery->self) &&
           !namesake_keeps_name(discovery, beacon) &&
           (roster_is_alone(discovery) || namesake_is_disowned(discovery)) &&
           mono_elapsed(discovery->now, refusal->since) >= SETTLED_NS;
}

static bool frees_name(const struct discovery *discovery, const struct beacon *beacon)
{
    for (unsigned i = 0; i < beacon->tombstone_count; i++) {
        if (beacon->tombstones[i].id == discovery->self.id) {
            return true;
        }
    }
    return false;
}

static void stop_yielding(struct discovery *discovery)
{
    discovery->yields = false;
    discovery->refusal.why = REFUSAL_NONE;
}

void namesake_take(struct discovery *discovery, const struct beacon *beacon)
{
    discovery->accompanied = discovery->now;
    if (!discovery->yields) {
        discovery->yields = discovery->may_yield && has_lost(discovery, beacon);
    } else if (frees_name(discovery, beacon)) {
        stop_yielding(discovery);
    }
}

void namesake_take_yielding(struct discovery *discovery, const struct beacon *beacon)
{
    if (beacon->incarnation > discovery->core->config.incarnation) {
        discovery->accompanied = discovery->now;
    }
}

bool namesake_stands_in(const struct discovery *discovery)
{
    return discovery->yields && roster_is_alone(discovery) &&
           mono_elapsed(discovery->now, discovery->accompanied) > DESERTED_NS;
}

void namesake_init(struct discovery *discovery, const struct discovery_config *config)
{
    discovery->accompanied = discovery->now;
    discovery->may_yield = config->may_yield;
    discovery->is_copy = config->is_copy;
    discovery->yields = config->may_yield && config->has_yielded;
    discovery->refusal.why = discovery->yields ? REFUSAL_NAME : REFUSAL_NONE;
}

bool namesake_configure(struct discovery *discovery, const struct discovery_config *config)
{
    bool is_renamed = config->self.id != discovery->self.id;
    discovery->may_yield = config->may_yield;
    discovery->is_copy = config->is_copy;
    if (is_renamed || (discovery->yields && !config->may_yield)) {
        stop_yielding(discovery);
        discovery->key[0]++; /* refusals of the former name that are under way are not fresh */
    }
    return is_renamed;
}
