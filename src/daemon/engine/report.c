// SPDX-License-Identifier: MIT
#include "internal.h"

#include <stdio.h>
#include <string.h>

#include "common/name.h"
#include "engine/mapping.h"
#include "log/log.h"

/* Returns the service for which this node holds a pool address, or else the one that last had it.
 * Returns "" for any other VIP. */
static const char *service_of(const struct engine *engine, uint8_t vip, bool holds)
{
    const struct pool_address *address = &engine->pools.addresses[vip];

    return holds && address->reported.count > 0 ? address->reported.tenants[0].service
                                                : address->served;
}

/* Calls the hook. `detail` is appended to the reason. */
static void call_hook(struct engine *engine, const struct change *change, const char *why,
                      const char *detail)
{
    struct ipc_news *news;
    struct vip_view view = {.holder = NODE_NONE};
    char reason[TEXT_MAX / 2];
    char who[TEXT_MAX / 4];
    char mac[CONF_MAC_TEXT];

    if (engine->conf.hook.count == 0) {
        return;
    }
    if (change->type == CHANGE_VIP || change->type == CHANGE_SPLIT_BRAIN ||
        change->type == CHANGE_CONFLICT) {
        core_view_vip(engine->core, change->vip, engine->now, &view);
    }
    /* Every node logs an address conflict, but only the holder calls the hook. */
    if (change->type == CHANGE_CONFLICT && view.state != VIP_HOLDING) {
        return;
    }
    if (change->type == CHANGE_CONFLICT && change->node != NODE_NONE) {
        (void)snprintf(who, sizeof who, "%s, %s", text_node(&engine->conf, change->node),
                       conf_mac_text(change->mac, mac));
        detail = who;
    }
    text_reason(change, why, detail, reason);
    news = hook_event_of_change(change, &engine->conf, view.holder, reason);
    if (news == NULL) {
        return;
    }
    if (change->type != CHANGE_CHECK) {
        ipc_text_set(news->service, sizeof news->service,
                     service_of(engine, change->vip, view.state == VIP_HOLDING));
    }
    if (news->event == IPC_NEWS_HOLDING) {
        assignment_begin(&engine->assignments[change->vip],
                         assignment_subject(&engine->conf, &engine->core_config, change->vip),
                         engine->now);
    } else if (news->event == IPC_NEWS_REASSERT) {
        assignment_contest(&engine->assignments[change->vip], engine->now);
    }
    checker_link_send(&engine->checker, news);
}

static bool is_free(const struct engine *engine, uint8_t vip)
{
    return engine->conf.vips[vip].pool != 0 && !core_view_tenancy(engine->core, vip).is_used;
}

/* Chooses which node calls the hook about a lost or returned node: the holder of the held VIP with
 * the lowest id. If no VIP is held, the next holder calls it or, if there is none, every node.
 * Returns the VIP to name in the call, or VIP_NONE if another node makes the call. */
static uint8_t vip_for_node_event(const struct engine *engine, struct vip_view *ret)
{
    const uint8_t self = engine->core_config.self;
    uint8_t best = VIP_NONE;
    uint64_t best_rank = UINT64_MAX;

    for (uint64_t left = conf_vips(&engine->conf); left != 0; left &= left - 1) {
        const uint8_t vip = (uint8_t)__builtin_ctzll(left);
        const struct vip_view view = engine_vip(engine, vip);
        const uint64_t rank = (uint64_t)(view.holders == 0) << 33 |
                              (uint64_t)is_free(engine, vip) << 32 |
                              engine->core_config.vips[vip].id;
        if (rank < best_rank) {
            best = vip;
            best_rank = rank;
            *ret = view;
        }
    }
    if (best != VIP_NONE && ret->holders == 0) {
        return ret->next == self || ret->next == NODE_NONE ? best : VIP_NONE;
    }
    return best != VIP_NONE && (ret->holders >> self & 1) != 0 ? best : VIP_NONE;
}

