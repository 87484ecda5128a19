// SPDX-License-Identifier: MIT
/*
 * problems_vip: the problems of one VIP.
 */
#include "conf/routed.h"
#include "problems_view.h"
#include "shared/duration.h"
#include "shared/facts.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A VIP may be without a holder for this many intervals before that is a problem: a takeover takes
 * two on average, five at worst, and a start one more. */
#define VACANT_INTERVALS 10

/* Commands for more addresses than these would bury the sentence. */
#define FLUSHED_MAX 4

enum tier {
    TIER_UNHEALTHY = 1,
    TIER_DRAINED = 2,
};

/* A silent node whose host still answers for the VIP: two may serve. True if it was that. */
static bool judge_unheard(const struct view *view, const json_t *vip)
{
    const json_t *conflict = json_object_get(vip, "conflict");
    const char *node = facts_text(conflict, "node");
    const struct duration_text last = duration_from_ms(facts_number(conflict, "last_ms"));

    if (node == NULL)
        return false;
    problems_add(
        view, STATUS_CRITICAL,
        "VIP %s is used by node %s too, which is not heard by %s, %s, last seen %s ago: type "
        "'vipgossip doctor' on %s, which says whether a firewall drops UDP between the nodes, or "
        "whether its daemon ended and left the address behind",
        facts_text_or(vip, "name", "?"), node, view->self, facts_text_or(conflict, "mac", "?"),
        last.text, node);
    return true;
}

/* Only the path of the heartbeats is broken, and the holder goes on serving. True if so. */
static bool judge_held_on_link(const struct view *view, const json_t *vip)
{
    if (!facts_is(vip, "reason",
                  "the holder's heartbeats are missing, but it replies on the VIP's link"))
        return false;
    problems_add(view, STATUS_WARNING,
                 "VIP %s stays on a node whose heartbeats do not reach %s: type 'vipgossip "
                 "doctor' on %s, which says where the network or a firewall drops UDP",
                 facts_text_or(vip, "name", "?"), view->self, view->self);
    return true;
}

/* "10.0.0.9/32" */
static const char *first_address(const json_t *vip)
{
    const char *address = json_string_value(json_array_get(json_object_get(vip, "addresses"), 0));

    return address != NULL ? address : "?";
}

/* What takes the VIP from another host. Which of the addresses that host has is not known. */
static struct names flush_advice(const json_t *vip)
{
    const json_t *addresses = json_object_get(vip, "addresses");
    const size_t count = json_array_size(addresses);
    char commands[400] = "";
    struct names ret;

    for (size_t i = 0; i < count && i < FLUSHED_MAX; i++) {
        const char *address = json_string_value(json_array_get(addresses, i));
        const size_t used = strlen(commands);

        /* With its prefix, all addresses of that network would go. */
        if (address != NULL)
            (void)snprintf(commands + used, sizeof(commands) - used, "%sip address flush to %.*s",
                           used > 0 ? "; " : "", (int)strcspn(address, "/"), address);
    }
    (void)snprintf(ret.text, sizeof(ret.text), "type '%s' there%s", commands,
                   count > FLUSHED_MAX ? ", and the same for the other addresses of the VIP" : "");
    return ret;
}

/* A host outside the cluster that uses the VIP. If it answers before any node has claimed the VIP,
 * no node claims it. True if nobody holds it for that reason. */
static bool judge_conflict(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const char *holder = facts_text(vip, "holder");
    const json_t *conflict = json_object_get(vip, "conflict");
    const struct duration_text last = duration_from_ms(facts_number(conflict, "last_ms"));
    const bool refrains = facts_is(vip, "reason", "another host answers for the address");

    if (!json_is_object(conflict) || judge_unheard(view, vip))
        return false;
    problems_add(
        view, STATUS_CRITICAL,
        "VIP %s is used by a host outside the cluster too, %s, last seen %s ago; %s: find that "
        "host by its MAC address (the switch knows its port); if keepalived serves it, stop "
        "keepalived on all other hosts first and there last, else %s; if that does not end it, "
        "'vipgossip doctor' on %s says why",
        name, facts_text_or(conflict, "mac", "?"), last.text,
        holder != NULL ? "the holder defends it"
        : refrains     ? "nobody claims it before that host is gone"
                       : "nobody else holds it",
        flush_advice(vip).text, view->self);
    return refrains && holder == NULL;
}

/* The host's own address of that network comes later, or this node is not to hold the VIP. */
static void say_no_network(const struct view *view, const json_t *vip, enum status status)
{
    const char *name = facts_text_or(vip, "name", "?");

    problems_add(
        view, status,
        "VIP %s waits on %s, held by %s, because no connected network there contains %s: give %s "
        "an address of that network, or name `interface`, or the others alone in `nodes`, in the "
        "vip section and call 'vipgossip reload'",
        name, view->self, facts_text_or(vip, "holder", "nobody"), first_address(vip), view->self);
}

