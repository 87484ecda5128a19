// SPDX-License-Identifier: MIT
#include "webhook/news.h"

#include "common/span.h"
#include "ipc/checker.h"
#include "reporter.h"
#include "schedule.h"

#include <string.h>

/* A message also includes the items that would be due within this time. */
#define HORIZON_NS (2500 * NS_PER_MS)
/* A node that is found absent this soon after its turn to report may not have sent the message. */
#define DOUBT_NS (3 * NS_PER_S)

#define STORIES_PER_TOPIC 2 /* in one message, such as a move and the end of lost protection */
#define ITEMS_PER_STORY   2

struct items {
    size_t count;
    struct item list[NEWS_TOPICS_MAX * STORIES_PER_TOPIC * ITEMS_PER_STORY];
};

struct topic *news_topic(struct news *news, enum subject_kind kind, const char *name)
{
    for (unsigned i = 0; i < news->count; i++)
        if (news->topics[i].subject.kind == kind && strcmp(news->topics[i].subject.name, name) == 0)
            return &news->topics[i];
    if (news->count == NEWS_TOPICS_MAX)
        return nullptr;
    struct topic *topic = &news->topics[news->count++];

    *topic = (struct topic){.subject.kind = kind, .seen = CONDITION_UNKNOWN};
    ipc_text_set(topic->subject.name, sizeof topic->subject.name, name);
    return topic;
}

/* --- what has happened --- */

/* An operator has removed the subject, which is news only if it ends an incident. */
static void observe_removal(struct topic *topic, const struct ipc_situation *now)
{
    struct ipc_subject removed = {.kind = topic->subject.kind,
                                  .condition = CONDITION_UNUSED,
                                  .incidents.count = topic->subject.incidents.count};

    memcpy(removed.name, topic->subject.name, sizeof removed.name);
    topic->has_counters = false;
    topic->was_used = false;
    topic_observe(topic, &removed, now);
}

/* A node that has been absent may have forgotten its duties, so they pass to the others. */
static void relieve_absent_nodes(struct topic *topic, const struct ipc_situation *now)
{
    if (topic->last_holder[0] != '\0' && reporter_is_absent(topic->last_holder, now))
        topic->last_holder[0] = '\0';
    if (topic->author[0] == '\0' || !reporter_is_absent(topic->author, now))
        return;
    topic->author[0] = '\0';
    if (now->now_ns < topic->reported_ns + DOUBT_NS &&
        strcmp(reporter_of(topic, now), now->self) == 0)
        topic->is_owed = true;
}

static void observe(struct news *news, const struct ipc_situation *now)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < now->count; i++)
        (void)news_topic(news, now->subjects[i].kind, now->subjects[i].name);
    for (unsigned i = 0; i < news->count; i++) {
        struct topic *topic = &news->topics[i];
        const struct ipc_subject *subject =
            ipc_find_subject(now, topic->subject.kind, topic->subject.name);

        if (subject != nullptr) {
            if (subject->kind == SUBJECT_NODE && subject->condition == CONDITION_FINE &&
                topic->seen != CONDITION_FINE)
                news->arrival_ns = now->now_ns;
            topic_observe(topic, subject, now);
        } else {
            observe_removal(topic, now);
        }
        relieve_absent_nodes(topic, now);
        if (subject != nullptr || !topic_is_closed(topic))
            news->topics[kept++] = *topic;
    }
    news->count = kept;
}

/* --- what is reported --- */

/* Returns the item that states the present condition. */
static enum item_kind state_item(const struct topic *topic)
{
    static const enum item_kind items[SUBJECT_KIND_COUNT][CONDITION_COUNT] = {
        /* fine, impaired, down, unused */
        [SUBJECT_VIP] = {ITEM_HELD, ITEM_UNPROTECTED, ITEM_DOWN, ITEM_UNUSED},
        [SUBJECT_NODE] = {ITEM_NODE_BACK, ITEM_NODE_LOST, ITEM_NODE_LOST, ITEM_NODE_REMOVED},
        [SUBJECT_CONTACT] = {ITEM_CONNECTED, ITEM_ISOLATED, ITEM_ISOLATED, ITEM_SINGLE},
        [SUBJECT_CHECK] = {ITEM_CHECK_PASSES, ITEM_CHECK_FAILED, ITEM_CHECK_FAILED,
                           ITEM_CHECK_REMOVED},
        [SUBJECT_FAULT] = {ITEM_FAULT_OVER, ITEM_FAULT, ITEM_FAULT, ITEM_FAULT_OVER},
        [SUBJECT_ROLE] = {ITEM_ONE_PRIMARY, ITEM_SEVERAL_PRIMARIES, ITEM_SEVERAL_PRIMARIES,
                          ITEM_ONE_PRIMARY},
    };
    const bool is_unused = topic->subject.condition == CONDITION_UNUSED;

