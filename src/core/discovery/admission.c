// SPDX-License-Identifier: MIT
/*
 * admission: handles beacons, the packets by which nodes discover each other. To rule out replays,
 * only a beacon that returns a recent nonce of this node can change the roster (the member list).
 */
#include "base/random.h"
#include "discovery/discovery_private.h"
#include "holding/own.h"

/*
 * Duplicate nodes: when two hosts have the same name, one keeps it. The other gives it up
 * ("yields") until the cluster has forgotten the owner, so that rebooting the owner changes
 * nothing. A host that has yielded holds VIPs only while it hears no other host, and the caller may
 * rename it [SPEC J7, J20].
 *
 * Only a beacon from the owner itself makes a node yield, because other nodes also refuse a host
 * that has merely changed its address, until the old address times out.
 */

/* Two hosts may briefly refuse each other while their beacons cross. */
#define REFUSAL_GRACE_NS (250 * NS_PER_MS)
/* Long enough for three consecutive beacons to get no reply. */
#define ALONE_AFTER_NS (7 * NS_PER_S)

/* Does a third node know another host by this node's name? */
static bool is_name_disputed(const struct discovery *discovery)
{
    return discovery->refusal.why == REFUSAL_NAME &&
           discovery->refusal.other.id != discovery->self.id;
}

bool admission_is_established(const struct discovery *discovery)
{
    return !discovery->yields && !is_name_disputed(discovery) &&
           ((own_held_vips(discovery->core) != 0 && !discovery->is_cloned) ||
            !roster_is_alone(discovery));
}

/* Does this node keep its name against a sender with the same name? */
static bool wins_name(const struct discovery *discovery, const struct beacon *beacon)
{
    bool is_established = admission_is_established(discovery);
    if (discovery->yields || (beacon->flags & BEACON_YIELDS) != 0)
        return !discovery->yields;
    if (is_established != ((beacon->flags & BEACON_ESTABLISHED) != 0))
        return is_established;
    return discovery->core->config.incarnation > beacon->incarnation;
}

static bool has_lost_name(const struct discovery *discovery, const struct beacon *beacon)
{
    const struct discovery_refusal *refusal = &discovery->refusal;
    return beacon->sender.id == discovery->self.id && beacon->refusal == REFUSAL_NAME &&
           !contact_shares_address(&beacon->sender, &discovery->self) &&
           !wins_name(discovery, beacon) &&
           (roster_is_alone(discovery) || is_name_disputed(discovery)) &&
           mono_elapsed(discovery->now, refusal->since) >= REFUSAL_GRACE_NS;
}

static bool frees_name(const struct discovery *discovery, const struct beacon *beacon)
{
    for (unsigned i = 0; i < beacon->tombstone_count; i++)
        if (beacon->tombstones[i].id == discovery->self.id)
            return true;
    return false;
}

static void stop_yielding(struct discovery *discovery)
{
    discovery->yields = false;
    discovery->refusal.why = REFUSAL_NONE;
}

/* Gives up or reclaims this node's name after a fresh beacon. Call after note_refusal(). */
static void update_yielding(struct discovery *discovery, const struct beacon *beacon)
{
    discovery->superior_heard = discovery->now;
    if (!discovery->yields)
        discovery->yields = discovery->may_yield && has_lost_name(discovery, beacon);
    else if (frees_name(discovery, beacon))
        stop_yielding(discovery);
}

bool admission_runs_alone(const struct discovery *discovery)
{
    return discovery->yields && roster_is_alone(discovery) &&
           mono_elapsed(discovery->now, discovery->superior_heard) > ALONE_AFTER_NS;
}

void admission_init(struct discovery *discovery, const struct discovery_config *config)
{
    discovery->superior_heard = discovery->now;
    discovery->may_yield = config->may_yield;
    discovery->is_cloned = config->is_cloned;
    discovery->yields = config->may_yield && config->has_yielded;
    discovery->refusal.why = discovery->yields ? REFUSAL_NAME : REFUSAL_NONE;
}

bool admission_configure(struct discovery *discovery, const struct discovery_config *config)
{
    bool is_renamed = config->self.id != discovery->self.id;
    discovery->may_yield = config->may_yield;
    discovery->is_cloned = config->is_cloned;
    if (is_renamed || (discovery->yields && !config->may_yield)) {
        stop_yielding(discovery);
        discovery->key[0]++; /* invalidates pending refusals of the old name */
    }
    return is_renamed;
}

/* A nonce is sent for this long, and accepted for as long again. */
#define NONCE_LIFE_NS NS_PER_S
/* Rate limit for replies to beacons that lack a recent nonce of this node: 500 per second, in
 * bursts of 250 [SPEC J6]. */
