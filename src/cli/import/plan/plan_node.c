// SPDX-License-Identifier: MIT
/*
 * Assigns the files to nodes. The result is a closed cluster if the files describe one fully:
 * unicast, with a file for every peer. Otherwise it is open, and `join` lists the known addresses.
 */
#include "plan/steps.h"

#include "common/array.h"

#include <string.h>

/* Strips generic words, such as "keepalived" and "conf", from both ends of a path component. */
static const char *strip_generic_words(struct plan *plan, const char *part, size_t length)
{
    static const char *const common[] = {"keepalived", "etc", "conf", "cfg", "-", "_", "."};
    size_t before = 0;

    while (before != length) {
        before = length;
        for (size_t i = 0; i < ARRAY_SIZE(common); i++) {
            const size_t size = strlen(common[i]);
            if (length >= size && strncmp(part, common[i], size) == 0) {
                part += size;
                length -= size;
            }
            if (length >= size && memcmp(part + length - size, common[i], size) == 0)
                length -= size;
        }
    }
    return plan_name(plan->arena, arena_text(plan->arena, part, length));
}

/* Derives a host name from the last path component that is not generic. */
static const char *name_of_file(struct plan *plan, const char *file)
{
    const char *ret = "";

    /* A path such as /dev/fd/63, from process substitution, contains no useful name. */
    if (strncmp(file, "/dev/", strlen("/dev/")) == 0)
        return ret;
    for (size_t end = strlen(file); end > 0 && ret[0] == '\0';) {
        size_t begin = end;
        while (begin > 0 && file[begin - 1] != '/')
            begin--;
        ret = strip_generic_words(plan, file + begin, end - begin);
        end = begin > 0 ? begin - 1 : 0;
    }
    return ret;
}

/* Returns the host's router_id, or "" if it is missing, a template, or copied from a sample. */
static const char *router_id_of(struct plan *plan, const struct host *host)
{
    const char *id = nullptr;

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *one = &plan->hosts[i];
        /* global_defs and the instances may be in separate files. */
        const bool is_ours = one == host || (one->node < 0 && plan->node_count == 1);
        if (is_ours && one->globals.router_id != nullptr)
            id = one->globals.router_id;
    }
    return id != nullptr && strncmp(id, "LVS", 3) != 0 && !value_is_template(id)
               ? plan_name(plan->arena, id)
               : "";
}

/* Returns true if the host's file describes no other node. */
static bool is_alone_in_file(const struct plan *plan, const struct host *host)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *other = &plan->hosts[i];
        if (other != host && other->node != host->node && strcmp(other->file, host->file) == 0)
            return false;
    }
    return true;
}

static void node_add_address(struct plan *plan, int node, const char *address)
{
    struct plan_node *one = &plan->nodes[node];

    if (plan_find_node(plan, address) < 0 && one->address_count < CONF_PATHS_MAX)
        one->addresses[one->address_count++] = arena_text(plan->arena, address, strlen(address));
}

static bool has_address(const struct member *members, const char *address)
{
    for (const struct member *member = members; member != nullptr; member = member->next)
        if (member->is_address && strcmp(member->value.text, address) == 0)
            return true;
    return false;
}

/* Returns true if one of the host's instances before `end` lists `address` as a peer. If `end` is
 * nullptr, searches all instances. */
static bool host_has_peer(const struct host *host, const struct instance *end, const char *address)
{
    for (const struct instance *one = host->instances; one != end; one = one->next)
        if (has_address(one->peers, address))
            return true;
    return false;
}

/* Returns the source address of an instance, or "". An address that an earlier instance lists as a
 * peer is ignored, because the section was evidently copied from that peer. */
static const char *source_of(struct plan *plan, const struct host *host,
                             const struct instance *instance)
{
    const char *const texts[] = {instance->unicast_source, instance->multicast_source};
    struct value_address address;

    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        const char *text = texts[i];
        if (text != nullptr && value_address(plan->arena, text, &address) &&
            !conf_address_is_link_local_v6(&address.ip) &&
            !host_has_peer(host, instance, address.text))
            return arena_text(plan->arena, address.text, strlen(address.text));
    }
    return "";
}

