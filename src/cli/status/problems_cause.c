// SPDX-License-Identifier: MIT
#include "problems_cause.h"

#include "shared/facts.h"
#include "status/peer.h"
#include "status/refusal.h"

#include <stdio.h>
#include <string.h>

/* The other nodes, by what keeps them from being heard. */
struct silence {
    unsigned count; /* of nodes that should be heard */
    unsigned silent;
    json_t *names; /* of all of them */
    json_t *wrong_key;
    json_t *other_cluster;
    json_t *refuse; /* the port is closed there */
    json_t *no_host;
};

static void note(struct silence *silence, const json_t *node)
{
    json_t *name = json_object_get(node, "name");

    if (peer_state(node) == PEER_OTHER_KEY)
        (void)json_array_append(silence->wrong_key, name);
    if (peer_state(node) == PEER_OTHER_CLUSTER)
        (void)json_array_append(silence->other_cluster, name);
    if (facts_is(node, "state", "left"))
        return;
    silence->count++;
    (void)json_array_append(silence->names, name);
    if (!peer_is_silent(node))
        return;
    silence->silent++;
    if (facts_is(node, "refusal", "port closed"))
        (void)json_array_append(silence->refuse, name);
    if (facts_is(node, "refusal", "no host"))
        (void)json_array_append(silence->no_host, name);
}

static void look(const struct view *view, struct silence *ret)
{
    const json_t *node;
    size_t i;

    *ret = (struct silence){.names = json_array(),
                            .wrong_key = json_array(),
                            .other_cluster = json_array(),
                            .refuse = json_array(),
                            .no_host = json_array()};
    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if (!facts_is_true(node, "self"))
            note(ret, node);
    }
}

static void forget(struct silence *silence)
{
    json_decref(silence->names);
    json_decref(silence->wrong_key);
    json_decref(silence->other_cluster);
    json_decref(silence->refuse);
    json_decref(silence->no_host);
}

/* This node is the odd one only if a majority differs from it: else its files may be the last good
 * ones. */
static void blame_files(struct view *view, const struct silence *silence)
{
    const bool is_key =
        json_array_size(silence->wrong_key) > json_array_size(silence->other_cluster);
    const json_t *names = is_key ? silence->wrong_key : silence->other_cluster;
    const struct copy copy = {.from = json_string_value(json_array_get(names, 0)),
                              .to = view->self,
                              .is_key = is_key,
                              .then = "systemctl restart vipgossipd"};
    struct cut_off *ret = &view->cut_off;

    if (!problems_is_majority(view, json_array_size(names)))
        return;
    ret->kind = is_key ? WARNING("key_mismatch") : WARNING("cluster_name_mismatch");
    (void)snprintf(ret->text, sizeof(ret->text), "%s has a different cluster %s than %s",
                   view->self, is_key ? "key" : "name", problems_join(names).text);
    (void)snprintf(ret->remedy, sizeof(ret->remedy), "%s", problems_copy(view, &copy).text);
}

/* All others are silent at once: that points at this host. */
static void blame_host(struct view *view, const struct silence *silence)
{
    const struct names all = problems_join(silence->names);
    struct cut_off *ret = &view->cut_off;

    if (json_array_size(silence->refuse) == silence->count) {
        ret->kind = WARNING("no_peer_listens");
        (void)snprintf(ret->text, sizeof(ret->text), "no other node listens on UDP port %d (%s)",
                       (int)facts_number(view->facts, "port"), all.text);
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
    struct silence silence;

    if (json_is_object(json_object_get(view->facts, "refused_by"))) {
        const struct refusal_text text = refusal_of_self(view->facts);

        view->cut_off.kind = WARNING("join_refused");
        (void)snprintf(view->cut_off.text, sizeof(view->cut_off.text), "%s", text.problem);
        (void)snprintf(view->cut_off.remedy, sizeof(view->cut_off.remedy), "%s", text.remedy);
        return;
    }
    if (view->starting || view->mute)
        return;
    look(view, &silence);
    /* Datagrams that do not fit have arrived, so the network of this host works. */
    if (json_array_size(silence.wrong_key) + json_array_size(silence.other_cluster) > 0)
        blame_files(view, &silence);
    else if (silence.count > 1 && silence.silent == silence.count)
        blame_host(view, &silence);
    forget(&silence);
}

/* Is a VIP served badly for that reason, or nobody here knows whether it is served? */
static bool has_victim(const struct view *view)
{
    const json_t *vip;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "vips"), i, vip)
    {
        if (facts_text(vip, "answered_by") != NULL || facts_text(vip, "holder") == NULL ||
            json_is_object(json_object_get(vip, "conflict")))
            return true;
    }
    return false;
}

/* Is the interface of a VIP of no use? That was said, and explains the silence. */
static bool has_bad_link(const struct view *view)
{
    const json_t *vip;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "vips"), i, vip)
    {
        if (facts_is(vip, "link", "down") || facts_is(vip, "link", "no carrier") ||
            facts_is(vip, "link", "port"))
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
