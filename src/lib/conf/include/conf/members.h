// SPDX-License-Identifier: MIT
/*
 * members: the nodes that joined an open cluster by themselves. A running daemon has them in
 * conf.nodes beside the listed ones, so that a join is a reload like any other.
 */
#ifndef CONF_MEMBERS_H
#define CONF_MEMBERS_H

#include "conf/conf.h"

/* The settings of the node with that name, as an index of conf->settings, or -1. */
int conf_settings_index(const struct conf *conf, const char *name);

/* Does conf->settings[named] fit several nodes equally well, or one that a rival name fits too? */
bool conf_name_is_ambiguous(const struct conf *conf, unsigned named);

/*
 * Puts `node` into the first free slot, with what the configuration says about its name. Returns
 * the slot, or -1 if there is none.
 */
int conf_members_add(struct conf *conf, const struct conf_node *node);

/* A node that joined, as it describes itself. Unused bytes are zero. */
struct conf_member {
    uint64_t swarm_key;
    char name[CONF_NAME_MAX + 1];
    struct conf_address addresses[CONF_PATHS_MAX];
    uint8_t address_count;
    uint8_t priority;
};

/* All but this node. */
struct conf_members {
    uint32_t count;
    struct conf_member items[CONF_NODES_MAX - 1];
};

/* Lists the nodes among `slots` (bit each, at most CONF_NODES_MAX - 1). */
void conf_members_get(const struct conf *conf, uint64_t slots, struct conf_members *ret);

/* Bit per node that joined, without `self`. */
uint64_t conf_members_joined(const struct conf *conf, unsigned self);

/*
 * Makes `members` the joined nodes of an open cluster. A node that stays keeps its slot. Members
 * are left out that have no room, or the id of this node or of a listed one.
 */
void conf_members_set(struct conf *conf, unsigned self, const struct conf_members *members);

/* Gives this node, which has joined, another name and the settings for it. A member of that name is
 * removed. False: a listed node has the name, and nothing has changed. */
bool conf_members_rename(struct conf *conf, unsigned self, const char *name);

/* May this node join under an alias if another host has its name? [SPEC J21] */
bool conf_may_take_alias(const struct conf *conf, unsigned self);

/* What a running node is doing when its host name changes. */
enum conf_activity {
    CONF_HOLDS,
    CONF_IDLE,
    CONF_REFUSED
};

/* Would this node lose a priority or a VIP that the configuration gives to its present name? */
bool conf_name_loses(const struct conf *conf, unsigned self, const char *name,
                     enum conf_activity activity);

/* Should this running node take the new host name `name`, although that releases its VIPs? */
bool conf_name_is_better(const struct conf *conf, unsigned self, const char *name,
                         enum conf_activity activity);

/* Is the node a witness whoever joins? Only then can it do without what a holder needs. */
bool conf_stays_witness(const struct conf *conf, unsigned slot);

/* Ranks the nodes by name, so that all nodes of an open cluster show them in one order. */
void conf_members_sort(struct conf *conf);

/* Would a configuration file allow these names, addresses and priorities? */
bool conf_members_are_valid(const struct conf_members *members);

#endif
