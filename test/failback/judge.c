// SPDX-License-Identifier: MIT
#include "judge.h"

/* After this time beside the holder, a promoted node is a second primary [SPEC R168]. */
constexpr uint64_t SWITCHOVER_NS = 30 * NS_PER_S;

static bool is_one(uint64_t nodes)
{
    return __builtin_popcountll(nodes) == 1;
}

/* Returns the nodes that run and can be reached, and in mode quorum have a majority. */
static uint64_t find_present(const struct world *world, const struct facts *facts)
{
    const uint64_t ret = world_reachable(world, facts);
    const bool has_majority = 2 * __builtin_popcountll(ret) > world->setup.node_count;
    return has_majority || !world->setup.is_quorum ? ret : 0;
}

/* A check with a weight does not count: its failure leaves the node healthy. */
static uint64_t find_fit(const struct world *world, const struct facts *facts)
{
    return find_present(world, facts) &
           ~(facts->in[KIND_FAIL] | facts->in[KIND_DRAIN] | facts->in[KIND_DEMOTE]);
}

static bool has_spelling(const struct world *world, enum spelling spelling)
{
    EACH_BIT (node, world_nodes(world)) {
        if (world->spellings[node] == spelling) {
            return true;
        }
    }
    return false;
}

/* Only a VIP that stays leaves a holder whose check with a weight fails [SPEC R53]. */
static bool may_move_by_weight(const struct judge *judge, const struct world *world)
{
    return has_spelling(world, SPELLING_STAYS) &&
           (world->facts.in[KIND_WEIGH] & (judge->before.servers | world->facts.added)) != 0;
}

/* --- Second primaries [SPEC R168] --- */

/* A node finds out only while it runs that it has lost or gained the role. */
static void follow_roles(struct judge *judge, const struct world *world, const struct step *step)
{
    const struct facts *now = &world->facts;
    const uint64_t running = world_nodes(world) & ~facts_absent(now);
    const uint64_t replicas = now->in[KIND_DEMOTE] & running;
    if (step->kind <= KIND_CRASH && !step->ends) {
        judge->were_replica &= running;
    }
    EACH_BIT (node, replicas) {
        judge->promoted_ns[node] = cluster_now(world->cluster);
    }
    judge->were_replica |= replicas;
    judge->seconds &= ~replicas;
    judge->maybe_second &= ~replicas;
}

/* A take, a cut or a pause blurs when a node is beside the holder, so there are two bounds. */
static void follow_seconds(struct judge *judge, const struct world *world, const struct step *step)
{
    const struct facts *now = &world->facts;
    const uint64_t primaries = world_nodes(world) & ~now->in[KIND_DEMOTE];
    const uint64_t holders = judge->before.servers | now->servers | now->added | now->removed;
    const uint64_t steady = judge->before.servers & now->servers & ~now->removed &
                            find_fit(world, &judge->before) & find_fit(world, now);
    const bool starts = step->kind <= KIND_CRASH && step->ends;

    EACH_BIT (node, primaries) {
        const bool is_new = (judge->were_replica & BIT(node)) != 0 &&
                            cluster_now(world->cluster) - judge->promoted_ns[node] < SWITCHOVER_NS;
        if ((holders & ~BIT(node)) != 0 && !is_new) {
            judge->maybe_second |= BIT(node);
        }
        if (steady != 0 && (find_present(world, now) & BIT(node)) != 0 &&
            (step->kind == KIND_WAIT || (starts && step->node == node && !step->is_brief))) {
            judge->seconds |= BIT(node);
        }
    }
    const uint64_t holder = is_one(now->servers) ? now->servers & find_present(world, now) : 0;
    judge->seconds &= ~(now->servers | now->added);
    judge->maybe_second &= ~holder;
}

/* --- The properties --- */

static bool has_left_fit_holder(const struct judge *judge, const struct world *world)
{
    const struct facts *now = &world->facts;
    const uint64_t holder = judge->before.servers & find_fit(world, &judge->before);
    return is_one(judge->before.servers) && (holder & find_fit(world, now) & now->removed) != 0 &&
           (now->added & judge->takers) == 0 && !may_move_by_weight(judge, world);
}

static const char *find_fault(const struct judge *judge, const struct world *world,
                              const struct step *step)
{
    const struct facts *now = &world->facts;
    const uint64_t fit = find_fit(world, now);
    if (has_left_fit_holder(judge, world)) {
        return "the VIP has left a healthy, undrained, reachable holder without a new take";
    }
    if ((now->added & judge->seconds & ~judge->takers) != 0) {
        return "a second primary has got the VIP without a take";
    }
    if ((now->added & now->in[KIND_DEMOTE]) != 0) {
        return "a node without the role has got the VIP";
    }
    if (step->is_brief) {
        return nullptr;
    }
    if ((now->taker & fit & ~now->servers) != 0 && !world->setup.is_respelt) {
        return "a take has not moved the VIP";
    }
    return nullptr;
}

void judge_start(struct judge *judge, const struct world *world)
{
    *judge = (struct judge){.before = world->facts};
    follow_roles(judge, world, &(struct step){.kind = KIND_RELOAD});
}

const char *judge_step(struct judge *judge, const struct world *world, const struct step *step)
{
    const struct facts *now = &world->facts;
    judge->takers |= now->taker;
    follow_roles(judge, world, step);
    const char *fault = find_fault(judge, world, step);
    if (world->setup.has_role_check) {
        follow_seconds(judge, world, step);
    }
    const uint64_t fit = find_fit(world, now);
    if (fault == nullptr && !step->is_brief && (fit & ~judge->maybe_second) != 0 &&
        !(is_one(now->servers) && (now->servers & fit) != 0)) {
        fault = "a node could serve, but the clients do not reach one healthy holder";
    }
    /* A take has to wait only while the nodes differ in `preempt`. */
    judge->takers &= world->setup.is_respelt ? ~now->servers : 0;
    judge->before = *now;
    return fault;
}

bool judge_may_differ(const struct judge *judge, const struct world *world, const struct step *step)
{
    /* A VIP that all nodes have lost has no holder to protect. One that stays prefers priority,
     * and the others go to the first claimant. */
    const bool was_vacant = (step->hits_all && step->kind != KIND_FAIL) ||
                            (world->setup.is_quorum && judge->before.servers == 0);
    return was_vacant || may_move_by_weight(judge, world);
}
