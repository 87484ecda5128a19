// SPDX-License-Identifier: MIT
#include "base/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/name.h"
#include "engine/convert.h"
#include "ipc/status.h"
#include "text/buffer.h"

const char *text_node(const struct conf *conf, uint8_t node)
{
    return node == NODE_NONE ? nullptr : conf->nodes[node].name;
}

const char *text_user(int64_t uid, char text[static TEXT_USER_MAX])
{
    (void)snprintf(text, TEXT_USER_MAX, "uid %" PRId64, uid);
    return uid > 0 ? text : uid == 0 ? "root" : "an operator";
}

static const struct {
    const char *kind;
    const char *what; /* names the value that has changed in a log line; empty for a state */
} changes[] = {
    [CHANGE_VIP] = {"state", ""},
    [CHANGE_HOLDER] = {"holder", "holder "},
    [CHANGE_MEMBER] = {"node", ""},
    [CHANGE_CHECK] = {"check", ""},
    [CHANGE_SPLIT_BRAIN] = {"conflict", "second holder "},
    [CHANGE_AVAILABILITY] = {"swarm", ""},
    [CHANGE_CONFLICT] = {"conflict", ""},
    [CHANGE_VERIFIED] = {"verified", ""},
    [CHANGE_PRESERVED] = {"kept", "kept connections "},
    [CHANGE_TAKE] = {"take", "taken by "},
    [CHANGE_SECOND_PRIMARY] = {"second_primary", "second primary "},
};

const char *text_change_kind(enum change_type type)
{
    return changes[type].kind;
}

const char *text_change_value(const struct conf *conf, enum change_type type, uint8_t value)
{
    switch (type) {
    case CHANGE_VIP:
        return vip_state_name((enum vip_state)value);
    case CHANGE_HOLDER:
    case CHANGE_SPLIT_BRAIN:
    case CHANGE_TAKE:
    case CHANGE_SECOND_PRIMARY:
        return text_node(conf, value);
    case CHANGE_CONFLICT: /* the other host is identified by its MAC address */
        break;
    case CHANGE_MEMBER:
        return member_state_name((enum member_state)value);
    case CHANGE_CHECK:
        return check_state_name((enum check_state)value);
    case CHANGE_VERIFIED:
        return verified_name((enum verified)value);
    case CHANGE_AVAILABILITY:
        return availability_name((enum availability)value);
    case CHANGE_PRESERVED:
        return preserve_role_name((enum preserve_role)value);
    }
    return nullptr;
}

const char *text_link_state(const struct ipc_message *link)
{
    return link->reason < IPC_LINK_COUNT ? ipc_links[link->reason] : nullptr;
}

void text_link(const struct ipc_message *link, char text[static TEXT_MAX / 2])
{
    const char *state = text_link_state(link);

    if (link->reason == IPC_LINK_PORT) {
        (void)snprintf(text, TEXT_MAX / 2, "%s is a port of %s", link->interface, link->port_of);
    } else if (link->reason == IPC_LINK_NO_CARRIER) {
        (void)snprintf(text, TEXT_MAX / 2, "%s has no carrier", link->interface);
    } else if (link->reason == IPC_LINK_NO_IPV6) {
        (void)snprintf(text, TEXT_MAX / 2, "IPv6 is disabled on %s", link->interface);
    } else if (link->reason == IPC_LINK_NOWHERE) {
        (void)snprintf(text, TEXT_MAX / 2, "no connected network contains the VIP");
    } else {
        (void)snprintf(text, TEXT_MAX / 2, "%s is %s", link->interface,
                       state != nullptr ? state : "in an unknown state");
    }
}

const char *text_error(int32_t error)
{
    const char *text = strerrordesc_np(error);

    return text != nullptr ? text : "unknown error";
}

void text_reason(const struct change *change, const char *why, const char *detail,
                 char text[static TEXT_MAX / 2])
{
    char mac[CONF_MAC_TEXT] = "";

    if (detail[0] == '\0' && change->error != 0)
        detail = text_error(change->error);
    else if (detail[0] == '\0' && reason_has_mac(change->reason))
        detail = conf_mac_text(change->mac, mac);
    (void)snprintf(text, TEXT_MAX / 2, "%s%s%s", why, detail[0] != '\0' ? ": " : "", detail);
}