/* Returns the node that already has one of the host's source addresses, or -1. */
static int node_of_sources(struct plan *plan, const struct host *host)
{
    for (const struct instance *instance = host->instances; instance != nullptr;
         instance = instance->next) {
        const int node = plan_find_node(plan, source_of(plan, host, instance));
        if (node >= 0)
            return node;
    }
    return -1;
}

/* Returns true if the two files share an instance name or a VIP. That indicates two hosts, rather
 * than two parts of one host's configuration. */
static bool shares_vip(const struct host *a, const struct host *b)
{
    for (const struct instance *one = a->instances; one != nullptr; one = one->next) {
        for (const struct instance *other = b->instances; other != nullptr; other = other->next) {
            if (strcmp(one->unit.name, other->unit.name) == 0)
                return true;
            for (const struct member *vip = one->addresses; vip != nullptr; vip = vip->next)
                if (vip->is_address && has_address(other->addresses, vip->value.text))
                    return true;
        }
    }
    return false;
}

static bool host_has_source(struct plan *plan, const struct host *host)
{
    for (const struct instance *instance = host->instances; instance != nullptr;
         instance = instance->next)
        if (source_of(plan, host, instance)[0] != '\0')
            return true;
    return false;
}

/* If this file and an earlier one are parts of one host's configuration, returns that host's node.
 * Otherwise returns -1. */
static int node_of_split_file(struct plan *plan, const struct host *host)
{
    int ret = -1;

    for (const struct host *other = plan->hosts; other < host; other++) {
        if (other->node < 0)
            continue;
        if (strcmp(other->file, host->file) == 0 || shares_vip(host, other) ||
            (host_has_source(plan, host) && host_has_source(plan, other)))
            return -1;
        ret = other->node;
    }
    return ret;
}

static bool is_name_free(const struct plan *plan, const char *name)
{
    for (unsigned i = 0; i < plan->node_count; i++)
        if (plan->nodes[i].name != nullptr && strcmp(plan->nodes[i].name, name) == 0)
            return false;
    return name[0] != '\0';
}

/* Gives the host's node the best name that is available and not in use, if there is one. */
static void name_node(struct plan *plan, const struct host *host)
{
    struct plan_node *node = &plan->nodes[host->node];
    const char *const names[] = {
        plan_name(plan->arena, host->id),
        router_id_of(plan, host),
        host->is_local ? plan_name(plan->arena, local_name(plan->arena)) : "",
        plan->node_count > 1 && is_alone_in_file(plan, host) ? name_of_file(plan, host->file) : "",
    };

    for (size_t i = 0; node->name == nullptr && i < ARRAY_SIZE(names); i++)
        if (is_name_free(plan, names[i]))
            node->name = names[i];
}

/* Finds the node of each file. A file without an instance is shared by all nodes. */
static void assign_hosts(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        struct host *host = &plan->hosts[i];
        const struct instance *instance = host->instances;
        if (instance == nullptr)
            continue;
        int node = node_of_sources(plan, host);
        if (node < 0)
            node = node_of_split_file(plan, host);
        if (node < 0 && plan->node_count == NODES_MAX)
            continue;
        host->node = node >= 0 ? node : (int)plan->node_count++;
        for (; instance != nullptr; instance = instance->next) {
            const char *source = source_of(plan, host, instance);
            if (source[0] != '\0')
                node_add_address(plan, host->node, source);
        }
    }
}

/* Returns true if an instance of the node has `address` as a peer. */
static bool is_peer_of(struct plan *plan, int node, const char *address)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        if (plan->hosts[i].node == node && host_has_peer(&plan->hosts[i], nullptr, address))
            return true;
    return false;
}

/* Infers a node's address from the other nodes' peer lists. Succeeds if exactly one peer belongs to
 * no node yet and is missing from this node's own list. */
static void find_source(struct plan *plan, int node)
{
    const char *found = nullptr;

    for (unsigned i = 0; i < plan->host_count; i++) {
        if (plan->hosts[i].node == node)
            continue;
        for (const struct instance *instance = plan->hosts[i].instances; instance != nullptr;
             instance = instance->next) {
            for (const struct member *member = instance->peers; member != nullptr;
                 member = member->next) {
                if (!member->is_address || plan_find_node(plan, member->value.text) >= 0 ||
                    is_peer_of(plan, node, member->value.text) ||
                    (found != nullptr && strcmp(found, member->value.text) == 0))
                    continue;
                if (found != nullptr)
                    return;
                found = member->value.text;
            }
        }
    }
    if (found != nullptr)
        node_add_address(plan, node, found);
}

