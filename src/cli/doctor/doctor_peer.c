// SPDX-License-Identifier: MIT
/*
 * Of the doctor: the peers, as the daemon hears them and as a probe of their port finds them; and
 * other users of the VIPs.
 */
#include "doctor.h"
#include "shared/duration.h"
#include "shared/facts.h"
#include "status/advice.h"
#include "status/peer.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define LOSS_WORTH_A_WORD 5.0 /* percent */
#define NAMES_BYTES       256

static void first_address(const struct doctor *doctor, const char *name,
                          char text[static CONF_ADDRESS_TEXT])
{
    const int index = conf_node_index(&doctor->conf, name);

    (void)snprintf(text, CONF_ADDRESS_TEXT, "%s", name);
    if (index >= 0)
        (void)conf_address_text(&doctor->conf.nodes[index].addresses[0], false, text);
}

static void say_dead(const struct doctor *doctor, const struct snapshot_node *node,
                     struct doctor_line *line)
{
    const char *name = node->name;
    const int64_t heard_ms = node->last_heard_ms;
    char address[CONF_ADDRESS_TEXT];

    first_address(doctor, name, address);
    if (heard_ms < 0)
        doctor_say(line, DOCTOR_WARN, "%s has not been heard yet", name);
    else
        doctor_say(line, DOCTOR_WARN, "%s was last heard %s ago", name,
                   duration_from_ms(heard_ms).text);
    doctor_remedy(
        line,
        "If the host is up, run 'vipgossip doctor' on %s, and allow UDP port %u to and from %s",
        name, (unsigned)doctor->conf.port, address);
}

static void say_half_heard(const struct doctor *doctor, const struct snapshot_node *node,
                           enum peer_path path, struct doctor_line *line)
{
    const char *name = node->name;
    const unsigned port = doctor->conf.port;
    char address[CONF_ADDRESS_TEXT];

    first_address(doctor, name, address);
    if (path == PEER_PATH_INBOUND) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s does not hear this node directly: UDP port %u is blocked from here to %s",
                   name, port, address);
        doctor_remedy(line,
                      "Allow UDP port %u inbound on %s and outbound here (check 'nft list ruleset' "
                      "and security groups)",
                      port, name);
    } else if (path == PEER_PATH_OUTBOUND) {
        doctor_say(
            line, DOCTOR_FAIL,
            "%s hears this node, but is not heard directly: UDP port %u is blocked from %s to here",
            name, port, address);
        doctor_remedy(line,
                      "Allow UDP port %u inbound here and outbound on %s (check 'nft list ruleset' "
                      "and security groups)",
                      port, name);
    } else {
        doctor_say(
            line, DOCTOR_FAIL,
            "%s is heard only through other nodes: UDP port %u is blocked in both directions", name,
            port);
        doctor_remedy(line, "Allow UDP port %u on both hosts and on the network between them",
                      port);
    }
}

static void look_at_peer(const struct doctor *doctor, const struct snapshot_node *node,
                         struct doctor_line *line)
{
    const char *name = node->name;
    const enum peer_state state = peer_state(node);

    if (state == PEER_OTHER_KEY) {
        doctor_say(line, DOCTOR_FAIL, "%s has a different cluster key", name);
        doctor_remedy(line, "Give both nodes the same key; 'vipgossip status' shows how");
    } else if (state == PEER_OTHER_CLUSTER) {
        doctor_say(line, DOCTOR_FAIL, "%s has a different cluster name", name);
        doctor_remedy(line, "Give both nodes the same cluster name; 'vipgossip status' shows how");
    } else if (state == PEER_CRASHED) {
        doctor_say(line, DOCTOR_WARN, "vipgossipd crashed on %s", name);
        doctor_remedy(line, "To find the cause, %s", advice_log(doctor->status, name).text);
    } else if (state == PEER_LEFT) {
        doctor_say(line, DOCTOR_OK, "%s was shut down cleanly", name);
    } else if (state != PEER_ALIVE) {
        say_dead(doctor, node, line);
    } else if (peer_path(node) != PEER_PATH_BOTH) {
        say_half_heard(doctor, node, peer_path(node), line);
    } else if (node->loss_percent > LOSS_WORTH_A_WORD) {
        doctor_say(line, DOCTOR_WARN, "%.0f %% of the packets from %s are lost", node->loss_percent,
                   name);
        doctor_remedy(
            line, "Check the link with 'ip -s link' on both nodes, and with 'ping -f -c 1000 %s'",
            name);
    } else {
        doctor_say(line, DOCTOR_OK, "heartbeats pass both ways with %s", name);
    }
}

