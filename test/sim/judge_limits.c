// SPDX-License-Identifier: MIT
/*
 * The time limits of the excuses. Each follows from the SPEC and the configuration.
 */
#include <limits.h>

#include "judge_private.h"

#include "common/sole.h"

#define RESOLVE_NS   (2200 * NS_PER_MS) /* neighbour resolution after a link returns [SPEC R40] */
#define DISCOVERY_NS (3500 * NS_PER_MS) /* the longest wait for members [SPEC J10] */
#define REFUSAL_NS   (7 * NS_PER_S)     /* how long a refused node is barred [SPEC J9] */
#define ISOLATED_NS  (3 * NS_PER_S)     /* how long isolation outlasts its cause [SPEC R67] */
#define REFRESH_NS   (60 * NS_PER_S)    /* announce_refresh */

static uint64_t no_time_ns(const struct judge *)
{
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

static uint64_t members_ns(const struct judge *judge)
{
    return by_any_clock(judge, REFUSAL_NS + DISCOVERY_NS);
}

static uint64_t slow_beats_ns(const struct judge *judge)
{
    return MISSED_BEATS * judge_slow_ns(judge);
}

static uint64_t resolve_ns(const struct judge *judge)
{
    return by_any_clock(judge, RESOLVE_NS);
}

static uint64_t two_beats_ns(const struct judge *judge)
{
    return 2 * judge->interval_ns;
}

static uint64_t first_probes_ns(const struct judge *judge)
{
    return by_any_clock(judge, 4 * PROBE_NS);
}

/* A node that has found the address in use probes again within a second [SPEC R66]. */
static uint64_t next_probes_ns(const struct judge *judge)
{
    return by_any_clock(judge, NS_PER_S + 7 * PROBE_NS);
}

static uint64_t kept_out_ns(const struct judge *judge)
{
    return next_probes_ns(judge) + by_any_clock(judge, judge->rerun_ns);
}

static uint64_t relaying_ns(const struct judge *judge)
{
    return judge_detection_ns(judge) + 5 * judge->interval_ns;
}

static uint64_t old_news_ns(const struct judge *judge)
{
    return 2 * judge_detection_ns(judge);
}

static uint64_t round_trips_ns(const struct judge *judge)
{
    return 8 * judge->delay_peak_ns;
}

static uint64_t votes_ns(const struct judge *judge)
{
    return 4 * judge->lease_ns + 2 * judge->interval_ns;
}

static uint64_t unattended_ns(const struct judge *judge)
{
    return longest(sole_lease_ns(judge), kernel_lease_ns(judge)) +
           by_any_clock(judge, judge_detection_ns(judge));
}

static uint64_t unexpired_ns(const struct judge *judge)
{
    return by_any_clock(judge, longest(judge->lease_ns, cluster_kernel_lease_ns(judge->cluster)) +
                                   cluster_kernel_late_ns(judge->cluster) +
                                   judge_detection_ns(judge));
}

static uint64_t unproven_ns(const struct judge *judge)
{
    return judge_takeover_ns(judge, cluster_kernel_lease_ns(judge->cluster) / 8 * 9 + NS_PER_S +
                                        (MISSED_BEATS + 1) * judge_detection_ns(judge));
}

static uint64_t longest_back_off_ns(const struct judge *judge)
{
    return by_any_clock(judge, judge_backoff_ns(UINT_MAX));
}

static uint64_t refresh_ns(const struct judge *judge)
{
    return by_any_clock(judge, REFRESH_NS) + judge_convergence_ns(judge);
}

/* A node first receives a peer's slow beat, or the reply to a probe that it sends each second. */
static uint64_t hearing_ns(const struct judge *judge)
{
    return by_any_clock(judge,
                        longest(NS_PER_S, judge_slow_ns(judge)) + 2 * judge_detection_ns(judge));
}

static uint64_t isolation_ns(const struct judge *judge)
{
    return hearing_ns(judge) + by_any_clock(judge, ISOLATED_NS);
}

static uint64_t sharing_ns(const struct judge *judge)
{
    return isolation_ns(judge) + by_any_clock(judge, judge->rerun_ns + judge->preempt_delay_ns);
}

static uint64_t old_holder_ns(const struct judge *judge)
{
    return 6 * judge_convergence_ns(judge);
}

static uint64_t recovery_ns(const struct judge *judge)
{
    return by_any_clock(judge, JOIN_NS) + judge_cut_off_ns(judge) + judge_convergence_ns(judge);
}

static uint64_t reporting_ns(const struct judge *judge)
{
    return judge_delay_ns(judge) + judge->kernel_ns;
}

/* A sighting is reported for 20 s, and a report remembered for 60 s. */
static uint64_t conflict_memory_ns(const struct judge *judge)
{
    return by_any_clock(judge, 80 * NS_PER_S);
}

static uint64_t queued_ns(const struct judge *judge)
{
    return by_any_clock(judge, 30 * NS_PER_S);
}

uint64_t judge_limit_ns(const struct judge *judge, enum excuse excuse)
{
    static uint64_t (*const limits[])(const struct judge *) = {
#define X(name, rule, limit, reason) limit,
        EXCUSES(X)
#undef X
    };
    return limits[excuse](judge);
}

bool judge_covers(const struct judge *judge, enum excuse excuse, uint64_t cause_ns)
{
    return cause_ns != 0 && since(judge, cause_ns) <= judge_limit_ns(judge, excuse);
}

bool judge_excuses(const struct judge *judge, enum excuse excuse, uint64_t cause_ns)
{
    const bool covers = judge_covers(judge, excuse, cause_ns);
    if (covers) {
        excuses_count_episode(judge->journal, excuse);
    }
    return covers;
}

bool judge_excuses_since(const struct judge *judge, enum excuse excuse, uint64_t cause_ns,
                         uint64_t from_ns)
{
    const bool covers = judge_covers(judge, excuse, cause_ns);
    if (covers) {
        excuses_count_time(judge->journal, excuse, from_ns, now_of(judge));
    }
    return covers;
}

uint64_t judge_extra_ns(const struct judge *judge, enum excuse excuse, uint64_t wanted_ns,
                        uint64_t due_ns)
{
    const uint64_t span_ns = shortest(wanted_ns, judge_limit_ns(judge, excuse));
    excuses_count_time(judge->journal, excuse, due_ns, shortest(now_of(judge), due_ns + span_ns));
    return span_ns;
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
