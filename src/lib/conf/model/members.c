// SPDX-License-Identifier: MIT
/* Manages the members of an open cluster, and matches configured settings to nodes by name. */
#include "conf/members.h"

#include "common/name.h"

#include <stdio.h>
#include <string.h>

#define BIT(index) (UINT64_C(1) << (index))

uint64_t conf_match_nodes(const struct conf *conf, const char *name)
{
    enum name_match best = NAME_SHORT;
    uint64_t nodes = 0;

    for (unsigned i = 0; i < conf->node_count; i++) {
        const enum name_match match = name_match(conf->nodes[i].name, name);

        if (match >= best) {
            nodes = (match > best ? 0 : nodes) | BIT(i);
            best = match;
        }
    }
    return nodes;
}

int conf_match_node(const struct conf *conf, const char *name)
{
    const uint64_t nodes = conf_match_nodes(conf, name);

    return __builtin_popcountll(nodes) == 1 ? __builtin_ctzll(nodes) : -1;
}

int conf_settings_index(const struct conf *conf, const char *name)
{
    for (int i = 0; i < conf->settings_count; i++)
        if (strcmp(conf->settings[i].name, name) == 0)
            return i;
    return -1;
}

/* The entries of conf.settings that match one node, as bit sets. */
struct naming {
    const char *name;
    uint64_t possible; /* no other node matches the entry better */
    uint64_t certain;  /* no other node matches it equally well */
};

/* Detects conflicting names: "b.one.org" and "b.two.org" both match host b, but at most one can
 * refer to that host. */
static bool has_conflicting_name(const struct conf *conf, const struct naming *naming,
                                 unsigned named)
{
    EACH_BIT (slot, naming->possible)
        if (name_match(conf->settings[slot].name, conf->settings[named].name) == NAME_OTHER)
            return true;
    return false;
}

/* Finds the settings that match a node. A listed node matches only by its exact name; a node that
 * joined at run time also matches by its short name. */
static struct naming find_naming(const struct conf *conf, unsigned slot)
{
    const char *name = conf->nodes[slot].name;
    const enum name_match least = conf->nodes[slot].joined ? NAME_SHORT : NAME_EXACT;
    struct naming ret = {.name = name};

    for (unsigned i = 0; i < conf->settings_count; i++) {
        if (name_match(conf->settings[i].name, name) < least)
            continue;
        const uint64_t nodes = conf_match_nodes(conf, conf->settings[i].name);
        ret.possible |= (nodes & BIT(slot)) != 0 ? BIT(i) : 0;
        ret.certain |= nodes == BIT(slot) ? BIT(i) : 0;
    }
    EACH_BIT (i, ret.certain)
        if (name_match(conf->settings[i].name, name) == NAME_SHORT &&
            has_conflicting_name(conf, &ret, i))
            ret.certain &= ~BIT(i);
    return ret;
}

bool conf_name_is_ambiguous(const struct conf *conf, unsigned named)
{
    const int slot = conf_match_node(conf, conf->settings[named].name);

    if (slot < 0)
        return conf_match_nodes(conf, conf->settings[named].name) != 0;
    const struct naming naming = find_naming(conf, (unsigned)slot);
    return (naming.possible & ~naming.certain & BIT(named)) != 0;
}

/* Returns the priority from the best-matching name that sets one, or 0. If `vip` is nullptr,
 * returns the node's general priority. */
static uint8_t named_priority(const struct conf *conf, const struct naming *naming,
                              const struct conf_vip *vip)
{
    enum name_match best = NAME_OTHER;
    uint8_t ret = 0;

    EACH_BIT (i, naming->certain) {
        const uint8_t priority =
            vip != nullptr ? vip->named_priority[i] : conf->settings[i].priority;
        const enum name_match match = name_match(conf->settings[i].name, naming->name);

        if (priority != 0 && match > best) {
            ret = priority;
            best = match;
        }
    }
    return ret;
}

