// SPDX-License-Identifier: MIT
/*
 * The nodes: which file is whose, and whom the files name as peers. A file that sends by multicast
 * names no address at all: then a line of the result is to be completed.
 */
#include "plan.h"

#include "local.h"
#include "member.h"
#include "naming.h"

#include <string.h>

/* RFC 5737: no host has them, so a file that was not completed does nothing. */
#define UNKNOWN_ADDRESS "192.0.2.%u"
#define UNKNOWN_FIRST   201U

static bool node_has(const struct plan_node *node, const char *address)
{
    for (unsigned i = 0; i < node->address_count; i++) {
        if (strcmp(node->addresses[i], address) == 0)
            return true;
    }
    return false;
}

/* Index of the node with that address, or -1. */
static int node_of(const struct plan *plan, const char *address)
{
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (node_has(&plan->nodes[i], address))
            return (int)i;
    }
    return -1;
}

static void node_add_address(struct plan *plan, int node, const char *address)
{
    struct plan_node *one = &plan->nodes[node];

    if (node_of(plan, address) < 0 && one->address_count < CONF_PATHS_MAX)
        one->addresses[one->address_count++] = pool_text(plan->pool, address, strlen(address));
}

static int node_add(struct plan *plan)
{
    return plan->node_count < CONF_NODES_MAX ? (int)plan->node_count++ : -1;
}

/* Does one of the instances of that host before `end` (NULL: any) name this address as a peer? */
static bool host_has_peer(struct plan *plan, const struct host *host, const struct statement *end,
                          const char *address)
{
    const struct statement *instance = NULL;
    struct value_address peer;
    struct member member;

    while ((instance = plan_next_section(host, "vrrp_instance", instance)) != end) {
        struct member_cursor cursor = {0};
        while (member_next(&cursor, instance, "unicast_peer", &member)) {
            if (value_address(plan->pool, member.text, &peer) && strcmp(peer.text, address) == 0)
                return true;
        }
    }
    return false;
}

/*
 * The address from which an instance sends, "" if it does not say, or if one before it has that as
 * a peer: then the section was copied from there.
 */
static const char *source_of(struct plan *plan, const struct host *host,
                             const struct statement *instance)
{
    static const char *const keywords[] = {"unicast_src_ip", "mcast_src_ip"};
    struct value_address address;

    for (size_t i = 0; i < sizeof(keywords) / sizeof(keywords[0]); i++) {
        const char *text = value_text(instance, keywords[i]);
        if (text != NULL && value_address(plan->pool, text, &address) &&
            !value_is_link_local(&address) && !host_has_peer(plan, host, instance, address.text))
            return pool_text(plan->pool, address.text, strlen(address.text));
    }
    return "";
}

/* The node with an address from which this host sends, too; -1: there is none. */
static int node_of_sources(struct plan *plan, const struct host *host)
{
    const struct statement *instance = NULL;

    while ((instance = plan_next_section(host, "vrrp_instance", instance)) != NULL) {
        const int node = node_of(plan, source_of(plan, host, instance));
        if (node >= 0)
            return node;
    }
    return -1;
}

static bool host_has_vip(struct plan *plan, const struct host *host, const char *vip)
{
    const struct statement *instance = NULL;
    struct value_address address;
    struct member member;

    while ((instance = plan_next_section(host, "vrrp_instance", instance)) != NULL) {
        struct member_cursor cursor = {0};
        while (member_next(&cursor, instance, "virtual_ipaddress", &member)) {
            if (value_address(plan->pool, member.text, &address) && strcmp(address.text, vip) == 0)
                return true;
        }
    }
    return false;
}

static bool host_has_instance(const struct host *host, const char *name)
{
    const struct statement *instance = NULL;

    while ((instance = plan_next_section(host, "vrrp_instance", instance)) != NULL) {
        if (strcmp(tree_word(instance, 1), name) == 0)
            return true;
    }
    return false;
}

/* Two hosts share instances or VIPs; two parts of one configuration have none in common. */
static bool shares_vip(struct plan *plan, const struct host *a, const struct host *b)
{
    const struct statement *instance = NULL;
    struct value_address address;
    struct member member;

    while ((instance = plan_next_section(a, "vrrp_instance", instance)) != NULL) {
        if (host_has_instance(b, tree_word(instance, 1)))
            return true;
        struct member_cursor cursor = {0};
        while (member_next(&cursor, instance, "virtual_ipaddress", &member)) {
            if (value_address(plan->pool, member.text, &address) &&
                host_has_vip(plan, b, address.text))
                return true;
        }
    }
    return false;
}

static bool host_has_source(struct plan *plan, const struct host *host)
{
    const struct statement *instance = NULL;

    while ((instance = plan_next_section(host, "vrrp_instance", instance)) != NULL) {
        if (source_of(plan, host, instance)[0] != '\0')
            return true;
    }
    return false;
}

