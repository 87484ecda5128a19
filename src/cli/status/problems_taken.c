// SPDX-License-Identifier: MIT
/*
 * problems_taken: what keeps a VIP from staying where it is: another program of a node's host that
 * has it too, and a holder that changes again and again.
 */
#include "problems_view.h"
#include "shared/duration.h"
#include "shared/facts.h"

#include <inttypes.h>
#include <stdio.h>

/* Fewer moves are a restart of the nodes one by one, each there and back. */
#define MOVES_MANY 12
/* So often a node has to fall silent to be the reason for that. */
#define LAPSES_MANY 3
/* So often a node has to have lost the VIP for that. */
#define FALLS_MANY 3

#define OWN_ADDRESS "if %s needs that address for itself, give the VIP an unused address; "

bool problems_find_taken(const struct view *view, const struct snapshot_vip *vip)
{
    const struct snapshot_list *nodes = &vip->taken_on;
    const char *name = vip->name;
    const char *holder = vip->holder;

    for (size_t i = 0; i < nodes->count; i++) {
        const char *where = nodes->items[i];

        if (holder != NULL) {
            problems_add(
                view, CRITICAL("address_added_locally"),
                "VIP %s is on %s too, added by another program or by hand; the holder is %s", name,
                where, holder);
            problems_remedy(
                view, OWN_ADDRESS "otherwise run 'vipgossip doctor' on %s to see what added it",
                where, where);
        } else {
            problems_add(view, CRITICAL("address_added_locally"),
                         "VIP %s is on %s, added by keepalived or by hand, so no node claims it",
                         name, where);
            problems_remedy(
                view,
                "to migrate, stop keepalived on all other hosts first and on %s last; " OWN_ADDRESS
                "otherwise run 'vipgossip doctor' on %s to see what added it",
                where, where, where);
        }
    }
    return nodes->count > 0 && holder == NULL;
}

const struct snapshot_node *problems_find_doubled(const struct view *view)
{
    EACH_NODE (node, view->facts) {
        if (node->doubled)
            return node;
    }
    return NULL;
}

/* The MAC address of the one that the others do not believe, if a VIP was seen there. */
static const char *other_mac(const struct view *view)
{
    EACH_VIP (vip, view->facts) {
        if (vip->conflict.is_known)
            return vip->conflict.mac;
    }
    return NULL;
}

void problems_say_doubled(const struct view *view)
{
    const struct snapshot_node *node = problems_find_doubled(view);
    const char *mac = other_mac(view);
    char host[64] = "one of them";

    if (node == NULL)
        return;
    if (mac != NULL)
        (void)snprintf(host, sizeof(host), "the host with MAC address %s", mac);
    problems_add(view, CRITICAL("duplicate_node"), "two hosts run as node %s; one may be a clone",
                 node->name);
    problems_remedy(view, "%s, then give it an address and a name of its own",
                    advice_disable(view->facts, host).text);
}

/* The node that falls silent most often, of those that do so again and again. */
static const char *find_lapsing(const struct view *view)
{
    const char *found = NULL;
    int64_t most = LAPSES_MANY - 1;

    EACH_NODE (node, view->facts) {
        if (node->lapses > most) {
            most = node->lapses;
            found = node->name;
        }
    }
    return found;
}

void problems_find_moves(const struct view *view, const struct snapshot_vip *vip)
{
    const int64_t moves = vip->moves;
    const struct snapshot_fall *fallen = &vip->fell_silent;
    const bool is_known = fallen->count >= FALLS_MANY;
    const bool is_here = view->facts->stalls_lately >= LAPSES_MANY;
    const char *node = is_here ? view->self : is_known ? fallen->node : find_lapsing(view);
    char text[256];

    if (moves < MOVES_MANY && !is_known)
        return;
    (void)snprintf(text, sizeof(text), "VIP %s has moved %" PRId64 " times in %s", vip->name, moves,
                   duration_from_ms(vip->moves_ms).text);
    if (node != NULL) {
        problems_add(view, WARNING("vip_flapping"), "%s, because %s keeps %s", text, node,
                     is_here ? "stalling" : "falling silent");
        problems_remedy(view,
                        "run 'vipgossip drain' on %s, then check its load ('uptime')%s, and %s",
                        node, is_here ? "" : " and network", advice_for_stalls(view->facts));
    } else {
        problems_add(view, WARNING("vip_flapping"), "%s", text);
        problems_remedy(view, "run 'vipgossip events' on %s to see the reason for each move",
                        view->self);
    }
}
