// SPDX-License-Identifier: MIT
#include "engine/cause.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/name.h"

struct cause_move cause_move_of(const struct change *change, uint8_t self)
{
    if (change->type == CHANGE_HOLDER) {
        return (struct cause_move){.from = change->from, .to = change->to};
    }
    if (change->type != CHANGE_VIP) {
        return (struct cause_move){.from = NODE_NONE, .to = NODE_NONE};
    }
    if (change->to == VIP_CLAIMING || change->to == VIP_HOLDING) {
        return (struct cause_move){.from = change->node, .to = self};
    }
    if (change->from == VIP_HOLDING || change->from == VIP_RELEASING) {
        return (struct cause_move){.from = self, .to = change->node};
    }
    return (struct cause_move){.from = NODE_NONE, .to = NODE_NONE};
}

const struct conf_check *cause_failed_check(const struct conf *conf, const struct record *record)
{
    for (unsigned i = 0; record != NULL && record->failed_check != ID_NONE && i < conf->check_count;
         i++) {
        if (conf->checks[i].name[0] != '\0' &&
            name_id(conf->checks[i].name) == record->failed_check) {
            return &conf->checks[i];
        }
    }
    return NULL;
}

static const struct record_vip *entry_of(const struct record *record, const struct conf_vip *vip)
{
    const uint32_t id = name_id(vip->name);

    for (unsigned i = 0; record != NULL && i < record->vip_count; i++) {
        if (record->vips[i].vip == id) {
            return &record->vips[i];
        }
    }
    return NULL;
}

/* A check of one VIP of a group counts for the others too. */
static bool is_for(const struct conf *conf, const struct conf_check *check, uint8_t vip)
{
    const char *group = conf->vips[vip].group;

    for (unsigned i = 0; i < conf->vip_count; i++) {
        if ((check->vips >> i & 1) != 0 &&
            (i == vip || (group[0] != '\0' && strcmp(group, conf->vips[i].group) == 0))) {
            return true;
        }
    }
    return check->vips == 0;
}

__attribute__((format(printf, 3, 4))) static void say(struct cause *cause, enum reason reason,
                                                      const char *format, ...)
{
    va_list arguments;

    cause->reason = reason;
    va_start(arguments, format);
    (void)vsnprintf(cause->text, sizeof cause->text, format, arguments);
    va_end(arguments);
}

/* Explains a move away from a node that is alive. Leaves `cause` alone if its record does not. */
static void explain_switchover(const struct conf *conf, uint8_t vip, const struct cause_move *move,
                               struct cause *cause)
{
    const struct record *record = move->from_record;
    const struct record_vip *former = entry_of(record, &conf->vips[vip]);
    const struct record_vip *next = entry_of(move->to_record, &conf->vips[vip]);
    const struct conf_check *check = cause_failed_check(conf, record);
    const char *name = conf->nodes[move->from].name;
    const bool has_check = check != NULL && is_for(conf, check, vip);

    if (record != NULL && (record->flags & RECORD_LEAVING) != 0) {
        say(cause, REASON_HOLDER_LEFT, "%s shut down cleanly", name);
    } else if (record == NULL || former == NULL) {
        return;
    } else if (has_check && check->role) {
        say(cause, REASON_ROLE_LOST, "role check %s no longer passes on %s", check->name, name);
    } else if ((record->flags & RECORD_DRAINED) != 0 || former->drained != 0) {
        say(cause, REASON_HOLDER_DRAINED, "%s was drained%s", name,
            record->swarm.availability == AVAILABILITY_DRAINED ? " in the swarm" : "");
    } else if ((record->flags & RECORD_HEALTHY) == 0 || former->unhealthy != 0) {
        if (has_check && check->weight == 0) {
            say(cause, REASON_CHECK_FAILED, "check %s failed on %s", check->name, name);
        } else {
            say(cause, REASON_HOLDER_UNHEALTHY, "%s is unhealthy", name);
        }
    } else if (former->ready == VIP_READY_NO) {
        say(cause, REASON_HOLDER_NOT_READY, "%s can no longer hold the VIP", name);
    } else if (next == NULL || next->priority <= former->priority) {
        return;
    } else if (has_check && check->weight < 0 &&
               former->priority - check->weight >= next->priority) {
        say(cause, REASON_CHECK_FAILED, "check %s failed on %s and lowered its priority",
            check->name, name);
    } else {
        say(cause, REASON_PREFERRED, "%s has a higher priority than %s", conf->nodes[move->to].name,
            name);
    }
}

static bool is_switchover(enum reason reason)
{
    return reason == REASON_HANDED_OVER || reason == REASON_BETTER_CLAIMS ||
           reason == REASON_PREFERRED || reason == REASON_HOLDER_DRAINED ||
           reason == REASON_HOLDER_UNHEALTHY || reason == REASON_HOLDER_NOT_READY ||
           reason == REASON_UNHEALTHY || reason == REASON_ROLE_LOST;
}

struct cause cause_find(const struct conf *conf, const struct change *change,
                        const struct cause_move *move)
{
    struct cause ret = {.reported = change->reason};

    say(&ret, change->reason, "%s", reason_text(change->reason));
    if (move->from == NODE_NONE) {
        return ret;
    }
    if (change->reason == REASON_HOLDER_DEAD) {
        say(&ret, change->reason, "%s stopped responding", conf->nodes[move->from].name);
    } else if (change->reason == REASON_HOLDER_LEFT) {
        say(&ret, change->reason, "%s shut down cleanly", conf->nodes[move->from].name);
    } else if (change->reason == REASON_HOLDER_ENDED) {
        say(&ret, change->reason, "the daemon crashed on %s", conf->nodes[move->from].name);
    } else if (is_switchover(change->reason)) {
        explain_switchover(conf, change->vip, move, &ret);
    }
    return ret;
}
