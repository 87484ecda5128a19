// SPDX-License-Identifier: MIT
#include "reporter.h"

#include <string.h>

const char *reporter_other_than(const char *except, const struct ipc_situation *now)
{
    const char *first = strcmp(now->self, except) != 0 ? now->self : nullptr;

    for (unsigned i = 0; i < now->count; i++) {
        const struct ipc_subject *node = &now->subjects[i];

        if (node->kind == SUBJECT_NODE && node->condition == CONDITION_FINE &&
            node->lacks_webhook == 0 && strcmp(node->name, except) != 0 &&
            (first == nullptr || strcmp(node->name, first) < 0))
            first = node->name;
    }
    return first != nullptr ? first : now->self;
}

bool reporter_is_absent(const char *node, const struct ipc_situation *now)
{
    for (unsigned i = 0; i < now->count; i++)
        if (now->subjects[i].kind == SUBJECT_NODE && strcmp(now->subjects[i].name, node) == 0)
            return now->subjects[i].condition == CONDITION_IMPAIRED ||
                   now->subjects[i].lacks_webhook != 0;
    return strcmp(node, now->self) != 0;
}

/* A holder also reports the lost protection, so one message can cover that and the lost node. */
static const char *reporter_of_nodes(const struct ipc_situation *now)
{
    const struct ipc_subject *first = nullptr;

    for (unsigned i = 0; i < now->count; i++) {
        const struct ipc_subject *vip = &now->subjects[i];

        if (vip->kind == SUBJECT_VIP && vip->holder[0] != '\0' && vip->is_unreachable == 0 &&
            !reporter_is_absent(vip->holder, now) &&
            (first == nullptr || strcmp(vip->name, first->name) < 0))
            first = vip;
    }
    return first != nullptr ? first->holder : reporter_other_than("", now);
}

/* Some outages are known only to the holder, or to the node that has just given the VIP up. */
static const char *reporter_of_vip(const struct topic *topic, const struct ipc_situation *now)
{
    if (topic->subject.is_unreachable != 0 || topic->last_holder[0] == '\0')
        return reporter_other_than(topic->last_holder, now);
    return topic->last_holder;
}

const char *reporter_of(const struct topic *topic, const struct ipc_situation *now)
{
    if (now->is_last != 0)
        return now->self;
    if (topic_is_vip(topic) || topic->subject.kind == SUBJECT_ROLE)
        return reporter_of_vip(topic, now);
    return topic->subject.kind == SUBJECT_NODE ? reporter_of_nodes(now) : now->self;
}
