// SPDX-License-Identifier: MIT
/* facts_nodes: the array "nodes" of the status. */
#include "engine/facts.h"

#include <stdio.h>
#include <string.h>

#include "conf/slots.h"
#include "core/view.h"
#include "engine/text.h"

/* What an incarnation said before it ended may come late, but not for so many seconds. */
#define DOUBLED_SECONDS 4
/* A clone that runs is heard more often than this. */
#define DOUBLED_NS (10 * NS_PER_S)

/* An idle node sends a heartbeat every few seconds, and each may be refused. */
#define REFUSED_NS (15 * NS_PER_S)

/* How a peer's VIPs relate to this node's. VRRP has instances but no cluster, so all hosts that
 * `vipgossip import` converts get the same cluster name, each with its own set of VIPs. In any
 * other cluster, different sets would be a mistake. */
enum overlap {
    OVERLAP_SAME,    /* the configurations agree, as far as they have to */
    OVERLAP_DIFFERS, /* they do not */
    OVERLAP_NONE,    /* the peer belongs to another pair, and is of no concern here */
};

/* What a node says of one VIP. */
struct word {
    uint8_t vip;
    const struct record_vip *said;
};

static const struct record_vip *find_vip(const struct record *record, uint32_t id)
{
    for (unsigned i = 0; i < record->vip_count; i++) {
        if (record->vips[i].vip == id) {
            return &record->vips[i];
        }
    }
    return NULL;
}

static bool overlap_has_vip(const struct core_vip *vip, const struct record *record)
{
    const struct record_vip *theirs = find_vip(record, vip->id);

    return theirs != NULL && theirs->addresses == vip->addresses &&
           theirs->mode == (uint8_t)vip->mode && theirs->lease_ms == vip->lease_ns / NS_PER_MS;
}

static enum overlap overlap_of(const struct conf *conf, const struct core_config *config,
                               const struct record *record)
{
    unsigned own = 0, shared = 0;

    if (record->config == config->config) {
        return OVERLAP_SAME;
    }
    if (!conf->is_open || strcmp(conf->cluster, CONF_CLUSTER_IMPORTED) != 0) {
        return OVERLAP_DIFFERS;
    }
    for (const struct core_vip *vip = config->vips; vip < config->vips + config->vip_count; vip++) {
        if (vip->id == ID_NONE) {
            continue;
        }
        own++;
        if (overlap_has_vip(vip, record)) {
            shared++;
        } else if (find_vip(record, vip->id) != NULL) {
            return OVERLAP_DIFFERS;
        }
    }
    if (shared == 0) {
        return OVERLAP_NONE;
    }
    /* With the same VIPs on both, the hashes differ because of a setting. */
    return shared == own && shared == record->vip_count ? OVERLAP_DIFFERS : OVERLAP_SAME;
}

void facts_pack_vip_names(const struct facts *facts, struct pack *pack, const char *key,
                          uint32_t vips)
{
    uint8_t slots[CONF_VIPS_MAX];
    unsigned count = conf_slots_of_vips(facts->conf, slots);

    pack_key_array(pack, key);
    for (unsigned i = 0; i < count; i++) {
        if ((vips >> slots[i] & 1) != 0) {
            pack_text(pack, facts->conf->vips[slots[i]].name);
        }
    }
    pack_end(pack);
}

/* Its words on the configured VIPs, in the order of the file: a node whose file differs may name
 * others. Returns how many. */
static unsigned list_words(const struct facts *facts, const struct record *record,
                           struct word ret[static CONF_VIPS_MAX])
{
    uint8_t slots[CONF_VIPS_MAX];
    unsigned vips = record != NULL ? conf_slots_of_vips(facts->conf, slots) : 0;
    unsigned count = 0;

    for (unsigned v = 0; v < vips; v++) {
        for (unsigned i = 0; i < record->vip_count; i++) {
            if (record->vips[i].vip == facts->core_config->vips[slots[v]].id) {
                ret[count++] = (struct word){slots[v], &record->vips[i]};
            }
        }
    }
    return count;
}

static void pack_priorities(const struct facts *facts, const struct record *record,
                            struct pack *pack)
{
    struct word words[CONF_VIPS_MAX];
    unsigned count = list_words(facts, record, words);

