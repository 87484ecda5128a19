// SPDX-License-Identifier: MIT
/*
 * The members of an open cluster: nodes that joined without being listed. A running daemon has them
 * in conf.nodes beside the listed nodes, so a join is handled like any other reload.
 */
#pragma once

#include "conf/address.h"
#include "conf/fail.h"
#include "conf/query.h"

/* Returns the index of that name in conf->settings, or -1. */
int conf_settings_index(const struct conf *conf, const char *name);

/* Returns true if conf->settings[named] matches several nodes equally well, or matches a node that
 * a conflicting name matches too. */
bool conf_name_is_ambiguous(const struct conf *conf, unsigned named);

/* Puts `node` into the first free slot, and applies the settings for its name. Returns the slot, or
 * -1 if none is free. */
int conf_members_add(struct conf *conf, const struct conf_node *node);

/* A joined node, as it describes itself. Unused bytes are zero. */
struct conf_member {
    uint64_t swarm_key;
    char name[CONF_NAME_MAX + 1];
    struct conf_address addresses[CONF_PATHS_MAX];
    uint8_t address_count;
    uint8_t priority;
};

/* All members except the local node. */
struct conf_members {
    uint32_t count;
    struct conf_member items[NODES_MAX - 1];
};

bool conf_members_have(const struct conf_members *members, const char *name);

/* Lists the nodes in the bit set `slots`, which has at most NODES_MAX - 1 bits set. */
void conf_members_get(const struct conf *conf, uint64_t slots, struct conf_members *ret);

/* Returns one bit per joined node, except `self`. */
uint64_t conf_members_joined(const struct conf *conf, unsigned self);

/* Replaces the joined nodes by `members`; a node that stays keeps its slot. Skips a member if no
 * slot is free, or if it has the id of the local node or of a listed node. */
void conf_members_set(struct conf *conf, unsigned self, const struct conf_members *members);

/* Renames the local node, which must be a joined one, and applies the settings for the new name.
 * Removes a member of that name. Returns false, without any change, if a listed node has the
 * name. */
bool conf_members_rename(struct conf *conf, unsigned self, const char *name);

/* Returns true if the local node may join under an alias when its name is taken [SPEC J21]. */
bool conf_may_use_alias(const struct conf *conf, unsigned self);

/* What a running node is doing when its host name changes. */
enum conf_activity : uint32_t {
    CONF_HOLDS,
    CONF_IDLE,
    CONF_REFUSED
};

/* Returns true if the local node, renamed to `name`, would lose a configured priority or no longer
 * be a candidate for a VIP. */
bool conf_rename_loses_settings(const struct conf *conf, unsigned self, const char *name,
                                enum conf_activity activity);

/* Returns true if the running node should adopt the new host name. Renaming releases its VIPs. */
bool conf_name_is_better(const struct conf *conf, unsigned self, const char *name,
                         enum conf_activity activity);

/* Returns true if the node remains a witness no matter which nodes join. Only then can it run
 * without the privileges and processes that a holder needs. */
bool conf_stays_witness(const struct conf *conf, unsigned slot);

/* Ranks the nodes by name, so that all nodes of an open cluster list them in the same order. */
void conf_members_sort(struct conf *conf);

/* Makes conf->nodes[index] the local node: sets self_name, and applies the priorities that are
 * configured for the local node. */
void conf_set_self(struct conf *conf, int index);

/* Returns one bit for each of the nodes that best match a user-supplied name (see name_match()). */
uint64_t conf_match_nodes(const struct conf *conf, const char *name);
/* Returns the slot of the single best match, or -1. */
int conf_match_node(const struct conf *conf, const char *name);

/* Adds the local node, named after its only address, to a list that has only its peers. Returns its
 * slot, or -1 if there is no room. */
int conf_add_self(struct conf *conf, const struct conf_address *address);
