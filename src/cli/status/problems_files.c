// SPDX-License-Identifier: MIT
/*
 * problems_files: nodes with another key, cluster name or configuration than the rest. The one that
 * differs from a majority is named. Its configuration is never overwritten: it may be the first of
 * a rollout, and it may have settings for its own host.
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
    if (is_tie)
        best.count = 0;
    return best;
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

/* Says that `odd` differs from `others`. Another node may have a file that it has not read yet. */
static void say_odd(const struct view *view, const char *odd, const struct snapshot_list *others,
                    const char *where)
{
    const struct snapshot *facts = view->facts;

    problems_add(view, WARNING("config_mismatch"),
                 "the configuration of %s differs from that of %s%s", odd,
                 problems_join(others).text, where);
    if (facts->is_file_newer)
        problems_remedy(view, "%s has changed since vipgossipd read it: %s", facts->config_file,
                        advice_apply(facts, view->self).text);
    else
        problems_remedy(view,
                        "if a change is being rolled out, complete it on all nodes; otherwise "
                        "compare 'vipgossipd -t -v' on %s with "
                        "the same on %s, and correct the differences in %s. Then %s",
                        view->self, strcmp(odd, view->self) != 0 ? odd : others->items[0],
                        advice_configuration(facts), advice_apply(facts, "each node").text);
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
            say_odd(view, node->name, &(struct snapshot_list){.count = 1, .items = {view->self}},
                    difference(node).text);
        } else if (is_best) {
            say_odd(view, node->name, &best, difference(node).text);
        } else {
            say_odd(view, view->self, &best,
                    difference(snapshot_node(view->facts, best.items[0])).text);
            return;
        }
    }
}

/* The former key stays as a backup. */
static void advise_key_copy(const struct view *view, struct mismatch mismatch, const char *path,
                            struct mismatch_text *ret)
{
    const char *host =
        snapshot_or(snapshot_node(view->facts, mismatch.right)->addresses.items[0], mismatch.right);
    const bool is_ipv6 = strchr(host, ':') != NULL;

    (void)snprintf(ret->text, sizeof(ret->text),
                   "if %s has a new key on purpose, give it to the other nodes and reload them; "
                   "otherwise run 'cp -p --backup=numbered %s %s.old && scp %s%s%s:%s %s && "
                   "vipgossip reload' on %s",
                   mismatch.wrong, path, path, is_ipv6 ? "[" : "", host, is_ipv6 ? "]" : "", path,
                   path, mismatch.wrong);
}

struct mismatch_text problems_advise_mismatch(const struct view *view, struct mismatch mismatch)
{
    const struct snapshot *facts = view->facts;
    const char *path = snapshot_or(facts->key_file, "/etc/vipgossip/cluster.key");
    const char *node = mismatch.is_certain ? mismatch.wrong : "that node";
    const struct advice_text restart =
        facts->environment ? advice_apply(facts, node) : advice_restart(facts, node);
    const char *what = mismatch.is_key ? "key" : "name";
    struct mismatch_text ret = {""};

    if (mismatch.is_certain && mismatch.is_key && !facts->container && !facts->environment)
        advise_key_copy(view, mismatch, path, &ret);
    else if (mismatch.is_certain && !mismatch.is_key && !facts->environment &&
             strcmp(mismatch.right, view->self) == 0)
        (void)snprintf(ret.text, sizeof(ret.text),
                       "set cluster = \"%s\" in the configuration of %s, then %s",
                       snapshot_or(facts->cluster, "?"), node, restart.text);
    else if (mismatch.is_certain)
        (void)snprintf(ret.text, sizeof(ret.text), "give %s the same cluster %s as %s, then %s",
                       node, what, mismatch.right, restart.text);
    else if (mismatch.is_key && !facts->container && !facts->environment)
        (void)snprintf(ret.text, sizeof(ret.text),
                       "compare 'sha256sum %s' on both, replace the wrong key, and %s", path,
                       restart.text);
    else
        (void)snprintf(ret.text, sizeof(ret.text),
                       "compare the cluster %s on both, correct the wrong one, and %s", what,
                       restart.text);
    return ret;
}