    return items[topic->subject.kind][is_unused ? CONDITION_UNUSED : topic->seen];
}

static enum item_kind end_item(const struct topic *topic)
{
    if (!topic_is_vip(topic))
        return state_item(topic);
    if (topic->reported != CONDITION_IMPAIRED)
        return topic->seen == CONDITION_UNKNOWN ? ITEM_MAYBE_SERVED : ITEM_SERVED;
    return topic->subject.condition == CONDITION_FINE ? ITEM_PROTECTED : ITEM_AS_INTENDED;
}

/* The first message of a run adds what the previous run could not report. */
static struct item make_item(enum item_kind kind, const struct topic *topic, const char *reason)
{
    const struct ipc_subject *subject = &topic->subject;
    const bool owes_outage = !topic->has_sent && topic->is_owed &&
                             topic->reported == CONDITION_DOWN && subject->past_outage[0] != '\0';

    return (struct item){.kind = kind,
                         .failures = subject->incidents.count,
                         .subject = subject,
                         .reason = reason,
                         .past_outage = owes_outage ? subject->past_outage : nullptr,
                         .follows_crash = !topic->has_sent && subject->moves.ends_crash != 0};
}

static_assert(ITEM_KIND_COUNT <= 32, "topic.posted has a bit for each");

void news_note_posted(struct news *news, const struct item *item)
{
    struct topic *topic = news_topic(news, item->subject->kind, item->subject->name);

    if (topic != nullptr)
        topic->posted |= UINT32_C(1) << (item->kind == ITEM_GAINED ? ITEM_MOVED : item->kind);
}

static bool is_posted(const struct topic *topic, enum item_kind kind)
{
    return (topic->posted >> kind & 1) != 0;
}

static void add_item(struct items *items, enum item_kind kind, struct topic *topic,
                     const char *reason)
{
    if (!is_posted(topic, kind))
        items->list[items->count++] = make_item(kind, topic, reason);
    topic->posted &= ~(UINT32_C(1) << kind);
}

static void add_story(struct items *items, enum story story, struct topic *topic)
{
    switch (story) {
    case STORY_ONSET:
    case STORY_STATE:
        add_item(items, state_item(topic), topic, topic->subject.reason);
        break;
    case STORY_REMINDER:
    case STORY_CAUSE:
        add_item(items, topic->seen == CONDITION_DOWN ? ITEM_STILL_DOWN : ITEM_STILL_UNPROTECTED,
                 topic, topic->subject.reason);
        break;
    case STORY_END:
        add_item(items, end_item(topic), topic, topic->subject.reason);
        break;
    case STORY_MOVE:
        add_item(items, ITEM_MOVED, topic, topic->subject.moves.reason);
        break;
    case STORY_FLAPPING:
        add_item(items, ITEM_FLAPPING, topic, topic->failure);
        break;
    case STORY_SUMMARY:
        add_item(items, ITEM_STABLE, topic, topic->subject.reason);
        add_item(items, state_item(topic), topic, topic->subject.reason);
        break;
    case STORY_NONE:
        break;
    }
}

/* Records that a story has been reported, by this node or another. */
static void note_reported(struct topic *topic, const struct plan *plan,
                          const struct ipc_situation *now)
{
    if (plan->story == STORY_MOVE || plan->story == STORY_FLAPPING) {
        topic->is_flapping = plan->story == STORY_FLAPPING;
        topic->gained_ns = 0;
        return;
    }
    topic->reported_cause = topic->subject.cause;
    topic->causes = plan->story == STORY_CAUSE ? topic->causes + 1 : 0;
    /* Every node that reported the outage also reports its end, because the others may be unable to
     * reach the receiver. */
    if (plan->story == STORY_CAUSE && strcmp(plan->reporter, now->self) != 0)
        return;
    if (plan->story == STORY_SUMMARY) {
        topic->is_flapping = false;
        topic->owes_summary = false;
    }
    /* The end of an outage names the holder, but may have been reported before a further move. */
    if (plan->story == STORY_SUMMARY ||
        (!condition_is_served(topic->reported) && !topic->has_moved))
        topic->gained_ns = 0;
    /* Standbys often recover a little later than the holder, so the lack of one is a new story. */
    topic->reported = plan->story == STORY_END ? CONDITION_FINE : topic->seen;
    topic->reported_ns = now->now_ns;
    ipc_text_set(topic->author, sizeof topic->author, plan->reporter);
}

