// SPDX-License-Identifier: MIT
/*
 * problems_node: the problems of another node, as this one sees it.
 */
#include "problems_view.h"
#include "shared/duration.h"
#include "shared/facts.h"
#include "status/peer.h"

#include <string.h>

/* This node and those that it hears: they have one key and one name of the cluster. */
static size_t count_live(const struct view *view)
{
    const json_t *node;
    size_t count = 1;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if (!facts_is_true(node, "self") && peer_is_live(node))
            count++;
    }
    return count;
}

/* A node with other files, which does not take part therefore. Only a majority hands out its own:
 * else this node may be the odd one. */
static void judge_strange(const struct view *view, const json_t *node)
{
    const char *name = facts_text_or(node, "name", "?");
    const bool is_key = peer_state(node) == PEER_OTHER_KEY;
    const struct copy copy = {
        .from = view->self, .to = name, .is_key = is_key, .then = "systemctl restart vipgossipd"};

    if (problems_is_majority(view, count_live(view)))
        problems_add(view, STATUS_WARNING,
                     "node %s has another cluster %s than %s, so it takes part in nothing: %s",
                     name, is_key ? "key" : "name", view->self, problems_copy(view, &copy).text);
    else if (is_key)
        problems_add(view, STATUS_WARNING,
                     "the cluster keys of %s and %s differ: type 'sha256sum %s' on both, copy the "
                     "right file to the other node, and type 'systemctl restart vipgossipd' there",
                     view->self, name, problems_key_file(view));
    else
        problems_add(
            view, STATUS_WARNING,
            "the cluster names of %s and %s differ: compare `cluster` in vipgossip.conf on both, "
            "correct the wrong one, and type 'systemctl restart vipgossipd' there",
            view->self, name);
}

/* What came back in place of an answer says where to look. */
static void judge_dead(const struct view *view, const json_t *node)
{
    const char *name = facts_text_or(node, "name", "?");
    const char *address = json_string_value(json_array_get(json_object_get(node, "addresses"), 0));
    const int64_t heard_ms = facts_number(node, "last_heard_ms");
    const struct duration_text heard = duration_from_ms(heard_ms);
    const char *state =
        heard_ms < 0 ? "has not been heard since vipgossipd started on " : "is dead";
    const char *here = heard_ms < 0 ? view->self : "";

    if (facts_is_true(node, "joined") && !facts_is(node, "refusal", "firewall"))
        problems_add(view, STATUS_WARNING,
                     "node %s %s%s: start its host and vipgossipd, and run 'vipgossip doctor' "
                     "there; if it is gone for good, run 'vipgossip forget %s'",
                     name, state, here, name);
    else if (facts_is(node, "refusal", "no host"))
        problems_add(view, STATUS_WARNING,
                     "node %s %s%s, and nobody answers at its address %s: start that host, or look "
                     "at its cable and its address ('ip address' on %s)",
                     name, state, here, address != NULL ? address : "?", name);
    else if (facts_is(node, "refusal", "firewall"))
        problems_add(view, STATUS_WARNING,
                     "node %s %s%s, and a firewall rejects what is sent to it: type 'vipgossip "
                     "doctor' on %s",
                     name, state, here, name);
    else if (facts_is(node, "refusal", "port closed"))
        problems_add(view, STATUS_WARNING,
                     "node %s %s%s, and nobody listens on its UDP port %d: type 'systemctl restart "
                     "vipgossipd' on %s; if that does not help, 'vipgossip doctor' there",
                     name, state, here, (int)facts_number(view->facts, "port"), name);
    else if (heard_ms < 0)
        problems_add(view, STATUS_WARNING,
                     "node %s %s%s: type 'systemctl restart vipgossipd' on %s; if that does not "
                     "help, 'vipgossip doctor' there names the firewall or the address that is "
                     "wrong",
                     name, state, here, name);
    else
        problems_add(view, STATUS_WARNING,
                     "node %s is dead, last heard %s ago: type 'systemctl restart vipgossipd' on "
                     "%s; if that does not help, 'vipgossip doctor' there",
                     name, heard.text, name);
}

static void judge_silence(const struct view *view, const json_t *node)
{
    const char *name = facts_text_or(node, "name", "?");
    const struct duration_text heard = duration_from_ms(facts_number(node, "last_heard_ms"));
    const enum peer_state state = peer_state(node);

    if (view->mute || view->cut_off[0] != '\0')
        return;
    if (state == PEER_SUSPECT)
        problems_add(
            view, STATUS_WARNING,
            "node %s is suspect, last heard %s ago: if it stays so, look at its load ('uptime' on "
            "%s) and at the network to it",
            name, heard.text, name);
    else if (state == PEER_OTHER_KEY || state == PEER_OTHER_CLUSTER)
        judge_strange(view, node);
    else if (state == PEER_CRASHED)
        problems_add(
            view, STATUS_WARNING,
            "node %s ended %s ago without being stopped: type 'systemctl restart vipgossipd' on "
            "%s; 'journalctl -u vipgossipd' there says why it ended",
            name, heard.text, name);
    else if (state == PEER_DEAD || (state == PEER_NEVER_HEARD && !view->starting))
        judge_dead(view, node);
}

