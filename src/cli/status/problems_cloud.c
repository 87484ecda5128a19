// SPDX-License-Identifier: MIT
/*
 * problems_cloud: a VIP whose addresses a hook moves through a provider's API.
 */
#include "problems_view.h"

#include <string.h>

void problems_find_cloud(const struct view *view, const struct snapshot_vip *vip)
{
    if (vip->move_error != NULL) {
        problems_add(view, CRITICAL("move_failed"),
                     "VIP %s is held by %s, but the hook has not moved its addresses there (%s)",
                     vip->name, view->self, vip->move_error);
        problems_remedy(view,
                        "correct the error that the hook reports; vipgossipd retries by itself");
    } else if (vip->holder != NULL && strcmp(snapshot_or(vip->assignment, ""), "failed") == 0) {
        problems_add(view, CRITICAL("move_failed"),
                     "VIP %s is held by %s, but the hook has not moved its addresses there",
                     vip->name, vip->holder);
        problems_remedy(view, "run 'vipgossip status' on %s to see the hook's error", vip->holder);
    } else if (vip->lookup_error != NULL) {
        problems_add(view, WARNING("lookup_failed"),
                     "the hook on %s cannot look up VIP %s, so a failover may fail too (%s)",
                     view->self, vip->name, vip->lookup_error);
        problems_remedy(view, "check the credentials on every node, and the provider's API");
    }
}
