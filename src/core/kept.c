// SPDX-License-Identifier: MIT
/*
 * kept: connections that outlive a planned move. A node that releases a VIP goes on serving the
 * connections that it has, until they have ended or keep_connections is over; the new holder passes
 * on to it what opens no connection and belongs to none of its own [SPEC R70..R73].
 */
#include "kept.h"

#include "group.h"
#include "members.h"
#include "outbox.h"

/* The order to the keeper is repeated after the first span. The kernel forgets it after the second
 * one, so that nothing is left of a node that crashed. */
#define RENEW_NS (2 * NS_PER_S)
#define LIFE_NS  (10 * NS_PER_S)

/* So long after a move datagrams may still come to the former holder, whoever has connections. */
#define SETTLE_NS (2 * NS_PER_S)

static uint64_t span_ns(const struct core *core, uint8_t vip)
{
    return core->config.vips[vip].keep_connections_ns;
}

static bool has_vip(const struct core *core, uint8_t vip)
{
    return core->arbiters[vip].in_kernel || core->arbiters[vip].adding;
}

/* The host of a node that has shut down cleanly lives on, and serves them until their time is over.
 */
static bool serves_on(const struct core *core, uint8_t node, uint8_t vip)
{
    const struct member *member = &core->members[node];
    return member->state == MEMBER_LEFT && !members_has_willed(core, node) &&
           mono_elapsed(core->now, member->heard) < span_ns(core, vip);
}

static uint64_t servers(const struct core *core, uint8_t vip)
{
    uint64_t ret = 0;
    for (uint8_t node = 0; node < core->config.node_count; node++) {
        const struct record_vip *entry = members_entry(core, node, vip);
        if (node != core->config.self && entry != NULL && entry->kept > 0 &&
            (members_is_live(core, node) || serves_on(core, node, vip))) {
            ret |= BIT(node);
        }
    }
    return ret;
}

/* Those of them to which packets get. Orders name the others too: the keeper leaves them out, and
 * looks for them again each time. */
static uint64_t servers_reached(const struct core *core, uint8_t vip)
{
    const struct kept *kept = &core->kept[vip];
    bool is_refused = kept->others != 0 && kept->pass_error != 0;
    return span_ns(core, vip) == 0 || is_refused ? 0 : servers(core, vip) & ~kept->unreachable;
}

/* To whom this node passes on what it does not know. A former holder has to know the next one too,
 * from its claim on: datagrams of clients that have not heard of the move still come here, and may
 * belong to connections that the claimant has from an earlier time. */
static uint64_t others_of(const struct core *core, uint8_t vip)
{
    if (span_ns(core, vip) == 0) {
        return 0;
    }
    uint64_t next = members_in(core, vip, IN_STATE(VIP_CLAIMING) | IN_STATE(VIP_HOLDING));
    if (core->kept[vip].count > 0) {
        return servers(core, vip) | (next & ~BIT(core->config.self));
    }
    return has_vip(core, vip) ? servers(core, vip) : 0;
}

bool kept_is_idle(const struct core *core, uint8_t vip)
{
    return core->kept[vip].others == 0 && others_of(core, vip) == 0;
}

static void order(struct core *core, uint8_t vip, uint64_t others)
{
    struct kept *kept = &core->kept[vip];
    struct action *action = outbox_action(core, ACTION_KEEP);
    bool is_last = core->phase >= PHASE_STOPPING; /* nobody will repeat it */
    struct mono until = mono_add(core->now, is_last ? span_ns(core, vip) : LIFE_NS);
    kept->serves = kept->count > 0;
    kept->others = others;
    kept->next = mono_add(core->now, RENEW_NS);
    action->keep.vip = vip;
    action->keep.serves = kept->serves;
    action->keep.adopts = kept->adopts;
    action->keep.others = others;
    action->keep.until = kept->serves ? mono_min(until, kept->until) : until;
}