const char *text_past(enum reason reason, const char *why)
{
    static const char *const texts[REASON_COUNT] = {
        [REASON_PREFERRED] = "this node outranked the holder",
        [REASON_BETTER_CLAIMS] = "a higher-ranked node claimed the VIP",
        [REASON_BETTER_HOLDS] = "a higher-ranked node held the VIP too",
        [REASON_NOT_HEARD] = "another holder did not hear this node",
        [REASON_NOT_ELECTED] = "another node was elected",
        [REASON_RESYNCHRONISING] = "this node may have been out of date, and probed its peers",
        [REASON_STOPPING] = "this node was shutting down",
        [REASON_MUTE] = "this node could not send heartbeats",
        [REASON_CUT_OFF] = "this node was cut off from the VIP's network",
        [REASON_ADDRESS_ANSWERED] = "no peer was heard, and a host answered for the VIP",
        [REASON_ADDRESS_USED] = "another host answered for the address",
        [REASON_FOREIGN_HOST] = "a host outside the cluster used the address",
        [REASON_UNHEARD_NODE] = "an unreachable node used the address",
        [REASON_LEASE_REFUSED] = "the voters had a different lease or mode",
        [REASON_UNHEALTHY] = "this node was unhealthy",
        [REASON_ROLE_LOST] = "a role check did not pass on this node",
        [REASON_NO_CONTAINER] = "no container that requested the address was ready",
        [REASON_BETTER_CONTAINER] = "another container answered on more ports, or crashed less",
        [REASON_HOLDER_NOT_READY] = "the holder could no longer hold the VIP",
        [REASON_HOLDER_CUT_OFF] = "the holder was cut off from the VIP's network",
        [REASON_HOLDER_UNHEALTHY] = "the holder was unhealthy",
        [REASON_HOLDER_DRAINED] = "the holder was drained",
        [REASON_SPREAD] = "the VIPs were shared evenly",
        [REASON_SPLIT_BRAIN] = "split brain: another node held the VIP too",
        [REASON_RETIRED] = "the VIP was no longer configured on this node",
        [REASON_UNVERIFIED] = "the holder did not reply to probes of the VIP",
        [REASON_VERIFIED] = "the holder replied to probes of the VIP",
        [REASON_PROXIED] = "a proxy replied to probes, or ping was filtered",
        [REASON_GROUP] = "another VIP of its group was on another node",
        [REASON_SECOND_PRIMARY] = "its role check passed beside the holder's",
        [REASON_SERVICE_STARTED] = "the service started",
        [REASON_PRESERVED_HERE] = "this node kept serving its open connections",
        [REASON_PRESERVED_ELSEWHERE] = "a former holder still served connections",
        [REASON_PRESERVED_NEEDS_VIP] = "a service on this node needed the VIP for new sockets",
        [REASON_PRESERVED_UNREACHED] = "the holder did not forward their packets",
        [REASON_PRESERVED_OWN] = "this node took the VIP back",
        [REASON_PRESERVED_REFUSED] = "this host could not keep connections",
        [REASON_PRESERVED_NOWHERE] = "no reachable former holder had connections left",
        [REASON_PRESERVED_RELEASED] = "this node no longer held the VIP",
    };

    return texts[reason] != nullptr && strcmp(why, reason_text(reason)) == 0 ? texts[reason] : why;
}

static const char *or_nobody(const char *name)
{
    return name != nullptr ? name : "nobody";
}

struct subject {
    const char *kind;
    const char *name;
};

static struct subject subject_of(const struct conf *conf, const struct change *change)
{
    switch (change->type) {
    case CHANGE_MEMBER:
        return (struct subject){"node", conf->nodes[change->node].name};
    case CHANGE_CHECK:
        return (struct subject){"check", conf->checks[change->check].name};
    case CHANGE_AVAILABILITY:
        return (struct subject){"this", "node"};
    case CHANGE_VIP:
    case CHANGE_HOLDER:
    case CHANGE_SPLIT_BRAIN:
    case CHANGE_CONFLICT:
    case CHANGE_VERIFIED:
    case CHANGE_PRESERVED:
    case CHANGE_TAKE:
    case CHANGE_SECOND_PRIMARY:
        break;
    }
    return (struct subject){"vip", conf->vips[change->vip].name};
}

/* Returns the text that precedes the other node's name in a log line, such as " (next holder: ". */
static const char *other_node_label(const struct change *change)
{
    const bool gives_away = change->type == CHANGE_VIP &&
                            (change->from == VIP_HOLDING || change->from == VIP_RELEASING) &&
                            (change->to == VIP_RELEASING || change->to == VIP_STANDBY);

    if (change->type == CHANGE_AVAILABILITY)
        return " (reported by ";
    return gives_away ? " (next holder: " : " (";
}

