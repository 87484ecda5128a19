// SPDX-License-Identifier: MIT
/* roster: the nodes that the cluster should have, and those that it has forgotten. */
#include "discovery/discovery_private.h"
#include "election/election.h"
#include "membership/members.h"

const char *refusal_name(enum refusal refusal)
{
    static const char names[REFUSAL_COUNT][9] = {"none", "unlisted", "full", "name"};
    return names[refusal];
}

unsigned beacon_contact_bytes(const struct contact *contact)
{
    /* Two array headers, the name's header, the priority and the swarm key. */
    unsigned bytes = 2 + 2 + 2 + 9;
    for (unsigned i = 0; contact->name[i] != '\0'; i++)
        bytes++;
    for (unsigned i = 0; i < contact->address_count; i++)
        bytes += 2U + contact->addresses[i].length;
    return bytes;
}

bool contact_address_is_same(const struct ip_address *a, const struct ip_address *b)
{
    return a->length == b->length && __builtin_memcmp(a->bytes, b->bytes, a->length) == 0;
}

bool contact_has_address(const struct contact *contact, const struct ip_address *address)
{
    for (unsigned i = 0; i < contact->address_count; i++)
        if (contact_address_is_same(&contact->addresses[i], address))
            return true;
    return false;
}

bool contact_shares_address(const struct contact *a, const struct contact *b)
{
    for (unsigned i = 0; i < a->address_count; i++)
        if (contact_has_address(b, &a->addresses[i]))
            return true;
    return false;
}

bool contact_has_same_addresses(const struct contact *a, const struct contact *b)
{
    bool same = a->address_count == b->address_count;
    for (unsigned i = 0; same && i < a->address_count; i++)
        same = contact_address_is_same(&a->addresses[i], &b->addresses[i]);
    return same;
}

bool contact_has_same_name(const struct contact *a, const struct contact *b)
{
    return __builtin_memcmp(a->name, b->name, sizeof a->name) == 0;
}

uint64_t contact_address_hash(const struct contact *contact)
{
    uint64_t hash = election_mix(contact->id);
    for (unsigned i = 0; i < contact->address_count; i++) {
        const struct ip_address *address = &contact->addresses[i];
        for (unsigned at = 0; at < address->length; at++)
            hash = election_mix(hash + address->bytes[at]);
    }
    return hash;
}

uint64_t contact_hash(const struct contact *contact)
{
    return election_mix(election_mix(contact_address_hash(contact) + contact->priority) ^
                        contact->swarm_key);
}

#define JOINING_NS       (2 * NS_PER_S)
#define TOMBSTONE_FIRM_S 10U
/* A sign of life counts until the fourth test of the links is sent, so three may go unanswered. */
#define SHOWN_TESTS 4U
/* A duplicate node sends a beacon every 2 s, and some may be lost. */
#define DUPLICATE_GONE_NS (7 * NS_PER_S)

struct discovery_notice *roster_report(struct discovery *discovery, enum discovery_notice_kind kind,
                                       const struct contact *contact)
{
    struct discovery_actions *actions = discovery->actions;
    ASSERT(actions->notice_count < DISCOVERY_NOTICES_MAX);
    actions->notices[actions->notice_count] =
        (struct discovery_notice){kind, REFUSAL_NONE, *contact};
    return &actions->notices[actions->notice_count++];
}

int roster_find(const struct discovery *discovery, uint32_t id)
{
    for (int i = 0; i < discovery->peer_count; i++)
        if (discovery->peers[i].contact.id == id)
            return i;
    return -1;
}

enum member_state roster_state(const struct discovery *discovery, uint32_t id)
{
    uint8_t node = core_node_index(discovery->core, id);
    return node == NODE_NONE ? MEMBER_UNKNOWN : discovery->core->members[node].state;
}

bool roster_is_live(const struct discovery *discovery, uint32_t id)
{
    uint8_t node = core_node_index(discovery->core, id);
    return node != NODE_NONE && members_is_live(discovery->core, node);
}

bool roster_is_running(const struct discovery *discovery, uint32_t id, uint64_t incarnation)
{
    const struct core *core = discovery->core;
    return roster_is_live(discovery, id) &&
           core->members[core_node_index(core, id)].incarnation == incarnation;
}

bool roster_is_joining(const struct discovery *discovery, const struct discovery_peer *peer)
{
    const struct core *core = discovery->core;
    uint8_t node = core_node_index(core, peer->contact.id);
    if (node != NODE_NONE && core_incarnation_is_dead(core, node, peer->incarnation))
        return false;
    return peer->is_joining && mono_elapsed(discovery->now, peer->seen) < JOINING_NS;
}

/* A duplicate node replies under the same name, and waits for the name's owner to be forgotten. */
void roster_note_shown(struct discovery_peer *peer, struct mono at)
{
    const bool has_duplicate = is_recent(at, peer->duplicate_heard, DUPLICATE_GONE_NS);
    if (mono_before(peer->shown, at) && !has_duplicate) {
        peer->shown = at;
        peer->tests_left = SHOWN_TESTS;
    }
}

