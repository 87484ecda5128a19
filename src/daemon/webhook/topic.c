// SPDX-License-Identifier: MIT
#include "webhook/topic.h"

#include "ipc/checker.h"

#include <string.h>

static void observe_moves(struct topic *topic, const struct ipc_moves *moves,
                          const struct ipc_situation *now)
{
    const struct ipc_moves *before = &topic->subject.moves;

    if (moves->gains != before->gains) {
        topic->changed_ns = now->now_ns;
        if (topic->gained_ns == 0)
            topic->gained_ns = now->now_ns;
    }
    /* The other holder has gained nothing, so only this node can correct its earlier message. */
    if (moves->yields != before->yields && strcmp(topic->sent_holder, now->self) == 0)
        topic->is_owed = true;
}

/* Returns the condition as far as it concerns people. */
static enum condition relevant_condition(const struct topic *topic)
{
    const struct ipc_subject *subject = &topic->subject;

    if (subject->condition == CONDITION_UNUSED)
        return topic_is_vip(topic) && (topic->was_used || topic->reported != CONDITION_FINE)
                   ? CONDITION_UNUSED
                   : CONDITION_FINE;
    if (subject->is_intended != 0)
        return CONDITION_FINE;
    return subject->condition;
}

static void observe_condition(struct topic *topic, const struct ipc_situation *now)
{
    const enum condition condition = relevant_condition(topic);

    if (condition != topic->seen) {
        topic->seen = condition;
        topic->seen_ns = now->now_ns;
        topic->changed_ns = now->now_ns;
    }
    if (topic->subject.condition == CONDITION_FINE ||
        (topic_is_vip(topic) && topic->subject.condition == CONDITION_IMPAIRED))
        topic->was_fine = true;
    if (topic_is_local_failure(topic) && topic->subject.is_muted != 0)
        topic->seen_ns = now->now_ns; /* its delay begins when the VIP's incident ends */
    if (topic->seen == CONDITION_IMPAIRED || topic->seen == CONDITION_DOWN)
        memcpy(topic->failure, topic->subject.reason, sizeof topic->failure);
}

void topic_observe(struct topic *topic, const struct ipc_subject *subject,
                   const struct ipc_situation *now)
{
    if (subject->incidents.last_ns != topic->subject.incidents.last_ns)
        ipc_text_set(topic->failure, sizeof topic->failure,
                     strcmp(subject->holder, now->self) == 0 ? subject->moves.reason : "");
    if (subject->incidents.is_flapping != 0)
        topic->flapped_ns = now->now_ns;
    if (subject->cause != topic->subject.cause)
        topic->cause_ns = now->now_ns;
    if (topic->has_counters)
        observe_moves(topic, &subject->moves, now);
    if (strcmp(subject->holder, topic->subject.holder) != 0) {
        topic->changed_ns = now->now_ns;
        topic->has_moved |= topic->subject.holder[0] != '\0' && condition_is_served(topic->seen);
    }
    if (subject->condition == CONDITION_DOWN || subject->condition == CONDITION_UNUSED)
        topic->has_moved = false;
    if (subject->holder[0] != '\0') {
        memcpy(topic->last_holder, subject->holder, sizeof topic->last_holder);
        topic->was_used = true;
    }
    topic->subject = *subject;
    topic->has_counters = true;
    observe_condition(topic, now);
}

bool topic_is_closed(const struct topic *topic)
{
    return (topic->reported == CONDITION_FINE || topic->reported == CONDITION_UNUSED) &&
           !topic->is_owed && !topic->is_flapping && !topic->is_undelivered;
}