/* Returns the other node of a change, or nullptr if there is none or `why` already names it. */
static const char *find_other_node(const struct conf *conf, const struct change *change,
                                   const char *why)
{
    const bool has_other = change->type == CHANGE_VIP || change->type == CHANGE_VERIFIED ||
                           change->type == CHANGE_AVAILABILITY || change->type == CHANGE_CONFLICT;
    const char *other = has_other ? text_node(conf, change->node) : nullptr;
    const bool is_refined = strcmp(why, reason_text(change->reason)) != 0;

    return other != nullptr && is_refined && strstr(why, other) != nullptr ? nullptr : other;
}

const char *text_change(const struct conf *conf, const struct change *change,
                        struct explanation explanation, char text[static TEXT_MAX])
{
    const struct subject subject = subject_of(conf, change);
    const char *other = find_other_node(conf, change, explanation.why);
    char reason[TEXT_MAX / 2];

    text_reason(change, explanation.why, "", reason);
    (void)snprintf(text, TEXT_MAX, "%s %s", subject.kind, subject.name);
    if (change->type != CHANGE_CONFLICT)
        (void)buffer_append(text, TEXT_MAX, ": %s%s -> %s", changes[change->type].what,
                            or_nobody(text_change_value(conf, change->type, change->from)),
                            or_nobody(text_change_value(conf, change->type, change->to)));
    if (reason[0] != '\0')
        (void)buffer_append(text, TEXT_MAX, ": %s", reason);
    if (explanation.detail[0] != '\0')
        (void)buffer_append(text, TEXT_MAX, ": %s", explanation.detail);
    if (other != nullptr)
        (void)buffer_append(text, TEXT_MAX, "%s%s)", other_node_label(change), other);
    return text;
}

struct cause_move cause_move_of(const struct change *change, uint8_t self)
{
    if (change->type == CHANGE_HOLDER)
        return (struct cause_move){.from = change->from, .to = change->to};
    if (change->type == CHANGE_VIP && (change->to == VIP_CLAIMING || change->to == VIP_HOLDING))
        return (struct cause_move){.from = change->node, .to = self};
    if (change->type == CHANGE_VIP &&
        (change->from == VIP_HOLDING || change->from == VIP_RELEASING))
        return (struct cause_move){.from = self, .to = change->node};
    return (struct cause_move){.from = NODE_NONE, .to = NODE_NONE};
}

const struct conf_check *cause_failed_check(const struct conf *conf, const struct record *record)
{
    for (unsigned i = 0;
         record != nullptr && record->failed_check != ID_NONE && i < conf->check_count; i++)
        if (conf->checks[i].name[0] != '\0' &&
            name_id(conf->checks[i].name) == record->failed_check)
            return &conf->checks[i];
    return nullptr;
}

bool cause_check_applies(const struct conf *conf, const struct conf_check *check, uint8_t vip)
{
    return check->vips == 0 || (check->vips & conf_vip_group(conf, vip)) != 0;
}

[[gnu::format(printf, 3, 4)]]
static void set_cause(struct cause *cause, enum reason reason, const char *format, ...)
{
    va_list arguments;

    cause->reason = reason;
    va_start(arguments, format);
    (void)vsnprintf(cause->text, sizeof cause->text, format, arguments);
    va_end(arguments);
}

/* Did a pool address leave its holder for lack of a container? An unhealthy container is known only
 * to that node; to the others, the node is just not ready. */
static bool lacks_container(const struct cause *cause, const struct record_vip *former,
                            const struct record_vip *next)
{
    return cause->reported == REASON_ROLE_LOST || former->service == ID_NONE ||
           (next != nullptr && next->service != ID_NONE && next->service != former->service);
}

/* Explains why a VIP moved away from a live node, using that node's record. Leaves `cause`
 * unchanged if the record gives no reason. */
static void explain_switchover(const struct conf *conf, uint8_t vip, const struct cause_move *move,
                               struct cause *cause)
{
    const struct record *record = move->from_record;
    const struct record_vip *former = find_record_vip(record, name_id(conf->vips[vip].name));
    const struct record_vip *next = find_record_vip(move->to_record, name_id(conf->vips[vip].name));
    const struct conf_check *check = cause_failed_check(conf, record);
    const char *name = conf->nodes[move->from].name;
    const bool has_check = check != nullptr && cause_check_applies(conf, check, vip);