void doctor_peers(const struct doctor *doctor, struct doctor_line *line)
{
    EACH_NODE (node, doctor->status) {
        if (!node->self)
            look_at_peer(doctor, node, line);
    }
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "there are no other nodes");
}

struct target {
    const struct snapshot *deployment;
    const char *name;
    unsigned port;
    char address[CONF_ADDRESS_TEXT];
    bool is_expected; /* the daemon here waits for it */
};

static void say_reach(const struct target *target, enum doctor_reach reach,
                      struct doctor_line *line)
{
    const char *name = target->name;
    const char *address = target->address;

    switch (reach) {
    case REACH_REFUSED:
        doctor_say(line, target->is_expected ? DOCTOR_WARN : DOCTOR_OK,
                   "%s: %s refuses port %u: vipgossipd is not listening, or a firewall rejects it",
                   name, address, target->port);
        doctor_remedy(line, "If it is stopped, %s", advice_start(target->deployment, name).text);
        break;
    case REACH_FILTERED:
        doctor_say(line, DOCTOR_FAIL, "%s: a firewall on the way to %s rejects UDP port %u", name,
                   address, target->port);
        doctor_remedy(line,
                      "Allow UDP port %u inbound on %s; 'nft list ruleset' there shows the rule",
                      target->port, name);
        break;
    case REACH_FORBIDDEN:
        doctor_say(line, DOCTOR_FAIL, "%s: this host's firewall drops UDP to %s port %u", name,
                   address, target->port);
        doctor_remedy(line, "Allow UDP port %u outbound here; 'nft list ruleset' shows the rule",
                      target->port);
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
        doctor_remedy(line, "Power on %s, or correct its address; test with 'ping %s'", name,
                      address);
        break;
    case REACH_SILENT:
        if (target->is_expected) {
            doctor_say(line, DOCTOR_WARN,
                       "%s: no reply from %s: the host or its daemon is down, or a firewall drops "
                       "UDP port %u",
                       name, address, target->port);
            doctor_remedy(line,
                          "If the host is up, run 'vipgossip doctor' on %s, and allow UDP port %u "
                          "inbound there",
                          name, target->port);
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
        struct target target = {.deployment = doctor->status,
                                .name = node->name,
                                .port = conf->port,
                                .is_expected = doctor->status->is_known &&
                                               snapshot_node(doctor->status, node->name)->state !=
                                                   NODE_IS_LEFT};

        if (i == doctor->self)
            continue;
        if (doctor_is_heard(doctor, node->name)) {
            heard++;
            continue;
        }
        for (unsigned path = 0; path < node->address_count; path++) {
            (void)conf_address_text(&node->addresses[path], false, target.address);
            say_reach(&target, doctor->wire.reach[i][path], line);
        }
    }
    if (heard > 0)
        doctor_say(line, DOCTOR_OK, "vipgossipd hears %u peer%s directly", heard,
                   doctor_plural(heard));
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "there are no other nodes");
}

/* --- other users of the VIPs --- */

/* The node that has this MAC at one of its addresses, or NULL. */
static const char *node_of_mac(const struct doctor *doctor, const uint8_t *mac)
{
    const struct conf *conf = &doctor->conf;
    uint8_t found[KERNEL_MAC_BYTES];
    bool failed;

    for (unsigned i = 0; i < conf->node_count; i++)
        for (unsigned j = 0; j < conf->nodes[i].address_count; j++)
            if (host_find_neighbour(&conf->nodes[i].addresses[j], found, &failed) &&
                memcmp(found, mac, sizeof(found)) == 0)
                return conf->nodes[i].name;
    return NULL;
}

