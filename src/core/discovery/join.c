// SPDX-License-Identifier: MIT
/*
 * join: tracks the seeds (addresses to contact in order to join), and which have replied [SPEC
 * J15]. A seed may be any address of a host, so a reply is matched to its seed by a tag in the
 * nonce, not by the sender's addresses.
 */
#include "base/random.h"
#include "discovery/discovery_private.h"

/* Returns the nonce tag for a seed. It is never 0, the tag of all other beacons. */
static uint16_t tag_of(const struct discovery *discovery, const struct ip_address *address)
{
    uint64_t words[2];
    __builtin_memcpy(words, address->bytes, sizeof words);
    uint64_t hash = random_siphash(discovery->key, words[0]);
    hash = random_siphash(discovery->key, hash ^ words[1]);
    return (uint16_t)(2 + 2 * (hash % (NONCE_TAG_BITS / 2)));
}

static bool is_live_address(const struct discovery *discovery, const struct ip_address *address)
{
    const struct contact host = {.address_count = 1, .addresses = {*address}};
    return roster_has_live_address(discovery, &host);
}

/* Is it the address of a node that has replied, possibly before this node started? */
static bool has_replied_before(const struct discovery *discovery, const struct ip_address *address)
{
    for (int i = 0; i < discovery->peer_count; i++) {
        const struct discovery_peer *peer = &discovery->peers[i];
        if (contact_has_address(&peer->contact, address) &&
            (!peer->is_listed || roster_is_live(discovery, peer->contact.id)))
            return true;
    }
    return false;
}

static const struct discovery_seed *find_seed(const struct discovery *discovery,
                                              const struct ip_address *address)
{
    for (unsigned i = 0; i < discovery->seed_count; i++)
        if (contact_address_is_same(address, &discovery->seeds[i].address))
            return &discovery->seeds[i];
    return nullptr;
}

bool join_set_seeds(struct discovery *discovery, const struct discovery_seeds *seeds)
{
    struct discovery_seed next[DISCOVERY_SEEDS_MAX];
    bool is_change = false;
    ASSERT(seeds->count <= DISCOVERY_SEEDS_MAX && seeds->join_count <= seeds->count);
    for (unsigned i = 0; i < seeds->count; i++) {
        const struct ip_address *address = &seeds->addresses[i];
        const struct discovery_seed *known = find_seed(discovery, address);
        next[i] = (struct discovery_seed){.address = *address,
                                          .state = known != nullptr ? known->state : SEED_SILENT,
                                          .tag = tag_of(discovery, address)};
        is_change |= known == nullptr && !is_live_address(discovery, address);
    }
    __builtin_memcpy(discovery->seeds, next, seeds->count * sizeof next[0]);
    discovery->seed_count = seeds->count;
    discovery->join.count = seeds->join_count;
    discovery->join.unresolved = seeds->unresolved;
    join_update(discovery);
    return is_change;
}

void join_contact_seeds(struct discovery *discovery)
{
    for (unsigned i = 0; i < discovery->seed_count; i++) {
        const struct discovery_seed *seed = &discovery->seeds[i];
        if (!is_live_address(discovery, &seed->address)) {
            const struct contact to = {.address_count = 1, .addresses = {seed->address}};
            struct discovery_send *send = admission_send(discovery, &to);
            send->tag = seed->tag;
            send->wants_reply =
                seed->state != SEED_ANSWERED; /* a live peer replies only on request */
        }
    }
}

/* Sends the reply to the seed address too, because the addresses that the host advertises may be
 * unreachable until it has admitted this node [SPEC J6]. */
static void copy_reply(struct discovery *discovery, const struct beacon *beacon,
                       const struct discovery_seed *seed)
{
    const struct discovery_actions *actions = discovery->actions;
    if (actions->send_count == 0 || contact_has_address(&beacon->sender, &seed->address) ||
        actions->sends[actions->send_count - 1].reply_nonce != beacon->nonce)
        return;
    struct discovery_send copy = actions->sends[actions->send_count - 1];
    copy.address_count = 1;
    copy.addresses[0] = seed->address;
    *admission_send(discovery, nullptr) = copy;
}

void join_note_beacon(struct discovery *discovery, const struct beacon *beacon)
{
    const bool is_own = beacon->incarnation == discovery->core->config.incarnation;
    const uint64_t tag = (is_own ? beacon->nonce : beacon->reply_nonce) & NONCE_TAG_BITS;
    for (unsigned i = 0; tag != 0 && i < discovery->seed_count; i++) {
        struct discovery_seed *seed = &discovery->seeds[i];
        if (seed->tag != tag)
            continue;
        if (seed->state != SEED_ANSWERED) {
            seed->state = is_own ? SEED_SELF : SEED_ANSWERED;
            join_update(discovery);
        }
        copy_reply(discovery, beacon, seed);
    }
}

void join_update(struct discovery *discovery)
{
    struct discovery_join *join = &discovery->join;
    bool has_answer = false;
    bool has_silence = join->unresolved > 0;
    for (unsigned i = 0; i < join->count; i++) {
        struct discovery_seed *seed = &discovery->seeds[i];
        if (seed->state == SEED_SILENT && contact_has_address(&discovery->self, &seed->address))
            seed->state = SEED_SELF;
        else if (seed->state == SEED_SILENT && has_replied_before(discovery, &seed->address))
            seed->state = SEED_ANSWERED;
        has_answer |= seed->state == SEED_ANSWERED;
        has_silence |= seed->state == SEED_SILENT;
    }
    if (!join->is_silent)
        join->silent_since = discovery->now;
    join->is_silent = has_silence && !has_answer;
}