    pack_key_map(pack, "effective_priority");
    for (unsigned i = 0; i < count; i++) {
        pack_key_uint(pack, facts->conf->vips[words[i].vip].name, words[i].said->priority);
    }
    pack_end(pack);
}

static void pack_elects(const struct facts *facts, const struct record *record, struct pack *pack)
{
    struct word words[CONF_VIPS_MAX];
    unsigned count = list_words(facts, record, words);

    pack_key_map(pack, "elects");
    for (unsigned i = 0; i < count; i++) {
        uint8_t elected = core_node_index(facts->core, words[i].said->elects);

        pack_key_text(pack, facts->conf->vips[words[i].vip].name, text_node(facts->conf, elected));
    }
    pack_end(pack);
}

/* Names of the VIPs that a node is drained for, beside its flag for all of them. */
static void pack_drained_vips(const struct facts *facts, const struct record *record,
                              struct pack *pack)
{
    struct word words[CONF_VIPS_MAX];
    unsigned count = list_words(facts, record, words);
    uint32_t vips = 0;

    for (unsigned i = 0; i < count; i++) {
        vips |= (uint32_t)(words[i].said->drained != 0) << words[i].vip;
    }
    facts_pack_vip_names(facts, pack, "drained_vips", vips);
}

/* The VIPs for which that node is unhealthy although it is healthy as such. */
static void pack_unhealthy_vips(const struct facts *facts, const struct record *record,
                                struct pack *pack)
{
    struct word words[CONF_VIPS_MAX];
    unsigned count = list_words(facts, record, words);
    uint32_t vips = 0;

    for (unsigned i = 0; i < count; i++) {
        vips |= (uint32_t)(words[i].said->unhealthy != 0) << words[i].vip;
    }
    facts_pack_vip_names(facts, pack, "unhealthy_vips", vips);
}

static void pack_key_flag(struct pack *pack, const char *key, const struct record *record,
                          enum record_flag flag)
{
    if (record == NULL) {
        pack_key_nil(pack, key);
        return;
    }
    pack_key_bool(pack, key, (record->flags & flag) != 0);
}

static void pack_path(const struct facts *facts, const struct node_view *view, struct pack *pack)
{
    bool reached = view->state == MEMBER_ALIVE || view->state == MEMBER_SUSPECT;
    char text[CONF_NAME_MAX + 32];

    if (reached && view->direct) {
        pack_key_text(pack, "path", "direct");
    } else if (reached && view->via != NODE_NONE) {
        (void)snprintf(text, sizeof text, "relayed via %s", text_node(facts->conf, view->via));
        pack_key_text(pack, "path", text);
    } else {
        pack_key_text(pack, "path", "none");
    }
}

/* The measurements between this node and another one; there are none for itself. */
static void pack_link(const struct facts *facts, uint8_t index, const struct node_view *view,
                      struct pack *pack)
{
    int loss_permille = facts->nameless ? -1 : wire_loss_permille(facts->wire, index);

    if (index == facts->core_config->self || facts->nameless) {
        pack_key_nil(pack, "last_heard_ms");
        pack_key_nil(pack, "rtt_us");
        pack_key_nil(pack, "loss_percent");
        pack_key_nil(pack, "path");
        pack_key_nil(pack, "hears_me");
        return;
    }
    pack_key_span(pack, "last_heard_ms", view->last_heard_ns, NS_PER_MS);
    pack_key_span(pack, "rtt_us", view->rtt_ns, 1000);
    if (loss_permille < 0) {
        pack_key_nil(pack, "loss_percent");
    } else {
        pack_key_double(pack, "loss_percent", loss_permille / 10.0);
    }
    pack_path(facts, view, pack);
    if (view->record == NULL) {
        pack_key_nil(pack, "hears_me");
    } else {
        pack_key_bool(pack, "hears_me", view->hears_me);
    }
}

static const char *config_text(const struct facts *facts, const struct node_view *view)
{
    if (view->record == NULL) {
        return NULL;
    }
    return view->config_same ||
                   overlap_of(facts->conf, facts->core_config, view->record) == OVERLAP_SAME
               ? "same"
               : "differs";
}

/* Its availability in its Docker Swarm, and the manager that says so: the newest statement
 * counts. */
