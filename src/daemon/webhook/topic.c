// SPDX-License-Identifier: MIT
#include "webhook/topic.h"

#include "common/span.h"

#include <string.h>

#define FLAPPING_INCIDENTS 3
#define QUIET_NS           (5 * NS_PER_M)
#define FRESH_NS           (10 * NS_PER_S)

static void note_failure(struct incidents *incidents, bool is_repeated, const char *reason,
                         uint64_t now_ns)
{
    if (incidents->count > 0 && !is_repeated)
        return;
    *incidents = (struct incidents){.count = incidents->count + 1,
                                    .first_ns = incidents->count > 0 ? incidents->first_ns : now_ns,
                                    .last_ns = now_ns};
    memcpy(incidents->reason, reason, sizeof incidents->reason);
}

static void observe_moves(struct topic *topic, const struct ipc_moves *moves,
                          const struct ipc_situation *now)
{
    const struct ipc_moves *before = &topic->subject.moves;
    const uint8_t failovers = (uint8_t)(moves->failovers - before->failovers);
    const uint64_t holder = UINT64_C(1) << moves->failed_node;
    struct incidents *incidents = &topic->incidents;

    if (moves->gains != before->gains) {
        topic->changed_ns = now->now_ns;
        if (topic->gained_ns == 0)
            topic->gained_ns = now->now_ns;
    }
    if (failovers == UINT8_MAX) { /* it has turned out to be a clean shutdown */
        incidents->count -= incidents->count > 0 ? 1 : 0;
    } else if (failovers > 0) {
        note_failure(incidents, (incidents->holders & holder) != 0, moves->reason, now->now_ns);
        incidents->holders |= holder;
    }
    /* The other holder has gained nothing, so it has nothing to tell. */
    if (moves->yields != before->yields && strcmp(topic->said_holder, now->self) == 0)
        topic->is_owed = true;
}

/* Returns the condition as far as it concerns people. */
static enum condition relevant_condition(const struct topic *topic)
{
    const struct ipc_subject *subject = &topic->subject;

    if (subject->condition == CONDITION_UNUSED)
        return topic_is_vip(topic) && (topic->was_used || topic->told != CONDITION_FINE)
                   ? CONDITION_UNUSED
                   : CONDITION_FINE;
    if (subject->is_intended != 0)
        return CONDITION_FINE;
    return (enum condition)subject->condition;
}

/* A node, and with it a VIP's protection, may be missing for as long as a restart takes. */
static bool is_failure(const struct topic *topic, const struct ipc_situation *now)
{
    if (topic->seen != CONDITION_IMPAIRED)
        return topic->seen == CONDITION_DOWN;
    return topic_is_local_failure(topic) || topic->told == CONDITION_IMPAIRED ||
           (topic->is_flapping && now->now_ns >= topic->seen_ns + now->absence_ns);
}

static void observe_condition(struct topic *topic, const struct ipc_situation *now)
{
    const enum condition condition = relevant_condition(topic);
    struct incidents *incidents = &topic->incidents;

    if (condition != topic->seen) {
        topic->seen = condition;
        topic->seen_ns = now->now_ns;
        topic->changed_ns = now->now_ns;
        topic->is_counted = condition == topic->told && !topic->is_flapping; /* a mere relapse */
    }
    if (topic->subject.condition == CONDITION_FINE ||
        (topic_is_vip(topic) && topic->subject.condition == CONDITION_IMPAIRED))
        topic->was_fine = true;
    if (topic_is_local_failure(topic) && topic->subject.is_muted != 0)
        topic->seen_ns = now->now_ns; /* its delay begins when the VIP's incident ends */
    if (!topic->is_counted && is_failure(topic, now)) {
        note_failure(incidents, (incidents->conditions >> condition & 1) != 0,
                     topic->subject.reason, now->now_ns);
        incidents->conditions |= 1U << condition;
        topic->is_counted = true;
    }
}

void topic_observe(struct topic *topic, const struct ipc_subject *subject,
                   const struct ipc_situation *now)
{
    if (!topic->is_flapping && now->now_ns >= topic->incidents.last_ns + QUIET_NS) {
        topic->incidents.count = 0;
        topic->summarized = 0;
        topic->summaries = 0;
    }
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

void topic_note_past_incident(struct topic *topic, uint64_t now_ns)
{
    note_failure(&topic->incidents, true, topic->subject.reason, now_ns);
    topic->changed_ns = now_ns;
    topic->is_owed = true;
}

bool topic_starts_flapping(const struct topic *topic, uint64_t now_ns)
{
    return !topic->is_flapping && topic->incidents.count >= FLAPPING_INCIDENTS &&
           topic->incidents.count > topic->summarized &&
           now_ns < topic->incidents.last_ns + FRESH_NS;
}

bool topic_is_closed(const struct topic *topic)
{
    return (topic->told == CONDITION_FINE || topic->told == CONDITION_UNUSED) && !topic->is_owed &&
           !topic->is_flapping && !topic->is_undelivered;
}