static void report(struct topic *topic, const struct plan *plan, const struct ipc_situation *now,
                   struct items *items)
{
    /* The hook's event has announced this node as the holder, but the VIP has left again. Correct
     * that. */
    if (plan->story == STORY_MOVE && is_posted(topic, ITEM_MOVED) &&
        strcmp(topic->subject.holder, now->self) != 0)
        add_item(items, ITEM_HELD, topic, topic->subject.reason);
    add_story(items, plan->story, topic);
    note_reported(topic, plan, now);
    topic->owes_summary |= plan->story == STORY_FLAPPING;
    topic->sent = topic->reported;
    topic->has_sent = true;
    memcpy(topic->sent_holder, topic->subject.holder, sizeof topic->sent_holder);
    topic->is_undelivered = true;
    topic->is_owed = false;
}

/* Records what the other nodes are reporting. Returns true if this node has a story that is due. */
static bool follow_others(struct news *news, const struct ipc_situation *now)
{
    bool is_due = false;

    for (unsigned i = 0; i < news->count; i++) {
        const struct plan plan = schedule_next(news, &news->topics[i], now);

        if (plan.due_ns > now->now_ns)
            continue;
        if (strcmp(plan.reporter, now->self) == 0)
            is_due = true;
        else
            note_reported(&news->topics[i], &plan, now);
    }
    return is_due;
}

static void collect(struct news *news, const struct ipc_situation *now, struct items *ret)
{
    ret->count = 0;
    for (unsigned round = 0; round < STORIES_PER_TOPIC; round++) {
        for (unsigned i = 0; i < news->count; i++) {
            const struct plan plan = schedule_next(news, &news->topics[i], now);

            if (plan.due_ns <= now->now_ns + HORIZON_NS && strcmp(plan.reporter, now->self) == 0)
                report(&news->topics[i], &plan, now, ret);
        }
    }
}

bool news_step(struct news *news, const struct ipc_situation *now, struct bulletin *ret)
{
    struct items items;

    if (news->started_ns == 0) {
        news->started_ns = now->now_ns;
        news->arrival_ns = now->now_ns;
    }
    observe(news, now);
    if (!follow_others(news, now))
        return false;
    for (unsigned i = 0; i < news->count; i++)
        if (!news->topics[i].is_one_sided)
            news->topics[i].reported_before = news->topics[i].reported;
    collect(news, now, &items);
    bulletin_write(now, items.list, items.count, ret);
    for (unsigned i = 0; i < news->count; i++)
        if (news->topics[i].reported_ns == now->now_ns)
            news->topics[i].is_one_sided = ret->is_one_sided;
    return items.count > 0;
}

/* --- what has become of the messages --- */

void news_confirm(struct news *news)
{
    for (unsigned i = 0; i < news->count; i++) {
        struct topic *topic = &news->topics[i];

        if (topic->is_undelivered && !topic->is_flapping &&
            (topic->sent != topic->reported ||
             strcmp(topic->sent_holder, topic->subject.holder) != 0))
            topic->is_owed = true;
        topic->is_undelivered = false;
        topic->is_one_sided = false;
    }
}

void news_withdraw(struct news *news, uint64_t now_ns)
{
    for (unsigned i = 0; i < news->count; i++) {
        struct topic *topic = &news->topics[i];

        if (topic->is_one_sided) {
            topic->reported = topic->reported_before;
            topic->sent = topic->reported_before;
            topic->is_one_sided = false;
            topic->is_owed = topic->is_owed || topic_is_vip(topic);
        }
        if (topic->subject.kind == SUBJECT_CONTACT) {
            topic->changed_ns = now_ns;
            topic->is_owed = true;
        }
    }
}

void news_repeat(struct news *news)
{
    for (unsigned i = 0; i < news->count; i++) {
        news->topics[i].is_owed |= news->topics[i].is_undelivered;
        news->topics[i].posted = 0;
    }
}