/* Does this host answer for the address, whoever added it? */
static bool is_here(const struct doctor *doctor, const struct conf_address *address)
{
    for (size_t i = 0; i < doctor->host.address_count; i++)
        if (conf_address_equal(&doctor->host.addresses[i].address, address) &&
            !doctor_is_silent(doctor, &doctor->host.addresses[i]))
            return true;
    return false;
}

/* 00:00:5e:00:01:ID is the MAC of a virtual router of VRRP, and of CARP. */
static bool is_virtual_mac(const uint8_t *mac)
{
    static const uint8_t prefix[] = {0x00, 0x00, 0x5e, 0x00, 0x01};

    return memcmp(mac, prefix, sizeof(prefix)) == 0;
}

/* The interface of this host that has this MAC, or NULL. */
static const char *own_interface(const struct host *host, const uint8_t *mac)
{
    for (size_t i = 0; i < host->link_count; i++)
        if (host->links[i].ethernet && memcmp(host->links[i].mac, mac, KERNEL_MAC_BYTES) == 0)
            return host->links[i].name;
    return NULL;
}

static void name_answerer(const struct doctor *doctor, const uint8_t *mac, char *text, size_t size)
{
    const char *interface = own_interface(&doctor->host, mac);
    const char *node = node_of_mac(doctor, mac);
    char mac_text[DOCTOR_MAC_TEXT];

    doctor_mac_text(mac, mac_text);
    if (interface != NULL)
        (void)snprintf(text, size, "%s of this host (%s)", interface, mac_text);
    else if (node != NULL)
        (void)snprintf(text, size, "%s (%s)", node, mac_text);
    else if (is_virtual_mac(mac))
        (void)snprintf(text, size, "%s (VRRP or CARP router %u)", mac_text,
                       (unsigned)mac[KERNEL_MAC_BYTES - 1]);
    else
        (void)snprintf(text, size, "%s (not a known node)", mac_text);
}

/* A host may answer on several interfaces, as Linux does in one network. The nodes tell each other
 * the MACs of theirs, so that a daemon names any other one. */
static bool are_all_of_nodes(const struct doctor *doctor, const struct conf_address *address)
{
    const struct conf_vip *vip = doctor_find_vip(doctor, address);
    const struct snapshot_vip *seen = snapshot_vip(doctor->status, vip != NULL ? vip->name : NULL);

    return seen->is_known && !seen->conflict.is_known && seen->answered_by == NULL;
}

/* Two who answer for an address; fewer: NULL. */
static void find_answers(const struct doctor_wire *wire, uint16_t address,
                         const struct doctor_answer *ret[static 2])
{
    unsigned count = 0;

    ret[0] = ret[1] = NULL;
    for (unsigned i = 0; i < wire->answer_count && count < 2; i++)
        if (wire->answers[i].address == address)
            ret[count++] = &wire->answers[i];
}

static void say_duplicate(const char *address, const char *one, const char *other,
                          struct doctor_line *line)
{
    doctor_say(line, DOCTOR_FAIL, "%s is in use on both %s and %s", address, other, one);
    doctor_remedy(line,
                  "Find the host that is not the holder by its MAC address, and run 'ip addr del "
                  "%s/32 dev INTERFACE' there",
                  address);
}

static bool is_mac_of_vip(const struct doctor *doctor, const struct conf_address *address,
                          const uint8_t *mac)
{
    const struct conf_vip *vip = doctor_find_vip(doctor, address);

    return vip != NULL && vip->has_mac && memcmp(vip->mac, mac, sizeof(vip->mac)) == 0;
}

