// SPDX-License-Identifier: MIT
/* discovery: schedules beacons, and decides whether this node may claim VIPs meanwhile. */
#include "core/discovery.h"

#include "discovery/discovery_private.h"
#include "holding/own.h"

/* The time between rounds of beacons doubles from ROUND_FIRST_NS up to ROUND_LAST_NS [SPEC J5]. */
#define ROUND_FIRST_NS    (25 * NS_PER_MS)
#define ROUND_CHANGE_NS   (250 * NS_PER_MS)
#define ROUND_PER_PEER_NS (16 * NS_PER_MS) /* a longer member list takes more beacons */
#define ROUND_LAST_NS     (2 * NS_PER_S)
/* A round of beacons may be sent this much early, to save a wake-up. */
#define ROUND_EARLY_NS (100 * NS_PER_MS)
#define SLOW_OPEN_NS   (30 * NS_PER_S)
#define SLOW_CLOSED_NS (10 * NS_PER_S)
/* How long the first claim waits: first for replies, then for the seed addresses and for the reload
 * that adds the new members [SPEC J10]. */
#define FIRST_CLAIM_WAIT_NS (500 * NS_PER_MS)
#define WAIT_MORE_NS        (3 * NS_PER_S)
/* The polling interval during the longer wait. */
#define WAIT_POLL_NS (25 * NS_PER_MS)
/* The delay before the request for a reload is repeated. */
#define RETRY_NS (200 * NS_PER_MS)
/* The minimum time between reloads that change the member list. It is much shorter than a new
 * node's wait before its first claim [SPEC J16]. */
#define BATCH_PER_PEER_NS (24 * NS_PER_MS)
#define BATCH_MAX_NS      (1000 * NS_PER_MS)
/* The maximum number of peers that one round contacts without a definite need [SPEC J5]. */
#define SAMPLE_MAX 4

static void schedule_round(struct discovery *discovery, uint64_t delay_ns, uint64_t span_ns)
{
    if (discovery->is_open) {
        discovery->round_next = mono_min(discovery->round_next, mono_add(discovery->now, delay_ns));
        discovery->span_ns = span_min(span_ns, discovery->span_ns);
    }
}

/* Makes this node known on its links. */
static void announce(struct discovery *discovery)
{
    schedule_round(discovery, 0, ROUND_FIRST_NS);
    if (!roster_is_alone(discovery)) /* a lone node broadcasts anyway */
        discovery->searches_until = mono_add(discovery->now, FIRST_CLAIM_WAIT_NS);
}

/* Looks for nodes that may have become reachable. A lone node waits for replies before it
 * claims. */
static void search(struct discovery *discovery)
{
    announce(discovery);
    if (discovery->is_open && roster_is_alone(discovery))
        discovery->waits_until = mono_add(discovery->now, FIRST_CLAIM_WAIT_NS);
}

enum need {
    NEED_NONE,
    NEED_SAMPLE, /* contact at most SAMPLE_MAX such peers per round */
    NEED_CONTACT,
};

static enum need need_of(const struct discovery *discovery, const struct discovery_peer *peer,
                         bool calls_all)
{
    if (!discovery->is_open) {
        enum member_state state = roster_state(discovery, peer->contact.id);
        return calls_all && (state == MEMBER_DEAD || state == MEMBER_UNKNOWN) ? NEED_CONTACT
                                                                              : NEED_NONE;
    }
    /* A node that restarts without its state knows no peers, and may miss broadcasts. */
    if (!roster_is_live(discovery, peer->contact.id)) {
        if (calls_all)
            return NEED_CONTACT;
        return own_held_vips(discovery->core) != 0 ? NEED_SAMPLE : NEED_NONE;
    }
    if (calls_all && !peer->has_digest)
        return NEED_CONTACT;
    /* A join changes every node's roster hash, so contacting all peers would cost N^2 beacons. */
    return peer->digest != discovery->digest ? NEED_SAMPLE : NEED_NONE;
}

static void contact_peers(struct discovery *discovery, bool calls_all)
{
    const unsigned first = discovery->turn;
    unsigned sampled = 0;
    for (unsigned i = 0; i < discovery->peer_count; i++) {
        const unsigned at = (first + i) % discovery->peer_count;
        const enum need need = need_of(discovery, &discovery->peers[at], calls_all);
        const bool is_sampled = need == NEED_SAMPLE && sampled < SAMPLE_MAX;
        if (is_sampled) {
            sampled++;
            discovery->turn = (uint8_t)(at + 1);
        }
        if (is_sampled || need == NEED_CONTACT)
            admission_send(discovery, &discovery->peers[at].contact)->wants_reply = true;
    }
}

