// SPDX-License-Identifier: MIT
#include "state.h"

#include <stdio.h>

#include "common/name.h"
#include "log/log.h"

/* Saves and publishes an event, and frees `pack`. */
static void save_event(struct engine *engine, struct pack *pack, int64_t wall_ms)
{
    engine->report.saved_ms = wall_ms;
    events_add(&engine->history.events, pack);
    state_link_send_events(&engine->links.state);
    if (control_is_followed(&engine->links.control))
        control_publish(&engine->links.control, pack);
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
        {"VIPGOSSIP_REASON", why},       {nullptr, nullptr},
    };
    const bool is_bad = (change->type == CHANGE_VIP && change->to == VIP_FAULT) ||
                        (change->type == CHANGE_VERIFIED && change->to == VERIFIED_NO) ||
                        (change->type == CHANGE_SECOND_PRIMARY && change->to != NODE_NONE) ||
                        (change->type == CHANGE_CHECK && change->to == CHECK_FAILED &&
                         (!engine->conf.checks[change->check].role ||
                          engine->inputs.checks[change->check].is_error));
    /* In "ok -> failed: exit code 1", the reason "the check failed" would be redundant. */
    const bool is_implied =
        change->type == CHANGE_CHECK && detail[0] != '\0' &&
        (change->reason == REASON_CHECK_OK || change->reason == REASON_CHECK_FAILED);
    char text[TEXT_MAX];

    (void)text_change(&engine->conf, change, (struct explanation){is_implied ? "" : why, detail},
                      text);
    log_fields(is_bad ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, journal, "%s", text);
}

/* Writes a change to the log and the history. */
static void record_change(struct engine *engine, struct events_entry *entry, const char *detail)
{
    struct pack pack;

    write_log(engine, &entry->change,
              entry->cause != nullptr ? entry->cause->text : reason_text(entry->change.reason),
              detail);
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
        engine->report.suspected_ms[change->node] = clock_wall_ms();
        log_debug("%s", text_change(&engine->conf, change,
                                    (struct explanation){reason_text(change->reason), ""}, text));
        return true;
    }
    if (change->from == MEMBER_SUSPECT) {
        const int64_t since_ms = engine->report.suspected_ms[change->node];
        struct events_entry entry = {
            .wall_ms = span_max_ms(since_ms, engine->report.saved_ms), /* stay in order */
            .change = {.type = CHANGE_MEMBER,
                       .node = change->node,
                       .from = MEMBER_ALIVE,
                       .to = MEMBER_SUSPECT,
                       .reason = REASON_SILENT}};

        record_change(engine, &entry, "");
    }
    return false;
}

void event_log_change(struct engine *engine, const struct change *change, const struct cause *cause,
                      const char *detail)
{
    struct events_entry entry = {.wall_ms = clock_wall_ms(), .change = *change, .cause = cause};

    if (!defer_suspicion(engine, change))
        record_change(engine, &entry, detail);
}

void event_log_fields(struct engine *engine, const struct events_fields *fields)
{
    const int64_t wall_ms = clock_wall_ms();
    struct pack pack;

    pack_init(&pack);
    events_pack_fields(fields, wall_ms, &pack);
    save_event(engine, &pack, wall_ms);
}

void event_log_verdict(struct engine *engine, uint8_t vip, enum verdict from)
{
    const struct verdict_state *verdict = &engine->diagnosis.verdicts[vip];
    const struct events_fields fields = {.kind = "verdict",
                                         .vip = engine->conf.vips[vip].name,
                                         .from = verdict_name(from),
                                         .to = verdict_name(verdict->value),
                                         .reason = engine->diagnosis.verdict_reasons[vip],
                                         .reason_code = verdict_cause_code(verdict->cause)};
    const struct log_field journal[] = {
        {"VIPGOSSIP_KIND", fields.kind},     {"VIPGOSSIP_VIP", fields.vip},
        {"VIPGOSSIP_FROM", fields.from},     {"VIPGOSSIP_TO", fields.to},
        {"VIPGOSSIP_REASON", fields.reason}, {nullptr, nullptr},
    };

    log_fields(verdict->value == VERDICT_DOWN ? LOG_LEVEL_WARNING : LOG_LEVEL_NOTICE, journal,
               "%s%s is %s: %s", verdict->value == VERDICT_UNKNOWN ? "the state of " : "",
               fields.vip, fields.to, fields.reason);
    event_log_fields(engine, &fields);
}

void event_log_daemon(struct engine *engine, enum reason reason, const char *text)
{
    static const char *const states[] = {
        [REASON_STARTED] = "started", [REASON_LEFT] = "stopped", [REASON_ENDED] = "recovered"};
    const struct events_fields fields = {.kind = "daemon",
                                         .node = engine->conf.nodes[engine->core_config.self].name,
                                         .to = states[reason],
                                         .reason = text,
                                         .reason_code = reason_code(reason)};

    event_log_fields(engine, &fields);
}

void event_log_forgotten(struct engine *engine, const char *node, const char *why)
{
    const struct node_view view = engine_node(engine, core_node_index(engine->core, name_id(node)));
    const struct events_fields fields = {.kind = text_change_kind(CHANGE_MEMBER),
                                         .node = node,
                                         .from = member_state_name(view.state),
                                         .to = "forgotten",
                                         .reason = why,
                                         .reason_code = "forgotten"};
    log_notice("forgot node %s: %s", node, why);
    event_log_fields(engine, &fields);
}

void event_log_drain(struct engine *engine, bool drained, const char *vip, int64_t uid)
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
    log_notice("%s %s this node%s%s", user, fields.to, vip != nullptr ? " for VIP " : "",
               vip != nullptr ? vip : "");
    event_log_fields(engine, &fields);
}
