// SPDX-License-Identifier: MIT
#include "lineup.h"

#include <string.h>

#include "common/name.h"
#include "conf/members.h"

#define NODES_DEFAULT 3U
#define FAILOVER_PAIR 2U /* a holder and a standby */

/* Adds a member, unless the name already refers to a node. A slot must be free. */
static void add_member(struct conf *conf, const char *name)
{
    struct conf_node node = {.priority = CONF_PRIORITY_DEFAULT, .joined = true};
    if (conf_match_nodes(conf, name) == 0) {
        (void)snprintf(node.name, sizeof node.name, "%s", name);
        (void)conf_members_add(conf, &node);
    }
}

/* Returns true for "lb" if the configuration also has "lb.example.org", which is the same host. */
static bool has_longer_name(const struct conf *conf, const char *name)
{
    for (unsigned i = 0; i < conf->settings_count; i++) {
        const char *other = conf->settings[i].name;
        if (name_match(name, other) == NAME_SHORT && strlen(other) > strlen(name)) {
            return true;
        }
    }
    return false;
}

static void add_named(struct conf *conf)
{
    for (unsigned i = 0; i < conf->settings_count; i++) {
        if (!has_longer_name(conf, conf->settings[i].name)) {
            add_member(conf, conf->settings[i].name);
        }
    }
}

static void add_unnamed(struct conf *conf, unsigned total)
{
    for (unsigned number = 1; conf->node_count < total; number++) {
        char name[CONF_NAME_MAX + 1];
        (void)snprintf(name, sizeof name, "node-%u", number);
        add_member(conf, name);
    }
}

static unsigned larger(unsigned a, unsigned b)
{
    return a > b ? a : b;
}

/* Takes the named nodes for the whole cluster if they are enough for a failover. */
static unsigned default_total(const struct conf *conf)
{
    unsigned needed = FAILOVER_PAIR;
    for (unsigned node = 0; node < conf->node_count; node++) {
        needed += conf->nodes[node].witness ? 1 : 0;
    }
    unsigned total = conf->node_count >= needed ? conf->node_count : larger(needed, NODES_DEFAULT);
    return total > NODES_MAX ? NODES_MAX : larger(total, conf->min_nodes);
}

/* Gives each member the settings that its own daemon has once all others have joined. */
static void apply_settings(struct conf *conf)
{
    struct conf_members peers;
    conf_members_get(conf, conf_members_joined(conf, 0), &peers);
    conf_members_set(conf, 0, &peers);
    EACH_BIT (node, conf_members_joined(conf, NODE_NONE)) {
        conf_set_self(conf, (int)node);
    }
}

static int check_candidates(const struct conf *conf, struct conf_error *error)
{
    for (unsigned vip = 0; vip < conf->vip_count; vip++) {
        if (conf->vips[vip].candidates == 0) {
            return conf_error_set(error,
                                  "no simulated node may hold \"%s\"; each is a witness, or is "
                                  "excluded by the key nodes",
                                  conf_vip_section_name(conf, &conf->vips[vip]));
        }
    }
    return 0;
}

int lineup_complete(struct conf *conf, unsigned wanted, struct conf_error *error)
{
    if (!conf->is_open && wanted != 0) {
        return conf_error_set(
            error, "--nodes requires an open cluster, but the configuration lists all its nodes");
    }
    if (!conf->is_open) {
        return 0;
    }
    conf->self_name[0] = '\0'; /* VIPGOSSIP_NODE names the real host, not a simulated one */
    add_named(conf);
    if (wanted != 0 && wanted < conf->node_count) {
        return conf_error_set(error, "--nodes is %u, but the configuration names %u nodes", wanted,
                              conf->node_count);
    }
    add_unnamed(conf, wanted != 0 ? wanted : default_total(conf));
    apply_settings(conf);
    return check_candidates(conf, error);
}
