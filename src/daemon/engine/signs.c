// SPDX-License-Identifier: MIT
#include "signs.h"

#include <stdio.h>

#include "conf/members.h"
#include "conf/slots.h"
#include "engine/text.h"
#include "ipc/parent.h"
#include "overlap.h"

/* What an incarnation said before it ended may come late, but not for so many seconds. */
#define DOUBLED_SECONDS 4
/* A clone that runs is heard more often than this. */
#define DOUBLED_NS (10 * NS_PER_S)

/* An idle node sends a heartbeat every few seconds, and each may be refused. */
#define REFUSED_NS (15 * NS_PER_S)

/* So long it is told why the VIP has left a holder. */
#define FALL_NS (3600 * NS_PER_S)

static const struct evidence nothing;

static const struct evidence *evidence_of(const struct facts *facts)
{
    return facts->evidence != NULL ? facts->evidence : &nothing;
}

/* How long ago that was; 0 is never. */
static void pack_age(const struct facts *facts, const char *key, struct mono then,
                     struct pack *pack)
{
    if (then.ns == 0) {
        pack_key_nil(pack, key);
    } else {
        pack_key_uint(pack, key, mono_elapsed(facts->now, then) / NS_PER_MS);
    }
}

/* The names in the configuration that do not stand for exactly one node. */
static void pack_names(const struct facts *facts, struct pack *pack)
{
    const struct conf *conf = facts->conf;
    const unsigned count = facts->nameless ? 0 : conf->settings_count;

    pack_key_text(pack, "alias_of",
                  conf->identity.standing == CONF_NAME_ALIAS ? conf->identity.name : NULL);
    pack_key_array(pack, "unmatched_names");
    for (unsigned i = 0; i < count; i++) {
        if (conf_nodes_called(conf, conf->settings[i].name) == 0) {
            pack_text(pack, conf->settings[i].name);
        }
    }
    pack_end(pack);
    pack_key_array(pack, "ambiguous_names");
    for (unsigned i = 0; i < count; i++) {
        if (conf_name_is_ambiguous(conf, i)) {
            pack_text(pack, conf->settings[i].name);
        }
    }
    pack_end(pack);
}

void signs_pack_host(const struct facts *facts, struct pack *pack)
{
    const struct evidence *evidence = evidence_of(facts);

    pack_key_uint(pack, "port", facts->conf->port);
    pack_key_text(pack, "key_file", facts->conf->key_file);
    if (facts->conf->file[0] != '\0') {
        pack_key_text(pack, "config_file", facts->conf->file);
        pack_key_int(pack, "config_mtime_ms", facts->conf->file_mtime_ms);
    } else {
        pack_key_nil(pack, "config_file");
        pack_key_nil(pack, "config_mtime_ms");
    }
    pack_key_text(pack, "state_dir", facts->conf->state_dir);
    pack_names(facts, pack);
    pack_key_bool(pack, "environment", (facts->deployment & IPC_FROM_ENVIRONMENT) != 0);
    pack_key_bool(pack, "container", (facts->deployment & IPC_IN_CONTAINER) != 0);
    pack_age(facts, "stranger_ms", evidence->stranger, pack);
    pack_key_uint(pack, "stalls_lately", spell_count(&evidence->stalls, facts->now));
}

void signs_pack_reason(const struct facts *facts, uint8_t vip, enum reason reason,
                       struct pack *pack)
{
    const struct cause *cause =
        facts->causes != NULL && facts->causes[vip].reported == reason ? &facts->causes[vip] : NULL;

    pack_key_text(pack, "reason", cause != NULL ? cause->text : reason_text(reason));
    pack_key_text(pack, "reason_code", reason_code(cause != NULL ? cause->reason : reason));
}

static void pack_nodes(const struct facts *facts, const char *key, uint64_t left, struct pack *pack)
{
    pack_key_array(pack, key);
    for (; left != 0; left &= left - 1) {
        pack_text(pack, facts->conf->nodes[__builtin_ctzll(left)].name);
    }
    pack_end(pack);
}

/* The holder that lost the VIP last because it fell silent, though it ran. */
static void pack_fall(const struct facts *facts, uint8_t vip, struct pack *pack)
{
    const struct fall *fall = &evidence_of(facts)->falls[vip];
    uint64_t age_ns = mono_elapsed(facts->now, fall->spell.last);
    uint8_t node = fall->node == NODE_NONE ? facts->core_config->self : fall->node;

    if (fall->spell.count == 0 || age_ns > FALL_NS) {
        pack_key_nil(pack, "fell_silent");
        return;
    }
    pack_key_map(pack, "fell_silent");
    pack_key_text(pack, "node", facts->conf->nodes[node].name);
    pack_key_uint(pack, "count", spell_count(&fall->spell, facts->now));
    pack_key_uint(pack, "last_ms", age_ns / NS_PER_MS);
    pack_end(pack);
}