#define REPLY_COST_NS  (2 * NS_PER_MS)
#define REPLY_BURST_NS (500 * NS_PER_MS)
/* How long a refusal is remembered. A refused node retries every 2 s. */
#define REFUSAL_LIFE_NS (7 * NS_PER_S)

static uint64_t nonce_of(const struct discovery *discovery, uint64_t period)
{
    return (random_siphash(discovery->key, period) & ~NONCE_TAG_BITS) | 1;
}

uint64_t admission_nonce(const struct discovery *discovery)
{
    return nonce_of(discovery, discovery->now.ns / NONCE_LIFE_NS);
}

static bool is_fresh(const struct discovery *discovery, const struct beacon *beacon)
{
    uint64_t period = discovery->now.ns / NONCE_LIFE_NS;
    uint64_t response = beacon->reply_nonce & ~NONCE_TAG_BITS;
    return response == nonce_of(discovery, period) || response == nonce_of(discovery, period - 1);
}

/* Records the beacon's counter. Returns false for a replay [SPEC J4]. */
static bool is_new(struct discovery *discovery, const struct beacon *beacon)
{
    struct discovery_counter *slot = &discovery->counters[0];
    for (unsigned i = 0; i < DISCOVERY_COUNTERS_MAX; i++) {
        struct discovery_counter *counter = &discovery->counters[i];
        if (counter->incarnation == beacon->incarnation) {
            slot = counter;
            break;
        }
        slot = mono_before(counter->last_used, slot->last_used) ? counter : slot;
    }
    if (slot->incarnation == beacon->incarnation && beacon->counter <= slot->counter)
        return false;
    *slot = (struct discovery_counter){beacon->incarnation, beacon->counter, discovery->now};
    return true;
}

static bool may_reply(struct discovery *discovery)
{
    if (mono_elapsed(discovery->reply_budget, discovery->now) >= REPLY_BURST_NS)
        return false;
    discovery->reply_budget =
        mono_add(mono_max(discovery->reply_budget, discovery->now), REPLY_COST_NS);
    return true;
}

/* Does another host use the sender's name? A restart at the same address does not count. */
static bool is_name_in_use(const struct discovery *discovery, const struct discovery_peer *peer,
                           const struct beacon *beacon)
{
    const struct contact *sender = &beacon->sender;
    if (!contact_has_same_name(&peer->contact, sender))
        return true; /* two names hash to the same id */
    if (contact_shares_address(&peer->contact, sender) ||
        roster_is_running(discovery, sender->id, beacon->incarnation))
        return false;
    return peer->is_listed || roster_is_live(discovery, sender->id) ||
           (roster_is_joining(discovery, peer) && peer->incarnation != 0 &&
            peer->incarnation != beacon->incarnation);
}

static struct discovery_refusal decide_refusal(const struct discovery *discovery,
                                               const struct beacon *beacon)
{
    struct discovery_refusal ret = {.other = beacon->sender, .incarnation = beacon->incarnation};
    int at = roster_find(discovery, beacon->sender.id);
    if (beacon->sender.id == discovery->self.id) {
        if (!discovery->is_open || wins_name(discovery, beacon)) {
            ret.why = REFUSAL_NAME;
            ret.name_user = discovery->self.addresses[0];
        }
    } else if (at < 0) {
        ret.why = !discovery->is_open         ? REFUSAL_UNLISTED
                  : roster_is_full(discovery) ? REFUSAL_FULL
                                              : REFUSAL_NONE;
    } else if (is_name_in_use(discovery, &discovery->peers[at], beacon)) {
        ret.why = REFUSAL_NAME;
        ret.name_user = discovery->peers[at].contact.addresses[0];
    }
    return ret;
}

static void store_refusal(struct discovery *discovery, struct discovery_refusal *slot,
                          const struct discovery_refusal *refusal, enum discovery_notice_kind kind)
{
    bool is_change = slot->why != refusal->why;
    struct mono since = is_change ? discovery->now : slot->since;
    *slot = *refusal;
    slot->since = since;
    slot->last = discovery->now;
    if (is_change)
        roster_report(discovery, kind, &refusal->other)->refusal = refusal->why;
}

static void note_refused(struct discovery *discovery, const struct discovery_refusal *refusal)
{
    struct discovery_refusal *slot = nullptr;
    for (unsigned i = 0; i < DISCOVERY_REFUSED_MAX; i++) {
        struct discovery_refusal *one = &discovery->refused[i];
        if (one->why != REFUSAL_NONE && contact_shares_address(&one->other, &refusal->other)) {
            slot = one;
            break;
        }
        slot = slot == nullptr && one->why == REFUSAL_NONE ? one : slot;
    }
    if (slot != nullptr && refusal->why == REFUSAL_NONE)
        slot->why = REFUSAL_NONE;
    else if (slot != nullptr)
        store_refusal(discovery, slot, refusal, NOTICE_REFUSED_OTHER);
}

