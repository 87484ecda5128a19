// SPDX-License-Identifier: MIT
#include "status/peer.h"

#include "shared/facts.h"

bool peer_is_live(const json_t *node)
{
    return facts_is(node, "state", "alive") || facts_is(node, "state", "suspect");
}

bool peer_is_silent(const json_t *node)
{
    return facts_is(node, "state", "dead") || facts_is(node, "state", "unknown");
}

/* The age of a datagram that did not fit, or PEER_RECENT_MS if there is none or a good one came
 * later.
 */
static int64_t misfit_ms(const json_t *node, const char *key)
{
    const int64_t age_ms = facts_number(node, key);
    const int64_t heard_ms = facts_number(node, "last_heard_ms");

    return age_ms >= 0 && (heard_ms < 0 || age_ms < heard_ms) ? age_ms : PEER_RECENT_MS;
}

/* A daemon of an earlier release only counts wrong MACs, which says something of the present as
 * long as the node was never heard. */
static bool has_only_wrong_macs(const json_t *node)
{
    return json_object_get(node, "wrong_key_ms") == NULL && facts_is(node, "state", "unknown") &&
           facts_number(node, "mac_failures") > 0;
}

enum peer_state peer_state(const json_t *node)
{
    const int64_t key_ms = misfit_ms(node, "wrong_key_ms");
    const int64_t cluster_ms = misfit_ms(node, "other_cluster_ms");

    if (peer_is_live(node))
        return facts_is(node, "state", "suspect") ? PEER_SUSPECT : PEER_ALIVE;
    if ((key_ms < PEER_RECENT_MS && key_ms <= cluster_ms) || has_only_wrong_macs(node))
        return PEER_OTHER_KEY;
    if (cluster_ms < PEER_RECENT_MS)
        return PEER_OTHER_CLUSTER;
    if (facts_is_true(node, "crashed"))
        return PEER_CRASHED;
    if (peer_is_silent(node))
        return facts_is(node, "state", "dead") ? PEER_DEAD : PEER_NEVER_HEARD;
    return facts_is(node, "state", "left") ? PEER_LEFT : PEER_ALIVE;
}

/* A relayed record still says whether its node hears this one. */
enum peer_path peer_path(const json_t *node)
{
    if (facts_text(node, "path") == NULL || facts_is(node, "path", "direct"))
        return facts_is_false(node, "hears_me") ? PEER_PATH_INBOUND : PEER_PATH_BOTH;
    return facts_is_true(node, "hears_me") ? PEER_PATH_OUTBOUND : PEER_PATH_NEITHER;
}
