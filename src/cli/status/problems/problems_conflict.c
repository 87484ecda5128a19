// SPDX-License-Identifier: MIT
/*
 * Conflicts over an address or a name: another host that answers for a VIP, another program that
 * has added it, duplicate nodes, and a VIP that flaps.
 *
 * The other host may be a node whose heartbeats are lost, or the rightful owner of the address. So
 * no remedy here advises removing an address unconditionally.
 */
#include "problems/rules.h"

#include "base/pauses.h"
#include "base/strays.h"
#include "shared/duration.h"
#include "status/network.h"
#include "status/peer.h"

#include <inttypes.h>
#include <string.h>

static struct snapshot_list find_mismatched(const struct view *view)
{
    struct snapshot_list ret = {};

    EACH_NODE (node, view->facts)
        if (!node->self &&
            (peer_state(node) == PEER_OTHER_KEY || peer_state(node) == PEER_OTHER_CLUSTER))
            snapshot_append(&ret, node->name);
    return ret;
}

bool problems_has_mismatch(const struct view *view)
{
    return find_mismatched(view).count > 0;
}

static void report_unreachable_node(const struct view *view, const struct snapshot_vip *vip,
                                    const char *node)
{
    const char *mac = vip->conflict.mac;
    const struct snapshot_node *other = snapshot_node(view->facts, node);
    const bool is_split = vip->holder != nullptr && strcmp(vip->holder, node) != 0;

    if (is_split)
        problems_add(view, CRITICAL("split_brain"), "VIP %s is held by both %s and %s (%s)",
                     vip->name, vip->holder, node, mac);
    else
        problems_add(view, CRITICAL("held_by_unheard_node"),
                     "VIP %s is in use on %s (%s), which %s does not hear", vip->name, node, mac,
                     view->self);
    if (peer_state(other) == PEER_OTHER_KEY) {
        problems_remedy(view, "give %s and %s the same cluster key, and %s", view->self, node,
                        advice_apply(view->facts, "the node that you changed").text);
        problems_suspect_key(view);
    } else if (peer_state(other) == PEER_OTHER_CLUSTER) {
        problems_remedy(view, "give %s and %s the same cluster name", view->self, node);
    } else {
        problems_remedy(view,
                        "%s: a firewall may drop its heartbeats, or its "
                        "daemon may have left the address behind",
                        advice_run(view->facts, RUN_DOCTOR, node).text);
        if (is_split)
            problems_remedy(view, "%s. If %s receives nothing, %s",
                            problems_marked(view->problems->newest, "remedy"), node,
                            advice_stop_deaf(view->facts, node).text);
    }
}

/* Reports a conflict that is probably caused by one of `nodes`, which have a different key or
 * cluster name. Which one is unknown: a node that restarted with a new key has not learnt its
 * peers' MAC addresses. */
static void report_mismatched(const struct view *view, const struct snapshot_vip *vip,
                              const struct snapshot_list *nodes)
{
    problems_add(view, CRITICAL("held_by_unheard_node"),
                 "VIP %s is %sin use on %s, probably a node with another cluster key or name (%s)",
                 vip->name, vip->holder != nullptr ? "also " : "", vip->conflict.mac,
                 problems_join_names(nodes).text);
    problems_remedy(view, "give all nodes the same cluster key and name; do not remove the "
                          "address by hand, because that node may be serving it");
    problems_suspect_key(view);
}

/* The remedy for a foreign host, which may have a legitimate claim to the address. */
#define FOREIGN_REMEDY                                                                          \
    "if it runs keepalived, stop keepalived everywhere else first and there last; if it needs " \
    "the address, give the VIP an unused address in %s on every node"

