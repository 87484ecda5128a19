// SPDX-License-Identifier: MIT
#include "internal.h"

#include <stdio.h>
#include <string.h>

#include "common/name.h"
#include "engine/convert.h"
#include "log/log.h"

/* Saves and publishes an event, and frees `pack`. */
static void save_event(struct engine *engine, struct pack *pack, int64_t wall_ms)
{
    engine->saved_ms = wall_ms;
    events_add(&engine->events, pack);
    state_link_send_events(&engine->state);
    if (control_is_followed(&engine->control))
        control_publish(&engine->control, pack);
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
    if (change->type != CHANGE_HOLDER || change->from == NODE_NONE)
        return false;
    if (change->to != NODE_NONE && change->to == engine_vip(engine, change->vip).taker)
        return true;
    const struct node_view former = engine_node(engine, change->from);
    const struct record_vip *entry =
        find_record_vip(former.record, engine->core_config.vips[change->vip].id);
    return former.state == MEMBER_LEFT || (entry != NULL && entry->drained != 0) ||
           (former.record != NULL &&
            (former.record->flags & (RECORD_LEAVING | RECORD_DRAINED)) != 0);
}

static const char *count_prefix(uint16_t count)
{
    return count == IPC_COUNT_CAPPED ? "at least " : "";
}

/* Describes where connections are preserved, such as "3 on swarm-1, 1 on swarm-3", cut to fit. */
static void describe_preserved(const struct engine *engine, const struct change *change,
                               char text[static TEXT_MAX / 2])
{
    const struct vip_view view = engine_vip(engine, change->vip);

    if (change->to == PRESERVE_SERVING) {
        (void)snprintf(text, TEXT_MAX / 2, "%s%d here", count_prefix(view.preserved),
                       view.preserved);
        return;
    }
    for (uint8_t node = 0; node < engine->conf.node_count; node++) {
        const size_t used = strlen(text);

        if (view.preserved_by[node] != 0) {
            (void)snprintf(text + used, TEXT_MAX / 2 - used, "%s%s%d on %s", used > 0 ? ", " : "",
                           count_prefix(view.preserved_by[node]), view.preserved_by[node],
                           text_node(&engine->conf, node));
        }
    }
}

/* Finds the cause of a change, and stores it for the status if it explains the VIP's state. */
static struct cause find_cause(struct engine *engine, const struct change *change)
{
    struct cause_move move = cause_move_of(change, engine->core_config.self);

    move.from_record = engine_node(engine, move.from).record;
    move.to_record = engine_node(engine, move.to).record;
    move.service = change->type == CHANGE_VIP || change->type == CHANGE_HOLDER
                       ? report_service_name(engine, change->vip, false)
                       : "";
    struct cause cause = cause_find(&engine->conf, change, &move);
    if ((change->type == CHANGE_VIP || change->type == CHANGE_HOLDER) &&
        engine_vip(engine, change->vip).reason == change->reason)
        engine->causes[change->vip] = cause;
    return cause;
}

/* Returns true if the holder only seems to go or to return, as this node's own cable does. Corrects
 * the cause. */
static bool blame_own_link(struct engine *engine, const struct change *change, struct cause *cause)
{
    if (change->type != CHANGE_HOLDER)
        return false;
    uint32_t *unseen = &engine->unseen_holders[change->vip];
    const uint32_t before = *unseen;

    *unseen = ID_NONE;
    if (isolation_explains(engine, change) == OWN_FAULT_CERTAIN) {
        *unseen = engine->core_config.nodes[change->from].id;
        cause->reason = engine->cannot_send ? REASON_MUTE : REASON_LINK;
        (void)snprintf(cause->text, sizeof cause->text,
                       "this node's own network went down, so it cannot hear the holder");
    } else if (change->from == NODE_NONE && change->to != NODE_NONE &&
               engine->core_config.nodes[change->to].id == before) {
        cause->reason = REASON_HEARD;
        (void)snprintf(cause->text, sizeof cause->text, "this node hears the holder again");
    } else {
        return false;
    }
    cause->reported = engine_vip(engine, change->vip).reason;
    engine->causes[change->vip] = *cause;
    return true;
}

/* Writes a change to the log and the history. */
static void record_change(struct engine *engine, struct events_entry *entry, const char *detail)
{
    struct pack pack;

    write_log(engine, &entry->change, entry->cause->text, detail);
    (void)snprintf(entry->detail, sizeof entry->detail, "%.*s", (int)sizeof entry->detail - 1,
                   detail);
    pack_init(&pack);
    events_pack_entry(entry, &engine->conf, &pack);
    save_event(engine, &pack, entry->wall_ms);
}

/* A late heartbeat is common on a busy host, so a suspicion is recorded only when it ends without a
 * reply. Returns true if `change` itself stays out of the history. */