/* Is one of these VIPs in a group? Then an interface may be the reason. */
static bool is_grouped(const struct view *view, const json_t *names)
{
    const json_t *vips = json_object_get(view->facts, "vips");
    const json_t *vip;
    size_t index;

    json_array_foreach(vips, index, vip)
    {
        for (size_t i = 0; i < json_array_size(names); i++)
            if (facts_is(vip, "name", json_string_value(json_array_get(names, i))) &&
                facts_text(vip, "group") != NULL)
                return true;
    }
    return false;
}

/* What the checks of another node say. Those of this node are judged one by one. */
static void judge_fitness(const struct view *view, const json_t *node)
{
    const char *name = facts_text_or(node, "name", "?");
    const json_t *vips = json_object_get(node, "unhealthy_vips");

    if (facts_is_false(node, "healthy"))
        problems_add(
            view, STATUS_WARNING,
            "node %s is unhealthy: type 'vipgossip status' on %s, which names the check that fails",
            name, name);
    else if (json_array_size(vips) > 0 && is_grouped(view, vips))
        problems_add(
            view, STATUS_WARNING,
            "node %s is not fit for every VIP of a group (%s), which moves as one: run 'vipgossip "
            "status' on %s and mend the interface or the check that it names",
            name, problems_join(vips).text, name);
    else if (json_array_size(vips) > 0)
        problems_add(view, STATUS_WARNING,
                     "node %s is unhealthy for VIP %s: type 'vipgossip status' on %s, which names "
                     "the check that fails",
                     name, problems_join(vips).text, name);
}

/* Does a node that lives hear none of the others, though they hear each other? Then the fault is on
 * that host. */
static bool hears_nobody(const struct view *view, const json_t *node)
{
    const json_t *unheard = json_object_get(node, "unheard");
    const json_t *other;
    size_t count = 0;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, other)
    {
        if (!json_equal(json_object_get(other, "name"), json_object_get(node, "name")) &&
            (facts_is_true(other, "self") || peer_is_live(other)))
            count++;
    }
    return count > 1 && json_array_size(unheard) >= count;
}

/* A path has two directions: this node hears the other one, and the other one says that it hears
 * this one. */
static void judge_path(const struct view *view, const json_t *node)
{
    static const char relayed[] = "relayed via ";
    const char *name = facts_text_or(node, "name", "?");
    const char *path = facts_text_or(node, "path", "");

    if (hears_nobody(view, node))
        problems_add(view, STATUS_WARNING,
                     "node %s hears none of the other nodes, which points at its own firewall: "
                     "type 'vipgossip doctor' on %s",
                     name, name);
    else if (strncmp(path, relayed, sizeof(relayed) - 1) == 0)
        problems_add(view, STATUS_WARNING,
                     "node %s is heard by %s only through %s: type 'vipgossip doctor' on %s, which "
                     "says where the network or a firewall drops UDP between the two",
                     name, view->self, path + sizeof(relayed) - 1, view->self);
    else if (peer_path(node) == PEER_PATH_INBOUND && !view->starting && !view->mute)
        problems_add(view, STATUS_WARNING,
                     "node %s does not hear %s directly: type 'vipgossip doctor' on %s, which says "
                     "where the network or a firewall drops UDP between the two",
                     name, view->self, name);
}

/* A cluster works over far paths if `interval` fits. */
static void judge_distance(const struct view *view, const json_t *node)
{
    const char *name = facts_text_or(node, "name", "?");
    const int64_t rtt_us = facts_number(node, "rtt_us");

    if (view->interval_ms > 0 && rtt_us > view->interval_ms * 1000)
        problems_add(view, STATUS_WARNING,
                     "a round trip from %s to node %s takes %s, longer than `interval` (%d ms): "
                     "set interval = \"%ds\" in vipgossip.conf on every node, and type 'vipgossip "
                     "reload' on each",
                     view->self, name, duration_from_us(rtt_us).text, (int)view->interval_ms,
                     (int)(rtt_us / 500000 + 1));
}

void problems_find_node(const struct view *view, const json_t *node)
{
    if (facts_is_true(node, "self") || facts_is_true(node, "doubled"))
        return;
    judge_silence(view, node);
    if (!peer_is_live(node))
        return;
    judge_fitness(view, node);
    if (!facts_is(node, "config", "differs"))
        judge_path(view, node);
    judge_distance(view, node);
}
