// SPDX-License-Identifier: MIT
#include "schedule.h"

#include "common/span.h"
#include "reporter.h"

#include <string.h>

/* The VIPs of one cause do not change at the same instant, and may change back. */
#define SETTLE_NS     NS_PER_S
#define SETTLE_MAX_NS (5 * NS_PER_S)
/* A node that returns may take its VIPs back. The end of its absence should name that holder. */
#define RECOVERY_NS (2 * NS_PER_S)
/* Long enough for a failed check to show in a verdict, whose message then covers the check. */
#define LOCAL_FAILURE_NS (3 * NS_PER_S)
/* After a boot, services may start later than the daemon. */
#define STARTUP_NS (10 * NS_PER_S)
/* A node that keeps restarting extends its warm-up only up to the limit. */
#define WARM_UP_NS     (IPC_WARM_UP_MS * NS_PER_MS)
#define WARM_UP_MAX_NS (20 * NS_PER_S)
/* A second node repeats a VIP's incident after this long, because the first may be unable to reach
 * the receiver. */
#define REMINDER_NS (2 * NS_PER_M)
/* A new cause of an outage is reported after this long. A node that returns to end the outage
 * changes the cause too, until its warm-up is over. The time doubles, as causes may alternate. */
#define CAUSE_NS            WARM_UP_NS
#define CAUSE_DOUBLINGS_MAX 5
/* During flapping, an outage is still reported after LONG_OUTAGE_NS, and any other state after
 * LONG_STATE_NS. */
#define LONG_STATE_NS  (3 * NS_PER_M)
#define LONG_OUTAGE_NS (10 * NS_PER_S)
/* The nodes see a change at slightly different times. The others therefore assume an onset later
 * than it is reported, and an end earlier: in doubt, they report their own moves. */
#define SKEW_NS (500 * NS_PER_MS)

static const struct plan nothing = {STORY_NONE, UINT64_MAX, ""};

static struct plan earlier(struct plan a, struct plan b)
{
    return b.due_ns < a.due_ns ? b : a;
}

static uint64_t skew_ns(const char *reporter, const struct ipc_situation *now)
{
    return strcmp(reporter, now->self) == 0 ? 0 : SKEW_NS;
}

static uint64_t onset_ns(const struct news *news, const struct topic *topic,
                         const struct ipc_situation *now)
{
    const uint64_t patience_ns = topic->was_fine ? 0 : STARTUP_NS;
    const uint64_t lasted_ns = topic->seen_ns + now->absence_ns;

    if (topic->seen == CONDITION_DOWN && now->is_last != 0)
        return now->now_ns;
    if (topic->seen == CONDITION_DOWN)
        return topic->seen_ns +
               span_max(topic->is_flapping ? LONG_OUTAGE_NS : SETTLE_NS, patience_ns);
    if (topic->subject.kind == SUBJECT_ROLE)
        return topic->seen_ns; /* the engine has waited already */
    if (topic_is_local_failure(topic))
        return topic->seen_ns + span_max(LOCAL_FAILURE_NS, patience_ns);
    return span_max(lasted_ns, span_min(news->arrival_ns + WARM_UP_NS, lasted_ns + WARM_UP_MAX_NS));
}

static struct plan plan_onset(const struct news *news, const struct topic *topic,
                              const struct ipc_situation *now)
{
    const char *reporter = reporter_of(topic, now);

    if (topic->subject.is_muted != 0)
        return nothing;
    return (struct plan){STORY_ONSET, onset_ns(news, topic, now) + skew_ns(reporter, now),
                         reporter};
}

static bool has_troubled_vip(const struct news *news)
{
    for (unsigned i = 0; i < news->count; i++) {
        const struct topic *topic = &news->topics[i];

        if (topic_is_vip(topic) && topic->reported == topic->seen &&
            (topic->reported == CONDITION_IMPAIRED || topic->reported == CONDITION_DOWN))
            return true;
    }
    return false;
}

