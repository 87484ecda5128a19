// SPDX-License-Identifier: MIT
/*
 * problems_node: the problems of another node, as this one sees it.
 */
#include "problems_view.h"
#include "shared/duration.h"
#include "status/peer.h"

#include <string.h>

/* This node and those that it hears: they have one key and one name of the cluster. */
static size_t count_live(const struct view *view)
{
    size_t count = 1;

    EACH_NODE (node, view->facts) {
        if (!node->self && peer_is_live(node))
            count++;
    }
    return count;
}

/* A node with another key or cluster name. Only a majority hands out its own files: else this node
 * may be the odd one. */
static void judge_mismatch(const struct view *view, const struct snapshot_node *node)
{
    const char *name = node->name;
    const bool is_key = peer_state(node) == PEER_OTHER_KEY;
    const struct mismatch mismatch = {.right = view->self,
                                      .wrong = name,
                                      .is_key = is_key,
                                      .is_certain = problems_is_majority(view, count_live(view))};

    problems_add(view, is_key ? WARNING("key_mismatch") : WARNING("cluster_name_mismatch"),
                 "node %s has a different cluster %s than %s", name, is_key ? "key" : "name",
                 view->self);
    problems_remedy(view, "%s", problems_advise_mismatch(view, mismatch).text);
}

/* What came back in place of a reply says where to look. A host without the daemon reports the
 * closed port at once. A host that is off is reported only when its ARP entry has expired, so until
 * then silence must not be blamed on the daemon. */
static void judge_dead(const struct view *view, const struct snapshot_node *node)
{
    const char *name = node->name;
    const char *address = snapshot_first(&node->addresses);
    const int64_t heard_ms = node->last_heard_ms;
    const char *state = heard_ms < 0 ? "has not been heard yet" : "is dead";
    char forget[160] = "";

    if (node->joined)
        (void)snprintf(forget, sizeof(forget),
                       "; if it is gone for good, run 'vipgossip forget %.64s'", name);
    if (node->refusal == BOUNCE_IS_NO_HOST) {
        problems_add(view, WARNING("host_down"), "node %s %s: its host %s does not answer %s", name,
                     state, address, strchr(address, ':') != NULL ? "neighbour discovery" : "ARP");
        problems_remedy(view, "power on the host, or check its cable and IP address%s", forget);
    } else if (node->refusal == BOUNCE_IS_FIREWALL) {
        problems_add(view, WARNING("node_firewalled"),
                     "node %s %s: a firewall rejects packets to it", name, state);
        problems_remedy(view, "run 'vipgossip doctor' on %s", name);
    } else if (node->refusal == BOUNCE_IS_PORT_CLOSED) {
        problems_add(view, WARNING("daemon_down"),
                     "node %s %s: its host is up, but nothing listens on UDP port %d", name, state,
                     (int)view->facts->port);
        problems_remedy(view, "%s; if that does not help, run 'vipgossip doctor' on %s%s",
                        advice_restart(view->facts, name).text, name, forget);
    } else {
        problems_add(view, WARNING("node_dead"), "node %s %s: no reply from %s%s%s", name, state,
                     address, heard_ms < 0 ? "" : " for ",
                     heard_ms < 0 ? "" : duration_from_ms(heard_ms).text);
        problems_remedy(view,
                        "check that the host is powered on and connected; if it is, run 'vipgossip "
                        "doctor' on %s%s",
                        name, forget);
    }
}

static void judge_silence(const struct view *view, const struct snapshot_node *node)
{
    const char *name = node->name;
    const struct duration_text heard = duration_from_ms(node->last_heard_ms);
    const enum peer_state state = peer_state(node);

    if (view->facts->mute || view->cut_off.kind.code != NULL)
        return;
    if (state == PEER_SUSPECT) {
        problems_add(view, WARNING("node_suspect"), "node %s is suspect, last heard %s ago", name,
                     heard.text);
        problems_remedy(view, "if this persists, check its load ('uptime' on %s) and network",
                        name);
    } else if (state == PEER_OTHER_KEY || state == PEER_OTHER_CLUSTER)
        judge_mismatch(view, node);
    else if (state == PEER_CRASHED) {
        problems_add(view, WARNING("node_crashed"), "vipgossipd crashed on node %s %s ago", name,
                     heard.text);
        problems_remedy(view, "%s, and %s for the cause", advice_restart(view->facts, name).text,
                        advice_log(view->facts, name).text);
    } else if (state == PEER_DEAD || (state == PEER_NEVER_HEARD && !view->facts->starting))
        judge_dead(view, node);
}