/* Sends a beacon to each VIP that another host answers for, because that host may be a holder that
 * broadcasts do not reach [SPEC J14]. */
static void contact_vips(struct discovery *discovery)
{
    const struct core *core = discovery->core;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        const struct arbiter *arbiter = &core->arbiters[vip];
        if (arbiter->state == VIP_FAULT && (arbiter->reason == REASON_ADDRESS_ANSWERED ||
                                            arbiter->reason == REASON_ADDRESS_USED)) {
            const struct contact to = {.address_count = 1, .addresses = {discovery->vips[vip]}};
            admission_send(discovery, &to)->stays_on_link = true;
        }
    }
}

static void send_round(struct discovery *discovery)
{
    const struct discovery_refusal *refusal = &discovery->refusal;
    bool is_wide = mono_reached(discovery->now, discovery->slow_next) ||
                   (discovery->is_open && roster_is_alone(discovery));
    bool calls_all = is_wide || discovery->span_ns < ROUND_LAST_NS;
    if (discovery->is_open) {
        /* If two clusters should merge, each has a holder, so only holders need to broadcast. */
        if (is_wide || mono_before(discovery->now, discovery->searches_until) ||
            own_held_vips(discovery->core) != 0)
            (void)admission_send(discovery, nullptr);
        join_contact_seeds(discovery);
        contact_vips(discovery);
    }
    contact_peers(discovery, calls_all);
    if (refusal->why != REFUSAL_NONE)
        admission_send(discovery, &refusal->other)->wants_reply = true;
    if (calls_all) {
        discovery->slow_next =
            mono_add(discovery->now, discovery->is_open ? SLOW_OPEN_NS : SLOW_CLOSED_NS);
    }
    discovery->round_next = mono_add(discovery->now, discovery->span_ns);
    discovery->span_ns =
        discovery->span_ns < ROUND_LAST_NS / 2 ? 2 * discovery->span_ns : ROUND_LAST_NS;
}

static bool is_round_due(const struct discovery *discovery)
{
    uint64_t early_ns = discovery->span_ns == ROUND_LAST_NS ? ROUND_EARLY_NS : 0;
    return mono_reached(mono_add(discovery->now, early_ns), discovery->round_next);
}

static void change_self(struct discovery *discovery, const struct contact *self)
{
    if (contact_hash(self) == contact_hash(&discovery->self))
        return;
    discovery->self = *self;
    for (int i = 0; i < discovery->peer_count; i++)
        discovery->peers[i].has_digest = false;
    announce(discovery);
}

static void configure(struct discovery *discovery, const struct discovery_config *config)
{
    bool opens = config->is_open && !discovery->is_open;
    bool is_renamed = admission_configure(discovery, config);
    struct contact self = config->self;
    self.swarm_key = discovery->self.swarm_key;
    discovery->is_open = config->is_open;
    discovery->forget_after_ns = config->forget_after_ns;
    discovery->wants_next = discovery->now;
    __builtin_memcpy(discovery->vips, config->vips, sizeof discovery->vips);
    roster_configure(discovery, config, false);
    const uint64_t batch_ns = discovery->peer_count * BATCH_PER_PEER_NS;
    discovery->batch_until = mono_add(discovery->now, span_min(batch_ns, BATCH_MAX_NS));
    change_self(discovery, &self);
    if (opens || is_renamed)
        search(discovery);
    else if (!config->is_open)
        discovery->slow_next = mono_add(discovery->now, NS_PER_S); /* the reload may add a node */
}

static void set_seeds(struct discovery *discovery, const struct discovery_seeds *seeds)
{
    discovery->awaits_seeds &= seeds->count == 0;
    if (join_set_seeds(discovery, seeds))
        search(discovery);
}

static void follow_swarm(struct discovery *discovery, const struct discovery_event *event)
{
    /* A node that leaves its Docker Swarm keeps its swarm key, because the managers identify the
     * node to forget by that key [SPEC J11]. */
    if (event->swarm.own != 0) {
        struct contact self = discovery->self;
        self.swarm_key = event->swarm.own;
        change_self(discovery, &self);
    }
    roster_follow_swarm(discovery, event->swarm.keys, event->swarm.count);
}

