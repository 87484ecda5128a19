// SPDX-License-Identifier: MIT
/*
 * problems_role: a VIP that follows a role. A node without the role is healthy; a cluster without
 * it has no holder.
 */
#include "problems_view.h"
#include "shared/facts.h"

#include <string.h>

bool problems_is_idle_role(const json_t *check)
{
    return facts_is_true(check, "role") && facts_is_false(check, "ok") &&
           facts_text(check, "detail") != NULL && !facts_is_true(check, "error");
}

/* A check without a list of VIPs is for all of them. */
static bool names(const json_t *check, const char *vip)
{
    const json_t *vips = json_object_get(check, "vips");
    const json_t *name;
    size_t i;

    json_array_foreach(vips, i, name)
    {
        if (json_is_string(name) && strcmp(json_string_value(name), vip) == 0)
            return true;
    }
    return json_array_size(vips) == 0;
}

/* A check of one VIP of a group counts for the others too. */
static bool concerns(const struct view *view, const json_t *check, const json_t *vip)
{
    const char *group = facts_text(vip, "group");
    const json_t *other;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "vips"), i, other)
    {
        if ((other == vip || (group != NULL && facts_is(other, "group", group))) &&
            names(check, facts_text_or(other, "name", "")))
            return true;
    }
    return false;
}

bool problems_find_role(const struct view *view, const json_t *vip)
{
    const json_t *check;
    size_t i;

    if (view->starting || facts_text(vip, "holder") != NULL || facts_text(vip, "next") != NULL)
        return false;
    json_array_foreach(json_object_get(view->facts, "checks"), i, check)
    {
        if (!facts_is_true(check, "role") || !facts_is_false(check, "ok") ||
            !concerns(view, check, vip))
            continue;
        problems_add(view, CRITICAL("role_nowhere"),
                     "VIP %s has no holder: role check %s passes on no candidate",
                     facts_text_or(vip, "name", "?"), facts_text_or(check, "name", "?"));
        problems_remedy(view,
                        "start or promote the service that the VIP follows (result on %s: %s)",
                        view->self, facts_text_or(check, "detail", "none"));
        return true;
    }
    return false;
}