static bool is_witness(const struct conf *conf, const struct naming *naming)
{
    enum name_match best = NAME_OTHER;
    bool ret = false;

    EACH_BIT (i, naming->possible) {
        const enum name_match match = name_match(conf->settings[i].name, naming->name);

        if (match > best) {
            ret = conf->settings[i].witness;
            best = match;
        }
    }
    return ret;
}

bool conf_stays_witness(const struct conf *conf, unsigned slot)
{
    const struct conf_node *node = &conf->nodes[slot];

    return node->witness && (!node->joined || conf_settings_index(conf, node->name) >= 0);
}

/* Returns the settings for the original host name of a node that runs under an alias. A peer whose
 * real name only looks like an alias matches too, but then reports that it is not ready. */
static uint64_t settings_for_alias(const struct conf *conf, unsigned slot)
{
    const char *name = conf->nodes[slot].name;
    const bool is_peer = conf->self_name[0] != '\0' && strcmp(name, conf->self_name) != 0;
    uint64_t ret = 0;

    if (!conf->nodes[slot].joined || (!is_peer && conf->identity.name_status != CONF_NAME_ALIAS))
        return 0;
    for (unsigned i = 0; i < conf->settings_count; i++)
        ret |= name_is_alias_of(name, conf->settings[i].name) ? BIT(i) : 0;
    return ret;
}

static uint64_t settings_for(const struct conf *conf, const char *name)
{
    uint64_t ret = 0;

    for (unsigned i = 0; i < conf->settings_count; i++)
        ret |= name_match(conf->settings[i].name, name) != NAME_OTHER ? BIT(i) : 0;
    return ret;
}

bool conf_rename_loses_settings(const struct conf *conf, unsigned self, const char *name,
                                enum conf_activity activity)
{
    const uint64_t after = settings_for(conf, name);

    for (unsigned i = 0; i < conf->vip_count; i++) {
        const struct conf_vip *vip = &conf->vips[i];

        if (vip->is_restricted && (vip->candidates & BIT(self)) != 0 &&
            (vip->named_candidates & after) == 0)
            return true;
    }
    /* If the cluster refused this node because its name is taken, the priorities for that name
     * belong to the other host. */
    return activity != CONF_REFUSED && (settings_for(conf, conf->nodes[self].name) & ~after) != 0;
}

bool conf_name_is_better(const struct conf *conf, unsigned self, const char *name,
                         enum conf_activity activity)
{
    const uint64_t gained = settings_for(conf, name) & ~settings_for(conf, conf->nodes[self].name);

    if (name_is_placeholder(name) || conf_rename_loses_settings(conf, self, name, activity))
        return false;
    return name_is_placeholder(conf->identity.name) || activity == CONF_REFUSED ||
           (activity == CONF_IDLE &&
            (gained != 0 || conf->identity.name_status == CONF_NAME_ALIAS));
}

static uint8_t first_nonzero(uint8_t priority, uint8_t other)
{
    return priority != 0 ? priority : other;
}

/* Applies the settings that match the name of the node in `slot`. */
static void apply_settings(struct conf *conf, unsigned slot)
{
    struct conf_node *node = &conf->nodes[slot];
    const struct naming naming = find_naming(conf, slot);
    const uint8_t general = first_nonzero(named_priority(conf, &naming, nullptr), node->priority);
    const uint64_t names = naming.possible | settings_for_alias(conf, slot);

    node->witness = is_witness(conf, &naming);
    for (unsigned i = 0; i < conf->vip_count; i++) {
        struct conf_vip *vip = &conf->vips[i];
        /* An ambiguous name in `nodes` applies to every matching host; otherwise a joining node
         * could leave the VIP without a holder. */
        const bool is_candidate =
            !node->witness && (!vip->is_restricted || (vip->named_candidates & names) != 0);

        if (vip->name[0] == '\0')
            continue;
        vip->candidates = (vip->candidates & ~BIT(slot)) | (is_candidate ? BIT(slot) : 0);
        vip->priority[slot] = first_nonzero(named_priority(conf, &naming, vip), general);
    }
}