/* The node that reported an incident also reports its end, so the two messages arrive in order. */
static struct plan plan_end(const struct news *news, const struct topic *topic,
                            const struct ipc_situation *now)
{
    const char *reporter = topic->author[0] != '\0' ? topic->author : reporter_of(topic, now);
    uint64_t delay_ns = topic->reported == CONDITION_DOWN ? SETTLE_NS : RECOVERY_NS;

    if (topic->subject.kind == SUBJECT_NODE && has_troubled_vip(news))
        delay_ns = SETTLE_MAX_NS; /* the VIP's end may follow, and share the message */
    if (topic->subject.kind == SUBJECT_ROLE)
        delay_ns = SETTLE_MAX_NS; /* the second primary's daemon may only be restarting */
    const uint64_t due_ns = span_min(topic->changed_ns + delay_ns, topic->seen_ns + SETTLE_MAX_NS);

    return (struct plan){STORY_END, due_ns - skew_ns(reporter, now), reporter};
}

/* An outage is reported again if it outlasts a restart of its author, whose message may have given
 * the shutdown as the cause. */
static struct plan plan_reminder(const struct news *news, const struct topic *topic,
                                 const struct ipc_situation *now)
{
    const bool is_author = strcmp(topic->author, now->self) == 0;

    if (is_author && topic->reported == CONDITION_DOWN && topic->reported_ns < news->started_ns &&
        now->is_last == 0)
        return (struct plan){STORY_REMINDER, onset_ns(news, topic, now), now->self};
    if (!is_author && strcmp(reporter_other_than(topic->author, now), now->self) == 0)
        return (struct plan){STORY_REMINDER, topic->seen_ns + REMINDER_NS, now->self};
    return nothing;
}

static struct plan plan_cause(const struct topic *topic, const struct ipc_situation *now)
{
    const uint64_t delay_ns = CAUSE_NS << span_min(topic->causes, CAUSE_DOUBLINGS_MAX);

    if (topic->reported_cause == 0 || topic->reported_cause == topic->subject.cause ||
        topic->subject.is_cause_routine != 0)
        return nothing;
    return (struct plan){STORY_CAUSE, topic->cause_ns + delay_ns, reporter_of(topic, now)};
}

static struct plan plan_condition(const struct news *news, const struct topic *topic,
                                  const struct ipc_situation *now)
{
    const bool is_end = condition_is_served(topic->reported) ? topic->seen == CONDITION_FINE
                                                             : condition_is_served(topic->seen);

    if (topic->seen != topic->reported)
        return is_end ? plan_end(news, topic, now) : plan_onset(news, topic, now);
    if (topic->reported == CONDITION_DOWN)
        return earlier(plan_reminder(news, topic, now), plan_cause(topic, now));
    if (topic->reported == CONDITION_IMPAIRED && topic_is_vip(topic) &&
        topic->subject.is_muted == 0)
        return plan_reminder(news, topic, now);
    return nothing;
}

/* The end of an outage names the holder, so it needs no message about the move. */
static struct plan plan_move(const struct topic *topic, const struct ipc_situation *now)
{
    if (topic->gained_ns == 0 || topic->subject.holder[0] == '\0' ||
        topic->seen == CONDITION_DOWN ||
        (!condition_is_served(topic->reported) && topic->seen != CONDITION_UNKNOWN))
        return nothing;
    return (struct plan){STORY_MOVE,
                         span_min(topic->changed_ns + SETTLE_NS, topic->gained_ns + SETTLE_MAX_NS),
                         now->self};
}

/* Returns true if the messages about a VIP already cover this check's or node's failures. A node's
 * failure may be counted just before its VIP's. If the node has failed more often than that, its
 * failures have another cause. */