static void call_hook_for_node(struct engine *engine, enum ipc_news_event event, const char *node,
                               const char *why)
{
    struct vip_view view;
    const uint8_t vip = engine->conf.hook.count > 0 ? vip_for_node_event(engine, &view) : VIP_NONE;
    struct ipc_news *news =
        vip != VIP_NONE ? hook_event_of_node(event, &engine->conf, vip, &view) : NULL;
    char reason[TEXT_MAX / 2];

    if (news == NULL) {
        return;
    }
    const int standbys = __builtin_popcountll(core_view_standbys(engine->core, vip).ready);
    if (event != IPC_NEWS_NODE_LOST || is_free(engine, vip)) {
        (void)snprintf(reason, sizeof reason, "%s", why);
    } else if (view.holders == 0) {
        (void)snprintf(reason, sizeof reason, "%s, and VIP %s has no holder", why, news->vip);
    } else {
        (void)snprintf(reason, sizeof reason, "%s, and VIP %s has %d standby%s left", why,
                       news->vip, standbys, standbys == 1 ? "" : "s");
    }
    ipc_text_set(news->peer, sizeof news->peer, node);
    ipc_text_set(news->reason, sizeof news->reason, reason);
    checker_link_send(&engine->checker, news);
}

/* Tracks a node's absence. Its return is reported at once: the node may soon become the holder, and
 * cannot report its own return because it does not know that it was reported lost. */
static void note_member(struct engine *engine, uint8_t node)
{
    const char *name = engine->conf.nodes[node].name;

    if (absences_note(&engine->absences, name, engine_node(engine, node).state, clock_now())) {
        call_hook_for_node(engine, IPC_NEWS_NODE_BACK, name, "it sends heartbeats again");
    }
}

void report_absences(struct engine *engine)
{
    const struct absence *lost;

    if (core_is_starting(engine->core) || core_is_stopping(engine->core)) {
        return;
    }
    for (uint64_t left = conf_nodes(&engine->conf); left != 0; left &= left - 1) {
        note_member(engine, (uint8_t)__builtin_ctzll(left));
    }
    while ((lost = absences_take_lost(&engine->absences, &engine->conf, clock_now())) != NULL) {
        if (lost->state == MEMBER_LEFT) {
            call_hook_for_node(engine, IPC_NEWS_NODE_LOST, lost->name, "its daemon has stopped");
        } else if (lost->state == MEMBER_DEAD || core_counters(engine->core)->handovers == 0) {
            /* Skip a node that was never heard from if a former holder has already reported it. */
            call_hook_for_node(engine, IPC_NEWS_NODE_LOST, lost->name, "it does not reply");
        }
    }
}

/* Saves and publishes an event, and frees `pack`. */
static void save_event(struct engine *engine, struct pack *pack)
{
    events_add(&engine->events, pack);
    state_link_send_events(&engine->state);
    if (control_is_followed(&engine->control)) {
        control_publish(&engine->control, pack);
    }
    pack_free(pack);
}

static void write_log(const struct engine *engine, const struct change *change, const char *why,
                      const char *detail)
{
    const struct events_fields fields = events_fields(change, &engine->conf);
    const struct log_field journal[] = {
        {"VIPGOSSIP_KIND", fields.kind}, {"VIPGOSSIP_VIP", fields.vip},
        {"VIPGOSSIP_NODE", fields.node}, {"VIPGOSSIP_CHECK", fields.check},
        {"VIPGOSSIP_FROM", fields.from}, {"VIPGOSSIP_TO", fields.to},
        {"VIPGOSSIP_REASON", why},       {NULL, NULL},
    };
    const bool is_bad =
        (change->type == CHANGE_VIP && change->to == VIP_FAULT) ||
        (change->type == CHANGE_VERIFIED && change->to == VERIFIED_NO) ||
        (change->type == CHANGE_CHECK && change->to == CHECK_FAILED &&
         (!engine->conf.checks[change->check].role || engine->checks[change->check].is_error));
    /* In "ok -> failed: exit code 1", the reason "the check failed" would be redundant. */
    const bool is_implied =
        change->type == CHANGE_CHECK && detail[0] != '\0' &&
        (change->reason == REASON_CHECK_OK || change->reason == REASON_CHECK_FAILED);
    char text[TEXT_MAX];

    (void)text_change(&engine->conf, change, is_implied ? "" : why, text);
    log_fields(is_bad ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, journal, "%s%s%s", text,
               detail[0] != '\0' ? ": " : "", detail);
}