static uint8_t general_priority(const struct conf *conf, const struct naming *naming)
{
    return first_nonzero(named_priority(conf, naming, nullptr), conf->own_priority);
}

/* Returns true if the local node runs under an alias and has the same priority as the node that has
 * its host name. The priority was then probably copied, for example by restoring a backup. */
static bool has_copied_priority(const struct conf *conf, unsigned self)
{
    const int owner = conf_node_index(conf, conf->identity.name);

    if (conf->identity.name_status != CONF_NAME_ALIAS || owner < 0)
        return false;
    const struct naming own = find_naming(conf, self);
    const struct naming naming = find_naming(conf, (unsigned)owner);
    const uint8_t priority = first_nonzero(conf->self_priority, general_priority(conf, &naming));
    return own.certain == 0 &&
           first_nonzero(priority, CONF_PRIORITY_DEFAULT) == conf->nodes[owner].priority;
}

/* Ranks the local node just below the others, so that the weight of a failed check can still move
 * the VIP [SPEC J21]. */
static void rank_last(struct conf_vip *vip, unsigned self)
{
    EACH_BIT (slot, vip->candidates & ~BIT(self)) {
        const uint8_t other = vip->priority[slot];

        if (other <= vip->priority[self])
            vip->priority[self] = other > 1 ? other - 1 : 1;
    }
}

void conf_set_self(struct conf *conf, int index)
{
    struct conf_node *self = &conf->nodes[index];
    const struct naming naming = find_naming(conf, (unsigned)index);
    const uint8_t general = general_priority(conf, &naming);
    const bool ranks_last = has_copied_priority(conf, (unsigned)index);

    memcpy(conf->self_name, self->name, sizeof(conf->self_name));
    self->priority = first_nonzero(conf->self_priority, first_nonzero(general, self->priority));
    for (int i = 0; i < conf->vip_count; i++) {
        struct conf_vip *vip = &conf->vips[i];
        const uint8_t specific =
            first_nonzero(named_priority(conf, &naming, vip), vip->own_priority);

        vip->priority[index] = first_nonzero(first_nonzero(conf->self_priority, specific),
                                             first_nonzero(general, vip->priority[index]));
        if (ranks_last)
            rank_last(vip, (unsigned)index);
    }
}

static int put_node(struct conf *conf, const struct conf_node *node)
{
    const uint64_t occupied = conf_nodes(conf);
    if (occupied == UINT64_MAX)
        return -1;
    const int slot = __builtin_ctzll(~occupied);

    conf->nodes[slot] = *node;
    if (slot >= conf->node_count)
        conf->node_count = (uint8_t)(slot + 1);
    return slot;
}

int conf_members_add(struct conf *conf, const struct conf_node *node)
{
    const int slot = put_node(conf, node);

    if (slot >= 0)
        apply_settings(conf, (unsigned)slot);
    return slot;
}

int conf_add_self(struct conf *conf, const struct conf_address *address)
{
    struct conf_node self = {
        .addresses = {*address}, .address_count = 1, .priority = CONF_PRIORITY_DEFAULT};

    (void)snprintf(self.name, sizeof(self.name), "%s", CONF_ADDRESS_STRING(address));
    return conf_members_add(conf, &self);
}

void conf_members_get(const struct conf *conf, uint64_t slots, struct conf_members *ret)
{
    memset(ret, 0, sizeof(*ret));
    EACH_BIT (slot, slots) {
        const struct conf_node *node = &conf->nodes[slot];
        struct conf_member *member = &ret->items[ret->count++];

        member->swarm_key = node->swarm_key;
        memcpy(member->name, node->name, sizeof(member->name));
        memcpy(member->addresses, node->addresses, sizeof(member->addresses));
        member->address_count = node->address_count;
        member->priority = node->priority;
    }
}

uint64_t conf_members_joined(const struct conf *conf, unsigned self)
{
    uint64_t slots = 0;
    for (unsigned i = 0; i < conf->node_count; i++)
        slots |= (uint64_t)(conf->nodes[i].joined && i != self) << i;
    return slots;
}