void problems_advise_unreachable_peer(const struct view *view)
{
    const struct snapshot *facts = view->facts;
    const int port = (int)facts->port;
    const struct advice_text cause =
        facts->counters.beacons_dropped > 0
            ? advice_format("give all nodes the same cluster key and name (a host with another key "
                            "or name was heard), and allow UDP port %d",
                            port)
            : advice_format("allow UDP port %d in the firewalls of both hosts, and compare their "
                            "cluster key and name",
                            port);

    problems_remedy(
        view, "if that host is a node, leave the address on it: %s. Otherwise, " FOREIGN_REMEDY,
        cause.text, advice_configuration(facts));
    problems_suspect_key(view);
    problems_refer(view, "; ", view->self, " for more");
}

static void report_foreign(const struct view *view, const struct snapshot_vip *vip)
{
    const bool may_be_peer = problems_hears_no_peer(view->facts);

    problems_add(view, CRITICAL("address_conflict"),
                 "VIP %s is %sused by %sa host outside the cluster (%s, last seen %s ago)",
                 vip->name, vip->holder != nullptr ? "also " : "",
                 may_be_peer ? "a node that is not heard, or by " : "", vip->conflict.mac,
                 duration_from_ms(vip->conflict.last_ms).text);
    if (may_be_peer) {
        problems_advise_unreachable_peer(view);
        return;
    }
    problems_remedy(view,
                    "find the host by its MAC address: " FOREIGN_REMEDY
                    "; if the address is a leftover, remove it there",
                    advice_configuration(view->facts));
    problems_refer(view, ". If that does not help, ", view->self, "");
}

/* Reports a conflict with the gateway. Never advises removing the address from it, which would cut
 * off the network. */
static void report_gateway(const struct view *view, const struct snapshot_vip *vip)
{
    problems_add(view, CRITICAL("address_conflict"),
                 "VIP %s is %sused by the default gateway of %s (%s)", vip->name,
                 vip->holder != nullptr ? "also " : "", view->self, vip->conflict.mac);
    problems_remedy(view,
                    "give the VIP an unused address in %s on every node. If the gateway runs "
                    "keepalived and this cluster is to replace it, stop keepalived everywhere else "
                    "first and there last",
                    advice_configuration(view->facts));
}

bool problems_find_conflict(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_conflict *conflict = &vip->conflict;
    const struct snapshot_list mismatched = find_mismatched(view);

    if (!conflict->is_known || conflict->ended)
        return false;
    if (conflict->node != nullptr)
        report_unreachable_node(view, vip, conflict->node);
    else if (mismatched.count > 0)
        report_mismatched(view, vip, &mismatched);
    else if (conflict->gateway)
        report_gateway(view, vip);
    else
        report_foreign(view, vip);
    return snapshot_equals(vip->reason_code, "address_in_use") && vip->holder == nullptr;
}

/* A node that has stopped responding this many times is reported as the cause of the moves. */
#define SILENCES_MANY 3

#define UNPREPARED_HOST \
    "the migration is not finished: VIP %s is still on a host that has not joined (%s)"

#define ADVICE_OWN_ADDRESS "if %s needs that address for itself, give the VIP an unused address"
#define ADVICE_LEFTOVER \
    ADVICE_IF_NEEDED ", if keepalived has already stopped, run " COMMAND("%s") " on %s"

bool problems_find_migration(const struct view *view, const struct snapshot_vip *vip)
{
    if (vip->holder != nullptr || !snapshot_is_migrating(view->facts, vip))
        return false;
    if (vip->taken_on.count > 0)
        problems_add(view, CRITICAL("address_added_locally"),
                     "the migration is not finished: keepalived still has VIP %s on %s", vip->name,
                     problems_join_names(&vip->taken_on).text);
    else if (vip->answered_by != nullptr)
        problems_add(view, CRITICAL("address_answered"), UNPREPARED_HOST, vip->name,
                     vip->answered_by);
    else if (vip->conflict.is_known && !vip->conflict.ended)
        problems_add(view, CRITICAL("address_conflict"), UNPREPARED_HOST, vip->name,
                     vip->conflict.mac);
    else
        problems_add(
            view, CRITICAL("vip_unknown"),
            "the migration is not finished: keepalived may still have VIP %s on another host",
            vip->name);
    problems_remedy(view, "%s", advice_migrate(view->facts).text);
    if (vip->taken_on.count == 0) {
        problems_suspect_key(view);
        problems_refer(view, "; if all are prepared but do not hear each other, ", view->self, "");
    }
    return true;
}

