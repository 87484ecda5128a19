// SPDX-License-Identifier: MIT
/*
 * What may stand in which section: the tables, and one function per key that checks a value and
 * puts it where it belongs. The environment uses the same functions.
 */
#include "conf_grammar.h"

#include "log/log.h"

#include <string.h>

#define CONTROL_SOCKET_MAX 107 /* sun_path of sockaddr_un, without the NUL */

static const struct conf_range port_range = {1, 65535};
static const struct conf_range interval_range = {10 * NS_PER_MS, 10 * NS_PER_S};
static const struct conf_range preempt_delay_range = {0, 60 * NS_PER_M};
static const struct conf_range kernel_lease_range = {1 * NS_PER_S, 60 * NS_PER_M};
static const struct conf_range lease_range = {30 * NS_PER_MS, CONF_LEASE_MAX_NS};
static const struct conf_range keep_connections_range = {0, 24 * 60 * NS_PER_M};
static const struct conf_range announce_refresh_range = {1 * NS_PER_S, 60 * NS_PER_M};

static conf_setter set_cluster, set_key_file, set_node_key_file, set_port, set_interval,
    set_control_socket, set_state_dir, set_fail_open, set_realtime, set_log_level;
static conf_setter set_node_address, set_node_priority, set_node_witness, set_node_public_key;
static conf_setter set_vip_address, set_vip_interface, set_vip_mode, set_vip_preempt,
    set_vip_preempt_delay, set_vip_preempt_equal, set_vip_lease, set_vip_kernel_lease,
    set_vip_announce_refresh, set_vip_keep_connections, set_vip_allow_two_servers, set_vip_tickle,
    set_vip_group, set_vip_fail_open, set_vip_source, set_vip_route, set_vip_nodes,
    set_vip_node_priority;

const struct conf_keyword conf_keywords_top[] = {
    {"cluster", false, set_cluster},             /* the name that all nodes share; required */
    {"key_file", false, set_key_file},           /* the cluster key */
    {"node_key_file", false, set_node_key_file}, /* this node's own key, with public_key */
    {"join", true, conf_set_join},               /* where to look for the cluster */
    {"heartbeat_interface", true, conf_set_heartbeat_interface}, /* and on which links */
    {"priority", false, conf_set_own_priority},                  /* of this node */
    {"forget_after", false, conf_set_forget_after}, /* a node that joined and is gone */
    {"min_nodes", false, conf_set_min_nodes},       /* fewer live nodes are a warning */
    {"port", false, set_port},                      /* UDP, the same on every node */
    {"interval", false, set_interval},              /* T: heartbeat of a holder */
    {"control_socket", false, set_control_socket},  /* what the tool connects to */
    {"state_dir", false, set_state_dir},            /* for what has to outlive a restart */
    {"fail_open", false, set_fail_open},            /* unhealthy and drained nodes may hold, last */
    {"hook", true, conf_set_hook},                  /* a program that is told of every change */
    {"hook_timeout", false, conf_set_hook_timeout}, /* how long it may take */
    {"realtime", false, set_realtime},              /* real-time priority, keeper and engine */
    {"log_level", false, set_log_level},            /* the least grave level that is logged */
    {NULL, false, NULL},
};

const struct conf_keyword conf_keywords_node[] = {
    {"address", true, set_node_address},        /* where it listens; each is a path */
    {"priority", false, set_node_priority},     /* the highest one alive holds */
    {"witness", false, set_node_witness},       /* votes and relays, never holds */
    {"public_key", false, set_node_public_key}, /* in place of the one that the cluster key gives */
    {NULL, false, NULL},
};

