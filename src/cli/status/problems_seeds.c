// SPDX-License-Identifier: MIT
/*
 * problems_seeds: whether a node of an open cluster can find the others. Nodes that cannot each
 * hold the VIPs alone, and nothing else shows it.
 */
#include "problems_view.h"

/* Hosts that boot together have all started by then. */
#define GRACE_MS 10000

static const char *join_key(const struct view *view)
{
    return view->facts->environment ? "VIPGOSSIP_JOIN" : "`join`";
}

static bool find_unanswered(const struct view *view)
{
    const struct snapshot *facts = view->facts;
    const struct snapshot_join *join = &facts->join;
    /* The first node of a shared list, which is meant to run alone until the others come. */
    const bool is_intended = join->self.count > 0 && facts->min_nodes == 1;

    if (join->silent_ms < GRACE_MS || is_intended)
        return false;
    if (join->silent.count == 0) {
        problems_add(view, WARNING("join_unanswered"),
                     "%s cannot resolve the names of the other nodes in %s", view->self,
                     join_key(view));
        problems_remedy(view, "%s to see which; correct the name in DNS or in %s",
                        advice_log(facts, view->self).text, advice_configuration(facts));
        return true;
    }
    problems_add(view, WARNING("join_unanswered"), "no host in %s has answered %s: %s",
                 join_key(view), view->self, problems_join(&join->silent).text);
    problems_remedy(view,
                    "start vipgossip there; if it runs, compare the key and the cluster name, and "
                    "allow UDP port %d; if that host is gone, put a current node into %s, and %s",
                    (int)facts->port, join_key(view), advice_apply(facts, view->self).text);
    return true;
}

/* Where broadcasts have found a peer, this is only a note. */
static bool find_missing(const struct view *view)
{
    const struct snapshot *facts = view->facts;

    if (facts->join.needed_for == NULL || facts->nodes_count > 1 || facts->min_nodes == 1 ||
        facts->uptime_ms < GRACE_MS)
        return false;
    problems_add(view, WARNING("join_missing"),
                 "VIP %s is routed, and %s has found no node by broadcast; others may hold it too",
                 facts->join.needed_for, view->self);
    problems_remedy(view, "set %s to the addresses of all nodes in %s, and %s", join_key(view),
                    advice_configuration(facts), advice_apply(facts, view->self).text);
    return true;
}

bool problems_find_seeds(const struct view *view)
{
    return find_unanswered(view) || find_missing(view);
}
