// SPDX-License-Identifier: MIT
#include "diagnosis/symptoms.h"

#include <strings.h>

#include "conf/pause.h"

/* An episode ends after a gap of GAP_FACTOR times the mean interval between its events. With fewer
 * than FEW_EVENTS events, it ends after a gap of FEW_EVENTS_GAP_NS. */
#define GAP_FACTOR        6U
#define FEW_EVENTS        3U
#define FEW_EVENTS_GAP_NS (120 * NS_PER_S)
#define GAP_MIN_NS        (10 * NS_PER_S)
#define GAP_MAX_NS        (600 * NS_PER_S)

/* This many episodes of moves count as one series, if each follows within SERIES_GAP_NS. */
#define SERIES_EPISODES 3U
#define SERIES_GAP_NS   (900 * NS_PER_S)

/* A link is lossy from 15 % loss, once packets were lost in 8 different seconds. */
#define HEAVY_LOSS_PERMILLE 150
#define LOSSY_SECONDS       8U

/* A gap is remembered until the next sample, and until the keeper has reported its consequences. */
#define OWN_PAUSE_LIFE_NS (2 * NS_PER_S)

static uint64_t max_gap(const struct episode *episode)
{
    uint64_t span_ns = mono_elapsed(episode->last, episode->begun);

    if (episode->count < FEW_EVENTS)
        return FEW_EVENTS_GAP_NS;
    const uint64_t gap_ns = span_ns / (episode->count - 1) * GAP_FACTOR;
    return span_min(span_max(gap_ns, GAP_MIN_NS), GAP_MAX_NS);
}

uint32_t episode_count(const struct episode *episode, struct mono now)
{
    return mono_elapsed(now, episode->last) <= max_gap(episode) ? episode->count : 0;
}

void episode_add(struct episode *episode, struct mono now)
{
    if (episode_count(episode, now) == 0)
        *episode = (struct episode){.begun = now};
    episode->last = now;
    episode->count++;
}

void symptoms_refused(struct symptoms *symptoms, uint8_t node, enum udp_refusal why,
                      struct mono now)
{
    symptoms->nodes[node].refusal = why;
    symptoms->nodes[node].refused = now;
}

/* Sets `*ret` to `now` if the counter has increased since the last sample. */
static void stamp_if_increased(uint64_t *before, uint64_t count, struct mono *ret, struct mono now)
{
    if (count > *before)
        *ret = now;
    *before = count;
}

/* Returns true if the node is drained, entirely or for any VIP. */
static bool is_drained(const struct record *record)
{
    bool drained = (record->flags & RECORD_DRAINED) != 0;

    for (unsigned i = 0; i < record->vip_count; i++)
        drained = drained || record->vips[i].drained != 0;
    return drained;
}

/* Maintains `since` as the time at which a condition became true, or 0 while it is false. */
static void track_condition(struct mono *since, bool applies, struct mono now)
{
    if (!applies)
        *since = (struct mono){};
    else if (since->ns == 0)
        *since = now;
}

void symptoms_step(struct symptoms *symptoms, struct mono now)
{
    struct gap *gap = &symptoms->gap;
    const uint64_t length_ns = gap->last_step.ns != 0 ? mono_elapsed(now, gap->last_step) : 0;

    gap->last_step = now;
    if (length_ns > gap->length_ns || mono_elapsed(now, gap->ended) > OWN_PAUSE_LIFE_NS) {
        gap->length_ns = length_ns;
        gap->ended = now;
    }
}

void symptoms_excuse_stalls(struct symptoms *symptoms, const struct conf *conf,
                            const struct core *core)
{
    const uint64_t tolerance_ns = conf_pause_tolerance_ns(conf);

    if (tolerance_ns != 0 && symptoms->gap.length_ns < tolerance_ns + conf->interval_ns)
        symptoms->stalls_counted = core_counters(core)->stalls;
}

static void sample_loss(struct symptoms_node *node, int loss_permille, struct mono now)
{
    if (loss_permille > 0 && loss_permille > node->loss_permille)
        episode_add(&node->losses, now);
    node->loss_permille = loss_permille;
}

/* The loss rate covers hundreds of packets, so it stays high for minutes after a repair. Recent
 * losses are therefore required too. */
bool symptoms_is_lossy(const struct symptoms_node *node, struct mono now)
{
    return node->loss_permille >= HEAVY_LOSS_PERMILLE &&
           episode_count(&node->losses, now) >= LOSSY_SECONDS;
}

void symptoms_sample(struct symptoms *symptoms, const struct wire *wire, const struct core *core,
                     struct mono now)
{
    uint64_t stalls = core_counters(core)->stalls;

