// SPDX-License-Identifier: MIT
/*
 * problems_files: nodes with another key, cluster or configuration than the rest. The one that
 * differs from the majority is the odd one, and is told to take the files of the others. Where
 * there is no majority nobody is told to: the wrong file would be as good as the right one.
 */
#include "problems_view.h"
#include "shared/facts.h"
#include "status/peer.h"

#include <stdio.h>
#include <string.h>

/* Nodes that live and have the same configuration as `hash`; those that do not live say nothing of
 * the present. */
static struct snapshot_list camp_of(const struct view *view, const char *hash)
{
    struct snapshot_list ret = {0};

    EACH_NODE (node, view->facts)
        if ((node->self || peer_is_live(node)) && snapshot_is(node->config_hash, hash))
            snapshot_append(&ret, node->name);
    return ret;
}

/* The largest camp, if it is larger than every other one; else nobody, as with a daemon that tells
 * no hashes. The camp with the hash `except`, which may be NULL, does not count. */
static struct snapshot_list largest_camp(const struct view *view, const char *except)
{
    struct snapshot_list best = {0};
    bool is_tie = false;

    EACH_NODE (node, view->facts) {
        const struct snapshot_list camp = camp_of(view, node->config_hash);

        if (snapshot_is(node->config_hash, except) || camp.count < best.count)
            continue;
        is_tie = camp.count == best.count && (is_tie || camp.items[0] != best.items[0]);
        best = camp;
    }
    return is_tie ? (struct snapshot_list){0} : best;
}

/* " (VIP mail)": where they differ, as far as records tell. */
static struct names difference(const struct snapshot_node *node)
{
    const struct snapshot_list *vips = &node->config_vips;
    struct names ret = {.text = ""};

    if (vips->count > 0)
        (void)snprintf(ret.text, sizeof(ret.text), " (VIP %.400s)", problems_join(vips).text);
    return ret;
}

/* `odd` is to take the file of the others. */
static void say_odd(const struct view *view, const char *odd, const struct snapshot_list *others,
                    const char *where)
{
    const struct copy copy = {.from = others->items[0], .to = odd, .then = "vipgossip reload"};

    problems_add(view, WARNING("config_mismatch"),
                 "the configuration of %s differs from that of %s%s", odd,
                 problems_join(others).text, where);
    problems_remedy(view, "%s", problems_copy(view, &copy).text);
}

/* One file against another one: who is right is for a person to say. */
static void say_tie(const struct view *view, const struct snapshot_node *node)
{
    problems_add(view, WARNING("config_mismatch"),
                 "the configuration of %s differs from that of %s%s", node->name, view->self,
                 difference(node).text);
    problems_remedy(
        view,
        "compare the output of 'vipgossipd -t -v' on both, correct %s where it is wrong, and %s",
        advice_configuration(view->facts), advice_apply(view->facts, "that node").text);
}

/* Heartbeats of a node that the file does not name: it is the file that lacks something. In an
 * open cluster they come from a node that was joining. */
static bool misses_a_node(const struct view *view)
{
    const int64_t age_ms = view->facts->stranger_ms;

    return !view->facts->open && age_ms >= 0 && age_ms < PEER_RECENT_MS;
}

void problems_find_files(const struct view *view)
{
    const struct snapshot_list best = largest_camp(view, NULL);
    const struct snapshot_list best_other =
        largest_camp(view, snapshot_self(view->facts)->config_hash);
    const bool is_best = snapshot_has(&best, view->self);

    if (best_other.count > 0 && misses_a_node(view) && !is_best) {
        say_odd(view, view->self, &best_other, " (it lacks a node that sends heartbeats here)");
        return;
    }
    EACH_NODE (node, view->facts) {
        if (node->self || !peer_is_live(node) || node->config != CONFIG_IS_DIFFERS)
            continue;
        if (best.count == 0) {
            say_tie(view, node);
        } else if (is_best) {
            say_odd(view, node->name, &best, difference(node).text);
        } else {
            say_odd(view, view->self, &best,
                    difference(snapshot_node(view->facts, best.items[0])).text);
            return;
        }
    }
}