const struct conf_keyword conf_keywords_vip[] = {
    {"address", true, set_vip_address},              /* they move together; required */
    {"interface", false, set_vip_interface},         /* in place of the one the route names */
    {"mode", false, set_vip_mode},                   /* how many votes a holder needs */
    {"preempt", false, set_vip_preempt},             /* a better node takes it from a holder */
    {"preempt_delay", false, set_vip_preempt_delay}, /* and how long after it came */
    {"fail_open", false, set_vip_fail_open},         /* in place of that of the top level */
    {"preempt_equal", false, set_vip_preempt_equal}, /* also one of equal priority */
    {"lease", false, set_vip_lease},                 /* how long a vote is good, in mode quorum */
    {"kernel_lease", false, set_vip_kernel_lease},   /* lifetime of the address in the kernel */
    {"announce_refresh", false, set_vip_announce_refresh},   /* time between announcements */
    {"keep_connections", false, set_vip_keep_connections},   /* by a former holder, so long */
    {"allow_two_servers", false, set_vip_allow_two_servers}, /* the same in mode quorum */
    {"tickle", false, set_vip_tickle},       /* clients of a dead holder are reset */
    {"source", false, set_vip_source},       /* what the host sends comes from it */
    {"mac", false, conf_set_vip_mac},        /* moves with the VIP */
    {"route", true, set_vip_route},          /* there while the VIP is held */
    {"service", true, conf_set_vip_service}, /* systemd units that run there */
    {"service_stop_timeout", false, conf_set_vip_stop_timeout}, /* waited for in mode quorum */
    {"group", false, set_vip_group},                            /* VIPs of one are on one node */
    {"priority", false, conf_set_vip_own_priority},             /* of this node on this VIP */
    {"nodes", true, set_vip_nodes},                             /* only these are candidates */
    {NULL, false, NULL},
};

const struct conf_keyword conf_keywords_vip_node[] = {
    {"priority", false, set_vip_node_priority}, /* of that node on this VIP; required */
    {NULL, false, NULL},
};

static int begin_node(struct conf_target *target, const struct conf_place *place, const char *name);
static int begin_vip(struct conf_target *target, const struct conf_place *place, const char *name);
static int begin_vip_node(struct conf_target *target, const struct conf_place *place,
                          const char *name);
static int begin_check(struct conf_target *target, const struct conf_place *place,
                       const char *name);

static const struct conf_section section_node = {
    .name = "node",
    .keys = conf_keywords_node,
    .inner = (const struct conf_section *const[]){NULL},
    .begin = begin_node,
    .end = conf_node_end,
};
const struct conf_section conf_section_vip_node = {
    .name = "node",
    .keys = conf_keywords_vip_node,
    .inner = (const struct conf_section *const[]){NULL},
    .required = "priority",
    .example = "100",
    .begin = begin_vip_node,
};
static const struct conf_section section_notify = {
    .name = "notify",
    .keys = conf_keywords_notify,
    .inner = (const struct conf_section *const[]){NULL},
    .required = "exec",
    .example = "{\"/PATH\", \"ARGUMENT\"}",
    .begin = conf_notify_begin,
};
const struct conf_section conf_section_vip = {
    .name = "vip",
    .keys = conf_keywords_vip,
    .inner = (const struct conf_section *const[]){&conf_section_vip_node, &section_notify, NULL},
    .required = "address",
    .example = "\"192.168.4.3\"",
    .begin = begin_vip,
};
static const struct conf_section section_check = {
    .name = "check",
    .keys = conf_keywords_check,
    .inner = (const struct conf_section *const[]){NULL},
    .begin = begin_check,
    .end = conf_check_end,
};
const struct conf_section conf_section_top = {
    .keys = conf_keywords_top,
    .inner = (const struct conf_section *const[]){&section_node, &conf_section_vip, &section_check,
                                                  NULL},
    .required = "cluster",
    .example = "\"NAME\"",
};
const struct conf_section *const conf_sections[] = {
    &conf_section_top, &section_node, &conf_section_vip, &conf_section_vip_node, &section_notify,
    &section_check,    NULL};

const struct conf_keyword *conf_keyword_find(const struct conf_section *section,
                                             const struct conf_token *name)
{
    for (const struct conf_keyword *key = section->keys; key->name != NULL; key++) {
        if (strlen(key->name) == name->length && memcmp(key->name, name->begin, name->length) == 0)
            return key;
    }
    return NULL;
}