bool roster_runs_unheard(const struct discovery *discovery, const struct discovery_peer *peer)
{
    const uint8_t node = core_node_index(discovery->core, peer->contact.id);
    return peer->tests_left > 0 && node != NODE_NONE &&
           mono_before(discovery->core->members[node].heard, peer->shown);
}

/* Only a run that has met this node is a danger. Any other probes before it claims [SPEC R66]. */
bool roster_is_contender(const struct discovery *discovery, const struct discovery_peer *peer)
{
    return roster_state(discovery, peer->contact.id) == MEMBER_DEAD &&
           roster_runs_unheard(discovery, peer);
}

bool roster_is_alone(const struct discovery *discovery)
{
    for (int i = 0; i < discovery->peer_count; i++)
        if (roster_is_live(discovery, discovery->peers[i].contact.id))
            return false;
    return true;
}

bool roster_is_full(const struct discovery *discovery)
{
    return discovery->peer_count == NODES_MAX - 1;
}

uint32_t roster_digest(const struct discovery *discovery)
{
    uint64_t sum = contact_address_hash(&discovery->self);
    for (int i = 0; i < discovery->peer_count; i++) {
        const struct contact *contact = &discovery->peers[i].contact;
        sum += roster_is_live(discovery, contact->id) ? contact_address_hash(contact) : 0;
    }
    for (unsigned i = 0; i < TOMBSTONES_MAX; i++)
        sum += election_mix((uint64_t)discovery->tombstones[i].id << 32); /* a free slot adds 0 */
    return (uint32_t)sum;
}

bool roster_is_configured(const struct discovery *discovery)
{
    uint64_t sum = 0;
    for (int i = 0; i < discovery->peer_count; i++)
        sum += discovery->peers[i].is_listed ? 0 : contact_hash(&discovery->peers[i].contact);
    return sum == discovery->configured;
}

static struct discovery_tombstone *find_tombstone(struct discovery *discovery, uint32_t id)
{
    for (unsigned i = 0; i < TOMBSTONES_MAX; i++)
        if (discovery->tombstones[i].id == id)
            return &discovery->tombstones[i];
    return nullptr;
}

static void clear_tombstone(struct discovery *discovery, uint32_t id)
{
    struct discovery_tombstone *tombstone = find_tombstone(discovery, id);
    if (tombstone != nullptr)
        *tombstone = (struct discovery_tombstone){.id = ID_NONE};
}

/* Adds a tombstone (the marker of a forgotten node), evicting the oldest. Ages are sent in whole
 * seconds, rounded up, so that a tombstone never gets younger. */
static void add_tombstone(struct discovery *discovery, uint32_t id, uint32_t age_s)
{
    struct mono expires = mono_add(discovery->now, (TOMBSTONE_LIFE_S - age_s) * NS_PER_S);
    struct discovery_tombstone *tombstone = find_tombstone(discovery, id);
    if (tombstone == nullptr) {
        tombstone = &discovery->tombstones[0];
        for (unsigned i = 1; i < TOMBSTONES_MAX; i++)
            if (mono_before(discovery->tombstones[i].expires, tombstone->expires))
                tombstone = &discovery->tombstones[i];
    }
    if (mono_before(tombstone->expires, expires))
        *tombstone = (struct discovery_tombstone){id, expires};
}

static int find_configured(const struct discovery_config *config, uint32_t id)
{
    for (int i = 0; i < config->peer_count; i++)
        if (config->peers[i].id == id)
            return i;
    return -1;
}

static void remove_peer(struct discovery *discovery, int peer)
{
    discovery->peers[peer] = discovery->peers[--discovery->peer_count];
}

/* Merges a configuration into the roster. The configuration lags behind joins and removals, so it
 * is authoritative only for the nodes that it lists explicitly, not for discovered ones. */
void roster_configure(struct discovery *discovery, const struct discovery_config *config,
                      bool is_first)
{
    for (int i = discovery->peer_count - 1; i >= 0; i--) {
        struct discovery_peer *peer = &discovery->peers[i];
        int at = find_configured(config, peer->contact.id);
        bool is_listed = at >= 0 && (config->listed & BIT(at)) != 0;
        if (is_listed || peer->contact.id == config->self.id ||
            (at < 0 && (peer->is_listed || !config->is_open)))
            remove_peer(discovery, i);
        else if (peer->is_listed)
            *peer = (struct discovery_peer){.contact = config->peers[at], .seen = discovery->now};
    }
    clear_tombstone(discovery, config->self.id); /* this node may have been renamed */
    discovery->configured = 0;
    for (int at = 0; at < config->peer_count; at++) {
        bool is_listed = (config->listed & BIT(at)) != 0;
        discovery->configured += is_listed ? 0 : contact_hash(&config->peers[at]);
        if (!is_listed && !is_first)
            continue;
        for (int i = discovery->peer_count - 1; i >= 0 && roster_is_full(discovery); i--)
            if (find_configured(config, discovery->peers[i].contact.id) < 0)
                remove_peer(discovery, i);
        clear_tombstone(discovery, config->peers[at].id);
        discovery->peers[discovery->peer_count++] = (struct discovery_peer){
            .contact = config->peers[at], .is_listed = is_listed, .seen = discovery->now};
    }
}

