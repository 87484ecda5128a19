// SPDX-License-Identifier: MIT
#include "checks/peers.h"

#include "facts/cluster.h"
#include "status/network.h"
#include "status/peer.h"

void doctor_members(const struct doctor *doctor, struct doctor_line *line)
{
    const struct snapshot *status = doctor->status;

    if (!status->open)
        doctor_say(line, DOCTOR_OK,
                   "the cluster is closed, and no unlisted host has tried to join");
    else if (status->nodes_count > 1)
        doctor_say(line, DOCTOR_OK, "the cluster is open, and has %zu nodes", status->nodes_count);
    else
        doctor_say(line, status->min_nodes == 1 ? DOCTOR_OK : DOCTOR_SKIP,
                   "the cluster is open, and no other node has been found%s",
                   status->counters.beacons_dropped > 0
                       ? "; hosts with a different key or cluster name were heard"
                       : "");
}

/* Reports only the state of each path; doctor_say_problems() reports the faults. */
void doctor_peers(const struct doctor *doctor, struct doctor_line *line)
{
    if (doctor->status->waits_for != nullptr) {
        doctor_say(line, DOCTOR_SKIP, "vipgossipd sends no heartbeats yet");
        return;
    }
    EACH_NODE (node, doctor->status) {
        if (node->self)
            continue;
        if (peer_state(node) == PEER_LEFT)
            doctor_say(line, DOCTOR_OK, "%s was shut down cleanly", node->name);
        else if (peer_state(node) == PEER_ALIVE && peer_path(node) == PEER_PATH_BOTH)
            doctor_say(line, DOCTOR_OK, "heartbeats pass both ways with %s", node->name);
        else
            doctor_say(line, DOCTOR_SKIP, "heartbeats do not pass both ways with %s", node->name);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "there are no other nodes");
}

static void say_reach(const struct doctor *doctor, int node, unsigned path,
                      struct doctor_line *line)
{
    const char *name = doctor->conf.nodes[node].name;
    const char *address = CONF_ADDRESS_STRING(&doctor->conf.nodes[node].addresses[path]);
    const unsigned port = doctor->conf.port;
    /* The local daemon expects this node to run. */
    const bool is_expected =
        doctor->status->is_known && snapshot_node(doctor->status, name)->state != NODE_IS_LEFT;

    switch (doctor->scan.reach[node][path]) {
    case REACH_REFUSED:
        doctor_say(line, is_expected ? DOCTOR_WARN : DOCTOR_OK,
                   "%s: %s refuses port %u: vipgossipd is not listening, or a firewall rejects it",
                   name, address, port);
        doctor_remedy(line, "If it is stopped, %s", advice_start(doctor->status, name).text);
        break;
    case REACH_FILTERED:
        doctor_say(line, DOCTOR_FAIL, "%s: a firewall on the way to %s rejects UDP port %u", name,
                   address, port);
        doctor_remedy(line,
                      "Allow UDP port %u inbound on %s; 'nft list ruleset' there shows the rule",
                      port, name);
        break;
    case REACH_FORBIDDEN:
        doctor_say(line, DOCTOR_FAIL, "%s: this host's firewall drops UDP to %s port %u", name,
                   address, port);
        doctor_remedy(line, "Allow UDP port %u outbound here; 'nft list ruleset' shows the rule",
                      port);
        break;
    case REACH_NO_ROUTE:
        doctor_say(line, DOCTOR_FAIL, "%s: this host has no route to %s", name, address);
        doctor_remedy(line,
                      "Correct the node's address or this host's routes (see 'ip route get %s')",
                      address);
        break;
    case REACH_NO_HOST:
        doctor_say(line, DOCTOR_WARN,
                   "%s: %s is unreachable: the host is off, disconnected or on another network",
                   name, address);
        doctor_advise(line, "%s; test with 'ping %s'", advice_for_no_host(name).text, address);
        break;
    case REACH_SILENT:
        if (is_expected) {
            doctor_say(line, DOCTOR_WARN,
                       "%s: no reply from %s: the host or its daemon is down, or a firewall drops "
                       "UDP port %u",
                       name, address, port);
            doctor_remedy(line, "If the host is up, %s, and allow UDP port %u inbound there",
                          advice_run(doctor->status, RUN_DOCTOR, name).text, port);
            break;
        }
        doctor_say(line, DOCTOR_SKIP,
                   "%s: no reply from %s, which is inconclusive until vipgossipd runs here", name,
                   address);
        break;
    case REACH_UNKNOWN:
    default:
        doctor_say(line, DOCTOR_SKIP, "%s: cannot send a probe to %s", name, address);
        break;
    }
}

void doctor_reachable(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;
    unsigned heard = 0;

    for (int i = 0; i < conf->node_count; i++) {
        const struct conf_node *node = &conf->nodes[i];

        if (i == doctor->self)
            continue;
        if (doctor_is_heard(doctor, node->name)) {
            heard++;
            continue;
        }
        for (unsigned path = 0; path < node->address_count; path++)
            say_reach(doctor, i, path, line);
    }
    if (heard > 0)
        doctor_say(line, DOCTOR_OK, "vipgossipd hears %u peer%s directly", heard,
                   doctor_plural(heard));
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "there are no other nodes");
}