const struct conf_section *conf_section_find(const struct conf_section *section,
                                             const struct conf_token *name)
{
    for (const struct conf_section *const *inner = section->inner; *inner != NULL; inner++) {
        if (strlen((*inner)->name) == name->length &&
            memcmp((*inner)->name, name->begin, name->length) == 0)
            return *inner;
    }
    return NULL;
}

int conf_vip_add(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    if (conf->vip_count == CONF_VIPS_MAX)
        return conf_fail(place, "too many VIPs; the limit is %d", CONF_VIPS_MAX);
    struct conf_vip *vip = &conf->vips[conf->vip_count];
    if (conf_value_name(place, name, vip->name) < 0)
        return -1;
    vip->address_first = conf->address_count;
    vip->route_first = conf->route_count;
    vip->mode = CONF_AVAILABLE;
    vip->preempt = true;
    vip->preempt_equal = !conf_draft_is_open(draft); /* a node that joins moves nothing */
    vip->fail_open = conf->fail_open;
    vip->lease_ns = 4 * conf->interval_ns;
    vip->kernel_lease_s = 2;
    vip->announce_refresh_ns = 60 * NS_PER_S;
    vip->keep_connections_ns = keep_connections_range.max;
    vip->keep_only_on_drain = true;
    vip->service_stop_timeout_ns = 30 * NS_PER_S;
    for (int i = 0; i < conf->node_count; i++) {
        if (!conf->nodes[i].witness)
            vip->candidates |= UINT64_C(1) << i;
    }
    draft->vip_line[conf->vip_count] = place->line;
    draft->vip_lease_line[conf->vip_count] = place->line;
    return conf->vip_count++;
}

static int begin_node(struct conf_target *target, const struct conf_place *place, const char *name)
{
    *target = (struct conf_target){.draft = target->draft};
    target->node = conf_node_add(target->draft, place, name);
    return target->node < 0 ? -1 : 0;
}

static int begin_vip(struct conf_target *target, const struct conf_place *place, const char *name)
{
    *target = (struct conf_target){.draft = target->draft};
    target->vip = conf_vip_add(target->draft, place, name);
    return target->vip < 0 ? -1 : 0;
}

static int begin_vip_node(struct conf_target *target, const struct conf_place *place,
                          const char *name)
{
    target->node = conf_node_named(target->draft, place, name);
    if (target->node < 0)
        return -1;
    const uint64_t bit = UINT64_C(1) << target->node;
    if ((target->node_sections & bit) != 0)
        return conf_fail(place, "\"%s\" is defined twice; names must be unique", name);
    target->node_sections |= bit;
    return 0;
}

static int begin_check(struct conf_target *target, const struct conf_place *place, const char *name)
{
    *target = (struct conf_target){.draft = target->draft};
    target->check = conf_check_add(target->draft, place, name);
    return target->check < 0 ? -1 : 0;
}

static int set_cluster(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return conf_value_name(place, text, target->draft->conf.cluster);
}

static int set_key_file(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    return conf_value_path(place, text, CONF_PATH_MAX, target->draft->conf.key_file);
}

static int set_node_key_file(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    return conf_value_path(place, text, CONF_PATH_MAX, target->draft->conf.node_key_file);
}

static int set_port(struct conf_target *target, const struct conf_place *place, const char *text)
{
    uint64_t port;
    if (conf_value_number(place, text, port_range, &port) < 0)
        return -1;
    target->draft->conf.port = (uint16_t)port;
    return 0;
}

static int set_interval(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    return conf_value_duration(place, text, interval_range, &target->draft->conf.interval_ns);
}

static int set_control_socket(struct conf_target *target, const struct conf_place *place,
                              const char *text)
{
    return conf_value_path(place, text, CONTROL_SOCKET_MAX, target->draft->conf.control_socket);
}

