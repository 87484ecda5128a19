// SPDX-License-Identifier: MIT
/*
 * problems_conflict: a second host that answers for a VIP. It may be a node that this one does not
 * hear, and then it must not be told to drop the address: it may be the one that serves.
 */
#include "problems_view.h"
#include "shared/duration.h"
#include "shared/facts.h"
#include "status/peer.h"

#include <stdio.h>
#include <string.h>

/* Commands for more addresses than these would bury the remedy. */
#define FLUSHED_MAX 4

/* A standby probes an address about every ten seconds, and a host that has it replies. */
#define PROBED_WITHIN_MS 15000
/* Records tell of one VIP at a time. */
#define TOLD_WITHIN_MS 2000

bool problems_conflict_is_over(const json_t *facts, const json_t *vip)
{
    const int64_t last_ms = facts_number(json_object_get(vip, "conflict"), "last_ms");
    const int64_t addresses = (int64_t)json_array_size(json_object_get(vip, "addresses"));
    const int64_t other_vips = (int64_t)json_array_size(json_object_get(facts, "vips")) - 1;

    if (last_ms < 0 || facts_text(vip, "holder") == NULL)
        return false;
    /* The holder probed the vacant address before it claimed it, and got no reply. */
    if (facts_is(vip, "reason_code", "vacant") && last_ms > facts_number(vip, "since_ms"))
        return true;
    return addresses > 0 && json_array_size(json_object_get(vip, "verified_by")) > 0 &&
           last_ms > addresses * PROBED_WITHIN_MS + other_vips * TOLD_WITHIN_MS;
}

static bool is_mismatched(const json_t *node)
{
    return peer_state(node) == PEER_OTHER_KEY || peer_state(node) == PEER_OTHER_CLUSTER;
}

/* Names of the nodes that run with another key or cluster name. A new reference. */
static json_t *find_mismatched(const struct view *view)
{
    json_t *names = json_array();
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if (!facts_is_true(node, "self") && is_mismatched(node))
            (void)json_array_append(names, json_object_get(node, "name"));
    }
    return names;
}

bool problems_has_mismatch(const struct view *view)
{
    json_t *names = find_mismatched(view);
    const bool ret = json_array_size(names) > 0;

    json_decref(names);
    return ret;
}

static void say_unheard(const struct view *view, const json_t *vip, const char *node)
{
    const char *name = facts_text_or(vip, "name", "?");
    const char *mac = facts_text_or(json_object_get(vip, "conflict"), "mac", "?");
    const char *holder = facts_text(vip, "holder");
    const json_t *facts = problems_node(view, node);

    if (holder != NULL && strcmp(holder, node) != 0)
        problems_add(view, CRITICAL("split_brain"), "VIP %s is held by both %s and %s (%s)", name,
                     holder, node, mac);
    else
        problems_add(view, CRITICAL("held_by_unheard_node"),
                     "VIP %s is in use on %s (%s), which %s does not hear", name, node, mac,
                     view->self);
    if (facts != NULL && is_mismatched(facts))
        problems_remedy(view, "give %s and %s the same cluster %s", view->self, node,
                        peer_state(facts) == PEER_OTHER_KEY ? "key" : "name");
    else
        problems_remedy(view,
                        "run 'vipgossip doctor' on %s: a firewall may drop its heartbeats, or its "
                        "daemon may have left the address behind",
                        node);
}

/* A node that restarts with a new key has never learnt the MAC addresses of its peers. */
static void say_mismatched(const struct view *view, const json_t *vip, const json_t *nodes)
{
    problems_add(view, CRITICAL("held_by_unheard_node"),
                 "VIP %s is %sin use on %s, probably a node with another cluster key or name (%s)",
                 facts_text_or(vip, "name", "?"), facts_text(vip, "holder") != NULL ? "also " : "",
                 facts_text_or(json_object_get(vip, "conflict"), "mac", "?"),
                 problems_join(nodes).text);
    problems_remedy(view, "give all nodes the same cluster key and name; do not remove the "
                          "address by hand, because that node may be serving it");
}

/* The commands that remove the VIP from a host. Which of its addresses that has is not known. */
static struct names flush_advice(const json_t *vip)
{
    const json_t *addresses = json_object_get(vip, "addresses");
    const size_t count = json_array_size(addresses);
    char commands[400] = "";
    struct names ret;

    for (size_t i = 0; i < count && i < FLUSHED_MAX; i++) {
        const char *address = json_string_value(json_array_get(addresses, i));
        const size_t used = strlen(commands);

        /* With its prefix, all addresses of that network would go. */
        if (address != NULL)
            (void)snprintf(commands + used, sizeof(commands) - used, "%sip address flush to %.*s",
                           used > 0 ? "; " : "", (int)strcspn(address, "/"), address);
    }
    (void)snprintf(ret.text, sizeof(ret.text), "run '%s' there%s", commands,
                   count > FLUSHED_MAX ? ", and the same for the other addresses of the VIP" : "");
    return ret;
}

static void say_foreign(const struct view *view, const json_t *vip)
{
    const json_t *conflict = json_object_get(vip, "conflict");

    problems_add(view, CRITICAL("address_conflict"),
                 "VIP %s is %sused by a host outside the cluster (%s, last seen %s ago)",
                 facts_text_or(vip, "name", "?"), facts_text(vip, "holder") != NULL ? "also " : "",
                 facts_text_or(conflict, "mac", "?"),
                 duration_from_ms(facts_number(conflict, "last_ms")).text);
    problems_remedy(view,
                    "find the host by its MAC address. If it runs keepalived, stop keepalived "
                    "everywhere else first and there last; otherwise %s. If that does not help, "
                    "run 'vipgossip doctor' on %s",
                    flush_advice(vip).text, view->self);
}

/* Removing the address there would cut the network off. */
static void say_gateway(const struct view *view, const json_t *vip)
{
    problems_add(view, CRITICAL("address_conflict"),
                 "VIP %s is %sused by the default gateway of %s (%s)",
                 facts_text_or(vip, "name", "?"), facts_text(vip, "holder") != NULL ? "also " : "",
                 view->self, facts_text_or(json_object_get(vip, "conflict"), "mac", "?"));
    problems_remedy(view,
                    "give the VIP an unused address in %s on every node. If the gateway runs "
                    "keepalived and this cluster is to replace it, stop keepalived everywhere else "
                    "first and there last",
                    advice_configuration(view->facts));
}

bool problems_find_conflict(const struct view *view, const json_t *vip)
{
    const json_t *conflict = json_object_get(vip, "conflict");
    const char *node = facts_text(conflict, "node");
    json_t *mismatched;

    if (!json_is_object(conflict) || problems_conflict_is_over(view->facts, vip))
        return false;
    mismatched = find_mismatched(view);
    if (node != NULL)
        say_unheard(view, vip, node);
    else if (json_array_size(mismatched) > 0)
        say_mismatched(view, vip, mismatched);
    else if (facts_is_true(conflict, "gateway"))
        say_gateway(view, vip);
    else
        say_foreign(view, vip);
    json_decref(mismatched);
    return facts_is(vip, "reason_code", "address_in_use") && facts_text(vip, "holder") == NULL;
}