void kept_init(struct core *core, uint8_t vip)
{
    bool adopts = span_ns(core, vip) != 0;
    core->kept[vip] = (struct kept){.adopts = adopts,
                                    .count = adopts ? KEPT_UNKNOWN : 0,
                                    .until = mono_add(core->now, span_ns(core, vip)),
                                    .next = core->now};
}

/* A node that cannot be reached, or that others take for dead, keeps nothing: a reset is better for
 * its clients than silence. */
static bool is_planned(enum reason reason)
{
    return reason == REASON_BETTER_CLAIMS || reason == REASON_BETTER_HOLDS ||
           reason == REASON_STOPPING;
}

void kept_release(struct core *core, uint8_t vip, enum reason reason)
{
    struct kept *kept = &core->kept[vip];
    const struct arbiter *arbiter = &core->arbiters[vip];
    if (span_ns(core, vip) == 0 || arbiter->released_to == NODE_NONE || !arbiter->in_kernel ||
        arbiter->link_down || !is_planned(reason) || group_fitness(core, vip).has_failed) {
        return;
    }
    kept->count = KEPT_UNKNOWN;
    kept->is_counted = false;
    kept->adopts = false;
    kept->released = core->now;
    kept->until = mono_add(core->now, span_ns(core, vip));
    order(core, vip, others_of(core, vip));
}

void kept_take(struct core *core, uint8_t vip)
{
    struct kept *kept = &core->kept[vip];
    bool served = kept->serves;
    kept->count = 0; /* they are the holder's own from now on */
    kept->adopts = false;
    uint64_t others = servers(core, vip);
    if (span_ns(core, vip) != 0 && (others != 0 || served)) {
        order(core, vip, others);
    }
}

/* An answer tells only of what its order has tried. One that ends everything succeeds on any host.
 */
static void note_obstacles(struct kept *kept, const struct event *event)
{
    if (!kept->serves && kept->others == 0) {
        return;
    }
    if (kept->serves) {
        kept->serve_error = event->kept.error;
    } else {
        kept->pass_error = event->kept.error;
    }
    if (event->kept.error == 0) {
        kept->pass_error = 0;
        kept->unreachable = event->kept.unreachable;
    }
}

void kept_answer(struct core *core, const struct event *event)
{
    uint8_t vip = event->kept.vip;
    ASSERT(vip < core->config.vip_count);
    struct kept *kept = &core->kept[vip];
    note_obstacles(kept, event);
    if (kept->count == 0) {
        return; /* this node has taken the VIP back meanwhile */
    }
    bool settles = event->kept.error == 0 && !kept->adopts &&
                   mono_elapsed(core->now, kept->released) < SETTLE_NS;
    kept->count = event->kept.count == 0 && settles ? KEPT_UNKNOWN : event->kept.count;
    kept->is_counted = true;
    if (kept->adopts) {
        kept->until = mono_min(kept->until, event->kept.until);
        kept->adopts = false;
    }
    core->dirty = true;
}

/* A reload may have set the span to 0: what was ordered before has to end then. */
static bool is_used(const struct core *core, uint8_t vip)
{
    const struct kept *kept = &core->kept[vip];
    return span_ns(core, vip) != 0 || kept->count > 0 || kept->serves || kept->others != 0;
}

void kept_reload(struct core *core, uint8_t vip)
{
    struct kept *kept = &core->kept[vip];
    kept->until = mono_min(kept->until, mono_add(core->now, span_ns(core, vip)));
    kept->next = core->now;
    if (!kept->serves && kept->others == 0) {
        kept->unreachable = 0; /* they may have other addresses now, and no order will find out */
    }
}

/* A role begins with counted connections, so that a move without any makes no event. Passing goes
 * on while a former holder counts anew, as after its restart. */
static enum kept_role role_of(const struct core *core, uint8_t vip)
{
    const struct kept *kept = &core->kept[vip];
    if (kept->count > 0) {
        return kept->count == KEPT_UNKNOWN ? KEPT_NONE : KEPT_SERVING;
    }
    for (uint64_t left = kept->others == 0 ? 0 : servers_reached(core, vip); left != 0;
         left &= left - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(left);
        if (kept->role == KEPT_PASSING || members_entry(core, node, vip)->kept != KEPT_UNKNOWN) {
            return KEPT_PASSING;
        }
    }
    return KEPT_NONE;
}