static int set_state_dir(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    return conf_value_path(place, text, CONF_PATH_MAX, target->draft->conf.state_dir);
}

static int set_fail_open(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.fail_open);
}

static int set_realtime(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.realtime);
}

static int set_log_level(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    int level = log_level_parse(strcasecmp(text, "warn") == 0  ? "warning"
                                : strcasecmp(text, "err") == 0 ? "error"
                                                               : text);
    if (level < 0)
        return conf_fail(
            place, "\"%.64s\" is not a log level; expected error, warning, notice, info or debug",
            text);
    target->draft->conf.log_level = (uint8_t)level;
    return 0;
}

static int set_node_address(struct conf_target *target, const struct conf_place *place,
                            const char *text)
{
    struct conf_node *node = &target->draft->conf.nodes[target->node];
    if (node->address_count == CONF_PATHS_MAX)
        return conf_fail(place, "too many addresses at %.64s; the limit is %d per node", text,
                         CONF_PATHS_MAX);
    if (conf_value_node_address(place, text, &node->addresses[node->address_count]) < 0)
        return -1;
    target->draft->node_address_line[target->node][node->address_count] = place->line;
    node->address_count++;
    return 0;
}

static int set_node_priority(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    struct conf *conf = &target->draft->conf;
    if (conf_value_priority(place, text, &conf->settings[target->node].priority) < 0)
        return -1;
    conf->nodes[target->node].priority = conf->settings[target->node].priority;
    return 0;
}

static int set_node_witness(struct conf_target *target, const struct conf_place *place,
                            const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.nodes[target->node].witness);
}

static int set_node_public_key(struct conf_target *target, const struct conf_place *place,
                               const char *text)
{
    struct conf_node *node = &target->draft->conf.nodes[target->node];
    if (conf_key_parse(text, strlen(text), node->public_key) < 0)
        return conf_fail(place,
                         "\"%.64s\" is not a public key; expected 44 base64 characters, as printed "
                         "by 'vipgossip pubkey'",
                         text);
    node->has_public_key = true;
    return 0;
}

static int set_vip_address(struct conf_target *target, const struct conf_place *place,
                           const char *text)
{
    struct conf *conf = &target->draft->conf;
    if (conf->address_count == CONF_ADDRESSES_MAX)
        return conf_fail(place,
                         "too many addresses at %.64s; the limit is %d for all VIPs together", text,
                         CONF_ADDRESSES_MAX);
    if (conf_value_vip_address(place, text, &conf->addresses[conf->address_count]) < 0)
        return -1;
    target->draft->vip_address_line[conf->address_count] = place->line;
    conf->address_count++;
    conf->vips[target->vip].address_count++;
    return 0;
}

static int set_vip_interface(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    return conf_value_interface(place, text, target->draft->conf.vips[target->vip].interface);
}

static int set_vip_mode(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    struct conf_vip *vip = &target->draft->conf.vips[target->vip];
    bool quorum = strcasecmp(text, "quorum") == 0;
    if (!quorum && strcasecmp(text, "available") != 0)
        return conf_fail(place, "\"%.64s\" is not a mode; expected \"available\" or \"quorum\"",
                         text);
    vip->mode = quorum ? CONF_QUORUM : CONF_AVAILABLE;
    return 0;
}

static int set_vip_preempt(struct conf_target *target, const struct conf_place *place,
                           const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.vips[target->vip].preempt);
}

static int set_vip_preempt_delay(struct conf_target *target, const struct conf_place *place,
                                 const char *text)
{
    if (strcasecmp(text, "never") == 0) {
        target->draft->conf.vips[target->vip].preempt_delay_ns = CONF_DELAY_NEVER_NS;
        return 0;
    }
    return conf_value_duration(place, text, preempt_delay_range,
                               &target->draft->conf.vips[target->vip].preempt_delay_ns);
}

static int set_vip_fail_open(struct conf_target *target, const struct conf_place *place,
                             const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.vips[target->vip].fail_open);
}