/* What is wrong with the interface, and what to do. */
static void say_link(const struct view *view, const json_t *vip, enum status status)
{
    const char *interface = facts_text_or(vip, "interface", "?");
    const char *port_of = facts_text_or(vip, "port_of", "?");
    char text[512];

    if (facts_is(vip, "link", "no network")) {
        say_no_network(view, vip, status);
        return;
    }
    if (facts_is(vip, "link", "no carrier"))
        (void)snprintf(text, sizeof(text),
                       "interface %s has no carrier: look at its cable and at the port of the "
                       "switch",
                       interface);
    else if (facts_is(vip, "link", "missing"))
        (void)snprintf(text, sizeof(text),
                       "there is no interface %s: bring it back, or correct interface in the vip "
                       "section and call 'vipgossip reload'",
                       interface);
    else if (facts_is(vip, "link", "port"))
        (void)snprintf(text, sizeof(text),
                       "interface %s is a port of %s, where nobody reaches an address: give %s the "
                       "host's address of that network, which the VIP follows (type 'vipgossip "
                       "doctor' on %s, which prints the commands), or set interface = \"%s\" in "
                       "the vip section "
                       "and call 'vipgossip reload'",
                       interface, port_of, port_of, view->self, port_of);
    else
        (void)snprintf(text, sizeof(text), "interface %s is down: type 'ip link set %s up' on %s",
                       interface, interface, view->self);
    problems_add(view, status, "VIP %s cannot be held on %s, held by %s, because %s",
                 facts_text_or(vip, "name", "?"), view->self,
                 facts_text_or(vip, "holder", "nobody"), text);
}

/* This node's interface cannot carry the VIP. True if nobody holds the VIP for that reason. */
static bool judge_link(const struct view *view, const json_t *vip)
{
    const char *link = facts_text(vip, "link");
    const enum status status = facts_text(vip, "holder") != NULL ? STATUS_WARNING : STATUS_CRITICAL;

    const bool has_place =
        facts_text(vip, "interface") != NULL || facts_is(vip, "link", "no network");

    if (link == NULL || strcmp(link, "up") == 0 || !has_place)
        return false;
    say_link(view, vip, status);
    return status == STATUS_CRITICAL;
}

/* The nodes in fault on the VIP: critical while nobody holds it. True if that was said. */
static bool judge_faults(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const char *holder = facts_text(vip, "holder");
    const char *detail = facts_text(vip, "error");
    const enum status status = holder != NULL ? STATUS_WARNING : STATUS_CRITICAL;
    bool found = false;
    const json_t *fault;
    size_t i;

    if (facts_is(vip, "state", "fault")) {
        found = true;
        if (detail == NULL)
            detail = facts_text_or(vip, "reason", "no reason known");
        problems_add(
            view, status,
            "VIP %s is in fault on %s (%s), held by %s: mend that, and vipgossipd tries again by "
            "itself; 'vipgossip doctor' on %s helps to find it",
            name, view->self, detail, holder != NULL ? holder : "nobody", view->self);
    }
    json_array_foreach(json_object_get(vip, "faults"), i, fault)
    {
        const char *node = json_string_value(fault);
        if (node == NULL || strcmp(node, view->self) == 0)
            continue;
        found = true;
        problems_add(
            view, status,
            "VIP %s is in fault on %s, held by %s: type 'vipgossip status' on %s, which says why",
            name, node, holder != NULL ? holder : "nobody", node);
    }
    return found && status == STATUS_CRITICAL;
}

/* A node with a new set of voters also needs a majority of the former ones. */
static void say_former_voters(const struct view *view, const json_t *vip, int64_t needed)
{
    const json_t *former = json_object_get(json_object_get(vip, "votes"), "former");

    problems_add(
        view, STATUS_CRITICAL,
        "VIP %s: its voters change, and until that is done %s has to hear %" PRId64
        " of the former "
        "ones too, itself included; those in its file are %s: start vipgossipd on those that are "
        "dead. If too few of them ever come back, stop vipgossipd on all nodes, then start it with "
        "the same file on each",
        facts_text_or(vip, "name", "?"), view->self, needed, problems_join(former).text);
}