static void remove_node(struct conf *conf, unsigned slot)
{
    memset(&conf->nodes[slot], 0, sizeof(conf->nodes[slot]));
    for (unsigned i = 0; i < conf->vip_count; i++) {
        conf->vips[i].candidates &= ~BIT(slot);
        conf->vips[i].priority[slot] = 0;
    }
    while (conf->nodes[conf->node_count - 1].name[0] == '\0')
        conf->node_count--;
}

bool conf_members_have(const struct conf_members *members, const char *name)
{
    for (unsigned i = 0; i < members->count; i++)
        if (strcmp(members->items[i].name, name) == 0)
            return true;
    return false;
}

static int find_id(const struct conf *conf, uint32_t id)
{
    EACH_BIT (i, conf_nodes(conf))
        if (name_id(conf->nodes[i].name) == id)
            return (int)i;
    return -1;
}

static void member_to_node(const struct conf_member *member, struct conf_node *ret)
{
    *ret = (struct conf_node){.address_count = member->address_count,
                              .priority = member->priority,
                              .joined = true,
                              .swarm_key = member->swarm_key};
    memcpy(ret->name, member->name, strlen(member->name));
    memcpy(ret->addresses, member->addresses, member->address_count * sizeof(ret->addresses[0]));
}

/* Reapplies all settings, because any change of membership can alter which node a name matches. */
static void apply_names(struct conf *conf, unsigned self)
{
    const bool is_set = conf->self_name[0] != '\0' && conf->nodes[self].joined;

    if (is_set)
        conf->nodes[self].priority = CONF_PRIORITY_DEFAULT;
    for (unsigned i = 0; i < conf->node_count; i++)
        if (conf->nodes[i].joined)
            apply_settings(conf, i);
    if (is_set)
        conf_set_self(conf, (int)self);
    conf_members_sort(conf);
}

void conf_members_set(struct conf *conf, unsigned self, const struct conf_members *members)
{
    for (unsigned i = 0; i < conf->node_count; i++)
        if (conf->nodes[i].joined && i != self && !conf_members_have(members, conf->nodes[i].name))
            remove_node(conf, i);
    for (unsigned i = 0; i < members->count; i++) {
        const struct conf_member *member = &members->items[i];
        const int slot = conf_node_index(conf, member->name);
        struct conf_node node = {.witness = false};

        if (slot >= 0 && conf->nodes[slot].joined && (unsigned)slot != self) {
            member_to_node(member, &conf->nodes[slot]);
        } else if (slot < 0 && find_id(conf, name_id(member->name)) < 0) {
            member_to_node(member, &node);
            (void)put_node(conf, &node);
        }
    }
    apply_names(conf, self);
}

bool conf_members_rename(struct conf *conf, unsigned self, const char *name)
{
    const int other = find_id(conf, name_id(name));

    if (other >= 0 && !conf->nodes[other].joined)
        return false;
    if (other >= 0 && (unsigned)other != self)
        remove_node(conf, (unsigned)other);
    memset(conf->self_name, 0, sizeof(conf->self_name));
    (void)snprintf(conf->self_name, sizeof(conf->self_name), "%s", name);
    memcpy(conf->nodes[self].name, conf->self_name, sizeof(conf->self_name));
    apply_names(conf, self);
    return true;
}

bool conf_may_use_alias(const struct conf *conf, unsigned self)
{
    const struct conf_identity *identity = &conf->identity;

    return identity->is_host_name && identity->name_status != CONF_NAME_ALIAS &&
           !conf->nodes[self].witness;
}

void conf_members_sort(struct conf *conf)
{
    for (unsigned i = 0; i < conf->node_count; i++) {
        conf->nodes[i].rank = 0;
        for (unsigned other = 0; other < conf->node_count; other++)
            if (strcmp(conf->nodes[other].name, conf->nodes[i].name) < 0)
                conf->nodes[i].rank++;
    }
}