static enum reason why_serving_ends(const struct core *core, uint8_t vip)
{
    const struct kept *kept = &core->kept[vip];
    if (kept->serve_error != 0) {
        return REASON_KEPT_REFUSED;
    }
    if (has_vip(core, vip) && !core->arbiters[vip].removing) {
        return REASON_KEPT_OWN;
    }
    if (group_fitness(core, vip).has_failed) {
        return REASON_KEPT_UNHEALTHY;
    }
    return mono_reached(core->now, kept->until) ? REASON_KEPT_EXPIRED : REASON_KEPT_ENDED;
}

static enum reason why_passing_ends(const struct core *core, uint8_t vip)
{
    if (core->kept[vip].pass_error != 0) {
        return REASON_KEPT_REFUSED;
    }
    if (!has_vip(core, vip) || core->arbiters[vip].removing) {
        return REASON_KEPT_RELEASED;
    }
    return span_ns(core, vip) == 0 ? REASON_KEPT_EXPIRED : REASON_KEPT_NOWHERE;
}

static void tell_role(struct core *core, uint8_t vip)
{
    struct kept *kept = &core->kept[vip];
    enum kept_role role = role_of(core, vip);
    if (role == kept->role) {
        return;
    }
    struct change change = {.type = CHANGE_KEPT,
                            .vip = vip,
                            .node = NODE_NONE,
                            .from = (uint8_t)kept->role,
                            .to = (uint8_t)role};
    if (role != KEPT_NONE) {
        change.reason = role == KEPT_SERVING ? REASON_KEPT_HERE : REASON_KEPT_ELSEWHERE;
    } else if (kept->role == KEPT_SERVING) {
        change.reason = why_serving_ends(core, vip);
        change.error = kept->serve_error;
    } else {
        change.reason = why_passing_ends(core, vip);
        change.error = kept->pass_error;
    }
    kept->role = role;
    outbox_change(core, &change);
}

void kept_step(struct core *core, bool changed)
{
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        struct kept *kept = &core->kept[vip];
        bool due = mono_reached(core->now, kept->next);
        if (!is_used(core, vip) || (!changed && !due)) {
            continue;
        }
        if (mono_reached(core->now, kept->until) || group_fitness(core, vip).has_failed) {
            kept->count = 0;
        }
        uint64_t others = others_of(core, vip);
        bool serves = kept->count > 0;
        if (serves != kept->serves || others != kept->others || (due && (serves || others != 0))) {
            order(core, vip, others);
        } else if (due) {
            kept->next = MONO_NEVER;
        }
        tell_role(core, vip);
    }
}

struct mono kept_deadline(const struct core *core)
{
    struct mono ret = MONO_NEVER;
    for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {
        ret = span_ns(core, vip) == 0 ? ret : mono_min(ret, core->kept[vip].next);
    }
    return ret;
}

void kept_view(const struct core *core, uint8_t vip, struct mono now, struct vip_view *ret)
{
    const struct kept *kept = &core->kept[vip];
    ret->kept = kept->count == KEPT_UNKNOWN ? 0 : kept->count;
    ret->kept_counting = kept->count > 0 && !kept->is_counted;
    ret->kept_ns = ret->kept == 0 ? 0 : mono_elapsed(kept->until, now);
    if (span_ns(core, vip) == 0) {
        return; /* nothing is in the way of what is switched off */
    }
    ret->kept_error = kept->serve_error != 0 ? kept->serve_error : kept->pass_error;
    ret->kept_not_by = kept->unreachable & core->config.vips[vip].candidates;
    for (uint64_t left = servers_reached(core, vip); left != 0; left &= left - 1) {
        uint8_t node = (uint8_t)__builtin_ctzll(left);
        uint16_t count = members_entry(core, node, vip)->kept;
        ret->kept_by[node] = count == KEPT_UNKNOWN ? 0 : count;
    }
}