/* Is one of these VIPs in a group? Then an interface may be the reason. */
static bool is_grouped(const struct view *view, const struct snapshot_list *names)
{
    EACH_VIP (vip, view->facts)
        if (vip->group != NULL && snapshot_has(names, vip->name))
            return true;
    return false;
}

/* What the checks of another node say. Those of this node are judged one by one. */
static void judge_fitness(const struct view *view, const struct snapshot_node *node)
{
    const char *name = node->name;
    const char *check = node->failed_check;
    const struct snapshot_list *vips = &node->unhealthy_vips;
    const bool is_general = node->healthy == TRUTH_NO;
    char text[sizeof(struct names) + 16] = "";

    if (!is_general && vips->count == 0)
        return;
    if (!is_general)
        (void)snprintf(text, sizeof(text), " for VIP %s", problems_join(vips).text);
    if (check != NULL)
        problems_add(view, WARNING("node_unhealthy"), "node %s is unhealthy%s: check %s failed",
                     name, text, check);
    else
        problems_add(view, WARNING("node_unhealthy"), "node %s is unhealthy%s", name, text);
    problems_remedy(view, "run 'vipgossip status' on %s, and fix the check%s that it names", name,
                    is_grouped(view, vips) ? " or interface" : "");
}

/* Does a node that lives hear none of the others, though they hear each other? Then the fault is on
 * that host. */
static bool hears_nobody(const struct view *view, const struct snapshot_node *node)
{
    const struct snapshot_list *unheard = &node->unheard;
    size_t count = 0;

    EACH_NODE (other, view->facts) {
        if (other != node && (other->self || peer_is_live(other)))
            count++;
    }
    return count > 1 && unheard->count >= count;
}

/* A firewall is the usual cause, but not the only one. */
static void advise_path(const struct view *view, const char *from, const char *to,
                        bool is_both_ways)
{
    problems_remedy(view,
                    "if a firewall drops UDP port %d from %s to %s%s, allow it on both hosts and "
                    "on the network between them; run 'vipgossip doctor' on %s to find the cause",
                    (int)view->facts->port, from, to, is_both_ways ? " and back" : "", to);
}

/* A path has two directions: this node hears the other one, and the other one says that it hears
 * this one. */
static void judge_path(const struct view *view, const struct snapshot_node *node)
{
    static const char relayed[] = "relayed via ";
    const char *name = node->name;
    const char *path = snapshot_or(node->path, "");

    if (hears_nobody(view, node)) {
        problems_add(view, WARNING("node_isolated"), "node %s hears none of the other nodes", name);
        problems_remedy(view, "check its firewall: run 'vipgossip doctor' on %s", name);
    } else if (strncmp(path, relayed, sizeof(relayed) - 1) == 0) {
        problems_add(view, WARNING("path_relayed"), "node %s is heard by %s only through %s", name,
                     view->self, path + sizeof(relayed) - 1);
        advise_path(view, name, view->self, node->hears_me != TRUTH_YES);
    } else if (peer_path(node) == PEER_PATH_INBOUND && !view->facts->starting &&
               !view->facts->mute) {
        problems_add(view, WARNING("path_one_way"), "node %s does not hear %s directly", name,
                     view->self);
        advise_path(view, view->self, name, false);
    }
}

/* A cluster works over far paths if `interval` fits. */
static void judge_distance(const struct view *view, const struct snapshot_node *node)
{
    const char *name = node->name;
    const int64_t rtt_us = node->rtt_us;

    if (view->facts->interval_ms > 0 && rtt_us > view->facts->interval_ms * 1000) {
        problems_add(view, WARNING("interval_too_short"),
                     "a round trip from %s to node %s takes %s, longer than `interval` (%d ms)",
                     view->self, name, duration_from_us(rtt_us).text,
                     (int)view->facts->interval_ms);
        const int seconds = (int)(rtt_us / 500000 + 1);
        const struct advice_text apply = advice_apply(view->facts, "each");

        if (view->facts->environment)
            problems_remedy(view, "set VIPGOSSIP_INTERVAL=%ds on every node, and %s", seconds,
                            apply.text);
        else
            problems_remedy(view, "set interval = \"%ds\" in %s on every node, and %s", seconds,
                            advice_configuration(view->facts), apply.text);
    }
}

void problems_find_node(const struct view *view, const struct snapshot_node *node)
{
    if (node->self || node->doubled)
        return;
    judge_silence(view, node);
    if (!peer_is_live(node))
        return;
    judge_fitness(view, node);
    if (node->config != CONFIG_IS_DIFFERS)
        judge_path(view, node);
    judge_distance(view, node);
}