void signs_pack_vip(const struct facts *facts, uint8_t vip, struct pack *pack)
{
    const struct spell moves = evidence_moves(evidence_of(facts), vip, facts->now);

    pack_nodes(facts, "taken_on", core_view_taken(facts->core, vip), pack);
    pack_nodes(facts, "other_addresses_on", core_view_dissenters(facts->core, vip), pack);
    pack_fall(facts, vip, pack);
    pack_key_uint(pack, "moves", moves.count);
    pack_key_uint(pack, "moves_ms", mono_elapsed(moves.last, moves.begun) / NS_PER_MS);
}

/* Why it is not heard; what came back before it was heard last says nothing of the present. */
static const char *refusal_text(const struct facts *facts, uint8_t index)
{
    static const char *const names[] = {
        [UDP_REFUSAL_PORT] = "port closed",
        [UDP_REFUSAL_HOST] = "no host",
        [UDP_REFUSAL_FIREWALL] = "firewall",
    };
    const struct evidence_node *node = &evidence_of(facts)->nodes[index];
    uint64_t age_ns = mono_elapsed(facts->now, node->refused);
    struct node_view view;

    core_view_node(facts->core, index, facts->now, &view);
    return age_ns < REFUSED_NS && age_ns < view.last_heard_ns ? names[node->refusal] : NULL;
}

/* The nodes that it does not hear directly; a node whose file differs may name others. */
static void pack_unheard(const struct facts *facts, const struct record *record, struct pack *pack)
{
    pack_key_array(pack, "unheard");
    for (unsigned i = 0; record != NULL && i < record->unheard_count; i++) {
        uint8_t node = core_node_index(facts->core, record->unheard[i].node);

        if (node != NODE_NONE) {
            pack_text(pack, facts->conf->nodes[node].name);
        }
    }
    pack_end(pack);
}

/* The VIPs of this node's file that are missing in that of the other one, or are others there. */
static void pack_vips(const struct facts *facts, const struct record *record, struct pack *pack)
{
    uint8_t slots[CONF_VIPS_MAX];
    unsigned slot_count = record != NULL ? conf_slots_of_vips(facts->conf, slots) : 0;

    pack_key_array(pack, "config_vips");
    for (unsigned i = 0; i < slot_count; i++) {
        if (!overlap_has_vip(&facts->core_config->vips[slots[i]], record)) {
            pack_text(pack, facts->conf->vips[slots[i]].name);
        }
    }
    pack_end(pack);
}

/* Of itself a node knows it over restarts. */
static void pack_drained(const struct facts *facts, uint8_t node, struct pack *pack)
{
    const bool is_here =
        node == facts->core_config->self && (facts->drained || facts->drained_vips != 0);

    if (is_here && facts->drained_ms >= 0) {
        pack_key_uint(pack, "drained_ms", (uint64_t)facts->drained_ms);
    } else {
        pack_age(facts, "drained_ms", evidence_of(facts)->nodes[node].drained, pack);
    }
    if (is_here && facts->drained_by >= 0) {
        pack_key_uint(pack, "drained_by", (uint64_t)facts->drained_by);
    } else {
        pack_key_nil(pack, "drained_by");
    }
}

void signs_pack_node(const struct facts *facts, uint8_t node, const struct record *record,
                     struct pack *pack)
{
    const struct evidence_node *evidence = &evidence_of(facts)->nodes[node];
    const struct conf_check *failed = cause_failed_check(facts->conf, record);
    char hash[16];

    pack_key_text(pack, "failed_check", failed != NULL ? failed->name : NULL);
    pack_key_text(pack, "refusal", refusal_text(facts, node));
    pack_age(facts, "wrong_key_ms", evidence->wrong_key, pack);
    pack_age(facts, "other_cluster_ms", evidence->other_cluster, pack);
    pack_drained(facts, node, pack);
    pack_key_bool(pack, "doubled",
                  spell_count(&evidence->doubled, facts->now) >= DOUBLED_SECONDS &&
                      mono_elapsed(facts->now, evidence->doubled.last) < DOUBLED_NS);
    pack_key_uint(pack, "lapses", spell_count(&evidence->lapses, facts->now));
    pack_unheard(facts, record, pack);
    if (record == NULL) {
        pack_key_nil(pack, "config_hash");
    } else {
        (void)snprintf(hash, sizeof hash, "%08x", (unsigned)record->config);
        pack_key_text(pack, "config_hash", hash);
    }
    pack_vips(facts, record, pack);
}