/* Is the file another part of what an earlier one begins? Returns the node of that, or -1. */
static int node_of_parts(struct plan *plan, const struct host *host)
{
    int ret = -1;

    for (const struct host *other = plan->hosts; other < host; other++) {
        if (other->node < 0)
            continue;
        if (strcmp(other->file, host->file) == 0 || shares_vip(plan, host, other) ||
            (host_has_source(plan, host) && host_has_source(plan, other)))
            return -1;
        ret = other->node;
    }
    return ret;
}

static bool is_free(const struct plan *plan, const char *name)
{
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (plan->nodes[i].name != NULL && strcmp(plan->nodes[i].name, name) == 0)
            return false;
    }
    return name[0] != '\0';
}

static void name_node(struct plan *plan, const struct host *host)
{
    struct plan_node *node = &plan->nodes[host->node];
    const char *name;

    for (unsigned i = 0; node->name == NULL && (name = naming_next(plan, host, i)) != NULL; i++) {
        if (is_free(plan, name))
            node->name = name;
    }
}

/* Finds the node of each file; one without an instance belongs to all. */
static void place_hosts(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        struct host *host = &plan->hosts[i];
        const struct statement *instance = plan_next_section(host, "vrrp_instance", NULL);
        host->node = -1;
        if (instance == NULL)
            continue;
        int node = node_of_sources(plan, host);
        if (node < 0)
            node = node_of_parts(plan, host);
        host->node = node >= 0 ? node : node_add(plan);
        if (host->node < 0)
            continue;
        for (; instance != NULL; instance = plan_next_section(host, "vrrp_instance", instance)) {
            const char *source = source_of(plan, host, instance);
            if (source[0] != '\0')
                node_add_address(plan, host->node, source);
        }
        plan->nodes[host->node].has_file = true;
    }
}

static void name_nodes(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const int node = plan->hosts[i].node;
        if (node >= 0 && plan->nodes[node].name == NULL)
            name_node(plan, &plan->hosts[i]);
    }
}

/* Is `address` a peer of one of the instances of that node? */
static bool is_peer_of(struct plan *plan, int node, const char *address)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        if (plan->hosts[i].node == node && host_has_peer(plan, &plan->hosts[i], NULL, address))
            return true;
    }
    return false;
}

/* A host that does not say its own address has the one that only the others name as a peer. */
static void find_source(struct plan *plan, int node)
{
    const char *found = NULL;
    struct value_address peer;
    struct member member;

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct statement *instance = NULL;
        while (plan->hosts[i].node != node &&
               (instance = plan_next_section(&plan->hosts[i], "vrrp_instance", instance))) {
            struct member_cursor cursor = {0};
            while (member_next(&cursor, instance, "unicast_peer", &member)) {
                if (!value_address(plan->pool, member.text, &peer) ||
                    node_of(plan, peer.text) >= 0 || is_peer_of(plan, node, peer.text) ||
                    (found != NULL && strcmp(found, peer.text) == 0))
                    continue;
                if (found != NULL)
                    return;
                found = pool_text(plan->pool, peer.text, strlen(peer.text));
            }
        }
    }
    if (found != NULL)
        node_add_address(plan, node, found);
}

/* Containers have one list for all hosts; a single address in it is the other one. */
static bool is_list_of_all(struct plan *plan, const struct host *host)
{
    const struct statement *instance = plan_next_section(host, "vrrp_instance", NULL);
    struct member_cursor cursor = {0};
    struct member member;
    unsigned count = 0;

    while (member_next(&cursor, instance, "unicast_peer", &member))
        count++;
    return host->is_container && count > 1 && plan->node_count == 1;
}

/* Of a file that is this host's own: the address of the interface that VRRP uses. */
static void ask_host(struct plan *plan, int node)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *host = &plan->hosts[i];
        const struct statement *instance = plan_next_section(host, "vrrp_instance", NULL);
        const char *interface = instance != NULL ? value_text(instance, "interface") : NULL;
        const char *address = NULL;
        if (host->node != node || host->id[0] != '\0' || interface == NULL ||
            !local_is_own(host->file))
            continue;
        for (unsigned n = 0; (address = local_address(plan->pool, interface, n)) != NULL; n++) {
            if (host_has_vip(plan, host, address) || node_of(plan, address) >= 0)
                continue;
            node_add_address(plan, node, address);
            return;
        }
    }
}

/* Does a peer of that node stand in the list of every other host, too? */
static bool is_in_every_list(struct plan *plan, int node, const char *address)
{
    unsigned others = 0;

    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((int)i == node || !plan->nodes[i].has_file)
            continue;
        if (!is_peer_of(plan, (int)i, address))
            return false;
        others++;
    }
    return others > 0;
}

