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
static json_t *camp_of(const struct view *view, const char *hash)
{
    json_t *names = json_array();
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if ((facts_is_true(node, "self") || peer_is_live(node)) &&
            facts_is(node, "config_hash", hash))
            (void)json_array_append(names, json_object_get(node, "name"));
    }
    return names;
}

/* The largest camp, if it is larger than every other one; else NULL, as with a daemon that tells no
 * hashes. The camp with the hash `except`, which may be NULL, does not count. */
static json_t *largest_camp(const struct view *view, const char *except)
{
    json_t *best = json_array();
    bool is_tie = false;
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        const char *hash = facts_text(node, "config_hash");
        const bool counts = hash != NULL && (except == NULL || strcmp(hash, except) != 0);
        json_t *camp = counts ? camp_of(view, hash) : json_array();

        if (json_array_size(camp) > json_array_size(best)) {
            is_tie = false;
        } else {
            is_tie = is_tie || (json_array_size(camp) == json_array_size(best) &&
                                !json_equal(camp, best) && json_array_size(camp) > 0);
            json_decref(camp);
            continue;
        }
        json_decref(best);
        best = camp;
    }
    if (!is_tie && json_array_size(best) > 0)
        return best;
    json_decref(best);
    return NULL;
}

static bool is_in(const json_t *names, const char *name)
{
    const json_t *item;
    size_t i;

    json_array_foreach(names, i, item)
    {
        if (strcmp(json_string_value(item), name) == 0)
            return true;
    }
    return false;
}

/* " (VIP mail)": where they differ, as far as records tell. */
static struct names difference(const json_t *node)
{
    const json_t *vips = json_object_get(node, "config_vips");
    struct names ret = {.text = ""};

    if (json_array_size(vips) > 0)
        (void)snprintf(ret.text, sizeof(ret.text), " (VIP %.400s)", problems_join(vips).text);
    return ret;
}

/* `odd` is to take the file of the others. */
static void say_odd(const struct view *view, const char *odd, const json_t *others,
                    const char *where)
{
    const struct copy copy = {.from = json_string_value(json_array_get(others, 0)),
                              .to = odd,
                              .then = "vipgossip reload"};

    problems_add(view, WARNING("config_mismatch"),
                 "the configuration of %s differs from that of %s%s", odd,
                 problems_join(others).text, where);
    problems_remedy(view, "%s", problems_copy(view, &copy).text);
}

/* One file against another one: who is right is for a person to say. */
static void say_tie(const struct view *view, const json_t *node)
{
    problems_add(view, WARNING("config_mismatch"),
                 "the configuration of %s differs from that of %s%s",
                 facts_text_or(node, "name", "?"), view->self, difference(node).text);
    problems_remedy(
        view,
        "compare the output of 'vipgossipd -t -v' on both, correct %s where it is wrong, and %s",
        advice_configuration(view->facts), advice_apply(view->facts, "that node").text);
}

/* Heartbeats of a node that the file does not name: it is the file that lacks something. In an
 * open cluster they come from a node that was joining. */
static bool misses_a_node(const struct view *view)
{
    const int64_t age_ms = facts_number(view->facts, "stranger_ms");

    return !facts_is_true(view->facts, "open") && age_ms >= 0 && age_ms < PEER_RECENT_MS;
}

void problems_find_files(const struct view *view)
{
    json_t *best = largest_camp(view, NULL);
    json_t *best_other =
        largest_camp(view, facts_text(problems_node(view, view->self), "config_hash"));
    json_t *others = json_array();
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if (!facts_is_true(node, "self") && peer_is_live(node) &&
            facts_is(node, "config", "differs"))
            (void)json_array_append(others, json_object_get(node, "name"));
    }
    if (best_other != NULL && misses_a_node(view) && (best == NULL || !is_in(best, view->self)))
        say_odd(view, view->self, best_other, " (it lacks a node that sends heartbeats here)");
    else if (best != NULL && !is_in(best, view->self) && json_array_size(others) > 0)
        say_odd(view, view->self, best,
                difference(problems_node(view, json_string_value(json_array_get(best, 0)))).text);
    else
        json_array_foreach(others, i, node)
        {
            const json_t *other = problems_node(view, json_string_value(node));

            if (best != NULL)
                say_odd(view, json_string_value(node), best, difference(other).text);
            else
                say_tie(view, other);
        }
    json_decref(others);
    json_decref(best_other);
    json_decref(best);
}