static void pack_availability(const struct facts *facts, const struct node_view *view,
                              struct pack *pack)
{
    const bool is_known =
        view->record != NULL && view->record->swarm.availability != AVAILABILITY_UNKNOWN;

    pack_key_text(pack, "availability",
                  is_known ? availability_name(view->record->swarm.availability) : NULL);
    pack_key_text(pack, "availability_by",
                  is_known ? text_node(facts->conf, view->swarm_by) : NULL);
}

/* Why it is not heard; what came back before it was heard last says nothing of the present. */
static const char *refusal_text(const struct facts *facts, uint8_t index)
{
    static const char *const names[] = {
        [UDP_REFUSAL_PORT] = "port closed",
        [UDP_REFUSAL_HOST] = "no host",
        [UDP_REFUSAL_FIREWALL] = "firewall",
    };
    const struct evidence_node *node = &facts->evidence->nodes[index];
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
static void pack_config_vips(const struct facts *facts, const struct record *record,
                             struct pack *pack)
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
        pack_key_age(pack, "drained_ms", facts->evidence->nodes[node].drained, facts->now);
    }
    if (is_here && facts->drained_by >= 0) {
        pack_key_uint(pack, "drained_by", (uint64_t)facts->drained_by);
    } else {
        pack_key_nil(pack, "drained_by");
    }
}

static void pack_node_evidence(const struct facts *facts, uint8_t node, const struct record *record,
                               struct pack *pack)
{
    const struct evidence_node *evidence = &facts->evidence->nodes[node];
    const struct conf_check *failed = cause_failed_check(facts->conf, record);
    char hash[16];

    pack_key_text(pack, "failed_check", failed != NULL ? failed->name : NULL);
    pack_key_text(pack, "refusal", refusal_text(facts, node));
    pack_key_age(pack, "wrong_key_ms", evidence->wrong_key, facts->now);
    pack_key_age(pack, "other_cluster_ms", evidence->other_cluster, facts->now);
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
    pack_config_vips(facts, record, pack);
}

static void pack_node(const struct facts *facts, uint8_t index, struct pack *pack)
{
    const struct conf_node *node = &facts->conf->nodes[index];
    struct node_view view;

    core_view_node(facts->core, index, facts->now, &view);
    if (facts->nameless) {
        view.record = NULL; /* the core takes this host for the first node */
    }
    if (view.record != NULL && !view.config_same &&
        overlap_of(facts->conf, facts->core_config, view.record) == OVERLAP_NONE) {
        return;
    }
    pack_map(pack);
    pack_key_text(pack, "name", node->name);
    pack_key_addresses(pack, node->addresses, node->address_count, false);
    pack_key_bool(pack, "witness", node->witness);
    pack_key_bool(pack, "joined", node->joined);
    pack_key_bool(pack, "self", index == facts->core_config->self && !facts->nameless);
    pack_key_text(pack, "state", member_state_name(facts->nameless ? MEMBER_UNKNOWN : view.state));
    pack_key_bool(pack, "crashed", view.crashed);
    pack_key_uint(pack, "priority", node->priority);
    pack_priorities(facts, view.record, pack);
    pack_key_flag(pack, "healthy", view.record, RECORD_HEALTHY);
    pack_key_flag(pack, "drained", view.record, RECORD_DRAINED);
    pack_drained_vips(facts, view.record, pack);
    pack_availability(facts, &view, pack);
    pack_link(facts, index, &view, pack);
    pack_key_text(pack, "config", config_text(facts, &view));
    pack_elects(facts, view.record, pack);
    pack_key_uint(pack, "mac_failures", facts->wire->peers[index].mac_failures);
    pack_unhealthy_vips(facts, view.record, pack);
    pack_node_evidence(facts, index, view.record, pack);
    pack_end(pack);
}

void facts_pack_nodes(const struct facts *facts, struct pack *pack)
{
    uint8_t slots[CONF_NODES_MAX];
    unsigned count = conf_slots_of_nodes(facts->conf, slots);

    pack_key_array(pack, "nodes");
    for (unsigned i = 0; i < count; i++) {
        pack_node(facts, slots[i], pack);
    }
    pack_end(pack);
}