    for (uint8_t n = 0; n < wire->keyring.node_count; n++) {
        struct symptoms_node *node = &symptoms->nodes[n];
        struct node_view view;

        stamp_if_increased(&node->mac_failures, wire->peers[n].mac_failures, &node->wrong_key, now);
        stamp_if_increased(&node->cluster_failures, wire->peers[n].cluster_failures,
                           &node->other_cluster, now);
        if (wire->peers[n].ended > node->ended)
            episode_add(&node->duplicate, now);
        node->ended = wire->peers[n].ended;
        sample_loss(node, wire_loss_permille(wire, n), now);
        core_view_node(core, n, now, &view);
        track_condition(&node->drained, view.record != nullptr && is_drained(view.record), now);
    }
    stamp_if_increased(&symptoms->unknown_senders, wire->drops[DROP_SENDER],
                       &symptoms->unknown_sender, now);
    for (; symptoms->stalls_counted < stalls; symptoms->stalls_counted++)
        episode_add(&symptoms->stalls, now);
}

static void open_dropout(struct dropout *dropout, uint8_t node)
{
    if (dropout->node != node)
        dropout->episode = (struct episode){.count = 0};
    dropout->node = node;
    dropout->is_open = true;
}

/* Keeps the longest silence of the episode, unless no setting could have tolerated that one. */
static void confirm_dropout(struct dropout *dropout, uint64_t length_ns, struct mono now)
{
    if (episode_count(&dropout->episode, now) == 0 || dropout->length_ns > CONF_PAUSE_MAX_NS)
        dropout->length_ns = 0;
    dropout->length_ns = span_max(dropout->length_ns, length_ns);
    dropout->is_open = false;
    episode_add(&dropout->episode, now);
}

/* Tracks dead nodes. One that returns without having restarted was only stalled or unreachable. */
static void note_member(struct symptoms *symptoms, const struct change *change, struct mono now)
{
    struct symptoms_node *node = &symptoms->nodes[change->node];

    if (change->to == MEMBER_DEAD) {
        node->dead = change->reason == REASON_NO_ANSWER;
        return;
    }
    node->dead = false;
    for (unsigned vip = 0; vip < VIPS_MAX && change->to == MEMBER_ALIVE; vip++) {
        struct dropout *dropout = &symptoms->dropouts[vip];

        if (!dropout->is_open || dropout->node != change->node)
            continue;
        if (change->reason == REASON_HEARD)
            confirm_dropout(dropout, mono_elapsed(now, node->silent_since), now);
        else
            dropout->is_open = false;
    }
}

static void note_dropout(struct symptoms *symptoms, const struct change *change, struct mono now)
{
    if (change->type == CHANGE_MEMBER) {
        note_member(symptoms, change, now);
    } else if (change->type == CHANGE_HOLDER && change->from != NODE_NONE &&
               symptoms->nodes[change->from].dead) {
        open_dropout(&symptoms->dropouts[change->vip], change->from);
    } else if (change->type == CHANGE_VIP && change->from == VIP_HOLDING &&
               change->reason == REASON_STALLED) {
        open_dropout(&symptoms->dropouts[change->vip], NODE_NONE);
        confirm_dropout(&symptoms->dropouts[change->vip], symptoms->gap.length_ns, now);
    }
}

static void extend_series(struct move_series *series, bool begins_episode, struct mono now)
{
    if (series->moves.count == 0 || mono_elapsed(now, series->moves.last) > SERIES_GAP_NS)
        *series = (struct move_series){.moves.begun = now};
    series->moves.last = now;
    series->moves.count++;
    series->episodes += begins_episode ? 1 : 0;
}

/* Adds a move to the series, unless it undoes a requested move. Those are not recorded, so the VIP
 * then appears to move to the node that already holds it. */
static void note_series(struct symptoms *symptoms, const struct change *change, struct mono now)
{
    if (change->type != CHANGE_HOLDER)
        return;
    struct move_series *series = &symptoms->series[change->vip];

    if (change->to != NODE_NONE && change->to != series->holder)
        extend_series(series, episode_count(&symptoms->moves[change->vip], now) == 0, now);
    series->holder = change->to;
}

struct episode symptoms_moves(const struct symptoms *symptoms, uint8_t vip, struct mono now)
{
    const struct move_series *series = &symptoms->series[vip];
    bool lasts = series->episodes >= SERIES_EPISODES &&
                 mono_elapsed(now, series->moves.last) <= SERIES_GAP_NS;
    struct episode moves = symptoms->moves[vip];

    moves.count = episode_count(&moves, now);
    return lasts && series->moves.count > moves.count ? series->moves : moves;
}

void symptoms_first_holder(struct symptoms *symptoms, uint8_t vip, uint8_t holder)
{
    symptoms->series[vip].holder = holder;
}