/* Mode quorum, on the minority side of a partition. True if it was said. */
static bool judge_majority(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const json_t *votes = json_object_get(vip, "votes");
    const int64_t needed = facts_number(votes, "needed");
    const int64_t former = facts_number(votes, "former_needed");

    if (!facts_is_false(vip, "sees_majority") || view->starting)
        return false;
    if (former > 0) {
        say_former_voters(view, vip, former);
        return true;
    }
    problems_add(
        view, STATUS_CRITICAL,
        "VIP %s: %s and %" PRId64 " voters, itself included, do not hear each other, so it can "
        "neither hold it nor take it: mend the network between them, or start vipgossipd on "
        "those that are dead",
        name, view->self, needed);
    return true;
}

static void judge_vacancy(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const char *next = facts_text(vip, "next");
    const int64_t since_ms = facts_number(vip, "since_ms");
    const struct duration_text since = duration_from_ms(since_ms);

    if (facts_text(vip, "holder") != NULL || view->interval_ms < 0)
        return;
    if (since_ms <= VACANT_INTERVALS * view->interval_ms)
        return;
    if (next != NULL)
        problems_add(view, STATUS_CRITICAL,
                     "VIP %s has had no holder for %s, though %s should take it: type 'vipgossip "
                     "status' on %s, which says why not",
                     name, since.text, next, next);
    else
        problems_add(
            view, STATUS_CRITICAL,
            "VIP %s has had no holder for %s and no node can take it: type 'systemctl restart "
            "vipgossipd' on one of its candidates",
            name, since.text);
}

static bool is_drained_in_swarm(const struct view *view, const char *name)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if (facts_is(node, "name", name))
            return facts_is(node, "availability", "drain");
    }
    return false;
}

/* The VIP does not wait for it: an address that answers is worth more than none. */
static void judge_service(const struct view *view, const json_t *vip)
{
    const json_t *service = json_object_get(vip, "service");

    if (facts_is(service, "state", "failed"))
        problems_add(view, STATUS_WARNING,
                     "the service of VIP %s is not started or stopped on %s (%s): 'vipgossip "
                     "doctor' says what is missing",
                     facts_text_or(vip, "name", "?"), view->self,
                     facts_text_or(service, "detail", "no reason given"));
}

/* In a cloud the holder gets no traffic until the hook has succeeded. */
static void judge_move(const struct view *view, const json_t *vip)
{
    const char *error = facts_text(vip, "move_error");

    if (error != NULL)
        problems_add(view, STATUS_CRITICAL,
                     "VIP %s is held by %s, but the hook has not moved its addresses there (%s): "
                     "fix that, and vipgossipd tries again by itself",
                     facts_text_or(vip, "name", "?"), view->self, error);
}

/* It is held without its routes rather than not at all. */
static void judge_routes(const struct view *view, const json_t *vip)
{
    const json_t *route;
    size_t i;

    json_array_foreach(json_object_get(vip, "routes"), i, route)
    {
        const char *error = facts_text(route, "error");

        if (error != NULL)
            problems_add(view, STATUS_WARNING, "the route %s of VIP %s is missing on %s: %s",
                         facts_text_or(route, "route", "?"), facts_text_or(vip, "name", "?"),
                         view->self, error);
    }
}

/* Is the VIP on its way to another node? A node that releases it is `holder`, but not in `holders`.
 * In mode quorum that lasts until the service has stopped. */
static bool judge_switchover(const struct view *view, const json_t *vip, const char *holder)
{
    const char *name = facts_text_or(vip, "name", "?");
    const json_t *holders = json_object_get(vip, "holders");

    if (!json_is_array(holders) || json_array_size(holders) > 0)
        return facts_is(vip, "state", "claiming");
    if (facts_is(vip, "mode", "quorum") && json_is_object(json_object_get(vip, "service")))
        problems_add(view, STATUS_WARNING,
                     "VIP %s is not served until its service has stopped on %s, or "
                     "service_stop_timeout is over: type 'systemctl list-jobs' on %s",
                     name, holder, holder);
    else if (facts_number(vip, "tier") > 0)
        problems_add(view, STATUS_WARNING,
                     "VIP %s is being released by %s: if that lasts, type 'vipgossip doctor' on %s",
                     name, holder, holder);
    return true;
}

/* Unhealthy or drained nodes serve when nobody else lives (fail_open). */
static void judge_tier(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const char *holder = facts_text(vip, "holder");
    const int64_t tier = facts_number(vip, "tier");

    if (holder == NULL || judge_switchover(view, vip, holder))
        return;
    if (tier == TIER_UNHEALTHY)
        problems_add(view, STATUS_WARNING,
                     "VIP %s is held by %s although it is unhealthy, because no healthy candidate "
                     "lives: mend %s or start another candidate",
                     name, holder, holder);
    if (tier == TIER_DRAINED && is_drained_in_swarm(view, holder))
        problems_add(
            view, STATUS_WARNING,
            "VIP %s is held by %s although it is drained in the swarm, because no other "
            "candidate lives: docker node update --availability active %s, or start another "
            "candidate",
            name, holder, holder);
    else if (tier == TIER_DRAINED)
        problems_add(
            view, STATUS_WARNING,
            "VIP %s is held by %s although it is drained, because no other candidate lives: start "
            "another candidate, or type 'vipgossip undrain' on %s",
            name, holder, holder);
}

