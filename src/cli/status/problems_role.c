// SPDX-License-Identifier: MIT
/*
 * problems_role: a VIP that follows a role. A node without the role is healthy; a cluster without
 * it has no holder.
 */
#include "problems_view.h"

#include <string.h>

bool problems_is_idle_role(const struct snapshot_check *check)
{
    return check->role && check->ok == TRUTH_NO && check->detail != NULL && !check->error;
}

/* A check without a list of VIPs is for all of them. */
static bool names(const struct snapshot_check *check, const char *vip)
{
    return check->vips.count == 0 || snapshot_has(&check->vips, vip);
}

/* A check of one VIP of a group counts for the others too. */
static bool concerns(const struct view *view, const struct snapshot_check *check,
                     const struct snapshot_vip *vip)
{
    const char *group = vip->group;

    EACH_VIP (other, view->facts) {
        if ((other == vip || (group != NULL && snapshot_is(other->group, group))) &&
            names(check, other->name))
            return true;
    }
    return false;
}

bool problems_find_role(const struct view *view, const struct snapshot_vip *vip)
{
    if (view->facts->starting || vip->holder != NULL || vip->next != NULL)
        return false;
    EACH_CHECK (check, view->facts) {
        if (!check->role || check->ok != TRUTH_NO || !concerns(view, check, vip))
            continue;
        problems_add(view, CRITICAL("role_nowhere"),
                     "VIP %s has no holder: role check %s passes on no candidate", vip->name,
                     check->name);
        problems_remedy(view,
                        "start or promote the service that the VIP follows (result on %s: %s)",
                        view->self, snapshot_or(check->detail, "none"));
        return true;
    }
    return false;
}