static void judge_answers(const struct doctor *doctor, uint16_t address, struct doctor_line *line)
{
    const struct conf_address *asked = &doctor->conf.addresses[address];
    const struct doctor_answer *answers[2];
    char text[CONF_ADDRESS_TEXT];
    char one[NAMES_BYTES];
    char other[NAMES_BYTES] = "this host";

    find_answers(&doctor->wire, address, answers);
    if (answers[0] == NULL)
        return;
    (void)conf_address_text(asked, false, text);
    name_answerer(doctor, answers[0]->mac, one, sizeof(one));
    if (answers[1] != NULL)
        name_answerer(doctor, answers[1]->mac, other, sizeof(other));
    if ((answers[1] != NULL || is_here(doctor, asked)) && are_all_of_nodes(doctor, asked)) {
        doctor_say(line, DOCTOR_OK, "only nodes answer for %s", text);
    } else if (answers[1] != NULL || is_here(doctor, asked)) {
        say_duplicate(text, one, other, line);
    } else if (is_mac_of_vip(doctor, asked, answers[0]->mac)) {
        doctor_say(line, DOCTOR_OK, "%s replies from its virtual MAC address", text);
    } else if (node_of_mac(doctor, answers[0]->mac) == NULL) {
        doctor_say(line, DOCTOR_WARN, "%s is in use on %s", text, one);
        doctor_remedy(line, "Compare that MAC address with 'ip link' on the holder; if it is not a "
                            "node's, remove the address from that host");
    } else {
        doctor_say(line, DOCTOR_OK, "%s answers for %s", one, text);
    }
}

void doctor_duplicate(const struct doctor *doctor, struct doctor_line *line)
{
    if (!doctor->wire.listened) {
        doctor_say(line, DOCTOR_SKIP, "ARP probes need CAP_NET_RAW");
        doctor_remedy(line, "Run 'sudo vipgossip doctor'");
        return;
    }
    if (doctor_proxy_judge(doctor, line))
        return;
    for (uint16_t i = 0; i < doctor->conf.address_count; i++)
        judge_answers(doctor, i, line);
    if (line->detail[0] == '\0' && doctor->wire.asked_count == 0)
        doctor_say(line, DOCTOR_SKIP, "there is no IPv4 VIP to probe with ARP");
    else if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "no other host answers for the VIPs");
}

static void judge_speaker(const struct doctor *doctor, const struct frame_speaker *speaker,
                          struct doctor_line *line)
{
    char from[CONF_ADDRESS_TEXT];
    char text[CONF_ADDRESS_TEXT];

    (void)conf_address_text(&speaker->from, false, from);
    for (unsigned i = 0; i < speaker->address_count; i++) {
        const struct conf_vip *vip = doctor_find_vip(doctor, &speaker->addresses[i]);

        if (vip == NULL)
            continue;
        doctor_say(line, DOCTOR_FAIL,
                   "%s advertises %s (VIP %s) by VRRP, with router id %u and priority %u", from,
                   conf_address_text(&speaker->addresses[i], false, text), vip->name,
                   (unsigned)speaker->id, (unsigned)speaker->priority);
        doctor_remedy(
            line,
            "Stop keepalived on all other hosts first, or one of them takes over; then %s on %s",
            doctor_advise_disable(doctor, "keepalived").text, from);
        return;
    }
    for (unsigned i = 0; i < doctor->wire.answer_count; i++) {
        const struct doctor_answer *answer = &doctor->wire.answers[i];

        if (!is_virtual_mac(answer->mac) || answer->mac[KERNEL_MAC_BYTES - 1] != speaker->id)
            continue;
        doctor_say(line, DOCTOR_FAIL,
                   "%s runs %s (id %u), and its virtual MAC address answers for %s", from,
                   speaker->is_carp ? "CARP" : "VRRP", (unsigned)speaker->id,
                   conf_address_text(&doctor->conf.addresses[answer->address], false, text));
        doctor_remedy(line, "Remove %s from the configuration of %s", text, from);
        return;
    }
    doctor_say(line, DOCTOR_OK, "%s runs %s (id %u), but for no VIP of this cluster", from,
               speaker->is_carp ? "CARP" : "VRRP", (unsigned)speaker->id);
}

void doctor_vrrp(const struct doctor *doctor, struct doctor_line *line)
{
    if (!doctor->wire.listened) {
        doctor_say(line, DOCTOR_SKIP, "listening for VRRP and CARP needs CAP_NET_RAW");
        doctor_remedy(line, "Run 'sudo vipgossip doctor'");
        return;
    }
    for (unsigned i = 0; i < doctor->wire.speaker_count; i++)
        judge_speaker(doctor, &doctor->wire.speakers[i], line);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "no VRRP or CARP advertisements seen in 2 s");
}