static int set_vip_preempt_equal(struct conf_target *target, const struct conf_place *place,
                                 const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.vips[target->vip].preempt_equal);
}

static int set_vip_lease(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    target->draft->vip_lease_line[target->vip] = place->line;
    return conf_value_duration(place, text, lease_range,
                               &target->draft->conf.vips[target->vip].lease_ns);
}

/* Whole seconds: the kernel counts the lifetime of an address in them. */
static int set_vip_kernel_lease(struct conf_target *target, const struct conf_place *place,
                                const char *text)
{
    struct conf_vip *vip = &target->draft->conf.vips[target->vip];
    uint64_t lease_ns = 0;
    if (strcasecmp(text, "off") != 0 &&
        conf_value_duration(place, text, kernel_lease_range, &lease_ns) < 0) {
        return -1;
    }
    if (lease_ns % NS_PER_S != 0)
        return conf_fail(place, "%.64s is not valid; expected whole seconds or \"off\"", text);
    vip->kernel_lease_s = (uint32_t)(lease_ns / NS_PER_S);
    vip->has_kernel_lease = true;
    return 0;
}

static int set_vip_announce_refresh(struct conf_target *target, const struct conf_place *place,
                                    const char *text)
{
    return conf_value_duration(place, text, announce_refresh_range,
                               &target->draft->conf.vips[target->vip].announce_refresh_ns);
}

static int set_vip_keep_connections(struct conf_target *target, const struct conf_place *place,
                                    const char *text)
{
    target->draft->conf.vips[target->vip].keep_only_on_drain = false;
    target->draft->vip_keep_line[target->vip] = place->line;
    return conf_value_duration(place, text, keep_connections_range,
                               &target->draft->conf.vips[target->vip].keep_connections_ns);
}

static int set_vip_allow_two_servers(struct conf_target *target, const struct conf_place *place,
                                     const char *text)
{
    return conf_value_boolean(place, text,
                              &target->draft->conf.vips[target->vip].allow_two_servers);
}

static int set_vip_tickle(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.vips[target->vip].tickle);
}

static int set_vip_group(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    target->draft->vip_group_line[target->vip] = place->line;
    return conf_value_name(place, text, target->draft->conf.vips[target->vip].group);
}

static int set_vip_source(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    return conf_value_boolean(place, text, &target->draft->conf.vips[target->vip].source);
}

static int set_vip_route(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    struct conf *conf = &target->draft->conf;
    if (conf->route_count == CONF_ROUTES_MAX)
        return conf_fail(place,
                         "too many routes at \"%.64s\"; the limit is %d for all VIPs together",
                         text, CONF_ROUTES_MAX);
    if (conf_value_route(place, text, &conf->routes[conf->route_count]) < 0)
        return -1;
    target->draft->route_line[conf->route_count++] = place->line;
    conf->vips[target->vip].route_count++;
    return 0;
}

static int set_vip_nodes(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    struct conf *conf = &target->draft->conf;
    struct conf_vip *vip = &conf->vips[target->vip];
    int node = conf_node_named(target->draft, place, text);
    if (node < 0)
        return -1;
    if (conf->nodes[node].witness)
        return conf_fail(place, "\"%.64s\" is a witness and cannot hold a VIP", text);
    if (!vip->is_restricted)
        vip->candidates = 0;
    vip->is_restricted = true;
    vip->candidates |= UINT64_C(1) << node;
    return 0;
}

static int set_vip_node_priority(struct conf_target *target, const struct conf_place *place,
                                 const char *text)
{
    struct conf_vip *vip = &target->draft->conf.vips[target->vip];
    if (conf_value_priority(place, text, &vip->named_priority[target->node]) < 0)
        return -1;
    if ((vip->candidates & (UINT64_C(1) << target->node)) == 0)
        return conf_fail(place,
                         "\"%.64s\" is not a candidate for this VIP, so its priority has no effect",
                         target->draft->conf.nodes[target->node].name);
    return 0;
}