/* Some have one list for all hosts, themselves included: then each host has one address of it. */
static void guess_source(struct plan *plan, int node)
{
    struct value_address peer;
    struct member member;

    for (unsigned i = 0; i < plan->host_count; i++) {
        struct member_cursor cursor = {0};
        const struct statement *instance =
            plan->hosts[i].node == node ? plan_next_section(&plan->hosts[i], "vrrp_instance", NULL)
                                        : NULL;
        while (instance != NULL && member_next(&cursor, instance, "unicast_peer", &member)) {
            if (!value_address(plan->pool, member.text, &peer) || node_of(plan, peer.text) >= 0 ||
                !(is_in_every_list(plan, node, peer.text) || is_list_of_all(plan, &plan->hosts[i])))
                continue;
            node_add_address(plan, node, peer.text);
            note_add(plan->notes,
                     &(struct note){.weight = NOTE_LOOK,
                                    .place = member.statement->place,
                                    .subject = &plan->nodes[node]},
                     "unicast_peer %s: the files do not say which host has which address; this one "
                     "may be another's",
                     peer.text);
            return;
        }
    }
}

/*
 * The peers of an instance that are no node yet. Those of a second instance in another network are
 * the same hosts in the same order, if they are equally many.
 */
static void add_peers(struct plan *plan, const struct statement *instance, int peers[static 1],
                      unsigned *ret_count)
{
    const bool is_first = *ret_count == 0;
    struct member_cursor cursor = {0};
    struct value_address peer;
    struct member member;

    for (unsigned i = 0; member_next(&cursor, instance, "unicast_peer", &member); i++) {
        if (!value_address(plan->pool, member.text, &peer) || value_is_link_local(&peer)) {
            note_add(plan->notes,
                     &(struct note){.weight = NOTE_LOOK, .place = member.statement->place},
                     "unicast_peer %.80s: is no address; write a section node for that host",
                     member.text);
            continue;
        }
        int node = node_of(plan, peer.text);
        if (node < 0 && !is_first && i < *ret_count)
            node = peers[i];
        if (node < 0)
            node = node_add(plan);
        if (node < 0)
            return;
        node_add_address(plan, node, peer.text);
        if (is_first && i < CONF_NODES_MAX)
            peers[(*ret_count)++] = node;
    }
}

static void add_all_peers(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct statement *instance = NULL;
        int peers[CONF_NODES_MAX];
        unsigned count = 0;
        while ((instance = plan_next_section(&plan->hosts[i], "vrrp_instance", instance)) != NULL)
            add_peers(plan, instance, peers, &count);
    }
}

/* A name for a node that has none yet. */
static void complete_name(struct plan *plan, unsigned index)
{
    struct plan_node *node = &plan->nodes[index];

    if (node->name == NULL && node->address_count > 0)
        node->name = plan_name(plan->pool, node->addresses[0]);
    for (unsigned i = index + 1; node->name == NULL; i++) {
        const char *name = pool_format(plan->pool, "node-%u", i);
        node->name = is_free(plan, name) || plan->pool->is_full ? name : NULL;
    }
}

/* An address that stands in none of the files either. */
static const char *unknown_address(struct plan *plan)
{
    for (unsigned number = UNKNOWN_FIRST;; number++) {
        const char *ret = pool_format(plan->pool, UNKNOWN_ADDRESS, number);
        bool is_used = node_of(plan, ret) >= 0;
        for (unsigned i = 0; i < plan->host_count; i++)
            is_used |= host_has_vip(plan, &plan->hosts[i], ret);
        if (!is_used || number == 254)
            return ret;
    }
}

/* A placeholder for an address that is in no file, and a note on what is to be completed. */
static void complete(struct plan *plan, unsigned index)
{
    struct plan_node *node = &plan->nodes[index];
    const struct note what = {.weight = NOTE_LOOK, .subject = node};
    const bool has_address = node->address_count > 0;

    complete_name(plan, index);
    node->is_unknown = !has_address;
    if (!has_address)
        node_add_address(plan, (int)index, unknown_address(plan));
    if (!node->has_file && has_address)
        note_add(plan->notes, &what,
                 "node %s: its priority is in its own keepalived.conf: name that file, too, or "
                 "write the number here",
                 node->name);
    else if (!node->has_file)
        note_add(plan->notes, &what,
                 "node %s: stands for the other host: name its keepalived.conf, too, and write its "
                 "address in the place of %s; for more hosts add more lines",
                 node->name, node->addresses[0]);
    else if (!has_address)
        note_add(plan->notes, &what,
                 "node %s: the file does not say the address of its host: write it in the place of "
                 "%s ('ip -br address' shows it there)",
                 node->name, node->addresses[0]);
}

void plan_nodes(struct plan *plan)
{
    place_hosts(plan);
    name_nodes(plan);
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (plan->nodes[i].address_count == 0)
            ask_host(plan, (int)i);
        if (plan->nodes[i].address_count == 0)
            find_source(plan, (int)i);
    }
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (plan->nodes[i].address_count == 0)
            guess_source(plan, (int)i);
    }
    add_all_peers(plan);
    if (plan->node_count == 1)
        (void)node_add(plan);
    for (unsigned i = 0; i < plan->node_count; i++)
        complete(plan, i);
}
