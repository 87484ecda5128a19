// SPDX-License-Identifier: MIT
/* Rules that involve several keys or sections. They apply to a file and to the environment. */
#include "parse/steps.h"

#include "model/fail.h"
#include "model/typo.h"
#include "parse/pool.h"
#include "parse/route.h"
#include "parse/setting.h"
#include "parse/value.h"

#include "common/array.h"
#include "common/name.h"
#include "conf/pause.h"
#include "conf/routed.h"
#include "text/buffer.h"

#include <inttypes.h>
#include <string.h>

#define NEEDS_CLOSED \
    "requires a closed cluster; give every node a section with its address, and remove join"

/* Returns the line on which a VIP's key is set, or else the line of its section. */
static int key_line(const struct conf_draft *draft, int vip, const char *name)
{
    return draft->vip_key_line[vip][conf_keyword(CONF_SECTION_VIP, name) - conf_keywords];
}

static struct conf_place place_of(const struct conf_draft *draft, int line, const char *key,
                                  const char *variable)
{
    return (struct conf_place){draft->file, line, draft->file != nullptr ? key : variable,
                               draft->error};
}

static const char *variable_of(const struct conf_vip *vip)
{
    return vip->pool != 0 ? "VIPGOSSIP_POOL" : "VIPGOSSIP_VIRTUAL_IPS";
}

static struct conf_place place_of_vip(const struct conf_draft *draft, int index)
{
    const struct conf_vip *vip = &draft->conf.vips[index];
    return place_of(draft, draft->vip_line[index], vip->pool != 0 ? "pool" : "vip",
                    variable_of(vip));
}

/* Refuses `join = no`. As a host name, "no" would open the cluster, so it is
 * not safe to assume either an open or a closed cluster. */
