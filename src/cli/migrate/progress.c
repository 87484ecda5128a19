// SPDX-License-Identifier: MIT
#include "progress.h"

#include "conf/routed.h"
#include "shared/facts.h"

#include <string.h>

#define EACH(map, key, item)   \
    for (size_t at_##item = 0; \
         ((item) = json_array_get(json_object_get(map, key), at_##item)) != NULL; at_##item++)

static bool has_text(const json_t *map, const char *key, const char *text)
{
    const json_t *item;

    EACH(map, key, item)
    {
        if (json_is_string(item) && strcmp(json_string_value(item), text) == 0)
            return true;
    }
    return false;
}

static bool is_empty(const json_t *map, const char *key)
{
    return json_array_size(json_object_get(map, key)) == 0;
}

bool progress_is_ready(const json_t *facts)
{
    const json_t *check;

    EACH(facts, "checks", check)
    {
        if (!json_is_boolean(json_object_get(check, "ok")))
            return false;
    }
    return facts_is_false(facts, "starting") && facts_text(facts, "waits_for") == NULL;
}

bool progress_is_taken_here(const json_t *facts, const json_t *vip)
{
    const json_t *one;

    EACH(facts, "vips", one)
    {
        if ((vip == NULL || one == vip) &&
            has_text(one, "taken_on", facts_text_or(facts, "node", "")))
            return true;
    }
    return false;
}

/* Returns true if a host that does not run vipgossipd yet answers for the VIP. With a virtual MAC
 * address this shows as a fault without a kernel error, rather than as a conflict. */
static bool is_outside(const json_t *vip)
{
    return is_empty(vip, "taken_on") && facts_text(vip, "holder") == NULL &&
           (json_is_object(json_object_get(vip, "conflict")) ||
            facts_text(vip, "answered_by") != NULL ||
            (facts_is(vip, "state", "fault") && facts_text(vip, "error") == NULL));
}

bool progress_is_taken(const json_t *facts)
{
    const json_t *vip;

    EACH(facts, "vips", vip)
    {
        if (!is_empty(vip, "taken_on") || is_outside(vip))
            return true;
    }
    return false;
}

bool progress_has_holders(const json_t *facts)
{
    const json_t *vip;

    EACH(facts, "vips", vip)
    {
        if (facts_text(vip, "holder") == NULL)
            return false;
    }
    return true;
}

static bool is_drained_here(const json_t *facts, const json_t *vip)
{
    const json_t *node;

    EACH(facts, "nodes", node)
    {
        if (facts_is_true(node, "self"))
            return has_text(node, "drained_vips", facts_text_or(vip, "name", ""));
    }
    return false;
}

static bool is_unseen(const json_t *facts, const json_t *vip)
{
    return conf_is_routed(facts_text_or(vip, "interface", "")) && is_empty(vip, "taken_on") &&
           facts_text(vip, "holder") == NULL && is_drained_here(facts, vip);
}

bool progress_has_unseen(const json_t *facts)
{
    const json_t *vip;

    EACH(facts, "vips", vip)
    {
        if (is_unseen(facts, vip))
            return true;
    }
    return false;
}

static bool has_undrained_node(const json_t *facts, const json_t *vip)
{
    const json_t *node;

    EACH(facts, "nodes", node)
    {
        if (facts_is(node, "state", "alive") &&
            !has_text(node, "drained_vips", facts_text_or(vip, "name", "")))
            return true;
    }
    return false;
}

bool progress_has_masters(const json_t *facts)
{
    const json_t *vip;

    EACH(facts, "vips", vip)
    {
        if (is_unseen(facts, vip) && !has_undrained_node(facts, vip))
            return false;
    }
    return true;
}

bool progress_has_peer(const json_t *facts)
{
    const json_t *node;

    EACH(facts, "nodes", node)
    {
        if (!facts_is_true(node, "self") && facts_is(node, "state", "alive"))
            return true;
    }
    return false;
}

static const json_t *find_vip(const json_t *facts, const char *name)
{
    const json_t *vip;

    EACH(facts, "vips", vip)
    {
        if (facts_is(vip, "name", name))
            break;
    }
    return vip;
}

bool progress_has_released(const json_t *before, const json_t *now)
{
    const json_t *vip, *node;

    EACH(now, "vips", vip)
    {
        const json_t *former = find_vip(before, facts_text_or(vip, "name", ""));

        if (former != NULL && is_unseen(before, former) && facts_text(vip, "holder") != NULL)
            return true;
        EACH(now, "nodes", node)
        {
            const char *name = facts_text_or(node, "name", "");

            if (facts_is(node, "state", "alive") && has_text(former, "taken_on", name) &&
                !has_text(vip, "taken_on", name))
                return true;
        }
    }
    return false;
}

static bool nodes_allow_finish(const json_t *facts, FILE *err)
{
    const json_t *node;

    EACH(facts, "nodes", node)
    {
        const char *name = facts_text_or(node, "name", "?");

        if (facts_is(node, "state", "unknown")) {
            (void)fprintf(err,
                          "vipgossip: %s has not joined.\nRun 'vipgossip migrate prepare' there.\n",
                          name);
            return false;
        }
        if (facts_is(node, "state", "alive") && facts_is(node, "config", "differs")) {
            (void)fprintf(err,
                          "vipgossip: %s has different VIPs or a different preempt setting.\n"
                          "Make the vip sections agree, and run 'vipgossip reload'.\n",
                          name);
            return false;
        }
    }
    if (progress_has_peer(facts))
        return true;
    (void)fprintf(err, "vipgossip: no other node has joined.\nRun 'vipgossip migrate prepare' on "
                       "every host, or 'vipgossip doctor' if you have.\n");
    return false;
}

/* Returns a failed check of the VIP, or NULL. keepalived is master here, so its script passes and
 * the conversion is to blame. */
static const json_t *failed_check(const json_t *facts, const json_t *vip)
{
    const json_t *check;

    EACH(facts, "checks", check)
    {
        if (facts_is_false(check, "ok") && facts_number(check, "weight") == 0 &&
            (is_empty(check, "vips") || has_text(check, "vips", facts_text_or(vip, "name", ""))))
            return check;
    }
    return NULL;
}

bool progress_allows_finish(const json_t *facts, FILE *err)
{
    const json_t *vip;

    EACH(facts, "vips", vip)
    {
        const json_t *check = progress_is_taken_here(facts, vip) ? failed_check(facts, vip) : NULL;

        if (check != NULL) {
            (void)fprintf(err,
                          "vipgossip: check %s fails here although keepalived is master: %s\nFix "
                          "the check, and run 'vipgossip reload'.\n",
                          facts_text_or(check, "name", "?"), facts_text_or(check, "detail", ""));
            return false;
        }
        if (is_outside(vip)) {
            (void)fprintf(err,
                          "vipgossip: VIP %s is held by a host that has not joined.\n"
                          "Run 'vipgossip migrate prepare' on every host.\n",
                          facts_text_or(vip, "name", "?"));
            return false;
        }
    }
    return nodes_allow_finish(facts, err);
}
