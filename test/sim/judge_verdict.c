// SPDX-License-Identifier: MIT
/* Compares the nodes' verdicts with what the client gets, and would get after a failure [SPEC S9].
 */
#include "judge_private.h"

/* Unlike judge_reaches_service(), this accepts a drained host. */
static bool is_served(const struct judge *judge, uint8_t vip)
{
    return cluster_client_is_served(judge->cluster, vip) &&
           oracle_is_healthy(judge, cluster_announcer(judge->cluster, vip), vip);
}

static bool has_standby(const struct judge *judge, uint8_t holder, uint8_t vip)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (node != holder && cluster_is_alive(judge->cluster, node) &&
            cluster_is_candidate(judge->cluster, node, vip) && oracle_works(judge, node, vip)) {
            return true;
        }
    }
    return false;
}

static bool has_spare_vote(const struct judge *judge, uint8_t holder, uint8_t vip)
{
    unsigned voters = 0;
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        voters += (judge->nodes[holder].nodes & BIT(node)) != 0 ? 1 : 0;
    }
    return !judge_is_voted(judge, vip) || 2 * (judge_count_live(judge) - 1) > voters;
}

static enum verdict true_verdict(const struct judge *judge, uint8_t vip)
{
    const uint8_t holder = cluster_announcer(judge->cluster, vip);
    if (!is_served(judge, vip)) {
        return VERDICT_DOWN;
    }
    return has_standby(judge, holder, vip) && has_spare_vote(judge, holder, vip)
               ? VERDICT_SERVED
               : VERDICT_UNPROTECTED;
}

static bool is_requested(const struct judge *judge, uint8_t vip)
{
    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (cluster_is_alive(judge->cluster, node) && !oracle_lacks_role(judge, node, vip) &&
            cluster_is_candidate(judge->cluster, node, vip)) {
            return true;
        }
    }
    return !cluster_is_pooled(judge->cluster, vip);
}

static bool is_true(const struct judge *judge, uint8_t vip, enum verdict verdict)
{
    switch (verdict) {
    case VERDICT_UNKNOWN:
        return judge_count_live(judge) == 1 ||
               (judge_is_voted(judge, vip) && !judge_has_majority(judge));
    case VERDICT_UNUSED:
        return !is_requested(judge, vip);
    case VERDICT_SERVED:
    case VERDICT_UNPROTECTED:
    case VERDICT_DOWN:
    case VERDICT_COUNT:
        break;
    }
    return verdict == true_verdict(judge, vip);
}

/* Returns since when the client's cache leads to a former holder, or 0. S7 judges that. */
static uint64_t misled_ns(const struct judge *judge, uint8_t vip)
{
    const uint64_t holders = cluster_holders(judge->cluster, vip);
    const uint8_t announcer = cluster_announcer(judge->cluster, vip);
    const bool is_right = holders == 0 || (announcer < NODES_MAX && holders == BIT(announcer));
    return is_right ? 0 : judge->fault_ns;
}

/* A node needs time to learn that the cause of its finding has ended [SPEC R83, R86]. */
static bool is_excused(const struct judge *judge, uint8_t vip, const struct finding *finding)
{
    const bool is_conflict = finding->cause == CAUSE_ADDRESS_CONFLICT ||
                             finding->cause == CAUSE_SPLIT_BRAIN ||
                             finding->cause == CAUSE_HOLDER_UNHEARD;
    const bool is_probed =
        finding->cause == CAUSE_UNREACHABLE || finding->nodes[CAUSE_CUT_OFF] != 0;
    /* With slewed clocks, a standby misses each slow beat for too short a time to count. */
    const bool is_brief =
        finding->may_pass &&
        (finding->cause == CAUSE_NOT_READY ||
         (finding->value == VERDICT_UNPROTECTED && finding->nodes[CAUSE_NOT_READY] != 0));
    return judge_excuses(judge, EXCUSE_CONTESTED, as_long_as(oracle_is_contested(judge, vip))) ||
           judge_excuses(judge, EXCUSE_MISLED, misled_ns(judge, vip)) ||
           (is_conflict && judge_excuses(judge, EXCUSE_OLD_CONFLICT, judge->fault_ns)) ||
           (is_probed && judge_excuses(judge, EXCUSE_OLD_PROBE, judge->fault_ns)) ||
           (is_brief && judge_excuses(judge, EXCUSE_SLEWED, as_long_as(judge->slewed)));
}

void judge_verdicts(struct judge *judge, uint8_t vip)
{

    for (uint8_t node = 0; node < cluster_node_count(judge->cluster); node++) {
        if (!cluster_is_alive(judge->cluster, node) ||
            !cluster_names_vip(judge->cluster, node, vip)) {
            continue;
        }
        const struct finding finding = cluster_verdict(judge->cluster, node, vip);
        if (!is_true(judge, vip, finding.value) && !is_excused(judge, vip, &finding)) {
            journal_say(judge->journal, now_of(judge), "%s says that vip%u is %s (%s), not %s",
                        cluster_node_name(judge->cluster, node), vip, verdict_name(finding.value),
                        verdict_cause_code(finding.cause), verdict_name(true_verdict(judge, vip)));
            judge_break(judge, RULE_VERDICT, node, vip);
        }
    }
}
