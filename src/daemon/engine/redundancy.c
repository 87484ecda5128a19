// SPDX-License-Identifier: MIT
#include "engine/redundancy.h"

#include <strings.h>

#include "common/name.h"
#include "conf/slots.h"
#include "core/view.h"

static void track(struct mono *since, bool is_lacking, struct mono now)
{
    if (!is_lacking) {
        *since = (struct mono){0};
    } else if (since->ns == 0) {
        *since = now;
    }
}

/* A closed cluster cannot have more nodes than it lists. */
static unsigned min_nodes(const struct conf *conf)
{
    const unsigned listed = (unsigned)__builtin_popcountll(conf_nodes(conf));

    return conf->is_open || conf->min_nodes < listed ? conf->min_nodes : listed;
}

static enum member_state state_of(const struct core *core, uint8_t node, struct mono now)
{
    struct node_view view = {.state = MEMBER_UNKNOWN};

    if (node != NODE_NONE) {
        core_view_node(core, node, now, &view);
    }
    return view.state;
}

/* A VIP that only one node may ever hold is meant to have no standby. */
static bool lacks_standby(const struct conf *conf, const struct core *core, uint8_t index)
{
    const struct conf_vip *vip = &conf->vips[index];
    const uint64_t named = conf->is_open ? vip->named_candidates : vip->candidates;
    const bool has_several = (conf->is_open && !vip->is_restricted) || (named & (named - 1)) != 0;
    const struct standby_view view = core_view_standbys(core, index);

    return conf->min_nodes > 1 && has_several && (view.ready | view.excused) == 0;
}

/* A dead member counts, because status reports it as such. A member is also found by its name,
 * since it knows its NodeID only once its own Docker check has passed. */
static bool has_daemon(const struct discovery *discovery, const struct ipc_stack_node *node,
                       struct mono now)
{
    for (unsigned i = 0; i < discovery->peer_count; i++) {
        const struct contact *peer = &discovery->peers[i].contact;
        const enum member_state state =
            state_of(discovery->core, core_node_index(discovery->core, peer->id), now);

        if (state != MEMBER_LEFT &&
            (peer->swarm_key != 0 ? peer->swarm_key == node->key
                                  : strcasecmp(peer->name, node->name) == 0)) {
            return true;
        }
    }
    return node->key == discovery->self.swarm_key;
}

void redundancy_take_stack(struct redundancy *redundancy, const struct ipc_stack *stack)
{
    const struct redundancy before = *redundancy;

    redundancy->stack = *stack;
    for (unsigned i = 0; i < stack->count; i++) {
        redundancy->missing_since[i] = (struct mono){0};
        for (unsigned old = 0; old < before.stack.count; old++) {
            if (before.stack.nodes[old].key == stack->nodes[i].key) {
                redundancy->missing_since[i] = before.missing_since[old];
            }
        }
    }
}

void redundancy_look(struct redundancy *redundancy, const struct conf *conf,
                     const struct discovery *discovery, struct mono now)
{
    const struct core *core = discovery->core;

    for (uint64_t left = conf_vips(conf); left != 0; left &= left - 1) {
        const uint8_t vip = (uint8_t)__builtin_ctzll(left);
        const uint32_t id = name_id(conf->vips[vip].name);

        if (redundancy->no_standby[vip].id != id) {
            redundancy->no_standby[vip].id = id;
            redundancy->no_standby[vip].since = (struct mono){0};
        }
        track(&redundancy->no_standby[vip].since, lacks_standby(conf, core, vip), now);
    }
    for (unsigned i = 0; i < redundancy->stack.count; i++) {
        track(&redundancy->missing_since[i],
              conf->is_open && !has_daemon(discovery, &redundancy->stack.nodes[i], now), now);
    }
}

static void pack_since(struct pack *pack, const char *key, struct mono since, struct mono now)
{
    if (since.ns == 0) {
        pack_key_nil(pack, key);
    } else {
        pack_key_uint(pack, key, mono_elapsed(now, since) / NS_PER_MS);
    }
}

void redundancy_pack(const struct redundancy *redundancy, const struct conf *conf, struct mono now,
                     struct pack *pack)
{
    pack_key_uint(pack, "min_nodes", min_nodes(conf));
    pack_key_array(pack, "swarm_missing");
    for (unsigned i = 0; i < redundancy->stack.count; i++) {
        if (redundancy->missing_since[i].ns != 0) {
            pack_map(pack);
            pack_key_text(pack, "name", redundancy->stack.nodes[i].name);
            pack_since(pack, "since_ms", redundancy->missing_since[i], now);
            pack_key_bool(pack, "has_task", redundancy->stack.is_assumed == 0);
            pack_end(pack);
        }
    }
    pack_end(pack);
}

void redundancy_pack_vip(const struct redundancy *redundancy, const struct core *core, uint8_t vip,
                         struct mono now, struct pack *pack)
{
    const struct standby_view view = core_view_standbys(core, vip);

    pack_key_uint(pack, "standbys", (uint64_t)__builtin_popcountll(view.ready));
    if (view.ready != 0) { /* since the last look */
        pack_key_nil(pack, "no_standby_ms");
    } else {
        pack_since(pack, "no_standby_ms", redundancy->no_standby[vip].since, now);
    }
}
