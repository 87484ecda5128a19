// SPDX-License-Identifier: MIT
#include "engine/facts.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "common/name.h"
#include "conf/slots.h"
#include "core/view.h"
#include "engine/text.h"
#include "ipc/connections.h"
#include "joins.h"
#include "overlap.h"
#include "refusals.h"
#include "signs.h"

static void pack_vips(const struct facts *facts, struct pack *pack);
static void pack_nodes(const struct facts *facts, struct pack *pack);
static void pack_checks(const struct facts *facts, struct pack *pack);
static void pack_drain(const struct facts *facts, struct pack *pack);

/* The last reload. */
static void pack_reload(const struct facts *facts, struct pack *pack)
{
    const bool any = facts->reload.any;
    const bool failed = any && facts->reload.failed;

    pack_key_map(pack, "reload");
    pack_key_uint(pack, "number", facts->reload.number);
    pack_key_bool(pack, "pending", facts->reload.pending);
    pack_key_text(pack, "applied", any && !failed ? facts->reload.text : NULL);
    pack_key_text(pack, "error", failed ? facts->reload.text : NULL);
    pack_end(pack);
}

static void pack_swarm(const struct facts *facts, struct pack *pack)
{
    uint8_t nodes[2];

    if (!core_swarm_is_split(facts->core, facts->now, nodes)) {
        pack_key_nil(pack, "swarm_split");
        return;
    }
    pack_key_array(pack, "swarm_split");
    pack_text(pack, facts->conf->nodes[nodes[0]].name);
    pack_text(pack, facts->conf->nodes[nodes[1]].name);
    pack_end(pack);
}

static void pack_counters(const struct facts *facts, struct pack *pack);

/* Without an address this node can neither send nor receive. */
static void pack_waits_for(const struct facts *facts, struct pack *pack)
{
    const struct conf_node *self = &facts->conf->nodes[facts->core_config->self];
    char address[CONF_ADDRESS_TEXT];
    char text[TEXT_MAX / 2];

    if (facts->running) {
        pack_key_nil(pack, "waits_for");
    } else if (facts->retry.ns != 0) {
        pack_key_text(pack, "waits_for", "another host to stop using this node's name");
    } else if (facts->has_vip) {
        pack_key_text(pack, "waits_for", "another address, because its own address is a VIP");
    } else if (facts->nameless) {
        pack_key_text(pack, "waits_for",
                      facts->conf->is_open ? "an address on the link of a VIP"
                                           : "the address of a configured node");
    } else {
        (void)snprintf(text, sizeof text, "%s%s to be assigned and UDP port %u to be free",
                       conf_address_text(&self->addresses[0], false, address),
                       self->address_count > 1 ? " (or another of its addresses)" : "",
                       facts->conf->port);
        pack_key_text(pack, "waits_for", text);
    }
}

static void pack_retry(const struct facts *facts, struct pack *pack)
{
    if (facts->retry.ns == 0) {
        pack_key_nil(pack, "retry_ms");
    } else {
        pack_key_uint(pack, "retry_ms", mono_elapsed(facts->retry, facts->now) / NS_PER_MS);
    }
}

void facts_pack(const struct facts *facts, struct pack *pack)
{
    const struct conf *conf = facts->conf;

    pack_map(pack);
    pack_key_text(pack, "version", VG_VERSION);
    pack_key_text(pack, "cluster", conf->cluster);
    pack_key_bool(pack, "open", conf->is_open);
    pack_key_text(pack, "node",
                  facts->nameless && facts->retry.ns == 0
                      ? NULL
                      : conf->nodes[facts->core_config->self].name);
    pack_waits_for(facts, pack);
    pack_retry(facts, pack);
    pack_key_uint(pack, "interval_ms", conf->interval_ns / NS_PER_MS);
    pack_key_uint(pack, "uptime_ms", mono_elapsed(facts->now, facts->started) / NS_PER_MS);
    pack_key_bool(pack, "starting", core_is_starting(facts->core));
    pack_key_uint(pack, "abstains_ms", (core_abstains_ns(facts->core) + NS_PER_MS - 1) / NS_PER_MS);
    pack_key_bool(pack, "mute", facts->mute);
    signs_pack_host(facts, pack);
    pack_vips(facts, pack);
    pack_nodes(facts, pack);
    refusals_pack(facts->discovery, pack);
    joins_pack(facts->discovery, facts->conf, pack);
    pack_checks(facts, pack);
    pack_key_bool(pack, "checker_lost", facts->checker_lost);
    pack_swarm(facts, pack);
    redundancy_pack(facts->redundancy, conf, facts->now, pack);
    pack_drain(facts, pack);
    pack_reload(facts, pack);
    pack_counters(facts, pack);
    pack_end(pack);
}

