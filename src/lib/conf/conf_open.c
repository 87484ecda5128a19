// SPDX-License-Identifier: MIT
/* Reading the keys of an open cluster, and what such a cluster cannot have. */
#include "conf_internal.h"

#include "conf/routed.h"
#include "text/secret.h"

#include <string.h>
#include <sys/socket.h>

#define DAY_NS (24 * 60 * NS_PER_M)

#define NEEDS_CLOSED \
    "requires a closed cluster; give every node a section with its address, and remove join"

static bool lists_addresses(const struct conf *conf)
{
    for (int i = 0; i < conf->node_count; i++) {
        if (conf->nodes[i].address_count > 0)
            return true;
    }
    return false;
}

bool conf_draft_is_open(const struct conf_draft *draft)
{
    return !lists_addresses(&draft->conf) || draft->conf.join.count > 0;
}

/* No name has one, but the join token of a Docker Swarm has. */
static bool has_long_label(const char *text)
{
    for (; *text != '\0'; text += strspn(text, ".")) {
        if (strcspn(text, ".") > CONF_LABEL_MAX)
            return true;
        text += strcspn(text, ".");
    }
    return false;
}

/* The last label of a host name is no number (RFC 1123 2.1): such a text is a mistyped address. */
static bool is_dns_name(const char *text)
{
    static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                  "0123456789._-";
    const size_t length = strlen(text);
    return length > 0 && length <= CONF_HOST_MAX && strspn(text, allowed) == length &&
           strspn(text, "0123456789.") < length && text[0] != '.' && text[0] != '-' &&
           strstr(text, "..") == NULL && !conf_slip_is_mistyped_address(text) &&
           !has_long_label(text) && (strchr(text, '.') != NULL || !secret_is_in(text));
}

/* 1.0.0 took the word for a host name, and so opened the cluster. Neither reading is safe now. */
static int fail_join_off(const struct conf_draft *draft)
{
    const bool is_file = draft->file != NULL;
    const struct conf_place place = {draft->file, draft->join_off_line,
                                     is_file ? "join" : "VIPGOSSIP_JOIN", draft->error};
    return conf_fail(&place,
                     "cannot be turned off, because any entry opens the cluster; for a closed "
                     "cluster, remove this setting and %s",
                     is_file ? "give every node a section with its address"
                             : "list every node in VIPGOSSIP_PEERS");
}

int conf_set_join(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf *conf = &target->draft->conf;
    struct conf_address address;
    if (conf->join.count == CONF_JOIN_MAX)
        return conf_fail(place, "too many entries at \"%.64s\"; the limit is %d", text,
                         CONF_JOIN_MAX);
    if (conf_slip_is_off(text)) {
        target->draft->join_off_line = place->line;
        conf->has_join_off = true;
        return 0;
    }
    if (conf_address_parse(text, &address)) {
        if (conf_value_node_address(place, text, &address) < 0)
            return -1;
    } else if (!is_dns_name(text)) {
        return conf_fail(place,
                         "\"%.64s\" is neither an address nor a DNS name; write one without "
                         "prefix or port, such as \"192.168.4.1\" or \"lb1.example.org\"",
                         text);
    }
    return conf_words_add(conf, place, &conf->join, text);
}

int conf_set_heartbeat_interface(struct conf_target *target, const struct conf_place *place,
                                 const char *text)
{
    struct conf *conf = &target->draft->conf;
    char name[16];
    if (conf->heartbeat_interfaces.count == CONF_PATHS_MAX)
        return conf_fail(place, "too many entries at \"%.64s\"; the limit is %d", text,
                         CONF_PATHS_MAX);
    if (conf_value_interface(place, text, name) < 0)
        return -1;
    if (conf_is_routed(name))
        return conf_fail(place, "lo reaches no other node; name the interface that does");
    target->draft->heartbeat_interface_line = place->line;
    return conf_words_add(conf, place, &conf->heartbeat_interfaces, name);
}

int conf_set_forget_after(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    return conf_value_duration(place, text, (struct conf_range){NS_PER_S, 365 * DAY_NS},
                               &target->draft->conf.forget_after_ns);
}

int conf_set_min_nodes(struct conf_target *target, const struct conf_place *place, const char *text)
{
    uint64_t count;
    if (conf_value_number(place, text, (struct conf_range){1, CONF_NODES_MAX}, &count) < 0)
        return -1;
    target->draft->conf.min_nodes = (uint8_t)count;
    return 0;
}

int conf_value_priority(const struct conf_place *place, const char *text, uint8_t *ret)
{
    uint64_t priority;
    if (conf_value_number(place, text, (struct conf_range){1, 255}, &priority) < 0)
        return -1;
    *ret = (uint8_t)priority;
    return 0;
}

int conf_set_own_priority(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    return conf_value_priority(place, text, &target->draft->conf.own_priority);
}

int conf_set_vip_own_priority(struct conf_target *target, const struct conf_place *place,
                              const char *text)
{
    return conf_value_priority(place, text, &target->draft->conf.vips[target->vip].own_priority);
}

int conf_node_end(struct conf_target *target, const struct conf_place *place)
{
    target->draft->node_end_line[target->node] = place->line;
    return 0;
}

