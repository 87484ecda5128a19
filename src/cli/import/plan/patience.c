// SPDX-License-Identifier: MIT
/*
 * A weight changes only the priority. keepalived's backup then ignores the master's adverts, and
 * preempts when its master-down timer expires. If the priority is restored in time for one more
 * advert, nothing moves. vipgossip preempts at once, so the check itself has to wait.
 */
#include "plan/patience.h"

#include <string.h>

/* Returns the timers of the node's slowest instance among those that move with the VIP, because a
 * sync group preempts only when all of its instances do. */
static struct timers find_slowest(const struct plan *plan, const struct plan_vip *vip,
                                  unsigned node)
{
    struct timers ret = plan_timers(plan, node, vip->instances[node]);

    EACH_BIT (i, plan_find_companions(plan, vip)) {
        const struct timers own = plan_timers(plan, node, plan->vips[i].instances[node]);
        if (own.patience_ms > ret.patience_ms)
            ret = own;
    }
    return ret;
}

/* Returns the timers of the node that preempts first, so that no failover is later than before. */
static struct timers find_timers(const struct plan *plan, const struct plan_vip *vip)
{
    struct timers ret = {.patience_ms = INT64_MAX};

    EACH_BIT (node, vip->candidates) {
        const struct timers own = find_slowest(plan, vip, node);
        if (own.patience_ms < ret.patience_ms)
            ret = own;
    }
    return ret;
}

/* Returns how many more runs may differ from the check's state. `runs_to_undo` is the number of
 * runs that keepalived needed to restore that state, which used up a part of its patience. */
static int count_runs(const struct plan_check *check, const struct timers *timers, int runs_to_undo)
{
    /* keepalived got events for all but scripts. Polling may see a failure in one more run. */
    const int64_t span_ms = timers->patience_ms + (check->is_script ? 0 : check->interval_ms - 1);
    const int64_t runs = span_ms / check->interval_ms - (runs_to_undo - 1);

    /* Add at most one run if keepalived needed several to restore the state. With a rise above 1,
     * its check stayed failed when a service in a crash loop passed a single run. Each such run
     * restarts vipgossip's count of failures, which would never reach a much higher fall. */
    return (int)value_clamp(runs, 0, runs_to_undo > 1 ? 1 : CHECK_COUNT_MAX);
}

/* Each run of a script that hangs lasts until the timeout, and a hang must still move the VIP about
 * as soon as under keepalived. */
static int limit_for_hang(struct plan *plan, const struct plan_check *check,
                          const struct timers *timers, int wanted)
{
    const int64_t allowed_ms = timers->master_down_ms + timers->advert_ms;

    if (!check->is_script || strcmp(check->key, "process") == 0 ||
        wanted * check->timeout_ms <= allowed_ms)
        return wanted;
    note_add(plan->notes, &(struct note){.severity = NOTE_INFO},
             "check %s: a brief failure may move the VIP, although it did not under keepalived. To "
             "prevent that, set fall = %d and shorten the timeout, because a service that hangs "
             "keeps the VIP for that many timeouts.",
             check->name, (int)value_clamp(check->fall + wanted, 1, CHECK_COUNT_MAX));
    return (int)(allowed_ms / check->timeout_ms);
}

/* Returns true if a node with the check is meant to be a standby for some VIP. */
static bool runs_on_standby(const struct plan *plan, const struct plan_check *check)
{
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++)
        EACH_BIT (node, check->nodes & vip->candidates)
            if (!vip->instances[node]->starts_as_master)
                return true;
    return false;
}

/* Returns how many more successes the check needs before it counts as recovered. */
static int count_successes(const struct plan *plan, const struct plan_check *check,
                           const struct timers *timers)
{
    /* A check with a positive weight raises the priority while it fails. Its recovery lowers the
     * holder's priority and can move the VIP, so the recovery has to wait as a failure does. */
    if (check->weight > 0)
        return count_runs(check, timers, check->fall);
    /* After a failure on all nodes, a standby may see the recovery first. Its second run gives the
     * holder time for one. The preferred node needs none, and would only return later. */
    return check->rise == 1 && timers->patience_ms > 0 &&
           check->interval_ms <= timers->master_down_ms && runs_on_standby(plan, check);
}

/* Returns by how much the count has grown. */
static int raise_count(int *count, int runs)
{
    const int ret = (int)value_clamp(runs, 0, CHECK_COUNT_MAX - *count);

    *count += ret;
    return ret;
}

static bool is_from_variables(const struct plan *plan, const struct plan_check *check)
{
    for (const struct host *host = plan->hosts; host < plan->hosts + plan->host_count; host++)
        if (host->is_container && host->node >= 0 && (check->nodes >> host->node & 1) != 0)
            return true;
    return false;
}

void patience_add(struct plan *plan, const struct plan_vip *vip, struct plan_check *check)
{
    /* The advice for a script that may stop keepalived is to delete its weight. */
    if (check->weight == 0 || check->mentions_keepalived)
        return;
    const struct timers timers = find_timers(plan, vip);

    /* Polling a link is cheap enough to keep up with fast adverts. */
    if (strcmp(check->key, "interface") == 0)
        check->interval_ms =
            value_clamp(timers.advert_ms, CHECK_INTERVAL_MIN_MS, check->interval_ms);
    const int failures =
        limit_for_hang(plan, check, &timers, count_runs(check, &timers, check->rise));

    check->added_rise = raise_count(&check->rise, count_successes(plan, check, &timers));
    check->added_fall = raise_count(&check->fall, failures);
    if (check->added_rise + check->added_fall > 0 && is_from_variables(plan, check))
        note_add(plan->notes, &(struct note){.severity = NOTE_INFO},
                 "If you use the variables instead of this file, check %s has rise = %d and fall = "
                 "%d, so a brief failure can move the VIP.",
                 check->name, check->rise - check->added_rise, check->fall - check->added_fall);
}