static void handle_event(struct discovery *discovery, const struct discovery_event *event)
{
    switch (event->type) {
    case DISCOVERY_TIMER:
        roster_expire(discovery);
        absence_step(discovery);
        admission_expire(discovery);
        join_update(discovery);
        break;
    case DISCOVERY_BEACON:
        admission_handle_beacon(discovery, event->beacon);
        join_note_beacon(discovery, event->beacon);
        break;
    case DISCOVERY_OVERHEARD:
        admission_handle_overheard(discovery, event->beacon);
        break;
    case DISCOVERY_CONFIGURE:
        configure(discovery, event->config);
        break;
    case DISCOVERY_LINK:
        search(discovery);
        break;
    case DISCOVERY_SEEDS:
        set_seeds(discovery, &event->seeds);
        break;
    case DISCOVERY_SWARM:
        follow_swarm(discovery, event);
        break;
    case DISCOVERY_FORGET:
        ASSERT(discovery_may_forget(discovery, event->forget) == FORGET_ALLOWED);
        roster_forget(discovery, roster_find(discovery, event->forget), NOTICE_FORGOT_OPERATOR);
        schedule_round(discovery, 0, ROUND_CHANGE_NS);
        break;
    case DISCOVERY_RECALL:
        roster_merge_tombstone(discovery, &event->recall);
        break;
    }
}

/* A refused node must hold no VIP, because the real holder ignores it [SPEC J9]. */
static bool is_barred(const struct discovery *discovery)
{
    enum refusal why = discovery->refusal.why;
    return discovery->is_open && !admission_runs_alone(discovery) &&
           (why == REFUSAL_NAME || (why != REFUSAL_NONE && roster_is_alone(discovery)));
}

/* Is a new peer not live yet? It may still have to reload to admit this node [SPEC J10]. */
static bool awaits_peer(const struct discovery *discovery)
{
    for (int i = 0; i < discovery->peer_count; i++) {
        const struct discovery_peer *peer = &discovery->peers[i];
        if (roster_is_joining(discovery, peer) && !roster_is_live(discovery, peer->contact.id))
            return true;
    }
    return false;
}

static void update_core(struct discovery *discovery, bool is_configured)
{
    bool barred = is_barred(discovery);
    if (discovery->barred && !barred)
        search(discovery); /* other nodes may still refuse this node */
    bool waits = mono_before(discovery->now, discovery->waits_until) ||
                 (discovery->waits &&
                  (!is_configured || discovery->awaits_seeds || awaits_peer(discovery)) &&
                  mono_elapsed(discovery->now, discovery->waits_until) < WAIT_MORE_NS);
    discovery->awaits_seeds &= waits;
    struct event *event = &discovery->actions->event;
    discovery->actions->has_event =
        waits != discovery->waits || barred != discovery->barred || event->discovery.tests_links;
    event->discovery.waits = waits;
    event->discovery.barred = barred;
    discovery->waits = waits;
    discovery->barred = barred;
}

static void request_members(struct discovery *discovery, bool is_configured)
{
    const struct mono due = mono_max(discovery->wants_next, discovery->batch_until);
    const bool asks = !is_configured && mono_reached(discovery->now, due);
    discovery->actions->wants_members = asks;
    if (is_configured)
        discovery->wants_next = (struct mono){};
    else
        discovery->wants_next = asks ? mono_add(discovery->now, RETRY_NS) : due;
}

void discovery_step(struct discovery *discovery, const struct discovery_event *event,
                    struct discovery_actions *ret)
{
    ASSERT(!mono_before(event->now, discovery->now));
    ret->send_count = ret->notice_count = 0;
    ret->event = (struct event){.type = EVENT_DISCOVERY, .discovery = {}};
    discovery->actions = ret;
    discovery->now = event->now;
    handle_event(discovery, event);

    uint32_t digest = roster_digest(discovery);
    bool is_configured = roster_is_configured(discovery);
    /* A host that has lost its name to a duplicate node but holds VIPs in its absence must find
     * that node before it claims them, even without broadcasts. */
    if (digest != discovery->digest || !is_configured || admission_runs_alone(discovery)) {
        const uint64_t by_size_ns = discovery->peer_count * ROUND_PER_PEER_NS;
        const uint64_t span_ns = span_max(by_size_ns, ROUND_CHANGE_NS);
        schedule_round(discovery, span_ns, span_ns);
    }
    discovery->digest = digest;
    update_core(discovery, is_configured);
    if (event->type == DISCOVERY_TIMER && is_round_due(discovery))
        send_round(discovery);
    request_members(discovery, is_configured);
    discovery->actions = nullptr;
}

void discovery_init(struct discovery *discovery, const struct core *core,
                    const struct discovery_config *config, struct mono now)
{
    __builtin_memset(discovery, 0, sizeof *discovery);
    discovery->core = core;
    discovery->now = now;
    /* The key's halves are swapped, so that nonces differ from the core's challenges. */
    discovery->key[0] = core->random_key[1];
    discovery->key[1] = core->random_key[0];
    discovery->is_open = config->is_open;
    discovery->awaits_seeds = config->awaits_seeds;
    discovery->forget_after_ns = config->forget_after_ns;
    discovery->self = config->self;
    __builtin_memcpy(discovery->vips, config->vips, sizeof discovery->vips);
    discovery->turn = (uint8_t)discovery->key[0]; /* so that nodes sample different peers */
    /* A closed cluster sends beacons only to nodes that have not replied to the startup probes. */
    discovery->round_next = mono_add(now, NS_PER_S);
    discovery->span_ns = ROUND_LAST_NS / 2;
    roster_configure(discovery, config, true);
    admission_init(discovery, config);
    search(discovery);
}

