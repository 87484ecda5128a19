// SPDX-License-Identifier: MIT
/*
 * Of the doctor: the peers, as the daemon hears them and as a probe of their port finds them; and
 * other users of the VIPs.
 */
#include "doctor.h"
#include "shared/facts.h"
#include "status/advice.h"
#include "status/peer.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define NAMES_BYTES 256

/* What is wrong with a peer is a problem of the status. */
void doctor_peers(const struct doctor *doctor, struct doctor_line *line)
{
    if (doctor->status->waits_for != NULL) {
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

/* Which of the two has the address by right is not known here. */
#define COMPARE_MAC                                                                               \
    "Compare the MAC address with 'ip link' on the nodes. If the host is a node, make sure that " \
    "it hears the others; if it needs the address, give the VIP an unused address; only a "       \
    "leftover should be removed"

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
        doctor_say(line, DOCTOR_FAIL, "%s is in use on both %s and %s", text, other, one);
        doctor_remedy(line, COMPARE_MAC);
    } else if (is_mac_of_vip(doctor, asked, answers[0]->mac)) {
        doctor_say(line, DOCTOR_OK, "%s replies from its virtual MAC address", text);
    } else if (node_of_mac(doctor, answers[0]->mac) == NULL) {
        doctor_say(line, DOCTOR_WARN, "%s is in use on %s", text, one);
        doctor_remedy(line, COMPARE_MAC);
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
        doctor_remedy(line,
                      "Give the VIP an unused address, or, if this cluster is to replace that "
                      "router, remove %s from the configuration of %s",
                      text, from);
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
