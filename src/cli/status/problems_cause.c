// SPDX-License-Identifier: MIT
#include "problems_cause.h"

#include "status/peer.h"
#include "status/refusal.h"

#include <stdio.h>
#include <string.h>

/* The other nodes, by what keeps them from being heard. */
struct silence {
    unsigned count; /* of nodes that should be heard */
    unsigned silent;
    struct snapshot_list names; /* of all of them */
    struct snapshot_list wrong_key;
    struct snapshot_list other_cluster;
    struct snapshot_list refuse; /* the port is closed there */
};

static void note(struct silence *silence, const struct snapshot_node *node)
{
    const char *name = node->name;

    if (peer_state(node) == PEER_OTHER_KEY)
        snapshot_append(&silence->wrong_key, name);
    if (peer_state(node) == PEER_OTHER_CLUSTER)
        snapshot_append(&silence->other_cluster, name);
    if (node->state == NODE_IS_LEFT)
        return;
    silence->count++;
    snapshot_append(&silence->names, name);
    if (!peer_is_silent(node))
        return;
    silence->silent++;
    if (node->refusal == BOUNCE_IS_PORT_CLOSED)
        snapshot_append(&silence->refuse, name);
}

/* This node is the odd one only if a majority differs from it: else its files may be the last good
 * ones. */
static void blame_files(struct view *view, const struct silence *silence)
{
    const bool is_key = silence->wrong_key.count > silence->other_cluster.count;
    const struct snapshot_list *names = is_key ? &silence->wrong_key : &silence->other_cluster;
    const struct mismatch mismatch = {
        .right = names->items[0], .wrong = view->self, .is_key = is_key, .is_certain = true};
    struct cut_off *ret = &view->cut_off;

    if (!problems_is_majority(view, names->count))
        return;
    ret->kind = is_key ? WARNING("key_mismatch") : WARNING("cluster_name_mismatch");
    (void)snprintf(ret->text, sizeof(ret->text), "%s has a different cluster %s than %s",
                   view->self, is_key ? "key" : "name", problems_join(names).text);
    (void)snprintf(ret->remedy, sizeof(ret->remedy), "%s",
                   problems_advise_mismatch(view, mismatch).text);
}

/* All others are silent at once: that points at this host. */
static void blame_host(struct view *view, const struct silence *silence)
{
    const struct names all = problems_join(&silence->names);
    struct cut_off *ret = &view->cut_off;

    if (silence->refuse.count == silence->count) {
        ret->kind = WARNING("no_peer_listens");
        (void)snprintf(ret->text, sizeof(ret->text), "no other node listens on UDP port %d (%s)",
                       (int)view->facts->port, all.text);
        (void)snprintf(
            ret->remedy, sizeof(ret->remedy),
            "run 'vipgossip doctor' on %s to see whether they use another port or are stopped",
            view->self);
        return;
    }
    ret->kind = WARNING("isolated");
    (void)snprintf(ret->text, sizeof(ret->text), "%s hears none of the other nodes (%s)",
                   view->self, all.text);
    (void)snprintf(ret->remedy, sizeof(ret->remedy),
                   "check its own network and firewall: run 'vipgossip doctor' on %s", view->self);
}

void problems_find_cause(struct view *view)
{
    struct silence silence = {0};

    if (view->facts->refused_by.is_known) {
        const struct refusal_text text = refusal_of_self(view->facts);

        view->cut_off.kind = WARNING("join_refused");
        (void)snprintf(view->cut_off.text, sizeof(view->cut_off.text), "%s", text.problem);
        (void)snprintf(view->cut_off.remedy, sizeof(view->cut_off.remedy), "%s", text.remedy);
        return;
    }
    if (view->facts->starting || view->facts->mute)
        return;
    EACH_NODE (node, view->facts)
        if (!node->self)
            note(&silence, node);
    /* Datagrams that do not fit have arrived, so the network of this host works. */
    if (silence.wrong_key.count + silence.other_cluster.count > 0)
        blame_files(view, &silence);
    else if (silence.count > 1 && silence.silent == silence.count)
        blame_host(view, &silence);
}

/* Is a VIP served badly for that reason, or nobody here knows whether it is served? */
static bool has_victim(const struct view *view)
{
    EACH_VIP (vip, view->facts) {
        if (vip->answered_by != NULL || problems_is_unserved(view, vip) || vip->conflict.is_known)
            return true;
    }
    return false;
}

/* Is the interface of a VIP of no use? That was said, and explains the silence. */
static bool has_bad_link(const struct view *view)
{
    EACH_VIP (vip, view->facts) {
        if (vip->link == LINK_IS_DOWN || vip->link == LINK_IS_NO_CARRIER ||
            vip->link == LINK_IS_PORT)
            return true;
    }
    return false;
}

void problems_say_cause(const struct view *view)
{
    struct problem_kind kind = view->cut_off.kind;

    if (kind.code == NULL || has_bad_link(view))
        return;
    if (has_victim(view))
        kind.status = STATUS_CRITICAL;
    problems_add(view, kind, "%s", view->cut_off.text);
    problems_remedy(view, "%s", view->cut_off.remedy);
}