struct mono discovery_deadline(const struct discovery *discovery)
{
    struct mono deadline = absence_deadline(discovery);
    if (discovery->span_ns < ROUND_LAST_NS)
        deadline = mono_min(deadline, discovery->round_next);
    if (discovery->wants_next.ns != 0)
        deadline = mono_min(deadline, discovery->wants_next);
    if (discovery->waits) {
        const bool is_longer = mono_reached(discovery->now, discovery->waits_until);
        deadline = mono_min(deadline, is_longer ? mono_add(discovery->now, WAIT_POLL_NS)
                                                : discovery->waits_until);
    }
    return deadline;
}

uint8_t discovery_tombstones(const struct discovery *discovery,
                             struct tombstone ret[static TOMBSTONES_MAX])
{
    uint8_t count = 0;
    for (unsigned i = 0; i < TOMBSTONES_MAX; i++) {
        const struct discovery_tombstone *grave = &discovery->tombstones[i];
        uint64_t left_s = mono_elapsed(grave->expires, discovery->now) / NS_PER_S;
        if (grave->id != ID_NONE)
            ret[count++] = (struct tombstone){grave->id, (uint32_t)(TOMBSTONE_LIFE_S - left_s)};
    }
    return count;
}

/* Adds live peers, starting at `at`. Returns the first that does not fit, or NODES_MAX. */
static unsigned add_contacts(const struct discovery *discovery, unsigned at, struct beacon *beacon)
{
    unsigned bytes = 0;
    for (; at < discovery->peer_count; at++) {
        const struct contact *contact = &discovery->peers[at].contact;
        if (roster_state(discovery, contact->id) != MEMBER_ALIVE)
            continue;
        bytes += beacon_contact_bytes(contact);
        if (bytes > BEACON_CONTACTS_BYTES || beacon->contact_count == BEACON_CONTACTS_MAX)
            return at;
        beacon->contacts[beacon->contact_count++] = *contact;
    }
    return NODES_MAX;
}

bool discovery_beacon(struct discovery *discovery, const struct discovery_send *send,
                      unsigned *position, struct beacon *ret)
{
    bool is_first = *position == 0;
    if (*position == NODES_MAX)
        return false;
    ret->sender = discovery->self;
    ret->incarnation = discovery->core->config.incarnation;
    ret->counter = ++discovery->counter;
    ret->nonce = admission_nonce(discovery) | send->tag;
    ret->reply_nonce = send->reply_nonce;
    ret->digest = discovery->digest;
    ret->refusal = send->refusal;
    ret->name_user = send->name_user;
    ret->contact_count = ret->tombstone_count = 0;
    if (send->lists_members && is_first)
        ret->tombstone_count = discovery_tombstones(discovery, ret->tombstones);
    *position = send->lists_members ? add_contacts(discovery, *position, ret) : NODES_MAX;
    /* The request goes last, because a beacon that is overtaken counts as a replay [SPEC J4]. */
    ret->flags = (uint8_t)((*position == NODES_MAX && send->wants_reply ? BEACON_WANTS_REPLY : 0) |
                           (discovery->yields ? BEACON_YIELDS : 0) |
                           (admission_is_established(discovery) ? BEACON_ESTABLISHED : 0));
    return true;
}

unsigned discovery_members(const struct discovery *discovery,
                           struct contact ret[static NODES_MAX - 1])
{
    unsigned count = 0;
    for (int i = 0; i < discovery->peer_count; i++)
        if (!discovery->peers[i].is_listed)
            ret[count++] = discovery->peers[i].contact;
    return count;
}

enum forget_answer discovery_may_forget(const struct discovery *discovery, uint32_t id)
{
    int at = roster_find(discovery, id);
    if (!discovery->is_open)
        return FORGET_CLOSED;
    if (id == discovery->self.id || roster_is_live(discovery, id))
        return FORGET_ALIVE;
    if (at < 0)
        return FORGET_UNKNOWN;
    if (discovery->peers[at].is_listed)
        return FORGET_LISTED;
    return roster_is_contender(discovery, &discovery->peers[at]) ? FORGET_UNHEARD : FORGET_ALLOWED;
}