/* `vipgossip migrate` needs systemd, which a container lacks. */
static struct advice_text advise_replacing_keepalived(const struct view *view, const char *master)
{
    if (!view->facts->container)
        return advice_migrate(view->facts);
    return advice_format("stop keepalived on all other hosts first and on %s last", master);
}

static void report_second_copy(const struct view *view, const struct snapshot_vip *vip,
                               const char *where, const char *deletions)
{
    problems_add(view, CRITICAL("address_added_locally"),
                 "VIP %s is on %s too, added by another program or by hand; the holder is %s",
                 vip->name, where, vip->holder);
    if (deletions[0] != '\0')
        problems_remedy(view, "stop any keepalived on %s. " ADVICE_LEFTOVER, where, deletions,
                        where);
    else
        problems_remedy(view, ADVICE_OWN_ADDRESS, where);
}

static void report_only_copy(const struct view *view, const struct snapshot_vip *vip,
                             const char *where, const char *deletions)
{
    const struct advice_text steps = advise_replacing_keepalived(view, where);

    problems_add(view, CRITICAL("address_added_locally"),
                 "VIP %s is on %s, added by keepalived or by hand, so no node claims it", vip->name,
                 where);
    if (deletions[0] != '\0')
        problems_remedy(view, "to replace keepalived, %s. " ADVICE_LEFTOVER, steps.text, deletions,
                        where);
    else
        problems_remedy(view, "to replace keepalived, %s; " ADVICE_OWN_ADDRESS, steps.text, where);
}

bool problems_find_added_locally(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list *nodes = &vip->taken_on;

    for (size_t i = 0; i < nodes->count; i++) {
        const char *where = nodes->items[i];
        char deletions[1024] = "";

        if (strcmp(where, view->self) == 0)
            strays_list_deletions(&view->facts->host, vip, deletions, sizeof(deletions));
        if (vip->holder != nullptr)
            report_second_copy(view, vip, where, deletions);
        else
            report_only_copy(view, vip, where, deletions);
        if (deletions[0] == '\0')
            problems_refer(view, "; otherwise ", where, " to see what added it");
    }
    return nodes->count > 0 && vip->holder == nullptr;
}

const struct snapshot_node *problems_duplicate_node(const struct view *view)
{
    EACH_NODE (node, view->facts)
        if (node->duplicate)
            return node;
    return nullptr;
}

/* Names the duplicate by its MAC address, if it was seen using a VIP. */
static struct advice_text name_duplicate(const struct view *view)
{
    EACH_VIP (vip, view->facts)
        if (vip->conflict.is_known)
            return advice_format("the host with MAC address %s", vip->conflict.mac);
    return (struct advice_text){"one of them"};
}

void problems_find_duplicate(const struct view *view)
{
    const struct snapshot_node *node = problems_duplicate_node(view);

    if (node == nullptr)
        return;
    problems_add(view, CRITICAL("duplicate_node"), "two hosts run as node %s; one may be a clone",
                 node->name);
    problems_remedy(view, "%s", advice_for_clone(view->facts, name_duplicate(view).text).text);
}

/* Returns the node that stops responding most often, or nullptr if none does so repeatedly. */
static const char *find_unstable_node(const struct view *view)
{
    const char *found = nullptr;
    int64_t most = SILENCES_MANY - 1;

    EACH_NODE (node, view->facts) {
        if (node->lapses > most) {
            most = node->lapses;
            found = node->name;
        }
    }
    return found;
}