static bool defer_suspicion(struct engine *engine, const struct change *change)
{
    char text[TEXT_MAX];

    if (change->type != CHANGE_MEMBER)
        return false;
    if (change->to == MEMBER_SUSPECT ||
        (change->from == MEMBER_SUSPECT && change->reason == REASON_HEARD)) {
        engine->suspected_ms[change->node] = clock_wall_ms();
        log_debug("%s", text_change(&engine->conf, change, reason_text(change->reason), text));
        return true;
    }
    if (change->from == MEMBER_SUSPECT) {
        const int64_t since_ms = engine->suspected_ms[change->node];
        struct events_entry entry = {.wall_ms = since_ms > engine->saved_ms
                                                    ? since_ms
                                                    : engine->saved_ms, /* stay in order */
                                     .change = {.type = CHANGE_MEMBER,
                                                .node = change->node,
                                                .from = MEMBER_ALIVE,
                                                .to = MEMBER_SUSPECT,
                                                .reason = REASON_SILENT}};
        const struct cause cause = find_cause(engine, &entry.change);

        entry.cause = &cause;
        record_change(engine, &entry, "");
    }
    return false;
}

/* Notes when a node that is declared dead was last heard, to measure its silence if it returns. */
static void note_silence(struct engine *engine, const struct change *change)
{
    if (change->type != CHANGE_MEMBER || change->to != MEMBER_DEAD)
        return;
    const uint64_t age_ns = engine_node(engine, change->node).last_heard_ns;

    engine->evidence.nodes[change->node].silent_since =
        (struct mono){engine->now.ns - span_min(age_ns, engine->now.ns)};
}

/* A holder that goes while this node hears nobody, and returns with its VIP, never lost that VIP.
 */
static void note_own_isolation(struct engine *engine, const struct change *change)
{
    if (change->type == CHANGE_HOLDER && isolation_explains(engine, change) == OWN_FAULT_POSSIBLE)
        evidence_doubt(&engine->evidence, change->vip, change->from);
    if (change->type != CHANGE_MEMBER || change->from != MEMBER_DEAD || change->to != MEMBER_ALIVE)
        return;
    const struct record *record = engine_node(engine, change->node).record;

    EACH_BIT (vip, conf_vips(&engine->conf)) {
        const struct record_vip *entry = find_record_vip(record, engine->core_config.vips[vip].id);

        evidence_resolve_doubt(&engine->evidence, vip, change->node,
                               entry != NULL && entry->state == VIP_HOLDING);
    }
}

void report_change(struct engine *engine, const struct change *change)
{
    struct cause cause = find_cause(engine, change);
    struct events_entry entry = {.wall_ms = clock_wall_ms(), .change = *change, .cause = &cause};
    char text[TEXT_MAX / 2] = "";
    const char *detail = change->type == CHANGE_CHECK ? engine->checks[change->check].detail : text;

    if (change->type == CHANGE_VIP && change->reason == REASON_LINK)
        text_link(&engine->links[change->vip], text);
    else if (change->type == CHANGE_PRESERVED && change->to != PRESERVE_NONE)
        describe_preserved(engine, change, text);
    else if (change->reason == REASON_SERVICE_FAILED)
        detail = engine->services[change->vip].detail;
    engine->verdicts_are_stale = true;
    note_silence(engine, change);
    note_own_isolation(engine, change);
    if (!blame_own_link(engine, change, &cause) && !is_planned(engine, change))
        evidence_change(&engine->evidence, change, engine->now);
    report_to_hook(engine, change, &cause, detail);
    if (!defer_suspicion(engine, change))
        record_change(engine, &entry, detail);
}

static void save_fields(struct engine *engine, const struct events_fields *fields)
{
    const int64_t wall_ms = clock_wall_ms();
    struct pack pack;

    pack_init(&pack);
    events_pack_fields(fields, wall_ms, &pack);
    save_event(engine, &pack, wall_ms);
}

void report_verdict(struct engine *engine, uint8_t vip, enum verdict from)
{
    const struct verdict_state *verdict = &engine->verdicts[vip];
    const struct events_fields fields = {.kind = "verdict",
                                         .vip = engine->conf.vips[vip].name,
                                         .from = verdict_name(from),
                                         .to = verdict_name(verdict->value),
                                         .reason = engine->verdict_reasons[vip],
                                         .reason_code = verdict_cause_code(verdict->cause)};
    const struct log_field journal[] = {
        {"VIPGOSSIP_KIND", fields.kind},     {"VIPGOSSIP_VIP", fields.vip},
        {"VIPGOSSIP_FROM", fields.from},     {"VIPGOSSIP_TO", fields.to},
        {"VIPGOSSIP_REASON", fields.reason}, {NULL, NULL},
    };

    log_fields(verdict->value == VERDICT_DOWN ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, journal,
               "%s is %s: %s", fields.vip, fields.to, fields.reason);
    save_fields(engine, &fields);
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

void report_drain(struct engine *engine, bool drained, const char *vip, int64_t uid)
{
    char text[TEXT_USER_MAX];
    const char *user = text_user(uid, text);
    char reason[TEXT_MAX / 2];
    const struct events_fields fields = {.kind = "drain",
                                         .vip = vip,
                                         .node = engine->conf.nodes[engine->core_config.self].name,
                                         .to = drained ? "drained" : "undrained",
                                         .reason = reason,
                                         .reason_code = "operator"};

    (void)snprintf(reason, sizeof reason, "requested by %s", user);
    log_notice("%s %s this node%s%s", user, fields.to, vip != NULL ? " for VIP " : "",
               vip != NULL ? vip : "");
    save_fields(engine, &fields);
}