static void pack_addresses(const struct conf_address *addresses, unsigned count, bool with_prefix,
                           struct pack *pack)
{
    char text[CONF_ADDRESS_TEXT];

    pack_key_array(pack, "addresses");
    for (unsigned i = 0; i < count; i++) {
        pack_text(pack, conf_address_text(&addresses[i], with_prefix, text));
    }
    pack_end(pack);
}

/* The names of a set of nodes. */
static void pack_key_nodes(const struct facts *facts, struct pack *pack, const char *key,
                           uint64_t set)
{
    uint8_t slots[CONF_NODES_MAX];
    unsigned count = conf_slots_of_nodes(facts->conf, slots);

    pack_key_array(pack, key);
    for (unsigned i = 0; i < count; i++) {
        if ((set >> slots[i] & 1) != 0) {
            pack_text(pack, facts->conf->nodes[slots[i]].name);
        }
    }
    pack_end(pack);
}

static void pack_key_span(struct pack *pack, const char *key, uint64_t span_ns, uint64_t unit_ns)
{
    if (span_ns == VIEW_UNKNOWN_NS) {
        pack_key_nil(pack, key);
        return;
    }
    pack_key_uint(pack, key, span_ns / unit_ns);
}

static void pack_votes(const struct facts *facts, const struct vip_view *view, struct pack *pack)
{
    pack_key_map(pack, "votes");
    pack_key_uint(pack, "needed", view->votes_needed);
    pack_key_uint(pack, "granted", view->votes_granted);
    pack_key_uint(pack, "lease_ms", view->lease_ns / NS_PER_MS);
    pack_key_nodes(facts, pack, "former", view->former_voters);
    pack_key_uint(pack, "former_needed", view->former_needed);
    pack_end(pack);
}

static void pack_conflict(const struct facts *facts, const struct vip_view *view, struct pack *pack)
{
    char mac[TEXT_MAC];

    if (!view->in_conflict) {
        pack_key_nil(pack, "conflict");
        return;
    }
    pack_key_map(pack, "conflict");
    pack_key_text(pack, "mac", text_mac(view->conflict_mac, mac));
    pack_key_text(pack, "node", text_node(facts->conf, view->conflict_node));
    pack_key_bool(pack, "gateway", view->conflict_is_router);
    pack_key_uint(pack, "count", view->conflict_count);
    pack_key_uint(pack, "last_ms", view->conflict_last_ns / NS_PER_MS);
    pack_end(pack);
}