static void note_refusal(struct discovery *discovery, const struct beacon *beacon)
{
    const struct discovery_refusal refusal = {.why = beacon->refusal,
                                              .other = beacon->sender,
                                              .incarnation = beacon->incarnation,
                                              .name_user = beacon->name_user};
    if (discovery->yields && refusal.why != REFUSAL_NAME)
        return;
    if (beacon->sender.id == discovery->self.id && !discovery->yields &&
        is_name_disputed(discovery))
        return; /* a third node's refusal takes precedence */
    if (refusal.why != REFUSAL_NONE)
        store_refusal(discovery, &discovery->refusal, &refusal, NOTICE_REFUSED_SELF);
    else if (discovery->refusal.incarnation == beacon->incarnation)
        discovery->refusal.why = REFUSAL_NONE;
}

/* Has a reload admitted the other node since the refusal? No beacon would report that. */
static bool is_refusal_outdated(const struct discovery *discovery,
                                const struct discovery_refusal *refusal)
{
    return refusal->why != REFUSAL_NAME && roster_is_live(discovery, refusal->other.id);
}

static void expire_refusal(const struct discovery *discovery, struct discovery_refusal *refusal)
{
    if (refusal->why != REFUSAL_NONE &&
        (mono_elapsed(discovery->now, refusal->last) > REFUSAL_LIFE_NS ||
         is_refusal_outdated(discovery, refusal)))
        refusal->why = REFUSAL_NONE;
}

void admission_expire(struct discovery *discovery)
{
    if (!discovery->yields)
        expire_refusal(discovery, &discovery->refusal);
    else if (mono_elapsed(discovery->now, discovery->refusal.last) > REFUSAL_LIFE_NS)
        discovery->refusal.name_user = (struct ip_address){}; /* the name's owner is down */
    for (unsigned i = 0; i < DISCOVERY_REFUSED_MAX; i++)
        expire_refusal(discovery, &discovery->refused[i]);
}

/* Contacts the host that reportedly has this node's name, to see if it is up [SPEC J20]. */
static void contact_name_user(struct discovery *discovery, const struct ip_address *address)
{
    if (discovery->may_yield && !discovery->yields && address->length != 0) {
        const struct contact user = {.address_count = 1, .addresses = {*address}};
        admission_send(discovery, &user)->wants_reply = true;
    }
}

static void handle_fresh(struct discovery *discovery, const struct beacon *beacon,
                         const struct discovery_refusal *refusal)
{
    note_refusal(discovery, beacon);
    note_refused(discovery, refusal);
    update_yielding(discovery, beacon);
    if (beacon->refusal == REFUSAL_NAME && beacon->sender.id != discovery->self.id)
        contact_name_user(discovery, &beacon->name_user);
    if (!discovery->is_open || beacon->refusal != REFUSAL_NONE || refusal->why != REFUSAL_NONE ||
        beacon->sender.id == discovery->self.id || discovery->yields ||
        (beacon->flags & BEACON_YIELDS) != 0)
        return;
    roster_admit(discovery, &beacon->sender, beacon->incarnation);
    for (unsigned i = 0; i < beacon->tombstone_count; i++)
        roster_merge_tombstone(discovery, &beacon->tombstones[i]);
    for (unsigned i = 0; i < beacon->contact_count; i++)
        if (!roster_merge_contact(discovery, &beacon->contacts[i]))
            (void)admission_send(discovery, &beacon->contacts[i]);
}

/* Stores the sender's roster hash. Returns true for a live peer with the same roster. */
static bool is_known(struct discovery *discovery, const struct beacon *beacon)
{
    int at = roster_find(discovery, beacon->sender.id);
    if (at < 0 || !roster_is_running(discovery, beacon->sender.id, beacon->incarnation))
        return false;
    struct discovery_peer *peer = &discovery->peers[at];
    peer->has_digest = true;
    peer->digest = beacon->digest;
    return beacon->digest == roster_digest(discovery) &&
           (peer->is_listed || contact_hash(&peer->contact) == contact_hash(&beacon->sender));
}

struct discovery_send *admission_send(struct discovery *discovery, const struct contact *to)
{
    struct discovery_actions *actions = discovery->actions;
    ASSERT(actions->send_count < DISCOVERY_SENDS_MAX);
    struct discovery_send *send = &actions->sends[actions->send_count++];
    *send = (struct discovery_send){.address_count = 0};
    if (to != nullptr) {
        send->address_count = to->address_count;
        __builtin_memcpy(send->addresses, to->addresses, sizeof send->addresses);
    }
    return send;
}