/* A restarted standby has probed the VIP again after that time. */
#define RESTART_MS 15000

/* The network carries heartbeats but drops the VIP. If one standby reaches the VIP, the network
 * does not drop it, and the failure of another one is only a note (status_notes.c). */
static void judge_reach(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const char *holder = facts_text(vip, "holder");
    const json_t *unverified = json_object_get(vip, "unverified_by");
    const int64_t verified_ms = facts_number(vip, "verified_ms");

    if (holder == NULL || json_array_size(unverified) == 0 ||
        json_array_size(json_object_get(vip, "verified_by")) > 0)
        return;
    /* The standby that verified it may be restarting. */
    if (verified_ms >= 0 && verified_ms < RESTART_MS)
        return;
    if (conf_is_routed(facts_text_or(vip, "interface", ""))) {
        problems_add(view, STATUS_CRITICAL,
                     "VIP %s is held by %s, but pings from %s do not reach it there through the "
                     "router: check the routing daemon or the cloud hook on %s, the router's route "
                     "to the VIP, and that firewalls allow ping",
                     name, holder, problems_join(unverified).text, holder);
        return;
    }
    problems_add(
        view, STATUS_CRITICAL,
        "VIP %s is held by %s and reached by nobody: %s asked on the wire who has it and got "
        "no answer from there. Allow the address on the port of every node (OpenStack: "
        "allowed-address-pairs; AWS, Google Cloud, Azure: a hook that has the API move it, or, if "
        "it "
        "is not theirs, no source/destination check; a switch or hypervisor: port security, MAC "
        "and "
        "ARP filters), and run 'vipgossip doctor' on %s",
        name, holder, problems_join(unverified).text, holder);
}

/* Does what is wrong with it follow from this node's hearing nobody, or from a node that is there
 * twice? */
static bool is_consequence(const struct view *view, const json_t *vip)
{
    return (view->cut_off[0] != '\0' && !facts_is_false(vip, "sees_majority")) ||
           problems_find_doubled(view) != NULL;
}

/* A node that leaves the VIP to another host is in fault too, though nothing is wrong with it. */
static bool gives_way(const json_t *vip)
{
    return facts_text(vip, "error") == NULL && (facts_text(vip, "answered_by") != NULL ||
                                                json_is_object(json_object_get(vip, "conflict")));
}

void problems_find_vip(const struct view *view, const json_t *vip)
{
    const char *name = facts_text_or(vip, "name", "?");
    const json_t *holders = json_object_get(vip, "holders");
    const char *answered_by = facts_text(vip, "answered_by");
    bool explained = problems_find_taken(view, vip);

    judge_move(view, vip);
    explained = judge_link(view, vip) || explained;
    explained = judge_held_on_link(view, vip) || explained;
    if (is_consequence(view, vip)) {
        /* What fails on this host does not follow from that, and it may be the last one alive. */
        if (!explained && facts_is(vip, "state", "fault") && !gives_way(vip))
            (void)judge_faults(view, vip);
        judge_service(view, vip);
        judge_routes(view, vip);
        return;
    }
    problems_find_moves(view, vip);
    if (json_array_size(holders) > 1)
        problems_add(
            view, STATUS_CRITICAL,
            "VIP %s is held by %s at once: they do not hear each other, type 'vipgossip doctor' on "
            "both, which says where the network or a firewall drops UDP between them",
            name, problems_join(holders).text);
    if (answered_by != NULL)
        problems_add(
            view, STATUS_CRITICAL,
            "VIP %s is answered for by %s while %s hears none of its peers, so %s does not "
            "claim it: %s",
            name, answered_by, view->self, view->self,
            view->mute ? "see why its heartbeats cannot be sent"
                       : "type 'vipgossip doctor' there, which finds another key or a firewall");
    else if (!explained)
        explained = judge_conflict(view, vip);
    explained = (!explained && judge_faults(view, vip)) || explained;
    explained = judge_majority(view, vip) || explained;
    if (!explained && answered_by == NULL && !problems_find_role(view, vip))
        judge_vacancy(view, vip);
    judge_tier(view, vip);
    judge_service(view, vip);
    judge_routes(view, vip);
    judge_reach(view, vip);
}