/* Returns true for a move caused by a drain, a take or a clean shutdown, which is not flapping. */
static bool is_planned(const struct engine *engine, const struct change *change)
{
    const struct record_vip *entry;

    if (change->type != CHANGE_HOLDER || change->from == NODE_NONE) {
        return false;
    }
    if (change->to != NODE_NONE && change->to == engine_vip(engine, change->vip).taker) {
        return true;
    }
    const struct node_view former = engine_node(engine, change->from);
    entry = mapping_find_vip(former.record, engine->core_config.vips[change->vip].id);
    return former.state == MEMBER_LEFT || (entry != NULL && entry->drained != 0) ||
           (former.record != NULL &&
            (former.record->flags & (RECORD_LEAVING | RECORD_DRAINED)) != 0);
}

static const char *at_least(uint16_t count)
{
    return count == IPC_COUNT_CAPPED ? "at least " : "";
}

/* Describes where connections are kept open, such as "3 on swarm-1, 1 on swarm-3", cut to fit. */
static void describe_kept(const struct engine *engine, const struct change *change,
                          char text[static TEXT_MAX / 2])
{
    const struct vip_view view = engine_vip(engine, change->vip);

    if (change->to == KEPT_SERVING) {
        (void)snprintf(text, TEXT_MAX / 2, "%s%d here", at_least(view.kept), view.kept);
        return;
    }
    for (uint8_t node = 0; node < engine->conf.node_count; node++) {
        const size_t used = strlen(text);

        if (view.kept_by[node] != 0) {
            (void)snprintf(text + used, TEXT_MAX / 2 - used, "%s%s%d on %s", used > 0 ? ", " : "",
                           at_least(view.kept_by[node]), view.kept_by[node],
                           text_node(&engine->conf, node));
        }
    }
}

/* Finds the cause of a change, and stores it for the status if it explains the VIP's state. */
static struct cause find_cause(struct engine *engine, const struct change *change)
{
    struct cause_move move = cause_move_of(change, engine->core_config.self);
    struct cause cause;

    move.from_record = engine_node(engine, move.from).record;
    move.to_record = engine_node(engine, move.to).record;
    move.service = change->type == CHANGE_VIP || change->type == CHANGE_HOLDER
                       ? service_of(engine, change->vip, false)
                       : "";
    cause = cause_find(&engine->conf, change, &move);
    if ((change->type == CHANGE_VIP || change->type == CHANGE_HOLDER) &&
        engine_vip(engine, change->vip).reason == change->reason) {
        engine->causes[change->vip] = cause;
    }
    return cause;
}

void report_change(struct engine *engine, const struct change *change)
{
    const struct cause cause = find_cause(engine, change);
    struct events_entry entry = {.wall_ms = clock_wall_ms(), .change = *change, .cause = &cause};
    char text[TEXT_MAX / 2] = "";
    const char *detail = change->type == CHANGE_CHECK ? engine->checks[change->check].detail : text;
    struct pack pack;

    if (change->type == CHANGE_VIP && change->reason == REASON_LINK) {
        text_link(&engine->links[change->vip], text);
    } else if (change->type == CHANGE_KEPT && change->to != KEPT_NONE) {
        describe_kept(engine, change, text);
    } else if (change->reason == REASON_SERVICE_FAILED) {
        detail = engine->services[change->vip].detail;
    }
    if (!is_planned(engine, change)) {
        evidence_change(&engine->evidence, change, engine->now);
    }
    if (change->type == CHANGE_MEMBER) {
        note_member(engine, change->node);
    }
    call_hook(engine, change, cause.text, detail);
    write_log(engine, change, cause.text, detail);
    (void)snprintf(entry.detail, sizeof entry.detail, "%.*s", (int)sizeof entry.detail - 1, detail);
    pack_init(&pack);
    events_pack_entry(&entry, &engine->conf, &pack);
    save_event(engine, &pack);
}

