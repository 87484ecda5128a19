// SPDX-License-Identifier: MIT
/*
 * problems_conflict: a second host that answers for a VIP. It may be a node that this one does not
 * hear, or a host whose own address that is. So no remedy here removes an address.
 */
#include "problems_view.h"
#include "shared/duration.h"
#include "status/peer.h"

#include <stdio.h>
#include <string.h>

/* A standby probes an address about every ten seconds, and a host that has it replies. */
#define PROBED_WITHIN_MS 15000
/* Records tell of one VIP at a time. */
#define TOLD_WITHIN_MS 2000

bool problems_conflict_is_over(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    const int64_t last_ms = vip->conflict.last_ms;
    const int64_t addresses = (int64_t)vip->addresses.count;
    const int64_t other_vips = (int64_t)facts->vips_count - 1;

    if (last_ms < 0 || vip->holder == NULL)
        return false;
    /* The holder probed the vacant address before it claimed it, and got no reply. */
    if (snapshot_is(vip->reason_code, "vacant") && last_ms > vip->since_ms)
        return true;
    return addresses > 0 && vip->verified_by.count > 0 &&
           last_ms > addresses * PROBED_WITHIN_MS + other_vips * TOLD_WITHIN_MS;
}

static bool is_mismatched(const struct snapshot_node *node)
{
    return peer_state(node) == PEER_OTHER_KEY || peer_state(node) == PEER_OTHER_CLUSTER;
}

/* Lists the nodes that run with another key or cluster name. */
static struct snapshot_list find_mismatched(const struct view *view)
{
    struct snapshot_list ret = {0};

    EACH_NODE (node, view->facts)
        if (!node->self && is_mismatched(node))
            snapshot_append(&ret, node->name);
    return ret;
}

bool problems_has_mismatch(const struct view *view)
{
    return find_mismatched(view).count > 0;
}

static void say_unheard(const struct view *view, const struct snapshot_vip *vip, const char *node)
{
    const char *name = vip->name;
    const char *mac = vip->conflict.mac;
    const char *holder = vip->holder;
    const struct snapshot_node *other = snapshot_node(view->facts, node);

    if (holder != NULL && strcmp(holder, node) != 0)
        problems_add(view, CRITICAL("split_brain"), "VIP %s is held by both %s and %s (%s)", name,
                     holder, node, mac);
    else
        problems_add(view, CRITICAL("held_by_unheard_node"),
                     "VIP %s is in use on %s (%s), which %s does not hear", name, node, mac,
                     view->self);
    if (is_mismatched(other))
        problems_remedy(view, "give %s and %s the same cluster %s", view->self, node,
                        peer_state(other) == PEER_OTHER_KEY ? "key" : "name");
    else
        problems_remedy(view,
                        "run 'vipgossip doctor' on %s: a firewall may drop its heartbeats, or its "
                        "daemon may have left the address behind",
                        node);
}

/* A node that restarts with a new key has never learnt the MAC addresses of its peers. */
static void say_mismatched(const struct view *view, const struct snapshot_vip *vip,
                           const struct snapshot_list *nodes)
{
    problems_add(view, CRITICAL("held_by_unheard_node"),
                 "VIP %s is %sin use on %s, probably a node with another cluster key or name (%s)",
                 vip->name, vip->holder != NULL ? "also " : "", vip->conflict.mac,
                 problems_join(nodes).text);
    problems_remedy(view, "give all nodes the same cluster key and name; do not remove the "
                          "address by hand, because that node may be serving it");
}

/* The host may have the address for a good reason. */
#define FOREIGN_REMEDY                                                                          \
    "if it runs keepalived, stop keepalived everywhere else first and there last; if it needs " \
    "the address, give the VIP an unused address in %s on every node"

/* Could there be a peer, although none is heard? */
static bool is_alone(const struct view *view)
{
    EACH_NODE (node, view->facts)
        if (!node->self && peer_is_live(node))
            return false;
    return view->facts->open || view->facts->nodes_count > 1;
}

void problems_suspect_peer(const struct view *view)
{
    const struct snapshot *facts = view->facts;
    const int port = (int)facts->port;
    char cause[192];

    if (facts->counters.beacons_dropped > 0)
        (void)snprintf(cause, sizeof(cause),
                       "give all nodes the same cluster key and name (a host with another key or "
                       "name was heard), and allow UDP port %d",
                       port);
    else
        (void)snprintf(cause, sizeof(cause),
                       "allow UDP port %d in the firewalls of both hosts, and compare their "
                       "cluster key and name",
                       port);
    problems_remedy(
        view,
        "if that host is a node, leave the address on it: %s. Otherwise, " FOREIGN_REMEDY
        "; run 'vipgossip doctor' on %s for more",
        cause, advice_configuration(facts), view->self);
}

static void say_foreign(const struct view *view, const struct snapshot_vip *vip)
{
    const bool may_be_peer = is_alone(view);

    problems_add(view, CRITICAL("address_conflict"),
                 "VIP %s is %sused by %sa host outside the cluster (%s, last seen %s ago)",
                 vip->name, vip->holder != NULL ? "also " : "",
                 may_be_peer ? "a node that is not heard, or by " : "", vip->conflict.mac,
                 duration_from_ms(vip->conflict.last_ms).text);
    if (may_be_peer)
        problems_suspect_peer(view);
    else
        problems_remedy(view,
                        "find the host by its MAC address: " FOREIGN_REMEDY
                        "; if the address is a leftover, remove it there. If that does not help, "
                        "run 'vipgossip doctor' on %s",
                        advice_configuration(view->facts), view->self);
}

/* Removing the address there would cut the network off. */
static void say_gateway(const struct view *view, const struct snapshot_vip *vip)
{
    problems_add(view, CRITICAL("address_conflict"),
                 "VIP %s is %sused by the default gateway of %s (%s)", vip->name,
                 vip->holder != NULL ? "also " : "", view->self, vip->conflict.mac);
    problems_remedy(view,
                    "give the VIP an unused address in %s on every node. If the gateway runs "
                    "keepalived and this cluster is to replace it, stop keepalived everywhere else "
                    "first and there last",
                    advice_configuration(view->facts));
}

bool problems_find_conflict(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_conflict *conflict = &vip->conflict;
    const char *node = conflict->node;
    const struct snapshot_list mismatched = find_mismatched(view);

    if (!conflict->is_known || problems_conflict_is_over(view->facts, vip))
        return false;
    if (node != NULL)
        say_unheard(view, vip, node);
    else if (mismatched.count > 0)
        say_mismatched(view, vip, &mismatched);
    else if (conflict->gateway)
        say_gateway(view, vip);
    else
        say_foreign(view, vip);
    return snapshot_is(vip->reason_code, "address_in_use") && vip->holder == NULL;
}