static void join_add(struct plan *plan, const char *address)
{
    if (value_is_among(plan->join, plan->join_count, address))
        return;
    if (plan->join_count < NODES_MAX)
        plan->join[plan->join_count++] = arena_text(plan->arena, address, strlen(address));
    else
        note_refuse(plan->notes, nullptr, "there are more than %d peers", NODES_MAX);
}

/* Adds an instance's peers to `join`. Returns true if it has peers, and all are known nodes. */
static bool add_peers_to_join(struct plan *plan, const struct instance *instance)
{
    unsigned known = 0, count = 0;

    for (const struct member *member = instance->peers; member != nullptr; member = member->next) {
        const struct note what = {.severity = NOTE_REVIEW, .place = member->statement->place};

        if (!member->is_address)
            note_add(plan->notes, &what,
                     "unicast_peer %.80s is not an address. If that host is on another link, add "
                     "it to join.",
                     member->text);
        else if (!conf_address_is_link_local_v6(&member->value.ip))
            join_add(plan, member->value.text);
        count++;
        known += plan_find_node(plan, member->value.text) >= 0 ? 1 : 0;
    }
    return count > 0 && known == count;
}

static void complete_name(struct plan *plan, unsigned index)
{
    struct plan_node *node = &plan->nodes[index];
    struct value_address address;

    if (node->name == nullptr && node->address_count > 0 && is_name_free(plan, node->addresses[0]))
        node->name = node->addresses[0];
    for (unsigned i = index + 1; node->name == nullptr; i++) {
        const char *name = arena_format(plan->arena, "node-%u", i);
        node->name = is_name_free(plan, name) || plan->arena->is_full ? name : nullptr;
    }
    /* A file may be named after its host's address: 10.5.0.1.conf. */
    if (node->address_count == 0 && !plan_is_per_host(plan) &&
        value_address(plan->arena, node->name, &address) &&
        !conf_address_is_link_local_v6(&address.ip))
        node_add_address(plan, (int)index, address.text);
}

/* Warns of nodes whose settings may not be applied. A node without an address is matched by host
 * name, and only @ID lines are a reliable source of host names. */
static void note_unknown_hosts(struct plan *plan)
{
    unsigned known = 0;

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *host = &plan->hosts[i];

        if (host->node >= 0 && plan->nodes[host->node].address_count == 0 && host->id[0] == '\0')
            note_add(
                plan->notes, REVIEW_OF(&plan->nodes[host->node]),
                "node %s: its settings apply only if that is its host name. Rename the node, or "
                "run 'vipgossip import' on each host.",
                plan->nodes[host->node].name);
    }
    for (unsigned i = 0; i < plan->node_count; i++)
        known += plan->nodes[i].address_count > 0 ? 1 : 0;
    for (unsigned i = 0; i < plan->join_count && known == plan->node_count; i++)
        if (plan_find_node(plan, plan->join[i]) < 0)
            note_add(
                plan->notes, &(struct note){.severity = NOTE_REVIEW},
                "unicast_peer %s: its file is missing, so it gets priority 100. Pass that file "
                "too, or run 'vipgossip import' on each host.",
                plan->join[i]);
}

void plan_nodes(struct plan *plan)
{
    assign_hosts(plan);
    for (unsigned i = 0; i < plan->host_count; i++)
        if (plan->hosts[i].node >= 0)
            name_node(plan, &plan->hosts[i]);
    bool is_closed = plan->node_count > 1;
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (plan->nodes[i].address_count == 0)
            find_source(plan, (int)i);
        complete_name(plan, i);
        is_closed &= plan->nodes[i].address_count > 0;
        for (unsigned j = 0; j < plan->nodes[i].address_count; j++)
            join_add(plan, plan->nodes[i].addresses[j]);
    }
    for (unsigned i = 0; i < plan->host_count; i++)
        for (const struct instance *instance = plan->hosts[i].instances; instance != nullptr;
             instance = instance->next)
            is_closed &= add_peers_to_join(plan, instance);
    if (is_closed)
        plan->join_count = 0;
    else if (!plan_is_per_host(plan))
        note_unknown_hosts(plan);
}