static bool flaps_with_vip(const struct news *news, const struct topic *topic)
{
    const struct ipc_incidents *own = &topic->subject.incidents;

    for (unsigned i = 0; !topic_is_vip(topic) && i < news->count; i++) {
        const struct ipc_incidents *vip = &news->topics[i].subject.incidents;

        if (topic_is_vip(&news->topics[i]) && vip->count > 1 &&
            topic->reported_ns < vip->first_ns && own->first_ns <= vip->last_ns &&
            (topic_is_local_failure(topic) || own->count <= vip->count + 1))
            return true;
    }
    return false;
}

static struct plan plan_flapping(const struct topic *topic, const struct ipc_situation *now)
{
    const uint64_t since_ns =
        topic->gained_ns != 0 ? topic->gained_ns : topic->subject.incidents.last_ns;

    return (struct plan){STORY_FLAPPING, since_ns + SETTLE_NS,
                         topic->gained_ns != 0 ? now->self : reporter_of(topic, now)};
}

/* During a move, the verdict still says "served" although there is no holder to name. */
static bool is_clear(const struct topic *topic)
{
    return topic->seen != CONDITION_UNKNOWN &&
           !(topic_is_vip(topic) && condition_is_served(topic->subject.condition) &&
             topic->subject.holder[0] == '\0');
}

static struct plan plan_while_flapping(const struct news *news, const struct topic *topic,
                                       const struct ipc_situation *now)
{
    /* A reporter that has been away may have counted too few incidents to know of the flapping. */
    const bool is_in_doubt =
        topic->owes_summary && news->arrival_ns > topic->subject.incidents.first_ns;

    if (!is_clear(topic))
        return nothing;
    if ((topic->seen == CONDITION_DOWN) != (topic->reported == CONDITION_DOWN))
        return plan_condition(news, topic, now);
    if (topic->subject.incidents.is_flapping != 0)
        return now->now_ns >= topic->changed_ns + LONG_STATE_NS ? plan_condition(news, topic, now)
                                                                : nothing;
    return (struct plan){STORY_SUMMARY, span_max(topic->changed_ns, topic->flapped_ns) + SETTLE_NS,
                         is_in_doubt ? now->self : reporter_of(topic, now)};
}

/* A node that keeps losing its network saves its corrections for the summary. */
static bool contact_flaps(const struct news *news)
{
    for (unsigned i = 0; i < news->count; i++)
        if (news->topics[i].subject.kind == SUBJECT_CONTACT && news->topics[i].is_flapping)
            return true;
    return false;
}

/* A holder that hears nobody knows that its service has recovered, but not whether clients reach
 * it. Its peers may stay away for days, and "down" must not remain the last word. */
static bool has_recovered_alone(const struct topic *topic, const struct ipc_situation *now)
{
    const struct ipc_subject *contact = ipc_find_subject(now, SUBJECT_CONTACT, now->self);

    return topic->reported == CONDITION_DOWN && topic->seen == CONDITION_UNKNOWN &&
           strcmp(topic->subject.holder, now->self) == 0 && contact != nullptr &&
           contact->condition == CONDITION_IMPAIRED;
}

struct plan schedule_next(const struct news *news, const struct topic *topic,
                          const struct ipc_situation *now)
{
    if (has_recovered_alone(topic, now))
        return (struct plan){STORY_END, topic->changed_ns + RECOVERY_NS, now->self};
    if (topic->is_flapping)
        return plan_while_flapping(news, topic, now);
    if (topic->subject.incidents.is_flapping != 0 && !flaps_with_vip(news, topic) &&
        now->is_last == 0)
        return plan_flapping(topic, now);
    const struct plan move = plan_move(topic, now);

    if (!is_clear(topic))
        return move;
    if (topic->is_owed && topic->seen == topic->reported && !contact_flaps(news))
        return earlier(move,
                       (struct plan){STORY_STATE, topic->changed_ns + RECOVERY_NS, now->self});
    return earlier(move, plan_condition(news, topic, now));
}