void roster_admit(struct discovery *discovery, const struct contact *contact, uint64_t incarnation)
{
    int at = roster_find(discovery, contact->id);
    if (at < 0) {
        ASSERT(!roster_is_full(discovery));
        at = discovery->peer_count++;
        discovery->peers[at] = (struct discovery_peer){.contact = *contact};
        roster_report(discovery, NOTICE_JOINED, contact);
    }
    struct discovery_peer *peer = &discovery->peers[at];
    if (peer->is_listed)
        return;
    if (!contact_has_same_addresses(&peer->contact, contact))
        roster_report(discovery, NOTICE_MOVED, contact);
    peer->contact = *contact;
    peer->incarnation = incarnation;
    peer->is_joining = !roster_is_running(discovery, contact->id, incarnation);
    peer->seen = discovery->now;
    clear_tombstone(discovery, contact->id);
}

static bool may_be_alive(const struct discovery *discovery, const struct discovery_peer *peer)
{
    return roster_is_live(discovery, peer->contact.id) || roster_is_joining(discovery, peer);
}

/* Peers may consider a node alive for a little while after it was forgotten here [SPEC J11]. */
static bool was_just_forgotten(struct discovery *discovery, uint32_t id)
{
    const struct discovery_tombstone *tombstone = find_tombstone(discovery, id);
    return tombstone != nullptr && mono_elapsed(tombstone->expires, discovery->now) >
                                       (TOMBSTONE_LIFE_S - TOMBSTONE_FIRM_S) * NS_PER_S;
}

bool roster_merge_contact(struct discovery *discovery, const struct contact *contact)
{
    int at = roster_find(discovery, contact->id);
    if (contact->id == discovery->self.id || (at < 0 && roster_is_full(discovery)))
        return true;
    if (at >= 0) {
        const struct discovery_peer *peer = &discovery->peers[at];
        if (peer->is_listed || !contact_has_same_name(&peer->contact, contact))
            return true;
        if (may_be_alive(discovery, peer))
            return contact_has_same_addresses(&peer->contact, contact);
    } else if (was_just_forgotten(discovery, contact->id)) {
        return false;
    }
    roster_admit(discovery, contact, 0);
    return true;
}

bool roster_is_forgettable(const struct discovery *discovery, int peer)
{
    const struct discovery_peer *member = &discovery->peers[peer];
    return !member->is_listed && !may_be_alive(discovery, member) &&
           !roster_is_contender(discovery, member);
}

void roster_forget(struct discovery *discovery, int peer, enum discovery_notice_kind why)
{
    roster_report(discovery, why, &discovery->peers[peer].contact);
    add_tombstone(discovery, discovery->peers[peer].contact.id, 0);
    remove_peer(discovery, peer);
}

void roster_merge_tombstone(struct discovery *discovery, const struct tombstone *tombstone)
{
    int at = roster_find(discovery, tombstone->id);
    if (tombstone->id == discovery->self.id || tombstone->age_s >= TOMBSTONE_LIFE_S ||
        (at >= 0 && !roster_is_forgettable(discovery, at)))
        return;
    if (at >= 0) {
        roster_report(discovery, NOTICE_FORGOT_TOMBSTONE, &discovery->peers[at].contact);
        remove_peer(discovery, at);
    }
    add_tombstone(discovery, tombstone->id, tombstone->age_s);
}

void roster_follow_swarm(struct discovery *discovery, const uint64_t *keys, unsigned count)
{
    for (int i = discovery->peer_count - 1; i >= 0 && count > 0; i--) {
        uint64_t key = discovery->peers[i].contact.swarm_key;
        bool is_removed = key != 0 && roster_is_forgettable(discovery, i);
        for (unsigned k = 0; k < count && is_removed; k++)
            is_removed = keys[k] != key;
        if (is_removed)
            roster_forget(discovery, i, NOTICE_FORGOT_SWARM);
    }
}

bool roster_has_live_address(const struct discovery *discovery, const struct contact *contact)
{
    for (int i = 0; i < discovery->peer_count; i++) {
        const struct contact *other = &discovery->peers[i].contact;
        if (contact_shares_address(contact, other) && roster_is_live(discovery, other->id))
            return true;
    }
    return contact_shares_address(contact, &discovery->self);
}

void roster_expire(struct discovery *discovery)
{
    for (int i = discovery->peer_count - 1; i >= 0; i--) {
        struct discovery_peer *peer = &discovery->peers[i];
        if (roster_is_live(discovery, peer->contact.id)) {
            peer->seen = discovery->now;
            peer->is_joining = false;
        } else if (roster_is_forgettable(discovery, i) &&
                   roster_has_live_address(discovery, &peer->contact)) {
            roster_forget(discovery, i, NOTICE_FORGOT_REPLACED);
        }
    }
    for (unsigned i = 0; i < TOMBSTONES_MAX; i++)
        if (mono_reached(discovery->now, discovery->tombstones[i].expires))
            discovery->tombstones[i] = (struct discovery_tombstone){.id = ID_NONE};
}