static const char *text_or_nil(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

/* The interface of a VIP, and its state unless this node never holds the VIP. */
static void pack_interface(const struct facts *facts, uint8_t index, struct pack *pack)
{
    const struct ipc_message *link = &facts->links[index];
    const bool is_candidate =
        (facts->conf->vips[index].candidates >> facts->core_config->self & 1) != 0;

    pack_key_text(pack, "interface", text_or_nil(link->interface));
    pack_key_text(pack, "link", is_candidate ? text_link_state(link) : NULL);
    pack_key_text(pack, "port_of", is_candidate ? text_or_nil(link->port_of) : NULL);
}

/* The nodes with which connections are not kept, and the cause for each. */
static void pack_obstacles(const struct facts *facts, const struct vip_view *view,
                           struct pack *pack)
{
    static const char *const names[OBSTACLE_COUNT] = {
        [OBSTACLE_NO_REPLY] = "no_reply",       [OBSTACLE_REFUSED] = "refused",
        [OBSTACLE_FILTERED] = "filtered",       [OBSTACLE_UNREACHABLE] = "unreachable",
        [OBSTACLE_OLD_RELEASE] = "old_release",
    };
    uint64_t nodes = 0;

    for (uint8_t n = 0; n < facts->conf->node_count; n++) {
        nodes |= (uint64_t)(view->kept_obstacles[n] != OBSTACLE_NONE) << n;
    }
    pack_key_nodes(facts, pack, "not_with", nodes);
    pack_key_map(pack, "obstacles");
    for (; nodes != 0; nodes &= nodes - 1) {
        const int n = __builtin_ctzll(nodes);

        pack_key_text(pack, facts->conf->nodes[n].name, names[view->kept_obstacles[n]]);
    }
    pack_end(pack);
}

/* Connections that outlive a planned move: those of this node, and to whom the holder passes on the
 * others. */
static void pack_kept(const struct facts *facts, const struct vip_view *view, struct pack *pack)
{
    bool is_capped = view->kept == IPC_COUNT_CAPPED;

    pack_key_map(pack, "kept_connections");
    pack_key_uint(pack, "here", view->kept);
    pack_key_bool(pack, "counting", view->kept_counting);
    pack_key_uint(pack, "ends_ms", view->kept_ns / NS_PER_MS);
    pack_key_map(pack, "elsewhere");
    for (uint8_t n = 0; n < facts->conf->node_count; n++) {
        if (view->kept_by[n] != 0) {
            pack_key_uint(pack, facts->conf->nodes[n].name, view->kept_by[n]);
        }
        is_capped = is_capped || view->kept_by[n] == IPC_COUNT_CAPPED;
    }
    pack_end(pack);
    pack_key_bool(pack, "capped", is_capped);
    pack_key_text(pack, "error", view->kept_error != 0 ? text_error(view->kept_error) : NULL);
    pack_obstacles(facts, view, pack);
    pack_end(pack);
}

static void pack_service(const struct facts *facts, uint8_t index, struct pack *pack)
{
    static const char *const states[] = {
        [IPC_SERVICE_UNKNOWN] = "unknown", [IPC_SERVICE_STARTING] = "starting",
        [IPC_SERVICE_STARTED] = "started", [IPC_SERVICE_STOPPED] = "stopped",
        [IPC_SERVICE_FAILED] = "failed",
    };
    const struct conf_vip *vip = &facts->conf->vips[index];
    const struct service_note *note;
    bool is_heard;

    if (vip->services.count == 0) {
        pack_key_nil(pack, "service");
        return;
    }
    note = &facts->services[index];
    is_heard = note->vip == name_id(vip->name);
    pack_key_map(pack, "service");
    pack_key_text(pack, "state", states[is_heard ? note->state : IPC_SERVICE_UNKNOWN]);
    pack_key_text(pack, "detail", is_heard && note->detail[0] != '\0' ? note->detail : NULL);
    pack_end(pack);
}

static void pack_assignment(const struct assignment *assignment, const struct vip_view *view,
                            struct pack *pack)
{
    const bool holds = view->state == VIP_HOLDING;

    pack_key_text(pack, "move_error", holds ? assignment_move_error(assignment) : NULL);
    pack_key_text(pack, "lookup_error", holds ? assignment_lookup_error(assignment) : NULL);
    pack_key_text(pack, "assignment", assignment_word(assignment, view));
}

static void pack_mac(const struct facts *facts, uint8_t index, struct pack *pack)
{
    static const char *const faults[IPC_MAC_FAULT_COUNT] = {[IPC_MAC_REFUSED] = "refused",
                                                            [IPC_MAC_INTERFACE] = "interface",
                                                            [IPC_MAC_FLOODED] = "flooded",
                                                            [IPC_MAC_UNGUARDED] = "unguarded"};
    const struct mac_note told = facts->macs != NULL ? facts->macs[index] : (struct mac_note){0};

    pack_key_text(pack, "mac_fault", faults[told.fault]);
    pack_key_text(pack, "mac_error", told.error != 0 ? text_error(-told.error) : NULL);
}

static void pack_routes(const struct facts *facts, const struct conf_vip *vip, struct pack *pack)
{
    char text[CONF_ROUTE_TEXT];

    pack_key_array(pack, "routes");
    for (unsigned i = 0; i < vip->route_count; i++) {
        const unsigned index = vip->route_first + i;
        const int32_t error = facts->routes[index];

        pack_map(pack);
        pack_key_text(pack, "route", conf_route_text(&facts->conf->routes[index], text));
        pack_key_text(pack, "error", error != 0 ? ipc_route_error(error) : NULL);
        pack_end(pack);
    }
    pack_end(pack);
}

static void pack_vip(const struct facts *facts, uint8_t index, struct pack *pack)
{
    const struct conf *conf = facts->conf;
    const struct conf_vip *vip = &conf->vips[index];
    struct vip_view view;
    char mac[TEXT_MAC];

    core_view_vip(facts->core, index, facts->now, &view);
    pack_map(pack);
    pack_key_text(pack, "name", vip->name);
    pack_addresses(&conf->addresses[vip->address_first], vip->address_count, true, pack);
    pack_interface(facts, index, pack);
    pack_service(facts, index, pack);
    pack_routes(facts, vip, pack);
    pack_assignment(&facts->assignments[index], &view, pack);
    pack_mac(facts, index, pack);
    pack_key_text(pack, "group", vip->group[0] != '\0' ? vip->group : NULL);
    pack_key_text(pack, "mode", vip->mode == CONF_QUORUM ? "quorum" : "available");
    pack_key_text(pack, "state", vip_state_name(view.state));
    pack_key_text(pack, "holder", text_node(conf, view.holder));
    pack_key_nodes(facts, pack, "holders", view.holders);
    pack_key_nodes(facts, pack, "faults", view.faults);
    pack_key_text(pack, "next", text_node(conf, view.next));
    redundancy_pack_vip(facts->redundancy, facts->core, index, facts->now, pack);
    pack_key_uint(pack, "since_ms", view.since_ns / NS_PER_MS);
    signs_pack_reason(facts, index, view.reason, pack);
    pack_key_text(pack, "error", view.error != 0 ? text_error(view.error) : NULL);
    pack_key_bool(pack, "in_kernel", view.in_kernel);
    pack_votes(facts, &view, pack);
    if (vip->mode == CONF_QUORUM) {
        pack_key_bool(pack, "sees_majority", view.sees_majority);
    } else {
        pack_key_nil(pack, "sees_majority");
    }
    pack_key_uint(pack, "tier", view.tier);
    pack_key_uint(pack, "foreign_removals", view.foreign_removals);
    pack_key_text(pack, "answered_by", view.answered ? text_mac(view.answered_mac, mac) : NULL);
    pack_key_nodes(facts, pack, "verified_by", view.verified);
    pack_key_nodes(facts, pack, "unverified_by", view.unverified);
    pack_key_span(pack, "verified_ms", view.verified_ns, NS_PER_MS);
    pack_conflict(facts, &view, pack);
    pack_kept(facts, &view, pack);
    signs_pack_vip(facts, index, pack);
    pack_end(pack);
}

static void pack_vips(const struct facts *facts, struct pack *pack)
{
    uint8_t slots[CONF_VIPS_MAX];
    unsigned count = conf_slots_of_vips(facts->conf, slots);

    pack_key_array(pack, "vips");
    for (unsigned i = 0; i < count; i++) {
        pack_vip(facts, slots[i], pack);
    }
    pack_end(pack);
}

static void pack_key_vips(const struct facts *facts, struct pack *pack, const char *key,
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

/* What a node says of one VIP. */
struct word {
    uint8_t vip;
    const struct record_vip *said;
};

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
    pack_key_vips(facts, pack, "drained_vips", vips);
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
    pack_key_vips(facts, pack, "unhealthy_vips", vips);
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
    pack_addresses(node->addresses, node->address_count, false, pack);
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
    signs_pack_node(facts, index, view.record, pack);
    pack_end(pack);
}

static void pack_nodes(const struct facts *facts, struct pack *pack)
{
    uint8_t slots[CONF_NODES_MAX];
    unsigned count = conf_slots_of_nodes(facts->conf, slots);

    pack_key_array(pack, "nodes");
    for (unsigned i = 0; i < count; i++) {
        pack_node(facts, slots[i], pack);
    }
    pack_end(pack);
}

static void pack_check(const struct facts *facts, uint8_t index, struct pack *pack)
{
    const struct conf_check *check = &facts->conf->checks[index];
    const struct checker_note *note = &facts->checks[index];
    struct check_view view;

    core_view_check(facts->core, index, facts->now, &view);
    pack_map(pack);
    pack_key_text(pack, "name", check->name);
    pack_key_text(pack, "kind", conf_check_kind_name((enum conf_check_kind)check->kind));
    if (view.state == CHECK_UNKNOWN) {
        pack_key_nil(pack, "ok");
    } else {
        pack_key_bool(pack, "ok", view.state == CHECK_OK);
    }
    pack_key_text(pack, "detail", note->heard ? note->detail : NULL);
    pack_key_uint(pack, "since_ms", view.since_ns / NS_PER_MS);
    pack_key_span(pack, "heard_ms",
                  note->heard ? mono_elapsed(facts->now, note->heard_at) : VIEW_UNKNOWN_NS,
                  NS_PER_MS);
    pack_key_uint(pack, "streak", view.streak);
    pack_key_uint(pack, "interval_ms", check->interval_ns / NS_PER_MS);
    pack_key_uint(pack, "timeout_ms", check->timeout_ns / NS_PER_MS);
    pack_key_int(pack, "weight", check->weight);
    pack_key_bool(pack, "role", check->role);
    pack_key_bool(pack, "error", note->is_error);
    pack_key_vips(facts, pack, "vips", check->vips); /* none: the check is for all */
    pack_end(pack);
}

static void pack_checks(const struct facts *facts, struct pack *pack)
{
    uint8_t slots[CONF_CHECKS_MAX];
    unsigned count = conf_slots_of_checks(facts->conf, slots);

    pack_key_array(pack, "checks");
    for (unsigned i = 0; i < count; i++) {
        pack_check(facts, slots[i], pack);
    }
    pack_end(pack);
}

static const char *why_not_kept(int error)
{
    return error == ETIMEDOUT ? "the disk did not respond in time" : text_error(error);
}

/* The drain orders of an operator; they are in this node's record too once the core runs. */
static void pack_drain(const struct facts *facts, struct pack *pack)
{
    bool failed = facts->drain_error != 0;

    pack_key_map(pack, "drain");
    pack_key_bool(pack, "node", facts->drained);
    pack_key_vips(facts, pack, "vips", facts->drained_vips);
    if (facts->drain_pending) {
        pack_key_nil(pack, "kept");
    } else {
        pack_key_bool(pack, "kept", !failed);
    }
    pack_key_text(pack, "error", failed ? why_not_kept(facts->drain_error) : NULL);
    pack_end(pack);
}

static void pack_counters(const struct facts *facts, struct pack *pack)
{
    const struct core_counters *core = core_counters(facts->core);
    const struct udp_counters *udp = facts->udp;

    pack_key_map(pack, "counters");
    pack_key_uint(pack, "received", udp->received);
    pack_key_uint(pack, "receive_errors", udp->receive_errors);
    pack_key_uint(pack, "beacons_dropped", facts->beacons_dropped);
    pack_key_uint(pack, "sent", udp->sent);
    pack_key_uint(pack, "send_errors", udp->send_errors);
    pack_key_uint(pack, "takeovers", core->takeovers);
    pack_key_uint(pack, "handovers", core->handovers);
    pack_key_uint(pack, "suspicions", core->suspicions);
    pack_key_uint(pack, "deaths", core->deaths);
    pack_key_uint(pack, "lateness_max_us", core->lateness_max_ns / 1000);
    pack_key_uint(pack, "stalls", core->stalls);
    pack_key_uint(pack, "conflicts", core->conflicts);
    pack_key_map(pack, "drops");
    for (unsigned d = DROP_NONE + 1; d < DROP_COUNT; d++) {
        pack_key_uint(pack, drop_name((enum drop)d), facts->wire->drops[d]);
    }
    pack_end(pack);
    pack_end(pack);
}
