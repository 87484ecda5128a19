// SPDX-License-Identifier: MIT
/*
 * lease: the arithmetic that rules out two holders in quorum mode. A voter promises its vote to one
 * claim at a time, counting from the claim's arrival. The claimant counts from when it sent the
 * claim, and for a shorter time. Any two majorities share a voter, and that voter keeps its promise
 * [SPEC R92, R95].
 */
#include "quorum/quorum.h"

/* The worst-case ratio between the rates of two clocks that each drift by 1 %: 0.99 / 1.01. */
#define DRIFT_NUMERATOR   99U
#define DRIFT_DENOMINATOR 101U

bool lease_is_promised(const struct promise *promise, struct mono vote_now)
{
    return promise->holder != ID_NONE && mono_before(vote_now, promise->until);
}

/* Promises the vote to a claim, if possible. Each run of a daemon is a separate claimant, so that a
 * cloned machine cannot get the original's vote [SPEC R92]. */
bool lease_promise(struct promise *promise, const struct claim *claim, struct mono vote_now)
{
    bool same = promise->holder == claim->node && promise->incarnation == claim->incarnation;
    if (lease_is_promised(promise, vote_now) && (!same || claim->seq < promise->seq))
        return false;
    struct mono until = mono_add(vote_now, claim->lease_ns);
    *promise = (struct promise){.holder = claim->node,
                                .incarnation = claim->incarnation,
                                .seq = claim->seq,
                                .until = same ? mono_max(until, promise->until) : until};
    return true;
}

bool lease_free(struct promise *promise, const struct claim *release)
{
    if (promise->holder != release->node || promise->incarnation != release->incarnation ||
        promise->seq > release->seq)
        return false;
    promise->holder = ID_NONE;
    return true;
}

/* The time reserved for removing the address: timers on busy machines were measured up to 15 ms
 * late. `vipgossipd -t` warns if a lease is too short for this margin. */
#define REMOVAL_NS (20 * NS_PER_MS)

uint64_t lease_removal_ns(uint64_t lease_ns)
{
    return lease_ns / 8 < REMOVAL_NS ? lease_ns / 8 : REMOVAL_NS;
}

/* Returns the usable part of a lease, after clock drift and the time for the removal [SPEC R95]. */
uint64_t lease_usable_ns(uint64_t lease_ns)
{
    return lease_ns / DRIFT_DENOMINATOR * DRIFT_NUMERATOR - lease_removal_ns(lease_ns);
}

void lease_grant(struct lease *lease, uint8_t voter, struct mono sent)
{
    lease->granted[voter] = mono_max(lease->granted[voter], sent);
    lease->refused[voter] = (struct mono){};
    lease->rejected &= ~BIT(voter);
}

struct mono lease_granted(const struct lease *lease, uint8_t voter)
{
    return mono_max(lease->granted[voter], lease->former_granted[voter]);
}

/* Returns the `rank`-th newest of the times, counting from 1. */
static struct mono nth_newest(const struct mono *points, uint8_t count, uint8_t rank)
{
    for (uint8_t i = 0; i < count; i++) {
        unsigned newer = 0;
        unsigned as_new = 0;
        for (uint8_t j = 0; j < count; j++) {
            newer += points[j].ns > points[i].ns ? 1U : 0U;
            as_new += points[j].ns == points[i].ns ? 1U : 0U;
        }
        if (newer < rank && rank <= newer + as_new)
            return points[i];
    }
    return (struct mono){};
}

struct mono lease_sent(const struct lease *lease, uint8_t voters)
{
    struct mono points[NODES_MAX];
    uint8_t count = 0;
    for (uint8_t node = 0; node < NODES_MAX; node++)
        if (lease->granted[node].ns != 0)
            points[count++] = lease->granted[node];
    return nth_newest(points, count, LEASE_MAJORITY(voters));
}

struct mono lease_sent_of(const struct lease *lease, uint64_t set, uint8_t needed)
{
    struct mono points[NODES_MAX];
    uint8_t count = 0;
    for (uint8_t node = 0; node < NODES_MAX; node++)
        if ((set & BIT(node)) != 0)
            points[count++] = lease_granted(lease, node);
    return nth_newest(points, count, needed);
}

uint64_t lease_with_drift_ns(uint64_t lease_ns)
{
    return (lease_ns / DRIFT_NUMERATOR + 1) * DRIFT_DENOMINATOR;
}

struct mono lease_end(struct mono sent, uint64_t lease_ns)
{
    return sent.ns == 0 ? sent : mono_add(sent, lease_usable_ns(lease_ns));
}

uint64_t lease_wanted(const struct core *core, uint8_t vip)
{
    uint64_t short_ns = core->leases[vip].short_ns;
    bool holds = core->arbiters[vip].state == VIP_HOLDING;
    return holds && short_ns != 0 ? short_ns : core->config.vips[vip].lease_ns;
}

void lease_request(struct lease *lease, uint64_t lease_ns, struct mono sent)
{
    if (lease_ns > lease->requested_ns)
        lease->shorter_sent = lease->requested_at;
    if (lease_ns < lease->shortest_ns)
        lease->shortest_ns = lease_ns;
    lease->requested_ns = lease_ns;
    lease->requested_at = sent;
}

/* Starts a new claim. Grants for older records no longer count [SPEC R95]. */
void lease_begin(struct lease *lease, uint64_t first_seq)
{
    __builtin_memset(lease->granted, 0, sizeof lease->granted);
    __builtin_memset(lease->former_granted, 0, sizeof lease->former_granted);
    __builtin_memset(lease->refused, 0, sizeof lease->refused);
    __builtin_memset(lease->forwarded_seq, 0, sizeof lease->forwarded_seq);
    lease->first_seq = first_seq;
    lease->until = (struct mono){};
    lease->short_ns = 0;
    lease->requested_ns = lease->shortest_ns = UINT64_MAX;
    lease->shorter_sent = (struct mono){};
    lease->rounds = 0;
    lease->rejected = 0;
}

struct mono lease_sent_at(const struct core *core, uint64_t seq)
{
    bool known = seq != 0 && core->voting.sent[seq % SENT_MAX].seq == seq;
    return known ? core->voting.sent[seq % SENT_MAX].at : (struct mono){};
}

/* Drops the votes of removed nodes. Votes that this node gave to them stay valid [SPEC R102]. */
static void forget_nodes(struct lease *lease, const struct core_reload *reload)
{
    lease->until = (struct mono){}; /* the lease may have changed: resend its end */
    lease->rejected = 0;
    __builtin_memset(lease->forwarded_seq, 0, sizeof lease->forwarded_seq);
    for (uint8_t node = 0; node < NODES_MAX; node++)
        if ((reload->nodes & BIT(node)) != 0)
            lease->granted[node] = lease->former_granted[node] = lease->refused[node] =
                (struct mono){};
}

void lease_reload(struct core *core, const struct core_reload *reload)
{
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        if ((reload->vips & BIT(vip)) != 0)
            core->leases[vip] = (struct lease){.promise = {.holder = ID_NONE}};
        forget_nodes(&core->leases[vip], reload);
    }
}