    if (record != nullptr && (record->flags & RECORD_LEAVING) != 0) {
        set_cause(cause, REASON_HOLDER_LEFT, "%s shut down cleanly", name);
    } else if (record == nullptr || former == nullptr) {
        return;
    } else if (conf->vips[vip].pool != 0 && !(has_check && check->role) &&
               lacks_container(cause, former, next)) {
        set_cause(cause, REASON_NO_CONTAINER, "no container%s%s was ready on %s",
                  move->service[0] != '\0' ? " of service " : "", move->service, name);
    } else if (has_check && check->role) {
        set_cause(cause, REASON_ROLE_LOST, "role check %s no longer passed on %s", check->name,
                  name);
    } else if ((record->flags & RECORD_DRAINED) != 0 || former->drained != 0) {
        set_cause(cause, REASON_HOLDER_DRAINED, "%s was drained%s", name,
                  record->swarm.availability == AVAILABILITY_DRAINED ? " in the swarm" : "");
    } else if ((record->flags & RECORD_HEALTHY) == 0 || former->unhealthy != 0) {
        if (has_check && check->weight == 0)
            set_cause(cause, REASON_CHECK_FAILED, "check %s failed on %s", check->name, name);
        else
            set_cause(cause, REASON_HOLDER_UNHEALTHY, "%s became unhealthy", name);
    } else if (next != nullptr && next->shortfall < former->shortfall &&
               former->shortfall != SHORTFALL_UNTESTED) {
        set_cause(cause, REASON_BETTER_CONTAINER, "the container on %s %s", name,
                  (former->shortfall & SHORTFALL_CRASH_LOOP) != 0 ? "kept exiting"
                  : former->shortfall == SHORTFALL_DOUBTFUL       ? "had just crashed"
                                                                  : "answered on fewer ports");
    } else if (next != nullptr && (next->take & TAKE_OWN) != 0) {
        set_cause(cause, REASON_TAKEN, "an operator took the VIP to %s",
                  conf->nodes[move->to].name);
    } else if (former->ready == VIP_READY_NO) {
        set_cause(cause, REASON_HOLDER_NOT_READY, "%s could no longer hold the VIP", name);
    } else if (next != nullptr && next->priority == former->priority && conf->spread) {
        set_cause(cause, REASON_SPREAD, "%s had more than its share of the VIPs", name);
    } else if (next == nullptr || next->priority <= former->priority) {
        return;
    } else if (has_check && check->weight < 0 &&
               former->priority - check->weight >= next->priority) {
        set_cause(cause, REASON_CHECK_FAILED, "check %s failed on %s and lowered its priority",
                  check->name, name);
    } else {
        set_cause(cause, REASON_PREFERRED, "%s had a higher priority than %s",
                  conf->nodes[move->to].name, name);
    }
}

static bool is_switchover(enum reason reason)
{
    return reason == REASON_HANDED_OVER || reason == REASON_BETTER_CLAIMS ||
           reason == REASON_PREFERRED || reason == REASON_HOLDER_DRAINED ||
           reason == REASON_HOLDER_UNHEALTHY || reason == REASON_HOLDER_NOT_READY ||
           reason == REASON_UNHEALTHY || reason == REASON_ROLE_LOST ||
           reason == REASON_BETTER_CONTAINER;
}

struct cause cause_find(const struct conf *conf, const struct change *change,
                        const struct cause_move *move)
{
    struct cause ret = {.reported = change->reason};

    set_cause(&ret, change->reason, "%s", reason_text(change->reason));
    if (change->reason == REASON_HEARD && move->to != NODE_NONE)
        set_cause(&ret, change->reason, "%s already held the VIP", conf->nodes[move->to].name);
    if (move->from == NODE_NONE)
        return ret;
    if (change->reason == REASON_HOLDER_DEAD)
        set_cause(&ret, change->reason, "%s stopped responding", conf->nodes[move->from].name);
    else if (change->reason == REASON_HOLDER_LEFT)
        set_cause(&ret, change->reason, "%s shut down cleanly", conf->nodes[move->from].name);
    else if (change->reason == REASON_HOLDER_ENDED)
        set_cause(&ret, change->reason, "the daemon crashed on %s", conf->nodes[move->from].name);
    else if (is_switchover(change->reason))
        explain_switchover(conf, change->vip, move, &ret);
    return ret;
}