static int fail_join_off(const struct conf_draft *draft)
{
    const bool is_file = draft->file != nullptr;
    const struct conf_place place = {draft->file, draft->join_off_line,
                                     is_file ? "join" : "VIPGOSSIP_JOIN", draft->error};
    return conf_fail(&place,
                     "cannot be turned off, because any entry opens the cluster; for a closed "
                     "cluster, remove this setting and %s",
                     is_file ? "give every node a section with its address"
                             : "list every node in VIPGOSSIP_PEERS");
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
    const struct conf_place environment = {nullptr, 0, "VIPGOSSIP_MODE", draft->error};
    for (int i = 0; i < conf->vip_count; i++) {
        const struct conf_place place = place_of_vip(draft, i);
        if (conf->vips[i].mode != CONF_QUORUM)
            continue;
        if (draft->file == nullptr)
            return conf_fail(&environment, "mode quorum requires a closed cluster; list every node "
                                           "in VIPGOSSIP_PEERS, and unset VIPGOSSIP_JOIN");
        return conf_fail(&place, "\"%s\": mode quorum " NEEDS_CLOSED,
                         conf_vip_section_name(conf, &conf->vips[i]));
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

/* Sets is_open, and refuses keys that do not apply to this kind of cluster (open or closed). */
static int check_membership(struct conf_draft *draft)
{
    draft->conf.is_open = conf_draft_is_open(draft);
    if (draft->conf.has_join_off && !draft->conf.is_open)
        return fail_join_off(draft);
    return draft->conf.is_open ? check_open(draft) : check_closed(draft);
}

static int parse_pause_tolerance(struct conf_draft *draft)
{
    struct conf *conf = &draft->conf;
    const struct conf_place *place = &draft->pause_tolerance.place;
    const char *text = draft->pause_tolerance.text;
    const struct conf_range range = {conf_pause_least_ns(conf->interval_ns), CONF_PAUSE_MAX_NS};
    if (place->key == nullptr ||
        conf_value_duration(place, text, range, &conf->pause_tolerance_ns) == 0)
        return 0;
    conf_fail_hide(draft->error, text);
    (void)buffer_append_or_mark(draft->error->text, sizeof(draft->error->text),
                                "; without this setting, 0.7 x interval is tolerated");
    return -1;
}

/* Datagrams identify nodes and VIPs by name_id(), so two names must not have the same id. */
static int check_name_pair(const struct conf_place *place, const char *name, const char *earlier)
{
    if (strcmp(name, earlier) == 0)
        return conf_fail(place, "\"%s\" is defined twice; names must be unique", name);
    if (name_id(name) == name_id(earlier))
        return conf_fail(place, "\"%s\" and \"%s\" have the same hash; rename one of them", name,
                         earlier);
    return 0;
}

static int check_names(const struct conf_draft *draft)
{
    const struct conf *conf = &draft->conf;
    for (int i = 0; i < conf->node_count; i++) {
        struct conf_place place = place_of(draft, draft->node_line[i], "node", "VIPGOSSIP_PEERS");
        for (int j = 0; j < i; j++)
            if (check_name_pair(&place, conf->nodes[i].name, conf->nodes[j].name) < 0)
                return -1;
    }
    for (int i = 0; i < conf->vip_count; i++) {
        struct conf_place place = place_of_vip(draft, i);
        for (int j = 0; j < i; j++)
            if (check_name_pair(&place, conf->vips[i].name, conf->vips[j].name) < 0)
                return -1;
    }
    return 0;
}

/* Refuses an address that duplicates an earlier address of any node. */
static int check_node_address(const struct conf_draft *draft, int node, int path)
{
    const struct conf_node *nodes = draft->conf.nodes;
    const struct conf_address *address = &nodes[node].addresses[path];
    struct conf_place place =
        place_of(draft, draft->node_address_line[node][path], "address", "VIPGOSSIP_PEERS");
    for (int i = 0; i <= node; i++) {
        int path_end = i == node ? path : nodes[i].address_count;
        for (int j = 0; j < path_end; j++)
            if (conf_address_equal(address, &nodes[i].addresses[j]))
                return conf_fail(&place, "%s is already an address of node \"%s\"",
                                 CONF_ADDRESS_STRING(address), nodes[i].name);
    }
    return 0;
}

static int check_node_addresses(const struct conf_draft *draft)
{
    for (int node = 0; node < draft->conf.node_count; node++) {
        for (int path = 0; path < draft->conf.nodes[node].address_count; path++)
            if (check_node_address(draft, node, path) < 0)
                return -1;
    }
    return 0;
}

/* Returns true for a duplicate address. A link-local address may appear once per interface. */
static bool is_listed_before(const struct conf *conf, const struct conf_vip *vip, int address)
{
    const struct conf_address *wanted = &conf->addresses[address];
    for (const struct conf_vip *other = conf->vips; other <= vip; other++) {
        if (conf_address_is_link_local_v6(wanted) && strcmp(other->interface, vip->interface) != 0)
            continue;
        const int end = other == vip ? address : other->address_first + other->address_count;
        for (int i = other->address_first; i < end; i++)
            if (conf_address_equal(wanted, &conf->addresses[i]))
                return true;
    }
    return false;
}

/* Refuses an address that belongs to a node, or duplicates an earlier address of any VIP. */
static int check_vip_address(const struct conf_draft *draft, const struct conf_vip *vip,
                             int address)
{
    const struct conf *conf = &draft->conf;
    const struct conf_address *wanted = &conf->addresses[address];
    struct conf_place place =
        place_of(draft, draft->vip_address_line[address], "address", variable_of(vip));
    for (int node = 0; node < conf->node_count; node++)
        if (conf_node_has_address(&conf->nodes[node], wanted))
            return conf_fail(
                &place, "%s is an address of node \"%s\"; a VIP must not be a host's own address",
                CONF_ADDRESS_STRING(wanted), conf->nodes[node].name);
    if (!is_listed_before(conf, vip, address))
        return 0;
    return conf_fail(&place, "%s is listed twice; an address may appear only once%s",
                     CONF_ADDRESS_STRING(wanted),
                     conf_address_is_link_local_v6(wanted) ? " on each interface" : ", in one VIP");
}

static int check_vip_addresses(struct conf_draft *draft, int index)
{
    const struct conf_vip *vip = &draft->conf.vips[index];
    for (int j = 0; j < vip->address_count; j++)
        if (check_vip_address(draft, vip, vip->address_first + j) < 0)
            return -1;
    return 0;
}

/* Every interface has a route to fe80::/64, so the routing table cannot select the interface. */
static int check_link_local(struct conf_draft *draft, int index)
{
    const struct conf *conf = &draft->conf;
    const struct conf_vip *vip = &conf->vips[index];
    for (int j = 0; j < vip->address_count && vip->interface[0] == '\0'; j++) {
        int address = vip->address_first + j;
        struct conf_place place =
            place_of(draft, draft->vip_address_line[address], "address", variable_of(vip));
        if (conf_address_is_link_local_v6(&conf->addresses[address]))
            return conf_fail(&place, "%s is link-local; set the interface too",
                             CONF_ADDRESS_STRING(&conf->addresses[address]));
    }
    return 0;
}

static int check_candidates(struct conf_draft *draft, int index)
{
    struct conf_place place = place_of_vip(draft, index);
    if (draft->conf.vips[index].candidates == 0 && !draft->conf.is_open)
        return conf_fail(&place,
                         "\"%s\" has no candidate; at least one node must not be a "
                         "witness",
                         conf_vip_section_name(&draft->conf, &draft->conf.vips[index]));
    return 0;
}

/* A lease must span at least three heartbeats, so that it survives a lost one. */
static int check_lease(struct conf_draft *draft, int index)
{
    const struct conf *conf = &draft->conf;
    const struct conf_vip *vip = &conf->vips[index];
    struct conf_place place =
        place_of(draft, key_line(draft, index, "lease"), "lease", "VIPGOSSIP_MODE");
    if (vip->mode == CONF_QUORUM &&
        (vip->lease_ns < 3 * conf->interval_ns || vip->lease_ns > CONF_LEASE_MAX_NS))
        return conf_fail(
            &place,
            "%" PRIu64 "ms is out of range for \"%s\"; mode quorum requires 3 x interval (%" PRIu64
            "ms) to 10s, and the default is 4 x interval",
            vip->lease_ns / NS_PER_MS, conf_vip_section_name(conf, vip),
            3 * conf->interval_ns / NS_PER_MS);
    return 0;
}

/* In mode quorum, only the holder may serve, unless allow_two_servers is set. */
static int check_connections(struct conf_draft *draft, int index)
{
    struct conf_vip *vip = &draft->conf.vips[index];
    const int line = key_line(draft, index, "keep_connections");
    struct conf_place place =
        place_of(draft, line, "keep_connections", "VIPGOSSIP_KEEP_CONNECTIONS");
    if (vip->mode != CONF_QUORUM || vip->allow_two_servers)
        return 0;
    if (!vip->keep_connections_unset && vip->keep_connections_ns != 0)
        return conf_fail(
            &place,
            "the former holder of \"%s\" would keep serving its connections alongside the new "
            "holder, which mode quorum must prevent; remove this setting, or add "
            "allow_two_servers = true%s if the service tolerates two servers",
            conf_vip_section_name(&draft->conf, vip),
            draft->file != nullptr ? "" : " (in a configuration file)");
    vip->keep_connections_ns = 0;
    vip->keep_connections_unset = false;
    return 0;
}

static int check_routes(struct conf_draft *draft, int index)
{
    struct conf *conf = &draft->conf;
    const struct conf_vip *vip = &conf->vips[index];

    for (int i = vip->route_first; i < vip->route_first + vip->route_count; i++) {
        struct conf_route *route = &conf->routes[i];
        const struct conf_place place = place_of(draft, draft->route_line[i], "route", "route");

        if (conf_route_check(&place, conf, vip, route) < 0)
            return -1;
        for (int j = 0; j < i; j++)
            if (conf_route_is_same(&conf->routes[j], route))
                return conf_fail(&place,
                                 "there are two routes to %s with the same metric; give this one a "
                                 "different metric",
                                 CONF_NETWORK_STRING(&route->network));
    }
    return 0;
}

/* The VIPs of a group can stay together only if they have the same mode and candidates. */
static int check_group(struct conf_draft *draft, int vip)
{
    const struct conf_vip *b = &draft->conf.vips[vip];
    struct conf_place place = place_of(draft, key_line(draft, vip, "group"), "group", "group");
    for (const struct conf_vip *a = draft->conf.vips; a < b; a++) {
        if (b->group[0] == '\0' || strcmp(a->group, b->group) != 0)
            continue;
        if (conf_typo_is_off(b->group))
            return conf_fail(
                &place,
                "\"%s\" would be the name of a group, and keep \"%s\" and \"%s\" on one "
                "node; remove the key, or choose another name",
                b->group, a->name, b->name);
        if (a->mode != b->mode || a->candidates != b->candidates ||
            (draft->conf.is_open && a->is_restricted != b->is_restricted))
            return conf_fail(&place,
                             "\"%s\" and \"%s\" are in the same group; give them the same %s",
                             a->name, b->name, a->mode != b->mode ? "mode" : "nodes");
    }
    return 0;
}

/* A switch maps a MAC address to one port, so VIPs on a link that share one must move together. */
static bool macs_collide(const struct conf_vip *a, const struct conf_vip *b)
{
    return a->has_mac && b->has_mac && memcmp(a->mac, b->mac, sizeof(a->mac)) == 0 &&
           strcmp(a->interface, b->interface) == 0 &&
           (a->group[0] == '\0' || strcmp(a->group, b->group) != 0);
}

static int check_mac(struct conf_draft *draft, int index)
{
    const struct conf_vip *vips = draft->conf.vips;
    const struct conf_place place = {draft->file, key_line(draft, index, "mac"), "mac",
                                     draft->error};

    if (vips[index].has_mac && conf_is_routed(vips[index].interface))
        return conf_fail(&place, "\"%s\" is on lo, which uses no MAC address; remove this key",
                         vips[index].name);
    for (int j = 0; j < index; j++)
        if (macs_collide(&vips[j], &vips[index]))
            return conf_fail(&place,
                             "\"%s\" and \"%s\" have the same MAC address; give each its own, "
                             "put them in one group, or set different interfaces",
                             vips[j].name, vips[index].name);
    return 0;
}

/* Rules for each VIP, in the order in which their errors are reported. */
static int (*const vip_rules[])(struct conf_draft *draft, int index) = {
    check_link_local,  check_vip_addresses, check_candidates, check_lease,
    check_connections, check_routes,        check_mac,        check_group,
};

int conf_validate(struct conf_draft *draft)
{
    const struct conf_place place = {draft->file, 1, nullptr, draft->error};
    if (check_membership(draft) < 0 || parse_pause_tolerance(draft) < 0)
        return -1;
    if (draft->conf.vip_count == 0)
        return conf_fail(
            &place, "no VIP is defined; add a section vip \"NAME\" { address = ... }, or a pool");
    if (check_names(draft) < 0 || check_node_addresses(draft) < 0)
        return -1;
    for (size_t rule = 0; rule < ARRAY_SIZE(vip_rules); rule++) {
        for (int i = 0; i < draft->conf.vip_count; i++)
            if (vip_rules[rule](draft, i) < 0)
                return -1;
    }
    return conf_pool_validate_checks(draft);
}