static void save_fields(struct engine *engine, const struct events_fields *fields)
{
    struct pack pack;

    pack_init(&pack);
    events_pack_fields(fields, clock_wall_ms(), &pack);
    save_event(engine, &pack);
}

void report_daemon(struct engine *engine, enum reason reason, const char *text)
{
    const struct events_fields fields = {.kind = "daemon",
                                         .node = engine->conf.nodes[engine->core_config.self].name,
                                         .to = reason == REASON_STARTED ? "started" : "stopped",
                                         .reason = text,
                                         .reason_code = reason_code(reason)};

    save_fields(engine, &fields);
}

/* Lists a tenant's ports, such as "443, 53/udp", cut to fit. */
static void describe_ports(const struct ipc_tenant *tenant, char text[static TEXT_MAX / 2])
{
    char port[INVENTORY_PORT_TEXT];

    text[0] = '\0';
    for (unsigned i = 0; i < tenant->port_count; i++) {
        const size_t used = strlen(text);

        (void)snprintf(text + used, TEXT_MAX / 2 - used, "%s%s", i > 0 ? ", " : "",
                       inventory_port_text(&tenant->ports[i], port));
    }
}

void report_tenant(struct engine *engine, uint8_t vip, const struct ipc_tenant *from,
                   const struct ipc_tenant *to)
{
    char reason[TEXT_MAX];
    char ports[TEXT_MAX / 2];
    const struct events_fields fields = {.kind = "service",
                                         .vip = engine->conf.vips[vip].name,
                                         .from = from->id != ID_NONE ? from->service : NULL,
                                         .to = to->id != ID_NONE ? to->service : NULL,
                                         .reason = reason,
                                         .reason_code = to->id != ID_NONE ? "address_assigned"
                                                                          : "address_free",
                                         .detail = to->port_count > 0 ? ports : NULL};

    describe_ports(to, ports);
    if (to->id == ID_NONE) {
        (void)snprintf(reason, sizeof reason, "%s is free again", fields.vip);
        /* An address that comes and goes with its only container is not flapping. */
        evidence_forget(&engine->evidence, &(struct conf_change){.vips = UINT32_C(1) << vip});
    } else {
        (void)snprintf(reason, sizeof reason, "%s goes to service %s%s%s", fields.vip, to->service,
                       to->port_count > 1   ? ", ports "
                       : to->port_count > 0 ? ", port "
                                            : "",
                       ports);
    }
    log_notice("%s", reason);
    save_fields(engine, &fields);
}

void report_forgotten(struct engine *engine, const char *node, const char *why)
{
    const struct node_view view = engine_node(engine, core_node_index(engine->core, name_id(node)));
    const struct events_fields fields = {.kind = text_change_kind(CHANGE_MEMBER),
                                         .node = node,
                                         .from = member_state_name(view.state),
                                         .to = "forgotten",
                                         .reason = why,
                                         .reason_code = "forgotten"};
    log_notice("forgot node %s: %s", node, why);
    save_fields(engine, &fields);
}

void report_drain(struct engine *engine, bool drained, const char *vip, const char *user)
{
    char reason[TEXT_MAX / 2];
    const struct events_fields fields = {.kind = "drain",
                                         .vip = vip,
                                         .node = engine->conf.nodes[engine->core_config.self].name,
                                         .to = drained ? "drained" : "undrained",
                                         .reason = reason,
                                         .reason_code = "operator"};

    (void)snprintf(reason, sizeof reason, "requested by %s", user);
    save_fields(engine, &fields);
}