static void note_duplicate(struct discovery *discovery, const struct beacon *beacon)
{
    const int at = roster_find(discovery, beacon->sender.id);
    if (at >= 0 && (beacon->flags & BEACON_YIELDS) != 0) {
        discovery->peers[at].duplicate_heard = discovery->now;
        discovery->peers[at].tests_left = 0;
    }
}

void admission_handle_beacon(struct discovery *discovery, const struct beacon *beacon)
{
    if (beacon->incarnation == discovery->core->config.incarnation || !is_new(discovery, beacon))
        return;
    note_duplicate(discovery, beacon);
    if (discovery->yields && (beacon->flags & BEACON_YIELDS) != 0) {
        if (beacon->incarnation > discovery->core->config.incarnation)
            discovery->superior_heard = discovery->now;
        return; /* two hosts that both gave up the name would reply to each other forever */
    }
    const struct discovery_refusal refusal = decide_refusal(discovery, beacon);
    bool fresh = is_fresh(discovery, beacon);
    if (fresh)
        handle_fresh(discovery, beacon, &refusal);
    bool asks = !is_known(discovery, beacon) && !fresh;
    if ((!asks && (beacon->flags & BEACON_WANTS_REPLY) == 0) || (!fresh && !may_reply(discovery)))
        return;
    /* Reply to the authenticated addresses, never to the datagram's source. */
    struct discovery_send *reply = admission_send(discovery, &beacon->sender);
    reply->reply_nonce = beacon->nonce;
    reply->wants_reply = asks;
    reply->lists_members =
        refusal.why == REFUSAL_NONE && beacon->digest != roster_digest(discovery);
    reply->refusal = refusal.why;
    reply->name_user = refusal.name_user;
}

/*
 * An "overheard" beacon reached this host, but the host's firewall may have dropped it [SPEC J14].
 * A stateful firewall lets a peer in once this node has sent to it, which happens anyway for nodes
 * listed in the configuration. In an open cluster, an overheard beacon only tells this node where
 * to send, and that the sender runs; the firewall still decides whether the two can communicate.
 */

/* The pause between beacons to one host. Without it, two hosts that drop each other's beacons would
 * loop forever. */
#define PAUSE_NS (250 * NS_PER_MS)

static bool was_received(const struct discovery *discovery, const struct beacon *beacon)
{
    for (unsigned i = 0; i < DISCOVERY_COUNTERS_MAX; i++) {
        const struct discovery_counter *counter = &discovery->counters[i];
        if (counter->incarnation == beacon->incarnation)
            return beacon->counter <= counter->counter;
    }
    return false;
}

/* Is the sender a live peer? Heartbeats keep the firewall open for those. */
static bool is_live_peer(const struct discovery *discovery, const struct beacon *beacon)
{
    int at = roster_find(discovery, beacon->sender.id);
    return at >= 0 && roster_is_running(discovery, beacon->sender.id, beacon->incarnation) &&
           (discovery->peers[at].is_listed ||
            contact_has_same_addresses(&discovery->peers[at].contact, &beacon->sender));
}

/* Returns the slot for `place`, or else the least recently used one. */
static struct discovery_overheard *find_overheard_slot(struct discovery *discovery, uint64_t place)
{
    struct discovery_overheard *oldest = &discovery->overheard[0];
    for (unsigned i = 0; i < NODES_MAX; i++) {
        struct discovery_overheard *slot = &discovery->overheard[i];
        if (slot->contact_hash == place)
            return slot;
        oldest = mono_before(slot->next, oldest->next) ? slot : oldest;
    }
    return oldest;
}

void admission_handle_overheard(struct discovery *discovery, const struct beacon *beacon)
{
    if (!discovery->is_open || beacon->incarnation == discovery->core->config.incarnation ||
        was_received(discovery, beacon) || is_live_peer(discovery, beacon))
        return;
    const uint64_t place = contact_address_hash(&beacon->sender);
    struct discovery_overheard *slot = find_overheard_slot(discovery, place);
    const bool is_replay =
        slot->incarnation == beacon->incarnation && beacon->counter <= slot->counter;
    if (is_replay || !mono_reached(discovery->now, slot->next))
        return;
    *slot = (struct discovery_overheard){place, beacon->incarnation, beacon->counter,
                                         mono_add(discovery->now, PAUSE_NS)};
    admission_send(discovery, &beacon->sender)->wants_reply = true;
    const int at = roster_find(discovery, beacon->sender.id);
    if (at >= 0 && contact_shares_address(&discovery->peers[at].contact, &beacon->sender))
        roster_note_shown(&discovery->peers[at], discovery->now);
}
