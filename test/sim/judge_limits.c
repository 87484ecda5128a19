// SPDX-License-Identifier: MIT
/*
 * The time limits of the excuses for two holders. Each follows from the SPEC and the configuration.
 */
#include "judge_private.h"

#include "common/sole.h"

static uint64_t no_time_ns(const struct judge *judge)
{
    (void)judge;
    return 0;
}

static uint64_t lease_ns(const struct judge *judge)
{
    return by_any_clock(judge, judge->lease_ns);
}

static uint64_t kernel_lease_ns(const struct judge *judge)
{
    return by_any_clock(judge, cluster_kernel_lease_ns(judge->cluster) +
                                   cluster_kernel_late_ns(judge->cluster));
}

static uint64_t sole_lease_ns(const struct judge *judge)
{
    return by_any_clock(judge, SOLE_NS + cluster_kernel_late_ns(judge->cluster));
}

/* A holder's next broadcast, the admission, and then the election [SPEC J5, J13]. A holder that has
 * moved keeps its name in use at the old address until it is missed there [SPEC J7]. */
static uint64_t discovery_ns(const struct judge *judge)
{
    return by_any_clock(judge, ROUND_NS + JOIN_NS) + 2 * judge_convergence_ns(judge);
}

uint64_t judge_yield_ns(const struct judge *judge)
{
    return by_any_clock(judge, judge->interval_ns + 3 * judge_delay_ns(judge) + CLUSTER_REMOVE_NS +
                                   judge->kernel_ns + SLACK_NS);
}

/* A holder may have to give up on the other before it yields [SPEC R68]. */
uint64_t judge_late_meeting_ns(const struct judge *judge)
{
    return judge_yield_ns(judge) +
           by_any_clock(judge, 4 * judge->interval_ns + judge_detection_ns(judge));
}

/* A node that hears both holders introduces them, unless datagrams are lost [SPEC R13, S2]. */
static uint64_t introduction_ns(const struct judge *judge)
{
    if (judge->conditions.loss_permille > 0) {
        return judge_late_meeting_ns(judge);
    }
    return 3 * judge_delay_ns(judge) + 2 * (CLUSTER_ADD_NS + judge->kernel_ns) + CLUSTER_REMOVE_NS +
           judge->kernel_ns + SLACK_NS;
}

uint64_t judge_overlap_ns(const struct judge *judge)
{
    return 2 * CLUSTER_ADD_NS + judge->kernel_ns + SLACK_NS;
}

/* Each of two clocks may be wrong by 2 %, as in by_any_clock(). */
static uint64_t drift_ns(const struct judge *judge)
{
    uint64_t span_ns = judge_detection_ns(judge);
    /* The holder of a pool address without a standby promises the slow beat [SPEC R145]. */
    for (uint8_t vip = 0; vip < cluster_vip_count(judge->cluster); vip++) {
        if (cluster_is_pooled(judge->cluster, vip)) {
            span_ns = judge_detection_ns(judge) + judge_slow_ns(judge);
        }
    }
    return judge_overlap_ns(judge) + span_ns / 25;
}

static uint64_t late_keeper_ns(const struct judge *judge)
{
    return drift_ns(judge) + judge->keeper_late_ns;
}

static uint64_t lost_beat_ns(const struct judge *judge)
{
    return late_keeper_ns(judge) + judge->interval_ns;
}

/* A keeper removes the address one lifetime after the last heartbeat [SPEC R64]. */
static uint64_t deadline_ns(const struct judge *judge)
{
    return late_keeper_ns(judge) + judge_detection_ns(judge);
}

bool judge_excuses_dual(const struct judge *judge, enum dual_excuse excuse, uint64_t cause_ns,
                        uint64_t from_ns)
{
    static uint64_t (*const limits[])(const struct judge *) = {
#define X(name, rule, limit, reason) limit,
        DUAL_EXCUSES(X)
#undef X
    };
    if (cause_ns == 0 || since(judge, cause_ns) > limits[excuse](judge)) {
        return false;
    }
    excuses_count_dual(judge->journal, excuse, from_ns, now_of(judge),
                       since(judge, longest(from_ns, cause_ns)));
    return true;
}