int conf_node_named(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    int node =
        conf_draft_is_open(draft) ? conf_node_index(conf, name) : conf_node_called(conf, name);
    if (node >= 0)
        return node;
    if (!conf_draft_is_open(draft))
        return conf_fail_node(place, conf, name);
    if (strcasecmp(name, "all") == 0 || strcasecmp(name, "any") == 0)
        return conf_fail(place,
                         "\"%s\" would be read as a host name; name each node, or remove this "
                         "setting",
                         name);
    node = conf_node_add(draft, place, name);
    for (int i = 0; node >= 0 && i < conf->vip_count; i++) {
        if (!conf->vips[i].is_restricted)
            conf->vips[i].candidates |= UINT64_C(1) << node;
    }
    return node;
}

static int check_closed(const struct conf_draft *draft)
{
    for (int i = 0; i < draft->conf.node_count; i++) {
        const struct conf_place place = {draft->file, draft->node_end_line[i], "node",
                                         draft->error};
        if (draft->conf.nodes[i].address_count == 0)
            return conf_fail(&place,
                             "section \"%s\" ends here without address = \"192.168.4.1\"; give an "
                             "address to every node or to none, or set join",
                             draft->conf.nodes[i].name);
    }
    if (draft->conf.heartbeat_interfaces.count > 0)
        return conf_fail(&(struct conf_place){draft->file, draft->heartbeat_interface_line,
                                              "heartbeat_interface", draft->error},
                         "a closed cluster uses the addresses of its nodes; remove this key, and "
                         "give each node its address on that interface");
    return 0;
}

static int check_open(const struct conf_draft *draft)
{
    const struct conf *conf = &draft->conf;
    const struct conf_place environment = {NULL, 0, "VIPGOSSIP_MODE", draft->error};
    for (int i = 0; i < conf->vip_count; i++) {
        const struct conf_place place = {draft->file, draft->vip_line[i], "vip", draft->error};
        if (conf->vips[i].mode != CONF_QUORUM)
            continue;
        if (draft->file == NULL)
            return conf_fail(&environment, "mode quorum requires a closed cluster; list every node "
                                           "in VIPGOSSIP_PEERS, and unset VIPGOSSIP_JOIN");
        return conf_fail(&place, "\"%s\": mode quorum " NEEDS_CLOSED, conf->vips[i].name);
    }
    for (int i = 0; i < conf->node_count; i++) {
        const struct conf_place place = {draft->file, draft->node_line[i], "node", draft->error};
        if (conf->nodes[i].has_public_key)
            return conf_fail(&place, "\"%s\": public_key " NEEDS_CLOSED, conf->nodes[i].name);
    }
    if (conf->node_key_file[0] != '\0')
        return conf_fail(&(struct conf_place){draft->file, 1, "node_key_file", draft->error},
                         "applies only with public_key, which " NEEDS_CLOSED);
    return 0;
}

int conf_open_check(struct conf_draft *draft)
{
    draft->conf.is_open = conf_draft_is_open(draft);
    if (draft->conf.has_join_off && !draft->conf.is_open)
        return fail_join_off(draft);
    return draft->conf.is_open ? check_open(draft) : check_closed(draft);
}

void conf_open_finish(struct conf *conf)
{
    const unsigned count = conf->node_count;
    for (unsigned i = 0; i < count; i++) {
        memcpy(conf->settings[i].name, conf->nodes[i].name, sizeof(conf->settings[i].name));
        conf->settings[i].witness = conf->nodes[i].witness;
    }
    conf->settings_count = (uint8_t)count;
    for (unsigned i = 0; i < conf->vip_count; i++) {
        conf->vips[i].named_candidates = conf->vips[i].candidates;
        conf->vips[i].candidates = 0;
        memset(conf->vips[i].priority, 0, sizeof(conf->vips[i].priority));
    }
    conf->node_count = 0;
    for (unsigned i = 0; i < count; i++) {
        const struct conf_node node = conf->nodes[i];
        conf->nodes[i] = (struct conf_node){.address_count = 0};
        if (node.address_count > 0)
            (void)conf_members_add(conf, &node);
    }
}

static bool is_valid_address(const struct conf_place *place, const struct conf_address *address)
{
    struct conf_address read;
    char text[CONF_ADDRESS_TEXT];
    return (address->family == AF_INET || address->family == AF_INET6) &&
           conf_value_node_address(place, conf_address_text(address, false, text), &read) == 0 &&
           memcmp(&read, address, sizeof(read)) == 0;
}

bool conf_members_are_valid(const struct conf_members *members)
{
    struct conf_error unused;
    const struct conf_place place = {.error = &unused};
    bool is_valid = members->count < CONF_NODES_MAX;
    for (unsigned i = 0; is_valid && i < members->count; i++) {
        const struct conf_member *member = &members->items[i];
        char name[sizeof(member->name)];
        is_valid = memchr(member->name, '\0', sizeof(member->name)) != NULL &&
                   conf_value_name(&place, member->name, name) == 0 && member->priority != 0 &&
                   member->address_count >= 1 && member->address_count <= CONF_PATHS_MAX;
        for (unsigned path = 0; is_valid && path < member->address_count; path++)
            is_valid = is_valid_address(&place, &member->addresses[path]);
    }
    return is_valid;
}