/* No command can run on a node that is down, and it needs no drain. */
static void advise_unstable(const struct view *view, const struct snapshot_vip *vip,
                            const char *name, bool is_stalling)
{
    const struct snapshot_node *node = snapshot_node(view->facts, name);

    if (node->state == NODE_IS_DEAD || node->state == NODE_IS_LEFT)
        problems_remedy(view, "once %s is back, check its power and network, and %s for the cause",
                        name, advice_log(view->facts, name).text);
    else
        problems_remedy(view, "%s%s, then check its load (%s)%s, and %s",
                        pauses_advise_locking(view->facts, name).text,
                        advice_run(view->facts, RUN_TOOL("drain"), name).text, COMMAND("uptime"),
                        is_stalling ? "" : " and network", pauses_advise(view->facts, vip).text);
}

void problems_find_moves(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_silence *silence = &vip->fell_silent;
    const bool is_known = silence->count >= SILENCES_MANY;
    const bool is_here = view->facts->recent_stalls >= SILENCES_MANY;
    const bool has_moved = vip->moves >= SILENCES_MANY;
    const char *node = is_here ? view->self : is_known ? silence->node : find_unstable_node(view);
    const struct advice_text text =
        has_moved ? advice_format("VIP %s has moved %" PRId64 " times in %s", vip->name, vip->moves,
                                  duration_from_ms(vip->moves_ms).text)
                  : advice_format("VIP %s is flapping", vip->name);

    if (!vip->flapping)
        return;
    /* A node that hears nobody may itself be the one that falls silent. */
    if (node != nullptr && (has_moved || is_known) && !problems_hears_no_peer(view->facts)) {
        problems_add(view, WARNING("vip_flapping"), "%s, because %s keeps %s", text.text, node,
                     is_here ? "stalling" : "falling silent");
        advise_unstable(view, vip, node, is_here);
    } else {
        problems_add(view, WARNING("vip_flapping"), "%s", text.text);
        problems_remedy(view, "%s to see the reason for each change",
                        advice_run(view->facts, RUN_TOOL("events"), view->self).text);
    }
    problems_append_end(view, vip->flapping_ends_ms);
}

static void judge_addresses(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list *others = &vip->other_addresses_on;

    if (others->count == 0)
        return;
    if (snapshot_has(others, vip->holder) && strcmp(vip->holder, view->self) != 0)
        problems_add(view, CRITICAL("other_addresses"),
                     "VIP %s has the address %s%s here, but other addresses on its holder %s",
                     vip->name, snapshot_first(&vip->addresses),
                     vip->addresses.count > 1 ? " and more" : "", vip->holder);
    else
        problems_add(view, WARNING("other_addresses"),
                     "VIP %s has other addresses on %s than in the cluster, and moves there only "
                     "as a last resort",
                     vip->name, problems_join_names(others).text);
    /* Only the operator knows which hosts belong to which cluster. */
    problems_remedy(view,
                    "compare the VIP's addresses on all nodes; if they are being changed, "
                    "finish that; on hosts that belong to another cluster, set "
                    "another " SETTING("cluster")
                    " in %s and %s",
                    advice_configuration(view->facts),
                    advice_restart(view->facts, ADVICE_EACH).text);
}

void problems_find_identity(const struct view *view)
{
    const struct snapshot_list *names = &view->facts->ambiguous_names;

    problems_each_vip(view, judge_addresses);
    for (size_t i = 0; i < names->count; i++) {
        problems_add(view, WARNING("ambiguous_name"),
                     "the name \"%s\" in the configuration is ambiguous, so no node gets a "
                     "priority by it",
                     names->items[i]);
        problems_remedy(view, "write the node's name as %s lists it in %s, and %s",
                        advice_quote(view->facts, RUN_STATUS, ADVICE_HERE).text,
                        advice_configuration(view->facts),
                        advice_apply(view->facts, ADVICE_EACH).text);
    }
}
