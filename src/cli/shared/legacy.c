// SPDX-License-Identifier: MIT
/* Adds reason codes to the events that release 0.1.0 has stored, which have none. */
#include "shared/json_field.h"

#include "common/array.h"

#include <stddef.h>

/* The reason texts of release 0.1.0. They are lookup keys, and must never be reworded. */
static const struct {
    const char *code;
    const char *sentence;
} reasons[] = {
    {"none", ""},
    {"started", "started"},
    {"heard", "heard from it"},
    {"heartbeat_missed", "missed its heartbeat"},
    {"no_reply", "twelve rounds of questions stayed without an answer"},
    {"shutdown", "stopped in order"},
    {"crashed", "ended without being stopped; its last will said so"},
    {"restarted", "restarted"},
    {"vacant", "nobody held it"},
    {"holder_dead", "its holder died"},
    {"holder_shutdown", "its holder stopped in order"},
    {"holder_crashed", "its holder ended without being stopped; its last will said so"},
    {"preempted", "this node is preferred to the holder"},
    {"handed_over", "the holder handed it over"},
    {"outranked", "a preferred node claims it"},
    {"split_brain_lost", "a preferred node holds it too"},
    {"unheard_by_holder", "another holder does not hear this node"},
    {"not_elected", "another node is elected"},
    {"resynchronising", "this node may have missed something and asks everybody first"},
    {"taken_back", "the node that it was released to did not take it"},
    {"address_added", "the kernel has the address"},
    {"address_removed", "the kernel removed the address"},
    {"shutting_down", "this node stops in order"},
    {"stalled", "this node missed its own deadline and the keeper removed the address"},
    {"cannot_send", "this node can send no heartbeat to anybody"},
    {"address_restored", "another program removed the address; put back"},
    {"interface_down", "the interface went down"},
    {"address_added_locally", "the address is there, but another program added it"},
    {"address_answered", "somebody answers for the address and this node hears none of its peers"},
    {"address_in_use", "another host answers for the address"},
    {"address_conflict", "a host outside the cluster uses the address"},
    {"address_conflict_ended", "no host outside the cluster uses the address any more"},
    {"held_by_unheard_node", "a node of the cluster that is not heard uses the address"},
    {"unheard_node_gone", "no node of the cluster that is not heard uses the address any more"},
    {"kernel_refused", "the kernel refused the address"},
    {"kernel_timeout", "the kernel did not confirm the address in time"},
    {"no_quorum", "a majority of the voters did not grant it"},
    {"quorum_lost", "the majority of the voters was lost"},
    {"retry", "trying again after a fault"},
    {"unhealthy", "this node is not fit to serve"},
    {"holder_unhealthy", "the holder is not healthy"},
    {"holder_drained", "the holder is drained"},
    {"split_brain", "another node holds it too"},
    {"split_brain_ended", "no other node holds it any more"},
    {"split_brain_won", "a node that was not heard has released it to this one"},
    {"unconfigured", "it is no longer configured on this node"},
    {"check_passed", "the check passes"},
    {"check_failed", "the check fails"},
    {"check_no_result", "the check has had no result for too long"},
    {"swarm_drained", "drained in the swarm: docker node update --availability drain"},
    {"swarm_paused", "paused in the swarm: docker node update --availability pause"},
    {"swarm_active", "active in the swarm again"},
    {"swarm_left", "in no swarm any more"},
    {"unverified", "asked on the wire who has the address, the holder does not answer"},
    {"verified", "the holder answers on the wire"},
    {"probe_inconclusive", "who may answer for others answers, which says nothing of the holder"},
    {"group_elsewhere", "another VIP of its group is on another node"},
    {"service_failed", "its service is not started or stopped"},
    {"service_started", "its service runs now"},
    {"kept_here", "this node goes on serving the connections that it had"},
    {"kept_elsewhere", "a former holder still serves connections"},
    {"kept_closed", "the last of them has ended"},
    {"kept_expired", "keep_connections is over"},
    {"kept_taken_back", "this node takes the VIP back"},
    {"kept_unsupported", "this host cannot keep them"},
    {"kept_none_left", "no former holder within reach has any left"},
    {"kept_released", "this node holds the VIP no more"},
};

static const char *code_of(const json_t *map)
{
    if (json_field_is(map, "kind", "drain"))
        return "operator";
    if (json_field_is(map, "kind", "daemon"))
        return json_field_is(map, "to", "started") ? "started" : "shutdown";
    for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
        if (json_field_is(map, "reason", reasons[i].sentence))
            return reasons[i].code;
    return "none";
}

void legacy_add_reason_code(json_t *event)
{
    if (json_field_text(event, "reason") != nullptr &&
        json_object_get(event, "reason_code") == nullptr)
        (void)json_object_set_new(event, "reason_code", json_string(code_of(event)));
}