void symptoms_doubt(struct symptoms *symptoms, uint8_t vip, uint8_t holder)
{
    symptoms->doubts[vip] = (struct doubt){.state = DOUBT_OPEN,
                                           .holder = holder,
                                           .moves = symptoms->moves[vip],
                                           .series = symptoms->series[vip],
                                           .dropout = symptoms->dropouts[vip]};
}

void symptoms_resolve_doubt(struct symptoms *symptoms, uint8_t vip, uint8_t node, bool still_holds)
{
    struct doubt *doubt = &symptoms->doubts[vip];

    if (doubt->state != DOUBT_OPEN || doubt->holder != node)
        return;
    doubt->state = still_holds ? DOUBT_CONFIRMED : DOUBT_NONE;
    if (still_holds) {
        symptoms->moves[vip] = doubt->moves;
        symptoms->series[vip] = doubt->series;
        symptoms->dropouts[vip] = doubt->dropout;
    }
}

/* Returns true, once, for the move back to a holder that had the VIP all along. */
static bool ends_doubt(struct symptoms *symptoms, const struct change *change)
{
    if (change->type != CHANGE_HOLDER || change->to == NODE_NONE ||
        symptoms->doubts[change->vip].state != DOUBT_CONFIRMED)
        return false;
    symptoms->doubts[change->vip].state = DOUBT_NONE;
    return change->to == symptoms->doubts[change->vip].holder;
}

void symptoms_change(struct symptoms *symptoms, const struct change *change, struct mono now)
{
    if (ends_doubt(symptoms, change))
        return;
    note_dropout(symptoms, change, now);
    note_series(symptoms, change, now);
    if (change->type == CHANGE_MEMBER && change->to == MEMBER_ALIVE &&
        change->from != MEMBER_SUSPECT)
        symptoms->nodes[change->node].alive = now;
    if (change->type == CHANGE_MEMBER && change->to == MEMBER_ALIVE)
        symptoms->nodes[change->node].appeared = now;
    if (change->type == CHANGE_HOLDER && change->to != NODE_NONE)
        episode_add(&symptoms->moves[change->vip], now);
    else if (change->type == CHANGE_MEMBER && change->from == MEMBER_ALIVE &&
             (change->to == MEMBER_SUSPECT || change->to == MEMBER_DEAD))
        episode_add(&symptoms->nodes[change->node].silences, now);
}

void symptoms_forget(struct symptoms *symptoms, const struct conf_change *reload)
{
    EACH_BIT (n, reload->nodes)
        symptoms->nodes[n] = (struct symptoms_node){.mac_failures = 0};
    EACH_BIT (vip, reload->vips) {
        symptoms->moves[vip] = (struct episode){.count = 0};
        symptoms->series[vip] = (struct move_series){.episodes = 0};
        symptoms->dropouts[vip] = (struct dropout){.node = 0};
        symptoms->doubts[vip].state = DOUBT_NONE;
    }
}

static enum member_state state_of(const struct core *core, uint8_t node, struct mono now)
{
    struct node_view view = {.state = MEMBER_UNKNOWN};

    if (node != NODE_NONE)
        core_view_node(core, node, now, &view);
    return view.state;
}

/* Returns true if a Docker Swarm node is a member of this cluster. Dead members count, because
 * status reports them separately. A member whose Docker check has not passed yet has no NodeID, and
 * is matched by name. */
static bool has_daemon(const struct discovery *discovery, const struct ipc_stack_node *node,
                       struct mono now)
{
    for (unsigned i = 0; i < discovery->peer_count; i++) {
        const struct contact *peer = &discovery->peers[i].contact;
        const enum member_state state =
            state_of(discovery->core, core_node_index(discovery->core, peer->id), now);

        if (state != MEMBER_LEFT &&
            (peer->swarm_key != 0 ? peer->swarm_key == node->key
                                  : strcasecmp(peer->name, node->name) == 0))
            return true;
    }
    return node->key == discovery->self.swarm_key;
}

void redundancy_set_stack(struct redundancy *redundancy, const struct ipc_stack *stack)
{
    const struct redundancy before = *redundancy;

    redundancy->stack = *stack;
    for (unsigned i = 0; i < stack->count; i++) {
        redundancy->missing_since[i] = (struct mono){};
        for (unsigned old = 0; old < before.stack.count; old++)
            if (before.stack.nodes[old].key == stack->nodes[i].key)
                redundancy->missing_since[i] = before.missing_since[old];
    }
}

void redundancy_sample(struct redundancy *redundancy, const struct conf *conf,
                       const struct discovery *discovery, struct mono now)
{
    for (unsigned i = 0; i < redundancy->stack.count; i++)
        track_condition(&redundancy->missing_since[i],
                        conf->is_open && !has_daemon(discovery, &redundancy->stack.nodes[i], now),
                        now);
}
